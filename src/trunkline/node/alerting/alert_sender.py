"""Passes each alert to the delivery once, with the others of its cause. After a restart, sends the alerts that were not
delivered."""

import asyncio
import time
from collections import deque
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import islice, takewhile
from typing import Protocol

from trunkline.alerts.alert import Alert, still_true
from trunkline.alerts.channels import title_of, url_of
from trunkline.alerts.ends import with_logged_outcome
from trunkline.alerts.gate import Gate
from trunkline.alerts.grouping import Grouping
from trunkline.alerts.kept import Addressed
from trunkline.alerts.node_alerts import NODE
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, ContactGroup
from trunkline.node.alerting.entries import alert_of
from trunkline.store.contract import ALERT, DELIVERY, LogEntry, Store

RESEND_WINDOW = 3600.0
"""Undelivered alerts are sent after a restart if they are not older than this many seconds."""

MAX_REMEMBERED_ALERTS = 100_000
"""The maximum number of sent alerts that are remembered, so that they are not sent twice."""

REMEMBERED_FOR = 2 * RESEND_WINDOW
"""Seconds for which they are remembered. Older ones are never read from the log again."""

HOLD_TIME = 90.0
"""Seconds for which a node keeps alerts that another node should send. That node may keep a recovery for a minute."""

MAX_HELD_ALERTS = 10_000
"""Maximum number of alerts that a node keeps for another node."""

ALL_NODES = "all"
"""Replaces the node's name in an alert about a problem that several nodes share. Only one node sends such an alert."""

MAX_SHARED_ALERTS = 1000
"""The number of such alerts among which a starting node looks for open ones."""

SHARED_PROBLEM_SPREAD = 10.0
"""Seconds within which all nodes notice a shared problem. So the alert that this node holds may be this much newer than
the alert that the former sender has already sent about the same problem."""

AlertId = tuple[float, str, str, str]
"""Identifies an alert before it has a number in the log: time, kind, key and event."""


class AlertDelivery(Protocol):
    """Delivers alerts to contact groups."""

    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        """Starts the delivery, without waiting for it."""
        ...


