"""Each symptom of a web site, for a check and for a shared name, on one server and on all."""

import re

import pytest

from tests.node.checks.web_site import CHECKED, SERVERS, SHARED, STEP, WebSite
from tests.support import given
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.node_alerts import node_alert
from trunkline.alerts.text import message_of_all
from trunkline.documents.accepted_gap import AcceptedGap, name_for
from trunkline.documents.contact_group import Channel, ContactGroup, Event
from trunkline.documents.team import Team
from trunkline.health.events import node_message
from trunkline.health.web.response import Grade, Response
from trunkline.node.loops.loop import Now
from trunkline.node.loops.team_alerts import TeamAlerts
from trunkline.reasons.reason import Reason

pytestmark = pytest.mark.anyio

OF_CERTIFICATES = [
    ("wrong name", "server_certificate_refused", "critical"),
    ("untrusted", "server_certificate_refused", "critical"),
    ("expired", "server_certificate_expired", "critical"),
    ("expires", "server_certificate_expires", "warning"),
]
FAULTS = [
    (CHECKED, 404, "unexpected_status", "critical"),
    (CHECKED, 401, "unexpected_status", "warning"),
    (CHECKED, 302, "unexpected_status", "warning"),
    (CHECKED, "old copy", "unexpected_status", "warning"),
    (SHARED, 502, "shared_name_fails", "critical"),
    (SHARED, 404, "shared_name_fails", "critical"),
    (SHARED, 403, "shared_name_fails", "warning"),
    *((name, *row) for name in (CHECKED, SHARED) for row in OF_CERTIFICATES),
]


@pytest.mark.parametrize("servers", ["a", "ab"])
@pytest.mark.parametrize(("name", "symptom", "code", "severity"), FAULTS)
async def test_a_fault_outlasts_a_rename_a_restart_and_a_drain(tmp_path, name, symptom, code, severity, servers):
    site = WebSite(tmp_path)
    assert await site.settled(2) == {}
    site.spoil(name, symptom, servers)
    assert await site.settled() == {code: severity}
    site.configure(monitor="renamed")
    assert await site.settled(1) == {code: severity}
    site.start()
    assert await site.settled(1) == {code: severity}
    site.configure(given.override("a", "drain"), monitor="renamed")
    assert await site.settled(1) == {code: severity if "b" in servers else "warning"}
    site.spoil(name, None, servers)
    assert await site.settled() == {}


@pytest.mark.parametrize(
    ("name", "symptom", "problems"),
    [
        (CHECKED, 404, {"unexpected_status": "warning"}),
        (CHECKED, "untrusted", {}),
        (CHECKED, "wrong name", {"server_certificate_refused": "warning"}),
        (CHECKED, "expired", {"server_certificate_expired": "warning"}),
        (SHARED, 404, {}),
        (SHARED, 502, {}),
        (SHARED, "untrusted", {}),
    ],
)
async def test_what_was_always_so_is_at_most_a_warning(tmp_path, name, symptom, problems):
    site = WebSite(tmp_path)
    site.spoil(name, symptom, "ab")
    assert await site.settled() == problems


@pytest.mark.parametrize("event", ["rename", "stop"])
async def test_a_404_on_all_servers_is_still_a_failure_after(tmp_path, event):
    site = WebSite(tmp_path)
    await site.settled(1)
    site.spoil(CHECKED, 404, "ab")
    if event == "rename":
        await site.settled(1)
        site.configure(monitor="renamed")
    else:
        site.start()
    await site.settled(2)
    assert "the web site fails on a, b with HTTP 404" in site.message


async def test_a_second_check_does_not_take_over_the_status_of_the_first(tmp_path):
    site = WebSite(tmp_path)
    await site.settled(1)
    site.spoil(CHECKED, 404, "a")
    await site.settled(1)
    other = given.monitor("other", protocol="https", host=CHECKED, path="/other")
    site.configure(other, given.address("a", SERVERS["a"], monitors=["web", "other"]), given.address("b", SERVERS["b"]))
    await site.settled(1)
    assert "monitor other passes on a only with HTTP 404" in site.message


