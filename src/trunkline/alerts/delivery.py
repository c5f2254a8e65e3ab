"""Delivers alerts, with retries at growing intervals.

A channel is one destination, such as an e-mail address or a chat. Each channel has its own outbox, so that a broken
one does not delay the others. Alerts that pile up for a channel, after a failure or because of its `Pace`, are sent
together in one message.
"""

import asyncio
import json
import math
import time
from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from itertools import accumulate, takewhile
from typing import NamedTuple

from trunkline.alerts.alert import REMINDER, Alert, FinalError, PartialError, Remaining, TooLargeError, still_true
from trunkline.alerts.attempt import TIMEOUT, MessageType, Send, begin, error_within, send
from trunkline.alerts.channels import destination_of, missing_url, scheme_of, title_of, url_of
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.pace import Pace
from trunkline.alerts.pages import PAGING_SCHEMES, PageChange, Pages
from trunkline.alerts.text import message_of_all
from trunkline.documents.contact_group import BAD, Channel, ContactGroup, LanguageCode, Severity
from trunkline.health.events import Message
from trunkline.results.logs import DeliveryResult
from trunkline.runtime.logs import log

RETRY_DELAYS = (5.0, 30.0, 120.0, 600.0)
"""Seconds between attempts. A warning is dropped if the last attempt fails too."""

MAX_CRITICAL_TRIES = 150
"""A critical alert, and the one about its end, is repeated with the last delay. This many attempts take a day."""

HEAD_START = 0.05
"""Seconds that a running attempt gets before the next may start. Many attempts at once would slow down the event
loop."""

MAX_WAITING = 50_000
"""Maximum number of alerts that wait for one URL. Above this, the oldest alert that is not critical is dropped. If all
are critical, the oldest is dropped."""

MAX_FOR_WEBHOOK = 1000
"""Maximum number of alerts in one message to a webhook."""

MAX_WEBHOOK_BYTES = 800_000
"""The most JSON that these alerts may have. With the text, a request stays below the 1 MiB that nginx accepts."""

ENDED = "not sent, because it ended before the channel could be reached"

OVER = "not sent, because it had ended when its message was due, and the channel takes only critical alerts"

STILL_OPEN = "not sent, because the service's alert stays open until all its failures have ended"


