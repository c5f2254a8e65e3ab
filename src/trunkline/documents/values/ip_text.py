"""Parses IP addresses and networks. IPv4-mapped IPv6 addresses become IPv4: ::ffff:192.0.2.1 is 192.0.2.1."""

import re
from contextlib import suppress
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network

from trunkline.reasons.reason import Reason

IPAddress = IPv4Address | IPv6Address
IPNetwork = IPv4Network | IPv6Network

_MAPPED = IPv6Network("::ffff:0:0/96")
_INTERNAL = tuple(
    map(
        ip_network, ("10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7", "::1")
    )
)
_LEADING_ZERO = re.compile(r"(?<![0-9])0+(?=[0-9])")
_ADDRESS_IN_URL = re.compile(r"([a-z]+://)?(\[(?P<v6>[0-9a-f:.]+)\]|(?P<v4>[0-9.]+))(:[0-9]*)?(/.*)?")


def read_address(text: str) -> IPAddress:
    """Parses an IP address, which may have brackets or spaces around it. Raises ValueError with a remedy."""
    bare = without_brackets(text)
    if "%" in bare:
        raise ValueError(Reason("zone_identifier", given=repr(text)))
    try:
        return unmap_ipv4(ip_address(bare))
    except ValueError:
        raise ValueError(_not_an_address(text, bare)) from None


def is_address(text: str) -> bool:
    """Whether the text is exactly an IP address, without brackets or spaces."""
    if ":" not in text and not text[-1:].isdigit():  # rejects most names without raising a slow exception
        return False
    try:
        return bool(ip_address(text))
    except ValueError:
        return False


def is_internal(address: str) -> bool:
    """Whether the internet reaches this IP address only through NAT or a proxy."""
    parsed = ip_address(address)
    return any(parsed in network for network in _INTERNAL)


@lru_cache(10_000)
def is_internal_network(prefix: str) -> bool:
    """Whether all IP addresses of a CIDR prefix are internal."""
    parsed = ip_network(prefix)
    return any(parsed[0] in network and parsed[-1] in network for network in _INTERNAL)


def unmap_ipv4(address: IPAddress) -> IPAddress:
    """Converts an IPv4-mapped IPv6 address to IPv4; returns others unchanged."""
    if isinstance(address, IPv6Address) and address.ipv4_mapped:
        return address.ipv4_mapped
    return address


def read_network(text: str) -> IPNetwork:
    """Parses a CIDR prefix or a single address. Raises ValueError for other text, and if host bits are set."""
    network = ip_network(text.strip())
    if isinstance(network, IPv6Network) and network.subnet_of(_MAPPED):
        ipv4_bits = int(network.network_address) & 0xFFFF_FFFF
        return IPv4Network((ipv4_bits, network.prefixlen - _MAPPED.prefixlen))
    return network


def join_host_port(host: str, port: int) -> str:
    """Host and port as one text, such as 127.0.0.1:53 or [::1]:53."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def without_brackets(text: str) -> str:
    """Removes spaces and the brackets that URLs put around IPv6 addresses."""
    bare = text.strip()
    return bare[1:-1] if bare.startswith("[") and bare.endswith("]") and ":" in bare else bare


def embedded_address(text: str) -> IPAddress | None:
    """The address in a text with a scheme, port, path or leading zeros; None if there is none."""
    match = _ADDRESS_IN_URL.fullmatch(text.strip().lower())
    if match is None:
        return None
    host = match["v6"] or match["v4"]
    if ":" not in host:
        host = _LEADING_ZERO.sub("", host)
    with suppress(ValueError):
        return unmap_ipv4(ip_address(host))
    return None


def _not_an_address(text: str, bare: str) -> Reason:
    """What is wrong with the text, and what to write instead."""
    with suppress(ValueError):
        network = ip_network(bare, strict=False)
        first_host = network[1] if network.num_addresses > 1 else network[0]
        return Reason("network_not_address", given=repr(text), address=str(first_host))
    if address := embedded_address(bare):
        return Reason("address_misspelt", given=repr(text), address=str(address))
    return Reason("not_an_address", given=repr(text))
