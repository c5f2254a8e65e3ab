"""How much each line covers, and how much is unknown."""

from ipaddress import IPv4Address, ip_network, summarize_address_range

from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.line_table import table
from trunkline.lines.coverage import AddressCount, coverage
from trunkline.lines.embedded import embedded, manifest
from trunkline.lines.networks import SPECIAL_V4

unhurried = settings(deadline=None, derandomize=True)

ADDRESSES = st.integers(0, 40) | st.integers((1 << 32) - 40, (1 << 32) - 1)


@unhurried
@given(ADDRESSES, ADDRESSES)
def test_number_of_prefixes_of_a_range(one: int, other: int) -> None:
    first, last = sorted((one, other))
    cidrs = list(map(str, summarize_address_range(IPv4Address(first), IPv4Address(last))))
    covered = coverage(table({cidr: ["telecom"] for cidr in cidrs}))
    assert covered.of("telecom") == AddressCount(v4=last + 1 - first, v4_prefixes=len(cidrs))


def test_a_line_includes_its_narrower_lines() -> None:
    covered = coverage(
        table({"1.0.0.0/8": ["telecom"], "2.0.0.0/7": ["cn_telecom_guangdong"], "2600::/32": ["telecom"]})
    )
    assert covered.lines == {
        "telecom": AddressCount((1 << 24) + (1 << 25), 1 << 16, 2, 1),
        "cn_telecom_huanan": AddressCount(v4=1 << 25, v4_prefixes=1),
        "cn_telecom_guangdong": AddressCount(v4=1 << 25, v4_prefixes=1),
    }


def test_a_line_without_addresses_has_no_coverage() -> None:
    assert coverage(table({})).of("telecom") == AddressCount()


def test_unknown_addresses_are_public_and_match_only_default() -> None:
    covered = coverage(table({"0.0.0.0/1": ["telecom"], "2000::/4": ["unicom"], "4000::/3": ["unicom"]}))
    special = [ip_network(network) for network in SPECIAL_V4]
    upper = sum(network.num_addresses for network in special if int(network.network_address) >> 31)
    assert covered.v4 == (1 << 32) - sum(network.num_addresses for network in special)
    assert covered.unknown_v4 == (1 << 31) - upper
    assert covered.v6 < 1 << 45
    # Of the upper half of 2000::/3 only 3fff::/20 is special-purpose.
    assert covered.unknown_v6 == (1 << 44) - (1 << 28)


def test_custom_lines_can_contain_private_networks() -> None:
    with_lab = table({}).with_custom_lines({"lab": ["10.0.0.0/8", "fd00::/8"]})
    assert coverage(with_lab).of("lab") == AddressCount(1 << 24, 1 << 40, 1, 1)
    covered = coverage(with_lab)
    assert (covered.unknown_v4, covered.unknown_v6) == (covered.v4, covered.v6)


def test_coverage_of_the_embedded_table() -> None:
    covered = coverage(embedded())
    counts = manifest()["counts"]
    for line, addresses in counts["v4_addresses"].items():
        assert covered.of(line).v4 == addresses
    for line, networks in counts["v6_networks_of_48_bits"].items():
        assert covered.of(line).v6 == networks
    assert covered.unknown_v4 / covered.v4 < 0.01
