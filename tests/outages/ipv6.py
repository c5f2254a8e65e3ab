"""IPv6 for the machines at the backbone. Each has its IPv4 address at the end of its IPv6 address."""

import subprocess
from ipaddress import ip_address
from pathlib import Path

from namespaces import IP

ROUTER = "fe80::1"


def ip6(*commands):
    """Runs commands of the program `ip` for IPv6, in the network of this thread."""
    subprocess.run([IP, "-6", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


def ipv6_of(address):
    return str(ip_address(f"2001:db8::{address}"))


def ipv4_of(address):
    """The IPv4 address of the machine that has this address of either version."""
    return str(ip_address(ip_address(address).packed[-4:]))


def connect_all(hosts):
    Path("/proc/sys/net/ipv6/conf/all/forwarding").write_text("1")
    for name, host in hosts.items():
        ip6(f"address add {ROUTER}/64 dev {name} nodad", f"route add {ipv6_of(host.address)} dev {name}")
        give_address(host)


def give_address(host):
    commands = f"address replace {ipv6_of(host.address)} dev eth0 nodad", f"route replace default via {ROUTER} dev eth0"
    host.run(lambda: ip6(*commands))


def take_address(host):
    host.run(lambda: ip6("route delete default", f"address delete {ipv6_of(host.address)} dev eth0"))
