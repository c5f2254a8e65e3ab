"""Planned maintenance of an address, once or repeated. Each occurrence becomes an override that drains the address."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from itertools import count
from typing import Annotated, ClassVar, Literal, NamedTuple, Self
from zoneinfo import ZoneInfo

from pydantic import AwareDatetime, Field, StringConstraints, model_validator

from trunkline.documents.document import Document, Name
from trunkline.documents.drains.drain_tags import SITE_MAINTENANCE_TAG, given_tag
from trunkline.documents.pool import Drain, Override
from trunkline.documents.reading.text_length import REASON, SHORT_TEXT
from trunkline.documents.values.time_zones import find_time_zone
from trunkline.reasons.reason import Reason
from trunkline.reasons.times import within_calendar

Repeat = Literal["daily", "weekly"]

PERIODS = {"daily": timedelta(days=1), "weekly": timedelta(weeks=1)}

MIN_SECONDS_APART = 12 * 3600
"""Two starts that are closer together than this count as the same occurrence. Nodes with different time zone data may
compute starts that differ by an hour, and must not run the occurrence twice."""


class Occurrence(NamedTuple):
    """One period of maintenance, in seconds since the epoch."""

    starts: float
    ends: float


class Maintenance(Document):
    """Planned work on the address of the same name. At its start, an override drains the address until its end. It is
    then deleted, unless it repeats."""

    kind: ClassVar[str] = "maintenance"

    name: Name = Field(description="the address's name")
    reason: Annotated[str, StringConstraints(min_length=1), REASON] = Field(
        description="the reason of the drain; at most 4,000 characters"
    )
    starts: AwareDatetime = Field(description="with its time zone, such as 2030-03-01T02:00:00+08:00")
    ends: AwareDatetime = Field(description="with its time zone, such as 2030-03-01T04:00:00+08:00")
    repeat: Repeat | None = Field(
        None,
        description="it starts again at the same time of day in time_zone, and lasts equally long; default: only once",
    )
    time_zone: Annotated[str, StringConstraints(max_length=64)] = Field(
        "", description="needed with repeat: an IANA name, such as Europe/Berlin or UTC"
    )
    next_start: AwareDatetime | None = Field(
        None, description="with repeat: the start of the next occurrence; set by the node"
    )
    alert: bool = Field(False, description="as in an override")
    for_site: bool = Field(False, description="as in an override; its drain has the tag site-maintenance")
    harm_confirmed: bool = Field(
        False,
        description="true: the address leaves the answers even if no other server works; set by `drain --at` and the "
        "console when that harm is confirmed",
    )
    by: Annotated[str, SHORT_TEXT] = Field(
        "", description="the author, always set from the token; at most 500 characters"
    )

    @model_validator(mode="after")
    def _has_valid_schedule(self) -> Self:
        if self.duration <= 0:
            raise ValueError(Reason("ends_before_start"))
        if self.repeat and not self.time_zone:
            raise ValueError(Reason("repeat_needs_time_zone"))
        if self.repeat and self.duration >= PERIODS[self.repeat].total_seconds():
            raise ValueError(Reason("longer_than_period"))
        if not self.repeat and (self.time_zone or self.next_start):
            raise ValueError(Reason("needs_repeat"))
        return self

    @property
    def duration(self) -> float:
        """The seconds that each occurrence lasts."""
        return self.ends.timestamp() - self.starts.timestamp()

    @property
    def schedule(self) -> tuple[float, float, Repeat | None, str]:
        """The values that determine all occurrences."""
        return self.starts.timestamp(), self.duration, self.repeat, self.time_zone

    @property
    def drain_tag(self) -> str | None:
        """The tag of its drains."""
        return SITE_MAINTENANCE_TAG if self.for_site else None

    @property
    def zone(self) -> ZoneInfo | None:
        """The time zone; None if it is not set, or unknown on this machine."""
        return find_time_zone(self.time_zone)

    @property
    def upcoming(self) -> Occurrence:
        """The first occurrence that has neither begun nor been skipped. It is in the past if no node was running."""
        return self._occurrence_at((self.next_start or self.starts).timestamp())

    def occurrences(self, now: float) -> Iterator[Occurrence]:
        """The occurrences from `upcoming` on that are not over at `now`, in order."""
        upcoming = self.upcoming
        if upcoming.ends > now:
            yield upcoming
        for starts in self._repeated_starts(after=max(upcoming.starts + MIN_SECONDS_APART, now - self.duration)):
            yield self._occurrence_at(starts)

    def after(self, now: float) -> Self | None:
        """The maintenance without the occurrences that start up to `now`; None if no occurrence is left."""
        for occurrence in self.occurrences(now):
            if occurrence.starts > now:
                return self.starting_with(occurrence)
        return None

    def starting_with(self, occurrence: Occurrence) -> Self:
        """The maintenance with this occurrence as the next one."""
        if not self.repeat:
            return self
        return self.model_copy(update={"next_start": datetime.fromtimestamp(occurrence.starts, UTC)})

    def drain(self, existing: Override | None, now: float, *, with_last_resort: bool = True) -> Override | None:
        """The override that drains the address from now until the present occurrence ends.

        Returns None if no occurrence is due. Also returns None if the `existing` override keeps the address out for
        at least as long, because the end of the maintenance must not bring back a server that is out for another
        reason. Drains with other tags do not count, because they may end early: they continue beside this one.

        `with_last_resort` is false while a node could not read that field.
        """
        occurrence = next(self.occurrences(now), None)
        if occurrence is None or occurrence.starts > now:
            return None
        ends = occurrence.ends
        replaced = existing.drain_with(self.drain_tag) if existing else None
        if replaced and replaced.ends >= ends:
            return None
        drain = Override(
            name=self.name, state="drain", reason=self.reason, by=self.by, since=now, expires=ends, alert=self.alert
        )
        last_resort = not self.harm_confirmed if with_last_resort else None
        drain = drain.model_copy(update={"tag": self.drain_tag, "for_site": self.for_site, "last_resort": last_resort})
        return drain.beside(existing, now)

    def has_started(self, override: Override) -> bool:
        """Whether the override has the drain of an occurrence of this series."""
        return override.state == "drain" and any(map(self.is_cause_of, override.drains))

    def is_cause_of(self, drain: Drain) -> bool:
        """Whether the drain is that of an occurrence of this series."""
        has_same_tag = given_tag(drain.tag) == self.drain_tag
        return bool(self.repeat and has_same_tag and drain.expires and drain.reason == self.reason)

    def _occurrence_at(self, starts: float) -> Occurrence:
        return Occurrence(within_calendar(starts), within_calendar(starts + self.duration))

    def _repeated_starts(self, after: float) -> Iterator[float]:
        """The starts of a series that are later than `after`. Each is counted from the first start, so that a change
        of the clocks affects only its own day.

        If the clocks skip the time of a start, the start moves forward with them, for example from 02:30 to 03:30. If
        the time occurs twice, the earlier moment is used. A machine that lacks the time zone keeps the UTC offset of
        the first start.
        """
        if not self.repeat:
            return
        period = PERIODS[self.repeat]
        periods_passed = int((after - self.starts.timestamp()) // period.total_seconds())
        try:
            first_start = self.starts.astimezone(self.zone or self.starts.tzinfo)
            for number in count(max(periods_passed - 1, 1)):
                starts = (first_start + number * period).timestamp()  # the sum keeps the time on the wall clock
                if starts > after:
                    yield starts
        except OverflowError:  # the calendar ends with the year 9999
            return
