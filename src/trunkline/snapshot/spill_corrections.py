"""Corrects the shares of spill-over when a server gets more load than they were meant to give it.

Shares divide client networks, and a large resolver without client subnets is a single network. So the load of a server
rises with its share in jumps, at places that nobody knows. An overloaded server therefore gets a *ceiling* on its
share, which is lowered until the load fits. It is raised only rarely, because that probably overloads the server again.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import fsum, inf, sqrt
from typing import NamedTuple

from trunkline.health.demand import MIN_CEILING, Demand
from trunkline.steering.spill_choices import WHOLE

OVERLOADED = 1.05
"""A utilisation above this is corrected."""

AIM = 0.95
LATER_AIM = 0.88
"""The utilisation that the first cut aims at, and that the later ones do."""

NEARLY_FULL = 0.9
"""A server with at least this utilisation gets no more clients. Some resolvers keep answers for several TTLs, so it may
not yet have all the clients that were assigned to it."""

HALF_EMPTY = 0.5
"""If cuts leave a lower utilisation than this, half of the last cut is taken back on trial."""

DEEPER_CUTS = (0.5, 0.4, 0.15)
"""What the second, third and fourth cut leave of a share, if the cut before did not reach the large resolver."""

MAX_CUTS = 1 + len(DEEPER_CUTS)

BEARABLE = 1.1
"""An overload below this gets no deeper cuts, which could overload another server far more."""

DOUBT_STEPS = 3
"""A counted overload below BEARABLE may be chance, so it must last for the time of this many steps."""

MIN_GAP = 0.07
"""If a share has fitted, and one less than this part larger has not, the shares of others made the difference."""

SAME_HARM = 0.03
"""Of trials whose overloads differ by less than this, the last is the best."""

LATE_ARRIVALS = 1.2
"""Slow caches can raise a load by this factor after it was measured."""

TIGHT = 1.15
"""Capacities and ceilings are tight if they have room for less than this many times the demand."""

MIN_ADVANCE = 0.25
MAX_ADVANCE = 0.6
"""Between a share that fitted and one that did not, the next is within these parts of the way."""

MIN_COARSE_PART = 0.025
"""An address that stays overloaded with a smaller part of the queries is probably busy for another reason."""

RAISE = 0.1
"""One step raises a ceiling by this part of the server's capacity."""

ECHO_STEPS = 6
"""An overload within the time of this many steps after a change of the shares is put down to that change."""

PATIENCE_STEPS = 30
PATIENCE_GROWTH = 4
MAX_PATIENCE = 86_400.0
"""Shares that overloaded a server are tried again after the time of this many steps. The wait grows by this factor each
time that they fail, up to this many seconds."""


class Figures(NamedTuple):
    """What is known of a competition once its present shares show their effect. Mappings are by address."""

    now: float
    step_seconds: float
    """The time that new shares need to show their effect."""
    changed_at: float
    """When the shares last changed."""
    total: float
    """The queries per second of the whole competition."""
    usual: Mapping[str, float]
    """The queries per second without spill-over."""
    parts: Mapping[str, float]
    """The part of all queries that the present shares are meant to give."""
    capacities: Mapping[str, float]
    used: Mapping[str, float]
    """The counted or stated utilisation, as far as it is known."""
    stated: Collection[str]
    """The addresses whose servers state it."""
    excess: Mapping[str, float]
    """The overloaded addresses, each with its load divided by the load that it should have."""


class Trial(NamedTuple):
    """A demand whose shares overloaded some addresses."""

    demand: Demand
    figures: Figures

    @property
    def harm(self) -> float:
        return fsum(excess - 1 for excess in self.figures.excess.values())

    @property
    def is_bearable(self) -> bool:
        return max(self.figures.excess.values()) < BEARABLE


class _Lesson(NamedTuple):
    """What is remembered of the overload of an address."""

    at: float
    patience: float
    """Seconds for which its ceiling stays."""
    fitting_total: float = 0.0
    fitting_usual: float = 0.0
    """With fewer queries than these, of the competition or of the address without spill-over, it would have fitted."""
    safe_ceiling: float = inf
    """The ceiling before it was last raised."""


class _Rest(NamedTuple):
    """After a search that has failed, the `excess` of its best shares is tolerated for `patience` seconds."""

    since: float = -inf
    patience: float = 0.0
    excess: Mapping[str, float] = {}


