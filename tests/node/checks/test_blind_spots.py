"""Where failover has stopped working, the node says so: checks that nobody runs, and locations without results."""

import asyncio
import time
from dataclasses import replace

import pytest

from tests.node.carrier_probes import ONE, RIGHT, alerts, all_up, cut_mobile, report, started
from tests.support import given
from tests.support.in_process_node import MOBILE, UP, NodeHarness, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control import object_status
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.errors import CannotProbe
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.steadiness import Grade, Steadiness
from trunkline.node.loops.blind_spots import BlindSpotWatch
from trunkline.node.loops.loop import Now
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.store.contract import STATUS

pytestmark = pytest.mark.anyio

PLACES = {"m": "mobile", "t": "telecom"}
NO_PING = Reason("cannot_check", cause=Reason("may_not_ping"))
REPORT = Report(Task("", "", None), "", TaskState.OK, text("seen"), 0.0, 0.0)
RESULTS = {
    "+": REPORT,
    "-": replace(REPORT, state=TaskState.ALERT),
    "h": replace(REPORT, steadiness=Steadiness(0b1_1010_1010_1010, grade=Grade.UNSTEADY)),
    "d": replace(REPORT, state=TaskState.ALERT, steadiness=Steadiness(0b1_1010_1111_1111, grade=Grade.UNSTEADY)),
    "?": replace(REPORT, unable=True, reason=NO_PING),
    "z": replace(REPORT, unable=True, reason=Reason("cannot_check", cause=Reason("process_paused", cause="refused"))),
    "l": replace(REPORT, unable=True, reason=Reason("cannot_check", cause=Reason("http_rate_limited"))),
}


class Watched:
    """The addresses left and right, which two agents check."""

    def __init__(self, *documents, has_local_fault=False):
        places = (Location(name=name, lines=(line,)) for name, line in PLACES.items())
        self.config = given.config(two_names(places=[*PLACES]), places, documents)
        self.health = HealthState()
        self.now = 0.0
        self.changes = []
        self.health.expect(expected_of(self.config, "here"), 0.0)
        self.problems = Problems(lambda problem, exists: self.changes.append((problem.code, exists)))
        self.watch = BlindSpotWatch(self.health, lambda: self.config, "here", lambda: has_local_fault)

    async def run(self, seconds, **results):
        """Each second, each location sends its results for left and right. Returns the problems after that."""
        for _ in range(seconds):
            self.now += 1
            for place, signs in results.items():
                for address, sign in zip(("left", "right"), signs, strict=False):
                    result = replace(RESULTS[sign], task=Task(address, "web", 80), place=place, expires=self.now + 4)
                    self.health.add_reports([result], self.now)
            outcome = await self.watch.step(Now(self.now, self.now))
            self.problems.replace(self.watch.name, outcome.findings)
        return {problem.code: problem.message for problem in self.problems.present}


BY_LINE = Settings(by_line=True)
SLOW = given.monitor(port=80, interval=60, places=[*PLACES])
OUTVOTED = given.monitor(port=80, interval=1, timeout=1, failure_rate=100, places=[*PLACES])
AVOIDING = given.monitor(port=80, avoid_unsteady=True, places=[*PLACES])
LEFT_LOST = {"m": "?+", "t": "?+"}

