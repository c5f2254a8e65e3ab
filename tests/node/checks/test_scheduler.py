"""The check scheduler of one location: each task on its own schedule, with a report after every check."""

import asyncio
import time
from collections.abc import AsyncIterator
from types import SimpleNamespace
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, ScriptedProber, web
from tests.support.virtual_loop import SIMULATED_CLOCK, loop_time
from tests.support.waiting import TIMEOUT
from trunkline.checks import scheduler
from trunkline.checks.scheduler import CheckScheduler
from trunkline.checks.start_rate import MAX_STARTED
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.tally import Tally
from trunkline.results.checks import TaskState
from trunkline.runtime.clock_steps import ClockSteps

pytestmark = pytest.mark.anyio

WEB = Task("left", "web", 80)
HERE = "192.0.2.1"
THERE = "192.0.2.2"


def quick(**fields: Any) -> Monitor:
    """A monitor with a hundred checks a second, more than documents may configure. Its results stay valid for long."""
    return web(**fields).model_copy(update={"interval": 0.01, "timeout": TIMEOUT})


class Listener:
    """A scheduler, and the reports that it sends."""

    def __init__(self) -> None:
        self.prober = ScriptedProber()
        self.reports: asyncio.Queue[Report] = asyncio.Queue()
        self.rounds = CheckScheduler(self.prober, "here", self.reports.put)
        self.past: list[Report] = []

    async def next_reports(self, count: int = 1) -> list[Report]:
        async with asyncio.timeout(TIMEOUT):
            return [await self.reports.get() for _ in range(count)]

    async def wait_for_state(self, state: TaskState) -> Report:
        while True:
            (report,) = await self.next_reports()
            self.past.append(report)
            if report.state is state:
                return report


@pytest.fixture
async def listener(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Listener]:
    monkeypatch.setattr(scheduler, "FIRST_ROUND_GAP", 0.01)
    found = Listener()
    async with found.rounds.running():
        yield found


async def test_several_failures_in_a_row_give_an_alert_and_one_success_clears_it(listener: Listener) -> None:
    listener.prober.set_result(HERE, DOWN)
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=3), HERE)})
    states = [report.state for report in await listener.next_reports(4)]
    assert states == [TaskState.NO_DATA, TaskState.NO_DATA, TaskState.ALERT, TaskState.ALERT]
    listener.prober.set_result(HERE, UP)
    assert (await listener.wait_for_state(TaskState.OK)).detail == "connected"


async def test_new_task_is_checked_again_soon_however_long_the_interval(listener: Listener) -> None:
    listener.prober.set_result(HERE, DOWN)
    slow = quick(evaluation_count=2).model_copy(update={"interval": 3600.0})
    listener.rounds.assign({WEB: Assignment(slow, HERE)})
    assert [report.state for report in await listener.next_reports(2)] == [TaskState.NO_DATA, TaskState.ALERT]


async def test_state_of_an_earlier_process_is_no_new_report_while_a_check_contradicts_it(listener: Listener) -> None:
    listener.prober.set_result(HERE, DOWN)
    listener.rounds.load({(WEB, HERE): Tally(TaskState.OK)})
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), HERE)})
    began = time.time()
    first, second = await listener.next_reports(2)
    assert first.state is TaskState.NO_DATA
    assert (second.state, second.expires > began) == (TaskState.ALERT, True)


async def test_state_that_a_check_has_confirmed_does_not_become_old_when_it_is_loaded_again(listener: Listener) -> None:
    listener.prober.set_result(HERE, UP)
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), HERE)})
    await listener.wait_for_state(TaskState.OK)
    listener.rounds.load(listener.rounds.tallies)  # as an agent does when its assignments change
    listener.prober.set_result(HERE, DOWN)
    while (report := (await listener.next_reports(1))[0]).state is TaskState.OK:
        assert report.expires


async def test_state_from_before_a_long_pause_is_no_new_report_while_a_check_contradicts_it(
    listener: Listener, monkeypatch: pytest.MonkeyPatch
) -> None:
    listener.prober.set_result(HERE, UP)
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), HERE)})
    await listener.wait_for_state(TaskState.OK)
    clock = time.time
    monkeypatch.setattr(time, "time", lambda: clock() + 3600)
    monkeypatch.setattr(ClockSteps, "take", lambda steps: 0.0)  # the time has really passed
    resumed = time.time()
    listener.prober.set_result(HERE, DOWN)
    alert = await listener.wait_for_state(TaskState.ALERT)
    first, second = listener.past[-2:]
    assert first.state is TaskState.NO_DATA
    assert second is alert
    assert alert.expires > resumed


async def test_last_report_stays_when_a_location_can_no_longer_check(listener: Listener) -> None:
    listener.prober.set_result(HERE, DOWN)
    listener.rounds.assign({WEB: Assignment(quick(), HERE)})
    await listener.wait_for_state(TaskState.ALERT)
    listener.prober.set_result(HERE, CannotProbe("no free file descriptor"))
    unable = (await listener.next_reports(3))[-1]
    verdict = given.voting("here").verdict([unable], unable.since)
    assert (unable.unable, verdict.state, verdict.stale) == (True, TaskState.ALERT, True)
    assert "cannot check: no free file descriptor" in verdict.detail


async def test_new_check_settings_keep_the_failure_count_and_a_new_endpoint_resets_it(listener: Listener) -> None:
    listener.prober.set_result(HERE, DOWN)
    listener.prober.set_result(THERE, DOWN)
    listener.rounds.assign({WEB: Assignment(quick(), HERE)})
    await listener.wait_for_state(TaskState.ALERT)
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), HERE)})
    assert {report.state for report in await listener.next_reports(3)} == {TaskState.ALERT}
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), THERE)})
    await listener.wait_for_state(TaskState.NO_DATA)