@dataclass(frozen=True)
class Corrector:
    """The memory of the deciding node for one competition. Its methods return a new memory and the next demand."""

    trials: tuple[Trial, ...] = ()
    """The overloads of the present search for shares that fit."""
    lessons: Mapping[str, _Lesson] = frozendict()
    rest: _Rest = field(default_factory=_Rest)
    servers: frozenset[str] = frozenset()
    """The addresses that have clients without spill-over. A failure changes them, and outdates the search."""
    acted_at: float = -inf
    overloaded_since: Mapping[str, float] = frozendict()

    def after_overload(self, agreed: Demand, learned: Mapping[str, float], figures: Figures) -> Correction | None:
        """Lowers the ceilings of the overloaded addresses; None if there are none. If that has failed too often,
        returns to the best shares of the search. `learned` are the capacities that follow from the figures."""
        tolerated = self.rest.excess
        worse = [name for name, excess in figures.excess.items() if excess > OVERLOADED * tolerated.get(name, 0.0)]
        names = [name for name in worse if self._is_certain(name, figures)]
        if not (names and figures.total):
            return None
        is_recent = figures.now - self.acted_at <= ECHO_STEPS * figures.step_seconds
        earlier = self.trials
        trials = (*earlier, Trial(agreed, figures))
        lessons = {**self.lessons, **{name: self._lesson(name, earlier, figures) for name in names}}
        if best := _best_at_end(trials, names):
            excess = best.figures.excess
            too_coarse = frozenset(name for name in excess if best.figures.parts[name] > MIN_COARSE_PART)
            demand = replace(best.demand, rates=agreed.rates, too_coarse=too_coarse)
            rest = _Rest(figures.now, _grown(self.rest.patience, figures), excess)
            return Correction(replace(self, trials=(), lessons=lessons, rest=rest, acted_at=figures.now), demand)
        ceilings = {**agreed.ceilings, **{name: _next_ceiling(name, trials) for name in names}}
        for name in names if is_recent else ():
            if name in self.lessons and self.lessons[name].safe_ceiling < agreed.ceilings.get(name, inf):
                ceilings[name] = self.lessons[name].safe_ceiling
        if _room(ceilings, figures) < TIGHT:  # then the clients need the room that earlier cuts have left unused
            cut_earlier = {*trial.figures.excess for trial in earlier}
            underused = [name for name in cut_earlier if figures.used.get(name, inf) < NEARLY_FULL]
            ceilings |= {name: _next_ceiling(name, trials) for name in underused}
        demand = Demand(agreed.rates, learned, ceilings, agreed.too_coarse.intersection(tolerated), agreed.salts)
        return Correction(replace(self, trials=trials, lessons=lessons, acted_at=figures.now), demand)

    def without_overload(self, agreed: Demand, figures: Figures) -> Correction:
        """Raises or removes the ceilings that have stayed long enough, or whose cause has gone."""
        lessons = dict(self.lessons)
        ceilings = dict(agreed.ceilings)
        is_raised = False
        for name, ceiling in agreed.ceilings.items():
            # A node that has just begun to decide knows only the ceiling.
            lesson = lessons.setdefault(name, _Lesson(figures.now, PATIENCE_STEPS * figures.step_seconds))
            has_waited = figures.now - lesson.at >= lesson.patience
            would_fit = figures.total < lesson.fitting_total or figures.usual.get(name, 0.0) < lesson.fitting_usual
            if figures.parts.get(name, 0.0) + 1 / WHOLE < ceiling * AIM:
                if has_waited:  # it holds nobody back now, and was kept for a server that fails again
                    del ceilings[name]
                continue
            if (has_waited or would_fit) and figures.used.get(name, inf) < NEARLY_FULL:
                ceilings[name] += RAISE * min(figures.capacities[name] / figures.total, 1.0)
            elif self._was_cut_too_deep(name, figures):
                overloading = min(trial.figures.parts[name] for trial in self.trials if name in trial.figures.excess)
                ceilings[name] = max(ceiling, (ceiling + overloading) / 2)
            if ceilings[name] > ceiling:
                lessons[name] = lesson._replace(safe_ceiling=ceiling)
                is_raised = True
            if ceilings[name] >= 1:
                del ceilings[name]
        demand = replace(agreed, ceilings=ceilings, too_coarse=agreed.too_coarse.intersection(self.rest.excess))
        if is_raised:
            return Correction(replace(self, trials=(), lessons=lessons, acted_at=figures.now), demand)
        return Correction(replace(self, lessons=lessons), demand)

    def observed(self, figures: Figures) -> Corrector:
        """The memory without what the figures have outdated."""
        lessons = {name: lesson for name, lesson in self.lessons.items() if figures.now - lesson.at < 2 * MAX_PATIENCE}
        servers = frozenset(figures.usual)
        if servers != self.servers:
            return Corrector(lessons=lessons, servers=servers, acted_at=self.acted_at)
        rested = figures.now - self.rest.since
        tolerated = {name: excess for name, excess in self.rest.excess.items() if figures.used.get(name, inf) > 1}
        if rested <= ECHO_STEPS * figures.step_seconds:
            for name, excess in figures.excess.items():
                if 1 < excess / tolerated.get(name, 1.0) <= LATE_ARRIVALS:
                    tolerated[name] = excess
        rest = self.rest._replace(excess=tolerated if rested < self.rest.patience else {})
        is_recent = figures.now - self.acted_at <= ECHO_STEPS * figures.step_seconds
        since = {name: self.overloaded_since.get(name, figures.now) for name in figures.excess}
        return replace(
            self, trials=self.trials if is_recent else (), lessons=lessons, rest=rest, overloaded_since=since
        )

    def _is_certain(self, name: str, figures: Figures) -> bool:
        if figures.excess[name] >= BEARABLE or name in figures.stated or self.trials:
            return True
        return figures.now - self.overloaded_since.get(name, figures.now) >= DOUBT_STEPS * figures.step_seconds

    def _was_cut_too_deep(self, name: str, figures: Figures) -> bool:
        """Whether a first search has left an address half empty, and is short enough to try a share in between. A step
        takes longer with stated load, so there is time for one less."""
        max_trials = MAX_CUTS - 1 - (name in figures.stated)
        is_short = bool(_excesses(name, self.trials)) and len(self.trials) <= max_trials
        is_first = is_short and name not in self.trials[0].demand.ceilings
        return is_first and figures.used.get(name, inf) < HALF_EMPTY

    def _lesson(self, name: str, earlier: Sequence[Trial], figures: Figures) -> _Lesson:
        """An overload that no change of the shares has caused may be a passing peak, so it adds no patience."""
        patience = self.lessons[name].patience if name in self.lessons else figures.step_seconds
        is_echo = figures.now - figures.changed_at <= ECHO_STEPS * figures.step_seconds
        if is_echo and not _excesses(name, earlier):
            patience = _grown(patience, figures)
        fitting = AIM / max([figures.excess[name], *_excesses(name, earlier)])
        return _Lesson(figures.now, patience, figures.total * fitting, figures.usual.get(name, 0.0) * fitting)


