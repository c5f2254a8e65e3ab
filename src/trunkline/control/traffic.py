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


def present_loads(
    meter: QueryMeter, published: EngineState, addresses: Collection[str], pools: Collection[str]
) -> Loads:
    """Of these addresses, of these pools and their addresses; without any, of all that get queries. Raises NotFound."""
    for kind, names in (("address", addresses), ("pool", pools)):
        for name in names:
            if (kind, name) not in published.compiled.config.documents:
                raise NotFound(Reason("not_found", kind=kind, name=name))
    counted = meter.read()
    config = published.compiled.config
    now = divide(counted.counts, published.compiled, published.compiler.table)
    if addresses or pools:
        addresses = [*addresses, *(ref.address for pool in pools for ref in config.pools[pool].addresses)]
    else:
        addresses = now.addresses
        pools = now.pools
    return Loads(
        round(counted.seconds, 1),
        _largest_first(
            Load(one, counted.rate(now.addresses.get(one, 0)), None, _capacity(config, one)) for one in {*addresses}
        ),
        _largest_first(Load(one, counted.rate(now.pools.get(one, 0))) for one in {*pools}),
        counted.rate(now.estimated),
        counted.rate(counted.left_out),
    )


def changed_loads(counted: Counted, published: EngineState, compiler: Compiler, compiled: Compiled) -> Loads:
    """The addresses and pools that get more or fewer queries with other answers, or have another capacity then."""
    now = divide(counted.counts, published.compiled, published.compiler.table)
    then = divide(counted.counts, compiled, compiler.table)

    def rates(before: Mapping[str, float], after: Mapping[str, float]) -> Iterable[tuple[str, float, float]]:
        return ((one, counted.rate(before.get(one, 0)), counted.rate(after.get(one, 0))) for one in {*before, *after})

    addresses = (Load(*one, _capacity(compiled.config, one[0])) for one in rates(now.addresses, then.addresses))
    before = published.compiled.config
    return Loads(
        round(counted.seconds, 1),
        _largest_first(one for one in addresses if _moves(one) or one.capacity != _capacity(before, one.name)),
        _largest_first(filter(_moves, (Load(*one) for one in rates(now.pools, then.pools)))),
        counted.rate(max(now.estimated, then.estimated)),
        counted.rate(counted.left_out),
    )


def _moves(load: Load) -> bool:
    """By more than rounding does."""
    return abs(load.rate - load.now) > 0.0015


def _capacity(config: Config, name: str) -> int | None:
    return config.addresses[name].capacity if name in config.addresses else None


def _largest_first(loads: Iterable[Load]) -> tuple[Load, ...]:
    """Those with a warning, then by what they gain, then by what they get."""
    return tuple(sorted(loads, key=lambda one: (not one.warning, one.now - one.rate, -one.rate, one.name)))
