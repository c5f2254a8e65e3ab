"""Incidents say who had no service, since when, and for how long."""

import re
from dataclasses import replace
from unittest.mock import patch

import pytest

from tests.impact.history.operator_view import problems
from tests.impact.history.site import (
    CARRIERS,
    NAME,
    ORDERS,
    START,
    TTL,
    Site,
    carrier_config,
    everywhere,
    hurt_carriers,
    outage,
)
from tests.support import given
from trunkline.alerts.impacts import Impacts, Situation
from trunkline.alerts.language import alert_language
from trunkline.client.incident_report import causes_of, report_of
from trunkline.control.incidents import find_incident
from trunkline.documents.contact_group import Event
from trunkline.documents.monitors.monitor import Location
from trunkline.errors import NotFound
from trunkline.health.events import StatusChange, StatusRecord
from trunkline.impact.history import tracker
from trunkline.lines.embedded import embedded
from trunkline.node.alerting.incident_entries import OPTIONAL_FIELDS
from trunkline.reasons.durations import DAY, duration

FAILURES = {
    "a server": (everywhere("mobile"), True, "failover", {"mobile"}, "server"),
    "a server, judged by all together": (everywhere("mobile"), False, "failover", {"mobile"}, "server"),
    "a path": ({("mobile", "mobile")}, True, "failover", {"mobile"}, "carrier"),
    "two servers": (everywhere("mobile", "unicom"), True, "failover", {"mobile", "unicom"}, "site"),
    "all paths of a carrier": ({(server, "unicom") for server in CARRIERS}, True, "down", {"unicom"}, "carrier"),
    "all servers": (everywhere(*CARRIERS), True, "down", set(CARRIERS), "site"),
    "all servers, judged by all together": (everywhere(*CARRIERS), False, "down", set(CARRIERS), "site"),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("order", ORDERS[::2], ids=" ".join)
@pytest.mark.parametrize(("broken", "by_line", "level", "hurt", "cause"), FAILURES.values(), ids=FAILURES)
def test_a_failure_is_one_incident_whose_bounds_contain_the_truth(broken, by_line, level, hurt, cause, order) -> None:
    site = Site(carrier_config(by_line=by_line), order)
    began = site.now
    site.broken = set(broken)
    site.run(76)
    (lasting,) = site.record.open.values()
    kind = lasting.cause(site.config).kind
    assert (lasting.level, kind, bool(lasting.down_lines)) == (level, cause, level == "down")
    site.broken = set()
    site.run(30)
    (incident,) = site.incidents()
    assert not site.record.open
    assert (incident.id, incident.level, incident.failures, incident.names) == (lasting.id, level, 1, (NAME,))
    assert hurt_carriers(incident) == hurt
    assert {cause.name for cause in incident.causes} == {server for server, _ in broken}
    assert incident.began.low <= began <= incident.began.high <= incident.detected
    assert incident.ended.low <= began + 76 <= incident.ended.high
    truth = 76 if level == "down" else 8
    assert all(line.seconds.low <= truth + TTL <= line.seconds.high <= truth + 45 for line in incident.timelines)


@pytest.mark.parametrize("by_line", [True, False])
def test_the_titles_of_a_total_outage_lead_with_users_and_give_the_upper_bound(by_line) -> None:
    site = Site(carrier_config(by_line=by_line))
    site.stop_servers(*CARRIERS)
    site.run(76)
    assert str(site.news.of_failure(CARRIERS, lambda id: False).headline) == f"{NAME} is down for all users"
    site.broken = set()
    site.run(30)
    (incident,) = site.incidents()
    (high,) = re.fullmatch(rf"{NAME} was down for up to (\d+) s, for all users", incident.summary).groups()
    assert 0 < incident.timelines[0].seconds.low <= 76 <= int(high)
    assert str(site.news.of_recovery(CARRIERS, START).headline) == f"{NAME} is back after up to {high} s"


def test_a_recovery_has_its_incident_although_the_former_status_is_as_new() -> None:
    site = Site(carrier_config(given.pool("every", CARRIERS), given.domain("api.example.com", ["every"])))
    site.stop_servers(*CARRIERS)
    site.run(76)
    site.broken = set()
    site.run(30)
    (incident,) = site.incidents()
    status = site.state.availability.pools["every"]
    record = StatusRecord(status.health, True, True, status.reason, at=incident.ended.high)
    change = StatusChange(Event.ADDR_POOL_AVAILABLE, ("pool", "every"), record, replace(record, available=False))
    assert Impacts([change], Situation(site.config, news=site.news)).news(change).incident.id == incident.id


def test_a_later_failure_is_another_incident_and_names_what_was_down_already() -> None:
    site = Site()
    for server in CARRIERS:
        site.stop_servers(server)
        site.run(60)
    first, _, last = incidents = site.incidents()
    assert [[cause.name for cause in incident.causes] for incident in incidents] == [[name] for name in CARRIERS]
    assert (first.level, hurt_carriers(first), first.ended) == ("failover", {"mobile"}, None)
    assert (last.summary, last.caches_expired) == (f"{NAME} is down for all users", None)
    assert last.causes[0].beside == ("mobile", "telecom")


def test_a_report_names_the_machines_that_were_down_already() -> None:
    site = Site()
    site.apply(site.config.addresses["mobile"].model_copy(update={"server": "hk-1"}))
    for server in CARRIERS:
        site.stop_servers(server)
        site.run(60)
    *_, last = site.incidents()
    (sentence,) = causes_of(last)
    assert str(sentence).endswith("out of service already: hk-1, telecom")
    assert last.shown_causes[0].beside == ("mobile", "telecom")


@pytest.mark.parametrize("broken", [{("mobile", "telecom")}, everywhere("spare")], ids=["unused path", "standby"])
def test_a_failure_that_reaches_no_user_is_no_incident(broken) -> None:
    site = Site(carrier_config(given.address("spare", "192.0.2.9", monitors=["web"])))
    outage(site, broken)
    assert site.incidents() == ()
    assert not any(kind == "failure" for kind, _ in site.log)


def test_a_drained_server_may_stop() -> None:
    site = Site()
    site.apply(given.override("mobile", "drain"))
    site.run(15)
    outage(site, everywhere("mobile"))
    assert site.incidents() == ()


def test_names_whose_users_get_drained_servers_are_down_only_once_these_stop() -> None:
    site = Site()
    site.apply(*(given.override(server, "drain") for server in CARRIERS))
    site.run(30)
    assert site.incidents() == ()
    (problem,) = problems(site)
    assert problem.summary.startswith(f"{NAME}: users still get drained servers")
    site.stop_servers(*CARRIERS)
    site.run(30)
    assert site.incidents()[-1].summary == f"{NAME} is down for all users"


@pytest.mark.slow
def test_a_server_that_flaps_for_an_hour_is_one_incident() -> None:
    site = Site()
    for _ in range(30):
        outage(site, everywhere("mobile"), seconds=30)
        site.run(60)
    (incident,) = site.incidents()
    assert incident.failures == 30
    assert incident.summary.endswith("in 30 failures")
    site.run(300)
    outage(site, everywhere("mobile"))
    assert [incident.failures for incident in site.incidents()] == [30, 1]


def test_users_who_keep_a_server_that_is_forced_up_are_hurt_until_that_ends() -> None:
    site = Site()
    site.apply(given.override("mobile", "up"))
    site.stop_servers("mobile")
    site.run(100)
    (incident,) = site.incidents()
    assert (incident.level, hurt_carriers(incident), incident.answer_changed) == ("failing", {"mobile"}, None)
    assert "get a failing server" in str(site.news.of_failure(["mobile"], lambda id: False).headline)
    site.apply(given.override("mobile", "drain"))
    site.run(30)
    (incident,) = site.incidents()
    assert incident.answer_changed == site.now - 30
    assert incident.timelines[0].seconds.low <= 100 < incident.timelines[0].seconds.high


def test_users_whom_the_brake_holds_are_hurt() -> None:
    site = Site(carrier_config(brake={"per_cent": 1}))
    site.stop_servers("mobile")
    site.run(100)
    assert site.state.held
    (incident,) = site.incidents()
    assert (incident.level, hurt_carriers(incident), incident.caches_expired) == ("failing", {"mobile"}, None)


def test_a_name_that_an_operator_leaves_without_server_is_an_incident() -> None:
    site = Site()
    site.apply(*(given.override(server, "down") for server in CARRIERS))
    site.run(40)
    site.apply(given.override("mobile", "up"))
    (incident,) = site.incidents()
    assert incident.summary == f"{NAME} was down for up to 52 s, for all users"
    assert int(incident.timelines[0].seconds.low) == 31
    assert (incident.cause_kind, incident.revision) == ("revision", 2)
    assert incident.ended


def test_only_some_users_are_hurt_if_answers_have_several_servers() -> None:
    both = given.pool("both", ["mobile", "telecom"])
    site = Site(carrier_config(both, given.domain("api.example.com", ["both"]), by_line=False))
    outage(site, everywhere("telecom"))
    (incident,) = site.incidents()
    assert incident.names == ("api.example.com", NAME)
    (line,) = site.availability("api.example.com").values()
    assert (line.line, line.seconds.low, line.percent.high) == ("any", 0, 100)
    assert line.seconds.high > 60  # the TTL of this name


@pytest.mark.slow_cases
@pytest.mark.parametrize("reads_log_first", [True, False])
@pytest.mark.parametrize("servers", [["mobile"], CARRIERS], ids=["failover", "outage"])
def test_an_incident_continues_after_a_restart(servers, reads_log_first) -> None:
    site = Site()
    outage(site, everywhere("unicom"))
    site.run(400)
    site.stop_servers(*servers)
    site.run(40)
    earlier, before = site.incidents()
    site.now += 8
    site.start(last_ran=site.now - 8, reads_log_first=reads_log_first)
    site.run(30)
    site.broken = set()
    site.run(30)
    site.start(last_ran=site.now)
    assert site.incidents()[0] == earlier
    _, incident = site.incidents()
    assert (incident.id, incident.began, incident.failures) == (before.id, before.began, 1)
    assert [(gap.location, gap.until - gap.since) for gap in incident.gaps] == [("", 8)]
    assert incident.ended.low <= site.now - 30 <= incident.ended.high
    assert incident.down_seconds == (pytest.approx(78, abs=8) if servers is CARRIERS else 0)


def test_a_failure_may_have_begun_while_its_location_was_silent() -> None:
    site = Site()
    last_heard = site.now
    site.run(200)
    site.record.note_silent({"mobile": last_heard}, site.now)
    site.broken = {("mobile", "mobile")}
    site.record.note_silent({}, site.now + 1)
    site.run(30)
    (incident,) = site.incidents()
    assert incident.began.low == last_heard
    assert [gap.location for gap in incident.gaps] == ["mobile"]
    assert "No reports from mobile from " in str(report_of(incident))


def test_availability_is_by_line_and_says_what_is_unknown() -> None:
    site = Site()
    outage(site, {("mobile", "mobile")})
    site.run(400)
    outage(site, everywhere(*CARRIERS))
    site.now += 100
    site.start(last_ran=site.now - 100)
    lines = site.availability(lines=CARRIERS)
    assert list(lines) == [*CARRIERS, "default"]
    telecom = lines["telecom"]
    assert telecom.seconds.low <= 76 <= telecom.seconds.high < lines["mobile"].seconds.high
    assert telecom.unknown_seconds == 100
    assert telecom.percent.low == pytest.approx(100 - 100 * (telecom.seconds.high + 100) / (site.now - START))


@pytest.mark.parametrize(("failed", "spared"), [("unicom", "oversea"), ("oversea", "unicom")])
def test_a_line_with_its_own_server_loses_no_availability_with_another(failed, spared, monkeypatch) -> None:
    monkeypatch.setattr("tests.impact.history.site.line_table", embedded)
    pools = [{"pool": line, "lines": [line]} for line in (failed, spared)]
    domain = given.domain(NAME, [*pools, {"pool": "mobile", "lines": ["default"]}], policy="source_nearest")
    address = given.address("oversea", "192.0.2.9", monitors=["web"])
    site = Site(carrier_config(address, given.pool("oversea", ["oversea"]), domain, by_line=False))
    outage(site, everywhere(failed))
    lines = site.availability(lines=(failed, spared))
    assert lines[failed].seconds.high > lines[spared].seconds.high == 0


def test_availability_of_a_period_leaves_out_other_times_and_does_not_know_those_before_the_record() -> None:
    site = Site()
    site.run(985)
    outage(site, everywhere(*CARRIERS))
    (line,) = site.availability(since=START - 100, until=START + 900).values()
    assert (line.seconds.high, line.unknown_seconds, line.percent.low, line.percent.high) == (0, 100, 90, 100)


@pytest.mark.parametrize(("further", "unknown"), [([], 70), ([Location(name="second", lines=("mobile",))], 0)])
def test_a_carrier_is_unknown_while_all_its_locations_are_silent(further, unknown) -> None:
    monitor = given.monitor(port=80, interval=5, timeout=2)
    site = Site(carrier_config(monitor, *further))
    site.write(site.record.note_silent({"mobile": site.now}, site.now + 20))
    site.run(70)
    site.write(site.record.note_silent({}, site.now))
    site.start(last_ran=site.now)
    lines = site.availability(lines=CARRIERS)
    assert [line.unknown_seconds for line in lines.values()] == [unknown, 0, 0, 0]
    assert (lines["mobile"].percent.low < 100) == bool(unknown)


def test_the_id_of_another_node_finds_the_incident() -> None:
    sites = [Site(), Site()]
    sites[1].now += 3
    for site in sites:
        outage(site, everywhere("mobile"))
    (own,), (other,) = (site.incidents() for site in sites)
    assert own.id != other.id
    assert find_incident(sites[0].record, other.id).id == own.id
    for unknown in ("20200101-000000", "yesterday"):
        with pytest.raises(NotFound):
            find_incident(sites[0].record, unknown)


def test_old_incidents_are_forgotten_and_lasting_ones_are_logged_again() -> None:
    site = Site()
    outage(site, everywhere("mobile"))
    site.stop_servers("unicom")
    site.run(30)
    entries = site.record.advance(None, site.config, site.now + 91 * DAY)
    assert [entry.kind for entry in entries] == ["day", "clock", "names", "failure"]
    assert [incident.causes[0].name for incident in site.incidents()] == ["unicom"]
    assert site.record.complete_since(site.now + 91 * DAY) == site.now + DAY


def test_the_number_of_failures_is_limited() -> None:
    site = Site()
    with patch.object(tracker, "MAX_FAILURES", 3):
        for _ in range(4):
            outage(site, everywhere("mobile"), seconds=30)
    (incident,) = site.incidents()
    assert incident.failures == 2
    assert START + 60 < site.record.complete_since(site.now) < incident.began.low


def test_the_report_is_complete_in_both_languages() -> None:
    site = Site()
    outage(site, everywhere("mobile"))
    report = report_of(*site.incidents())
    english, chinese = (alert_language(code, None)(report).split("\n") for code in ("en", "zh"))
    assert len(english) == len(chinese)
    title = rf"Incident \d{{8}}-\d{{6}}: {NAME}: users on China Mobile had no service for up to 25 s"
    assert re.fullmatch(title, english[0])
    firsts = ["First failed check", "First detected", "First changed answer"]
    facts = ["Cause", "Began", *firsts, "Expiry from caches", "Ended"]
    assert [line.partition(":")[0] for line in english[-8:-1]] == facts
    assert "中国移动用户" in chinese[0]


@pytest.mark.parametrize(
    ("seconds", "words"),
    [(0.2, "0 s"), (76, "76 s"), (120, "2 min"), (725, "12 min 5 s"), (11_400, "3 h 10 min"), (187_200, "2 d 4 h")],
)
def test_durations(seconds, words) -> None:
    assert str(duration(seconds)) == words


def test_a_log_without_the_later_fields_is_read() -> None:
    site = Site()
    outage(site, everywhere("mobile"))
    (before,) = site.incidents()
    del site.log["clock", "expiry"]
    (entry,) = (entry for entry in site.log.values() if entry.kind == "failure")
    for field in ("lines", *OPTIONAL_FIELDS):
        del entry.body[field]
    site.start(last_ran=site.now)
    assert site.incidents() == (before,)
