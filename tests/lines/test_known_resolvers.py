"""Resolvers whose carrier is publicly known, against tables."""

import pytest

from tests.support.line_table import table
from trunkline.errors import DocumentError
from trunkline.lines.catalogue import Category, find_line
from trunkline.lines.embedded import embedded
from trunkline.lines.known_resolvers import KnownResolver, check_resolvers, known_resolvers, read_resolvers

TABLE = table({"192.0.2.0/24": ["cn_telecom_guangdong"], "198.51.100.0/24": ["aliyun", "internal"]})


def test_the_embedded_table_has_every_known_resolver_right() -> None:
    results = check_resolvers(embedded(), known_resolvers())
    assert [f"{result.resolver.address} {result.reason}" for result in results if not result.right] == []


def test_known_resolvers_have_a_carrier_or_none_and_a_name() -> None:
    assert len(known_resolvers()) == len({resolver.address for resolver in known_resolvers()}) == 93
    lines = {resolver.line for resolver in known_resolvers()}
    assert {line.category for code in lines if (line := find_line(code))} == {Category.ISP}
    assert lines == {"telecom", "unicom", "mobile", "edu", ""}
    assert all(resolver.name for resolver in known_resolvers())


@pytest.mark.parametrize(
    ("address", "line", "right", "because"),
    [
        ("192.0.2.1", "telecom", True, "matches telecom"),
        ("192.0.2.1", "cn_telecom_guangdong", True, "matches cn_telecom_guangdong"),
        ("192.0.2.1", "unicom", False, "matches cn_telecom_guangdong, not unicom"),
        ("192.0.2.1", "", False, "matches cn_telecom_guangdong"),
        ("198.51.100.1", "telecom", False, "matches no carrier's line, not telecom"),
        ("198.51.100.1", "aliyun", True, "matches aliyun"),
        ("198.51.100.1", "", True, "matches no carrier's line"),
    ],
)
def test_a_resolver_is_right_if_its_line_matches(address: str, line: str, right: bool, because: str) -> None:
    (result,) = check_resolvers(TABLE, [KnownResolver(address, line, "somebody")])
    assert (result.right, str(result.reason)) == (right, because)
    assert result.lines == TABLE.find(address).lines


def test_names_in_resolver_files_are_optional() -> None:
    assert read_resolvers("\ufeffline,address\ncn_region_shannxi, 192.0.2.1\n,2001:db8::1\n", "mine.csv") == (
        KnownResolver("192.0.2.1", "cn_region_shaanxi", ""),
        KnownResolver("2001:db8::1", "", ""),
    )


@pytest.mark.parametrize(
    ("text", "location", "message"),
    [
        ("", "mine.csv:1", "are required"),
        ("address,carrier\n", "mine.csv:1", "are required"),
        ("address,line\n192.0.2.1,telecom\n192.0.2.256,telecom\n", "mine.csv:3", "192.0.2.256"),
        (f"address,line\n{'1' * 200_000},telecom\n", "mine.csv:2", "this is not a CSV file"),
        ("address,line\n\n,telecom\n", "mine.csv:3", "is not an IP"),
        ("address,line\n\n", "mine.csv", "it contains no resolvers"),
    ],
    ids=["empty", "no line", "no address", "a field beyond measure", "nothing", "no row"],
)
def test_invalid_resolver_files_are_refused(text: str, location: str, message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_resolvers(text, "mine.csv")
    (problem,) = refused.value.problems
    assert problem.place == location
    assert message in problem.message


@pytest.mark.parametrize(("address", "found"), [("192.0.2.1", "os_asia_jp_13"), ("198.51.100.1", "default")])
def test_an_address_that_is_expected_in_a_state_is_told_its_own(address: str, found: str) -> None:
    states = table({"192.0.2.0/24": ["os_asia_jp_13"]})
    (result,) = check_resolvers(states, [KnownResolver(address, "os_asia_jp_12", "somebody")])
    assert (result.right, str(result.reason)) == (False, f"matches {found}, not os_asia_jp_12")