@pytest.mark.parametrize(
    ("name", "symptom", "servers", "commands"),
    [
        (CHECKED, "untrusted", "a", ["drain --reason 'no page' a"]),
        (CHECKED, 404, "a", ["drain --reason 'no page' a"]),
        (SHARED, 502, "b", ["drain --reason 'no page' b"]),
        (SHARED, 502, "ab", [f"set domain {SHARED} page=…"]),
    ],
)
async def test_the_alert_names_the_web_site_and_what_moves_its_users(tmp_path, name, symptom, servers, commands):
    site = WebSite(tmp_path)
    await site.settled(2)
    site.spoil(name, symptom, servers)
    await site.settled()
    (problem,) = site.problems.present
    title = node_message(Event.NODE_PROBLEM, "here", problem.type, problem.reason).title
    assert str(title).startswith(f"users of {name} get no page: ")
    assert re.findall("`trunkline (.*?)`", site.message) == commands
    statuses = site.report.lost.domain_statuses(site.published)
    unavailable = {key: status.health for key, status in statuses.items() if not status.available}
    assert unavailable == {f"{name}/A": "exceptional" if servers == "ab" else "ok_alert"}


@pytest.mark.parametrize(("locations", "severity"), [("x", "warning"), ("xy", "critical")])
async def test_one_location_with_a_wrong_clock_pages_nobody(tmp_path, locations, severity):
    site = WebSite(tmp_path, places=["here", "x", "y"])
    await site.settled(1)
    site.spoil(CHECKED, "expired", "ab", locations)
    assert await site.settled(1) == {"server_certificate_expired": severity}
    site.configure(places=["here", "x", "y"], path="/health")
    assert await site.settled(1) == {"server_certificate_expired": severity}


async def test_the_clock_of_the_node_itself_pages_nobody_through_shared_names(tmp_path):
    site = WebSite(tmp_path, places=["here", "x", "y"])
    await site.settled(2)
    site.symptoms = {(name, ip, "here"): "expired" for name in (CHECKED, SHARED) for ip in SERVERS.values()}
    assert await site.settled() == {"server_certificate_expired": "warning"}


async def test_a_location_that_never_had_the_roots_hides_no_lost_page(tmp_path):
    site = WebSite(tmp_path, places=["here", "x"])
    site.spoil(CHECKED, "untrusted", "ab", ["x"])
    assert await site.settled(1) == {}
    site.spoil(CHECKED, "untrusted", "ab", ["here", "x"])
    assert await site.settled(1) == {"server_certificate_refused": "critical"}


async def test_a_default_virtual_host_pages_nobody_if_the_names_work(tmp_path):
    site = WebSite(tmp_path, host=None)
    site.spoil(None, 404, "b")
    assert await site.settled() == {"unexpected_status": "warning"}


@pytest.mark.parametrize("name", [CHECKED, SHARED])
async def test_an_outage_does_not_begin_with_the_warning_before_it(tmp_path, name):
    site = WebSite(tmp_path)
    await site.settled(2)
    for status in (403, 404):
        changed_at = site.now
        site.spoil(name, status, "ab")
        await site.settled()
    (incident,) = site.tracker.incidents.all()
    assert incident.began.low <= changed_at < incident.began.high


@pytest.mark.parametrize("name", [CHECKED, SHARED])
@pytest.mark.parametrize("is_repaired", [False, True])
async def test_a_standby_is_critical_only_if_it_still_fails_when_it_gets_users(tmp_path, name, is_repaired):
    in_order = given.pool("all", list(SERVERS), policy="sequence")
    site = WebSite(tmp_path)
    site.configure(in_order)
    await site.settled(2)
    site.spoil(name, 404, "b")
    assert list((await site.settled()).values()) == ["warning"]
    site.spoil(name, None if is_repaired else 404, "b")
    site.configure(in_order, given.override("a", "drain"))
    severities = [severity for _ in range(3) for severity in (await site.settled(1)).values()]
    assert ("critical" in severities) != is_repaired


