"""Compares recorded answers with the recorded state of the servers. Times are seconds of one monotonic clock."""

import itertools
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from math import inf

SAMPLING_GAP = 0.25
"""Seconds until the queries show a change. A death takes two checks to find, so a removal that they show sooner after
it has an earlier cause."""


@dataclass(frozen=True, slots=True)
class Period:
    """A server was up, or down, all the time from `begins` to `ends`."""

    server: str
    up: bool
    begins: float
    ends: float = inf


@dataclass(frozen=True, slots=True)
class Answer:
    """One response: which servers are in service, and which are not although they would have been chosen."""

    sent: float
    received: float
    present: frozenset[str]
    absent: frozenset[str]


@dataclass(frozen=True, slots=True)
class Interruption:
    """From `begins` to `ends` the node could not run for so many seconds."""

    begins: float
    ends: float
    seconds: float


@dataclass(frozen=True, slots=True)
class AllClear:
    """The status of a node, asked for at that time, had no problem. It answered with these dead servers meanwhile."""

    asked: float
    servers: frozenset[str]


class LostTime:
    """How much of any time span was lost to interruptions; one that overlaps with the span in part counts in part."""

    def __init__(self, interruptions: Iterable[Interruption]) -> None:
        rates: defaultdict[float, float] = defaultdict(float)
        for one in interruptions:
            if one.ends > one.begins:
                rate = min(one.seconds / (one.ends - one.begins), 1.0)
                rates[one.begins] += rate
                rates[one.ends] -= rate
        self._moments = sorted(rates)
        self._rates = [*itertools.accumulate(rates[moment] for moment in self._moments)]
        steps = (
            (after - before) * min(rate, 1.0)
            for (before, after), rate in zip(itertools.pairwise(self._moments), self._rates, strict=False)
        )
        self._lost = [*itertools.accumulate(steps, initial=0.0)]

    def between(self, begins: float, ends: float) -> float:
        """Seconds lost from then to then."""
        return max(self._until(ends) - self._until(begins), 0.0)

    def _until(self, moment: float) -> float:
        index = bisect_right(self._moments, moment) - 1
        if index < 0:
            return 0.0
        return self._lost[index] + (moment - self._moments[index]) * min(max(self._rates[index], 0.0), 1.0)


@dataclass(frozen=True, slots=True)
class Limits:
    """Seconds within which a dead server must be gone from the answers, and a healthy one back in them."""

    removal: float
    outage: float


@dataclass(slots=True)
class Figures:
    """`returned` counts answers with a dead server that had been taken out, `wrong` all answers that break a rule.

    `moments` has the time at which each of the remarks began.
    """

    answers: int = 0
    wrong: int = 0
    returned: int = 0
    longest_outage: float = 0.0
    slowest_removal: float = 0.0
    remarks: list[str] = field(default_factory=list)
    moments: list[float] = field(default_factory=list)

    def remark(self, at: float, text: str) -> None:
        """Adds one."""
        self.remarks.append(text)
        self.moments.append(at)


def judge(
    periods: Sequence[Period],
    answers: Iterable[Answer],
    limits: Limits,
    interruptions: Sequence[Interruption] = (),
    pauses: Sequence[Interruption] = (),
    origin: float = 0.0,
) -> Figures:
    """The figures of a run; times in remarks are seconds since `origin`.

    Interruptions never count. Pauses do where a healthy server that was in service is taken out: a node that was
    stopped has no reason to.

    While all servers are down nothing is wrong, nor until the first that is back had time to be noticed.
    """
    exempt = [(begins, ends + limits.outage) for begins, ends in all_down(periods)]
    judged = sorted(
        (one for one in answers if not any(begins <= one.received and one.sent <= ends for begins, ends in exempt)),
        key=lambda one: one.sent,
    )
    figures = Figures(answers=len(judged))
    wrong: set[int] = set()
    lost = LostTime(interruptions)
    lost_or_paused = LostTime([*interruptions, *pauses])
    if not judged:
        figures.remark(origin, "no answer could be judged")
        return figures
    for period in periods:
        begins = max(period.begins, judged[0].sent)
        seen = [
            (number, one)
            for number, one in enumerate(judged)
            if begins <= one.sent and one.received <= period.ends and period.server in one.present | one.absent
        ]
        if period.up:
            wrong |= _judge_up(period.server, begins, seen, limits, lost, lost_or_paused, figures, origin)
        else:
            was_out = _was_out(period.server, begins, judged) or _is_out_at_once(period.server, begins, seen)
            wrong |= _judge_down(period.server, begins, seen, limits, lost_or_paused, figures, origin, was_out=was_out)
    figures.wrong = len(wrong)
    return figures


