"""Decides the demand from which spill-over computes its shares, and reports spills and missing figures."""

import asyncio
import math
from collections.abc import Callable, Mapping, Sequence
from functools import cache

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.pool import Address
from trunkline.engine import Sample
from trunkline.health.demand import NO_DEMAND, Demand, Lines, Rates
from trunkline.impact.analyses import spills_of
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, Trigger
from trunkline.node.loops.senders import count_by_network, first_sender
from trunkline.node.problems import Finding
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.node.traffic.query_rates import MIN_COUNTED_SECONDS, WINDOW
from trunkline.node.traffic.query_sum import MISSING_AFTER, QuerySum
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DEMAND_INCOMPLETE, SPILLING
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.spill_steps import Measured, Pacer
from trunkline.snapshot.state import EngineState

IDLE_INTERVAL = 10.0
"""Seconds between two decisions while no clients spill over. Such decisions change no answer, and only prepare for a
failure."""

FOLLOW_INCREASES_AFTER = 300.0
"""While the figures of a node are missing, the demand stays unchanged for this many seconds. After that the demand may
rise, because the true demand is at least what the remaining nodes count."""


class DemandSteps(Loop):
    """Moves the agreed demand towards the queries of all nodes; `Pacer` says how far and when.

    `utilisation` returns what servers state about their load now, by address. `samples` returns the queries that
    this node has recently sampled, given the monotonic time.
    """

    name = "spill_over"
    interval = 1.0
    max_cpu_share = 0.05
    on_one_node = True

    def __init__(
        self,
        agreement: Agreement,
        queries: QuerySum,
        published: Callable[[], EngineState],
        utilisation: Callable[[], Mapping[str, float]],
        samples: Callable[[float], Sequence[Sample]],
    ) -> None:
        super().__init__()
        self._agreement = agreement
        self._queries = queries
        self._published = published
        self._utilisation = utilisation
        self._samples = samples
        self._pacer = Pacer()
        self._decided_at = -math.inf
        self._unused_since: float | None = None

    def stand_by(self) -> None:
        """Forgets when the shares last changed, so that this node waits for one TTL after it takes over."""
        self._pacer = Pacer()
        self._unused_since = None

    async def step(self, now: Now) -> Outcome:
        """Decides a new demand, if one is due."""
        agreed = self._agreement.newest
        published = self._published()
        if published.compiled.demand is not agreed.demand:
            return Outcome()  # the last decision is not published yet
        if await _spill_addresses(published):
            self._unused_since = None
            demand = await self._next_demand(published, now.monotonic)
        else:
            demand = self._without_spill_over(agreed.demand, now.monotonic)
        if demand is not None and self._agreement.newest is agreed:
            self._decided_at = now.monotonic
            self._agreement.decide(demand)
        return Outcome()

    def _without_spill_over(self, agreed: Demand, now: float) -> Demand | None:
        """Drops a demand that has been unused for WINDOW. The delay allows for a configuration that arrives late."""
        if self._unused_since is None:
            self._unused_since = now
        return NO_DEMAND if agreed and now - self._unused_since >= WINDOW else None

    async def _next_demand(self, published: EngineState, now: float) -> Demand | None:
        compiled = published.compiled
        if compiled.demand and not compiled.spill.spilling and now - self._decided_at < IDLE_INTERVAL:
            return None
        overdue = self._queries.overdue()
        if any(silence < FOLLOW_INCREASES_AFTER for silence in overdue.values()):
            return None
        # Capacities are not learned from partial figures, which would make every server look too small.
        utilisation = {} if overdue else self._utilisation()
        samples = self._samples(now)

        def decide() -> Demand | None:
            counted = self._queries.read()
            if counted.local.seconds < MIN_COUNTED_SECONDS:
                return None
            rates = _at_least(counted.rates, compiled.demand.rates) if overdue else counted.rates
            answers = {} if overdue else counted.answers  # partial figures would show wrong proportions
            sampled = cache(lambda: count_by_network(samples, compiled))
            measured = Measured(rates, utilisation, answers or {}, sampled)
            return self._pacer.next_demand(published.compiler, compiled, published.availability, measured, now)

        return await asyncio.to_thread(decide)


