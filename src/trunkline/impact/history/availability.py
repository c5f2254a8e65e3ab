"""The share of the time in which the users of a name had service, for each line."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from trunkline.health.by_line import category_of
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.summary import seconds_without_service
from trunkline.impact.incidents import ANY
from trunkline.lines.catalogue import DEFAULT, ancestors
from trunkline.results.incidents import Bounds, LineAvailability, NameAvailability, ReportGap

WINDOW = 30 * 86_400.0
"""Seconds over which availability is given."""


def availability_of(
    name: str,
    lines: Iterable[str],
    incidents: Iterable[Sequence[Failure]],
    gaps: Iterable[ReportGap],
    since: float,
    now: float,
) -> NameAvailability:
    """The availability from `since` until now, for the `lines` of the name and all others that had no service."""
    interruptions: list[Interruption] = []
    incident_count = 0
    for failures in incidents:
        of_name = [period for failure in failures for period in failure.interruptions if name in period.names]
        recent = [period for period in of_name if not period.ended or period.ended.high > since]
        interruptions += recent
        incident_count += bool(recent)
    configured = frozenset(lines)
    named = sorted({*configured, *(period.audience.line for period in interruptions)} - {ANY, DEFAULT})
    rows = [_of_line(line, configured, interruptions, since, now) for line in (*named, DEFAULT if named else ANY)]
    stops = [gap for gap in gaps if not gap.location]
    unknown = sum(max(0.0, (gap.until or now) - max(gap.since, since)) for gap in stops)
    return NameAvailability(name, since, now, unknown, incident_count, tuple(rows))


def _of_line(
    line: str, configured: frozenset[str], interruptions: Sequence[Interruption], since: float, now: float
) -> LineAvailability:
    """What concerned only some users of the line counts towards the upper bound of the seconds, not the lower one."""
    wider_lines = {ANY, line, *(set(ancestors(line)) - {DEFAULT})}
    on_line = [period for period in interruptions if line == ANY or period.audience.line in wider_lines]
    other_lines = {period.audience.line for period in interruptions} - wider_lines
    overlapping = {other for other in other_lines if _may_share_users(line, other, configured)}
    of_some = [period for period in interruptions if period.audience.line in overlapping]
    of_all_users = [period for period in on_line if not period.audience.is_partial]
    low = seconds_without_service(of_all_users, since, now, now).low
    high = seconds_without_service([*on_line, *of_some], since, now, now).high
    window = max(now - since, 1.0)
    return LineAvailability(line, Bounds(low, high), Bounds(100 * (1 - high / window), 100 * (1 - low / window)))


def _may_share_users(line: str, other: str, configured: frozenset[str]) -> bool:
    """Whether users on a line may have been recorded under another one: a part of it, or a region for a carrier."""
    if line in (ANY, DEFAULT):
        return False
    if other == DEFAULT:
        return (configured - {DEFAULT}).isdisjoint((line, *ancestors(line)))
    return line in ancestors(other) or category_of(line) is not category_of(other)
