"""The present queries per second by address and pool."""

from collections.abc import Collection

from trunkline.errors import NotFound
from trunkline.impact.analyses import spills_of
from trunkline.impact.load.loads import Distribution
from trunkline.node.traffic.query_rates import QueryMeter
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Loads
from trunkline.snapshot.state import EngineState


def present_loads(
    queries: QuerySum | QueryMeter, published: EngineState, addresses: Collection[str], pools: Collection[str]
) -> Loads:
    """The query rates of these addresses, and of these pools and their addresses. Raises NotFound.

    If no address and no pool is given, the result has all addresses and pools that get queries, and the full
    addresses.
    """
    config = published.compiled.config
    for kind, names in (("address", addresses), ("pool", pools)):
        for name in names:
            if (kind, name) not in config.documents:
                raise NotFound(Reason("not_found", kind=kind, name=name))
    present = Distribution.present(queries.read(), published)
    if addresses or pools:
        members = [ref.address for pool in pools for ref in config.pools[pool].addresses]
        addresses = [*addresses, *members]
    else:
        spills = spills_of(published)
        addresses = [*present.total.addresses, *(spills.full_addresses if spills else ())]
        pools = present.total.pools
    return present.loads(map(present.address, set(addresses)), map(present.pool, set(pools)))
