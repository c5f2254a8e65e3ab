"""Indexes documents by kind and by reference."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.containers.large_sort import sorted_in_steps
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.values.endpoint import endpoint_type

Key = tuple[str, str]
"""A document's kind and key."""

Referrers = Mapping[str, tuple[str, ...]]
"""Key of a document → keys of the documents that refer to it."""

Names = dict[str, None]
"""An ordered set of names. The order matters for speed: documents lie in memory in the order in which they were
written, and reading very many of them is several times as fast in that order."""

_TARGETS: Mapping[str, tuple[str, Callable[[Any], Collection[str]]]] = {
    Pool.kind: (Address.kind, lambda pool: [ref.address for ref in pool.addresses]),
    AccessDomain.kind: (Pool.kind, lambda domain: domain.settings.pool_names),
    Monitor.kind: (Location.kind, lambda monitor: monitor.places),
    Address.kind: (Monitor.kind, lambda address: tuple([ref.monitor for ref in address.monitors])),
}
"""For each kind: the kind that it refers to, and a function that returns the names in a document's references."""

REFERRER: Mapping[str, str] = {target: kind for kind, (target, _) in _TARGETS.items()}
"""For each kind, the kind of the documents that refer to it. For example, pools refer to addresses."""


def references_of(document: Document) -> list[Key]:
    """The pools of an access domain, the addresses of a pool, or the monitors of an address."""
    kind, targets_of = _TARGETS[document.kind]
    return [(kind, name) for name in targets_of(document)]


def names_by_kind(keys: Iterable[Key]) -> dict[str, Names]:
    """The names in these (kind, name) keys, by kind."""
    names: defaultdict[str, Names] = defaultdict(dict)
    for kind, name in keys:
        names[kind][name] = None
    return dict(names)


def in_order(keys: Iterable[Key]) -> list[Key]:
    """The keys by kind, and then by name. For very many keys this is several times as fast as sorted()."""
    names: defaultdict[str, list[str]] = defaultdict(list)
    for kind, name in keys:
        names[kind].append(name)
    return [(kind, name) for kind in sorted(names) for name in sorted_in_steps(names[kind])]


@dataclass(frozen=True, slots=True)
class Index:
    """Lookup tables for the documents of a config.

    The mappings are never modified. After a change, the next index shares the mappings that did not change.
    """

    kinds: Mapping[str, Mapping[str, Document]]
    """The documents, by kind and then by key."""
    referrers: Mapping[str, Referrers]
    """The references, by the kind that they point to."""
    flattened: Mapping[str, Address]
    """The addresses with `flatten`, by name."""
    cname_addresses: Mapping[str, Address]
    """The addresses that are answered as a CNAME, by name."""
    with_capacity: Mapping[str, Address]
    """The addresses that have a capacity, by name."""
    load_monitors: Mapping[str, Monitor]
    """The monitors that read a server's utilisation, by name."""
    endpoints: Referrers
    """The names of addresses, by their endpoint."""
    public_names: Referrers
    """The keys of access domains, by the names that their users type."""

    @classmethod
    def of(cls, documents: Mapping[Key, Document]) -> Index:
        """The index of these documents."""
        no_referrers: dict[str, Referrers] = {target_kind: {} for target_kind, _ in _TARGETS.values()}
        empty_index = cls(
            kinds={},
            referrers=no_referrers,
            flattened={},
            cname_addresses={},
            with_capacity={},
            load_monitors={},
            endpoints={},
            public_names={},
        )
        return empty_index.changed(put=documents, removed=())

    def changed(self, put: Mapping[Key, Document], removed: Iterable[Key]) -> Index:
        """The index with some documents written and others removed; the removed ones must exist."""
        by_kind: defaultdict[str, dict[str, Document | None]] = defaultdict(dict)
        for (kind, key), document in put.items():
            by_kind[kind][key] = document
        for kind, key in removed:
            by_kind[kind][key] = None
        kinds = dict(self.kinds)
        referrers = dict(self.referrers)
        for kind, changes in by_kind.items():
            before = self.kinds.get(kind, {})
            written = {key: document for key, document in changes.items() if document is not None}
            kinds[kind] = with_changes(before, put=written, removed=changes.keys() - written.keys())
            if kind in _TARGETS:
                target_kind, targets_of = _TARGETS[kind]
                referrers[target_kind] = _update_referrers(referrers[target_kind], targets_of, before, changes)
        addresses = by_kind.get(Address.kind, {})
        flattened = _subset_after(self.flattened, addresses, lambda address: address.flatten)
        cname_addresses = _subset_after(self.cname_addresses, addresses, _is_cname)
        with_capacity = _subset_after(self.with_capacity, addresses, lambda address: address.capacity is not None)
        monitors = by_kind.get(Monitor.kind, {})
        load_monitors = _subset_after(self.load_monitors, monitors, attrgetter("utilisation_header"))
        former_addresses = self.kinds.get(Address.kind, {})
        endpoints = _update_referrers(self.endpoints, lambda address: (address.endpoint,), former_addresses, addresses)
        public_names = self.public_names
        if domains := by_kind.get(AccessDomain.kind):
            former_domains = self.kinds.get(AccessDomain.kind, {})
            public_names = _update_referrers(public_names, attrgetter("public_names"), former_domains, domains)
        return Index(
            kinds, referrers, flattened, cname_addresses, with_capacity, load_monitors, endpoints, public_names
        )


def _update_referrers(
    referrers: Referrers,
    targets_of: Callable[[Any], Collection[str]],
    before: Mapping[str, Document],
    changes: Mapping[str, Document | None],
) -> Referrers:
    """The referrers after a change of documents of one kind.

    `changes` maps keys to the written documents, or to None for removed documents. `before` has all documents of the
    kind before the change. `targets_of` returns the names that a document refers to.
    """
    removed_by_target: defaultdict[str, set[str]] = defaultdict(set)
    added_by_target: defaultdict[str, list[str]] = defaultdict(list)
    for key, document in changes.items():
        old_targets = targets_of(before[key]) if key in before else ()
        new_targets = targets_of(document) if document is not None else ()
        if old_targets == new_targets:
            continue
        for target in old_targets:
            if target not in new_targets:
                removed_by_target[target].add(key)
        for target in dict.fromkeys(new_targets):
            if target not in old_targets:
                added_by_target[target].append(key)
    updated: dict[str, tuple[str, ...]] = {}
    for target, keys in removed_by_target.items():
        updated[target] = tuple([key for key in referrers.get(target, ()) if key not in keys])
    for target, new_keys in added_by_target.items():
        remaining = updated[target] if target in removed_by_target else referrers.get(target, ())
        updated[target] = remaining + tuple(new_keys)
    unreferenced = [target for target in removed_by_target if not updated[target]]
    for target in unreferenced:
        del updated[target]
    return with_changes(referrers, updated, unreferenced)


def _subset_after[D: Document](
    subset: Mapping[str, D], changes: Mapping[str, Any], belongs: Callable[[D], object]
) -> Mapping[str, D]:
    """A subset of a kind after the `changes`, which map names to written documents, or to None if removed."""
    put = {name: document for name, document in changes.items() if document is not None and belongs(document)}
    removed = [name for name in changes if name in subset and name not in put]
    return with_changes(subset, put, removed) if put or removed else subset


def _is_cname(address: Address) -> bool:
    return not address.flatten and endpoint_type(address.endpoint) == "domain"
