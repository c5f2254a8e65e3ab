"""An alert, and the ways in which its message can fail."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from datetime import UTC
from typing import NamedTuple, Self
from zoneinfo import ZoneInfo

from trunkline.alerts.language import alert_language
from trunkline.alerts.servers import (
    ServerPart,
)
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.health.events import MAX_LISTED_NAMES, AlertReasons, StatusChange
from trunkline.reasons.reason import Language, Reason
from trunkline.results.incidents import LoggedIncident
from trunkline.runtime.logs import log

REMINDER = "reminder"
"""In place of a node's problem: the weekly reminder."""

_WITHOUT_RECOVERY = frozenset(
    {"up_unchecked", "used_unchecked", "alert_moved", "passes_with_fault", "fault_closed", "notice_came_true"}
)


class AffectedUsers(NamedTuple):
    """The incident that an alert belongs to: its ID, first names, lines, and the time of its first failed check."""

    incident: str
    names: Sequence[str]
    lines: Sequence[str]
    start: float

    @classmethod
    def of(cls, incident: LoggedIncident) -> Self:
        """The users of this incident."""
        lines = [timeline.line for timeline in incident.timelines]
        return cls(incident.id, list(incident.names), lines, incident.began.high)


class IncidentTitle(NamedTuple):
    """For the title of a message about several servers: what it means for users, and what the failures share.

    If the incident also concerns others than the `readers` of the alert, that is left out here, and is in `whole`.
    If the servers are at sites, `site` is the whole title.
    """

    id: str
    headline: Reason | None = None
    cause: Reason | None = None
    readers: frozenset[Hashable] = frozenset()
    whole: IncidentTitle | None = None
    site: Reason | None = None


