"""Indexes documents by kind and by reference."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.copy_on_write import with_changes
from trunkline.documents.document import Document
from trunkline.documents.large_sort import sorted_in_steps
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Pool

Key = tuple[str, str]
"""A document's kind and key."""

Referrers = Mapping[str, tuple[str, ...]]
"""Key of a document → keys of the documents that refer to it."""

_TARGETS: Mapping[str, tuple[str, Callable[[Any], Collection[str]]]] = {
    Pool.kind: (Address.kind, lambda pool: [ref.address for ref in pool.addresses]),
    AccessDomain.kind: (Pool.kind, lambda domain: domain.settings.pool_names),
    Monitor.kind: (Location.kind, lambda monitor: monitor.places),
    Address.kind: (Monitor.kind, lambda address: [ref.monitor for ref in address.monitors]),
}
"""By kind: the kind that it refers to, and the names in its references."""

REFERRER: Mapping[str, str] = {target: kind for kind, (target, *_) in _TARGETS.items()}
"""By kind: the kind of documents that refer to it."""


def in_order(keys: Iterable[Key]) -> list[Key]:
    """The keys by kind, and then by name, as sorted() returns them. This is several times as fast for very many."""
    names: dict[str, list[str]] = {}
    for kind, name in keys:
        names.setdefault(kind, []).append(name)
    return [(kind, name) for kind in sorted(names) for name in sorted_in_steps(names[kind])]


@dataclass(frozen=True, slots=True)
class Index:
    """`kinds` has the documents by kind and key, `referrers` the references by the kind that they point to.

    Mappings in it are never modified. The next index shares those that did not change.
    """

    kinds: Mapping[str, Mapping[str, Document]]
    referrers: Mapping[str, Referrers]

    @classmethod
    def of(cls, documents: Mapping[Key, Document]) -> Index:
        """The index of these documents."""
        return cls({}, {target: {} for target, _ in _TARGETS.values()}).changed(documents, ())

    def changed(self, put: Mapping[Key, Document], removed: Iterable[Key]) -> Index:
        """The index with some documents written and others removed; the removed ones must exist."""
        by_kind: dict[str, dict[str, Document | None]] = {}
        for (kind, key), document in put.items():
            by_kind.setdefault(kind, {})[key] = document
        for kind, key in removed:
            by_kind.setdefault(kind, {})[key] = None
        kinds = dict(self.kinds)
        referrers = dict(self.referrers)
        for kind, changes in by_kind.items():
            before = self.kinds.get(kind, {})
            written = {key: document for key, document in changes.items() if document is not None}
            kinds[kind] = with_changes(before, written, changes.keys() - written.keys())
            if kind in _TARGETS:
                target, names = _TARGETS[kind]
                updates = (
                    (names(before[key]) if key in before else (), names(document) if document else (), key)
                    for key, document in changes.items()
                )
                referrers[target] = _update_referrers(self.referrers[target], updates)
        return Index(kinds, referrers)


def _update_referrers(before: Referrers, updates: Iterable[tuple[Collection[str], Collection[str], str]]) -> Referrers:
    """Applies updates: the names in the old and in the new references of a document, and its key."""
    removed = defaultdict[str, set[str]](set)
    added = defaultdict[str, list[str]](list)
    for old, new, referrer in updates:
        if old is new:  # the same settings
            continue
        for target in old:
            if target not in new:
                removed[target].add(referrer)
        for target in dict.fromkeys(new):
            if target not in old:
                added[target].append(referrer)
    found: dict[str, tuple[str, ...]] = {}
    for target in {**removed, **added}:
        kept = before.get(target, ())
        gone = removed.get(target)
        found[target] = (*([one for one in kept if one not in gone] if gone else kept), *added.get(target, ()))
    put = {target: referrers for target, referrers in found.items() if referrers}
    return with_changes(before, put, found.keys() - put.keys())
