"""Passes each alert to the delivery once. After a restart, sends those that were not delivered."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Protocol

from trunkline.alerts.channels import title_of, url_of
from trunkline.alerts.compose import NODE
from trunkline.alerts.text import Alert
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.node.event_entries import alert_of
from trunkline.store.contract import ALERT, DELIVERY, LogEntry, Store

RESEND_WINDOW = 3600.0
"""Undelivered alerts are sent after a restart if they are not older than this many seconds."""

MAX_REMEMBERED = 100_000
"""Maximum number of remembered alerts that were already sent."""

HELD = 60.0
"""Seconds for which a node keeps alerts that another node should send."""

MAX_HELD = 10_000
"""Maximum number of these alerts."""

ALL_NODES = "all"
"""Replaces the name of the node in alerts about a problem of several nodes. One of them sends it."""

NOTICED_WITHIN = 10.0
"""Seconds within which all nodes notice such a problem: the former sender may have sent its alert earlier."""

AlertId = tuple[float, str, str, str]
"""Identifies an alert before it has a number in the log: time, kind, key and event."""


class AlertDelivery(Protocol):
    """Delivers alerts to contact groups."""

    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        """Starts the delivery, without waiting for it."""
        ...


class AlertSender:
    """Passes each alert to the delivery once. `config` returns the newest documents.

    If there are several nodes, only the one where `is_sender()` is True sends alerts about addresses and pools. The
    others keep them for HELD seconds. If the sender fails, the next one sends what is missing. `last` is the time of
    the last event that this node sent an alert for. `console_url` is that of this node's console, if it has one.
    """

    def __init__(self, delivery: AlertDelivery, config: Callable[[], Config]) -> None:
        self._delivery = delivery
        self._config = config
        self._sent: dict[AlertId, None] = {}
        self._held: deque[tuple[Alert, Sequence[ContactGroup]]] = deque(maxlen=MAX_HELD)
        self.is_sender: Callable[[], bool] = lambda: True
        self.last = 0.0
        self.console_url = ""

    def send(self, alerts: Iterable[Alert]) -> None:
        """Sends alerts to their contact groups."""
        groups = self._config().contact_groups
        for alert in alerts:
            self._hand_over(alert, [groups[name] for name in alert.groups if name in groups])

    async def resend(self, store: Store, logged: Iterable[Alert], since: float) -> None:
        """Sends those of the `logged_alerts` that an earlier process did not deliver to all channels."""
        groups = self._config().contact_groups
        delivered: dict[tuple[int, str], set[str]] = {}
        async for body in (entry.body async for entry in _all(store, DELIVERY, since)):
            delivered.setdefault((body["alert"], body["group"]), set()).add(body["channel"])
        for alert in logged:
            if _id(alert) not in self._sent:
                self._hand_over(alert, _not_reached(alert, delivered, groups))

    def release(self, after: float) -> None:
        """Called when this node becomes the sender. Sends the kept alerts for events later than `after`, the last event
        that the former sender sent an alert for."""
        since = max(after, time.time() - HELD)
        held = list(self._held)
        self._held = deque(maxlen=MAX_HELD)
        for alert, groups in held:
            if alert.at > since + (NOTICED_WITHIN if alert.key == ALL_NODES else 0.0):
                self._hand_over(alert, groups)

    def _hand_over(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        self._sent[_id(alert)] = None
        if len(self._sent) > MAX_REMEMBERED:
            del self._sent[next(iter(self._sent))]
        if (alert.kind != NODE or alert.key == ALL_NODES) and not self.is_sender():
            self._held.append((alert, groups))
        elif groups:
            self.last = max(self.last, alert.at)
            settings = self._config().settings.alerts
            console = settings.console_url or self.console_url
            self._delivery.take(replace(alert.in_zone(settings.zone), console_url=console), groups)


async def logged_alerts(store: Store, since: float) -> Sequence[Alert]:
    """Oldest first."""
    return [alert_of(entry) async for entry in _all(store, ALERT, since)][::-1]


def _id(alert: Alert) -> AlertId:
    return alert.at, alert.kind, alert.key, str(alert.event)


def _not_reached(
    alert: Alert, delivered: Mapping[tuple[int, str], set[str]], groups: Mapping[str, ContactGroup]
) -> list[ContactGroup]:
    """The groups of an alert, with only the channels that it was not delivered to.

    `delivered` has the titles of the other channels, by alert number and group.
    """
    found = []
    for group in (groups[name] for name in alert.groups if name in groups):
        titles = delivered.get((alert.number, group.name), ())
        reached = {url_of(one) for one in group.channels if title_of(one) in titles}
        if channels := tuple(one for one in group.channels if url_of(one) not in reached):
            found.append(group.model_copy(update={"channels": channels}))
    return found


async def _all(store: Store, name: str, since: float) -> AsyncIterator[LogEntry]:
    """All log entries since that time, newest first."""
    before = None
    while found := await store.read_log(name, since=since, limit=1000, before=before):
        for entry in found:
            yield entry
        before = found[-1].number
