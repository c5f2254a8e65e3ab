"""Incidents say who had no service, and their bounds contain what simulated users have measured."""

import re
from unittest.mock import patch

import pytest

from tests.impact.history.simulated_site import (
    CARRIERS,
    NAME,
    START,
    SimulatedSite,
    carrier_config,
    everywhere,
    hurt_carriers,
    outage,
)
from tests.support import given
from trunkline.alerts.language import alert_language
from trunkline.client.incident_report import report_of
from trunkline.control.incidents import find_incident
from trunkline.errors import NotFound
from trunkline.impact.history import tracker
from trunkline.impact.history.availability import availability_of
from trunkline.reasons.durations import DAY, duration

FAILURES = {
    "a server": (everywhere("mobile"), True, "failover"),
    "a server, judged by all locations together": (everywhere("mobile"), False, "failover"),
    "a path": ({("mobile", "mobile")}, True, "failover"),
    "two servers": (everywhere("mobile", "unicom"), True, "failover"),
    "all paths of a carrier": ({(server, "unicom") for server in CARRIERS}, True, "down"),
    "all servers": (everywhere(*CARRIERS), True, "down"),
    "all servers, judged by all locations together": (everywhere(*CARRIERS), False, "down"),
}


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize(("broken", "by_line", "level"), FAILURES.values(), ids=FAILURES)
def test_a_failure_is_one_incident_whose_bounds_contain_what_users_measure(broken, by_line, level, seed) -> None:
    site = SimulatedSite(carrier_config(by_line=by_line), seed)
    began = site.now
    outage(site, broken)
    (incident,) = site.incidents()
    assert (incident.level, incident.failures, incident.names) == (level, 1, (NAME,))
    assert hurt_carriers(incident) == site.failed.keys()
    assert {cause.name for cause in incident.causes} <= {server for server, _ in broken}
    assert incident.began.low <= began <= incident.began.high <= incident.detected
    assert incident.ended.low <= began + 76 <= incident.ended.high
    seconds = {timeline.line: timeline.seconds for timeline in incident.timelines}
    for carrier, failed in site.failed.items():
        bounds = seconds.get(carrier) or seconds["any"]
        assert bounds.low - 1 <= max(failed) - began <= bounds.high <= (76 if level == "down" else 0) + 45
        assert max(failed) <= incident.caches_expired
    assert re.match(rf"{NAME}(: users on China| is down for)", next(title for title in site.titles if NAME in title))
    assert re.search(r"(for up to|was down for) \d+ s", site.messages[-1].body)


@pytest.mark.parametrize("by_line", [True, False])
def test_the_alerts_about_a_total_outage_lead_with_users(by_line) -> None:
    site = SimulatedSite(carrier_config(by_line=by_line))
    outage(site, everywhere(*CARRIERS))
    (incident,) = site.incidents()
    assert any(title.startswith(f"{NAME} is down for all users (") for title in site.titles)
    lengths = [int(found[1]) for title in site.titles if (found := re.match(rf"{NAME} is back after (\d+) s", title))]
    assert lengths
    assert all(66 <= length <= 82 for length in lengths)
    assert re.fullmatch(rf"{NAME} was down for \d\d s, for all users", incident.summary)
    assert not any("flapping" in title for title in site.titles)


def test_a_later_failure_is_another_incident_and_names_what_was_down_already() -> None:
    site = SimulatedSite()
    for server in CARRIERS:
        site.stop_servers(server)
        site.run(60)
    first, _, last = incidents = site.incidents()
    assert [[cause.name for cause in incident.causes] for incident in incidents] == [[name] for name in CARRIERS]
    assert (first.level, hurt_carriers(first), first.ended) == ("failover", {"mobile"}, None)
    assert (last.summary, last.caches_expired) == (f"{NAME} is down for all users", None)
    assert last.causes[0].beside == ("mobile", "telecom")


@pytest.mark.parametrize("broken", [{("mobile", "telecom")}, everywhere("spare")], ids=["unused path", "standby"])
def test_a_failure_that_reaches_no_user_is_no_incident(broken) -> None:
    site = SimulatedSite(carrier_config(given.address("spare", "192.0.2.9", monitors=["web"])))
    outage(site, broken)
    assert (site.incidents(), site.failed) == ((), {})
    assert not any(NAME in title for title in site.titles)


def test_a_drained_server_may_stop() -> None:
    site = SimulatedSite()
    site.apply(given.override("mobile", "drain"))
    site.run(15)
    outage(site, everywhere("mobile"))
    assert site.incidents() == ()


def test_a_server_that_flaps_for_an_hour_is_one_incident() -> None:
    site = SimulatedSite()
    for _ in range(30):
        outage(site, everywhere("mobile"), seconds=30)
        site.run(60)
    (incident,) = site.incidents()
    assert incident.failures == 30
    assert incident.summary.endswith("in 30 failures")
    assert site.gate.flapping_addresses["mobile"].changes == 60
    site.run(300)
    assert "in 30 failures" in site.messages[-1].body
    outage(site, everywhere("mobile"))
    assert [incident.failures for incident in site.incidents()] == [30, 1]


