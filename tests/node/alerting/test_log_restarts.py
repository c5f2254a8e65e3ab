"""Alerts are sent once and none is lost when a node or its store stops while alerts are being sent."""

import asyncio
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from typing import Any

import pytest

from tests.support import given
from tests.support.memory_store import MemoryStore
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.alerts.alert import Alert
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.health.availability import Availability
from trunkline.node.alerting import entries as event_entries
from trunkline.node.alerting.reporter import Reporter
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.problems import NodeProblem
from trunkline.node.storage.store_session import HANDOVER
from trunkline.reasons.reason import Reason, text
from trunkline.results.answers import AnswerChange
from trunkline.results.logs import DeliveryResult
from trunkline.results.problem_types import STATE_NOT_SAVED, STORE_FAILS
from trunkline.store.contract import ALERT, DELIVERY, STATUS, SWITCH, LogEntry

pytestmark = pytest.mark.anyio

OPS, NIGHT = (ContactGroup(name=name, channels=(Channel(title="chat", url="json://127.0.0.1"),)) for name in "on")
TWICE = ContactGroup(name="t", channels=tuple(Channel(title=name, url=f"json://127.0.0.1/{name}") for name in "ab"))
CONFIG = given.config(OPS, NIGHT, TWICE, given.monitor(), given.address("a", monitors=["web"]))


class HangingOutbox:
    """Accepts alerts and delivers none of them."""

    def __init__(self) -> None:
        self.took: list[tuple[int, str, list[str]]] = []

    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        self.took += [(alert.number, group.name, [channel.title for channel in group.channels]) for group in groups]


LAST_ENTRY = "the last entry"


class NotifyingStore(MemoryStore):
    """Sets an event when the last entry has been written, which is faster than reading the log repeatedly."""

    def __init__(self) -> None:
        super().__init__()
        self.has_all = asyncio.Event()

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        numbers = await super().record(entries)
        if any(entry.log == DELIVERY and entry.key == LAST_ENTRY for entry in entries):
            self.has_all.set()
        return numbers


@asynccontextmanager
async def running(reporter: Reporter, store: NotifyingStore) -> AsyncIterator[None]:
    """Runs the event log during the block, and leaves it when all entries are written."""
    task = asyncio.create_task(reporter.keep(store))
    store.has_all.clear()
    try:
        yield
        reporter.log.delivered(DeliveryResult(0, LAST_ENTRY, "", True, 1, ""), time.time())
        all_written = asyncio.create_task(store.has_all.wait())
        await asyncio.wait({task, all_written}, timeout=TIMEOUT, return_when=asyncio.FIRST_COMPLETED)
        assert all_written.done()
    finally:
        task.cancel()
        with suppress(asyncio.CancelledError):
            await task


def alert(*groups: str) -> LogEntry:
    body = {"event": "addr_alert", "title": "a fails", "body": "why", "groups": list(groups)}
    return LogEntry(ALERT, time.time(), "address", "a", body)


def delivered(number: int, group: str, channel: str = "chat") -> LogEntry:
    body: dict[str, Any] = {"alert": number, "group": group, "channel": channel, "ok": True, "tries": 1, "detail": ""}
    return LogEntry(DELIVERY, time.time(), "contact_group", group, body)


def publication(*down: str, changes: Sequence[AnswerChange] = ()) -> EngineUpdate:
    judged = Availability.of(CONFIG, given.verdicts(CONFIG, down))
    return EngineUpdate(time.time(), CONFIG, judged, (), tuple(changes), (), CONFIG.documents)


async def test_undelivered_group_is_notified_although_another_one_was(store: NotifyingStore) -> None:
    await store.record([alert("o", "n"), delivered(1, "o")])
    outbox = HangingOutbox()
    async with running(Reporter(outbox, lambda: CONFIG), store):
        pass
    assert outbox.took == [(1, "n", ["chat"])]


async def test_undelivered_channel_is_notified_although_another_one_of_its_group_was(store: NotifyingStore) -> None:
    await store.record([alert("t"), delivered(1, "t", "a")])
    outbox = HangingOutbox()
    async with running(Reporter(outbox, lambda: CONFIG), store):
        pass
    assert outbox.took == [(1, "t", ["b"])]


async def test_delivered_alerts_are_not_sent_again(store: NotifyingStore) -> None:
    numbers = await store.record([alert("o", "n", "t")] * 900)
    channels = (("o", "chat"), ("n", "chat"), ("t", "a"), ("t", "b"))
    await store.record([delivered(number, *channel) for number in numbers for channel in channels])
    outbox = HangingOutbox()
    async with running(Reporter(outbox, lambda: CONFIG), store):
        pass
    assert outbox.took == []