@pytest.mark.parametrize("status", [401, 302])
async def test_a_sign_in_gateway_is_named_as_the_cause(tmp_path, status):
    site = WebSite(tmp_path, follow_redirects=True, same_host_only=True)
    await site.settled(1)
    site.spoil(CHECKED, status, "ab")
    await site.settled(1)
    assert "the check no longer reaches the application" in site.message
    assert "the path of a page without" in site.message


async def test_a_team_is_paged_only_for_its_own_page_and_learns_of_the_end(tmp_path):
    teams = [Team(name=name.partition(".")[0], names=(name,)) for name in (CHECKED, SHARED)]
    channels = [Channel(url="json://127.0.0.1/")]
    groups = [ContactGroup(name=team.name, team=team.name, channels=channels) for team in teams]
    site = WebSite(tmp_path)
    site.configure(*teams, *groups)
    warnings = []

    def warn(problem, news):
        warnings.append((news.team, news.event, problem.type.kind.severity))

    team_alerts = TeamAlerts(lambda: site.problems.present, lambda: site.config, warn)

    async def pages_sent():
        site.alerts.clear()
        for _ in range(10):
            await site.step()
            await team_alerts.step(Now(site.now, site.now))
        return [(*alert.groups, alert.event, alert.severity) for alert in site.alerts if alert.groups]

    assert await pages_sent() == []
    for status, events in ((403, []), (502, [Event.NODE_PROBLEM]), (403, [Event.NODE_RECOVERED])):
        site.spoil(SHARED, status, "a")
        assert await pages_sent() == [("pay", event, "critical") for event in events]
    assert warnings == [("pay", Event.NODE_PROBLEM, "warning")]
    site.spoil(CHECKED, "untrusted", "a")
    assert await pages_sent() == [("www", Event.NODE_PROBLEM, "critical")]
    site.spoil(CHECKED, None, "a")
    assert await pages_sent() == [("www", Event.NODE_RECOVERED, "critical")]
    assert warnings[1:] == [("pay", Event.NODE_RECOVERED, "warning")]


async def test_the_first_alert_about_an_expiry_has_all_names_that_had_its_notice(tmp_path):
    names = [SHARED, "shop.example.com", "wiki.example.com"]
    site = WebSite(tmp_path)
    site.configure(*(given.domain(name, ["all"], public_names=[name]) for name in names))
    for symptom in ("expires", "expired"):
        site.symptoms = {(name, ip, "here"): symptom for name in (CHECKED, *names) for ip in SERVERS.values()}
        await site.settled(20)
    (alert,) = (alert for alert in site.alerts if alert.is_critical)
    assert list(alert.access_domains) == [f"{name}/A" for name in (*names, CHECKED)]
    assert alert.title.startswith(f"users of {', '.join(names)}")


@pytest.mark.parametrize("status", [401, 403])
async def test_a_sign_in_page_in_place_of_a_failure_on_all_servers_is_no_repair(tmp_path, status):
    site = WebSite(tmp_path)
    await site.settled(2)
    site.spoil(SHARED, 502, "ab")
    await site.settled()
    site.spoil(SHARED, status, "ab")
    assert await site.settled(20) == {"shared_name_fails": "critical"}
    assert [alert.event for alert in site.alerts] == [Event.NODE_PROBLEM]
    (incident,) = site.tracker.incidents.all()
    assert [period.audience.is_unproven for period in incident.interruptions if not period.ended] == [True]
    gap = f"fails_everywhere:{SHARED}:4xx"
    site.configure(AcceptedGap(name=name_for(gap), gap=gap, why="it needs a login now", by="ann", at=site.now))
    assert await site.settled() == {}
    _, end = site.alerts
    assert end.severity == "critical"
    assert end.title.startswith("closed without a repair")
    assert not re.search("resolved|is back|again", f"{end.title} {end.body}".lower())


