"""Alerts need no store: they are sent once and immediately, and logged when the store accepts writes."""

import asyncio
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from tests.support import given
from tests.support.memory_store import MemoryStore
from tests.support.waiting import wait_until
from trunkline.alerts.alert import Alert
from trunkline.alerts.gate import Gate
from trunkline.alerts.grouping import Grouping
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.errors import StoreUnreadable
from trunkline.health.availability import Availability
from trunkline.node.alerting import log as event_log_module
from trunkline.node.alerting.reporter import Reporter
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.problems import NodeProblem, Problems
from trunkline.reasons.reason import text
from trunkline.results.logs import DeliveryResult
from trunkline.results.problem_types import STATE_NOT_SAVED, STORE_FAILS
from trunkline.store.contract import ALERT, DELIVERY, STATUS, TABLE, LogEntry
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio

OPS = ContactGroup(name="ops", channels=(Channel(title="chat", url="json://127.0.0.1"),))
CONFIG = given.config(
    OPS,
    Settings(alert_groups=("ops",), alerts=AlertSettings(flapping_seconds=0)),
    given.monitor(),
    given.address("a", monitors=["web"]),
    given.address("b"),
)


class FullStore(MemoryStore):
    """Refuses entries while it is `full`, and counts the attempts."""

    full = True
    tries = 0

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        self.tries += 1
        if self.full:
            raise StoreUnreadable("the disk is full")
        return await super().record(entries)


@dataclass
class Setup:
    """An event log whose alerts are collected, not sent."""

    delay: float = 0.0
    sent: list[Alert] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.problems = Problems()
        self.reporter = Reporter(self, lambda: CONFIG, self.problems, node="ns1", problem_delay=self.delay)

    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        assert [group.name for group in groups] == ["ops"]
        self.sent.append(alert)

    @property
    def events(self) -> list[str]:
        return [str(alert.event) for alert in self.sent]

    def publish(self, *down: str) -> None:
        judged = Availability.of(CONFIG, given.verdicts(CONFIG, down))
        self.reporter.take(EngineUpdate(time.time(), CONFIG, judged, (), (), (), CONFIG.documents))

    async def fail(self) -> None:
        """An address goes up, then down, and an alert is sent."""
        self.publish()
        self.publish("a")
        await wait_until(lambda: len(self.sent) == 1)


@asynccontextmanager
async def running(setup: Setup, store: MemoryStore) -> AsyncIterator[None]:
    task = asyncio.create_task(setup.reporter.keep(store))
    try:
        yield
        assert not task.done()
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task


async def logged_events(store: MemoryStore) -> list[str]:
    """The events of the logged alerts, oldest first."""
    return [entry.body["event"] for entry in reversed(await store.read_log(ALERT))]


async def entries_of(store: MemoryStore, log: str, count: int) -> tuple[LogEntry, ...]:
    return await wait_until(lambda: store.read_log(log), lambda entries: len(entries) >= count)


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(event_log_module, "RETRY_DELAY", 0.005)


async def test_alerts_are_sent_without_a_store_and_logged_later() -> None:
    setup = Setup()
    store = MemoryStore()
    await setup.fail()
    setup.reporter.log.delivered(DeliveryResult(setup.sent[0].number, "ops", "chat", True, 1, "sent"), time.time())
    async with running(setup, store):
        (delivery,) = await entries_of(store, DELIVERY, 1)
        (alert,) = await entries_of(store, ALERT, 1)
        assert (alert.body["event"], delivery.body["alert"]) == ("addr_alert", alert.number)
    async with running(setup, store):
        setup.publish()
        await entries_of(store, ALERT, 2)
    assert setup.events == ["addr_alert", "addr_resume"]


async def test_refusing_store_is_reported_and_retried() -> None:
    setup = Setup()
    store = FullStore()
    async with running(setup, store):
        await setup.fail()
        await wait_until(lambda: store.tries > 2)
        (problem,) = setup.problems.present
        assert (problem.code, "the disk is full" in problem.message) == ("event_log", True)
        store.full = False
        await wait_until(lambda: not setup.problems.present)
        assert [entry.body["available"] for entry in await store.read_log(STATUS, key="a")] == [False, True]
        assert len(await entries_of(store, ALERT, 1)) == 1
    assert setup.events == ["addr_alert"]