@dataclass(frozen=True, slots=True)
class Alert:
    """A change of status or a problem of a node, to be sent to contact groups."""

    number: int
    """The alert's number in the alert log."""
    at: float
    """Seconds since the epoch."""
    event: Event
    kind: str
    """The kind of what has changed, such as `pool`."""
    key: str
    """The name of what has changed."""
    title: str
    body: str
    groups: tuple[str, ...]
    """The names of the contact groups that get the alert."""
    reasons: AlertReasons | None = None
    """Title and body as data, for translation. None if the log entry has only texts."""
    severity: Severity = Severity.WARNING
    """Warning or critical. The alert about a recovery has the severity of the failure."""
    not_sent: Reason | None = None
    """Why the alert is only logged; None if it is sent."""
    caused_by_addresses: tuple[str, ...] = ()
    """For the alert of a pool: the addresses that caused the pool's change. Each has its own alert at the same time."""
    is_flapping: bool = False
    """Whether the subject is flapping. Another alert is then sent when its status is stable."""
    is_death: bool = False
    """Whether the subject is dead, and earlier alerts have said less. It is not logged."""
    is_first_critical: bool = False
    """Whether no critical alert about this address or pool was open before. It is not logged."""
    problem: str = ""
    """For the alert of a node: which of its problems has begun or ended."""
    users: AffectedUsers | None = None
    """None if no user is known to be affected."""
    incident: IncidentTitle | None = None
    """The incident of a server or pool, also if it has hurt no user. It is not logged."""
    about_incident: tuple[Reason, ...] = ()
    """The sentences of the body that concern the whole incident. A message has them once. They are not logged apart."""
    parts: tuple[ServerPart, ...] = ()
    """For an address whose server has others: what it adds to the server's paragraph. It is not logged."""
    change: StatusChange | None = None
    """What has happened to an address or a pool; None for a withdrawal. It is not logged."""
    endpoints: frozenset[str] = frozenset()
    """The endpoint of an address, or those of the failing addresses of a pool. An end that waits for its message has
    those of its failure. They are not logged."""
    pools: Sequence[str] = ()
    access_domains: Sequence[str] = ()
    """The first pools and access domains that it concerns. They are not logged."""
    result: Reason | None = None
    """What the failed checks or requests have got, for the title. It is not logged."""
    cause: int = 0
    """Alerts with the same number share their messages; see `grouping`. It is not logged."""
    delay: float = 0.0
    """The seconds for which a node problem had lasted at the time `at`. It is not logged."""
    console_url: str = ""
    """The URL of the console, for the link at the end of a message; empty if there is no link."""
    time_zone: ZoneInfo | None = None
    """The time zone of the times in the message; None is the node's time zone."""

    @classmethod
    def of(
        cls,
        number: int,
        at: float,
        event: Event,
        kind: str,
        key: str,
        reasons: AlertReasons,
        groups: tuple[str, ...],
        severity: Severity,
    ) -> Self:
        """An alert whose title and body are rendered from these reasons."""
        english = alert_language("en", UTC)
        title = english(reasons.title)
        body = english(reasons.body)
        return cls(number, at, event, kind, key, title, body, groups, reasons, severity)

    def saying(self, reasons: AlertReasons) -> Self:
        """The alert with another title and body."""
        return replace(self, reasons=reasons).written_in(alert_language("en", UTC))

    @property
    def follows_edit(self) -> bool:
        """See `StatusChange`."""
        return self.change is not None and self.change.follows_edit

    @property
    def continues_failure(self) -> bool:
        """Whether an address or a pool has failed before this alert, so that an earlier one may have told of it."""
        before = self.change.before if self.change else None
        if before is None or self.event not in BAD:
            return False
        return self.is_death or not before.available or bool(before.lines)

    @property
    def is_critical(self) -> bool:
        """Whether the alert reports a critical problem. A recovery is not urgent, although it has the severity of its
        failure."""
        return self.event in BAD and self.severity is Severity.CRITICAL

    @property
    def is_end(self) -> bool:
        """Whether the failure is over. It is not if a server is up again for only some lines."""
        is_partial = self.reasons is not None and "still_fails_for" in self.reasons.title.codes
        return self.event not in BAD and not is_partial

    @property
    def is_withdrawal(self) -> bool:
        """Whether the alert ends a failure because its subject is disabled or deleted."""
        return self.reasons is not None and self.reasons.title.code in ("alert_disabled", "alert_deleted")

    @property
    def is_unchecked(self) -> bool:
        """Whether the alert ends a failure, although no check has seen a recovery."""
        codes = self.reasons.title.codes if self.reasons and self.event not in BAD else ()
        return self.is_withdrawal or not _WITHOUT_RECOVERY.isdisjoint(codes)

    @property
    def is_warning(self) -> bool:
        """Whether it is bad news: a failure, or the end of a notice that has come true."""
        return self.event in BAD or (self.reasons is not None and self.reasons.title.code == "notice_came_true")

    @property
    def id(self) -> str:
        """A failure and its end have the same ID."""
        return "/".join(filter(None, (self.kind, self.key, self.problem)))

    @property
    def incident_id(self) -> str:
        """Empty for a node problem, and for a server that no name uses."""
        if self.incident:
            return self.incident.id
        return self.users.incident if self.users else ""

    def as_fields(self) -> dict[str, object]:
        """The alert for programs."""
        users = self.users._asdict() if self.users else {"incident": None, "names": [], "lines": [], "start": None}
        return {
            "id": self.id,
            "state": "failing" if self.event in BAD else "resolved",
            "event": str(self.event),
            "severity": str(self.severity),
            "kind": self.kind,
            "key": self.key,
            "at": self.at,
            **users,
            "endpoints": sorted(self.endpoints)[:MAX_LISTED_NAMES],
            "pools": list(self.pools),
            "access_domains": list(self.access_domains),
        }

    def written_in(self, language: Language) -> Self:
        """The alert with title and body in that language. An alert stays in English if it has no `reasons`, or if
        they cannot be translated."""
        if self.reasons is None:
            return self
        try:
            return replace(self, title=language(self.reasons.title), body=language(self.reasons.body))
        except Exception as error:  # otherwise all alerts of the same message would be lost
            log.error(f"internal error: the alert `{self.title}` cannot be translated", exc_info=error)
            return self


class Remaining(NamedTuple):
    """A failure that lasts for the names of a recovery. The alert about its own `end` will go to these `groups`."""

    end: Event
    severity: Severity
    groups: frozenset[str]


class PartialError(str):
    """Why a message was not sent to everyone. Another attempt repeats it to those who have it."""

    __slots__ = ()


class FinalError(PartialError):
    """A `PartialError` that another attempt would not cure."""

    __slots__ = ()


class TooLargeError(str):
    """A web server has refused a message because of its size."""

    __slots__ = ()


def still_true(alerts: Sequence[Alert]) -> list[Alert]:
    """The last alert about each subject, in their order."""
    last_by_id = {alert.id: alert for alert in alerts}
    return [alert for alert in alerts if last_by_id[alert.id] is alert]
