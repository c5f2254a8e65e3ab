"""Incidents stay right if failures overlap, and if names share servers or have two record types."""

from dataclasses import replace

import pytest

from tests.impact.history.site import (
    CARRIERS,
    NAME,
    ORDERS,
    START,
    Site,
    carrier_config,
    everywhere,
    hurt_carriers,
    outage,
)
from tests.support import given
from tests.support.line_table import table
from trunkline.documents.monitors.monitor import Location
from trunkline.health.status import Health, Status
from trunkline.impact.history.availability import availability_of
from trunkline.impact.history.exposure import Audience, caught_users
from trunkline.impact.history.failures import Failure, Interruption, Onset
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.news import IncidentNews
from trunkline.impact.history.tracker import IncidentTracker
from trunkline.reasons.reason import text
from trunkline.results.incidents import Bounds
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

API = "api.example.com"
UNUSED_PATH = ("mobile", "telecom")


def lines_of(name, site):
    return {line: found.seconds for line, found in site.availability(name).items()}


@pytest.mark.parametrize(("location", "line"), [("mobile", "mobile"), ("unicom", "cn_mobile_huabei")])
def test_an_old_report_that_takes_a_line_down_again_does_not_count_the_time_between(
    monkeypatch, location, line
) -> None:
    site = Site(carrier_config().changed([Location(name=location, lines=(line,))], (), 2))
    site.stop_servers("mobile")
    site.run(600)
    old_reports = site._reports_on("mobile", site.config)
    site.broken.remove(("mobile", location))
    site.run(15)
    monkeypatch.setattr(site.record, "_reports_on", lambda address, config: old_reports)
    outage(site, everywhere("mobile"))
    assert lines_of(NAME, site)["mobile"].high < 100


@pytest.mark.parametrize("restarts", [False, True])
def test_a_path_that_was_broken_before_does_not_keep_an_incident_open(restarts) -> None:
    site = Site()
    site.broken = {UNUSED_PATH}
    site.run(60)
    site.stop_servers("mobile")
    site.run(60)
    if restarts:
        site.start(last_ran=site.now)
    assert site.incidents()[0].ended is None
    site.broken = {UNUSED_PATH}
    site.run(30)
    (incident,) = site.incidents()
    assert incident.ended.low <= site.now - 30 <= incident.ended.high


def test_a_further_broken_path_does_not_end_an_incident() -> None:
    site = Site()
    site.broken = {("mobile", "mobile")}
    site.run(400)
    site.broken.add(UNUSED_PATH)
    site.run(30)
    assert [incident.ended for incident in site.incidents()] == [None]
    site.broken = set()
    site.run(30)
    (incident,) = site.incidents()
    assert incident.ended.low <= site.now - 30 <= incident.ended.high


@pytest.mark.parametrize(("servers", "users"), [(["six"], "some users"), (["six", *CARRIERS], "all users")])
def test_a_name_with_two_record_types_is_down_for_all_only_if_both_are(servers, users) -> None:
    address = given.address("six", "2001:db8::1", monitors=["web"])
    pool = given.pool("six", ["six"], type="IPv6")
    site = Site(carrier_config(address, pool, given.domain(NAME, ["six"], type="AAAA"), by_line=False))
    site.stop_servers(*servers)
    site.run(40)
    (incident,) = site.incidents()
    assert incident.summary == f"{NAME} is down for {users}"
    assert (lines_of(NAME, site)["default" if "mobile" in servers else "any"].low > 0) == ("mobile" in servers)


def test_names_that_share_a_server_keep_their_own_lines() -> None:
    site = Site(carrier_config(given.domain(API, ["mobile"]), given.domain("zz.example.com", ["mobile"])))
    site.broken = {("mobile", "telecom"), *((server, "unicom") for server in CARRIERS)}
    site.run(200)
    assert lines_of(API, site)["telecom"].low > 100
    assert lines_of(NAME, site).keys() == {"unicom", "default"}


def test_every_name_that_a_server_brings_back_is_in_its_alert() -> None:
    site = Site(carrier_config(given.domain(API, ["mobile"])))
    site.stop_servers(*CARRIERS)
    site.run(76)
    site.broken -= everywhere("mobile")
    site.run(30)
    assert str(site.news.of_recovery(["mobile"], START).headline).startswith(f"{API} and 1 more name are back after")


