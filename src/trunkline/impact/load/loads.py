"""Turns counted queries into the loads of addresses and pools. Every figure that operators see is made here."""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass, replace
from math import sqrt

from trunkline.documents.capacity import states_utilisation
from trunkline.impact.changes.ttl_effect import TtlEffect
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.counted_loads import divide_as_counted
from trunkline.impact.load.traffic import Divided, divide
from trunkline.lines.table import LineTable
from trunkline.results.traffic import Load, Loads, Rates, Total
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.state import EngineState

ROUNDING_ERROR = 0.0015
"""Queries per second by which two rounded rates can differ although the load is the same."""


@dataclass(frozen=True, slots=True)
class Distribution:
    """How the answers in `compiled` divide the queries of this node (`local`), and those of all nodes (`total`)."""

    counted: Counted
    compiled: Compiled
    local: Divided
    total: Divided
    computed: Distribution | None = None
    """If the figures are counted: the computed ones, with which a forecast can be compared."""

    @classmethod
    def of(cls, counted: Counted, compiled: Compiled, table: LineTable) -> Distribution:
        """Divides the queries by computation, as a forecast must. Blocks, so call it in a thread."""
        total = divide(counted.counts, compiled, table)
        local = divide(counted.local.counts, compiled, table) if counted.sources else total
        return cls(counted, compiled, local, total)

    @classmethod
    def present(cls, counted: Counted, state: EngineState, *, for_forecast: bool = False) -> Distribution:
        """Divides the queries as the engine has counted them. `state` has the present answers. Blocks."""
        compiled = state.compiled
        table = state.compiler.table
        total = divide_as_counted(counted, compiled, table)
        local = divide_as_counted(counted.local, compiled, table) if counted.sources else total
        return cls(counted, compiled, local, total, cls.of(counted, compiled, table) if for_forecast else None)

    def address(self, name: str, after: Distribution | None = None) -> Load:
        """The load of an address now. If `after` is given, the result also has the load after that change."""
        local, total = self._rates(lambda divided: divided.addresses.get(name, 0), after)
        compiled = (after or self).compiled
        config = compiled.config
        capacity = config.addresses[name].capacity if name in config.addresses else None
        has_spill_over = bool(capacity) and name in compiled.spill_addresses
        summed = total if self.counted.sources else None
        return Load(name, local.now, local.then, capacity, summed, has_spill_over, title=config.servers.title(name))

    def pool(self, name: str, after: Distribution | None = None) -> Load:
        """The load of a pool now. If `after` is given, the result also has the load after that change."""
        local, total = self._rates(lambda divided: divided.pools.get(name, 0), after)
        return Load(name, local.now, local.then, total=total if self.counted.sources else None)

    def _rates(self, queries_in: Callable[[Divided], float], after: Distribution | None) -> tuple[Rates, Rates]:
        """The rates at this node, and at all nodes."""

        def rates_in(side: Distribution) -> tuple[float, float]:
            return side.counted.local.rate(queries_in(side.local)), side.counted.rate(queries_in(side.total))

        local, total = rates_in(self)
        if after is None:
            return Rates(local), Rates(total)
        local_before, total_before = rates_in(self.computed or self)
        local_after, total_after = rates_in(after)
        return forecast_of(local, local_before, local_after), forecast_of(total, total_before, total_after)

    def chance_error(self, load: Load) -> float:
        """The share of its capacity by which the present load of an address may be too high by chance, because its
        answers have only been counted for a short time: two standard deviations."""
        counted, divided = (
            (self.counted.local, self.local) if load.is_judged_at_one_node else (self.counted, self.total)
        )
        return counted.rate(2 * sqrt(divided.variances.get(load.name, 0))) / load.limit if load.limit else 0.0

    def loads(self, addresses: Iterable[Load], pools: Iterable[Load], after: Distribution | None = None) -> Loads:
        """Sorts these loads, and adds the period and the nodes for which queries were counted."""
        after = after or self
        counted = self.counted
        total = None
        if counted.sources:
            total = Total(
                nodes=counted.sources.nodes,
                missing=counted.sources.missing,
                seconds=round(counted.seconds, 1),
                estimated=counted.rate(max(self.total.estimated, after.total.estimated)),
                left_out=counted.rate(counted.left_out),
                sticky=counted.rate(max(self.total.sticky, after.total.sticky)),
            )
        local = counted.local
        return Loads(
            seconds=round(local.seconds, 1),
            addresses=_largest_first(addresses),
            pools=_largest_first(pools),
            estimated=local.rate(max(self.local.estimated, after.local.estimated)),
            left_out=local.rate(local.left_out),
            sticky=local.rate(max(self.local.sticky, after.local.sticky)),
            total=total,
        )


