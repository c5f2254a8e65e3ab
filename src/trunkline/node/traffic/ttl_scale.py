"""Converts counted queries to the unit of `capacity`: queries at the TTL of their access domain.

An answer with a flattened host has the host's TTL if that is lower, and resolvers then ask more often. Spill-over must
not take that for more users, or a spill to a CDN would feed itself.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from math import fsum, inf
from operator import mul
from threading import Lock
from typing import NamedTuple

from trunkline.documents.capacity import spills_over
from trunkline.health.demand import Lines
from trunkline.health.given import Given
from trunkline.impact.load.counted import Counted
from trunkline.lines.catalogue import DEFAULT
from trunkline.node.traffic.query_rates import SAMPLE_INTERVAL, WINDOW
from trunkline.snapshot.compile import Compiled, steered_key
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.snapshot.snapshot import Steered

Factors = tuple[float, ...]
"""For each line of an access domain: what one of its queries counts."""

SMALL_CHANGE = 1.25
"""A TTL that changes by less than this factor disturbs the counts too little to hold them."""

RELAPSE_CHANGES = 10
"""A TTL that falls again within this many times the duration of a change has relapsed."""


class _Scale(NamedTuple):
    """How the queries of one access domain are converted."""

    nominal: Factors
    """The TTL of the answers divided by that of the access domain."""
    factors: Factors
    """The factors in use."""
    changed_at: float = -inf
    former: Factors = ()
    """The factors that were in use when the TTL last changed."""
    held: Sequence[float] = ()
    """The converted queries per second at that time."""
    is_measured: bool = False
    """Whether the factors stay as they are at the end of the change, instead of becoming the nominal ones."""

    def followed_by(self, nominal: Factors, rates: Sequence[float], duration: float, now: float) -> _Scale:
        """The scale for new counts. `duration` is the time until the counts show only the effect of a new TTL.

        Until then, each factor lies between the former and the nominal one, where it keeps the demand as it was.
        """
        if now - self.changed_at >= duration:
            return self._replace(nominal=nominal, factors=self.factors if self.is_measured else nominal)
        factors = []
        for former, new, held, rate in zip(self.former, nominal, self.held, rates, strict=True):
            factors.append(min(max(held / rate, min(former, new)), max(former, new)) if rate else new)
        return self._replace(nominal=nominal, factors=tuple(factors))

    def changed(self, nominal: Factors, held: Sequence[float], duration: float, now: float) -> _Scale:
        """The scale at the moment when the TTL changes.

        The nominal factors assume that resolvers ask as soon as an answer expires. If they do not, the demand seems to
        fall, the spill ends, and it begins again. After such a relapse the factors are measured.
        """
        is_relapse = sum(nominal) < sum(self.nominal) and now - self.changed_at < RELAPSE_CHANGES * duration
        return _Scale(nominal, self.factors, now, self.factors, held, is_measured=is_relapse)


class TtlScale:
    """Converts the queries of the access domains with spill-over. Thread-safe."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._scales: Mapping[tuple[str, Lines], _Scale] = {}
        self._last: tuple[Counted, Compiled, Counted] | None = None
        """The last arguments of `convert`, and its result."""

    def convert(self, counted: Counted, compiled: Compiled, clients: CountedClients, now: float) -> Counted:
        """The queries and answers at the TTLs of their access domains. `compiled` has the present answers."""
        with self._lock:
            if not (compiled.config.flattened or self._scales):
                self._last = None
                return counted
            if self._last and self._last[0] is counted and self._last[1] is compiled:
                return self._last[2]
            self._scales = self._next_scales(counted, compiled, now)
            converted = self._converted(counted, compiled, clients, now)
            if counted.sources:
                local = self._converted(counted.local, compiled, clients, now)
                converted = converted._replace(sources=counted.sources._replace(local=local))
            self._last = counted, compiled, converted
            return converted

    def _next_scales(self, counted: Counted, compiled: Compiled, now: float) -> dict[tuple[str, Lines], _Scale]:
        before = self._last[2] if self._last else None
        known_factors: dict[tuple[int, int, int], Mapping[str, float]] = {}
        scales = {}
        for (key, lines), counts in counted.counts.items():
            entry = compiled.snapshot.steered.get(steered_key(key))
            domain = compiled.config.access_domains.get(key)
            if entry is None or domain is None:
                continue
            identity = id(entry.plan), id(entry.answers), entry.ttl
            if identity not in known_factors:
                known_factors[identity] = _lowered_lines(entry)
            lowered = known_factors[identity]
            scale = self._scales.get((key, lines))
            if not ((lowered or scale) and spills_over(domain, compiled.config)):
                continue
            nominal = tuple([lowered.get(line, 1.0) for line in lines])
            duration = _duration(entry.ttl)
            scale = scale or _Scale((1.0,) * len(lines), (1.0,) * len(lines))
            if before and (key, lines) in before.counts and _differ(scale.nominal, nominal):
                scale = scale.changed(nominal, [*map(before.rate, before.counts[key, lines])], duration, now)
            if lowered or now - scale.changed_at < RELAPSE_CHANGES * duration:
                scales[key, lines] = scale.followed_by(nominal, [*map(counted.rate, counts)], duration, now)
        return scales

    def _converted(self, counted: Counted, compiled: Compiled, clients: CountedClients, now: float) -> Counted:
        if not self._scales:
            return counted
        counts = dict(counted.counts)
        answers = dict(counted.answers or {})
        for (key, lines), scale in self._scales.items():
            raw = counts.get((key, lines))
            entry = compiled.snapshot.steered[steered_key(key)]
            if raw is None:
                continue
            counts[key, lines] = tuple(map(mul, raw, scale.factors, strict=False))
            if key not in answers or lines != (entry.plan.lines or (DEFAULT,)):
                continue
            answers[key] = _by_address(answers[key], compiled, clients, key, lines, raw, scale.factors)
            if now - scale.changed_at < _duration(entry.ttl):  # caches that expire together make the answers uneven
                answers[key] = _with_total(answers[key], counted.rate(fsum(counts[key, lines])))
        return counted._replace(counts=counts, answers=None if counted.answers is None else answers)