@pytest.mark.slow
async def test_a_thousand_names_whose_failures_are_found_over_half_an_hour_cause_few_alerts(tmp_path):
    """The responses are recorded for 40 names a step, which is the pace of the requests."""
    names = [f"app{number}.example.com" for number in range(1000)]
    site = WebSite(tmp_path)
    site.configure(*(given.domain(name, ["all"], public_names=[name]) for name in names))
    await site.settled(1)
    faults = site.record.faults

    async def respond(status, some_names):
        response = Response(Grade.WORKS if status == 200 else Grade.FAILS, status, has_certificate=True)
        for visit in (visit for name in some_names for visit in faults.visits_of_name[name]):
            faults.record(visit, response, site.now)
        await site.step()

    await respond(200, names)
    site.symptoms = {(name, ip, "here"): 502 for name in names for ip in SERVERS.values()}
    for first in range(0, len(names) + 120, 40):
        await respond(502, names[max(0, first - 120) : first + 40])
    assert len(site.report.lost.by_name) == len(names)
    site.symptoms = {}
    await site.step()
    await respond(200, names)
    assert await site.settled(2) == {}
    *failures, end = site.alerts
    assert 1 <= len(failures) <= 3, [alert.title for alert in failures]
    assert {alert.id for alert in failures} == {end.id}
    assert "and 999 more names are back" in end.title


async def test_a_drain_is_advised_only_for_the_name_that_another_server_has(tmp_path):
    other = "blog.example.com"
    site = WebSite(tmp_path)
    site.configure(
        given.domain(other, site.config.access_domains[f"{SHARED}/A"].settings.pool_names, public_names=[other])
    )
    await site.settled(2)
    site.spoil(other, 502, "ab")
    site.symptoms[SHARED, SERVERS["a"], "here"] = 502
    await site.settled(20)
    (problem,) = site.problems.present
    assert str(problem.reason).startswith(f"users of {other}, {SHARED} get no page")
    assert f"To move the users of {SHARED} now, run" in str(problem.reason)


@pytest.mark.parametrize(("servers", "level"), [("a", "failing"), ("ab", "down")])
@pytest.mark.parametrize("name", [CHECKED, SHARED])
async def test_a_lost_page_is_an_incident_whose_bounds_hold(tmp_path, name, servers, level):
    site = WebSite(tmp_path)
    await site.settled(2)
    broken_at = site.now + 1
    site.spoil(name, 404, servers)
    await site.settled()
    repaired_at = site.now + STEP - 1
    site.spoil(name, None, servers)
    await site.settled()
    (incident,) = site.tracker.incidents.all()
    (period,) = incident.interruptions
    assert (incident.names, incident.level) == ({name}, level)
    assert incident.ended
    assert period.began.low <= broken_at <= period.began.high
    assert period.ended.low <= repaired_at <= period.ended.high


async def test_a_stricter_check_continues_the_failure_and_is_not_its_cause(tmp_path):
    site = WebSite(tmp_path)
    await site.settled(1)
    site.spoil(CHECKED, 404, "a")
    await site.settled(1)
    first_seen = site.now
    await site.settled(3)
    site.configure(status_threshold=400, down=["a"])
    assert await site.settled(1) == {}
    (incident,) = site.tracker.incidents.all()
    (failure,) = incident.failures
    assert (failure.began.high, failure.ended, incident.level) == (first_seen, None, "failover")


async def test_verify_is_not_advised_for_a_private_ca(tmp_path):
    site = WebSite(tmp_path)
    site.spoil(CHECKED, "untrusted", "ab")
    await site.settled(1)
    site.symptoms[CHECKED, SERVERS["a"], "here"] = "wrong name"
    await site.settled(1)
    assert re.findall("`trunkline (.*?)`", site.message) == ["drain --reason 'no page' a"]


