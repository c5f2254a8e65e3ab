"""Lets sites fail, and judges what follows."""

from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

import networkx

from spill_model.run import TICK, Run
from spill_model.world import LINES, TTL

SETTLING_TTLS = 3
OBSERVED_TTLS = 7

MAX_UTILISATION = 1.05
MAX_SWING = 0.05
MAX_MOVED_RATIO = 1.1


class Trial(NamedTuple):
    """The result of one failure. Utilisation and swing are observed after SETTLING_TTLS."""

    failed: Collection[str]
    mean_utilisation: float
    """The whole load, as a part of the capacity that is left."""
    peak_utilisation: float
    """The highest of any site at any time."""
    swing: float
    """The largest difference between two shares that a line had at a site."""
    moved_ratio: float | None
    """The clients that end at another site, divided by the fewest that must; None if the capacity is too small."""

    @property
    def is_good(self) -> bool:
        """Whether all limits hold. If the capacity is too small, sites may exceed it by as much as the mean does."""
        is_even = self.peak_utilisation <= MAX_UTILISATION * max(1.0, self.mean_utilisation)
        return is_even and self.swing < MAX_SWING and (self.moved_ratio or 1.0) <= MAX_MOVED_RATIO


def try_failure(before: Run, failed: Collection[str], settling_ttls: int = SETTLING_TTLS) -> Trial:
    """Continues a copy of the run with these sites down."""
    run = before.copy()
    run.fail(failed)
    run.wait(settling_ttls)
    peak = 0.0
    observed_shares = []
    for _ in range(OBSERVED_TTLS * TTL // TICK):
        peak = max(peak, *run.utilisation().values())
        observed_shares.append(run.shares())
        run.tick()
    swing = 0.0
    for line_and_site in set().union(*observed_shares):
        parts = [shares.get(line_and_site, 0.0) for shares in observed_shares]
        swing = max(swing, max(parts) - min(parts))
    load = sum(map(len, run.world.resolvers.values()))
    capacity = sum(run.world.capacities[site] for site in run.utilisation())
    fewest = fewest_moves(before, failed)
    return Trial(failed, load / capacity, peak, swing, _moved(before, run) / fewest if fewest else None)


def fewest_moves(before: Run, failed: Collection[str]) -> int | None:
    """The optimum of the linear program "move as few resolvers as possible, and overload no site"; None if it has no
    solution. It is a flow of minimum cost, in which a resolver costs 1 unless it stays."""
    loads: defaultdict[str, int] = defaultdict(int)
    for caches in before.caches.values():
        for site, load in caches.loads.items():
            loads[site] += load
    graph = networkx.DiGraph()
    graph.add_node("served", demand=sum(loads.values()))
    working = [site for site in before.world.capacities if site not in failed]
    for site in working:
        graph.add_edge(site, "served", capacity=int(before.world.capacities[site]), weight=0)
    for origin, load in loads.items():
        graph.add_node(("clients", origin), demand=-load)
        for site in working:
            graph.add_edge(("clients", origin), site, weight=int(site != origin))
    try:
        return int(networkx.min_cost_flow_cost(graph))
    except networkx.NetworkXUnfeasible:
        return None


def _moved(before: Run, after: Run) -> int:
    moved = 0
    for line in LINES:
        pairs = zip(before.caches[line].sites, after.caches[line].sites, strict=True)
        moved += sum(old != new for old, new in pairs)
    return moved
