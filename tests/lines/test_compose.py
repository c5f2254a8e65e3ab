"""Layers combined to a table: each field comes from the highest layer that has it."""

from collections.abc import Sequence
from dataclasses import replace
from ipaddress import ip_address

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.errors import LayerRefused
from trunkline.lines.compose import (
    ASN,
    COUNTRY,
    SUPERNETS,
    BaseTable,
    combine_facts,
    compose,
    explain_layers,
    matching_lines,
)
from trunkline.lines.embedded import special, supernets
from trunkline.lines.layer import LINE_FIELDS, NO_CARRIER, NO_FACTS, Facts, Layer, build_layer
from trunkline.lines.networks import parse_network
from trunkline.lines.ranges import Labels
from trunkline.lines.table import LineTable

unhurried = settings(deadline=None, derandomize=True)

EVERYWHERE = ("0.0.0.0/0", "::/0")
HONG_KONG = ("os_asia_hk", "os_asia", "oversea", "default")
MAINLAND = ("internal", "default")


def layer(name: str, networks: dict[str, Facts]) -> Layer:
    return build_layer(name, ((*parse_network(network), facts) for network, facts in networks.items()))


def everywhere(name: str, facts: Facts) -> Layer:
    return layer(name, dict.fromkeys(EVERYWHERE, facts))


def lines(layers: Sequence[Layer], address: str) -> Labels:
    return compose(layers, "by hand").find(address).lines


def who_matches_what(table: LineTable) -> list[tuple[Sequence[int], list[Labels]]]:
    """Of each family the borders, and the lines that match from each on: classes may be numbered otherwise."""
    return [
        (half.numbers(), [table.classes[number] for number in half.classes]) for half in table.client_classes.halves
    ]


NETWORKS = ["0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/16", "10.1.0.0/32", "11.0.0.0/8", "255.255.255.255/32",
            "::/0", "2408:8000::/20", "2408:8000::/32", "ffff::/16"]  # fmt: skip
CLIENTS = ["0.0.0.0", "9.255.255.255", "10.0.0.0", "10.1.0.0", "10.1.0.1", "10.2.0.0", "11.0.0.0", "12.0.0.0",
          "255.255.255.255", "::", "2408:8000::", "2408:8001::", "2408:9000::", "ffff::", "ffff:ffff::"]  # fmt: skip
LAYER_FACTS = st.builds(
    Facts,
    st.sampled_from(["", "", "telecom", "unicom", "oversea", NO_CARRIER]),
    st.sampled_from(["", "GD", "BJ"]),
    st.sampled_from(["", "CN", "JP", "AU"]),
    st.sampled_from(["", "aliyun"]),
    evidence=st.sampled_from(["", "a", "b"]),
)
LAYERS = st.lists(
    st.builds(
        layer,
        st.sampled_from([COUNTRY, ASN, SUPERNETS, "mine", "special"]),
        st.dictionaries(st.sampled_from(NETWORKS), LAYER_FACTS, max_size=4),
    ),
    max_size=4,
    unique_by=lambda layer: layer.name,
)


@unhurried
@given(LAYERS)
def test_the_table_equals_its_combined_layers(layers: list[Layer]) -> None:
    table = compose(layers, "by hand")
    for client in CLIENTS:
        known = NO_FACTS
        for layer in layers:
            known = combine_facts(layer.name, layer.find(ip_address(client)).facts, known)
        assert table.find(client).lines == matching_lines(known)
        assert explain_layers(layers, ip_address(client))[1] == known


@pytest.mark.slow
@unhurried
@given(LAYERS, LAYERS)
def test_a_prepared_base_gives_the_same_table(lower: list[Layer], upper: list[Layer]) -> None:
    anew = who_matches_what(compose([*lower, *upper], "by hand"))
    for ground in (BaseTable.of(lower), BaseTable.of([layer("mine", {}), *lower])):
        assert who_matches_what(compose([*lower, *upper], "by hand", ground)) == anew


