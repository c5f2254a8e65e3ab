"""Which addresses are one server."""

import pytest

from tests.support import given
from trunkline.control.lookup import find_keys
from trunkline.control.other_ways import OtherWays
from trunkline.errors import DocumentError
from trunkline.health.resolution import NOTHING_RESOLVED


def addresses(text):
    """Each is the last number of its endpoint, its label, and its team; a dash stands for none."""
    rows = ([None if word == "-" else word for word in row.split()] for row in text.split(","))
    return [
        given.address(f"a{position}", f"192.0.2.{number}", server=label, team=team)
        for position, (number, label, team) in enumerate(rows)
    ]


@pytest.mark.parametrize(
    ("text", "servers"),
    [
        ("1 - -, 1 - -, 2 - -", "192.0.2.1 192.0.2.1 a2"),
        ("1 x -, 2 x -, 2 - -", "x x x"),
        ("1 x db, 2 x db, 1 app shop", "x x app"),
        ("1 - db, 1 x db, 1 app shop, 1 all -", "x x app all"),
        ("1 - db, 1 app shop, 1 x -", "x app x"),
        ("1 x db, 2 x shop", "db/x shop/x"),
        ("1 x db, 2 x shop, 1 x shop, 3 x web", "db/x db/x db/x web/x"),
        ("1 x db, 2 x shop, 3 x -", "x x x"),
    ],
)
def test_addresses_are_grouped(text, servers):
    config = given.config(addresses(text))
    assert [config.servers.of(name).name for name in config.addresses] == servers.split()


def test_a_label_of_two_teams_means_the_own_server_or_needs_the_team():
    config = given.config(addresses("1 x db, 2 x shop"))
    assert find_keys(config, "address", "x", ["shop"]) == find_keys(config, "address", "shop/x") == ["a1"]
    with pytest.raises(DocumentError, match="db/x or shop/x"):
        find_keys(config, "address", "x")


@pytest.mark.parametrize(
    ("text", "count", "warning"),
    [
        ("1 rack-1 -, 1 rack-1 -, 2 Rack_1 -", 2, "count as two servers"),
        ("1 x -, 1 x -, 1 y -", 2, "has the same endpoint"),
        ("1 rack-1-11 -, 2 rack-11-1 -", 0, ""),
    ],
)
def test_a_slip_in_a_label_is_one_warning_for_each_server(text, count, warning):
    assert [warning in line for line in given.warnings(addresses(text))] == [True] * count


@pytest.mark.parametrize("label", [None, "Rack-1"])
def test_a_drain_of_a_half_named_server_names_the_other_version(label):
    config = given.config(
        addresses("1 rack-1 -, 2 rack-2 -"),
        given.address("first", "2001:db8::1", server=label),
        given.address("second", "2001:db8::2", server="rack-2"),
        given.pool("four", ["a0", "a1"]),
        given.pool("six", ["first", "second"], type="IPv6"),
        given.domain(pools=["four"]),
        given.domain(pools=["six"], type="AAAA"),
    )
    (gap,) = OtherWays(config, NOTHING_RESOLVED).gaps("a0")
    assert "IPv6 are unchanged: first " in gap.because