class Delivery:
    """Accepts alerts at any time and sends them while it runs. `report` is awaited with each result.

    `gaps` are the seconds between attempts; there must be at least one. `limit` is the timeout of one attempt. Each
    attempt has its own thread, so that no channel can block the event loop. If `report` raises an error, it is only
    logged. `attempted` is called after each attempt, with its error or None. For `key_scopes`, see `Pages`.
    `remaining_problems` returns what is still wrong with the names of some recoveries, the worst first.
    """

    def __init__(
        self,
        report: Callable[[DeliveryResult], Awaitable[None]],
        *,
        gaps: Sequence[float] = RETRY_DELAYS,
        limit: float = TIMEOUT,
        sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
        monotonic: Callable[[], float] = time.monotonic,
        send: Send = send,
        attempted: Callable[[Channel, str | None], None] = lambda channel, error: None,
        key_scopes: Callable[[], Sequence[str]] = lambda: ("",),
        remaining_problems: Callable[[Sequence[Alert]], Awaitable[Sequence[Remaining]]] | None = None,
    ) -> None:
        self._remaining_problems = remaining_problems
        self._attempted = attempted
        self._report = report
        self._retry_delays = tuple(gaps)
        self._timeout = limit
        self._sleep = sleep
        self._send = send
        self._monotonic = monotonic
        self._pace = Pace()
        self._outboxes: dict[str, Outbox] = {}
        """The outboxes by destination. The key is the channel's URL. If the environment variable with the URL is not
        set, the key is a text that names this variable."""
        self._pages: defaultdict[str, Pages] = defaultdict(lambda: Pages(key_scopes))
        """What is open at each paging service, by URL."""
        self._due = asyncio.Event()
        self._start_lock = asyncio.Lock()

    def take(self, alert: Alert, groups: Iterable[ContactGroup]) -> None:
        """Queues an alert for every channel of these groups that wants it, once per URL. Never waits."""
        for group in groups:
            for channel in group.channels:
                if not channel.wants(alert.event, alert.severity):
                    continue
                destination = destination_of(channel)
                if destination not in self._outboxes:
                    is_paging = scheme_of(destination) in PAGING_SCHEMES
                    self._outboxes[destination] = Outbox(channel, self._pages[destination] if is_paging else None)
                self._outboxes[destination].put(alert, group.name, channel)
        self._due.set()

    def note_change(self, alert: Alert) -> None:
        """Takes each alert as it arises, which may be minutes before its message is due."""
        for outbox in self._outboxes.values():
            outbox.note_change(alert)

    async def run(self) -> None:
        """Delivers until cancelled. Alerts that still wait are delivered by the next run."""
        tasks: dict[str, asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as group:
            while True:
                for destination, outbox in self._outboxes.items():
                    if destination not in tasks or tasks[destination].done():
                        tasks[destination] = group.create_task(self._flush(destination, outbox))
                self._due.clear()
                await self._due.wait()

    async def _flush(self, destination: str, outbox: Outbox) -> None:
        """Sends all alerts for one channel, and then removes its outbox."""
        failure_count = 0
        while not outbox.is_empty:
            if outbox.url and not outbox.attempt:
                await self._keep_pace(outbox.url, outbox)
            if failure_count and not outbox.attempt and (ended := outbox.take_ended()):
                await self._report_all(ended, None, skipped=ENDED)
                continue
            if not failure_count and not outbox.attempt and (unheard := outbox.take_unheard()):
                await self._report_all(unheard, None, skipped=OVER)
                continue
            remaining = () if outbox.attempt or not outbox.url else await self._problems_after(outbox.waiting)
            if needless := outbox.take_needless(remaining):
                await self._report_all(needless, None, skipped=STILL_OPEN)
                continue
            error, finished_alerts = await self._attempt(outbox, remaining)
            self._attempted(outbox.channel, error)
            failure_count = failure_count + 1 if error else 0
            await self._report_all(finished_alerts, error)
            await self._report_all(outbox.take_dropped(), f"more than {MAX_WAITING} alerts waited for this channel")
            if error and not isinstance(error, FinalError) and not outbox.is_empty:
                retry_number = min(failure_count, len(self._retry_delays))  # the last delay is used again and again
                delay = self._retry_delays[retry_number - 1]
                log.warning(f"alerts cannot be sent to {outbox.title}: {error}; next attempt in {delay:g} s")
                await self._sleep(delay)
        del self._outboxes[destination]

    async def _keep_pace(self, url: str, outbox: Outbox) -> None:
        """Waits until `Pace` lets the channel get a message. A critical alert that arrives meanwhile shortens the
        wait."""
        while pause := self._pace.pause(url, self._monotonic(), is_critical=outbox.has_critical):
            outbox.critical_added.clear()
            pause_over = asyncio.ensure_future(self._sleep(pause))
            critical_added = asyncio.create_task(outbox.critical_added.wait())
            try:
                await asyncio.wait([pause_over, critical_added], return_when=asyncio.FIRST_COMPLETED)
            finally:
                pause_over.cancel()
                critical_added.cancel()

    async def _attempt(self, outbox: Outbox, remaining: Sequence[Remaining]) -> tuple[str | None, list[PendingAlert]]:
        """Tries once to send all waiting alerts. Returns the error, and the alerts that are finished: delivered, or
        given up.

        An attempt with several connections may still succeed after its time, so sending again could deliver twice.
        The next call therefore waits for the same attempt again, which counts as another try.
        """
        if outbox.url is None:
            return missing_url(outbox.channel), outbox.take_all()
        if outbox.attempt is None:
            async with self._start_lock:
                self._pace.count_message(outbox.url, self._monotonic())
                outbox.attempt = self._begin(outbox.url, outbox.take_message(), outbox, remaining)
                await asyncio.wait({outbox.attempt.future}, timeout=HEAD_START)
        future, batch, page_change, described = outbox.attempt
        error = await error_within(self._timeout, future)
        if isinstance(error, TooLargeError) and len(batch) > 1:
            outbox.attempt = None
            outbox.halve(batch)
            return await self._attempt(outbox, remaining)
        if error is None and outbox.pages and page_change:
            outbox.pages.note_sent(page_change)
        for pending in described:
            pending.is_described = error is None
        for pending in batch:
            pending.tries += 1
        finished_alerts = [pending for pending in batch if error is None or self._gives_up(pending, error)]
        to_retry = [pending for pending in batch if error is not None and not self._gives_up(pending, error)]
        if to_retry and not future.done():
            outbox.attempt = Attempt(future, to_retry, page_change, described)
        else:
            outbox.attempt = None
            outbox.put_back(to_retry)
        return error, finished_alerts

    def _gives_up(self, pending: PendingAlert, error: str) -> bool:
        must_arrive = pending.alert.severity is Severity.CRITICAL and not isinstance(error, PartialError)
        max_tries = MAX_CRITICAL_TRIES if must_arrive else len(self._retry_delays) + 1
        return isinstance(error, FinalError) or pending.tries >= max_tries

    async def _problems_after(self, alerts: Sequence[Alert]) -> Sequence[Remaining]:
        """What is still wrong with the names of these alerts, if they are all ends."""
        ends = still_true(alerts)
        if self._remaining_problems is None or any(alert.is_warning for alert in ends):
            return ()
        return await self._remaining_problems(ends)

    def _begin(self, url: str, batch: list[PendingAlert], outbox: Outbox, remaining: Sequence[Remaining]) -> Attempt:
        """Starts to send these alerts in one message, in the language of the newest.

        Recoveries are a `success` unless something is left whose end this channel will get. Services that close their
        incidents by that type would otherwise keep them open for ever.
        """
        alerts = [pending.alert for pending in batch]
        described = outbox.to_describe(batch)
        news = [pending.alert for pending in described]
        if any(alert.is_warning for alert in still_true(news or alerts)):  # it has arrived meanwhile
            remaining = ()
        awaited = next(filter(outbox.gets_end_of, remaining), None)
        change = outbox.pages.change_for(alerts, awaits_end=bool(awaited)) if outbox.pages else None

        def write(limit: TextLimit) -> Message:
            message = message_of_all(alerts, limit, batch[-1].language, news, awaited.severity if awaited else None)
            if change is None:
                return message
            opens = change.page.key if change.opens else ""
            return replace(message, opens=opens, closes=change.closed, calls=change.calls)

        message_type = "warning" if awaited else _message_type(still_true(news or alerts))
        future = begin(self._send, url, write, message_type)
        return Attempt(future, batch, change, described)

    async def _report_all(self, finished: Sequence[PendingAlert], error: str | None, skipped: str = "") -> None:
        """`skipped` says why the alerts were not sent, although nothing has failed."""
        for pending in finished:
            title = pending.alert.title
            for outcome in pending.outcomes(error, skipped):
                if error:
                    log.error(f"the alert `{title}` did not reach {outcome.group} through {outcome.channel}: {error}")
                try:
                    await self._report(outcome)
                except Exception as failure:
                    log.error(f"the result of the alert `{title}` could not be logged: {failure}")


def _message_type(alerts: Sequence[Alert]) -> MessageType:
    """The type of a message, which follows from its worst alert."""
    if any(alert.is_critical for alert in alerts):
        return "failure"
    if any(alert.is_warning for alert in alerts):
        return "warning"
    return "info" if all(alert.problem == REMINDER for alert in alerts) else "success"


def _json_size(pending: PendingAlert) -> int:
    return len(json.dumps(pending.alert.as_fields()))


@dataclass
class PendingAlert:
    """An alert that waits to be sent to one URL."""

    alert: Alert
    language: LanguageCode
    """The language of the first channel with this URL that wants the alert."""
    receivers: dict[str, str] = field(default_factory=dict)
    """For each contact group that has a channel with this URL, the title of that channel."""
    tries: int = 0
    is_described: bool = False

    def outcomes(self, error: str | None, skipped: str) -> list[DeliveryResult]:
        """The result of the delivery, once for each contact group. The alert was sent unless a cause is given."""
        ok = error is None and not skipped
        detail = error or skipped or "sent"
        return [
            DeliveryResult(self.alert.number, group, title, ok, self.tries, detail, skipped=bool(skipped))
            for group, title in self.receivers.items()
        ]


class Attempt(NamedTuple):
    """A message that is being sent, and the alerts in it. The future's result is the error as text, or None on
    success."""

    future: asyncio.Future[str | None]
    alerts: list[PendingAlert]
    page_change: PageChange | None
    described: list[PendingAlert]


class Outbox:
    """The alerts that wait for one channel, oldest first, and the running attempt. A paging service has `pages`."""

    def __init__(self, channel: Channel, pages: Pages | None) -> None:
        self.channel = channel
        self.pages = pages
        self.url = url_of(channel)
        self.title = title_of(channel)
        self.attempt: Attempt | None = None
        self.critical_added = asyncio.Event()
        self._waiting: dict[int, PendingAlert] = {}
        """The waiting alerts by their number, oldest first."""
        self._dropped: list[PendingAlert] = []
        self._is_webhook = scheme_of(self.url or "") in ("json", "jsons")
        self._max_bytes = MAX_WEBHOOK_BYTES if self._is_webhook else math.inf
        self._channels: dict[tuple[str, Channel], None] = {}
        """The channels with this URL, each with its contact group."""
        self._failing: set[str] = set()
        """The IDs of the failures that were put in."""
        self._ended: set[str] = set()
        """The IDs of the failures that have ended since."""

    def put(self, alert: Alert, group: str, channel: Channel) -> None:
        """Adds an alert. An alert for several groups is queued only once."""
        pending = self._waiting.setdefault(alert.number, PendingAlert(alert, channel.language))
        pending.receivers.setdefault(group, title_of(channel))
        self._channels[group, channel] = None
        if alert.event in BAD:
            self._failing.add(alert.id)
        if pending.alert.is_critical:
            self.critical_added.set()
        if len(self._waiting) > 2 * MAX_WAITING:  # a search for each of thousands of alerts would take seconds
            self._drop_excess()

    def gets_end_of(self, problem: Remaining) -> bool:
        """Whether the alert about the end of a problem will be put in."""
        alerted = (channel for group, channel in self._channels if group in problem.groups)
        return any(channel.wants(problem.end, problem.severity) for channel in alerted)

    def note_change(self, alert: Alert) -> None:
        """Notes that a failure has ended, or has returned. Flapping does not end with one recovery, and an edit may be
        undone before anybody hears of it."""
        is_flapping = alert.not_sent is not None and alert.not_sent.code == "unsent_while_flapping"
        if alert.event in BAD:
            self._ended.discard(alert.id)
        elif alert.id in self._failing and alert.is_end and not (is_flapping or alert.is_withdrawal):
            self._ended.add(alert.id)

    def take_ended(self) -> list[PendingAlert]:
        """Removes and returns the failures that have ended, unless their end waits too: then they are told as past."""
        waiting = self.waiting
        untrue = self._ended.intersection(alert.id for alert in still_true(waiting) if alert.event in BAD)
        return [self._waiting.pop(alert.number) for alert in waiting if alert.id in untrue]

    def take_unheard(self) -> list[PendingAlert]:
        """Removes and returns the failures that are over before they have reached a channel for critical alerts, with
        their ends. They need nobody."""
        if any(channel.severity is not Severity.CRITICAL for _, channel in self._channels):
            return []
        waiting = self.waiting
        first = {alert.id: alert for alert in reversed(waiting)}
        over = {end.id for end in still_true(waiting) if end.is_end and first[end.id].is_first_critical}
        return [self._waiting.pop(alert.number) for alert in waiting if alert.id in over]

    def take_needless(self, remaining: Sequence[Remaining]) -> list[PendingAlert]:
        """Removes and returns the alerts of the next message, if it would change nothing at a paging service."""
        if self.pages is None or self.attempt or not self._waiting:
            return []
        batch = self.take_message()
        awaits_end = any(map(self.gets_end_of, remaining))
        change = self.pages.change_for([pending.alert for pending in batch], awaits_end=awaits_end)
        if change.opens or change.closed:
            self.put_back(batch)
            return []
        self.pages.note_sent(change)
        return batch

    def halve(self, refused: Sequence[PendingAlert]) -> None:
        """Puts back the alerts of a message that was too large. The next messages have half its size."""
        self._max_bytes = sum(map(_json_size, refused)) / 2
        self.put_back(refused)

    def put_back(self, failed: Iterable[PendingAlert]) -> None:
        """Adds alerts that could not be sent, in front of the alerts that came meanwhile."""
        self._waiting = {pending.alert.number: pending for pending in failed} | self._waiting
        self._drop_excess()

    def take_all(self) -> list[PendingAlert]:
        """Removes and returns all alerts that wait."""
        self._drop_excess()
        pending = list(self._waiting.values())
        self._waiting = {}
        return pending

    def take_message(self) -> list[PendingAlert]:
        """Removes and returns the alerts for the next message."""
        waiting = self.take_all()
        batch = waiting[:MAX_FOR_WEBHOOK] if self._is_webhook else waiting
        if self.pages:
            batch = [pending for pending in batch if self.pages.share_a_page(waiting[0].alert, pending.alert)]
        if self._max_bytes < math.inf:
            fitting = takewhile(lambda size: size <= self._max_bytes, accumulate(map(_json_size, batch)))
            batch = batch[: max(1, len(list(fitting)))]
        numbers = {pending.alert.number for pending in batch}
        self.put_back(pending for pending in waiting if pending.alert.number not in numbers)
        return batch

    def to_describe(self, batch: Sequence[PendingAlert]) -> list[PendingAlert]:
        """What the text for `batch` is about. A webhook's first part tells of all, unless it has room for one only."""
        further = self._waiting.values() if self._is_webhook and len(batch) > 1 else ()
        return [pending for pending in (*batch, *further) if not pending.is_described]

    def take_dropped(self) -> list[PendingAlert]:
        """Removes and returns the alerts that were dropped because too many waited."""
        dropped = self._dropped
        self._dropped = []
        return dropped

    @property
    def waiting(self) -> list[Alert]:
        """The alerts that wait, oldest first."""
        return [pending.alert for pending in self._waiting.values()]

    @property
    def has_critical(self) -> bool:
        """Whether a critical alert waits."""
        return any(pending.alert.is_critical for pending in self._waiting.values())

    @property
    def is_empty(self) -> bool:
        return not (self._waiting or self._dropped or self.attempt)

    def _drop_excess(self) -> None:
        excess = len(self._waiting) - MAX_WAITING
        if excess > 0:
            uncritical_first = sorted(self._waiting, key=lambda number: self._waiting[number].alert.is_critical)
            self._dropped += map(self._waiting.pop, uncritical_first[:excess])
            del self._dropped[:-MAX_WAITING]  # this list is limited too; it keeps the newest entries