def _duration(ttl: int) -> float:
    return ttl + WINDOW + SAMPLE_INTERVAL


def _differ(old: Factors, new: Factors) -> bool:
    return any(max(pair) > SMALL_CHANGE * min(pair) for pair in zip(old, new, strict=True))


def _lowered_lines(entry: Steered) -> dict[str, float]:
    """The lines whose answers have a lower TTL than the access domain, each with the ratio of the two."""
    ttls = [max(entry.ttl if answer.ttl is None else answer.ttl, 1) for answer in entry.answers]
    if min(ttls) >= entry.ttl:
        return {}
    plan = entry.plan
    lines = plan.lines or (DEFAULT,)
    line_of_class = plan.line_of_class or (0,) * len(plan.answer_of_class)
    lowered: dict[str, float] = {}
    for line, answer in set(zip(line_of_class, plan.answer_of_class, strict=True)):
        if ttls[answer] < entry.ttl:
            lowered[lines[line]] = min(ttls[answer] / entry.ttl, lowered.get(lines[line], 1.0))
    return lowered


def _by_address(
    given: Given,
    compiled: Compiled,
    clients: CountedClients,
    key: str,
    lines: Lines,
    counts: Sequence[float],
    factors: Factors,
) -> Given:
    """Converts the answers of each address with the factors of the lines that get it."""
    raw: defaultdict[str, float] = defaultdict(float)
    converted: defaultdict[str, float] = defaultdict(float)
    choices = compiled.choices.get(key)
    if choices and len(set(factors)) > 1:
        for sums, queries in ((raw, counts), (converted, [*map(mul, counts, factors, strict=False)])):
            for (_, address), count in clients.divide(choices, lines, queries).items():
                sums[address] += count
    rates = {
        name: rate * (converted[name] / raw[name] if raw[name] else min(factors)) for name, rate in given.rates.items()
    }
    return _with_rates(given, rates)


def _with_total(given: Given, total: float) -> Given:
    present = fsum(given.rates.values())
    return (
        _with_rates(given, {name: rate * total / present for name, rate in given.rates.items()}) if present else given
    )


def _with_rates(given: Given, rates: Mapping[str, float]) -> Given:
    present = fsum(given.rates.values())
    estimated = given.estimated * fsum(rates.values()) / present if present else 0.0
    return given._replace(rates=rates, estimated=estimated)
