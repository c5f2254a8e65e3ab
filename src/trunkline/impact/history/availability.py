"""The share of the time in which the users of a name had service, for each line."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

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
    named = sorted({*lines, *(period.audience.line for period in interruptions)} - {ANY, DEFAULT})
    rows = [_of_line(line, interruptions, since, now) for line in (*named, DEFAULT if named else ANY)]
    stops = [gap for gap in gaps if not gap.location]
    unknown = sum(max(0.0, (gap.until or now) - max(gap.since, since)) for gap in stops)
    return NameAvailability(name, since, now, unknown, incident_count, tuple(rows))


def _of_line(line: str, interruptions: Sequence[Interruption], since: float, now: float) -> LineAvailability:
    """What concerned only some users of the line counts towards the upper bound of the seconds, not the lower one."""
    wider_lines = {ANY, line, *(set(ancestors(line)) - {DEFAULT})}
    on_line = [period for period in interruptions if line == ANY or period.audience.line in wider_lines]
    narrower = [period for period in interruptions if line != DEFAULT and line in ancestors(period.audience.line)]
    of_all_users = [period for period in on_line if not period.audience.is_partial]
    low = seconds_without_service(of_all_users, since, now, now).low
    high = seconds_without_service([*on_line, *narrower], since, now, now).high
    window = max(now - since, 1.0)
    return LineAvailability(line, Bounds(low, high), Bounds(100 * (1 - high / window), 100 * (1 - low / window)))
