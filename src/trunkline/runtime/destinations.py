"""Where this process connects: permitted networks, and URLs on this machine, to which tokens may be sent without
encryption.

Everybody who may write a monitor or a contact group chooses what this machine connects to. So the networks are start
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
"""Names for networks. Linux connects to itself for 0.0.0.0 and ::."""

_DENIED_NETWORKS = tuple(map(ip_network, DENIED_BY_DEFAULT))
_NAT64 = ip_network("64:ff9b::/96")


def read_networks(text: str) -> tuple[Network, ...]:
    """The networks of a group, or the one in a text such as 10.0.0.0/8. Raises ValueError."""
    return tuple(ip_network(one, strict=False) for one in GROUPS.get(text.strip().lower(), (text.strip(),)))


@dataclass(frozen=True, slots=True)
class Destinations:
    """The rules: the smallest network that contains an address decides.

    If the same network is in both options, it is denied. All other addresses are allowed.
    """

    allowed: tuple[Network, ...] = ()
    denied: tuple[Network, ...] = ()

    def network_that_denies(self, address: str) -> Network | None:
        """The network because of which nobody may connect to that IP address; None if it is allowed."""
        return _network_that_denies(self, address)


DEFAULT = Destinations()
"""Without any start option."""


@lru_cache(65_536)
def _network_that_denies(destinations: Destinations, address: str) -> Network | None:
    return next(filter(None, (_denial(destinations, form) for form in _forms(ip_address(address)))), None)


def _denial(destinations: Destinations, address: IPv4Address | IPv6Address) -> Network | None:
    """Even ranks deny; the higher one decides if the same network is there twice."""
    ranked = enumerate((_DENIED_NETWORKS, destinations.allowed, destinations.denied))
    matching = [(one.prefixlen, rank, one) for rank, networks in ranked for one in networks if address in one]
    _, rank, network = max(matching, key=lambda one: one[:2], default=(0, 1, None))
    return network if rank % 2 == 0 else None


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
    scheme, separator, rest = re.split("[?#]", url, maxsplit=1)[0].rpartition("://")
    return f"{scheme}{separator}{rest.rpartition('@')[2]}"


def plain_http_warning(urls: Iterable[str]) -> str:
    """A warning of the URLs with plain HTTP that lead to other machines; empty if there are none."""
    found = [shown_url(url) for url in urls if url.lower().startswith("http://") and not is_local(url)]
    if not found:
        return ""
    return (
        f"tokens are sent to {', '.join(found)} without encryption: use https://, or give --insecure to accept it; "
        "a future version will refuse it without that option"
    )
