"""Says how a choice divides its clients among addresses.

A query counts for the address that comes first in its answer, because most clients connect to that one.
"""

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw


class Share(NamedTuple):
    """The part of the answers that begin with an address from a pool."""

    pool: str
    address: str
    part: float


def shares(choice: Choice) -> tuple[Share, ...]:
    """How often each address comes first in the answer. Records from `all_down_records` have no share."""
    pools = [_each_record_apart(pool) for pool in choice.pools]
    if not choice.draw.is_weighted:
        pools = _each_endpoint_once(pools)
    parts: defaultdict[tuple[str, str], float] = defaultdict(float)
    for pool, pool_part in zip(pools, _parts(choice.draw, pools), strict=True):
        for address, address_part in zip(pool.addresses, _parts(pool.draw, pool.addresses), strict=True):
            if address.name:
                parts[pool.name, address.name] += pool_part * address_part
    return tuple(Share(pool_name, address_name, part) for (pool_name, address_name), part in parts.items())


def _each_record_apart(pool: ChosenPool) -> ChosenPool:
    """The pool with a separate member for each IP address of its flattened addresses. A pool that selects a member by
    weight is returned unchanged."""
    is_drawn = pool.draw.is_weighted and len(pool.addresses) > 1
    if is_drawn or not any(address.records for address in pool.addresses):
        return pool
    by_endpoint: dict[str, ChosenAddress] = {}
    for address in pool.addresses:
        for endpoint in address.answered:
            by_endpoint.setdefault(endpoint, ChosenAddress(address.name, endpoint, address.weight))
    return pool._replace(draw=Draw.ROTATE, addresses=tuple(by_endpoint.values()))


def _parts(draw: Draw, members: Sequence[ChosenPool | ChosenAddress]) -> list[float]:
    """The part of the answers in which each member comes first."""
    weights = [member.weight if draw.is_weighted else 1 for member in members]
    total = sum(weights)
    return [weight / total for weight in weights]


def _each_endpoint_once(pools: list[ChosenPool]) -> list[ChosenPool]:
    """The pools without the addresses that earlier pools always return, as in `answer_of`."""
    if len(pools) == 1:
        return pools
    seen: set[str] = set()
    reduced_pools = []
    for pool in pools:
        if pool.draw.is_weighted and len(pool.addresses) > 1:
            reduced_pools.append(pool)
        elif new_addresses := tuple(address for address in pool.addresses if address.endpoint not in seen):
            reduced_pools.append(ChosenPool(pool.name, pool.weight, Draw.ROTATE, new_addresses, ()))
            seen.update(address.endpoint for address in new_addresses)
    return reduced_pools
