"""Finds out when, and for how long, the users on each line had no service."""

import math
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from trunkline.documents.line_summary import summarise_regions
from trunkline.documents.regions import Covered, territories
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failures import Interruption
from trunkline.impact.history.incident import last_end
from trunkline.impact.problems.effects import ANY
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import (
    Bounds,
    Period,
    Timeline,
    length_of,
)

MAX_PERIODS = 200
"""The number of periods that are listed for a line."""

TOTAL_OUTAGE = Audience("down", ANY)

Span = tuple[float, float]


def outage_spans(interruptions: Iterable[Interruption], now: float) -> list[Span]:
    """When names had no working server: from the first failed check until the node found a server up."""
    return _joined(
        (period.began.high, period.cleared or now) for period in interruptions if period.audience.level == "down"
    )


def seconds_without_service(interruptions: Sequence[Interruption], since: float, until: float, now: float) -> Bounds:
    """How long these interruptions lasted between two times. Time in which several overlap counts once."""
    proven = (period for period in interruptions if not period.audience.is_unproven)
    certain = ((period.began.high, period.ended.low if period.ended else now) for period in proven)
    possible = possible_spans(interruptions, now)
    return Bounds(total_length(within(certain, since, until)), total_length(within(possible, since, until)))


def possible_spans(interruptions: Iterable[Interruption], now: float) -> list[Span]:
    """When users may have had no service."""
    return [(period.began.low, period.ended.high if period.ended else now) for period in interruptions]


def within(spans: Iterable[Span], since: float, until: float) -> list[Span]:
    """The parts of the spans between two times, joined and sorted."""
    return _joined((max(start, since), min(end, until)) for start, end in spans)


def common_spans(spans: Sequence[Span], others: Sequence[Span]) -> list[Span]:
    """The times that are in both lists."""
    return [part for other in others for part in within(spans, *other)]


def total_length(spans: Iterable[Span]) -> float:
    """The seconds in spans that do not overlap."""
    return sum(end - start for start, end in spans)


def last_outage_length(interruptions: Sequence[Interruption], now: float) -> Reason | None:
    """For how long users had no service around the last time without a working server. None if only some users of each
    line had such a time, because the others may have had theirs in another incident."""
    outages = [period for period in interruptions if period.audience.level == "down"]
    if all(period.audience.is_partial for period in outages):
        return None
    last_start, _ = max(possible_spans(outages, now))
    around = (one for one in interruptions if one.audience.level != "failover" or one.audience.line == ANY)
    start, end = max(span for span in _joined(possible_spans(around, now)) if span[0] <= last_start)
    return length_of(Bounds(0.0, end - start))


def timelines_of(interruptions: Sequence[Interruption], now: float) -> tuple[Timeline, ...]:
    """A timeline for each line. What concerned all users comes first, and is part of each of the others too."""
    by_line: dict[str, list[Interruption]] = {}
    regional: dict[Covered, list[Interruption]] = {}
    for period in _with_widened_outages(interruptions):
        if regions := period.audience.regions:
            regional.setdefault(regions, []).append(period)
        else:
            by_line.setdefault(period.audience.line, []).append(period)
    of_all_users = by_line.get(ANY, [])
    for line in by_line.keys() - {ANY}:
        by_line[line] += of_all_users
    timelines = [_timeline(line, periods, now) for line, periods in by_line.items()]
    timelines += _regional_timelines(regional, of_all_users, now)
    timelines.sort(key=lambda timeline: (timeline.line != ANY, timeline.line == DEFAULT, timeline.line))
    return tuple(timelines)


def _timeline(line: str, interruptions: Sequence[Interruption], now: float) -> Timeline:
    seconds = seconds_without_service(interruptions, 0.0, math.inf, now)
    is_estimate = any(period.is_estimate for period in interruptions)
    return Timeline(line, seconds, _periods(interruptions), is_estimate=is_estimate)