def test_users_who_keep_a_server_that_is_forced_up_are_hurt_until_that_ends() -> None:
    site = SimulatedSite()
    site.apply(given.override("mobile", "up"))
    site.stop_servers("mobile")
    site.run(100)
    (incident,) = site.incidents()
    assert (incident.level, hurt_carriers(incident), incident.answer_changed) == ("failing", {"mobile"}, None)
    assert "get a failing server" in site.titles[0]
    site.apply(given.override("mobile", "drain"))
    site.run(30)
    (incident,) = site.incidents()
    assert incident.answer_changed == site.now - 30
    assert incident.timelines[0].seconds.low <= 100 < incident.timelines[0].seconds.high


def test_users_whom_the_brake_holds_are_hurt() -> None:
    site = SimulatedSite(carrier_config(brake={"per_cent": 1}))
    site.stop_servers("mobile")
    site.run(100)
    assert site.state.held
    (incident,) = site.incidents()
    assert (incident.level, hurt_carriers(incident), incident.caches_expired) == ("failing", {"mobile"}, None)


def test_a_name_that_an_operator_leaves_without_server_is_an_incident() -> None:
    site = SimulatedSite()
    site.apply(*(given.override(server, "down") for server in CARRIERS))
    site.run(40)
    site.apply(given.override("mobile", "up"))
    (incident,) = site.incidents()
    assert incident.summary == f"{NAME} was down for 40 s, for all users"
    assert incident.ended


def test_only_some_users_are_hurt_if_answers_have_several_servers() -> None:
    both = given.pool("both", ["mobile", "telecom"])
    site = SimulatedSite(carrier_config(both, given.domain("api.example.com", ["both"]), by_line=False))
    outage(site, everywhere("telecom"))
    (incident,) = site.incidents()
    assert incident.names == ("api.example.com", NAME)
    (line,) = availability_of("api.example.com", (), site.record.tracker.incidents(), (), START, site.now).lines
    assert (line.line, line.seconds.low, line.percent.high) == ("any", 0, 100)
    assert line.seconds.high > 60  # the TTL of this name


@pytest.mark.parametrize("reads_log_first", [True, False])
@pytest.mark.parametrize("servers", [["mobile"], CARRIERS], ids=["failover", "outage"])
def test_an_incident_continues_after_a_restart(servers, reads_log_first) -> None:
    site = SimulatedSite()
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
    site = SimulatedSite()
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
    site = SimulatedSite()
    outage(site, {("mobile", "mobile")})
    site.run(400)
    outage(site, everywhere(*CARRIERS))
    site.now += 100
    site.start(last_ran=site.now - 100)
    since = site.now - 10_000
    found = availability_of(NAME, CARRIERS, site.record.tracker.incidents(), site.record.gaps, since, site.now)
    assert (found.incidents, found.unknown_seconds) == (2, 100)
    mobile, telecom, _, _ = found.lines
    assert [line.line for line in found.lines] == [*CARRIERS, "default"]
    assert telecom.seconds.low <= 76 <= telecom.seconds.high < mobile.seconds.high
    assert telecom.percent.low == pytest.approx(100 - telecom.seconds.high / 100)


def test_the_id_of_another_node_finds_the_incident() -> None:
    sites = [SimulatedSite(seed=seed) for seed in (1, 2)]
    for site in sites:
        outage(site, everywhere("mobile"))
    (own,), (other,) = (site.incidents() for site in sites)
    assert own.id != other.id
    assert find_incident(sites[0].record, other.id).id == own.id
    for unknown in ("20200101-000000", "yesterday"):
        with pytest.raises(NotFound):
            find_incident(sites[0].record, unknown)


def test_old_incidents_are_forgotten_and_lasting_ones_are_logged_again() -> None:
    site = SimulatedSite()
    outage(site, everywhere("mobile"))
    site.stop_servers("unicom")
    site.run(30)
    entries = site.record.advance(None, site.config, site.now + 91 * DAY)
    assert [entry.kind for entry in entries] == ["day", "names", "failure"]
    assert [incident.causes[0].name for incident in site.incidents()] == ["unicom"]
    assert site.record.complete_since == site.now + DAY


def test_the_number_of_failures_is_limited() -> None:
    site = SimulatedSite()
    with patch.object(tracker, "MAX_FAILURES", 3):
        for _ in range(4):
            outage(site, everywhere("mobile"), seconds=30)
    (incident,) = site.incidents()
    assert incident.failures == 2
    assert START + 60 < site.record.complete_since < incident.began.low


def test_the_report_is_complete_in_both_languages() -> None:
    site = SimulatedSite()
    outage(site, everywhere("mobile"))
    report = report_of(*site.incidents())
    english, chinese = (alert_language(code, None)(report).split("\n") for code in ("en", "zh"))
    assert len(english) == len(chinese)
    assert re.match(rf"Incident \d{{8}}-\d{{6}}: {NAME}: users on China Mobile .*had no service for up to", english[0])
    facts = ["Cause", "Began", "First failed check", "Detected", "Answer changed", "Expiry from caches", "Ended"]
    assert [line.partition(":")[0] for line in english[-8:-1]] == facts
    assert "中国移动用户" in chinese[0]


@pytest.mark.parametrize(
    ("seconds", "words"),
    [(0.2, "0 s"), (76, "76 s"), (120, "2 min"), (725, "12 min 5 s"), (11_400, "3 h 10 min"), (187_200, "2 d 4 h")],
)
def test_durations(seconds, words) -> None:
    assert str(duration(seconds)) == words