@unhurried
@given(LAYERS)
def test_one_layer_decides_each_field(layers: list[Layer]) -> None:
    for client in CLIENTS:
        matches, known = explain_layers(layers, ip_address(client))
        for field in LINE_FIELDS:
            holders = [match for match in matches if field in match.fields]
            assert len(holders) == bool(getattr(known, field))
            # Where a carrier's own block is, the country follows from the carrier.
            values = [getattr(holder.entry.facts, field) for holder in holders if holder.layer != SUPERNETS]
            assert values in ([], [getattr(known, field)])


def test_a_higher_layer_decides_only_the_fields_that_it_has() -> None:
    below = Facts("telecom", "GD", "CN")
    above = Facts(province="BJ", evidence="Beijing")
    assert combine_facts("mine", above, below) == Facts("telecom", "BJ", "CN")
    assert combine_facts("mine", Facts(carrier=NO_CARRIER), below) == Facts(NO_CARRIER, "GD", "CN")


def test_special_purpose_addresses_match_only_default() -> None:
    layers = (everywhere(COUNTRY, Facts(country="CN")), everywhere(ASN, Facts("telecom")), special())
    for address in ("127.0.0.1", "10.9.9.9", "192.168.1.1", "100.127.255.255", "203.0.113.9", "255.255.255.255"):
        assert lines(layers, address) == ("default",)
    assert lines(layers, "11.0.0.0") == ("telecom", *MAINLAND)


@pytest.mark.parametrize(
    ("network", "country", "expected"),
    [
        (NO_FACTS, "", ("unicom", *MAINLAND)),
        (NO_FACTS, "AU", ("unicom", *MAINLAND)),
        (Facts(NO_CARRIER), "CN", ("unicom", *MAINLAND)),
        (Facts("telecom"), "CN", ("telecom", *MAINLAND)),
        (Facts("oversea"), "HK", HONG_KONG),
    ],
)
def test_supernets_apply_where_no_carrier_is_known(network: Facts, country: str, expected: Labels) -> None:
    layers = everywhere(COUNTRY, Facts(country=country)), everywhere(ASN, network), supernets()
    assert lines(layers, "2408:8000::1") == expected


@pytest.mark.parametrize(
    ("network", "narrowest"),
    [
        (Facts("unicom"), "cn_unicom_henan"),
        (Facts("unicom", "HB"), "cn_unicom_hubei"),
        (NO_FACTS, "cn_unicom_henan"),
        (Facts("telecom"), "telecom"),
    ],
)
def test_provinces_of_supernets_apply_where_none_is_known(network: Facts, narrowest: str) -> None:
    layers = everywhere(COUNTRY, Facts(country="CN")), everywhere(ASN, network), supernets()
    assert lines(layers, "202.102.224.9")[0] == narrowest


def test_too_many_combinations_of_lines_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    layers = (everywhere(COUNTRY, Facts(country="CN")), layer("mine", {"11.0.0.0/8": Facts("unicom")}))
    assert len(compose(layers, "by hand").classes) == 3
    monkeypatch.setattr("trunkline.lines.compose.CLASS_LIMIT", 2)
    with pytest.raises(LayerRefused, match="more than 2 combinations of lines"):
        compose(layers, "by hand")


def test_layers_are_explained_from_the_top() -> None:
    layers = (
        everywhere(COUNTRY, Facts(country="CN", evidence="CN")),
        everywhere(ASN, Facts("telecom", evidence="AS4134")),
        layer("mine", {"11.0.0.0/8": Facts("unicom", "GD", evidence="here")}),
    )
    matches, known = explain_layers(layers, ip_address("11.0.0.1"))
    assert [(match.layer, match.fields) for match in matches] == [
        ("mine", ("carrier", "province")), (ASN, ()), (COUNTRY, ("country",)),
    ]  # fmt: skip
    assert str(matches[0].entry.last) == "11.255.255.255"
    assert known == replace(Facts("unicom", "GD", "CN"), evidence="")


def test_a_supernet_with_the_same_facts_decides_nothing() -> None:
    layers = everywhere(COUNTRY, Facts(country="CN")), everywhere(ASN, Facts("unicom")), supernets()
    matches, _ = explain_layers(layers, ip_address("2408:8000::1"))
    assert [(match.layer, match.fields) for match in matches] == [
        (SUPERNETS, ()),
        (ASN, ("carrier",)),
        (COUNTRY, ("country",)),
    ]
