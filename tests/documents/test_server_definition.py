"""Which addresses are one server."""

import pytest

from tests.support import given
from trunkline.control.lookup import find_keys
from trunkline.control.other_ways import OtherWays
from trunkline.documents.pool import Override
from trunkline.documents.servers import Servers
from trunkline.errors import DocumentError
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.reasons.reason import Reason, read_reason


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
        Override(name="a0", state="drain", reason="disks"),
    )
    (gap,) = OtherWays(config, NOTHING_RESOLVED).gaps("a0")
    assert "IPv6 are unchanged: first " in gap.because


def in_one_pool(*endpoints):
    members = [given.address(f"a{number}", endpoint, server="hk-1") for number, endpoint in enumerate(endpoints)]
    return Servers({one.name: one for one in members}, {one.name: ["a1"] for one in members}, {"a1": ["www"]})


@pytest.mark.parametrize(
    ("others", "alone", "in_pool"),
    [
        ([], "hk-1", "hk-1"),
        (["2001:db8::1"], "hk-1 IPv4", "hk-1"),
        (["192.0.2.1"], "hk-1 (a0)", "hk-1"),
        (["192.0.2.2"], "hk-1 (a0)", "hk-1 (a0)"),
    ],
)
def test_a_part_of_a_machine_is_not_taken_for_the_whole(others, alone, in_pool):
    servers = in_one_pool("192.0.2.1", *others)
    assert str(servers.retitled(Reason("address_fails", address="a0"))) == f"{alone} is down"
    assert str(servers.retitled(Reason("selected", name="a0"))) == in_pool
    sent = servers.retitled(Reason("address_fails", address="a0")).as_json()
    assert (sent["address"], str(read_reason(sent, ""))) == ("a0", f"{alone} is down")


@pytest.mark.parametrize("reason", [Reason("selected", name="a1"), Reason("drain_passes_brake", address="a0")])
def test_pools_and_the_arguments_of_commands_keep_their_names(reason):
    assert in_one_pool("192.0.2.1", "2001:db8::1").retitled(reason) == reason
