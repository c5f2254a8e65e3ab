"""Sums up the failures of an incident: who had no service, when, and for how long."""

from __future__ import annotations

import math
from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from heapq import nsmallest

from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.incidents import ANY
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.durations import duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LEVELS, Bounds, Cause, LoggedIncident, Period, ReportGap, Timeline

MAX_LISTED = 20
"""The number of names, causes and gaps that are listed for an incident."""

MAX_PERIODS = 200
"""The number of periods that are listed for a line."""

MAX_NAMED_LINES = 5
"""The number of lines that a sentence names."""

TOTAL_OUTAGE = Audience("down", ANY)

Span = tuple[float, float]


def incident_of(failures: Sequence[Failure], gaps: Iterable[ReportGap], now: float) -> LoggedIncident | None:
    """The incident that consists of these failures, oldest first. None if no user had to do without service."""
    interruptions = [period for failure in failures for period in failure.interruptions]
    if not interruptions:
        return None
    began = Bounds(min(failure.began.low for failure in failures), min(failure.began.high for failure in failures))
    ended = _last_end([failure.ended for failure in failures])
    served_again = _last_end([period.ended for period in interruptions])
    counts = Counter(failure.cause for failure in failures)
    names, name_count = first_names(frozenset(period.names for period in interruptions))
    summary = _summary(interruptions, max(counts.values()), now)
    until = ended.high if ended else now
    overlapping = [gap for gap in gaps if gap.since < until and began.low < (gap.until or now)]
    return LoggedIncident(
        id=failures[0].incident,
        level=min((period.audience.level for period in interruptions), key=LEVELS.index),
        summary=str(summary),
        summary_reason=summary,
        names=names,
        name_count=name_count,
        causes=_causes(failures),
        cause_count=len(counts),
        failures=max(counts.values()),
        began=began,
        detected=failures[0].detected,
        answer_changed=min((time for failure in failures for time in _moves(failure)), default=None),
        caches_expired=served_again.high if served_again else None,
        ended=ended,
        down_seconds=_length(outage_spans(interruptions, now)),
        timelines=_timelines(interruptions, now),
        gaps=tuple(overlapping[-MAX_LISTED:]),
    )


def outage_spans(interruptions: Iterable[Interruption], now: float) -> list[Span]:
    """When names had no working server: from the first failed check until the node found a server up."""
    return _joined(
        (period.began.high, period.cleared or now) for period in interruptions if period.audience.level == "down"
    )


def seconds_without_service(interruptions: Sequence[Interruption], since: float, until: float, now: float) -> Bounds:
    """How long these interruptions lasted between two times. Time in which several overlap counts once."""

    def length(spans: Iterable[Span]) -> float:
        return _length(_joined((max(start, since), min(end, until)) for start, end in spans))

    certain = length((period.began.high, period.ended.low if period.ended else now) for period in interruptions)
    possible = length((period.began.low, period.ended.high if period.ended else now) for period in interruptions)
    return Bounds(certain, possible)


@lru_cache(64)
def first_names(groups: frozenset[frozenset[str]]) -> tuple[tuple[str, ...], int]:
    """The first of the names in these groups, and the number of all."""
    names: frozenset[str] = frozenset().union(*groups)
    return tuple(nsmallest(MAX_LISTED, names)), len(names)


def about_names(code: str, groups: Iterable[frozenset[str]], **parameters: object) -> Reason:
    """A sentence whose subject are the names in these groups. Its template gets the parameters `name` or `names`."""
    (name, *_), count = first_names(frozenset(groups))
    return with_subject(code, name, count, **parameters)


def with_subject(code: str, name: str, count: int, **parameters: object) -> Reason:
    """A sentence about `count` names, of which this is the first."""
    if count == 1:
        return Reason(code, name=name, **parameters)
    return Reason(code, names=Reason("name_and_more", name=name, count=count - 1), **parameters)


def users_in_words(audiences: Iterable[Audience]) -> Reason:
    """Who these users are, such as "users on China Mobile and some others"."""
    distinct = set(audiences)
    lines = {audience.line for audience in distinct}
    whole_lines = {audience.line for audience in distinct if not audience.is_partial}
    named = sorted(lines - {ANY, DEFAULT})
    if ANY in whole_lines:
        return Reason("all_users")
    if not named:
        return Reason("other_users" if DEFAULT in whole_lines else "some_users")
    others = None
    if lines & {ANY, DEFAULT} or len(named) > MAX_NAMED_LINES:
        others = Reason("others" if DEFAULT in whole_lines else "some_others")
    code = "some_users_on" if whole_lines.isdisjoint(named) else "users_on"
    return Reason(code, lines=tuple(named[:MAX_NAMED_LINES]), others=others)


def _moves(failure: Failure) -> Iterator[float]:
    """When users got another server. Those who were kept on it did not, if it has recovered or the period goes on."""
    beginnings = {period.began.high for period in failure.interruptions}
    recovered = failure.ended.low if failure.ended else math.inf
    for period in failure.interruptions:
        if period.cleared is None or period.audience.level == "down":
            continue
        if period.audience.level == "failover" or (period.cleared < recovered and period.cleared not in beginnings):
            yield period.cleared


