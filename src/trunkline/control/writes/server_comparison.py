"""Compares the servers before and after a write, and names what of a server the write leaves out or overwrites. That
can be intended, so these are warnings."""

import time
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from trunkline.control.listing import listing
from trunkline.control.lookup import domains_using, pools_using
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.drains.overlapping_drains import drains_of
from trunkline.documents.drains.server_orders import STATES, common_orders
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Address, Pool
from trunkline.documents.servers import Server
from trunkline.errors import Problem
from trunkline.impact.typed_names import typed_name
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


class _Use(NamedTuple):
    """How an access domain uses a server."""

    endpoints: frozenset[str]
    enabled: frozenset[tuple[bool, bool]]
    drains: frozenset[object]
    shares: frozenset[int]
    pool_count: int


_Uses = Mapping[str, _Use]
"""By the name of the server."""


def compare_servers(before: Config, after: Config, keys: Sequence[Key], *, is_for_all_names: bool) -> Iterator[Problem]:
    """`keys` are the changed objects. A write that `is_for_all_names`, as an undo is, should leave them alike."""
    addresses = [name for kind, name in keys if kind == Address.kind]
    pools = [name for kind, name in keys if kind == Pool.kind]
    yield from _former_endpoints(before, after, addresses)
    reasons = [*_partly_enabled(before, after, addresses), *_lost_shares(before, after, pools)]
    reasons += _joined_machines(before, after, addresses)
    reasons += _joined_drained_pools(before, after, pools)
    reasons += _replaced_orders(before, after, keys)
    if is_for_all_names:
        reasons += _names_apart(before, after, keys)
    yield from (Problem("", "", reason) for reason in dict.fromkeys(reasons))


def _former_endpoints(before: Config, after: Config, addresses: Iterable[str]) -> Iterator[Problem]:
    """One warning for each former endpoint that other addresses keep, and for each checked endpoint that stays."""
    moved: dict[str, Address] = {}
    still_checked: dict[Reason, str] = {}
    for name in addresses:
        old = before.addresses.get(name)
        new = after.addresses.get(name)
        if old and new and old.endpoint != new.endpoint:
            moved[old.endpoint] = new
            checked = {ref.endpoint for ref in old.monitors} & {ref.endpoint for ref in new.monitors}
            for other in sorted(filter(None, checked - {new.endpoint})):
                still_checked.setdefault(Reason("checked_endpoint_stays", endpoint=new.endpoint, other=other), name)
    yield from (Problem(f"{Address.kind} {name}", "monitors", reason) for reason, name in still_checked.items())
    for endpoint, new in moved.items():
        present = set(after.addresses_at.get(endpoint, ()))
        names = [name for name in before.addresses_at[endpoint] if name in present]
        if not names:
            continue
        server = after.servers.of(names[0])
        reason = listing("former_endpoint_stays", names, endpoint=endpoint, name=server.name, other=new.endpoint)
        yield Problem(f"{Address.kind} {new.name}", "endpoint", reason)


def _partly_enabled(before: Config, after: Config, addresses: Iterable[str]) -> Iterator[Reason]:
    """The disabled servers that get users again through a new address."""
    created = [name for name in addresses if name not in before.addresses and after.addresses[name].enabled]
    for server, names in after.servers.grouped(created).items() if created else ():
        others = [address for address in server.addresses if address.name in before.addresses]
        if server.is_named and others and not any(address.enabled for address in others):
            yield listing("server_partly_enabled", names, name=server.name)


def _joined_machines(before: Config, after: Config, addresses: Iterable[str]) -> Iterator[Reason]:
    """The new addresses that have the name of a server, and a second IP address of one version. The files of two
    scenarios do that if both were written before either was applied."""
    created = [name for name in addresses if name not in before.addresses and after.addresses[name].server]
    for server, names in after.servers.grouped(created).items() if created else ():
        types = {address.endpoint: address.type for address in server.addresses if address.name in before.addresses}
        for new in map(after.addresses.__getitem__, names):
            alike = [endpoint for endpoint, type_ in types.items() if type_ == new.type]
            if alike and new.endpoint not in alike:
                yield Reason("server_gets_second_endpoint", name=server.name, endpoint=new.endpoint, other=min(alike))


