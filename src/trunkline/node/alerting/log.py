"""Writes events, incidents and the results of deliveries to the logs, as soon as the store can be written."""

import asyncio
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice

from trunkline.alerts.alert import Alert
from trunkline.errors import StoreUnreadable
from trunkline.node.alerting.entries import (
    MAX_ROWS,
    ROWS_AT_ONCE,
    PendingEvents,
    PendingQueue,
    delivery_entry,
    entries_of,
)
from trunkline.node.alerting.status_tracker import Statuses
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason
from trunkline.results.logs import DeliveryResult
from trunkline.results.problem_types import LOG_NOT_WRITABLE
from trunkline.runtime.observers import Observers
from trunkline.runtime.supervise import uninterrupted
from trunkline.runtime.threads import in_background
from trunkline.store.contract import LogEntry, Store

RETRY_DELAY = 5.0
"""Seconds until the next attempt to write the logs."""


class EventLog:
    """Keeps entries until the store has them, and reports its refusals to `problems`. Only for the event loop."""

    def __init__(self, problems: Problems, observers: Observers) -> None:
        self._observers = observers
        self._problems = problems
        self._pending = PendingQueue()
        self._due = asyncio.Event()
        self._delivered: deque[tuple[float, DeliveryResult]] = deque(maxlen=MAX_ROWS)
        self._numbers: dict[int, int] = {}
        """The log numbers of alerts that were sent before they were logged, by their temporary numbers."""
        self._incident_entries: dict[tuple[str, str], LogEntry] = {}
        """The entries about incidents that wait for the store; only the last one of each subject is needed."""

    def add(self, events: PendingEvents) -> None:
        self._pending.append(events)
        self._due.set()

    def add_first(self, events: PendingEvents) -> None:
        """Adds events before all that wait. Call it before `write`."""
        self._pending.put_back([events])

    def delivered(self, result: DeliveryResult, at: float) -> None:
        """Called with the result of a delivery. `at` is in seconds since the epoch."""
        self._delivered.append((at, result))
        self._due.set()

    def add_incidents(self, entries: Sequence[LogEntry]) -> None:
        if entries:
            self._incident_entries.update(((entry.kind, entry.key), entry) for entry in entries)
            self._due.set()

    async def write(self, store: Store, logged: Statuses) -> None:
        """Writes until cancelled. `logged` are the last statuses in the store."""
        while True:
            self._due.clear()
            while self._pending or self._delivered or self._incident_entries:
                if not await uninterrupted(self._write_next(store, logged)):
                    await asyncio.sleep(RETRY_DELAY)
            await self._due.wait()

    async def _write_next(self, store: Store, logged: Statuses) -> bool:
        """Writes the oldest events and delivery results. If the store refuses them, keeps them and returns False."""
        events = self._pending.take()
        delivered: list[tuple[float, DeliveryResult]] = []
        while not events and self._delivered and len(delivered) < ROWS_AT_ONCE:
            delivered.append(self._delivered.popleft())
        entries, statuses = await in_background(entries_of, events, logged)
        entries += self._delivery_entries(delivered)
        incident_entries = dict(islice(self._incident_entries.items(), ROWS_AT_ONCE))
        entries += incident_entries.values()
        try:
            numbers = await _record(store, entries, self._observers) if entries else ()
        except StoreUnreadable as error:
            self._pending.put_back(events)
            self._delivered.extendleft(reversed(delivered))
            self._problems.report(LOG_NOT_WRITABLE, Reason("log_not_writable", error=str(error)))
            return False
        logged |= statuses
        for subject, entry in incident_entries.items():
            if self._incident_entries[subject] is entry:
                del self._incident_entries[subject]
        self._remember_numbers(chain.from_iterable(publication.alerts for publication in events), numbers)
        if entries:
            self._problems.clear(LOG_NOT_WRITABLE)
        return True

    def _delivery_entries(self, delivered: Iterable[tuple[float, DeliveryResult]]) -> Iterator[LogEntry]:
        """The log entries for delivery results.

        The alert that a result refers to is normally in the log already. If the alert was dropped from the full queue,
        the result is ignored.
        """
        for at, outcome in delivered:
            number = self._numbers.get(outcome.alert, outcome.alert)
            if number >= 0:  # temporary numbers are negative: such an alert was never logged
                yield delivery_entry(at, outcome, number)

    def _remember_numbers(self, alerts: Iterable[Alert], numbers: Iterable[int]) -> None:
        """Records the log numbers of these alerts. `numbers` is for all written entries, of which alerts come first."""
        self._numbers.update(zip((alert.number for alert in alerts), numbers, strict=False))
        while len(self._numbers) > MAX_ROWS:
            oldest = next(iter(self._numbers))
            del self._numbers[oldest]


async def _record(store: Store, entries: Sequence[LogEntry], observers: Observers) -> Sequence[int]:
    """Writes the entries, and returns their numbers. One that causes an internal error is left out, and gets -1."""
    try:
        numbers = await store.record(entries)
    except StoreUnreadable:
        raise
    except Exception as error:
        if len(entries) == 1:
            observers.note_error("log_entries", error)
            return [-1]
    else:
        observers.note_success("log_entries")
        return numbers
    middle = len(entries) // 2
    return [*await _record(store, entries[:middle], observers), *await _record(store, entries[middle:], observers)]