class Correction(NamedTuple):
    """The memory after a decision, and the demand that was decided."""

    corrector: Corrector
    demand: Demand


def _grown(patience: float, figures: Figures) -> float:
    return max(min(PATIENCE_GROWTH * patience, MAX_PATIENCE), PATIENCE_STEPS * figures.step_seconds)


def _excesses(name: str, trials: Sequence[Trial]) -> list[float]:
    return [trial.figures.excess[name] for trial in trials if name in trial.figures.excess]


def _best_at_end(trials: Sequence[Trial], names: Sequence[str]) -> Trial | None:
    """The trial to rest at if the search ends here; None if it goes on. `names` are overloaded in the last trial."""
    bearable = [trial for trial in trials if trial.is_bearable]
    if (bearable and len(trials) >= MAX_CUTS) or any(len(_excesses(name, trials)) > MAX_CUTS for name in names):
        candidates = bearable or trials
        least = min(trial.harm for trial in candidates)
        return next(trial for trial in reversed(candidates) if trial.harm <= least + SAME_HARM)
    return None


def _next_ceiling(name: str, trials: Sequence[Trial]) -> float:
    """A part between the smallest one that has overloaded an address, and the largest one below it that has fitted."""
    aim = AIM if len(trials) == 1 else LATER_AIM
    overloading = []
    fitting = [(0.0, 0.0)]
    for demand, figures in trials:
        # If all ceilings together are too low for the demand, an address gets more than its ceiling.
        part = min(figures.parts.get(name, 0.0), demand.ceilings.get(name, inf))
        if name in figures.excess:
            overloading.append((part, figures.excess[name]))
        elif name in figures.used:
            fitting.append((part, min(figures.used[name], aim)))
    overloading.sort()
    high, excess = overloading[0]
    low, used = max(point for point in fitting if point[0] < high * (1 - MIN_GAP))
    advance = (aim - used) / (excess - used)
    if low:
        advance = min(max(advance, MIN_ADVANCE), MAX_ADVANCE)
    elif len(overloading) > 1 and excess > max(sqrt(overloading[1][1]), BEARABLE):
        advance = min(advance, DEEPER_CUTS[min(len(overloading), MAX_CUTS) - 2])
        if len(overloading) >= MAX_CUTS and name not in trials[-1].figures.stated:
            advance = 0.0  # a server that states its load may be busy for another reason, and keeps a few clients
    return max(low + advance * (high - low), MIN_CEILING)


def _room(ceilings: Mapping[str, float], figures: Figures) -> float:
    """The part of all queries for which the addresses with a limit have room."""
    queries = (min(capacity, ceilings.get(name, 1.0) * figures.total) for name, capacity in figures.capacities.items())
    return fsum(queries) / figures.total
