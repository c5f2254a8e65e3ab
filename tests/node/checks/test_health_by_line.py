"""A node with locations on two carriers: what it answers, stores, logs and explains."""

import re
import time
from contextlib import asynccontextmanager
from ipaddress import ip_network

import pytest

from tests.node.carrier_probes import ONE, PLACES, RIGHT, alerts, all_up, cut_mobile, report, started
from tests.support import given
from tests.support.changes import plan
from tests.support.in_process_node import MOBILE, TELECOM
from tests.support.waiting import wait_until
from trunkline.control import agents
from trunkline.control.diagnostics.explain import explain, explain_at
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import BrakeRelease, FoundLines
from trunkline.documents.settings import AlertSettings, Brake, Settings
from trunkline.errors import DocumentError
from trunkline.impact.analyses import object_problems_of
from trunkline.node.loops.location_lines import LocationLines
from trunkline.node.loops.loop import Now
from trunkline.results.checks import TaskState
from trunkline.steering.ranking import MIN_GAIN_DURATION

pytestmark = pytest.mark.anyio

LEFT = {"192.0.2.1"}
DOWN_FOR_MOBILE = "up for telecom, unicom; down for mobile: 1 of 1 location, seen"


async def test_a_cut_path_is_answered_explained_alerted_and_survives_a_restart(tmp_path):
    harness = await started(tmp_path)
    async with harness.running():
        await all_up(harness)
        await cut_mobile(harness)
        assert harness.query(ONE, TELECOM) == LEFT
        assert await alerts(harness, 1) == ["left is down for China Mobile"]
        assert await alerts(harness, 1, "pool") == ["pool Left is down for China Mobile"]
        for found in explain(harness.node, ONE, MOBILE), await explain_at(harness.node, ONE, MOBILE, "A", time.time()):
            assert found.because == "Left pool down (for mobile: 1 of 1 location, seen) → Right → right"
            assert found.line == "mobile"
            left = found.pools[0].addresses[0]
            assert (left.available, left.because) == (False, DOWN_FOR_MOBILE)
        assert explain(harness.node, ONE, TELECOM).pools[0].chosen
    harness = harness.restarted()
    async with harness.running():
        await harness.first_checks()
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (RIGHT, LEFT)
        report(harness, "left", "m")
        assert await alerts(harness, 2) == ["left is down for China Mobile", "left is up again"]
        assert harness.query(ONE, MOBILE) == LEFT


async def end_wait_when_left_is_down(reporter):
    """Lets the alert's time pass, once the failure that it waits with concerns all lines."""
    wait, _ = await wait_until(
        lambda: reporter._gate._delayed.get(("address", "left")),
        lambda delayed: delayed and not delayed.change.status.lines,
    )
    wait.due = time.time()
    reporter._release_due_alerts()


async def test_a_failure_that_the_locations_notice_one_after_the_other_is_one_alert(tmp_path, monkeypatch):
    monkeypatch.setattr("trunkline.alerts.gate.MAX_WAIT", 3600)
    harness = await started(tmp_path, given.monitor("web", port=80, interval=60, places=[*PLACES]))
    async with harness.running():
        await all_up(harness)
        for count, state in enumerate((TaskState.ALERT, TaskState.OK), start=1):
            for place in PLACES:
                before = harness.node.published
                report(harness, "left", place, state)
                await wait_until(lambda before=before: harness.node.published is not before)
            if state is TaskState.ALERT:
                await end_wait_when_left_is_down(harness.node.alerting.reporter)
            assert await alerts(harness, count) == ["left is down", "left is up again"][:count]


async def test_the_brake_holds_a_change_on_one_line_also_after_a_restart(tmp_path):
    harness = await started(tmp_path, Settings(by_line=True, brake=Brake(per_cent=1)))
    async with harness.running():
        await all_up(harness)
        simulated = await simulate(harness.node, Failing(cuts=["left:mobile"]))
        report(harness, "left", "m", TaskState.ALERT)
        await wait_until(lambda: harness.node.answers.publisher.held)
        assert harness.node.answers.publisher.held.reason == simulated.brake_reason
        assert harness.query(ONE, MOBILE) == LEFT
    harness = harness.restarted()
    async with harness.running():
        await harness.first_checks()
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (LEFT, LEFT)
        await harness.put(BrakeRelease(at=time.time()))
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (RIGHT, LEFT)


