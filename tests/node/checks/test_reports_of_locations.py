"""A node with several check locations: whose reports count, and which status it has after a restart."""

import time
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, ScriptedProber, two_names, web
from tests.support.waiting import wait_until
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

LEFT = Task("left", "web", 80)
RIGHT = Task("right", "web", 80)
ONE = "one.example.com"
LEFT_ANSWERS = {"192.0.2.1"}
RIGHT_ANSWERS = {"192.0.2.2"}


def report_of(task: Task, state: TaskState, location: str) -> Report:
    return Report(task, location, state, text(f"seen from {location}"), time.time(), time.time() + 60)


async def take_reports_from(harness: NodeHarness, state: TaskState, *locations: str) -> None:
    """Passes the node a report on `left` from each of these locations."""
    harness.node.monitoring.checks.take([report_of(LEFT, state, location) for location in locations])
    await wait_until(lambda: {*locations} <= harness.node.monitoring.health.reports.get(LEFT, {}).keys())


async def start_with_locations(harness: NodeHarness, **fields: Any) -> None:
    """`two_names`, checked by a monitor with these fields, and two more locations."""
    harness.prober.set_result("192.0.2.2", UP)
    await harness.put(*two_names(**fields), Location(name="beijing"), Location(name="shanghai"))


async def test_node_does_not_wait_for_the_first_reports_of_other_locations(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await start_with_locations(harness, places=["beijing"])
    async with harness.running():
        await harness.first_checks()
        assert harness.query(ONE) == LEFT_ANSWERS
        assert harness.prober.checks == []
        await take_reports_from(harness, TaskState.ALERT, "beijing")
        await wait_until(lambda: harness.query(ONE) == RIGHT_ANSWERS)


async def test_only_locations_of_the_monitor_count(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", UP)
    await start_with_locations(harness, failure_rate=50)
    async with harness.running():
        await harness.first_checks()
        await take_reports_from(harness, TaskState.ALERT, "beijing", "shanghai")
        await wait_until(lambda: harness.query(ONE) == RIGHT_ANSWERS)
        await harness.put(web(failure_rate=50, places=["here"]))
        await wait_until(lambda: harness.query(ONE) == LEFT_ANSWERS)


async def test_deleted_location_no_longer_counts(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", UP)
    await start_with_locations(harness, failure_rate=50)
    async with harness.running():
        await harness.first_checks()
        await take_reports_from(harness, TaskState.ALERT, "beijing")
        await wait_until(lambda: harness.query(ONE) == RIGHT_ANSWERS)
        await harness.delete(Location(name="beijing"))
        await wait_until(lambda: harness.query(ONE) == LEFT_ANSWERS)


async def test_restarted_node_keeps_the_majority_status_until_other_locations_report(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    lasting = {"interval": 60}  # so that no report expires, however slow the machine is
    await start_with_locations(harness, failure_rate=50, **lasting)
    async with harness.running():
        await wait_until(lambda: harness.prober.checks)
        await take_reports_from(harness, TaskState.OK, "beijing", "shanghai")
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: "here" in harness.node.monitoring.health.reports[LEFT])
        await wait_until(lambda: harness.query(ONE) == LEFT_ANSWERS)
        await harness.put(web(failure_rate=51, **lasting))  # so that all of this is saved to disk
    again = harness.restarted()
    again.prober.set_result("192.0.2.1", DOWN)
    again.prober.set_result("192.0.2.2", UP)
    async with again.running():
        await again.first_checks()
        assert "here" in again.node.monitoring.health.reports[LEFT]
        assert again.query(ONE) == LEFT_ANSWERS


@pytest.mark.parametrize("own_state", [TaskState.OK, TaskState.ALERT])
@pytest.mark.parametrize("others", [(TaskState.OK, TaskState.ALERT), (TaskState.ALERT, TaskState.OK)])
async def test_saved_state_of_a_restarted_node_decides_a_tie_of_the_others(
    own_state: TaskState, others: tuple[TaskState, TaskState]
) -> None:
    locations = [Location(name="beijing"), Location(name="shanghai")]
    config = given.config([*two_names(failure_rate=50, interval=60), *locations, Settings(tie="keep")])
    reports = tuple(report_of(LEFT, state, location.name) for state, location in zip(others, locations, strict=True))
    checks = HealthChecks(ScriptedProber(), "here", lambda: None)
    checks.load({(LEFT, "192.0.2.1"): Tally(own_state, checked=time.time())}, reports)
    async with checks.scheduler.running():
        checks.begin(config)
        assert checks.health.verdicts[LEFT].state is own_state


@pytest.mark.parametrize("own_state", [TaskState.OK, TaskState.ALERT])
@pytest.mark.parametrize("own_is_older", [True, False])
async def test_restart_keeps_the_state_from_before_a_tie(own_state: TaskState, own_is_older: bool) -> None:
    config = given.config([*two_names(failure_rate=50, interval=60), Location(name="beijing"), Settings(tie="keep")])
    other = report_of(LEFT, TaskState.OK if own_state is TaskState.ALERT else TaskState.ALERT, "beijing")
    own = Tally(own_state, since=other.since + (-10 if own_is_older else 10), checked=time.time())
    checks = HealthChecks(ScriptedProber(), "here", lambda: None)
    checks.load({(LEFT, "192.0.2.1"): own}, (other,))
    async with checks.scheduler.running():
        checks.begin(config)
        checks.take([other])  # the other location repeats its report before the first check here
        assert checks.health.verdicts[LEFT].state is (own_state if own_is_older else other.state)
