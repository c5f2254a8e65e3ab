"""Queries per second by address and pool: now, and with the answers of a plan or a simulation."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from trunkline.documents.config import Config
from trunkline.errors import NotFound
from trunkline.node.publisher import EngineState
from trunkline.node.query_rates import Counted, QueryMeter
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load, Loads
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.snapshot.traffic import divide

ROUNDING_ERROR = 0.0015
"""Queries per second by which two rounded rates can differ although the load is the same."""


def present_loads(
    meter: QueryMeter, published: EngineState, addresses: Collection[str], pools: Collection[str]
) -> Loads:
    """The query rates of these addresses, and of these pools and their addresses. Raises NotFound.

    If no address and no pool is given, the result has all addresses and pools that get queries.
    """
    config = published.compiled.config
    for kind, names in (("address", addresses), ("pool", pools)):
        for name in names:
            if (kind, name) not in config.documents:
                raise NotFound(Reason("not_found", kind=kind, name=name))
    counted = meter.read()
    queries = divide(counted.counts, published.compiled, published.compiler.table)
    if addresses or pools:
        members = [ref.address for pool in pools for ref in config.pools[pool].addresses]
        addresses = [*addresses, *members]
    else:
        addresses = queries.addresses
        pools = queries.pools
    address_loads = [
        Load(name, now=counted.rate(queries.addresses.get(name, 0)), capacity=_capacity(config, name))
        for name in set(addresses)
    ]
    pool_loads = [Load(name, counted.rate(queries.pools.get(name, 0))) for name in set(pools)]
    return Loads(
        seconds=round(counted.seconds, 1),
        addresses=_largest_first(address_loads),
        pools=_largest_first(pool_loads),
        estimated=counted.rate(queries.estimated),
        left_out=counted.rate(counted.left_out),
        sticky=counted.rate(queries.sticky),
    )


def changed_loads(counted: Counted, published: EngineState, compiler: Compiler, compiled: Compiled) -> Loads:
    """The addresses and pools whose query rate or capacity would change if the node answered from `compiled`."""
    before = divide(counted.counts, published.compiled, published.compiler.table)
    after = divide(counted.counts, compiled, compiler.table)
    address_loads = []
    for load in _compare(counted, before.addresses, after.addresses):
        capacity = _capacity(compiled.config, load.name)
        if _has_changed(load) or capacity != _capacity(published.compiled.config, load.name):
            address_loads.append(Load(load.name, now=load.now, then=load.rate, capacity=capacity))
    pool_loads = [load for load in _compare(counted, before.pools, after.pools) if _has_changed(load)]
    return Loads(
        seconds=round(counted.seconds, 1),
        addresses=_largest_first(address_loads),
        pools=_largest_first(pool_loads),
        estimated=counted.rate(max(before.estimated, after.estimated)),
        left_out=counted.rate(counted.left_out),
        sticky=counted.rate(max(before.sticky, after.sticky)),
    )


def _compare(counted: Counted, before: Mapping[str, float], after: Mapping[str, float]) -> Iterable[Load]:
    for name in before.keys() | after.keys():
        yield Load(name, now=counted.rate(before.get(name, 0)), then=counted.rate(after.get(name, 0)))


def _has_changed(load: Load) -> bool:
    return abs(load.rate - load.now) > ROUNDING_ERROR


def _capacity(config: Config, name: str) -> int | None:
    return config.addresses[name].capacity if name in config.addresses else None


def _largest_first(loads: Iterable[Load]) -> tuple[Load, ...]:
    """Loads with a warning come first. Then they are ordered by their increase, and then by their rate."""
    return tuple(sorted(loads, key=lambda load: (not load.warning, load.now - load.rate, -load.rate, load.name)))