@pytest.mark.parametrize("later_locations", ["t", "tu"])
async def test_a_failure_that_the_brake_holds_after_the_first_line_has_moved_is_shown_as_held(
    tmp_path, later_locations
):
    harness = await started(tmp_path)
    async with harness.running():
        await all_up(harness)
        await cut_mobile(harness)
        await harness.put(Settings(by_line=True, brake=Brake(per_cent=1)))
        report(harness, "left", later_locations, TaskState.ALERT)
        await wait_until(lambda: harness.node.answers.publisher.held)
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (RIGHT, LEFT)
        [incident] = object_problems_of(harness.node.published)
        assert (incident.name, incident.state) == ("left", "held")
        assert "still get left" in incident.effect
        assert "mobile now get right" in incident.effect


async def test_a_plan_shows_what_the_setting_would_do(tmp_path):
    harness = await started(tmp_path, by_line=False)
    async with harness.running():
        await all_up(harness)
        assert (await simulate(harness.node, Failing(cuts=["left:mobile"]))).ignored_cuts == ("left",)
        report(harness, "left", "m", TaskState.ALERT)
        (change,) = (await plan(harness.node, [Settings(by_line=True)])).answers
        assert (change.line, {*change.after}, harness.query(ONE, MOBILE)) == ("mobile", RIGHT, LEFT)
        await harness.put(Settings(by_line=True))
        await wait_until(lambda: harness.query(ONE, MOBILE) == RIGHT)


async def test_simulated_cuts(tmp_path):
    harness = await started(tmp_path, given.address("a:b", "2001:db8::1", monitors=["web"]))
    async with harness.running():
        await all_up(harness)
        for cut in ("left:mobile", "192.0.2.1：中国移动", " left : China Mobile"):
            simulation = await simulate(harness.node, Failing(cuts=[cut]))
            assert [(answer.line, {*answer.after}) for answer in simulation.answers] == [("mobile", RIGHT)]
            assert (simulation.down_for, simulation.addresses_out, simulation.pools_out) == (
                {"left": ("mobile",)},
                (),
                (),
            )
        everywhere = await simulate(harness.node, Failing(cuts=[f"left:{line}" for line in PLACES.values()]))
        assert (everywhere.addresses_out, everywhere.down_for) == (("left",), {})
        report(harness, "a:b", PLACES)
        for cut in ("a:b:mobile", "2001:db8::1:mobile"):
            assert (await simulate(harness.node, Failing(cuts=[cut]))).down_for == {"a:b": ("mobile",)}
        unchecked = await simulate(harness.node, Failing(cuts=["left:edu"]))
        assert (unchecked.unchecked_for, unchecked.answers) == ({"left": ("edu",)}, ())
        refused = {
            "left": "with a colon",
            "left:": "with a colon",
            "lft:mobile": "left",
            "left:moblie": "moblie",
        }
        for cut, message in refused.items():
            with pytest.raises(DocumentError, match=message):
                await simulate(harness.node, Failing(cuts=[cut]))


async def test_a_location_is_on_the_lines_of_its_address_unless_its_document_has_some(tmp_path):
    harness = await started(tmp_path, Location(name="m"), dns=(("10.3.0.1", 53), ("127.0.0.1", 53)))
    node = harness.node

    def lines():
        return {name: status.lines for name, status in agents.location_statuses(node).items()}

    async with harness.running():
        await all_up(harness)
        for place in "mt":
            node.watches.location_lines.note(place, MOBILE)
        await wait_until(lambda: lines()["m"] and lines()["here"])
        assert lines() == {
            "m": ("cn_mobile_beijing", "cn_mobile_huabei", "mobile"),
            "t": ("telecom",),
            "u": ("unicom",),
            "here": ("unicom",),
        }
        await cut_mobile(harness)
        node.watches.location_lines.note("m", "192.0.2.77")
        await wait_until(lambda: harness.query(ONE, MOBILE) == LEFT)


@pytest.mark.slow
async def test_found_lines_follow_the_line_table_at_once_and_nodes_do_not_overwrite_each_other(tmp_path, monkeypatch):
    monkeypatch.setattr(LocationLines, "interval", 0.01)
    harness = await started(tmp_path, Location(name="m"), Location(name="t"))
    node = harness.node

    async def first_line_is(place, line):
        await wait_until(lambda: place in node.stored.found_lines)
        await wait_until(lambda: node.stored.found_lines[place].lines[0] == line)

    async with harness.running():
        await all_up(harness)
        node.watches.location_lines.note("m", MOBILE)
        for line, length in (("office", 24), ("annex", 32)):
            await harness.put(CustomLine(name=line, networks=(str(ip_network((MOBILE, length), strict=False)),)))
            await first_line_is("m", line)
        await harness.put(FoundLines(name="m", lines=("edu",)))
        for address in (MOBILE, TELECOM, MOBILE):
            node.watches.location_lines.note("t", address)
        await first_line_is("t", node.table.find(TELECOM).lines[0])
        assert node.stored.found_lines["m"].lines == ("edu",)


