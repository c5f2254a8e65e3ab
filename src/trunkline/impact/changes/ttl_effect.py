"""Forecasts the queries after a change of `ttl`.

The forecast assumes that resolvers ask as soon as an answer expires, so it is the most that the change can do.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from trunkline.documents.capacity import spills_over
from trunkline.documents.config import Config
from trunkline.documents.containers.copy_on_write import changed_keys
from trunkline.health.demand import Counts, Demand
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.traffic import divide
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.state import EngineState


@dataclass(frozen=True)
class TtlEffect:
    """The `factors` by which the queries of some access domains change, starting from the state `before`."""

    before: EngineState
    factors: Mapping[str, float]

    @classmethod
    def of(cls, before: EngineState, after: Config) -> TtlEffect:
        """The effect of the TTLs in a new configuration."""
        factors = {}
        for key in changed_keys(before.config.access_domains, after.access_domains):
            old = before.config.access_domains.get(key)
            new = after.access_domains.get(key)
            if not (old and new) or old.ttl == new.ttl:
                continue
            entry = before.compiled.snapshot.steered.get(steered_key(key))
            host_ttls = []
            if entry and not spills_over(old, before.config):  # otherwise the queries are converted to `ttl` already
                host_ttls = [answer.ttl for answer in entry.answers if answer.ttl is not None]
            old_ttl, new_ttl = (max(min([domain.ttl, *host_ttls]), 1) for domain in (old, new))
            factors[key] = old_ttl / new_ttl
        return cls(before, factors)

    def on_counted(self, counted: Counted) -> Counted:
        """The queries at this node and at all nodes."""
        if not self.factors:
            return counted
        sources = counted.sources and counted.sources._replace(local=self.on_counted(counted.local))
        return counted._replace(counts=self._scaled(counted.counts), sources=sources)

    def on_demand(self, demand: Demand) -> Demand:
        """The demand that spill-over will reach."""
        if not (self.factors and demand):
            return demand
        return replace(
            demand, rates=self._scaled(demand.rates), capacities=self.on_learned(demand.capacities, demand.rates)
        )

    def on_learned(self, learned: Mapping[str, float], counts: Counts) -> Mapping[str, float]:
        """The capacities that follow from stated load. They change like the queries, because the users are the same."""
        if not (self.factors and learned):
            return learned
        compiled = self.before.compiled
        table = self.before.compiler.table
        old = divide(counts, compiled, table).addresses
        new = divide(self._scaled(counts), compiled, table).addresses
        return {name: capacity * (new[name] / old[name] if old.get(name) else 1) for name, capacity in learned.items()}

    def _scaled(self, counts: Counts) -> Counts:
        changed = {
            (key, lines): tuple([number * self.factors[key] for number in numbers])
            for (key, lines), numbers in counts.items()
            if key in self.factors
        }
        return {**counts, **changed}
