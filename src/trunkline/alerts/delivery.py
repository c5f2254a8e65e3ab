"""Delivers alerts, with retries at growing intervals.

A channel is one destination, such as an e-mail address or a chat. Each has an outbox of its own, so that a broken one
does not delay the others. All alerts that wait for a channel, after a failure or for its `Pace`, are
sent in one message.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial

from trunkline.alerts.attempt import TIMEOUT, Send, begin, error_within, send
from trunkline.alerts.channels import missing_url, title_of, url_of
from trunkline.alerts.pace import Pace
from trunkline.alerts.text import Alert, message_of_all
from trunkline.documents.contact_group import BAD, Channel, ContactGroup, Severity
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.logs import log

GAPS = (5.0, 30.0, 120.0, 600.0)
"""Seconds between attempts. An alert that still fails after the last one is given up."""

HEAD_START = 0.05
"""Seconds between the starts of two attempts: many at once would slow down the event loop."""

MAX_WAITING = 500
"""Alerts that wait for one URL; above this the oldest is given up, a critical one only if there are no others."""


class Delivery:
    """Accepts alerts at any time and sends them while it runs. `report` is awaited with each result.

    `gaps` has at least one element. Each attempt has its own thread, so that no channel can block the event loop;
    errors of `report` are only logged.
    """

    def __init__(
        self,
        report: Callable[[DeliveryResult], Awaitable[None]],
        *,
        gaps: Sequence[float] = GAPS,
        limit: float = TIMEOUT,
        sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
        monotonic: Callable[[], float] = time.monotonic,
        send: Send = send,
    ) -> None:
        self._report = report
        self._gaps = tuple(gaps)
        self._limit = limit
        self._sleep = sleep
        self._send = send
        self._monotonic = monotonic
        self._pace = Pace()
        self._boxes: dict[str, Outbox] = {}
        self._due = asyncio.Event()
        self._next_to_start = asyncio.Lock()

    def take(self, alert: Alert, groups: Iterable[ContactGroup]) -> None:
        """Queues an alert for every channel of these groups that wants it, once per URL. Never waits."""
        for group in groups:
            for channel in (one for one in group.channels if one.wants(alert.event, alert.severity)):
                where = url_of(channel) or f"the variable {channel.url_env}"
                box = self._boxes.setdefault(where, Outbox(channel))
                box.put(alert, group.name, title_of(channel))
        self._due.set()

    async def run(self) -> None:
        """Delivers until cancelled. Alerts that wait then are delivered if it runs again."""
        emptying: dict[str, asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as group:
            while True:
                for where, box in self._boxes.items():
                    if where not in emptying or emptying[where].done():
                        emptying[where] = group.create_task(self._empty(where, box))
                self._due.clear()
                await self._due.wait()

    async def _empty(self, where: str, box: Outbox) -> None:
        """Sends all alerts for one channel, and then removes its outbox."""
        failures = 0
        while not box.empty:
            if box.url and not box.attempt:
                await self._keep_pace(box.url, box)
            error, settled = await self._try(box)
            failures = failures + 1 if error else 0
            await self._report_all(settled, error)
            await self._report_all(box.take_given_up(), f"more than {MAX_WAITING} alerts waited for this channel")
            if error and not box.empty:
                gap = self._gaps[min(failures, len(self._gaps)) - 1]
                log.warning(f"alerts cannot be sent to {box.title}: {error}; next attempt in {gap:g} s")
                await self._sleep(gap)
        del self._boxes[where]

    async def _keep_pace(self, url: str, box: Outbox) -> None:
        """Returns when the channel may get a message. A critical alert that comes meanwhile shortens the pause."""
        while pause := self._pace.pause(url, self._monotonic(), is_critical=box.has_critical):
            box.critical_added.clear()
            waits = [asyncio.ensure_future(self._sleep(pause)), asyncio.create_task(box.critical_added.wait())]
            try:
                await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
            finally:
                for wait in waits:
                    wait.cancel()

    async def _try(self, box: Outbox) -> tuple[str | None, list[PendingAlert]]:
        """One attempt to send everything that waits: its error, and the alerts that are delivered or given up.

        An attempt that takes too long is not repeated, because it may still succeed, and people would get the alert
        twice: waiting for it again counts as the next attempt.
        """
        if box.url is None:
            return missing_url(box.channel), box.take_all()
        if box.attempt is None:
            async with self._next_to_start:
                self._pace.count_message(box.url, self._monotonic())
                sent = box.take_all()
                alerts = [pending.alert for pending in sent]
                good = not any(alert.event in BAD for alert in alerts)
                box.attempt = begin(self._send, box.url, partial(message_of_all, alerts), good), sent
                await asyncio.wait({box.attempt[0]}, timeout=HEAD_START)
        future, sent = box.attempt
        error = await error_within(self._limit, future)
        for pending in sent:
            pending.tries += 1
        settled = [pending for pending in sent if error is None or pending.tries > len(self._gaps)]
        rest = [pending for pending in sent if pending not in settled]
        box.attempt = (future, rest) if rest and not future.done() else None
        if box.attempt is None:
            box.put_back(rest)
        return error, settled

    async def _report_all(self, settled: Sequence[PendingAlert], error: str | None) -> None:
        for title, outcome in ((pending.alert.title, one) for pending in settled for one in pending.outcomes(error)):
            if not outcome.ok:
                log.error(f"the alert `{title}` did not reach {outcome.group} through {outcome.channel}: {error}")
            try:
                await self._report(outcome)
            except Exception as failure:
                log.error(f"the result of the alert `{title}` could not be logged: {failure}")


@dataclass
class PendingAlert:
    """An alert for a URL. `receivers` are the groups with that URL, and each one's title for the channel."""

    alert: Alert
    receivers: dict[str, str] = field(default_factory=dict)
    tries: int = 0

    @property
    def is_critical(self) -> bool:
        """Whether it reports a critical problem. A recovery has the severity of its failure, but is not urgent."""
        return self.alert.event in BAD and self.alert.severity is Severity.CRITICAL

    def outcomes(self, error: str | None) -> list[DeliveryResult]:
        """The results, one for each group."""
        number = self.alert.number
        tries = self.tries
        ok = error is None
        return [
            DeliveryResult(number, group, title, ok, tries, error or "sent") for group, title in self.receivers.items()
        ]


