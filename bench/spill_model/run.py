"""Lets time pass in a world: resolvers ask, the pacer measures, and the compiler decides."""

from collections import Counter, defaultdict, deque
from collections.abc import Collection, Mapping, Sequence
from copy import copy
from math import sqrt
from random import Random
from statistics import fmean

from spill_model.world import KEY, LINES, SITES, TTL, Resolver, World, availability_of, line_table
from trunkline.health.demand import Demand, Rates
from trunkline.health.given import Given
from trunkline.lines.catalogue import chain
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.spill_steps import Measured, Pacer
from trunkline.snapshot.views import view_of
from trunkline.steering.choice import Choice, ChosenPool
from trunkline.steering.shares import shares
from trunkline.steering.sticky import winner

TICK = 10
"""Seconds between two measurements."""

WINDOW = 60
"""Seconds over which a node averages queries."""


class Caches:
    """What the resolvers of one line have cached."""

    def __init__(self, resolvers: Sequence[Resolver], choice: Choice) -> None:
        self._resolvers = resolvers
        self._pools = choice.pools
        self.sites = _sites_of(resolvers, choice.pools)
        self.loads = Counter(self.sites)
        self.answer_rates = _answer_rates(resolvers, self.sites)
        """The answers per second that name each site."""
        self._outdated: dict[int, str] = {}
        """The site that a resolver will get with its next query, if it has another one."""

    def copy(self) -> Caches:
        """Caches with the same content that change independently."""
        other = copy(self)
        other.sites = list(self.sites)
        other.loads = Counter(self.loads)
        other._outdated = dict(self._outdated)
        return other

    def follow(self, choice: Choice, start: float, end: float) -> None:
        """The resolvers that ask in this time get the answers of a choice."""
        if choice.pools != self._pools:
            self._pools = choice.pools
            answers = _sites_of(self._resolvers, choice.pools)
            self.answer_rates = _answer_rates(self._resolvers, answers)
            self._outdated = {number: site for number, site in enumerate(answers) if site != self.sites[number]}
        for number in [*self._outdated]:
            resolver = self._resolvers[number]
            if (resolver.phase - start) % resolver.period < end - start:
                self.loads[self.sites[number]] -= 1
                self.sites[number] = self._outdated.pop(number)
                self.loads[self.sites[number]] += 1


def _answer_rates(resolvers: Sequence[Resolver], sites: Sequence[str]) -> dict[str, float]:
    rates: defaultdict[str, float] = defaultdict(float)
    for resolver, site in zip(resolvers, sites, strict=True):
        rates[site] += 1 / resolver.period
    return dict(rates)


def _sites_of(resolvers: Sequence[Resolver], pools: Sequence[ChosenPool]) -> list[str]:
    """The site that each resolver is answered with. A pool has the name of its site."""
    if len(pools) == 1:
        return [pools[0].name] * len(resolvers)
    networks = {resolver.network for resolver in resolvers}
    site_of = {network: winner(network, "pool", pools).name for network in networks}
    return [site_of[resolver.network] for resolver in resolvers]


class Run:
    """A world at some time."""

    def __init__(self, world: World, chance: Random) -> None:
        self.world = world
        self.now = 0.0
        self.growth = 1.0
        """A factor for the users and the queries of every resolver."""
        self._chance = chance
        self._failed: Collection[str] = ()
        self._compiler = Compiler(line_table())
        self._availability = availability_of(world.config, ())
        self._compiled = self._compiler.compile(world.config, self._availability)
        self._pacer = Pacer()
        self._recent_rates: deque[Mapping[str, float]] = deque(maxlen=WINDOW // TICK)
        self._recent_answers: deque[Mapping[str, float]] = deque(maxlen=WINDOW // TICK)
        """The answers per second by site, in each tick since the shares last changed."""
        self.caches = {line: Caches(world.resolvers[line], self.choice(line)) for line in LINES}

    def copy(self) -> Run:
        """A run that continues independently from this moment."""
        other = copy(self)
        other._pacer = copy(self._pacer)
        other._recent_rates = copy(self._recent_rates)
        other._recent_answers = copy(self._recent_answers)
        other.caches = {line: caches.copy() for line, caches in self.caches.items()}
        return other

    def choice(self, line: str) -> Choice:
        """The published choice for the clients on a line."""
        choices = self._compiled.choices[KEY]
        return choices[view_of(chain(line), frozenset().union(*choices))]

    def shares(self) -> dict[tuple[str, str], float]:
        """The published share of each line and site."""
        return {(line, share.address): share.part for line in LINES for share in shares(self.choice(line))}

    def utilisation(self) -> dict[str, float]:
        """How full each working site really is."""
        loads = sum((caches.loads for caches in self.caches.values()), Counter())
        working = {site: capacity for site, capacity in self.world.capacities.items() if site not in self._failed}
        return {site: self.growth * loads[site] / capacity for site, capacity in working.items()}

    def fail(self, sites: Collection[str]) -> None:
        """Publishes that exactly these sites are down."""
        self._failed = sites
        self._availability = availability_of(self.world.config, sites)
        self._compiled = self._recompiled([KEY])

    def wait(self, ttls: float) -> None:
        """Lets this many TTLs pass."""
        for _ in range(round(ttls * TTL / TICK)):
            self.tick()

    def tick(self) -> None:
        """Lets TICK seconds pass, and then publishes the demand that the pacer decides."""
        for line, caches in self.caches.items():
            caches.follow(self.choice(line), self.now, self.now + TICK)
        self.now += TICK
        stated = self.utilisation() if self.world.states_load else {}
        self._count()
        measured = Measured(self._query_rates(), stated, {KEY: self._given()})
        demand = self._pacer.next_demand(self._compiler, self._compiled, self._availability, measured, self.now)
        if demand is not None:
            self._compiled = self._recompiled((), demand)

    def _recompiled(self, keys: Collection[str], demand: Demand | None = None) -> Compiled:
        compiled = self._compiler.recompile(self._compiled, self.world.config, self._availability, keys, demand)
        if compiled.choices[KEY] != self._compiled.choices[KEY]:
            self._recent_answers.clear()
        return compiled

    def _count(self) -> None:
        """Counts the answers of one tick. They fluctuate like independent arrivals."""
        by_line: defaultdict[str, float] = defaultdict(float)
        by_site: defaultdict[str, float] = defaultdict(float)
        for line, caches in self.caches.items():
            for site, rate in caches.answer_rates.items():
                expected = self.growth * rate * TICK
                counted = max(0.0, self._chance.gauss(expected, sqrt(expected))) / TICK
                by_line[line] += counted
                by_site[site] += counted
        self._recent_rates.append(by_line)
        self._recent_answers.append(by_site)

    def _given(self) -> Given:
        seconds = TICK * len(self._recent_answers)
        rates = {site: fmean(rates.get(site, 0.0) for rates in self._recent_answers) for site in SITES}
        return Given(rates, self.now - seconds, seconds, is_current=True)

    def _query_rates(self) -> Rates:
        """The query rates of the last minute."""
        counters = self._compiled.snapshot.steered[steered_key(KEY)].plan.lines
        means = [fmean(rates.get(counter, 0.0) for rates in self._recent_rates) for counter in counters]
        return {(KEY, counters): means}
