"""The networks to which this process may connect.

Every user who may write a monitor or a contact group chooses what this machine connects to. So the permitted networks
are start options of the process, and are not part of the configuration. The metadata services of clouds are denied by
default, because they give credentials to any program on the machine.

This module also recognises URLs that lead to this machine, to which tokens may be sent without encryption.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from urllib.parse import urlsplit

Network = IPv4Network | IPv6Network

DENIED_BY_DEFAULT = (
    "169.254.0.0/16",  # link-local, with the metadata service of most clouds
    "fe80::/10",
    "100.100.100.200/32",  # the metadata service of Alibaba Cloud
    "168.63.129.16/32",  # the metadata service of Azure
    "192.0.0.192/32",  # the metadata service of Oracle Cloud
    "fd00:ec2::254/128",  # the metadata service of Amazon
    "fd20:ce::254/128",  # the metadata service of Google
)

GROUPS = {
    "loopback": ("127.0.0.0/8", "0.0.0.0/8", "::1/128", "::/128"),
    "private": ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"),
}
"""Names for groups of networks. 0.0.0.0 and :: count as loopback, because Linux connects them to this machine."""

_DENIED_NETWORKS = tuple(map(ip_network, DENIED_BY_DEFAULT))
_DENIED_TO_TEAMS = (*_DENIED_NETWORKS, *map(ip_network, GROUPS["loopback"]))
"""Services on the loopback interface often trust every client."""

_NAT64 = ip_network("64:ff9b::/96")


def read_networks(text: str) -> tuple[Network, ...]:
    """The networks for a name in GROUPS, or the single network in a text such as 10.0.0.0/8. Raises ValueError."""
    text = text.strip()
    networks = GROUPS.get(text.lower(), (text,))
    return tuple(ip_network(network, strict=False) for network in networks)


@dataclass(frozen=True, slots=True)
class Destinations:
    """The networks that are allowed and denied. The smallest network that contains an address decides.

    A network that is in both `allowed` and `denied` is denied. An address that no rule covers is allowed.
    """

    allowed: tuple[Network, ...] = ()
    denied: tuple[Network, ...] = ()
    of_team: bool = False

    def for_teams(self) -> Destinations:
        """The rules for the objects of teams, to which this machine is denied by default."""
        return replace(self, of_team=True)

    def denies_only_teams(self, address: str) -> bool:
        """Whether an IP address is denied, but would be allowed to objects without a team."""
        for_all = replace(self, of_team=False)
        return bool(self.network_that_denies(address)) and not for_all.network_that_denies(address)

    def network_that_denies(self, address: str) -> Network | None:
        """The network that forbids connections to that IP address; None if they are allowed."""
        return _network_that_denies(self, address)


DEFAULT = Destinations()
"""The rules of a process without start options."""


@lru_cache(65_536)
def _network_that_denies(destinations: Destinations, address: str) -> Network | None:
    for destination in _with_embedded_ipv4(ip_address(address)):
        if network := _denying_network(destinations, destination):
            return network
    return None


def _denying_network(destinations: Destinations, address: IPv4Address | IPv6Address) -> Network | None:
    """The smallest listed network that contains the address, if that network is denied; otherwise None.

    If the same network is in several lists, `denied` overrides `allowed`, and `allowed` overrides the defaults.
    """
    defaults = _DENIED_TO_TEAMS if destinations.of_team else _DENIED_NETWORKS
    rules = (defaults, True), (destinations.allowed, False), (destinations.denied, True)
    longest_prefix = 0
    denial = None
    for networks, denies in rules:
        for network in networks:
            if address in network and network.prefixlen >= longest_prefix:
                longest_prefix = network.prefixlen
                denial = network if denies else None
    return denial


def _with_embedded_ipv4(address: IPv4Address | IPv6Address) -> Iterable[IPv4Address | IPv6Address]:
    """Yields the address, and then the IPv4 address that packets to it reach, if there is one.

    IPv4-mapped (RFC 4291), 6to4 and NAT64 (RFC 6052) addresses have such an IPv4 address embedded.
    """
    yield address
    if isinstance(address, IPv6Address):
        if embedded := address.ipv4_mapped or address.sixtofour:
            yield embedded
        elif address in _NAT64:
            yield IPv4Address(address.packed[-4:])


UNIX = "unix:"
"""The prefix of the URL of a Unix socket."""


_BETWEEN_URLS = re.compile(r",\s*(?=https?://|unix:/)", re.IGNORECASE)


def split_urls(text: str) -> list[str]:
    """The URLs in a text that separates them by commas. A comma in a password or a socket's path separates nothing."""
    return [url.strip() for url in _BETWEEN_URLS.split(text.removesuffix(","))]


def is_local(url: str) -> bool:
    """Whether a URL, or each of several, leads to this machine. If so, no proxy is used, and the state folder's token
    may be sent."""
    return all(map(_is_one_local, split_urls(url)))


def _is_one_local(url: str) -> bool:
    try:
        host = urlsplit(url).hostname or ""
        return url.startswith(UNIX) or host == "localhost" or ip_address(host).is_loopback
    except ValueError:
        return False


def shown_url(url: str) -> str:
    """The URL as messages show it: without user name, password and query, because these may be secret."""
    if "@" not in url and "?" not in url:
        return url
    return ",".join(map(_without_secrets, split_urls(url)))


def _without_secrets(url: str) -> str:
    without_query = re.split("[?#]", url, maxsplit=1)[0]
    scheme, separator, after_scheme = without_query.rpartition("://")
    _, _, without_user = after_scheme.rpartition("@")
    return f"{scheme}{separator}{without_user}"


def plain_http_warning(urls: Iterable[str]) -> str:
    """A warning about the URLs with plain HTTP that lead to other machines; empty if there are none."""
    single_urls = (url for text in urls for url in split_urls(text))
    unencrypted = [shown_url(url) for url in single_urls if url.lower().startswith("http://") and not is_local(url)]
    if not unencrypted:
        return ""
    return (
        f"tokens are sent to {', '.join(unencrypted)} without encryption: use https://, or give --insecure to accept "
        "it; a future version will refuse it without that option"
    )
