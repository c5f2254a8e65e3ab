"""Extends an undo from objects to servers. Copies that were made after the write change as their originals do, and
copies that return catch up with theirs. Where the original is not certain, `server_comparison.py` names the copy."""

import time
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence

from trunkline.control.lookup import domains_using, pools_using
from trunkline.control.operations.servers import moved, without_addresses
from trunkline.control.writes.prepare import key_of
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.drains.overlapping_drains import drains_of
from trunkline.documents.drains.server_orders import common_orders, following
from trunkline.documents.drains.site_orders import addresses_at, has_site_orders, site_orders, trusted_by
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.pool import Address, Override, Pool
from trunkline.errors import DocumentError, Problem
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason

Restored = dict[Key, Document | None]
"""The objects after the undo, by key. None stands for an object that the undo deletes."""

_Changes = Iterator[tuple[Key, Document | None]]


def changes_of_copies(restored: Restored, former: Config, present: Config) -> Restored:
    """What the undo must change besides, or instead. `former` is the configuration just after the write."""
    undo = _Undo(restored, former, present)
    changes: Restored = {}
    if undo.returning and undo.leaving:  # a rename, whose orders return to the old name
        return changes
    steps = undo.returning_addresses, undo.later_addresses, undo.later_pools, undo.later_names, undo.leaving_addresses
    for step in (*steps, undo.later_machines):
        found = {key: new for key, new in dict(step()).items() if new != undo.result.documents.get(key)}
        undo.result = _with(found, undo.result)
        changes |= found
    return changes