def judge_status(
    periods: Sequence[Period],
    all_clear: Iterable[AllClear],
    limit: float,
    interruptions: Sequence[Interruption] = (),
    origin: float = 0.0,
) -> list[str]:
    """A remark for each failure in which the node reported no problem, although it still answered with the server
    more than `limit` seconds after its death. Unlike `judge`, this has no exception for when failover cannot work."""
    lost = LostTime(interruptions)
    remarks: dict[Period, str] = {}
    for look in all_clear:
        for period in periods:
            if period.up or period.server not in look.servers or not period.begins <= look.asked <= period.ends:
                continue
            took = look.asked - period.begins - lost.between(period.begins, look.asked)
            if took > limit:
                dead = f"{period.server}, dead since {period.begins - origin:.2f},"
                remarks[period] = f"{dead} was answered for {took:.1f} s, and the status had no problem"
    return [*remarks.values()]


def _was_out(server: str, moment: float, judged: Sequence[Answer]) -> bool:
    """By the last answer before that moment that says anything about the server."""
    before = bisect_left(judged, moment, key=lambda one: one.sent)
    answers = (one for one in reversed(judged[:before]) if server in one.present | one.absent)
    return server in next(answers, Answer(0.0, 0.0, frozenset(), frozenset())).absent


def _is_out_at_once(server: str, died: float, seen: Sequence[tuple[int, Answer]]) -> bool:
    """Whether the server was taken out between the last query before its death and the first one after it."""
    return any(server in first.absent and first.received < died + SAMPLING_GAP for _, first in seen[:1])


def _judge_down(
    server: str,
    begins: float,
    seen: Iterable[tuple[int, Answer]],
    limits: Limits,
    lost: LostTime,
    figures: Figures,
    origin: float,
    *,
    was_out: bool,
) -> set[int]:
    """`was_out`: it was not in service before it died, so the node may notice only now that it was back meanwhile."""
    wrong: set[int] = set()
    removed = inf
    removal = 0.0
    returned = 0
    for number, one in seen:
        if server in one.absent:
            removed = removed if was_out else min(removed, one.received)
            continue
        was_out = False
        if one.sent > removed:
            returned += 1
            wrong.add(number)
            continue
        took = one.sent - begins - lost.between(begins, one.sent)
        removal = max(removal, took)
        if took > limits.removal:
            wrong.add(number)
    if returned:
        figures.returned += returned
        figures.remark(removed, f"{server}, dead since {begins - origin:.2f}, was answered again {returned} times")
    if removal > limits.removal:
        figures.remark(begins, f"{server}, dead since {begins - origin:.2f}, was answered for {removal:.1f} s")
    figures.slowest_removal = max(figures.slowest_removal, removal)
    return wrong


def _judge_up(
    server: str,
    begins: float,
    seen: Iterable[tuple[int, Answer]],
    limits: Limits,
    lost: LostTime,
    lost_or_paused: LostTime,
    figures: Figures,
    origin: float,
) -> set[int]:
    wrong: set[int] = set()
    out_since = begins
    longest = (0.0, begins)
    uncounted = lost_or_paused
    for number, one in seen:
        if server in one.present:
            out_since = inf
            uncounted = lost
            continue
        out_since = min(out_since, one.received)
        out = one.sent - out_since - uncounted.between(out_since, one.sent)
        longest = max(longest, (out, out_since))
        if out > limits.outage:
            wrong.add(number)
    outage, since = longest
    if outage > limits.outage:
        figures.remark(since, f"{server}, healthy, was out of service for {outage:.1f} s from {since - origin:.2f}")
    figures.longest_outage = max(figures.longest_outage, outage)
    return wrong


def all_down(periods: Iterable[Period]) -> list[tuple[float, float]]:
    """When no server was up: from, to."""
    up = sorted((one.begins, one.ends) for one in periods if one.up)
    gaps = []
    until = up[0][0] if up else 0.0
    for begins, ends in up:
        if begins > until:
            gaps.append((until, begins))
        until = max(until, ends)
    return [*gaps, *([(until, inf)] if until < inf else [])]
