"""Converts addresses and networks from text to integers, and back."""

from ipaddress import IPv4Address, IPv6Address

from trunkline.documents.values.ip_text import IPAddress as IPAddress
from trunkline.documents.values.ip_text import read_address, read_network, unmap_ipv4


def parse_network(text: str) -> tuple[int, int, int]:
    """(bits, first, last) of a CIDR prefix or a single address; IPv4-mapped IPv6 networks become IPv4.

    Raises ValueError, with the reason, for any other text and for a prefix whose host bits are not zero.
    """
    network = read_network(text)
    return network.max_prefixlen, int(network.network_address), int(network.broadcast_address)


def parse_address(address: str | IPAddress) -> IPAddress:
    """Parses an address, unless it is parsed already; IPv4-mapped IPv6 becomes IPv4. Raises ValueError."""
    return read_address(address) if isinstance(address, str) else unmap_ipv4(address)


def to_address(bits: int, number: int) -> IPAddress:
    """The address with this number in the family of 32 or 128 bits."""
    return IPv4Address(number) if bits == 32 else IPv6Address(number)


PRIVATE = (
    "10.0.0.0/8",
    "100.64.0.0/10",  # shared by carriers' customers (RFC 6598)
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "::1/128",
    "fc00::/7",
    "fe80::/10",
)
"""Private networks: their addresses say nothing about a client's carrier."""

SPECIAL_V4 = (
    "0.0.0.0/8",
    "10.0.0.0/8",
    "100.64.0.0/10",
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.0.0.0/24",
    "192.0.2.0/24",
    "192.88.99.0/24",
    "192.168.0.0/16",
    "198.18.0.0/15",
    "198.51.100.0/24",
    "203.0.113.0/24",
    "224.0.0.0/4",
    "240.0.0.0/4",
)
"""The special-purpose IPv4 networks: private, local, documentation, multicast and reserved."""

SPECIAL_V6 = (
    "::/8",  # unspecified, loopback, IPv4-mapped: RFC 4291 reserves the whole block
    "64:ff9b::/96",
    "64:ff9b:1::/48",
    "100::/64",
    "2001::/23",
    "2001:db8::/32",
    "2002::/16",
    "3fff::/20",
    "5f00::/16",
    "fc00::/7",
    "fe80::/10",
    "ff00::/8",
)
"""The special-purpose IPv6 networks."""