def _regional_timelines(
    interruptions: Mapping[Covered, Sequence[Interruption]], of_all_users: Sequence[Interruption], now: float
) -> Iterator[Timeline]:
    """Splits territories that overlap, so that each region is in one timeline, with all its periods and no others.
    Regions with the same periods get a common summary."""
    by_territories: dict[tuple[Covered, ...], set[str]] = {}
    for region in frozenset[str]().union(*interruptions):
        containing = tuple(covered for covered in interruptions if region in covered)
        by_territories.setdefault(containing, set()).add(region)
    by_timeline: dict[Timeline, Covered] = {}
    for containing, regions in by_territories.items():
        periods = [period for covered in containing for period in interruptions[covered]]
        timeline = _timeline(DEFAULT, [*periods, *of_all_users], now)
        by_timeline[timeline] = by_timeline.get(timeline, frozenset()) | regions
    for timeline, covered in by_timeline.items():
        for territory in territories(covered):
            yield replace(timeline, line=territory.line, regions=summarise_regions(covered))


def _with_widened_outages(interruptions: Sequence[Interruption]) -> list[Interruption]:
    """Widens the bounds of each outage for all users, so that they contain that outage as each line has seen it.

    Locations notice its beginning and its end one after the other. That says nothing about the users on their lines.
    """
    outages = [period for period in interruptions if _is_total_outage(period)]
    others = [period for period in interruptions if not _is_total_outage(period)]
    outages.sort(key=_latest_end)  # so that a later one changes no earlier one
    ends = list(map(_latest_end, outages))
    widened = list(outages)
    for period in others:
        index = bisect_left(ends, period.cleared or math.inf)
        outage = outages[index] if index < len(outages) else None
        if outage and outage.began.low <= period.began.high and _ends_with(period, outage):
            widened[index] = _widened(widened[index], period)
    return [*widened, *others]


def _latest_end(period: Interruption) -> float:
    return period.ended.high if period.ended else math.inf


def _is_total_outage(period: Interruption) -> bool:
    return period.audience._replace(is_unproven=False) == TOTAL_OUTAGE


def _ends_with(period: Interruption, outage: Interruption) -> bool:
    """Whether a period was over when all locations had had time to notice the end of the outage."""
    if outage.cleared is None or outage.ended is None:
        return True
    time_to_notice = outage.cleared - outage.ended.low
    return period.cleared is not None and period.cleared <= min(outage.cleared + time_to_notice, outage.ended.high)


def _widened(outage: Interruption, period: Interruption) -> Interruption:
    began = Bounds(min(outage.began.low, period.began.low), outage.began.high)
    ended = outage.ended
    if ended and period.ended:
        ended = Bounds(ended.low, max(ended.high, period.ended.high))
    return replace(outage, began=began, ended=ended)


def _periods(interruptions: Iterable[Interruption]) -> tuple[Period, ...]:
    """The last periods of one line. Those of the same level that certainly overlap are joined, unless one was over
    when the other was still going on: an ended period never changes."""
    periods: list[Period] = []
    last_of_kind: dict[tuple[str, bool, bool], tuple[int, float]] = {}
    for period in sorted(interruptions, key=lambda period: period.began.high):
        level = period.audience.level
        is_partial = period.audience.is_partial
        is_unproven = period.audience.is_unproven
        kind = level, is_partial, is_unproven
        cleared = period.cleared or math.inf
        index, last_cleared = last_of_kind.get(kind, (None, math.inf))
        if index is not None and _can_join(periods[index], last_cleared, period):
            last = periods[index]
            began = Bounds(min(last.began.low, period.began.low), last.began.high)
            periods[index] = Period(level, is_partial, began, last_end([last.ended, period.ended]), is_unproven)
            last_of_kind[kind] = index, max(cleared, last_cleared)
        else:
            last_of_kind[kind] = len(periods), cleared
            periods.append(Period(level, is_partial, period.began, period.ended, is_unproven))
    return tuple(periods[-MAX_PERIODS:])


def _can_join(last: Period, last_cleared: float, period: Interruption) -> bool:
    if last.ended is None or period.ended is None:
        return last.ended is period.ended
    have_ended_together = (period.cleared or 0.0) <= last.ended.high and last_cleared <= period.ended.high
    return period.began.high <= last.ended.low and have_ended_together


def _joined(spans: Iterable[Span]) -> list[Span]:
    """Joins the spans that overlap, and sorts them."""
    joined: list[Span] = []
    for start, end in sorted(span for span in spans if span[0] <= span[1]):
        if joined and start <= joined[-1][1]:
            joined[-1] = joined[-1][0], max(end, joined[-1][1])
        else:
            joined.append((start, end))
    return joined
