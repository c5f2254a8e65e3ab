"""Finds the addresses that are dead, while the last message has said less: that they are flapping, unsteady, down for
some lines, or respond with an error.

No event need report that: such a server is unavailable before its death and after it. So the present status is
compared with what was told. Times are in seconds since the epoch.
"""

import math
from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, replace
from enum import IntEnum

from trunkline.alerts.alert import Alert
from trunkline.documents.contact_group import Event
from trunkline.health.events import StatusChange, StatusRecord, SubjectKey
from trunkline.health.outlook import is_response
from trunkline.health.status import Health, Status
from trunkline.health.tally import RECOVERING

STAYS_DOWN = 45.0
"""Seconds for which a flapping server must be down until that is told. A restart is over sooner."""

GATHERING = 10.0
"""Seconds for which a death waits for others, such as those of the other addresses of its server."""

_STILL_ALIVE = frozenset({"unsteady", *RECOVERING})
"""The codes of the reasons for which a server is out although it passes checks."""


class Dead(IntEnum):
    """Where an address passes no checks."""

    NOWHERE = 0
    ON_SOME_LINES = 1
    BUT_RESPONDS = 2
    """Everywhere, but with a response. Its users may still get pages."""
    EVERYWHERE = 3


def where_dead(status: Status | StatusRecord) -> Dead:
    if status.lines:
        return Dead.ON_SOME_LINES if any(where_dead(on_line) for _, on_line in status.lines) else Dead.NOWHERE
    if status.health is not Health.EXCEPTIONAL or not status.reason.codes.isdisjoint(_STILL_ALIVE):
        return Dead.NOWHERE
    return Dead.BUT_RESPONDS if status.responding or is_response(status.reason) else Dead.EVERYWHERE


def with_status(change: StatusChange, present: Status) -> StatusChange:
    """A change that has waited, with what the checks show now."""
    status = replace(change.status, health=present.health, available=present.available)
    return replace(
        change, status=replace(status, reason=present.reason, lines=present.lines, responding=present.responding)
    )


@dataclass(slots=True)
class _Watch:
    change: StatusChange
    """The last change of the address."""
    told: Dead
    is_flapping: bool
    due: float = math.inf
    compared: Status | None = None
    """The status from which `due` follows."""

    def compare(self, present: Status | None, now: float) -> None:
        """Begins or ends the wait. A clock that is set back must not prolong it."""
        if present is self.compared and self.due == math.inf:
            return
        self.compared = present
        if present is None or where_dead(present) <= self.told:
            self.due = math.inf
        elif self.is_flapping:
            restart_over = min(self.change.status.at, now) + STAYS_DOWN
            self.due = min(self.due, max(restart_over, now + GATHERING))
        else:
            self.due = min(self.due, now + GATHERING)


class Deaths:
    """Watches each address from its first alert until contacts know that it is dead, or that it is well."""

    def __init__(self) -> None:
        self.watched: dict[SubjectKey, _Watch] = {}

    @property
    def next_due(self) -> float:
        """When `take_due` must be called; infinite if nothing waits."""
        return min((watch.due for watch in self.watched.values()), default=math.inf)

    def note_sent(self, change: StatusChange, *, is_flapping: bool) -> bool:
        """Returns whether the alert is the first to say that an address with a known failure is dead."""
        former = self.watched.get(change.subject)
        told = Dead.NOWHERE if is_flapping and not change.stays_down else where_dead(change.status)
        self._watch(change, told, is_flapping)
        return former is not None and told > max(former.told, Dead.ON_SOME_LINES)

    def note_flap(self, change: StatusChange) -> None:
        """Takes a change that is not sent because its subject is flapping."""
        if former := self.watched.get(change.subject):
            self._watch(change, former.told, is_flapping=True)

    def restore(self, change: StatusChange, logged: Iterable[Alert], *, is_flapping: bool) -> None:
        """Takes the last status that an earlier process has recorded, and its recent alerts about that subject."""
        told = where_dead(change.status)
        sent = [alert.reasons for alert in logged if alert.reasons and not alert.not_sent]
        if sent and ("flapping" in sent[-1].title.codes or not sent[-1].body.codes.isdisjoint(_STILL_ALIVE)):
            told = Dead.NOWHERE
        self._watch(change, told, is_flapping)

    def _watch(self, change: StatusChange, told: Dead, is_flapping: bool) -> None:
        kind, _ = change.subject
        is_failing = change.status.health in (Health.EXCEPTIONAL, Health.OK_ALERT)
        if kind == "address" and told < Dead.EVERYWHERE and (is_failing or is_flapping):
            self.watched[change.subject] = _Watch(change, told, is_flapping)
        else:
            self.watched.pop(change.subject, None)

    def compare(self, statuses: Mapping[str, Status], changing: Container[SubjectKey], now: float) -> None:
        """Looks for deaths. The subjects that are `changing` get an alert anyway."""
        for subject, watch in self.watched.items():
            _, name = subject
            watch.compare(None if subject in changing else statuses.get(name), now)

    def take_due(self, now: float) -> list[StatusChange]:
        """The deaths to tell now. One that is due takes along those that would soon follow."""
        if now < self.next_due:
            return []
        deaths = []
        for subject, watch in list(self.watched.items()):
            if watch.compared and watch.due <= now + GATHERING:
                del self.watched[subject]
                last = watch.change.status
                death = StatusChange(Event.ADDR_ALERT, subject, replace(last, at=now), last, stays_down=True)
                deaths.append(with_status(death, watch.compared))
        return deaths