class _Undo:
    """`result` is the configuration after the undo, as far as it is known. It may still have missing references."""

    def __init__(self, restored: Restored, former: Config, present: Config) -> None:
        self.former = former
        self.present = present
        self.result = _with(restored, present)
        self.returning = sorted(self.result.addresses.keys() - present.addresses.keys())
        self.leaving = present.addresses.keys() - self.result.addresses.keys()
        self._restored = restored
        self._domains = [key for kind, key in restored if kind == AccessDomain.kind]
        self._keeps_names = all(
            key in present.access_domains and restored[AccessDomain.kind, key] for key in self._domains
        )
        renamed = {
            (old.endpoint, old.monitors) for name, old in former.addresses.items() if name not in present.addresses
        }
        self._later = {
            name: address
            for name, address in present.addresses.items()
            if name not in former.addresses and (address.endpoint, address.monitors) not in renamed
        }
        changes_pools = self._keeps_names and any(kind == Pool.kind for kind, _ in restored)
        self._added_servers = [
            server
            for server in present.servers.grouped(sorted(self.leaving) if changes_pools else ())
            if server.is_named and all(old.name in self.leaving or old.name in self._later for old in server.addresses)
        ]

    def returning_addresses(self) -> _Changes:
        """They get the later changes of the addresses that replaced them, or else to all with their endpoint."""
        former = self.former
        present = self.present
        domains = (former.access_domains[key] for key in self._domains if key in former.access_domains)
        replacing = {address.name for address in former.addresses_of(domains)}
        by_endpoint = defaultdict(list)
        for old in former.addresses.values() if self.returning else ():
            by_endpoint[old.endpoint].append(old)
        for address in map(self.result.addresses.__getitem__, self.returning):
            self._refuse_retired_endpoint(by_endpoint[address.endpoint])
            names = self._trusted(address, by_endpoint[address.endpoint])
            names = [name for name in names if name in replacing] or _in_use(names, former)
            switches = ((_switch(former.addresses[name]), _switch(present.addresses[name])) for name in names)
            yield key_of(address), _switched(address, _certain(switches))
            then, now = ({order.kind: order for order in common_orders(names, config)} for config in (former, present))
            for kind in OPERATIONS:
                own = self.result.documents.get((kind, address.name))
                yield (kind, address.name), following(address.name, own, then.get(kind), now.get(kind), time.time())

    def _refuse_retired_endpoint(self, others: Sequence[Address]) -> None:
        """A deleted copy must not lead users to an IP address that a later write has taken from its server."""
        if others and all(address.endpoint != others[0].endpoint for address in self.present.addresses.values()):
            revision = self.present.revisions.get(key_of(others[-1]))
            reason = Reason("changed_later", revision=revision) if revision else Reason("deleted_later")
            raise DocumentError([Problem(f"{Address.kind} {others[-1].name}", "endpoint", reason)])

    def later_addresses(self) -> _Changes:
        """They follow the earlier addresses with their endpoint, or else those of their server."""
        present = self.present
        result = self.result
        changed = (name for kind, name in self._restored if kind == Address.kind or kind in OPERATIONS)
        for server in present.servers.grouped(changed):
            earlier = [address for address in server.addresses if address.name not in self._later]
            for copy in (address for address in server.addresses if address.name in self._later):
                alike = [address for address in earlier if address.endpoint == copy.endpoint]
                names = self._trusted(copy, alike or earlier)
                versions = [(present.addresses[name], result.addresses[name]) for name in names]
                switched = _switched(copy, _certain((_switch(old), _switch(new)) for old, new in versions))
                yield key_of(copy), moved(switched, _certain((old.endpoint, new.endpoint) for old, new in versions))
                for kind in OPERATIONS:
                    yield (kind, copy.name), self._later_order(kind, copy.name, names)

    def later_machines(self) -> _Changes:
        """Those that have joined a site since lose and regain its orders with the earlier ones."""
        configs = self.present, self.result
        if self.returning or self.leaving or not any(map(has_site_orders, configs)):
            return
        now = time.time()
        for site in self.present.sites.servers:
            members = set(addresses_at(site, self.present)).intersection(addresses_at(site, self.result))
            earlier = [name for name in addresses_at(site, self.former) if name in members]
            for name in sorted(members.difference(earlier)):
                originals = trusted_by(self.present.addresses[name].team, earlier, self.present)
                old, new = (site_orders(originals, config, now) for config in configs)
                for kind in sorted(old.keys() | new.keys()):
                    own = self.result.documents.get((kind, name))
                    yield (kind, name), following(name, own, old.get(kind), new.get(kind), now)

    def _later_order(self, kind: str, name: str, originals: Sequence[str]) -> Document | None:
        """It loses what any of the originals loses, and gets what they all get."""
        old_orders = self.present.of_kind(kind)
        new_orders = self.result.of_kind(kind)
        then, now = (
            next(
                (order for order in common_orders(_in_use(originals, self.present), config) if order.kind == kind), None
            )
            for config in (self.present, self.result)
        )
        own = following(name, old_orders.get(name), then, now, time.time())
        for original in originals:
            own = following(
                name, own, old_orders.get(original), new_orders.get(original), time.time(), only_if_had=True
            )
        return own

    def _trusted(self, copy: Address, originals: Iterable[Address]) -> list[str]:
        """No team moves the users of another."""
        remaining = (self.present.addresses.get(old.name) for old in originals if old.name not in self.leaving)
        return [address.name for address in remaining if address and address.team in (copy.team, None)]

    def later_pools(self) -> _Changes:
        """They get the former weights of the pools that they equal."""
        present = self.present
        weighted = [pool for pool in pools_using(self._later, present) if find_policy(pool.policy).by_weight]
        copies = [pool for pool in weighted if all(ref.address in self._later for ref in pool.addresses)]
        pools = [pool for pool in self._restored.values() if isinstance(pool, Pool) and pool.name in present.pools]
        for copy in copies:
            own = {self._later[ref.address].endpoint: ref.address for ref in copy.addresses}
            for pool in (pool for pool in pools if pool.team in (copy.team, None)):
                original = present.pools[pool.name]
                if _division(original, present) != _division(copy, present):
                    continue
                names = {ref.address: own[present.addresses[ref.address].endpoint] for ref in original.addresses}
                if all(ref.address in names for ref in pool.addresses):
                    members = tuple(ref.model_copy(update={"address": names[ref.address]}) for ref in pool.addresses)
                    fields = {"addresses": members, "policy": pool.policy, "sticky": pool.sticky}
                    yield key_of(copy), copy.model_copy(update=fields)

    def later_names(self) -> _Changes:
        """If pools come or go with a server, the names that share the other pools follow."""
        present = self.present
        result = self.result
        is_restored = any(
            len(server.addresses) == len(names) for server, names in result.servers.grouped(self.returning).items()
        )
        if not (self._keeps_names and (self._added_servers or is_restored)):
            return
        lists = _certain((present.access_domains[key].pools, result.access_domains[key].pools) for key in self._domains)
        teams = {present.team_of(present.access_domains[key]) for key in self._domains}
        for domain in domains_using({ref.pool for pools in lists for ref in pools}, present):
            earlier = self.former.access_domains.get(domain.key)
            is_later = earlier is None or earlier.pools != domain.pools
            if is_later and domain.pools in lists and teams & {None, present.team_of(domain)}:
                yield (
                    key_of(domain),
                    result.access_domains[domain.key].model_copy(update={"pools": lists[domain.pools]}),
                )

    def leaving_addresses(self) -> _Changes:
        """An added server leaves with its copies. The orders of named servers end with their addresses."""
        copies: set[str] = set()
        for server in self._added_servers:
            teams = {address.team for address in server.addresses if address.name in self.leaving}
            copies |= {new.name for new in server.addresses if new.name in self._later and teams & {None, new.team}}
        if copies:
            changed, deleted = without_addresses(copies, self._added_servers[0].name, self.result)
            yield from ((key_of(document), document) for document in changed)
            yield from dict.fromkeys(deleted).items()
        for name in sorted(self.leaving):
            if self.present.servers.of(name).is_named:
                yield from (((kind, name), None) for kind in OPERATIONS)
            if self._keeps_users_away(name):  # the undo is refused, because this drain has no address
                yield (Override.kind, name), self.present.overrides[name]

    def _keeps_users_away(self, name: str) -> bool:
        """Whether the names of this address would get its endpoint through another that lacks a drain of this one."""
        now = time.time()
        drains = drains_of(self.present.overrides.get(name), now).keys()
        users = domains_using(self.present.pools_of_address.get(name, ()), self.present) if drains else []
        domains = filter(None, (self.result.access_domains.get(domain.key) for domain in users))
        pools = filter(None, (self.result.pools.get(ref.pool) for domain in domains for ref in domain.pools))
        others = filter(None, (self.result.addresses.get(ref.address) for pool in pools for ref in pool.addresses))
        same = (other.name for other in others if other.endpoint == self.present.addresses[name].endpoint)
        return any(drains - drains_of(self.result.overrides.get(other), now).keys() for other in same)


def _with(changes: Restored, config: Config) -> Config:
    deleted = [key for key, document in changes.items() if document is None and key in config.documents]
    return config.changed([*filter(None, changes.values())], deleted, config.revision) if changes else config


def _in_use(names: Sequence[str], config: Config) -> list[str]:
    return [name for name in names if not config.servers.is_leftover(name) and name in config.pools_of_address]


def _certain[T: Hashable](changes: Iterable[tuple[T, T]]) -> dict[T, T]:
    """The new value for each old one that always becomes the same."""
    outcomes = defaultdict(set)
    for old, new in changes:
        outcomes[old].add(new)
    return {old: new.pop() for old, new in outcomes.items() if len(new) == 1}


def _switch(address: Address) -> tuple[bool, bool]:
    return address.enabled, address.stays_disabled


def _switched(address: Address, switches: Mapping[tuple[bool, bool], tuple[bool, bool]]) -> Address:
    enabled, stays_disabled = switches.get(_switch(address), _switch(address))
    return address.model_copy(update={"enabled": enabled, "stays_disabled": stays_disabled})


def _division(pool: Pool, config: Config) -> object:
    return pool.policy, {(config.addresses[ref.address].endpoint, ref.weight) for ref in pool.addresses}
