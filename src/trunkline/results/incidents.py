"""Past and present incidents, and the availability of a name, as the API returns them.

All times are in seconds since the epoch.
"""

import math
from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.durations import rounded_duration
from trunkline.reasons.reason import Reason

Level = Literal["down", "failing", "failover"]

LEVELS: tuple[Level, ...] = ("down", "failing", "failover")
"""From the worst to the mildest."""

MAX_SHOWN_CAUSES = 5

CauseKind = Literal["server", "ip", "carrier", "site", "revision", "configuration"]


@dataclass(frozen=True)
class Bounds:
    """A time or a number that the node cannot know exactly. It is between `low` and `high`."""

    low: float
    high: float


def length_of(seconds: Bounds) -> Reason:
    """Such as "up to 3 min". Texts give only the upper bound, rounded up."""
    most = rounded_duration(seconds.high, math.ceil)
    return Reason("length_up_to", most=most) if seconds.high else most


def at_least(seconds: float) -> Reason:
    """A length without an upper bound."""
    least = rounded_duration(seconds, math.floor)
    return Reason("length_at_least", least=least) if seconds >= 1 else Reason("length_unknown")


@dataclass(frozen=True)
class Period:
    """A time in which users had no service. `ended` is null while it lasts. `level` says why:

    down      the name had no working server for them
    failing   answers kept a failing server, because of the brake, an operator, or a check that passes
    failover  they got a failing server until the answer had changed, and had expired from caches

    `is_partial` says that it concerned only some of the users on the line, or some of the servers in their answers.
    `is_unproven` says that checks have failed, but with a response that proves nothing about these users.
    """

    level: Level
    is_partial: bool
    began: Bounds
    ended: Bounds | None
    is_unproven: bool = False


@dataclass(frozen=True)
class Timeline:
    """For how many seconds the users on a line had no service, and the last of these periods.

    The line "any" stands for all users, and "default" for those on no other line. With `regions`, only the users in
    that summary are meant, which all timelines with the same periods share. If it `is_estimate`, only some checks
    have failed, and `seconds.high` is no bound.
    """

    line: str
    seconds: Bounds
    periods: tuple[Period, ...]
    regions: Reason | None = None
    is_estimate: bool = False


@dataclass(frozen=True)
class Cause:
    """An address, a pool or an access domain that has failed. `beside` names a few that were out of service already.

    With a `title`, it stands for `count` addresses of one server. `beside_titles` has the machines of `beside`.
    """

    kind: str
    name: str
    because: str
    reason: Reason
    beside: tuple[str, ...] = ()
    title: Reason | None = None
    count: int = 1
    beside_titles: tuple[str, ...] = ()

    @property
    def shown_beside(self) -> tuple[str, ...]:
        """Those that were out of service already, as people read them."""
        return self.beside_titles or self.beside


@dataclass(frozen=True)
class ReportGap:
    """A period without reports from a location. An empty `location` is this node, which was not running."""

    location: str
    since: float
    until: float | None


@dataclass(frozen=True)
class LoggedIncident:
    """Failures that began together or kept recurring, and what they meant for users.

    `id`              the time of the detection in UTC; other nodes find their own record of the incident by it
    `level`           the worst level of its periods
    `failures`        how often the same cause has failed
    `began`           `high` is the first failed check
    `answer_changed`  when users were first given another answer; null if they never were
    `caches_expired`  when the last answer with a failing server expires; null while the node still gives one
    `ended`           when the last cause was repaired; null while one lasts
    `down_seconds`    how long names certainly had no working server, from the first failed check to the recovery
    `gaps`            the periods without reports within the incident
    `typed_names`     what users type for each of `names`
    `lines`           whose users were hurt
    `down_lines`      whose users have no working server now
    `present_level`   null once it has ended
    `cause`           what the failures share: a server, an IP address, a carrier's view, a site, or a revision
    `revision`        the one that changed a failed object just before
    `failed_percent`  the share of failed checks, if only some have failed
    `partial_reason`  why upper bounds and lines are estimates: only some checks failed, or they prove nothing
    `planned_seconds` how much of the time without service was within a silence of all its names
    `clock_step`      the seconds by which the node's clock was set meanwhile; all times follow the new clock

    `names` has the checked and the busiest few of `name_count`, and `causes` the first few of `cause_count`. If their
    servers have other names or several addresses, `server_causes` has the same with one cause for each server.
    """

    id: str
    level: Level
    summary: str
    summary_reason: Reason
    names: tuple[str, ...]
    name_count: int
    causes: tuple[Cause, ...]
    cause_count: int
    failures: int
    began: Bounds
    detected: float
    answer_changed: float | None
    caches_expired: float | None
    ended: Bounds | None
    down_seconds: float
    timelines: tuple[Timeline, ...]
    gaps: tuple[ReportGap, ...]
    typed_names: tuple[str, ...] = ()
    lines: tuple[str, ...] = ()
    down_lines: tuple[str, ...] = ()
    present_level: Level | None = None
    cause_kind: CauseKind | None = None
    cause: str = ""
    cause_reason: Reason | None = None
    revision: int | None = None
    failed_percent: int | None = None
    clock_step: float = 0.0
    server_causes: tuple[Cause, ...] = ()
    partial_reason: Reason | None = None
    planned_seconds: float = 0.0

    def length_on(self, timeline: Timeline) -> Reason:
        """The time without service on one of its lines, with the bounds that hold."""
        return length_of(timeline.seconds) if self.has_bound_on(timeline) else at_least(timeline.seconds.low)

    def has_bound_on(self, timeline: Timeline) -> bool:
        """Whether the upper bound on one of its lines is more than an estimate."""
        has_other_lines = any(other.is_estimate for other in self.timelines) and not timeline.is_estimate
        return has_other_lines or not self.partial_reason

    @property
    def shown_causes(self) -> tuple[Cause, ...]:
        """The first causes, with one for each server."""
        return (self.server_causes or self.causes)[:MAX_SHOWN_CAUSES]

    @property
    def further_causes(self) -> int:
        """The number of objects that `shown_causes` leaves out."""
        return self.cause_count - sum(cause.count for cause in self.shown_causes)


@dataclass(frozen=True)
class LineAvailability:
    """For how many seconds the users on a line had no service, and the percentage of the time in which they had.

    In `unknown_seconds` the node had no evidence about them. `percent.low` does not count that time as available.
    `interrupted` and `unknown` have the last of these times, each from `low` to `high`.
    """

    line: str
    seconds: Bounds
    percent: Bounds
    unknown_seconds: float = 0.0
    interrupted: tuple[Bounds, ...] = ()
    unknown: tuple[Bounds, ...] = ()


@dataclass(frozen=True)
class NameAvailability:
    """The availability of a name in a period. By default that is the last 30 days, or since the node's record began.

    `unknown_seconds` is how long this node was not running meanwhile. Incidents of that time are missing.
    `disabled_seconds` do not count. If they are the whole period, the percentages say nothing.
    `planned_seconds` without service were within a silence of the name. The other figures count them as available.
    """

    name: str
    since: float
    until: float
    unknown_seconds: float
    incidents: int
    lines: tuple[LineAvailability, ...]
    disabled_seconds: float = 0.0
    planned_seconds: float = 0.0

    @property
    def was_enabled(self) -> bool:
        return not self.disabled_seconds or self.disabled_seconds < self.until - self.since


@dataclass(frozen=True)
class RecordExtent:
    """Since when a node has recorded incidents, and the nodes that were members before, which may have earlier ones."""

    since: float
    older_nodes: tuple[str, ...]