async def test_alerts_are_sent_with_a_full_disk_and_logged_when_there_is_space(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.sqlite")

    async def limit(pages: int) -> None:
        await store._run(lambda: store._connection.execute(f"PRAGMA max_page_count = {pages}").fetchall())

    await limit(1)  # no more than there are
    with suppress(StoreUnreadable):
        while True:
            await store.record([LogEntry(TABLE, 0, "line_table", "fills the last page", {})])
    setup = Setup()
    async with running(setup, store):
        await setup.fail()
        await wait_until(lambda: setup.problems.present)
        assert "disk is full" in setup.problems.present[0].message
        await limit(1000)
        await entries_of(store, ALERT, 1)
        await wait_until(lambda: not setup.problems.present)
    assert setup.events == ["addr_alert"]
    await store.close()


async def test_new_store_receives_all_current_statuses() -> None:
    setup = Setup()
    first = MemoryStore()
    async with running(setup, first):
        await setup.fail()
        await entries_of(first, ALERT, 1)
    second = MemoryStore()
    async with running(setup, second):
        await entries_of(second, STATUS, 2)
    assert [entry.body for entry in await second.last_per_subject(STATUS)] == [
        entry.body for entry in await first.last_per_subject(STATUS)
    ]
    assert setup.events == ["addr_alert"]


async def test_changes_during_downtime_are_alerted_when_the_store_opens_late() -> None:
    before = Setup()
    store = MemoryStore()
    async with running(before, store):
        before.publish("b")
        await entries_of(store, STATUS, 2)
    later = Setup()
    earlier_tasks = asyncio.all_tasks()
    later.publish("a")
    later.publish("a")
    creating_alerts = asyncio.all_tasks() - earlier_tasks
    await asyncio.wait(creating_alerts)
    assert later.events == []
    async with running(later, store):
        await entries_of(store, ALERT, 1)
    assert later.events == ["addr_alert"]


async def test_write_in_progress_when_the_store_closes_is_made_once() -> None:
    class SlowStore(MemoryStore):
        async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
            numbers = await super().record(entries)
            writing.set()
            await asyncio.sleep(0.02)
            return numbers

    writing = asyncio.Event()
    setup = Setup()
    store = SlowStore()
    await setup.fail()
    async with running(setup, store):
        await writing.wait()
    async with running(setup, store):
        setup.reporter.node_problem(PROBLEM, True)  # its alert is logged after everything that was still waiting
        await wait_until(lambda: logged_events(store), lambda events: "node_problem" in events)
    assert await logged_events(store) == ["addr_alert", "node_problem"]
    assert setup.events == ["addr_alert", "node_problem"]


async def test_unreadable_store_ends_the_loop() -> None:
    store = MemoryStore()
    await store.close()
    with pytest.raises(StoreUnreadable, match="closed"):
        await Setup().reporter.keep(store)


PROBLEM = NodeProblem(STORE_FAILS, text("the store cannot be read"), 0.0)


async def test_node_problem_and_its_end_are_alerted() -> None:
    setup = Setup()
    setup.reporter.node_problem(PROBLEM, True)
    await wait_until(lambda: setup.sent)
    setup.reporter.node_problem(PROBLEM, False)
    assert setup.events == ["node_problem", "node_recovered"]
    assert (setup.sent[0].kind, setup.sent[0].key, setup.sent[0].body) == ("node", "ns1", "the store cannot be read")


async def test_short_node_problem_raises_no_alert() -> None:
    setup = Setup(delay=0.02)
    setup.reporter.node_problem(PROBLEM, True)
    setup.reporter.node_problem(PROBLEM, False)
    lasting_problem = NodeProblem(STATE_NOT_SAVED, text("the disk is full"), 0.0)
    setup.reporter.node_problem(lasting_problem, True)  # its alert is due after that of the short problem
    await wait_until(lambda: setup.sent)
    assert [alert.body for alert in setup.sent] == ["the disk is full"]


def fail_once(monkeypatch: pytest.MonkeyPatch, owner: type, method: str) -> list[Exception]:
    """Makes the next call of a method end with an internal error. The result is empty after that call."""
    errors: list[Exception] = [TypeError("an internal error")]
    original = getattr(owner, method)

    def failing(*arguments: object) -> object:
        if errors:
            raise errors.pop()
        return original(*arguments)

    monkeypatch.setattr(owner, method, failing)
    return errors


async def test_a_publication_whose_alerts_cannot_be_created_does_not_block_the_next(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    fail_once(monkeypatch, Gate, "ready")
    setup = Setup()
    for down in [], ["a"], [], ["a"]:
        setup.publish(*down)
    await wait_until(lambda: "addr_alert" in setup.events)


@pytest.mark.parametrize(("owner", "method"), [(Gate, "_take"), (Grouping, "add"), (Setup, "take")])
async def test_an_alert_that_causes_an_internal_error_does_not_block_a_simultaneous_one(
    monkeypatch: pytest.MonkeyPatch, owner: type, method: str
) -> None:
    config = CONFIG.changed([given.address("b", monitors=["web"])], [], 2)
    errors = fail_once(monkeypatch, owner, method)
    setup = Setup()
    for down in [], ["a", "b"]:
        judged = Availability.of(config, given.verdicts(config, down))
        setup.reporter.take(EngineUpdate(time.time(), config, judged, (), (), (), config.documents))
    await wait_until(lambda: setup.sent)
    assert ([alert.key for alert in setup.sent], errors) == (["b"], [])


async def test_an_entry_that_cannot_be_written_does_not_block_the_others() -> None:
    class StoreWithoutStatuses(MemoryStore):
        async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
            if any(entry.log == STATUS for entry in entries):
                raise TypeError("an internal error")
            return await super().record(entries)

    setup = Setup()
    store = StoreWithoutStatuses()
    await setup.fail()
    async with running(setup, store):
        await entries_of(store, ALERT, 1)
    assert await logged_events(store) == ["addr_alert"]
