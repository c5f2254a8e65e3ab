"""The runner of the loops that derive state: when it takes a step, and what it does with outcomes and errors."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest

from tests.support import given
from tests.support.in_process_node import StandingBy
from tests.support.waiting import TIMEOUT
from trunkline.documents.config import Config
from trunkline.errors import EntryUnreadable, StoreNotWritable, StoreUnreadable
from trunkline.node.cluster import Alone
from trunkline.node.loops.loop import WATCH_CPU_SHARE, DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.loops.runner import CLOCK_CHECK_INTERVAL, FAILURES_UNTIL_PROBLEM, LoopRunner
from trunkline.node.problems import Finding, Problems
from trunkline.reasons.reason import text
from trunkline.results.problem_kinds import NODE
from trunkline.results.problem_types import ProblemType
from trunkline.runtime import supervise
from trunkline.runtime.threads import operation

pytestmark = pytest.mark.anyio

NOW = Now(0.0, 0.0)
CHANGE = DerivedChange(Config(), text("a test"), [given.address("a")])


class Scripted(Loop):
    """Each step waits for the outcome or the error that the test gives it."""

    name = "scripted"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, *results: Outcome | Exception) -> None:
        super().__init__()
        self.results: asyncio.Queue[Outcome | Exception] = asyncio.Queue()
        self.was_on_standby = False
        self._steps_begun = asyncio.Semaphore(0)
        for result in results:
            self.results.put_nowait(result)

    async def step(self, now: Now) -> Outcome:
        self._steps_begun.release()
        result = await self.results.get()
        if isinstance(result, Exception):
            raise result
        return result

    def stand_by(self) -> None:
        self.was_on_standby = True

    async def wait_for_steps(self, count: int) -> None:
        """Returns when so many more steps have begun."""
        async with asyncio.timeout(TIMEOUT):
            for _ in range(count):
                await self._steps_begun.acquire()


class WithStore(Scripted):
    needs_store = True


class OnOneNode(Scripted):
    on_one_node = True


class Setup:
    def __init__(self, *loops: Loop, has_conflict: bool = False) -> None:
        self.problems = Problems()
        self.cluster = Alone()
        self.runner = LoopRunner(self._write, self.problems, lambda: self.cluster)
        self.runner.add(*loops)
        self._has_conflict = has_conflict

    async def _write(self, change: DerivedChange) -> bool:
        return not self._has_conflict

    @property
    def messages(self) -> dict[str, str]:
        return {problem.code: problem.message for problem in self.problems.present}

    @asynccontextmanager
    async def running(self, *, with_store: bool = False) -> AsyncIterator[Setup]:
        task = asyncio.create_task(self.runner.run(with_store=with_store))
        try:
            yield self
        finally:
            task.cancel()
            await asyncio.wait({task})


@pytest.fixture
def immediate_retries(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(supervise, "RESTART_DELAY", 0.0)
    monkeypatch.setattr(supervise, "WRITE_RETRY_DELAY", 0.0)


@pytest.mark.parametrize(
    ("interval", "due_in", "has_conflict", "expected"),
    [
        pytest.param(None, None, False, None, id="only triggers"),
        pytest.param(3600.0, None, False, 3600.0, id="the interval"),
        pytest.param(2.0, 0.5, False, 0.5, id="due before the interval"),
        pytest.param(None, 86_400.0, False, CLOCK_CHECK_INTERVAL, id="the clock may be adjusted"),
        pytest.param(3600.0, None, True, supervise.WRITE_RETRY_DELAY, id="a conflict"),
    ],
)
async def test_the_delay_until_the_next_step(
    interval: float | None, due_in: float | None, has_conflict: bool, expected: float | None
) -> None:
    loop = Scripted(Outcome(CHANGE, due_in=due_in))
    loop.interval = interval
    assert await Setup(has_conflict=has_conflict).runner.step(loop, NOW) == expected


@pytest.mark.parametrize("has_conflict", [False, True])
async def test_a_loop_is_notified_only_of_a_change_that_was_written(has_conflict: bool) -> None:
    written = asyncio.Event()
    await Setup(has_conflict=has_conflict).runner.step(Scripted(Outcome(CHANGE, on_written=written.set)), NOW)
    assert written.is_set() != has_conflict


async def test_a_problem_ends_when_a_step_no_longer_finds_it() -> None:
    first = Finding(ProblemType("first", NODE), text("one"))
    second = Finding(ProblemType("second", NODE), text("two"))
    loop = Scripted(Outcome(findings=[first, second]), Outcome(findings=[second]))
    setup = Setup()
    setup.problems.report(ProblemType("other", NODE), text("not from this loop"))
    await setup.runner.step(loop, NOW)
    assert setup.messages.keys() == {"other", "first", "second"}
    await setup.runner.step(loop, NOW)
    assert setup.messages.keys() == {"other", "second"}


async def test_a_loop_for_one_node_stands_by_without_problems_at_the_others() -> None:
    loop = OnOneNode(Outcome(findings=[Finding(ProblemType("first", NODE), text("one"))]))
    setup = Setup()
    await setup.runner.step(loop, NOW)
    assert setup.messages == {"first": "one"}
    setup.cluster = StandingBy()
    await setup.runner.step(loop, NOW)
    assert loop.was_on_standby
    assert setup.messages == {}


async def test_a_trigger_during_a_step_causes_another_step() -> None:
    loop = Scripted()
    async with Setup(loop).running() as setup:
        await loop.wait_for_steps(1)
        setup.runner.wake(Trigger.PUBLICATION)
        assert not loop.due.is_set()
        setup.runner.wake(Trigger.DOCUMENTS)
        loop.results.put_nowait(Outcome())
        await loop.wait_for_steps(1)


@pytest.mark.usefixtures("immediate_retries")
@pytest.mark.parametrize(
    ("error", "cause"), [(KeyError("a secret"), "internal error: KeyError"), (EntryUnreadable("not JSON"), "not JSON")]
)
async def test_a_loop_that_keeps_failing_is_a_problem_until_a_step_succeeds(error: Exception, cause: str) -> None:
    loop = WithStore(*[error] * (FAILURES_UNTIL_PROBLEM - 1))
    async with Setup(loop).running(with_store=True) as setup:
        await loop.wait_for_steps(FAILURES_UNTIL_PROBLEM)
        assert setup.messages == {}
        loop.results.put_nowait(error)
        await loop.wait_for_steps(1)
        assert setup.messages["loop_failing"].startswith("the background task scripted keeps failing")
        assert cause in setup.messages["loop_failing"]
        loop.results.put_nowait(Outcome(due_in=0.0))
        await loop.wait_for_steps(1)
        assert setup.messages == {}


@pytest.mark.usefixtures("immediate_retries")
async def test_a_step_that_hangs_is_cancelled_and_counts_as_a_failure() -> None:
    loop = Scripted()
    loop.timeout = 0.001
    async with Setup(loop).running() as setup:
        await loop.wait_for_steps(FAILURES_UNTIL_PROBLEM + 1)
        assert "did not finish" in setup.messages["loop_failing"]


@pytest.mark.usefixtures("immediate_retries")
@pytest.mark.parametrize(
    ("kind", "error"), [(WithStore, StoreNotWritable("the disk is full")), (Scripted, StoreUnreadable("no store"))]
)
async def test_a_failure_of_the_store_is_retried_and_is_no_problem_of_the_loop(
    kind: type[Scripted], error: Exception
) -> None:
    loop = kind(*[error] * FAILURES_UNTIL_PROBLEM)
    async with Setup(loop).running(with_store=loop.needs_store) as setup:
        await loop.wait_for_steps(FAILURES_UNTIL_PROBLEM + 1)
        assert setup.messages == {}


async def test_a_store_that_cannot_be_read_ends_the_loops_that_need_it() -> None:
    setup = Setup(WithStore(), WithStore(StoreUnreadable("the disk is gone")))
    with pytest.raises(StoreUnreadable, match="the disk is gone"):
        await setup.runner.run(with_store=True)


@pytest.mark.parametrize("turns", range(5))
async def test_a_loop_ends_when_documents_change_while_it_is_cancelled(turns: int) -> None:
    loop = Scripted(*[Outcome(due_in=86_400.0)] * 2)
    setup = Setup(loop)
    running = asyncio.create_task(setup.runner.run())
    await loop.wait_for_steps(1)
    setup.runner.wake(Trigger.DOCUMENTS)
    for _ in range(turns):
        await asyncio.sleep(0)
    running.cancel()
    done, _ = await asyncio.wait({running}, timeout=TIMEOUT)
    running.cancel()
    assert done


class Watch(Scripted):
    name = "watch"
    max_cpu_share = WATCH_CPU_SHARE


async def test_only_watches_wait_for_a_large_failover():
    watch, other = Watch(Outcome()), Scripted()
    with operation():
        running = asyncio.create_task(Setup(watch, other).runner.run())
        await other.wait_for_steps(1)
        assert not watch.results.empty()
    await watch.wait_for_steps(1)
    running.cancel()
