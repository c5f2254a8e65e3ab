"""Reads the start options for proxies: --dns-proxy and --dns-proxy-from for DNS, and --trusted-proxy for HTTP."""

from collections.abc import Sequence
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_interface
from typing import NamedTuple

import typer

from trunkline.serve.options import AUTO, read_dns

Endpoint = tuple[str, int]
"""An IP address, or AUTO, and a port."""


class ProxyOptions(NamedTuple):
    """Where the node listens for proxies, and the networks of the proxies. Both are empty without the options."""

    addresses: tuple[Endpoint, ...]
    networks: tuple[IPv4Network | IPv6Network, ...]


def read_proxy_options(address_texts: list[str], network_texts: list[str], dns: Sequence[Endpoint]) -> ProxyOptions:
    """The values of --dns-proxy and --dns-proxy-from.

    Raises a usage error if only one of the two options is given. Also raises it if an address overlaps with another
    proxy address or with an address in `dns`.
    """
    if address_texts and not network_texts:
        raise typer.BadParameter("--dns-proxy needs --dns-proxy-from with the addresses of the proxies")
    if network_texts and not address_texts:
        raise typer.BadParameter("--dns-proxy-from needs --dns-proxy with an address such as 127.0.0.1:5301")
    networks = read_proxy_networks("--dns-proxy-from", network_texts)
    addresses: list[Endpoint] = []
    for text in address_texts:
        endpoints = _read_endpoints(text, networks)
        for option, others in (("--dns", dns), ("another --dns-proxy", addresses)):
            if any(_overlap(endpoint, other) for endpoint in endpoints for other in others):
                raise typer.BadParameter(f"--dns-proxy {text} overlaps with {option}: give it a port of its own")
        addresses += endpoints
    return ProxyOptions(tuple(addresses), networks)


def read_proxy_networks(option: str, texts: list[str] | None) -> tuple[IPv4Network | IPv6Network, ...]:
    """The networks of the proxies that an option names; a usage error for any other text."""
    return tuple(dict.fromkeys(_read_network(option, text) for text in texts or ()))


def _read_endpoints(text: str, networks: Sequence[IPv4Network | IPv6Network]) -> tuple[Endpoint, ...]:
    """The endpoints of one --dns-proxy. `*:PORT` has one endpoint per address family; other values have only one."""
    if text.startswith(AUTO):
        raise typer.BadParameter(f"--dns-proxy {text} is not possible: give an address, or *:PORT for all")
    endpoints = read_dns([text])
    versions = {ip_address(host).version for host, _ in endpoints}
    if not any(network.version in versions for network in networks):
        raise typer.BadParameter(
            f"no proxy can reach --dns-proxy {text}: give --dns-proxy-from an IPv{min(versions)} network"
        )
    return endpoints


def _read_network(option: str, text: str) -> IPv4Network | IPv6Network:
    try:
        interface = ip_interface(text)
    except ValueError:
        raise typer.BadParameter(f"{option} {text!r} is not an IP address or a network such as 192.0.2.0/28") from None
    network = interface.network
    if int(interface.ip) != int(network.network_address):
        raise typer.BadParameter(f"{option} {text} is ambiguous: write {interface.ip} or {network}")
    if network.prefixlen == 0:
        raise typer.BadParameter(
            f"{option} {text} would let every host claim any client address: give the networks of your proxies"
        )
    return network


def _overlap(endpoint: Endpoint, other: Endpoint) -> bool:
    """Whether both endpoints would get the same messages. Port 0 means any free port. Only `other` can be AUTO."""
    host, port = endpoint
    other_host, other_port = other
    if port == 0 or port != other_port:
        return False
    if other_host in (AUTO, host):
        return True
    address = ip_address(host)
    other_address = ip_address(other_host)
    return address.version == other_address.version and (address.is_unspecified or other_address.is_unspecified)