def _joined_drained_pools(before: Config, after: Config, pools: Iterable[str]) -> Iterator[Reason]:
    """The machines that lack the drain or maintenance of all earlier members of their pool. They do not take it over,
    because they may be the successors."""
    if not (before.overrides or before.maintenance):
        return
    pools_by_fact = defaultdict(list)
    for pool in (name for name in pools if name in before.pools and name in after.pools):
        earlier = dict.fromkeys(ref.address for ref in before.pools[pool].addresses)
        joined = [ref.address for ref in after.pools[pool].addresses if ref.address not in earlier]
        in_use = [name for name in earlier if name in before.servers.of(name).types] if joined else []
        for order in common_orders(in_use, before):
            for server in after.servers.names(name for name in joined if _lacks(name, order, after)):
                pools_by_fact[server, order.kind].append(pool)
    for (server, kind), names in pools_by_fact.items():
        yield listing("pool_order_missed", names, name=server, state=STATES[kind])


def _lacks(name: str, order: Document, config: Config) -> bool:
    own = config.of_kind(order.kind).get(name)
    if isinstance(order, Maintenance):
        return not (isinstance(own, Maintenance) and own.schedule == order.schedule)
    now = time.time()
    return bool(drains_of(order, now).keys() - drains_of(own, now).keys())


def _lost_shares(before: Config, after: Config, pools: Iterable[str]) -> Iterator[Reason]:
    """The servers that had a share of a pool, and are only standbys since it has become a sequence."""
    for name in (name for name in pools if name in before.pools and name in after.pools):
        if find_policy(before.pools[name].policy).by_weight and find_policy(after.pools[name].policy).keeps_active:
            first = [ref.address for ref in sorted(after.pools[name].addresses, key=lambda ref: ref.serial)[:1]]
            others = (ref.address for ref in before.pools[name].addresses if ref.address not in first)
            for server in after.servers.grouped(others):
                if server.is_named:
                    yield Reason("server_loses_share", name=server.name, pool=name)


def _replaced_orders(before: Config, after: Config, keys: Iterable[Key]) -> Iterator[Reason]:
    """An address has only one silence, plan of maintenance and forced `up`. So an order for other addresses of its
    server replaces them."""
    written = [key for key in keys if key[0] in OPERATIONS and key in after.documents and key[1] in after.addresses]
    for kind in sorted({key[0] for key in written if key in before.documents}):
        for server, names in after.servers.grouped(name for other, name in written if other == kind).items():
            for reason, covered in _by_reason(server, kind, before).items():
                kept = _by_reason(server, kind, after).get(reason, set())
                lost = [
                    name for name in covered.intersection(names) - kept if not _are_drains(kind, name, before, after)
                ]
                if lost and covered != set(names):
                    yield listing("order_replaced", lost, why=reason)


def _by_reason(server: Server, kind: str, config: Config) -> dict[str, set[str]]:
    covered: dict[str, set[str]] = {}
    for order in filter(None, (config.of_kind(kind).get(address.name) for address in server.addresses)):
        covered.setdefault(getattr(order, "reason", ""), set()).add(order.name)
    return covered


def _are_drains(kind: str, name: str, *configs: Config) -> bool:
    return all(drains_of(config.documents[kind, name], now=0) for config in configs)


def _names_apart(before: Config, after: Config, keys: Sequence[Key]) -> Iterator[Reason]:
    """The servers that several names used alike before the write, and no longer do."""
    domains = _domains_near(keys, before) | _domains_near(keys, after)
    remaining = sorted(key for key in domains if key in before.access_domains and key in after.access_domains)
    old_uses = _uses_of(remaining, before)
    new_uses = _uses_of(remaining, after)
    outcomes: defaultdict[tuple[str, str, object], dict[object, list[str]]] = defaultdict(dict)
    arrived = {server for key in remaining for server in new_uses[key].keys() - old_uses[key].keys()}
    for key in remaining:
        domain = after.access_domains[key]
        for server, aspect, old, new in _aspects(old_uses[key], new_uses[key], arrived):
            outcomes[server, aspect, (domain.type, old)].setdefault(new, []).append(domain.name)
    said: set[tuple[tuple[str, ...], ...]] = set()
    for (server, aspect, _), by_outcome in sorted(outcomes.items(), key=lambda item: item[0][1] != "presence"):
        groups = tuple(sorted(map(tuple, by_outcome.values()), key=len))
        if len(groups) > 1 and not (aspect == "shares" and groups in said):  # one share changes all others
            said.add(groups)
            names = [typed_name(name, after) for group in groups[:-1] for name in group]
            others = [typed_name(name, after) for name in groups[-1]]
            yield Reason(
                "server_differs",
                name=server,
                first=listing("some_names", names),
                second=listing("some_names", others),
                difference=_difference(aspect),
            )