async def test_fastest_is_stored_and_kept_after_a_restart(tmp_path):
    harness = await started(tmp_path, given.domain(ONE, ["Left", "Right"], policy="fastest"), by_line=False)
    async with harness.running():
        await harness.first_checks()
        assert explain(harness.node, ONE, MOBILE).because == "no time measured, first available: Left → left"
        for address, places, latency in (("left", "m", 0.2), ("left", "tu", 0.01), ("right", PLACES, 0.05)):
            report(harness, address, places, latency=latency)
        unranked = "not ordered by time yet, first available: Left (10 ms from telecom) → left"
        assert explain(harness.node, ONE, TELECOM).because == unranked
        await wait_until(lambda: harness.node.published.availability.addresses["right"].because == "seen")
        await harness.node.loops.step(harness.node.watches.rankings, Now(time.time(), 0))
        await wait_until(lambda: harness.node.answering.rankings)
        explanation = explain(harness.node, ONE, MOBILE)
        assert explanation.because.startswith("fastest from mobile: Right (50 ms from mobile)")
        assert explanation.pools[0].because == "200 ms from mobile; available, but not clearly faster than Right"
    harness = harness.restarted()
    async with harness.running():
        await harness.first_checks()
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (RIGHT, LEFT)


async def ranked(harness, now):
    await harness.node.loops.step(harness.node.watches.rankings, Now(time.time(), now))
    assert await harness.node.answers.revisions.wait_until_published(harness.node.allowed, 60)


@asynccontextmanager
async def fastest_for_all(folder):
    """Left, without health by line."""
    harness = await started(folder, given.domain(ONE, ["Left", "Right"], policy="fastest"), by_line=False)
    async with harness.running():
        await harness.first_checks()
        report(harness, "left", PLACES, latency=0.01)
        report(harness, "right", PLACES, latency=0.05)
        await ranked(harness, time.monotonic())
        yield harness


async def test_fastest_leaves_at_once_a_server_that_a_line_does_not_reach_also_if_the_line_falls_silent(tmp_path):
    async with fastest_for_all(tmp_path) as harness:
        report(harness, "left", "m", TaskState.ALERT)
        await ranked(harness, time.monotonic())
        assert (harness.query(ONE, MOBILE), harness.query(ONE, TELECOM)) == (RIGHT, LEFT)
        explanation = explain(harness.node, ONE, MOBILE)
        assert explanation.because.startswith("fastest from mobile: Right (50 ms from mobile)")
        assert explanation.pools[0].because == "not reached from mobile"
        report(harness, "left", "m", TaskState.ALERT, lasts=0)
        report(harness, "right", "m", lasts=0)
        for later in (0, 2 * MIN_GAIN_DURATION):
            await ranked(harness, time.monotonic() + later)
        assert harness.query(ONE, MOBILE) == RIGHT


async def test_a_node_without_the_reports_of_a_silent_line_does_not_rewrite_its_order(tmp_path):
    async with fastest_for_all(tmp_path) as harness:
        report(harness, "left", "m", TaskState.ALERT)
        await ranked(harness, time.monotonic())
        stored = harness.node.stored.rankings
        for reports in harness.node.monitoring.health.reports.values():
            del reports["m"]
        await ranked(harness, time.monotonic())
        assert harness.node.stored.rankings == stored


async def test_a_simulated_cut_shows_that_fastest_would_leave_the_server(tmp_path):
    async with fastest_for_all(tmp_path) as harness:
        simulated = await simulate(harness.node, Failing(cuts=["left:mobile"]))
        assert [(change.line, {*change.after}) for change in simulated.answers] == [("mobile", RIGHT)]
        assert simulated.ignored_cuts == ()
        assert harness.query(ONE, MOBILE) == LEFT


