"""The loads of addresses and pools from the answers that were counted."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from trunkline.health.demand import Counts
from trunkline.health.given import Given
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.traffic import Divided, divide
from trunkline.lines.table import LineTable
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.steering.shares import Share, shares


class _Layout(NamedTuple):
    """What the choices of an access domain mean for its counted answers."""

    pools: Mapping[str, Mapping[str, float]]
    """For each address in the choices, the part of its answers that comes from each of its pools."""
    is_sticky: bool
    is_flattened: bool


def divide_as_counted(counted: Counted, compiled: Compiled, table: LineTable) -> Divided:
    """How the queries were really divided, in the unit of `counted.counts`. `compiled` has the present answers.

    The queries of an access domain whose answers have just changed are divided by computation instead, so that the
    effect of a failover shows at once. Only computed queries are `estimated` or `sticky`.
    """
    addresses: defaultdict[str, float] = defaultdict(float)
    pools: defaultdict[str, float] = defaultdict(float)
    variances: defaultdict[str, float] = defaultdict(float)
    layouts: dict[int, _Layout] = {}
    counted_keys = set()
    sticky = 0.0
    for key, given in (counted.answers or {}).items():
        choices = compiled.choices.get(key)
        if not choices:
            continue
        if id(choices) not in layouts:
            layouts[id(choices)] = _layout_of(choices)
        layout = layouts[id(choices)]
        if not _is_usable(given, layout):
            continue
        counted_keys.add(key)
        if layout.is_sticky:
            sticky += given.estimated * counted.seconds
        for address, rate in given.rates.items():
            count = rate * counted.seconds
            addresses[address] += count
            for pool, part in (layout.pools.get(address) or _former_pool(address, key, compiled)).items():
                pools[pool] += count * part
            if given.is_restarted:
                variances[address] += count * counted.seconds / given.seconds
    others: Counts = {name: queries for name, queries in counted.counts.items() if name[0] not in counted_keys}
    computed = divide(others, compiled, table)
    for sums, counts in ((addresses, computed.addresses), (pools, computed.pools)):
        for name, count in counts.items():
            sums[name] += count
    return Divided(dict(addresses), dict(pools), computed.estimated, computed.sticky + sticky, dict(variances))


def _is_usable(given: Given, layout: _Layout) -> bool:
    """Whether the counted answers say more about the present load than a computation does."""
    if not given.seconds:
        return False
    if not given.is_restarted:
        return True
    is_computable = not (layout.is_sticky or layout.is_flattened)  # the queries by line then tell the answers
    if is_computable or not given.rates:
        return False
    # A step of the shares changes little, and computed figures would hide an overload until the next counts are in.
    return given.is_current or given.rates.keys() <= layout.pools.keys()


def _layout_of(choices: Choices) -> _Layout:
    distinct = {id(choice): choice for choice in choices.values()}.values()
    chosen = [(pool.name, address) for choice in distinct for pool in choice.pools for address in pool.addresses]
    pools: defaultdict[str, dict[str, float]] = defaultdict(dict)
    for pool, address in chosen:
        pools[address.name][pool] = 1.0
    if shared := [address for address, parts in pools.items() if len(parts) > 1]:
        all_shares = [share for choice in distinct for share in shares(choice)]
        pools.update({name: _parts_by_pool(name, all_shares) for name in shared})
    is_flattened = any(address.is_flattened for _, address in chosen)
    return _Layout(dict(pools), any(choice.is_sticky for choice in distinct), is_flattened)


def _parts_by_pool(address: str, all_shares: Sequence[Share]) -> dict[str, float]:
    """The engine does not count by pool, so an address in several pools is divided by its computed shares."""
    parts: defaultdict[str, float] = defaultdict(float)
    for share in all_shares:
        if share.address == address and share.part:
            parts[share.pool] += share.part
    total = sum(parts.values())
    return {pool: part / total for pool, part in parts.items()}


def _former_pool(address: str, key: str, compiled: Compiled) -> Mapping[str, float]:
    """The pool of an address that is no longer in the answers of this access domain; empty if it has none."""
    own_pools = compiled.config.pools_of_address.get(address, ())
    refs = compiled.config.access_domains[key].pools
    return next(({ref.pool: 1.0} for ref in refs if ref.pool in own_pools), {})
