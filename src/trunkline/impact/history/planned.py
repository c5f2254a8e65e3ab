"""Separates the time in which a name was silenced from its other time without service."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import ceil, inf

from trunkline.impact.history.failures import Interruption
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.timelines import Span, seconds_without_service
from trunkline.reasons.durations import rounded_duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import Bounds, LoggedIncident

Silences = Mapping[str, Sequence[Span]]
"""By name, oldest first. One that lasts has the end `inf`."""


def unplanned(periods: Iterable[Interruption], silences: Sequence[Span]) -> list[Interruption]:
    """The parts outside the silences. The uncertainty of a beginning or an end within a silence is planned too."""
    parts = list(periods)
    for silence in silences:
        parts = [*_outside(period, *silence) for period in parts]
    return parts


def _outside(period: Interruption, since: float, until: float) -> Iterator[Interruption]:
    cleared = period.cleared or inf
    if cleared < since or until < period.began.high:
        yield period
        return
    if period.began.high < since:
        yield replace(period, cleared=since, ended=Bounds(since, since))
    if until < cleared:
        yield period.not_before(until)


def planned_seconds(periods: Sequence[Interruption], others: Sequence[Interruption], span: Span, now: float) -> float:
    """By how much these periods are longer than the `others` among them, at most."""
    total, rest = (seconds_without_service(some, *span, now).high for some in (periods, others))
    return max(0.0, total - rest)


def with_planned_time(logged: LoggedIncident, incident: Incident, silences: Silences, now: float) -> LoggedIncident:
    """A time is planned if all names without service were silenced."""
    if incident.names.isdisjoint(silences):
        return logged
    others = []
    for period in incident.interruptions:
        for of_name in {tuple(silences.get(name, ())) for name in period.names}:
            others += unplanned([period], of_name)
    seconds = planned_seconds(incident.interruptions, others, (0.0, inf), now)
    if not seconds:
        return logged
    summary = Reason("incident_planned", summary=logged.summary_reason)
    if others:
        length = rounded_duration(seconds, ceil)
        summary = Reason("incident_partly_planned", summary=logged.summary_reason, length=length)
    return replace(logged, summary=str(summary), summary_reason=summary, planned_seconds=seconds)
