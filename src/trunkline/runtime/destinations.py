"""Where this process may connect: the permitted networks. Also recognises URLs on this machine, to which tokens may be
sent without encryption.

Every user who may write a monitor or a contact group chooses what this machine connects to. So the networks are start
options of the process, not documents. The metadata services of clouds, which give credentials to any program on the
machine, are denied by default.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from urllib.parse import urlsplit

Network = IPv4Network | IPv6Network

DENIED_BY_DEFAULT = (
    "169.254.0.0/16",  # link-local, with the metadata service of most clouds
    "fe80::/10",
    "100.100.100.200/32",  # metadata services with addresses of their own: Alibaba Cloud,
    "168.63.129.16/32",  # Azure,
    "192.0.0.192/32",  # Oracle Cloud,
    "fd00:ec2::254/128",  # Amazon,
    "fd20:ce::254/128",  # and Google
)

GROUPS = {
    "loopback": ("127.0.0.0/8", "0.0.0.0/8", "::1/128", "::/128"),
    "private": ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"),
}
"""Names for groups of networks. 0.0.0.0 and :: count as loopback, because Linux connects them to this machine."""

_DENIED_NETWORKS = tuple(map(ip_network, DENIED_BY_DEFAULT))
_NAT64 = ip_network("64:ff9b::/96")


def read_networks(text: str) -> tuple[Network, ...]:
    """The networks of a group, or the single network in a text such as 10.0.0.0/8. Raises ValueError."""
    text = text.strip()
    networks = GROUPS.get(text.lower(), (text,))
    return tuple(ip_network(network, strict=False) for network in networks)


@dataclass(frozen=True, slots=True)
class Destinations:
    """The rules: the smallest network that contains an address decides.

    A network that is in both `allowed` and `denied` is denied. An address that no rule covers is allowed.
    """

    allowed: tuple[Network, ...] = ()
    denied: tuple[Network, ...] = ()

    def network_that_denies(self, address: str) -> Network | None:
        """The network that forbids connections to that IP address; None if they are allowed."""
        return _network_that_denies(self, address)


DEFAULT = Destinations()
"""The rules of a process without start options."""


@lru_cache(65_536)
def _network_that_denies(destinations: Destinations, address: str) -> Network | None:
    for form in _forms(ip_address(address)):
        if network := _denial(destinations, form):
            return network
    return None


def _denial(destinations: Destinations, address: IPv4Address | IPv6Address) -> Network | None:
    """The smallest network that contains the address, if it is denied. For equal networks, the later rule decides."""
    rules = (_DENIED_NETWORKS, True), (destinations.allowed, False), (destinations.denied, True)
    longest_prefix = 0
    denial = None
    for networks, denies in rules:
        for network in networks:
            if address in network and network.prefixlen >= longest_prefix:
                longest_prefix = network.prefixlen
                denial = network if denies else None
    return denial


def _forms(address: IPv4Address | IPv6Address) -> Iterable[IPv4Address | IPv6Address]:
    """The address, and the IPv4 address that packets to it reach: mapped (RFC 4291), 6to4, NAT64 (RFC 6052)."""
    yield address
    if isinstance(address, IPv6Address):
        if embedded := address.ipv4_mapped or address.sixtofour:
            yield embedded
        elif address in _NAT64:
            yield IPv4Address(address.packed[-4:])


UNIX = "unix:"
"""Begins the URL of a Unix socket."""


def is_local(url: str) -> bool:
    """Whether a URL leads to this machine: then no proxy is used, and the token in the state folder may be sent."""
    try:
        host = urlsplit(url).hostname or ""
        return url.startswith(UNIX) or host == "localhost" or ip_address(host).is_loopback
    except ValueError:
        return False


def shown_url(url: str) -> str:
    """The URL for messages: without a user name, a password and a query, which may be secret."""
    if "@" not in url and "?" not in url:
        return url
    without_query = re.split("[?#]", url, maxsplit=1)[0]
    scheme, separator, rest = without_query.rpartition("://")
    _, _, without_user = rest.rpartition("@")
    return f"{scheme}{separator}{without_user}"


def plain_http_warning(urls: Iterable[str]) -> str:
    """A warning about the URLs with plain HTTP that lead to other machines; empty if there are none."""
    unencrypted = [shown_url(url) for url in urls if url.lower().startswith("http://") and not is_local(url)]
    if not unencrypted:
        return ""
    return (
        f"tokens are sent to {', '.join(unencrypted)} without encryption: use https://, or give --insecure to accept "
        "it; a future version will refuse it without that option"
    )
