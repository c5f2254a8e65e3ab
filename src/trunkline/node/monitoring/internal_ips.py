"""Finds IP addresses of hosts that users on the internet cannot reach.

They come from a resolver with an internal view, with DNS64, or behind a proxy that invents addresses. They are still
answered, because a zone may be meant for an internal network.
"""

from collections.abc import Collection
from functools import lru_cache
from ipaddress import ip_address, ip_network

from trunkline.runtime.destinations import GROUPS, Destinations

_INTERNAL_NETWORKS = tuple(
    ip_network(network)
    for network in (
        *GROUPS["private"],
        "198.18.0.0/15",  # meant for benchmarks (RFC 2544); proxies give out its addresses in place of the real ones
        "64:ff9b::/96",  # DNS64 (RFC 6052)
        "64:ff9b:1::/48",  # the same (RFC 8215)
    )
)

_INTERNAL_ENDINGS = (".internal", ".home.arpa", ".local", ".lan", ".corp", ".home")
"""No name on the internet ends like this."""


def unexpected_internal_ips(ips: Collection[str], names: Collection[str], destinations: Destinations) -> list[str]:
    """The internal ones among the IP addresses with which these names are answered.

    They are expected if all the names are internal too, or if the operator has allowed their network by name.
    """
    if all(name.endswith(_INTERNAL_ENDINGS) for name in names):
        return []
    internal_ips = filter(_is_internal, ips)
    return [ip for ip in internal_ips if not any(ip_address(ip) in network for network in destinations.allowed)]


@lru_cache(65_536)
def _is_internal(ip: str) -> bool:
    address = ip_address(ip)
    return any(address in network for network in _INTERNAL_NETWORKS)