CASES = {
    "all is well": ((), 100, {"m": "++", "t": "++"}, []),
    "a server is down": ((), 100, {"m": "-+", "t": "-+"}, []),
    "all servers are down": ((), 100, {"m": "--", "t": "--"}, []),
    "no location can check an address": ((), 2, LEFT_LOST, ["cannot_check"]),
    "for a moment": ((), 1, LEFT_LOST, []),
    "a paused process is given time": ((), 30, {"m": "z+", "t": "z+"}, []),
    "a rate limit refuses some checks": ((), 30, {"m": "l+", "t": "l+"}, []),
    "it refuses all of them": ((), 62, {"m": "l+", "t": "l+"}, ["cannot_check"]),
    "another location can": ((), 100, {"m": "??", "t": "++"}, []),
    "but not for that line": ((BY_LINE,), 2, {"m": "??", "t": "++"}, ["cannot_check"]),
    "the address is drained": ((given.override("left", "drain"),), 100, LEFT_LOST, []),
    "it is disabled": ((given.address("left", monitors=["web"], enabled=False),), 100, LEFT_LOST, []),
    "no access domain uses it": ((given.domain(ONE, ["Right"]),), 100, LEFT_LOST, []),
    "an agent has never reported, and is not needed": ((), 100, {"t": "++"}, []),
    "an agent is starting": ((BY_LINE,), 50, {"t": "++"}, []),
    "the agent of a line has never reported": ((BY_LINE,), 62, {"t": "++"}, ["locations_silent"]),
    "no agent reports on one address": ((), 62, {"m": "+", "t": "+"}, ["locations_silent"]),
    "a location reaches nothing": ((), 9, {"m": "--", "t": "++"}, ["locations_cut_off"]),
    "the others have not checked again yet": ((SLOW,), 70, {"m": "--", "t": "++"}, []),
    "now they have": ((SLOW,), 80, {"m": "--", "t": "++"}, ["locations_cut_off"]),
    "it has long been outvoted about one server": ((OUTVOTED,), 62, {"m": "-+", "t": "++"}, ["locations_disagree"]),
    "not yet for a minute": ((OUTVOTED,), 59, {"m": "-+", "t": "++"}, []),
    "the server is drained": ((OUTVOTED, given.override("left", "drain")), 100, {"m": "-+", "t": "++"}, []),
    "it has moved the users of its line": ((OUTVOTED, BY_LINE), 100, {"m": "-+", "t": "++"}, []),
    "it has moved all users": ((), 100, {"m": "-+", "t": "++"}, []),
    "users stay on a half-dead server": ((), 40, {"m": "h+", "t": "h+"}, ["checks_often_fail"]),
    "its monitor avoids it": ((AVOIDING,), 40, {"m": "h+", "t": "h+"}, []),
    "then it dies": ((AVOIDING,), 40, {"m": "d+", "t": "d+"}, []),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize(("documents", "seconds", "results", "codes"), CASES.values(), ids=CASES)
async def test_what_is_a_problem(documents, seconds, results, codes):
    assert [*await Watched(*documents).run(seconds, **results)] == codes


async def test_the_problem_has_effect_cause_and_remedy_and_each_further_address_is_an_alert():
    watched = Watched()
    assert await watched.run(5, **LEFT_LOST) == {
        "cannot_check": "a failure of left would not be noticed; at the location m: cannot check: this process may not "
        "ping: give it CAP_NET_RAW, or add its group to net.ipv4.ping_group_range"
    }
    assert "a failure of left, right would" in (await watched.run(5, m="??", t="??"))["cannot_check"]
    assert await watched.run(9, m="++", t="++") != {}
    assert await watched.run(1, m="++", t="++") == {}
    assert watched.changes == [("cannot_check", True), ("cannot_check", True), ("cannot_check", False)]


@pytest.mark.parametrize(
    ("settings", "effect"),
    [(Settings(by_line=False), ""), (BY_LINE, ", so a failure of left, right for mobile would not be noticed")],
)
async def test_an_agent_that_stops_is_a_problem_soon_after_its_reports_expire(settings, effect):
    watched = Watched(settings)
    await watched.run(1, m="++", t="++")
    assert await watched.run(8, t="++") == {}
    assert await watched.run(1, t="++") == {
        "locations_silent": f"no reports from the location m{effect}: its agent or node has stopped, or reaches no "
        "node. See its log, or delete the location"
    }


@pytest.mark.parametrize(("is_running", "codes"), [(True, ["monitors_skipped"]), (False, [])])
async def test_a_running_agent_that_leaves_out_a_monitor_is_a_problem_although_others_check(is_running, codes):
    watched = Watched()
    for second in range(61):
        assert watched.changes == []
        if is_running or second < 25:
            watched.health.last_contact["m"] = watched.now
        problems = await watched.run(1, t="++")
    assert [*problems] == codes
    assert all(
        "the agent at m is running, but sends no results for the monitor web" in text for text in problems.values()
    )
    assert await watched.run(1, m="++", t="++") == {}


@pytest.mark.parametrize("has_local_fault", [False, True])
async def test_a_fault_that_is_reported_already_is_not_reported_twice(has_local_fault):
    watched = Watched(given.monitor(port=80), has_local_fault=has_local_fault)
    assert bool(await watched.run(5, here="??")) != has_local_fault


async def test_a_restarted_node_that_is_confirming_a_failure_is_not_late():
    watched = Watched(given.monitor(port=80, interval=60, places=["here"]))
    unconfirmed = replace(REPORT, place="here", state=TaskState.NO_DATA, checked=1.0)
    watched.health.add_reports([replace(unconfirmed, task=task) for task in watched.health.expected], 1.0)
    assert await watched.run(120) == {}


async def test_a_clock_that_is_set_back_does_not_hide_that_all_agents_are_silent(tmp_path, monkeypatch):
    harness = await started(tmp_path)
    node = harness.node
    async with harness.running():
        await harness.first_checks()
        report(harness, "left", PLACES, lasts=1)
        real_time = time.time
        monkeypatch.setattr(time, "time", lambda: real_time() - 86_400)
        await wait_until(lambda: not node.monitoring.health.reporting_locations(time.time()))


@pytest.mark.slow
async def test_a_node_that_cannot_check_shows_it_until_it_can(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", CannotProbe(Reason("may_not_ping")))
    harness.prober.set_result("192.0.2.2", UP)
    await harness.put(*two_names())
    node = harness.node
    async with harness.running():
        await harness.first_checks()
        await wait_until(lambda: node.problems.present)
        assert [problem.code for problem in node.problems.present] == ["cannot_check"]
        assert [object_status.address(node, name).unchecked for name in ("left", "right")] == [True, False]
        harness.prober.set_result("192.0.2.1", UP)
        await wait_until(lambda: object_status.address(node, "left").because == "connected")
        assert not object_status.address(node, "left").unchecked


@pytest.mark.slow
async def test_the_cause_is_shown_again_after_a_restart_and_the_log_has_its_beginning_and_end(tmp_path):
    harness = NodeHarness(tmp_path)
    unable = CannotProbe(Reason("may_not_ping"))

    async def last_logged_is(expected):
        rows = []
        while rows[:1] != [expected]:
            await harness.node.change_feed.wait_for_change(harness.node.change_feed.count, 0.05)
            entries = await harness.store.read_log(STATUS, kind="address", key="left", limit=1)
            rows = [entry.body["because"] for entry in entries]

    async with healthy(harness), asyncio.timeout(TIMEOUT):
        harness.prober.set_result("192.0.2.1", unable)
        await last_logged_is(str(NO_PING))
        harness.prober.set_result("192.0.2.1", UP)
        await last_logged_is("connected")
        harness.prober.set_result("192.0.2.9", unable)
        await harness.put(given.address("left", "192.0.2.9", monitors=["web"]))
        await last_logged_is(str(NO_PING))
        await harness.put(given.address("other", "192.0.2.8"))  # so that the state is saved
    harness = harness.restarted()
    harness.prober.set_result("192.0.2.2", UP)
    async with harness.running():
        await wait_until(lambda: harness.prober.checks)
        harness.prober.set_result("192.0.2.9", unable)
        await harness.first_checks()
        await wait_until(lambda: object_status.address(harness.node, "left").reason == NO_PING)


async def test_a_failure_that_ends_without_a_check_from_its_line_is_no_recovery(tmp_path):
    harness = await started(tmp_path)
    async with harness.running():
        await all_up(harness)
        await cut_mobile(harness)
        await alerts(harness, 1)
        now = time.time()
        expired = Report(Task("left", "web", 80), "m", TaskState.ALERT, text("seen"), now, 0.0, checked=now)
        harness.node.monitoring.checks.take([expired])
        await wait_until(lambda: "stale" in object_status.address(harness.node, "left").because)
        assert harness.query(ONE, MOBILE) == RIGHT
        await harness.put(Settings(by_line=True, stale_seconds=0))
        assert (await alerts(harness, 2))[1] == "left is used again for China Mobile, without a successful check"
        assert (await alerts(harness, 2, "pool"))[1].startswith("pool Left is used again for China Mobile")