def test_users_whom_a_broken_path_has_moved_to_the_standby_are_hurt_by_its_failure() -> None:
    site = Site(carrier_config(given.domain(API, ["mobile", "telecom"], policy="sequence")))
    site.broken = {("mobile", "unicom")}
    site.run(30)
    failed = {"telecom": given.state(site.config, down=["telecom"]).current.addresses["telecom"]}
    caught = [exposure.audience for exposure in caught_users(site.state, failed, site.state) if API in exposure.names]
    assert caught == [Audience("failover", "unicom")]


@pytest.mark.parametrize("order", ORDERS[::2], ids=" ".join)
def test_a_name_without_lines_loses_the_users_of_every_location(order) -> None:
    site = Site(carrier_config(given.domain(API, ["mobile", "telecom"], policy="sequence")), order)
    outage(site, everywhere("mobile"))
    assert lines_of(API, site).keys() == {*CARRIERS, "default"}
    assert all(seconds.low > 0 for seconds in lines_of(API, site).values())


def test_neither_a_restart_nor_a_recovery_changes_an_answer_that_is_forced() -> None:
    site = Site()
    site.apply(given.override("mobile", "up"))
    site.stop_servers("mobile")
    site.run(30)
    site.start(last_ran=site.now)
    outage(site, everywhere("mobile"), seconds=10)
    (incident,) = site.incidents()
    assert (hurt_carriers(incident), incident.answer_changed) == ({"mobile"}, None)


@pytest.mark.parametrize(
    ("configured", "hurt", "is_counted"),
    [(["mobile"], "default", False), (["telecom"], "default", True), (["mobile"], "cn_region_huabei", True)],
)
def test_availability_counts_users_who_were_recorded_under_another_line(configured, hurt, is_counted) -> None:
    def failure(line, since, until):
        began = Bounds(since, since)
        period = Interruption(Audience("failover", line), frozenset({NAME}), 0, began, until, Bounds(until, until))
        return Incident([Failure(line, ("address", "server"), text("refused"), began, until, (period,))])

    found = availability_of(NAME, configured, [failure("mobile", 0, 10), failure(hurt, 100, 120)], (), (0, 1000), 1000)
    assert [line.seconds for line in found.lines if line.line == "mobile"] == [Bounds(10, 30 if is_counted else 10)]


def test_an_outage_of_many_names_continues_from_the_start_of_the_next_process() -> None:
    servers = [f"server-{number}" for number in range(60)]
    config = given.config(
        given.zone(),
        given.monitor(port=80),
        given.addresses(*servers, "shared", monitors=["web"]),
        [given.pool(server, [server, "shared"]) for server in servers],
        [given.domain(f"{server}.example.com", [server]) for server in servers],
    )
    up, down = given.state(config), given.state(config, down=[*servers, "shared"])
    first, second = IncidentTracker(), IncidentTracker()
    first.take(up, 1, lambda address: Onset(Bounds(90, 95)))
    first.take(down, 100, lambda address: Onset(Bounds(90, 95)))
    second.restore(first.incidents.pop_changed(), stopped=110, started=120)
    second.take(down, 130, lambda address: Onset(Bounds(90, 95)))
    second.take(up, 200, lambda address: Onset(Bounds(90, 95)))
    headline = IncidentNews(second, 200).of_recovery(["server-7", "shared"], since=100).headline
    assert str(headline) == "server-0.example.com and 59 more names are back after up to 2 min 52 s"


def test_a_part_of_a_carrier_is_reported_as_some_of_its_users() -> None:
    config = given.config(given.address("a"), given.pool("P", ["a"]), given.domain(NAME, ["P"]))
    areas = table({"10.1.0.0/16": ["cn_mobile_beijing"], "10.2.0.0/16": ["cn_mobile_guangdong"]})
    state = advance(EngineState.empty(areas), Inputs(config=config)).state
    up = Status(Health.OK, True, text("connected"))
    down = Status(Health.EXCEPTIONAL, False, text("refused"))
    split = replace(up, lines=(("cn_mobile_huabei", down), ("default", up)))
    (exposure,) = caught_users(state, {"a": split}, state)
    assert exposure.audience == Audience("failover", "mobile", is_partial=True)
