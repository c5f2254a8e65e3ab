"""The IP addresses of this machine."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv6Address, ip_address


def machine_addresses() -> list[IPv4Address | IPv6Address]:
    """The addresses of all interfaces, each once, without link-local ones."""
    import ifaddr  # slow to import

    listed = (one.ip for adapter in ifaddr.get_adapters() for one in adapter.ips)
    found = (ip_address(one if isinstance(one, str) else one[0]) for one in listed)
    return [one for one in dict.fromkeys(found) if not one.is_link_local]
