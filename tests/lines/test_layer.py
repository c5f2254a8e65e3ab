"""Rows of any order become ranges without holes."""

from ipaddress import ip_address

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.errors import LayerRefused
from trunkline.lines.layer import NO_FACTS, Facts, Layer, Row, build_layer, keep_fields, merge_adjacent

unhurried = settings(deadline=None, derandomize=True)

COUNTRIES = [Facts(country=code) for code in ("CN", "JP", "HK")]
EDGES = {32: [0, 1, 2, 7, 8, 9, 1 << 31, (1 << 32) - 2, (1 << 32) - 1]}
EDGES[128] = [*EDGES[32], 1 << 64, (1 << 64) - 1, 1 << 100, (1 << 128) - 1]


@st.composite
def rows(draw: st.DrawFn) -> Row:
    bits = draw(st.sampled_from((32, 128)))
    first, last = sorted((draw(st.sampled_from(EDGES[bits])), draw(st.sampled_from(EDGES[bits]))))
    return bits, first, last, draw(st.sampled_from(COUNTRIES))


def expected_facts(given_rows: list[Row], bits: int, address: int) -> Facts:
    covering = [
        (last - first, -index, facts)
        for index, (family, first, last, facts) in enumerate(given_rows)
        if family == bits and first <= address <= last
    ]
    return min(covering, key=lambda row: row[:2])[2] if covering else NO_FACTS


def facts_at(layer: Layer, bits: int, address: int) -> Facts:
    half = layer.v4 if bits == 32 else layer.v6
    return layer.facts[half.classes[half.position(address)]]


@unhurried
@given(st.lists(rows(), max_size=8))
def test_the_narrowest_row_counts_or_the_last_of_equal_ones(given_rows: list[Row]) -> None:
    layer = build_layer("a", given_rows)
    for bits, edges in EDGES.items():
        for address in edges:
            assert facts_at(layer, bits, address) == expected_facts(given_rows, bits, address)


@unhurried
@given(st.lists(rows(), max_size=8))
def test_ranges_are_ascending_without_gaps(given_rows: list[Row]) -> None:
    for half in build_layer("a", given_rows).halves:
        starts = list(half.numbers())
        assert starts[0] == 0
        assert starts == sorted(set(starts))
        assert all(class_ != two for class_, two in zip(half.classes, half.classes[1:], strict=False))


def test_a_layer_returns_the_range_of_its_facts() -> None:
    layer = build_layer("a", [(32, 0x0A000000, 0x0AFFFFFF, COUNTRIES[0])])
    match = layer.find(ip_address("10.1.2.3"))
    assert (str(match.first), str(match.last), match.facts.country) == ("10.0.0.0", "10.255.255.255", "CN")
    assert layer.find(ip_address("2001:db8::1")).facts == NO_FACTS


def test_a_layer_can_be_limited_to_some_fields() -> None:
    layer = build_layer("a", [(32, 0, 9, Facts("telecom", "GD", "CN", evidence="AS4134", asn="4134"))])
    assert keep_fields(layer, ["carrier"]).facts == (NO_FACTS, Facts("telecom", evidence="AS4134", asn="4134"))
    assert keep_fields(layer, ["country"]).facts == (NO_FACTS, Facts(country="CN", evidence="AS4134"))
    assert keep_fields(layer, ["cloud"]).facts == (NO_FACTS, NO_FACTS)


def test_too_many_different_facts_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.lines.layer.MAX_DISTINCT_FACTS", 1000)
    many = ((32, number, number, Facts(evidence=str(number))) for number in range(1000))
    with pytest.raises(LayerRefused, match="more than 1,000 different facts"):
        build_layer("a", many)


@pytest.mark.slow
def test_a_layer_can_have_more_facts_than_a_table_has_classes() -> None:
    many = ((32, number, number, Facts(asn=str(number))) for number in range(1, 1 << 17))
    assert build_layer("a", many).find(ip_address("0.1.1.1")).facts.asn == "65793"


def test_no_rows_are_merged_to_none() -> None:
    assert list(merge_adjacent([])) == []