def _summary(interruptions: Sequence[Interruption], failures: int, now: float) -> Reason:
    """One sentence about the worst that has happened. What still lasts comes before what is over."""

    def rank(period: Interruption) -> tuple[bool, int]:
        return bool(period.ended), LEVELS.index(period.audience.level)

    worst_rank = min(map(rank, interruptions))
    worst = [period for period in interruptions if rank(period) == worst_rank]
    names = [period.names for period in worst]
    users = users_in_words(period.audience for period in worst)
    is_down = worst[0].audience.level == "down"
    if not worst[0].ended:
        sentence = about_names("down_for_users" if is_down else "users_get_failing_server", names, users=users)
    elif is_down:
        sentence = about_names("was_down", names, users=users, length=duration(_length(outage_spans(worst, now))))
    else:
        longest = max(timeline.seconds.high for timeline in _timelines(interruptions, now))
        names = [period.names for period in interruptions]
        users = users_in_words(period.audience for period in interruptions)
        sentence = about_names("had_no_service", names, users=users, length=duration(math.ceil(longest)))
    return Reason("in_failures", summary=sentence, count=failures) if failures > 1 else sentence


def _timelines(interruptions: Sequence[Interruption], now: float) -> tuple[Timeline, ...]:
    """A timeline for each line. What concerned all users comes first, and is part of each of the others too."""
    by_line: dict[str, list[Interruption]] = {}
    for period in _with_widened_outages(interruptions):
        by_line.setdefault(period.audience.line, []).append(period)
    for line in by_line.keys() - {ANY}:
        by_line[line] += by_line.get(ANY, ())
    return tuple(
        Timeline(line, seconds_without_service(by_line[line], 0.0, math.inf, now), _periods(by_line[line]))
        for line in sorted(by_line, key=lambda line: (line != ANY, line == DEFAULT, line))
    )


def _with_widened_outages(interruptions: Sequence[Interruption]) -> list[Interruption]:
    """Widens the bounds of each outage for all users, so that they contain that outage as each line has seen it.

    Locations notice its beginning and its end one after the other. That says nothing about the users on their lines.
    """
    outages = [period for period in interruptions if period.audience == TOTAL_OUTAGE]
    others = [period for period in interruptions if period.audience != TOTAL_OUTAGE]
    outages.sort(key=lambda outage: outage.began.low)
    beginnings = [outage.began.low for outage in outages]
    widened = list(outages)
    for period in others:
        index = bisect_right(beginnings, period.began.high) - 1
        if index >= 0 and _ends_with(period, outages[index]):
            widened[index] = _widened(widened[index], period)
    return [*widened, *others]


def _ends_with(period: Interruption, outage: Interruption) -> bool:
    """Whether a period was over when all locations had had time to notice the end of the outage."""
    if outage.cleared is None or outage.ended is None:
        return True
    time_to_notice = outage.cleared - outage.ended.low
    return period.cleared is not None and period.cleared <= outage.cleared + time_to_notice


def _widened(outage: Interruption, period: Interruption) -> Interruption:
    began = Bounds(min(outage.began.low, period.began.low), outage.began.high)
    ended = outage.ended
    if ended and period.ended:
        ended = Bounds(ended.low, max(ended.high, period.ended.high))
    return replace(outage, began=began, ended=ended)


def _periods(interruptions: Iterable[Interruption]) -> tuple[Period, ...]:
    """The last periods of one line. Those of the same level that certainly overlap are joined."""
    periods: list[Period] = []
    last_index: dict[tuple[str, bool], int] = {}
    for period in sorted(interruptions, key=lambda period: period.began.high):
        level, _, is_partial = period.audience
        index = last_index.get((level, is_partial))
        last = periods[index] if index is not None else None
        if index is not None and last and (last.ended is None or period.began.high <= last.ended.low):
            began = Bounds(min(last.began.low, period.began.low), last.began.high)
            periods[index] = Period(level, is_partial, began, _last_end([last.ended, period.ended]))
        else:
            last_index[level, is_partial] = len(periods)
            periods.append(Period(level, is_partial, period.began, period.ended))
    return tuple(periods[-MAX_PERIODS:])


def _causes(failures: Sequence[Failure]) -> tuple[Cause, ...]:
    names = {name for _, name in (failure.cause for failure in failures)}
    first_failures = {failure.cause: failure for failure in reversed(failures)}
    listed = nsmallest(MAX_LISTED, first_failures.values(), key=lambda failure: (failure.detected, failure.cause))
    causes = []
    for failure in listed:
        beside = tuple(name for name in failure.beside if name not in names)
        causes.append(Cause(*failure.cause, str(failure.reason), failure.reason, beside))
    return tuple(causes)


def _last_end(ends: Sequence[Bounds | None]) -> Bounds | None:
    """When the last of several things ended; None if one of them has not."""
    known = [end for end in ends if end]
    if len(known) < len(ends):
        return None
    return Bounds(max(end.low for end in known), max(end.high for end in known))


def _joined(spans: Iterable[Span]) -> list[Span]:
    """Joins the spans that overlap, and sorts them."""
    joined: list[Span] = []
    for start, end in sorted(span for span in spans if span[0] <= span[1]):
        if joined and start <= joined[-1][1]:
            joined[-1] = joined[-1][0], max(end, joined[-1][1])
        else:
            joined.append((start, end))
    return joined


def _length(spans: Iterable[Span]) -> float:
    return sum(end - start for start, end in spans)