def _at_least(measured: Rates, agreed: Rates) -> Rates:
    """The higher of the measured and the agreed rate, for each line of each access domain.

    If the lines of an access domain have changed, its rates cannot be compared by line. Then either all its measured
    rates or all its agreed rates are kept, whichever have the higher sum.
    """
    measured_lines = Demand(measured).lines_by_key
    agreed_lines = Demand(agreed).lines_by_key
    higher: dict[tuple[str, Lines], Sequence[float]] = {}
    for key in measured_lines.keys() | agreed_lines.keys():
        new = {(key, lines): measured[key, lines] for lines in measured_lines.get(key, ())}
        old = {(key, lines): agreed[key, lines] for lines in agreed_lines.get(key, ())}
        if new.keys() == old.keys():
            higher |= {name: tuple(map(max, rates, old[name], strict=False)) for name, rates in new.items()}
        else:
            higher |= max(old, new, key=_total_rate)
    return higher


def _total_rate(rates: Rates) -> float:
    return sum(map(sum, rates.values()))


class SpillPreparation(Loop):
    """Finds in advance the addresses to which clients can spill over.

    A failover then has to repeat this search only for the names that use the failed server.
    """

    name = "spill_preparation"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, published: Callable[[], EngineState]) -> None:
        super().__init__()
        self._published = published

    async def step(self, now: Now) -> Outcome:
        """Prepares the access domains that were compiled since the last step."""
        published = self._published()
        compiled = published.compiled

        def prepare() -> None:
            for claim in compiled.spill.claims.values():
                claim.prepare(compiled.config, published.availability)

        await off_loop(prepare, len(compiled.spill.claims))
        return Outcome()


class MissingDemandWatch(Loop):
    """Reports the nodes whose query counts are missing, because spill-over then cannot follow the demand."""

    name = "missing_demand"
    interval = 2.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, queries: QuerySum, published: Callable[[], EngineState]) -> None:
        super().__init__()
        self._queries = queries
        self._published = published

    async def step(self, now: Now) -> Outcome:
        """Reports the nodes that have been silent for longer than a restart takes."""
        names = tuple(name for name, silence in self._queries.silences().items() if silence >= MISSING_AFTER)
        if not (names and await _spill_addresses(self._published())):
            return Outcome()
        reason = Reason(DEMAND_INCOMPLETE.code, nodes=names, name=names[0], minutes=round(FOLLOW_INCREASES_AFTER / 60))
        return Outcome(findings=[Finding(DEMAND_INCOMPLETE, reason, names)])


class SpillWatch(Loop):
    """Reports that spill-over moves clients.

    An alert is sent when spill-over starts, when another address becomes full, and when spill-over ends. Other changes
    of the shares cause no alert. `senders` returns the sender that makes most of the demand, by address.
    """

    name = "spills"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self, published: Callable[[], EngineState], senders: Callable[[], Mapping[str, Reason]] = dict
    ) -> None:
        super().__init__()
        self._published = published
        self._senders = senders

    async def step(self, now: Now) -> Outcome:
        """Reports the full addresses, with the shares."""
        published = self._published()
        spills = await off_loop(lambda: spills_of(published), len(published.compiled.spill.spilling))
        if spills is None:
            return Outcome()
        reason = Reason(SPILLING.code, cause=spills.reason, sender=first_sender(self._senders(), spills.full_addresses))
        reason = published.config.servers.retitled(reason)
        objects = {Address.kind: spills.full_addresses, AccessDomain.kind: spills.keys}
        return Outcome(findings=[Finding(SPILLING, reason, spills.full_addresses, objects=objects)])


async def _spill_addresses(published: EngineState) -> frozenset[str]:
    config = published.compiled.config
    return await off_loop(
        lambda: published.compiled.spill_addresses, len(config.addresses) + len(config.access_domains)
    )