def forecast_of(now: float, computed_before: float, computed_after: float) -> Rates:
    """Applies a computed change to a counted rate. A loss takes its part of the rate. A gain is added, but gives at
    least the computed rate, because the large networks that are missing now may be among those that come."""
    if abs(computed_after - computed_before) <= ROUNDING_ERROR:
        return Rates(now, now)
    if computed_after < computed_before:
        return Rates(now, round(now * computed_after / computed_before, 3))
    return Rates(now, round(max(now + computed_after - computed_before, computed_after), 3))


def with_learned(load: Load, compiled: Compiled, learned: Mapping[str, float]) -> Load:
    """The load of an address with its `learned` capacity, if its server states its load."""
    address = compiled.config.addresses.get(load.name)
    if address is None or not states_utilisation(address, compiled.config):
        return load
    if load.name not in learned:
        return replace(load, capacity_unknown=not load.capacity)
    capacity = float(f"{learned[load.name]:.6g}")
    return replace(load, learned_capacity=capacity, spill_over=load.name in compiled.spill_addresses)


def changed_loads(counted: Counted, old: EngineState, new: EngineState, learned: Mapping[str, float]) -> Loads:
    """The addresses and pools whose query rate or capacity would change if the answers changed from `old` to `new`."""
    before = Distribution.present(counted, old, for_forecast=True)
    ttl_effect = TtlEffect.of(old, new.config)
    after = Distribution.of(ttl_effect.on_counted(counted), new.compiled, new.compiler.table)
    learned = ttl_effect.on_learned(learned, counted.counts)
    address_loads = []
    for name in before.total.addresses.keys() | after.total.addresses.keys():
        load = before.address(name, after)
        present = before.address(name)
        if _has_changed(load) or (load.capacity, load.spill_over) != (present.capacity, present.spill_over):
            address_loads.append(with_learned(load, new.compiled, learned))
    pool_loads = (before.pool(name, after) for name in before.total.pools.keys() | after.total.pools.keys())
    totals, server_of = _server_totals({load.name for load in address_loads}, before, after)
    address_loads = [replace(load, server=server_of.get(load.name, "")) for load in address_loads]
    return replace(before.loads(address_loads, filter(_has_changed, pool_loads), after), servers=_largest_first(totals))


def _server_totals(changed: Set[str], before: Distribution, after: Distribution) -> tuple[list[Load], dict[str, str]]:
    """The loads of the servers of the changed addresses, if several addresses have their queries. Also returns the
    server of each address in these totals."""
    members: dict[str, list[str]] = {}
    for name in sorted(before.total.addresses.keys() | after.total.addresses.keys()) if changed else ():
        side = after if name in after.compiled.config.addresses else before
        members.setdefault(side.compiled.config.servers.of(name).name, []).append(name)
    totals = []
    server_of = {}
    for server, names in members.items():
        if len(names) > 1 and not changed.isdisjoint(names):
            loads = [before.address(name, after) for name in names]
            local = _sum_of([Rates(load.now, load.then) for load in loads])
            total = _sum_of([load.summed for load in loads]) if before.counted.sources else None
            totals.append(Load(server, local.now, local.then, total=total))
            server_of.update(dict.fromkeys(names, server))
    return totals, server_of


def _sum_of(parts: Sequence[Rates]) -> Rates:
    return Rates(round(sum(part.now for part in parts), 3), round(sum(part.rate for part in parts), 3))


def _has_changed(load: Load) -> bool:
    return max(abs(load.rate - load.now), abs(load.summed.gain)) > ROUNDING_ERROR


def _largest_first(loads: Iterable[Load]) -> tuple[Load, ...]:
    """Loads with a warning come first. Then they are ordered by their increase, and then by their rate."""
    return tuple(sorted(loads, key=lambda load: (not load.warning, -load.summed.gain, -load.summed.rate, load.name)))