def _difference(aspect: str) -> Reason:
    return {
        "presence": Reason("differs_in_presence"),
        "endpoints": Reason("differs_in_endpoints"),
        "enabled": Reason("differs_in_enabled"),
        "drains": Reason("differs_in_drains"),
        "pool_count": Reason("differs_in_pools"),
        "shares": Reason("differs_in_shares"),
    }[aspect]


def _aspects(old: _Uses, new: _Uses, arrived: Iterable[str]) -> Iterator[tuple[str, str, object, object]]:
    """Each server and aspect, with the values before and after. A server that arrives is expected in all names that had
    the same servers."""
    old_servers = frozenset(old)
    for server in sorted({*old, *arrived} if old else ()):
        yield server, "presence", server in old or old_servers, server in new
        if server in old and server in new:
            for aspect, old_value, new_value in zip(_Use._fields, old[server], new[server], strict=True):
                yield server, aspect, (old_value, aspect == "shares" and old_servers), new_value


def _domains_near(keys: Sequence[Key], config: Config) -> set[str]:
    """The keys of the access domains that have a named server in common with a changed one."""
    addresses = [name for kind, name in keys if kind == Address.kind or kind in OPERATIONS]
    pools = [name for kind, name in keys if kind == Pool.kind] + [pool.name for pool in pools_using(addresses, config)]
    changed = [config.access_domains[key[1]] for key in keys if key[0] == AccessDomain.kind and key in config.documents]
    used = config.addresses_of([*changed, *domains_using(pools, config)])
    servers = {config.servers.of(address.name) for address in used}
    neighbours = (address.name for server in servers if server.is_named for address in server.addresses)
    return {key for pool in pools_using(neighbours, config) for key in config.domains_of_pool.get(pool.name, ())}


def _uses_of(keys: Iterable[str], config: Config) -> dict[str, _Uses]:
    now = time.time()

    @cache
    def through(pool_names: tuple[str, ...]) -> _Uses:
        pools = [config.pools[name] for name in pool_names]
        servers = config.servers.grouped(ref.address for pool in pools for ref in pool.addresses)
        shares = defaultdict(list)
        for pool in pools:
            for server, per_cent in _shares_in(pool, config):
                shares[server].append(per_cent)
        named = (server for server in servers if server.is_named)
        return {server.name: _use(servers[server], shares[server], config, now) for server in named}

    return {key: through(tuple(config.access_domains[key].settings.pool_names)) for key in keys}


def _use(names: Collection[str], shares: Sequence[int], config: Config, now: float) -> _Use:
    """`shares` has the share of the server in each of its pools."""
    addresses = [config.addresses[name] for name in names]
    return _Use(
        endpoints=frozenset(address.endpoint for address in addresses),
        enabled=frozenset((address.enabled, address.stays_disabled) for address in addresses),
        drains=frozenset(id for name in names for id in drains_of(config.overrides.get(name), now)),
        shares=frozenset(shares) - {0, 100},
        pool_count=len(shares),
    )


def _shares_in(pool: Pool, config: Config) -> Iterator[tuple[Server, int]]:
    """Each server of a pool, with its share in per cent."""
    policy = find_policy(pool.policy)
    weights = {ref.address: ref.weight if policy.by_weight else int(policy.several) for ref in pool.addresses}
    total = sum(weights.values()) or 1
    for server, names in config.servers.grouped(weights).items():
        yield server, round(100 * sum(weights[name] for name in names) / total)
