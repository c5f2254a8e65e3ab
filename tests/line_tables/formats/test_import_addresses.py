"""Addresses, networks and ranges out of text: as the standard library reads them, only faster."""

from ipaddress import IPv4Network, IPv6Network, ip_network

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.line_tables.formats.text import parse_network, parse_numbers, parse_range

unhurried = settings(deadline=None, derandomize=True)
NETWORKS = st.one_of(
    st.tuples(st.integers(0, (1 << 32) - 1), st.integers(0, 32)).map(lambda one: IPv4Network(one, strict=False)),
    st.tuples(st.integers(0, (1 << 128) - 1), st.integers(0, 128)).map(lambda one: IPv6Network(one, strict=False)),
)

NO_NETWORKS = {
    "1.0.0.1/24": "host bits set",
    "2001:db8::1/32": "host bits set",
    "1.0.0.0/33": "not a number from 0 to 32",
    "1.0.0.0/0" + 5000 * "9": "not a number from 0 to 32",
    "1.0.0.0/": "not a number from 0 to 32",
    "1.0.0.0/-1": "not a number from 0 to 32",
    "1.0.0.0/２４": "not a number from 0 to 32",
    "::/129": "not a number from 0 to 128",
    "1.0.0": "not an IP address",
    "1.0.0.256": "not an IP address",
    "01.0.0.0": "not an IP address",
    "fe80::1%lo": "not an IP address",
    "1.0.0.0\0": "not an IP address",
    "": "not an IP address",
    "example.com": "not an IP address",
}

NO_RANGES = {
    ("1.0.0.1", "1.0.0.0"): "last address is before its first",
    ("1.0.0.0", "::"): "mixes IPv4 and IPv6",
    ("1.0.0.0", "1.0.0"): "not an IP address",
}

NUMBERS = {
    ("16777216", "16777471"): (32, 1 << 24, (1 << 24) + 255),
    ("0", "4294967295"): (32, 0, (1 << 32) - 1),
    ("0", "4294967296"): (128, 0, 1 << 32),
    ("281470681743360", "281470681743615"): (32, 0, 255),
}

NO_NUMBERS = [
    ("0", str(1 << 128)),
    ("1", "0"),
    ("-1", "0"),
    ("１", "2"),
    ("0", "9" * 5000),
]


@unhurried
@given(NETWORKS)
def test_networks_equal_those_of_the_standard_library(network: IPv4Network | IPv6Network) -> None:
    parsed = parse_network(str(network))
    mapped = isinstance(network, IPv6Network) and network.subnet_of(ip_network("::ffff:0:0/96"))  # type: ignore[arg-type]
    assert parsed[0] == (32 if mapped else network.max_prefixlen)
    assert parsed[1:] == tuple(
        int(address) & (1 << parsed[0]) - 1 for address in (network.network_address, network.broadcast_address)
    )
    assert parse_range(str(network.network_address), str(network.broadcast_address)) == parsed


@pytest.mark.parametrize("text", NO_NETWORKS, ids=lambda text: ascii(text)[:40])
def test_invalid_networks_are_refused(text: str) -> None:
    with pytest.raises(ValueError, match=NO_NETWORKS[text]):
        parse_network(text)


def test_mapped_networks_become_ipv4() -> None:
    assert parse_network("::ffff:1.2.3.0/120") == parse_network("1.2.3.0/24")


@pytest.mark.parametrize("ends", NO_RANGES, ids=str)
def test_invalid_ranges_are_refused(ends: tuple[str, str]) -> None:
    with pytest.raises(ValueError, match=NO_RANGES[ends]):
        parse_range(*ends)


@pytest.mark.parametrize("given", NUMBERS, ids=str)
def test_the_size_of_integers_determines_the_family(given: tuple[str, str]) -> None:
    assert parse_numbers(*given) == NUMBERS[given]


@pytest.mark.parametrize("given", NO_NUMBERS, ids=lambda one: ascii(one)[:40])
def test_invalid_integers_are_refused(given: tuple[str, str]) -> None:
    with pytest.raises(ValueError, match=r"not an IP address|not a pair of IP addresses|is before"):
        parse_numbers(*given)