async def test_resumed_scheduler_forgets_the_count_of_a_replaced_endpoint() -> None:
    listener = Listener()
    listener.prober.set_result(HERE, DOWN)
    listener.prober.set_result(THERE, DOWN)
    async with listener.rounds.running():
        listener.rounds.assign({WEB: Assignment(quick(), HERE)})
        await listener.wait_for_state(TaskState.ALERT)
    async with listener.rounds.running():
        listener.rounds.assign({WEB: Assignment(quick(evaluation_count=2), THERE)})
        assert (await listener.next_reports())[-1].state is TaskState.NO_DATA


async def test_internal_error_in_the_scheduler_is_raised() -> None:
    async def fail(report: Report) -> None:
        raise ZeroDivisionError

    prober = ScriptedProber()
    prober.set_result(HERE, UP)
    failing = CheckScheduler(prober, "here", fail)

    async def go() -> None:
        async with failing.running(), asyncio.timeout(TIMEOUT):
            failing.assign({WEB: Assignment(quick(), HERE)})
            await asyncio.Event().wait()

    with pytest.raises(ExceptionGroup) as failures:
        await go()
    assert failures.group_contains(ZeroDivisionError)


async def test_internal_error_in_one_check_changes_no_status_and_stops_no_other_check(listener: Listener) -> None:
    async def fail(*_: object) -> Observation:
        raise ZeroDivisionError("an internal error")

    listener.prober.set_result(HERE, UP)
    listener.rounds.assign({WEB: Assignment(quick(), HERE)})
    await listener.wait_for_state(TaskState.OK)
    check = listener.prober.check
    listener.prober.check = fail  # type: ignore[method-assign]
    report = (await listener.next_reports(3))[-1]
    assert (report.state, report.unable) == (TaskState.OK, True)
    assert "internal error" in report.detail
    listener.prober.check = check  # type: ignore[method-assign]
    while (await listener.next_reports())[0].unable:
        pass


async def test_removed_tasks_are_no_longer_checked(listener: Listener) -> None:
    listener.prober.set_result(HERE, UP)
    listener.prober.set_result(THERE, UP)
    other = Task("right", "web", 80)
    listener.rounds.assign({WEB: Assignment(quick(), HERE), other: Assignment(quick(), THERE)})
    await listener.next_reports(4)
    listener.rounds.assign({other: Assignment(quick(), THERE)})
    while not listener.reports.empty():
        listener.reports.get_nowait()
    assert {report.task for report in await listener.next_reports(4)} == {other}


async def test_hanging_server_does_not_delay_other_checks(listener: Listener) -> None:
    listener.prober.set_result(THERE, UP)
    hanging = Assignment(quick(), HERE)
    other = Assignment(quick(), THERE)
    listener.rounds.assign({WEB: hanging, Task("right", "web", 80): other})
    assert {report.task.address for report in await listener.next_reports(3)} == {"right"}


async def test_checks_due_together_start_a_few_at_a_time_without_delaying_each_other(
    listener: Listener, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = time.monotonic()
    after_stall = now + 0.1
    clocks = SimpleNamespace(monotonic=lambda: now, process_time=lambda: now, time=time.time)
    monkeypatch.setattr(scheduler, "time", clocks)
    yields = 10
    under_way = 0
    most = 0

    class Busy:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            nonlocal under_way, most, now
            under_way += 1
            most = max(most, under_way)
            if under_way == yields:
                now = after_stall  # exactly one iteration of the event loop takes long
            for _ in range(yields):
                await asyncio.sleep(0)
            under_way -= 1
            return UP

    tasks = {Task(f"server-{number}", "web", 80): Assignment(web(), HERE) for number in range(400)}
    busy = CheckScheduler(Busy(), "here", listener.reports.put)
    async with busy.running():
        busy.assign(tasks)
        assert {report.task for report in await listener.next_reports(400)} == set(tasks)
    assert MAX_STARTED < most <= yields + MAX_STARTED  # one at a time, and a limited batch after the stall


@pytest.mark.parametrize("anyio_backend", [SIMULATED_CLOCK])
async def test_tasks_assigned_together_are_spread_over_the_interval(
    listener: Listener, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scheduler, "time", SimpleNamespace(monotonic=loop_time, process_time=loop_time, time=time.time))
    listener.prober.set_result(HERE, UP)
    slow = web().model_copy(update={"interval": 0.4})
    tasks = {Task(f"server-{number}", "web", 80): Assignment(slow, HERE) for number in range(200)}
    listener.rounds.assign(tasks)
    await listener.next_reports(200)
    first = asyncio.get_running_loop().time()
    seconds = []
    for _ in tasks:
        await listener.next_reports()
        seconds.append(asyncio.get_running_loop().time() - first)
    assert max(seconds) - min(seconds) > 0.2


async def test_a_stated_load_outlasts_one_failed_check(listener: Listener) -> None:
    listener.prober.set_result(HERE, Observation(True, UP.reason, load="1.5"))
    listener.rounds.assign({WEB: Assignment(quick(evaluation_count=3), HERE)})
    await listener.wait_for_state(TaskState.OK)
    listener.prober.set_result(HERE, DOWN)
    await listener.wait_for_state(TaskState.ALERT)
    assert [report.load for report in listener.past if report.reason == DOWN.reason] == ["1.5", None, None]
