"""Who must be out, by what people have asked for and were told. It imports nothing from trunkline."""

from collections.abc import Callable, Collection
from typing import NamedTuple


class Order(NamedTuple):
    """A drain or maintenance of a server, or of the pool or site at `site`. No two have the same reason."""

    scope: str
    target: str
    site: str
    tag: str | None
    by: str
    reason: str
    starts: float
    ends: float
    repeats: bool = False

    def is_harmed_by(self, person: str, successor: Order | None) -> bool:
        """Whether it is harm if this person ends it. People may end their own orders, but a plan that replaces one of
        a site or a series is usually meant as a further one. A longer drain harms nobody."""
        if person != self.by:
            is_drain_for_drain = successor and not (successor.starts or self.starts)
            return not (is_drain_for_drain and successor.ends > self.ends)
        if not (successor and successor.starts and self.starts):
            return False
        is_of_site = self.scope == "site"
        if is_of_site != (successor.scope == "site"):
            return is_of_site or self.repeats
        return self.repeats and not successor.repeats


class Model(NamedTuple):
    """`sites` has the site of each machine, and `out` the machines of each order."""

    sites: dict[str, str]
    out: frozenset[tuple[Order, str]] = frozenset()
    last: frozenset[tuple[Order, str]] = frozenset()
    """The orders that each machine had when it was last removed."""

    def at(self, site: str) -> set[str]:
        return {machine for machine in self.sites if self.sites[machine] == site}

    def machines_of(self, order: Order) -> set[str]:
        return {machine for other, machine in self.out if other == order}

    def ordered(self, order: Order, machines: Collection[str]) -> Model:
        return self._replace(out=self.out | {(order, machine) for machine in machines})

    def ended(self, machines: Collection[str], is_meant: Callable[[Order], bool]) -> Model:
        ending = {(order, machine) for order, machine in self.out if machine in machines and is_meant(order)}
        return self._replace(out=self.out - ending)

    def with_machines(self, sites: dict[str, str], told: str, former: Collection[tuple[Order, str]] = ()) -> Model:
        """New machines get the orders of their site and pool, and their `former` ones."""
        joined = sites.keys() - self.sites.keys()
        out = {(order, machine) for order, machine in self.out if machine in sites}
        out |= {(order, machine) for order, machine in former if machine in joined}
        for order in {order for order, _ in self.out}:
            is_whole = self.machines_of(order) == self.at(order.site)
            is_for_site = order.scope == "site" and "but not its new servers" not in told
            is_for_pool = order.scope == "pool" and "each earlier server" not in told
            if is_whole and (is_for_site or is_for_pool):
                out |= {(order, machine) for machine in joined if sites[machine] == order.site}
        last = {(order, machine) for order, machine in self.last if machine not in self.sites}
        last |= {(order, machine) for order, machine in self.out if machine not in sites}
        return Model(sites, frozenset(out), frozenset(last))

    def undone(self, before: Model, after: Model, told: str) -> Model:
        """Without the write that led from `before` to `after`."""
        if before.sites != after.sites:
            added = after.sites.keys() - before.sites.keys()
            sites = {machine: site for machine, site in self.sites.items() if machine not in added}
            sites |= {machine: site for machine, site in before.sites.items() if machine not in after.sites}
            return self.with_machines(sites, told, before.out)
        begun = {order for order, _ in after.out - before.out}
        model = self.ended(self.sites, begun.__contains__)
        for order, machine in before.out - after.out:
            was_whole = before.machines_of(order) == before.at(order.site) and not after.machines_of(order)
            machines = self.at(order.site) if order.scope == "site" and was_whole else self.sites.keys() & {machine}
            model = model.ordered(order, machines)
        return model
