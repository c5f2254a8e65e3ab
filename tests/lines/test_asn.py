"""Custom lines by AS number: their networks, and their precedence."""

from dataclasses import replace
from typing import Literal

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.documents.line import CustomLine
from trunkline.lines.compose import compose
from trunkline.lines.custom_lines import apply_custom_lines, networks_of, unknown_asns
from trunkline.lines.embedded import special
from trunkline.lines.layer import NO_CARRIER, Facts, Layer, build_layer
from trunkline.lines.networks import parse_network
from trunkline.lines.table import LineTable


def layer(name: str, networks: dict[str, Facts]) -> Layer:
    return build_layer(name, ((*parse_network(network), facts) for network, facts in networks.items()))


def of(asn: int) -> Facts:
    return Facts(NO_CARRIER, asn=str(asn))


OLD = layer("old", {"9.0.0.0/8": of(64500), "8.0.0.0/8": of(64502)})
NUMBERS = layer(
    "asn", {"1.0.0.0/24": of(64500), "1.0.1.0/24": of(64501), "2400::/32": of(64500), "3.0.0.0/9": of(64500)}
)
COUNTRIES = layer("country", {"1.0.0.0/8": Facts(country="JP")})


def lines(*own: CustomLine, layers: tuple[Layer, ...] = (OLD, NUMBERS, COUNTRIES, special())) -> LineTable:
    return apply_custom_lines(compose(layers, "by hand"), own)


@pytest.mark.parametrize(
    ("address", "first"),
    [
        ("1.0.0.1", "partner"),
        ("1.0.1.1", "os_asia_jp"),
        ("2400::1", "partner"),
        ("3.127.0.1", "partner"),
        ("3.128.0.1", "default"),
        ("9.0.0.1", "default"),
        ("10.0.0.1", "partner"),
    ],
)
def test_as_numbers_come_from_the_highest_layer_that_has_them(address: str, first: str) -> None:
    partner = CustomLine(name="partner", asns=(64500,), networks=("10.0.0.0/8",))
    assert lines(partner).find(address).lines[0] == first


def test_networks_take_precedence_over_as_numbers() -> None:
    near = CustomLine(name="near", asns=(64500,))
    wide = CustomLine(name="wide", networks=("1.0.0.0/8",))
    assert lines(near, wide).find("1.0.0.1").lines[:2] == ("wide", "near")


def test_lines_can_share_as_numbers() -> None:
    both = lines(CustomLine(name="b", asns=(64500, 64501)), CustomLine(name="a", asns=(64500,)))
    assert both.find("1.0.0.1").lines[:2] == ("a", "b")
    assert both.find("1.0.1.1").lines[0] == "b"


def test_as_numbers_without_networks_are_reported() -> None:
    line = CustomLine(name="partner", asns=(64500, 64502, 64999))
    assert unknown_asns((OLD, NUMBERS), line) == [64502, 64999]
    assert unknown_asns((COUNTRIES,), line) == [64500, 64502, 64999]
    assert networks_of((COUNTRIES,), line.asns) == {}


def test_without_custom_lines_the_table_is_unchanged() -> None:
    table = compose((NUMBERS,), "by hand")
    assert apply_custom_lines(table, ()) is table


def test_as_numbers_can_have_the_prefix_as() -> None:
    assert CustomLine.model_validate({"name": "a", "asns": ["AS64500", "as1", 4294967295]}).asns == (
        64500,
        1,
        4294967295,
    )


def test_schema_of_as_numbers() -> None:
    accepted, written = (CustomLine.model_json_schema(mode=mode)["properties"]["asns"]["items"] for mode in MODES)
    assert written == {"type": "integer", "minimum": 1, "maximum": 4294967295}
    assert accepted == {"anyOf": [written, {"type": "string", "pattern": "^[Aa][Ss][0-9]{1,10}$"}]}


MODES: tuple[Literal["validation", "serialization"], ...] = ("validation", "serialization")
FACTS = st.builds(Facts, st.sampled_from(["", NO_CARRIER, "telecom"]), asn=st.sampled_from(["", "1", "2", "3"]))
NETWORKS = st.dictionaries(
    st.sampled_from(["1.0.0.0/24", "1.0.0.128/25", "1.0.1.0/24", "2400::/12", "2400::/32"]), FACTS
)


@settings(deadline=None, derandomize=True)
@given(NETWORKS, NETWORKS)
def test_system_lines_do_not_depend_on_as_numbers(above: dict[str, Facts], below: dict[str, Facts]) -> None:
    with_numbers = compose((layer("a", below), layer("b", above)), "v")
    plain = ({network: replace(facts, asn="") for network, facts in networks.items()} for networks in (below, above))
    assert compose([layer(name, networks) for name, networks in zip("ab", plain, strict=True)], "v") == with_numbers
