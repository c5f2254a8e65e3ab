"""Queries per second by address and pool: now, and with the answers of a plan or a simulation."""

from __future__ import annotations

from collections.abc import Collection

from trunkline.errors import NotFound
from trunkline.node.engine_state import EngineState
from trunkline.node.loads import Distribution
from trunkline.node.query_rates import Counted, QueryMeter
from trunkline.node.query_sum import QuerySum
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load, Loads
from trunkline.snapshot.compile import Compiled, Compiler

ROUNDING_ERROR = 0.0015
"""Queries per second by which two rounded rates can differ although the load is the same."""


def present_loads(
    queries: QuerySum | QueryMeter, published: EngineState, addresses: Collection[str], pools: Collection[str]
) -> Loads:
    """The query rates of these addresses, and of these pools and their addresses. Raises NotFound.

    If no address and no pool is given, the result has all addresses and pools that get queries.
    """
    config = published.compiled.config
    for kind, names in (("address", addresses), ("pool", pools)):
        for name in names:
            if (kind, name) not in config.documents:
                raise NotFound(Reason("not_found", kind=kind, name=name))
    present = Distribution.of(queries.read(), published.compiled, published.compiler.table)
    if addresses or pools:
        members = [ref.address for pool in pools for ref in config.pools[pool].addresses]
        addresses = [*addresses, *members]
    else:
        addresses = present.total.addresses
        pools = present.total.pools
    return present.loads(map(present.address, set(addresses)), map(present.pool, set(pools)))


def changed_loads(counted: Counted, published: EngineState, compiler: Compiler, compiled: Compiled) -> Loads:
    """The addresses and pools whose query rate or capacity would change if the node answered from `compiled`."""
    before = Distribution.of(counted, published.compiled, published.compiler.table)
    after = Distribution.of(counted, compiled, compiler.table)
    address_loads = []
    for name in before.total.addresses.keys() | after.total.addresses.keys():
        load = before.address(name, after)
        present = before.address(name)
        if _has_changed(load) or (load.capacity, load.spill_over) != (present.capacity, present.spill_over):
            address_loads.append(load)
    pool_loads = (before.pool(name, after) for name in before.total.pools.keys() | after.total.pools.keys())
    return before.loads(address_loads, filter(_has_changed, pool_loads), after)


def _has_changed(load: Load) -> bool:
    return max(abs(load.rate - load.now), abs(load.summed.gain)) > ROUNDING_ERROR
