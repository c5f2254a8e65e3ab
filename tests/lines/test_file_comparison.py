"""The comparison of a file with the line table: how addresses are counted."""

import pytest
from pydantic_core import to_jsonable_python

from trunkline.lines.embedded import special
from trunkline.lines.file_comparison import compare_layer
from trunkline.lines.layer import NO_CARRIER, OVERSEAS, Facts, Layer, build_layer
from trunkline.lines.networks import parse_network
from trunkline.results.line_table import Difference, FieldAgreement


def layer(networks: dict[str, Facts]) -> Layer:
    return build_layer("a", ((*parse_network(network), facts) for network, facts in networks.items()))


def counted(field: str, ours: str, theirs: str) -> tuple[int, int, int]:
    """The counts of equal, different and missing values, for a /24 with these values."""
    sides = (layer({"8.8.8.0/24": Facts(**{field: value})}) for value in (ours, theirs))
    found = next(
        one for one in compare_layer([next(sides)], next(sides)).fields if (one.field, one.family) == (field, 4)
    )
    return found.alike, found.otherwise, found.silent


ALIKE = (256, 0, 0)
OTHERWISE = (0, 256, 0)
SILENT = (0, 0, 256)
NOT_COUNTED = (0, 0, 0)


@pytest.mark.parametrize(
    ("field", "ours", "theirs", "expected"),
    [
        ("carrier", "telecom", "telecom", ALIKE),
        ("carrier", "telecom", "unicom", OTHERWISE),
        ("carrier", "", "unicom", SILENT),
        ("carrier", "telecom", "", NOT_COUNTED),
        ("carrier", "telecom", NO_CARRIER, OTHERWISE),
        ("carrier", "telecom", OVERSEAS, OTHERWISE),
        ("carrier", OVERSEAS, "telecom", OTHERWISE),
        ("carrier", NO_CARRIER, "telecom", OTHERWISE),
        ("carrier", "", NO_CARRIER, NOT_COUNTED),
        ("carrier", OVERSEAS, NO_CARRIER, NOT_COUNTED),
        ("country", "CN", "CN", ALIKE),
        ("country", "HK", "CN", OTHERWISE),
        ("country", "", "CN", SILENT),
        ("country", "CN", "", NOT_COUNTED),
        ("province", "GD", "GD", ALIKE),
        ("province", "GD", "HI", OTHERWISE),
        ("province", "", "HI", SILENT),
    ],
)
def test_counts_for_each_pair_of_values(field: str, ours: str, theirs: str, expected: tuple[int, int, int]) -> None:
    assert counted(field, ours, theirs) == expected


def test_only_addresses_in_the_file_are_counted() -> None:
    ours = layer({"0.0.0.0/0": Facts("telecom"), "2600::/16": Facts("telecom")})
    comparison = compare_layer([ours], layer({"8.0.0.0/8": Facts("telecom"), "2600::/32": Facts("unicom")}))
    assert FieldAgreement("carrier", 4, 1 << 24, 0, 0) in comparison.fields
    assert FieldAgreement("carrier", 6, 0, 1 << 16, 0) in comparison.fields


def test_special_purpose_addresses_are_not_counted() -> None:
    comparison = compare_layer(
        [special()], layer({"10.0.0.0/8": Facts("telecom", country="CN"), "fc00::/7": Facts("unicom")})
    )
    assert {(field.alike, field.otherwise, field.silent) for field in comparison.fields} == {(0, 0, 0)}


def test_the_file_is_compared_with_all_layers_combined() -> None:
    below = layer({"8.0.0.0/8": Facts("unicom")})
    above = layer({"8.0.0.0/9": Facts("telecom")})
    comparison = compare_layer([below, above], layer({"8.0.0.0/8": Facts("telecom")}))
    assert FieldAgreement("carrier", 4, 1 << 23, 1 << 23, 0) in comparison.fields


def test_differences_are_sorted_by_size() -> None:
    ours = layer({"8.0.0.0/8": Facts("telecom"), "9.0.0.0/8": Facts("unicom")})
    theirs = layer({
        "8.1.0.0/24": Facts("mobile"), "8.2.0.0/16": Facts("mobile"), "8.3.0.0/16": Facts("mobile", country="CN"),
        "9.9.9.9": Facts("mobile"), "9.10.0.0/16": Facts("unicom"),
    })  # fmt: skip
    assert compare_layer([ours], theirs).differences == (
        Difference("carrier", 4, "telecom", "mobile", 2 * 65536 + 256, "8.3.0.0/16"),
        Difference("carrier", 4, "unicom", "mobile", 1, "9.9.9.9/32"),
    )


def test_a_comparison_is_json() -> None:
    comparison = compare_layer([], layer({"8.0.0.0/8": Facts("telecom")}))
    written = to_jsonable_python(comparison)
    assert written["fields"][0] == {"field": "carrier", "family": 4, "alike": 0, "otherwise": 0, "silent": 1 << 24}
    assert written["differences"] == []


def test_the_example_of_a_difference_is_from_its_largest_network() -> None:
    theirs = layer(dict.fromkeys(["8.0.0.0/24", "8.2.0.0/16", "8.4.0.0/24"], Facts("unicom")))
    (difference,) = compare_layer([layer({"8.0.0.0/8": Facts("telecom")})], theirs).differences
    assert difference.network == "8.2.0.0/16"