class AlertSender:
    """Passes each alert to the delivery once. `config` returns the newest documents.

    If there are several nodes, only the node where `is_sender()` is True sends alerts about addresses and pools. The
    other nodes keep these alerts for HOLD_TIME, so that the next sender can send what a failed sender has missed. A
    node that has sent a failure also sends its end, because the next sender may never have seen the failure.

    `last` is the time up to which this node has sent all its alerts. `console_url` is the URL of this node's
    console, if it has one. For `as_of_now`, see `Grouping`. `as_sent` completes the alerts whose messages are due.
    """

    def __init__(
        self,
        delivery: AlertDelivery,
        config: Callable[[], Config],
        is_sender: Callable[[], bool],
        console_url: str,
        gate: Gate,
        as_of_now: Callable[[Alert], Alert | None] = lambda end: end,
        on_alert: Callable[[Alert], None] = lambda alert: None,
        on_dropped: Callable[[Addressed], None] = lambda addressed: None,
        as_sent: Callable[[Sequence[Alert]], Sequence[Alert]] = lambda alerts: alerts,
    ) -> None:
        self._gate = gate
        self._as_sent = as_sent
        self._grouping = Grouping(gate, as_of_now)
        self._timer: asyncio.TimerHandle | None = None
        self._delivery = delivery
        self._config = config
        self._sent: dict[AlertId, float] = {}
        """The monotonic time at which each alert first came, oldest first."""
        self._held: deque[Addressed] = deque(maxlen=MAX_HELD_ALERTS)
        self._is_sender = is_sender
        self._console_url = console_url
        self._newest_sent = 0.0
        self.last = 0.0
        self._on_alert = on_alert
        """Called with each alert as it arises."""
        self._on_dropped = on_dropped
        """Called with each alert that a later one has made needless."""

    def send(self, alerts: Iterable[Alert]) -> None:
        """Sends alerts to their contact groups."""
        groups = self._config().contact_groups
        self._hand_over(Addressed(alert, [groups[name] for name in alert.groups if name in groups]) for alert in alerts)

    async def resend(self, store: Store, logged: Iterable[Alert], since: float) -> None:
        """Sends the `logged` alerts that an earlier process did not deliver to all channels."""
        self._hand_over(await self.undelivered(store, logged, since))

    async def undelivered(self, store: Store, logged: Iterable[Alert], since: float) -> list[Addressed]:
        """The `logged` alerts of earlier processes, each with the channels for which the log has no result."""
        groups = self._config().contact_groups
        delivered: dict[tuple[int, str], set[str]] = {}
        async for entry in _entries_since(store, DELIVERY, since):
            body = entry.body
            delivered.setdefault((body["alert"], body["group"]), set()).add(body["channel"])
        unsent = [alert for alert in logged if _id(alert) not in self._sent]
        return [Addressed(with_logged_outcome(alert), _not_reached(alert, delivered, groups)) for alert in unsent]

    def release(self, after: float) -> None:
        """Called when this node becomes the sender. Sends the kept alerts for events later than `after`, which is the
        time of the former sender's last alert."""
        since = max(after, time.time() - HOLD_TIME)
        held = list(self._held)
        self._held = deque(maxlen=MAX_HELD_ALERTS)
        self._hand_over(addressed for addressed in held if addressed.alert.at > since + _margin(addressed.alert))

    def _hand_over(self, alerts: Iterable[Addressed]) -> None:
        is_sender = cache(self._is_sender)
        now = time.monotonic()
        has_added = False
        for addressed in alerts:
            with self._gate.observers.guard("alert_groups"):
                has_added |= self._add(addressed, is_sender, now)
        self._forget_old(now)
        if has_added:
            self._deliver_due()

    def _forget_old(self, now: float) -> None:
        while self._held and self._held[0].alert.at < time.time() - HOLD_TIME:
            self._held.popleft()
        expired = sum(1 for _ in takewhile(lambda came: came < now - REMEMBERED_FOR, self._sent.values()))
        for oldest in list(islice(self._sent, max(expired, len(self._sent) - MAX_REMEMBERED_ALERTS))):
            del self._sent[oldest]

    def _add(self, addressed: Addressed, is_sender: Callable[[], bool], now: float) -> bool:
        """Keeps an alert for its message, or for another node. Returns whether a message may have become due."""
        alert = addressed.alert
        self._sent.setdefault(_id(alert), now)
        self._on_alert(alert)
        is_for_all_nodes = alert.kind != NODE or alert.key == ALL_NODES
        ends_own_message = alert.event not in BAD and self._grouping.is_failing(alert)
        if is_for_all_nodes and not (ends_own_message or is_sender()):
            self._held.append(addressed)
        elif addressed.groups:
            self._grouping.add(addressed, now)
            return True
        return self._grouping.note_unsent(alert, now)

    def _deliver_due(self) -> None:
        with self._gate.observers.guard("alert_messages"):
            self._deliver_and_set_timer()

    def _deliver_and_set_timer(self) -> None:
        """Delivers the messages that are due, and sets a timer for the next."""
        settings = self._config().settings
        console = settings.alerts.console_url or next(iter(settings.sign_in.console_urls), self._console_url)
        time_zone = settings.alerts.zone
        now = time.monotonic()
        due_alerts = self._grouping.take_due(now, settings.alerts.flapping_seconds)
        for alert, (_, groups) in zip(self._as_sent([alert for alert, _ in due_alerts]), due_alerts, strict=True):
            self._newest_sent = max(self._newest_sent, alert.at)
            with self._gate.observers.guard("alert_sending"):
                self._delivery.take(replace(alert, time_zone=time_zone, console_url=console), groups)
        for addressed in self._grouping.take_dropped():
            self._on_dropped(addressed)
        oldest_unsent = min(self._grouping.oldest_kept, self._gate.oldest_failure)
        self.last = min(self._newest_sent, oldest_unsent - SHARED_PROBLEM_SPREAD)
        if self._timer:
            self._timer.cancel()
        due = self._grouping.next_due
        self._timer = None if due is None else asyncio.get_running_loop().call_later(due - now, self._deliver_due)


def _margin(alert: Alert) -> float:
    return SHARED_PROBLEM_SPREAD if alert.key == ALL_NODES else 0.0


async def logged_alerts(store: Store, since: float) -> Sequence[Alert]:
    """The alerts that were logged after `since` (seconds since the epoch), oldest first."""
    alerts = [alert_of(entry) async for entry in _entries_since(store, ALERT, since)]
    alerts.reverse()
    return alerts


async def open_shared_alerts(store: Store) -> Sequence[Alert]:
    """The last alert about each problem that nodes share, unless that is its end."""
    entries = await store.read_log(ALERT, kind=NODE, key=ALL_NODES, limit=MAX_SHARED_ALERTS)
    return [alert for alert in still_true([alert_of(entry) for entry in reversed(entries)]) if alert.event in BAD]


def _id(alert: Alert) -> AlertId:
    return alert.at, alert.kind, alert.key, str(alert.event)


def _not_reached(
    alert: Alert, delivered: Mapping[tuple[int, str], set[str]], groups: Mapping[str, ContactGroup]
) -> list[ContactGroup]:
    """The contact groups of an alert, each reduced to the channels that have not received the alert.

    `delivered` has the titles of the channels that were reached, by alert number and group.
    """
    unreached_groups = []
    for name in alert.groups:
        group = groups.get(name)
        if group is None:
            continue
        titles = delivered.get((alert.number, group.name), ())
        reached_urls = {url_of(channel) for channel in group.channels if title_of(channel) in titles}
        channels = tuple(channel for channel in group.channels if url_of(channel) not in reached_urls)
        if channels:
            unreached_groups.append(group.model_copy(update={"channels": channels}))
    return unreached_groups


async def _entries_since(store: Store, name: str, since: float) -> AsyncIterator[LogEntry]:
    """All log entries since that time, newest first."""
    before = None
    while page := await store.read_log(name, since=since, limit=1000, before=before):
        for entry in page:
            yield entry
        before = page[-1].number
