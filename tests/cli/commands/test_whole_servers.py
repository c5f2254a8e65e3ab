"""Drills, maintenance, weak points and non-preemptive lists act on a machine with IPv4 and IPv6 as a whole."""

import json

import pytest

from tests.support import given
from tests.support.node_process import running_node
from tests.support.real_site import addresses_of, real_site
from tests.support.waiting import eventually
from trunkline.cli.commands import drill

PRIMARY = ("127.1.1.1", "2001:db8::1")
STANDBY = ("127.2.2.2", "2001:db8::2")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Its checks must not leave this machine, nor fail the database over before its monitors are removed."""
    denied = "--deny-destination", "2001:db8::/32", "--deny-destination", "203.0.113.0/24"
    denied += "--deny-destination", PRIMARY[0], "--deny-destination", STANDBY[0]
    with running_node(tmp_path_factory.mktemp("node"), *denied) as process:
        yield process


@pytest.fixture
def site(gtm):
    gtm.apply([given.zone(), given.monitor(port=80), *real_site()])


def succeed(run, *arguments):
    done = run(*arguments)
    assert done.exit_code == 0, done.output
    return done.stdout


def create_database(run, gtm, primary, standby, *options):
    addresses = "--primary", ",".join(primary), "--standby", ",".join(standby)
    common = "db.example.com", "--zone", "example.com", "--sequence-mode", "non_preemptive", "--enable"
    succeed(run, "scenario", "active-standby", *common, *addresses, *options)
    for body in gtm.list("address").body:
        gtm.patch("address", body["name"], {"monitors": []})


def answers(gtm, name="db.example.com"):
    return tuple(gtm.probe(name, record_type)[0].answer[0] for record_type in ("A", "AAAA"))


def stored_since(gtm, record_type, revision):
    """Whether the node has stored an active member after that revision."""
    writes = gtm.history("incumbent", f"access_domain db.example.com/{record_type}", limit=1)
    return any(write.revision > revision and write.changes[0].after is not None for write in writes)


def take_out_briefly(run, gtm, server, expected):
    eventually(lambda: stored_since(gtm, "A", 0) and stored_since(gtm, "AAAA", 0))
    revision = gtm.history(limit=1)[0].revision
    succeed(run, "drain", server, "--reason", "reboot", "--yes")
    eventually(lambda: stored_since(gtm, "A", revision))
    eventually(lambda: answers(gtm), expected.__eq__)
    succeed(run, "undrain", server, "--yes")
    assert answers(gtm) == expected


def test_both_versions_of_a_database_move_together_and_return_on_purpose(run, gtm):
    create_database(run, gtm, PRIMARY, STANDBY)
    take_out_briefly(run, gtm, PRIMARY[0], expected=STANDBY)
    take_out_briefly(run, gtm, "backup-dc-1", expected=PRIMARY)


@pytest.mark.slow
def test_without_the_field_the_versions_move_apart_with_a_warning_until_it_is_set(run, gtm):
    create_database(run, gtm, PRIMARY[:1], STANDBY[:1])
    create_database(run, gtm, PRIMARY[1:], STANDBY[1:], "--type", "AAAA")
    for body in gtm.list("address").body:
        gtm.patch("address", body["name"], {"server": None})
    take_out_briefly(run, gtm, PRIMARY[0], expected=(STANDBY[0], PRIMARY[1]))
    eventually(lambda: "users are split between servers" in run("status").stdout)
    for body in gtm.list("address").body:
        gtm.patch("address", body["name"], {"server": "first" if body["endpoint"] in PRIMARY else "second"})
    eventually(lambda: answers(gtm) == STANDBY and "split between servers" not in run("status").stdout)


@pytest.mark.slow
def test_a_second_name_begins_with_the_active_member_and_keeps_it_with_any_pools(run, gtm):
    create_database(run, gtm, PRIMARY, STANDBY)
    take_out_briefly(run, gtm, PRIMARY[0], expected=STANDBY)
    succeed(run, "scenario", "custom", "sql.example.com", "--pools-of", "db.example.com", "--enable")
    assert answers(gtm, "sql.example.com") == STANDBY
    for command in ("unshare sql.example.com", "share --pools-of db.example.com"):
        succeed(run, *command.split())
        assert answers(gtm, "sql.example.com") == STANDBY
    by_hand = gtm.get("access_domain", "db.example.com/A").body | {"name": "file.example.com"}
    assert [change.after for change in gtm.plan({"access_domains": [by_hand]}).answers] == [STANDBY[:1]]


@pytest.mark.slow
def test_an_undo_of_sharing_after_a_failover_keeps_the_standby(run, gtm):
    create_database(run, gtm, PRIMARY, STANDBY)
    succeed(run, "scenario", "custom", "sql.example.com", "--pools-of", "db.example.com", "--enable")
    gtm.unshare("sql.example.com")
    shared = gtm.share("db.example.com")
    take_out_briefly(run, gtm, PRIMARY[0], expected=STANDBY)
    gtm.undo(shared.revision)
    assert answers(gtm, "sql.example.com") == STANDBY


@pytest.mark.usefixtures("site")
def test_a_drill_takes_out_all_addresses_of_a_server(run, gtm, monkeypatch):
    follow = drill._follow
    monkeypatch.setattr(drill, "_follow", lambda client, before, end: follow(client, before, 0))  # ends after one look
    report = json.loads(succeed(run, "drill", "mobile-1", "--for", "5m", "--json"))
    assert (report["address"], report["outcome"], report["not_restored"]) == ("mobile-1", "completed", [])
    assert len({move["access_domain"] for move in report["moved"]}) == 4
    assert not gtm.list("override").body


@pytest.mark.slow
@pytest.mark.usefixtures("site")
def test_maintenance_and_a_drain_of_a_server_are_one_line_each(run, gtm):
    succeed(run, "drain", "mobile-1", "--reason", "disks", "--at", "3h", "--for", "1m", "--yes")
    assert {body["name"] for body in gtm.list("maintenance").body} == set(addresses_of("mobile"))
    succeed(run, "drain", "unicom-1", "--reason", "fans", "--yes")
    drain, maintenance = (problem.summary for problem in gtm.problems().problems if problem.severity == "planned")
    assert drain == "unicom-1 drained (fans): 2 names moved to telecom-1"
    assert maintenance.startswith("maintenance of mobile-1 starts")


def test_a_machine_that_has_all_addresses_of_a_name_is_a_weak_point(run, gtm):
    addresses = [
        given.address(name, f"203.0.113.{number}", server="both-carriers", monitors=["web"])
        for number, name in enumerate(["mobile", "telecom"], start=1)
    ]
    pool = given.pool("P", ["mobile", "telecom"])
    gtm.apply([given.zone(), given.monitor(port=80), *addresses, pool, given.domain(pools=["P"])])
    (point,) = json.loads(succeed(run, "simulate", "--each", "--only", "server", "--json"))["points"]
    assert (point["effect"], point["command"]) == ("no_server", "trunkline simulate --address both-carriers")
