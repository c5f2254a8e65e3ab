"""The IP addresses of this machine."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv6Address, ip_address


def machine_addresses() -> list[IPv4Address | IPv6Address]:
    """The addresses of all interfaces, each once, without link-local ones."""
    import ifaddr  # slow to import

    addresses = []
    for adapter in ifaddr.get_adapters():
        for entry in adapter.ips:
            text = entry.ip if isinstance(entry.ip, str) else entry.ip[0]  # for IPv6: (address, flow info, scope)
            addresses.append(ip_address(text))
    return [address for address in dict.fromkeys(addresses) if not address.is_link_local]