async def test_reopened_store_does_not_resend_alerts_in_progress(store: NotifyingStore) -> None:
    await store.record([alert("o")])
    outbox = HangingOutbox()
    reporter = Reporter(outbox, lambda: CONFIG)
    for groups in ("n", "t"):
        async with running(reporter, store):
            pass
        await store.record([alert(groups)])
    assert [(group, channels) for _, group, channels in outbox.took] == [("o", ["chat"]), ("n", ["chat"])]


async def test_nothing_from_before_a_restore_is_sent(store: NotifyingStore) -> None:
    config = CONFIG.changed([Settings(alert_groups=("o",), alerts=AlertSettings(flapping_seconds=0))], (), 2)
    before_the_backup = Reporter(HangingOutbox(), lambda: config)
    before_the_backup.take(replace(publication("a"), config=config))
    async with running(before_the_backup, store):
        pass
    await store.record([alert("o", "t")])
    outbox = HangingOutbox()
    for is_restored in (True, False):
        reporter = Reporter(outbox, lambda: config, is_restored=is_restored)
        reporter.take(replace(publication(), config=config))
        async with running(reporter, store):
            pass
    assert outbox.took == []


async def test_the_end_of_flapping_is_sent_by_the_next_process(store: NotifyingStore, monkeypatch) -> None:
    monkeypatch.setattr("trunkline.alerts.deaths.STAYS_DOWN", 3000)  # the earlier process must not have told it
    patient, config = (
        CONFIG.changed([Settings(alert_groups=("o",), alerts=AlertSettings(flapping_seconds=seconds))], (), 2)
        for seconds in (3000, 300)
    )
    earlier = Reporter(HangingOutbox(), lambda: patient)
    outbox = HangingOutbox()
    async with running(earlier, store), asyncio.timeout(TIMEOUT):
        for second, down in enumerate(("", "a", "", "a", "", "a")):
            earlier.take(replace(publication(*down), config=patient, at=time.time() - 400 + second))
        await wait_until(lambda: store.read_log(ALERT), lambda alerts: len(alerts) >= 5)
    later = Reporter(outbox, lambda: config)
    async with running(later, store), asyncio.timeout(TIMEOUT):
        later.take(replace(publication("a"), config=config))
        await wait_until(lambda: any(number < 0 for number, _, _ in outbox.took))
    (last,) = await store.read_log(ALERT, limit=1)
    assert (last.body["title"], last.body["body"].splitlines()[0]) == ("a is down", "It is no longer flapping")


async def test_delivery_results_are_logged_when_the_store_is_back(store: NotifyingStore) -> None:
    reporter = Reporter(HangingOutbox(), lambda: CONFIG)
    for number in range(3000):
        reporter.log.delivered(DeliveryResult(number, "o", "chat", True, 1, "sent"), 1.0)
    async with running(reporter, store):
        pass
    assert len(await store.read_log(DELIVERY, key="o", limit=10_000)) == 3000


async def test_latest_status_is_kept_when_too_many_publications_wait(
    store: NotifyingStore, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(event_entries, "MAX_ROWS", 1000)
    change = AnswerChange("x/A", "any", (), ("192.0.2.1",), "why", text("why"))
    reporter = Reporter(HangingOutbox(), lambda: CONFIG)
    reporter.take(publication("a"))
    for _ in range(12):
        reporter.take(publication("a", changes=[change] * 100))
    async with running(reporter, store):
        pass
    assert len(await store.read_log(SWITCH, limit=2000)) == 900
    (last,) = await store.last_per_subject(STATUS)
    assert not last.body["available"]


@pytest.fixture
def store() -> NotifyingStore:
    return NotifyingStore()


async def test_a_replica_sends_no_alert_while_the_primary_is_reloaded() -> None:
    config = CONFIG.changed([Settings(alert_groups=("o",))], (), 2)
    outbox = HangingOutbox()
    reporter = Reporter(outbox, lambda: config, problem_delay=0.0)
    not_followed = Reason("source_not_followed", name="ns1", error=HANDOVER)
    reporter.node_problem(NodeProblem(STORE_FAILS, Reason("without_store", cause=not_followed), 0.0), True)
    reporter.node_problem(NodeProblem(STATE_NOT_SAVED, text("the disk is full"), 0.0), True)
    await wait_until(lambda: outbox.took)
    assert len(outbox.took) == 1
