"""The IP addresses of this machine."""

from ipaddress import IPv4Address, IPv6Address, ip_address
from pathlib import Path

lazy import ifaddr


def machine_addresses() -> list[IPv4Address | IPv6Address]:
    """The addresses of all interfaces, each once, without link-local ones."""
    addresses = []
    for adapter in ifaddr.get_adapters():
        for entry in adapter.ips:
            text = entry.ip if isinstance(entry.ip, str) else entry.ip[0]  # for IPv6: (address, flow info, scope)
            addresses.append(ip_address(text))
    return [address for address in dict.fromkeys(addresses) if not address.is_link_local]


def main_address() -> IPv4Address | IPv6Address | None:
    """The address at which other machines most likely reach this one; None if it has only loopback addresses.

    Addresses at the interface of the default route come first, then IPv4 addresses, then public ones.
    """
    routed_interfaces = _interfaces_of_default_routes()
    routed_adapters = [adapter for adapter in ifaddr.get_adapters() if adapter.name in routed_interfaces]
    routed_texts = {entry.ip for adapter in routed_adapters for entry in adapter.ips}
    addresses = [address for address in machine_addresses() if not address.is_loopback]
    return min(
        addresses,
        key=lambda address: (str(address) not in routed_texts, address.version, not address.is_global),
        default=None,
    )


def _interfaces_of_default_routes() -> set[str]:
    """The interfaces that have a default route for IPv4."""
    try:
        rows = [line.split() for line in Path("/proc/net/route").read_text().splitlines()]
    except OSError:
        return set()
    return {interface for interface, destination, *_ in rows if destination == "00000000"}
