"""A network namespace with only loopback. It gives each machine an IPv6 address, and the ports that browsers use."""

import ctypes
import os
import shutil
import subprocess
import sys
from pathlib import Path

IPV6_OF = {f"127.0.1.{number}": f"fd00:1::{number}" for number in range(1, 10)}
ALL_IPS = (*IPV6_OF, *IPV6_OF.values())
*IPS, FORMER_HOST = IPV6_OF
"""A machine is known by its IPv4 address. The former host is that of plain records, and always works."""

PORTS = {"http": (80, 8080), "https": (443, 8443)}
PORT = 443
CLOSED_PORT = 9

NO_NAMESPACE = "this needs `ip` and a network namespace: install iproute2, and use sudo if namespaces are restricted"

_NEW_USER = 0x10000000
_NEW_NETWORK = 0x40000000


def version_of(ip: str) -> int:
    return 6 if ":" in ip else 4


def machine_of(ip: str) -> str:
    return next(machine for machine, ipv6 in IPV6_OF.items() if ip in (machine, ipv6))


def ip_of(machine: str, version: int) -> str:
    return IPV6_OF[machine] if version == 6 else machine


def enter_namespace() -> None:
    """Call it before the process has threads."""
    user = os.geteuid()
    group = os.getegid()
    program = shutil.which("ip") or shutil.which("ip", path="/usr/sbin:/sbin")
    if not program or ctypes.CDLL(None).unshare(_NEW_NETWORK | (_NEW_USER if user else 0)):
        sys.exit(NO_NAMESPACE)
    commands = ["link set lo up", *(f"address add {ip} dev lo nodad" for ip in IPV6_OF.values())]
    try:
        if user:
            Path("/proc/self/setgroups").write_text("deny")
            Path("/proc/self/uid_map").write_text(f"0 {user} 1")
            Path("/proc/self/gid_map").write_text(f"0 {group} 1")
    except PermissionError:
        sys.exit(NO_NAMESPACE)
    subprocess.run([program, "-batch", "-"], input="\n".join(commands), text=True, check=True)