async def test_explain_says_for_how_long_another_server_has_been_faster(tmp_path):
    async with fastest_for_all(tmp_path) as harness:
        for later in range(1, 4):
            report(harness, "left", "m", latency=0.9, later=later)
        await ranked(harness, time.monotonic() - 40)
        explanation = explain(harness.node, ONE, MOBILE)
    gain = r"50 ms from mobile, faster for \d+ of 300 s"
    assert re.match(
        rf"Left \(900 ms from mobile\) stays until Right has been faster for long enough: {gain}", explanation.because
    )
    assert re.fullmatch(gain, explanation.pools[1].because)


async def test_a_line_without_reports_loses_its_own_order(tmp_path):
    async with fastest_for_all(tmp_path) as harness:
        for address in ("left", "right"):
            report(harness, address, "m", lasts=0)
        await ranked(harness, time.monotonic())
        assert explain(harness.node, ONE, MOBILE).because.startswith("fastest from mobile: Left (10 ms from all")
        await ranked(harness, time.monotonic() + MIN_GAIN_DURATION)
        assert explain(harness.node, ONE, MOBILE).because.startswith("fastest: Left (10 ms from all locations)")


async def test_fastest_does_not_leave_a_server_that_the_brake_holds(tmp_path):
    fastest = given.domain(ONE, ["Left", "Right"], policy="fastest")
    harness = await started(tmp_path, fastest, Settings(brake=Brake(per_cent=1)))
    node = harness.node
    async with harness.running():
        await harness.first_checks()
        for address, latency in (("left", 0.01), ("right", 0.05)):
            report(harness, address, PLACES, latency=latency)
        await node.loops.step(node.watches.rankings, Now(time.time(), 0))
        await wait_until(lambda: node.answering.rankings)
        report(harness, "left", PLACES, TaskState.ALERT)
        await wait_until(lambda: node.answers.publisher.held)
        for now in (0, MIN_GAIN_DURATION):
            await node.loops.step(node.watches.rankings, Now(time.time(), now))
        assert {order.active for ranking in node.stored.rankings.values() for order in ranking.orders} == {"Left"}


@pytest.mark.parametrize(
    ("on_mobile", "elsewhere", "silent_for", "answer"),
    [
        pytest.param(TaskState.ALERT, TaskState.OK, 1000, RIGHT, id="a failure stands"),
        pytest.param(TaskState.ALERT, TaskState.OK, 4000, LEFT, id="a failure that has ended does not return"),
        pytest.param(TaskState.OK, TaskState.ALERT, 1000, RIGHT, id="an old success does not bring back a dead server"),
    ],
)
async def test_a_location_that_was_silent_before_a_restart_is_silent_after_it(
    tmp_path, on_mobile, elsewhere, silent_for, answer
):
    harness = await started(tmp_path, given.monitor("web", port=80, interval=60, places=[*PLACES]))
    async with harness.running():
        await harness.first_checks()
        report(harness, "left", "tu", elsewhere)
        report(harness, "left", "m", on_mobile, lasts=185, later=-silent_for)
        await harness.put(given.address("other", "192.0.2.9"))  # so that the reports are saved
    harness = harness.restarted()
    async with harness.running():
        await harness.first_checks()
        assert harness.query(ONE, MOBILE) == answer
        assert harness.node.monitoring.health.reporting_locations(time.time()) == {"t", "u"}


async def test_a_location_that_falls_silent_or_returns_causes_no_alert_by_its_vote_in_a_region(tmp_path):
    in_beijing = (Location(name=name, lines=(PLACES[name], "cn_region_beijing")) for name in "mu")
    harness = await started(tmp_path, Settings(by_line=True, alerts=AlertSettings(flapping_seconds=0)), *in_beijing)
    async with harness.running():
        await all_up(harness)
        await cut_mobile(harness)
        await alerts(harness, 1)
        for lasts, lines_down in ((0, 1), (600, 2)):
            report(harness, "left", "m", TaskState.ALERT, lasts=lasts)
            report(harness, "left", "u", later=10)
            await wait_until(
                lambda count=lines_down: (
                    len(harness.node.answers.publisher.current.addresses["left"].down_lines) == count
                )
            )
            report(harness, "right", "t", TaskState.OK if lasts else TaskState.ALERT)  # its alert would come later
            await alerts(harness, 1 + lines_down)
        assert await alerts(harness, 3) == [
            "left is down for China Mobile",
            "right is down for China Telecom",
            "right is up again",
        ]
        report(harness, "left", "m")
        assert (await alerts(harness, 4))[3] == "left is up again"