@pytest.mark.parametrize(("broken", "severities"), [("ab", {"critical"}), ("a", {"warning"})])
async def test_a_lost_page_stays_critical_if_its_users_move_to_a_suspected_server(tmp_path, broken, severities):
    site = WebSite(tmp_path)
    await site.settled(2)
    site.spoil(SHARED, 502, "a")
    assert await site.settled() == {"shared_name_fails": "critical"}
    site.spoil(SHARED, 502, broken)
    site.record.faults._to_repeat.update(site.record.faults.visits_of_name[SHARED])
    await site.settled(2)
    site.configure(down=["a"])
    assert {(await site.settled(1))["shared_name_fails"] for _ in range(6)} == severities


@pytest.mark.parametrize(("symptom", "words"), [(404, "fails on a-1 with"), ("untrusted", "no page: a-1: ")])
async def test_messages_have_the_name_of_the_server(tmp_path, symptom, words):
    site = WebSite(tmp_path, label=lambda name: f"{name}-1")
    await site.settled(1)
    site.spoil(CHECKED, symptom, "a")
    await site.settled(1)
    assert words in site.message
    assert "fails on a-1," in str(site.report.lost.by_address["a"].reason)


@pytest.mark.parametrize("is_repaired", [False, True])
async def test_a_lost_page_is_not_resolved_by_deleting_its_check(tmp_path, is_repaired):
    site = WebSite(tmp_path)
    await site.settled(2)
    site.spoil(CHECKED, 404, "a")
    site.symptoms[CHECKED, SERVERS["b"], "here"] = 302
    assert await site.settled() == {"unexpected_status": "critical"}
    if is_repaired:
        site.spoil(CHECKED, 302, "b")
    else:
        site.configure(given.address("a", SERVERS["a"]))
    assert await site.settled() == {"unexpected_status": "warning"}
    (end,) = (alert for alert in site.alerts if alert.event is Event.NODE_RECOVERED)
    assert end.title.startswith(f"{CHECKED} is back" if is_repaired else "closed without a repair")


async def test_the_failure_of_a_verifying_check_replaces_the_notice_of_the_expiry(tmp_path):
    site = WebSite(tmp_path, verify=True)
    site.symptoms = {(name, SERVERS["a"], "here"): "expires" for name in (CHECKED, SHARED)}
    await site.settled()
    assert "its users will be moved" in site.message
    (notice,) = site.problems.present
    site.spoil(CHECKED, Reason("certificate_untrusted", error=Reason("certificate_expired")), "a")
    site.configure(verify=True, down=["a"])
    assert await site.settled(1) == {}
    reason = site.report.as_ended(notice).reason
    assert reason.code == "closed_by_expiry"
    end = node_alert(Event.NODE_RECOVERED, "", "all", notice.type, reason, given.config(), 0)
    message = message_of_all([end], TextLimit(250, 2000))
    assert message.title == "trunkline: a server's certificate has expired"
    assert message.body.splitlines()[-1].startswith("Warning, ")
    assert "Resolved" not in message.body


async def test_each_alert_ends_with_its_own_name_although_the_log_is_read_late(tmp_path):
    other = "blog.example.com"
    site = WebSite(tmp_path)
    site.configure(given.domain(other, ["all"], public_names=[other]))
    await site.settled(3)
    for name, server in ((SHARED, "a"), (other, "b")):
        site.symptoms[name, SERVERS[server], "here"] = 502
        await site.settled(12)
        await site.settled(6)
    find = site.loops.incidents.find
    site.start()
    site.loops.incidents.find = find
    logged = site.loops.open_before_start
    assert len(logged) == 2
    site.loops.open_before_start = None
    await site.settled(1)
    site.loops.open_before_start = logged
    del site.symptoms[SHARED, SERVERS["a"], "here"]
    await site.settled(12)
    assert [alert.problem for alert in site.alerts if alert.event is Event.NODE_RECOVERED] == [f"pages/{SHARED}"]
