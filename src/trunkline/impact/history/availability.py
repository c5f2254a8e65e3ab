"""The share of the time in which the users of a name had service, for each line."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from trunkline.documents.regions import (
    subregions,
)
from trunkline.health.by_line import category_of
from trunkline.impact.history.failures import Interruption
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.planned import planned_seconds, unplanned
from trunkline.impact.history.timelines import (
    Span,
    common_spans,
    possible_spans,
    seconds_without_service,
    total_length,
    within,
)
from trunkline.impact.problems.effects import ANY
from trunkline.lines.catalogue import DEFAULT, ancestors
from trunkline.results.incidents import Bounds, LineAvailability, NameAvailability

WINDOW = 30 * 86_400.0
"""Seconds over which availability is given by default."""

MAX_SPANS = 500
"""The number of interrupted and of unknown times that are listed for a line."""


class UnknownTime(NamedTuple):
    """A time without evidence about the users on a line, or on `any` line."""

    line: str
    since: float
    until: float | None


class _Window(NamedTuple):
    since: float
    until: float
    now: float
    disabled: Sequence[Span]


def availability_of(
    name: str,
    lines: Iterable[str],
    incidents: Iterable[Incident],
    unknown: Iterable[UnknownTime],
    period: Span,
    now: float,
    watched: Iterable[str] = (),
    disabled: Iterable[Span] = (),
    silences: Sequence[Span] = (),
) -> NameAvailability:
    """The availability in a period: for the `lines` of the name, the `watched` ones, and all others whose users had no
    service or may have had none. The times in which the name was `disabled` do not count, and those
    within `silences` are planned."""
    since, until = period
    interruptions: list[Interruption] = []
    with_planned: list[Interruption] = []
    incident_count = 0
    for incident in incidents:
        of_name = (part for part in incident.interruptions if name in part.names and part.began.low <= until)
        recent = [part for part in of_name if not part.ended or part.ended.high > since]
        with_planned += recent
        recent = unplanned(recent, silences)
        interruptions += recent
        incident_count += bool(recent)
    planned = planned_seconds(with_planned, interruptions, period, now)
    unknown = [time for time in unknown if time.since < until and since < (time.until or now)]
    configured = frozenset(lines)
    recorded = {*(part.audience.line for part in interruptions), *(time.line for time in unknown)}
    recorded.update(*(part.audience.excluded or () for part in interruptions))
    named = sorted({*configured, *watched, *recorded} - {ANY, DEFAULT})
    window = _Window(since, until, now, within(disabled, since, until))
    stopped = total_length(_unknown_on({ANY}, unknown, window))
    rows = [_of_line(line, configured, interruptions, unknown, window) for line in (*named, DEFAULT if named else ANY)]
    return NameAvailability(
        name, since, until, stopped, incident_count, tuple(rows), total_length(window.disabled), planned
    )


def _of_line(
    line: str,
    configured: frozenset[str],
    interruptions: Sequence[Interruption],
    unknown: Sequence[UnknownTime],
    window: _Window,
) -> LineAvailability:
    """What concerned only some users of the line counts towards the upper bound of the seconds, not the lower one.
    What no check has proved is unknown time."""
    since, until, now, disabled = window
    wider_lines = {ANY, line, *(set(ancestors(line)) - {DEFAULT})}
    in_region: list[Interruption] = []
    if line in subregions():
        in_region = [period for period in interruptions if line in period.audience.regions]
        interruptions = [period for period in interruptions if not period.audience.regions]
    on_line = [period for period in interruptions if line == ANY or period.audience.line in wider_lines]
    on_line += in_region
    other_lines = {period.audience.line for period in interruptions} - wider_lines
    overlapping = {other for other in other_lines if _may_share_users(line, other, configured)}
    of_some = [period for period in interruptions if period.audience.line in overlapping]
    of_all_users = [period for period in on_line if not period.audience.is_partial]
    low = seconds_without_service(of_all_users, since, until, now).low
    periods = [*on_line, *of_some]
    proven = (period for period in periods if not period.audience.is_unproven)
    unproven = (period for period in periods if period.audience.is_unproven)
    interrupted = within(possible_spans(proven, now), since, until)
    unseen = within([*_unknown_on(wider_lines, unknown, window), *possible_spans(unproven, now)], since, until)
    in_doubt = within([*interrupted, *unseen], since, until)
    doubted = total_length(in_doubt) - total_length(common_spans(in_doubt, disabled))
    length = (until - since - total_length(disabled)) or 1.0
    return LineAvailability(
        line=line,
        seconds=Bounds(low, total_length(interrupted)),
        percent=Bounds(100 * (1 - doubted / length), 100 * (1 - min(low, doubted) / length)),
        unknown_seconds=total_length(unseen),
        interrupted=tuple(Bounds(*span) for span in interrupted[-MAX_SPANS:]),
        unknown=tuple(Bounds(*span) for span in unseen[-MAX_SPANS:]),
    )


def _unknown_on(lines: set[str], unknown: Iterable[UnknownTime], window: _Window) -> list[Span]:
    spans = ((time.since, time.until or window.now) for time in unknown if time.line in lines)
    return [(start, end) for start, end in within(spans, window.since, window.until) if start < end]


def _may_share_users(line: str, other: str, configured: frozenset[str]) -> bool:
    """Whether users on a line may have been recorded under another one: a part of it, or a region for a carrier.

    If a name is steered by a carrier and by a region, a user on both counts only for the one that decides the answer.
    """
    if line in (ANY, DEFAULT):
        return False
    if other == DEFAULT:
        return (configured - {DEFAULT}).isdisjoint((line, *ancestors(line)))
    may_cross = category_of(line) is not category_of(other) and not configured.issuperset((line, other))
    return may_cross or line in ancestors(other)