class Outbox:
    """Alerts in the order in which they came, and the running attempt with the alerts in it."""

    def __init__(self, channel: Channel) -> None:
        self.channel = channel
        self.url = url_of(channel)
        self.title = title_of(channel)
        self.attempt: tuple[asyncio.Future[str | None], list[PendingAlert]] | None = None
        self.critical_added = asyncio.Event()
        self._waiting: dict[int, PendingAlert] = {}
        self._given_up: list[PendingAlert] = []

    def put(self, alert: Alert, group: str, title: str) -> None:
        """Adds an alert; for several groups it waits only once."""
        pending = self._waiting.setdefault(alert.number, PendingAlert(alert))
        pending.receivers.setdefault(group, title)
        if pending.is_critical:
            self.critical_added.set()
        self._bound()

    def put_back(self, failed: Iterable[PendingAlert]) -> None:
        """Adds alerts that could not be sent, in front of those that came meanwhile."""
        self._waiting = {pending.alert.number: pending for pending in failed} | self._waiting
        self._bound()

    def take_all(self) -> list[PendingAlert]:
        """Removes and returns all alerts that wait."""
        pending = list(self._waiting.values())
        self._waiting = {}
        return pending

    def take_given_up(self) -> list[PendingAlert]:
        """Removes and returns the alerts that were dropped because too many waited."""
        given_up = self._given_up
        self._given_up = []
        return given_up

    @property
    def has_critical(self) -> bool:
        """Whether a critical alert waits."""
        return any(pending.is_critical for pending in self._waiting.values())

    @property
    def empty(self) -> bool:
        return not (self._waiting or self._given_up or self.attempt)

    def _bound(self) -> None:
        while len(self._waiting) > MAX_WAITING:
            lesser = (number for number, pending in self._waiting.items() if not pending.is_critical)
            oldest = self._waiting.pop(next(lesser, next(iter(self._waiting))))
            self._given_up = [*self._given_up[-MAX_WAITING + 1 :], oldest]
