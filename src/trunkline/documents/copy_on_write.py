"""Changed copies of large mappings. They share what did not change, so that a change costs only its own size."""

from __future__ import annotations

from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from enum import Enum
from functools import partial
from itertools import chain, filterfalse
from operator import is_not
from typing import TypeVar, cast, overload

K = TypeVar("K")
V = TypeVar("V")
T = TypeVar("T")

SMALL = 1000
"""Copying a dictionary of up to this size takes about 10 microseconds."""

SHARE = 16
"""One of so many entries may be changed before all are copied into a new dictionary."""


class _Mark(Enum):
    UNCHANGED = 0
    REMOVED = 1


def with_changes(before: Mapping[K, V], put: Mapping[K, V], removed: Iterable[K] = ()) -> Mapping[K, V]:
    """A copy with some entries added or replaced, and others removed, which may be missing. No key may be in both.

    Returns `before` itself if nothing is to be changed. Neither it nor `put` may be modified afterwards. The order is
    that of a dictionary, except that a key that is removed and added again may be back in its earlier place.
    """
    gone = {key for key in removed if key in before}
    if not (put or gone):
        return before
    if not before:
        return dict(put)
    base, changes = (before._base, before._changes) if isinstance(before, _ChangedMapping) else (before, {})
    found: dict[K, V | _Mark] = {**changes, **put}
    for key in gone:
        if key in base:
            found[key] = _Mark.REMOVED
        else:
            del found[key]
    if len(base) <= SMALL or len(found) > len(base) // SHARE:
        return _merged(base, found)
    added = sum(key not in before for key in put)
    return _ChangedMapping(base, found, len(before) + added - len(gone))


def changed_keys(before: Mapping[K, V], after: Mapping[K, V]) -> set[K]:
    """The keys whose values are not the same object in both. For a copy with few changes, only these are compared."""
    if is_copy(before, after):
        old = before._changes if isinstance(before, _ChangedMapping) else {}
        keys: Iterable[K] = old.keys() | cast(_ChangedMapping[K, V], after)._changes.keys()
    else:
        keys = before.keys() | after.keys()
    return {key for key in keys if before.get(key) is not after.get(key)}


def is_copy(before: Mapping[K, V], after: Mapping[K, V]) -> bool:
    """Whether they share what did not change."""
    base = before._base if isinstance(before, _ChangedMapping) else before
    return isinstance(after, _ChangedMapping) and after._base is base


def _merged(base: Mapping[K, V], changes: Mapping[K, V | _Mark]) -> dict[K, V]:
    found = {**base, **changes}
    removed = _Mark.REMOVED
    for key in [key for key, value in changes.items() if value is removed]:
        del found[key]
    return cast(dict[K, V], found)


class _ChangedMapping(Mapping[K, V]):
    """A dictionary that is shared with other mappings, and the changes to it."""

    __slots__ = ("_base", "_changes", "_length")

    def __init__(self, base: Mapping[K, V], changes: Mapping[K, V | _Mark], length: int) -> None:
        self._base = base
        self._changes = changes
        self._length = length

    def __getitem__(self, key: K) -> V:
        found = self._changes.get(key, _Mark.UNCHANGED)
        if found is _Mark.UNCHANGED:
            return self._base[key]
        if found is _Mark.REMOVED:
            raise KeyError(key)
        return found

    def __contains__(self, key: object) -> bool:
        found = self._changes.get(cast(K, key), _Mark.UNCHANGED)
        return key in self._base if found is _Mark.UNCHANGED else found is not _Mark.REMOVED

    @overload
    def get(self, key: K, /) -> V | None: ...

    @overload
    def get(self, key: K, /, default: V | T) -> V | T: ...

    def get(self, key: K, /, default: T | None = None) -> V | T | None:
        """Without an exception for a missing key, which Mapping.get would catch."""
        found = self._changes.get(key, _Mark.UNCHANGED)
        if found is _Mark.UNCHANGED:
            return self._base.get(key, default)
        return default if found is _Mark.REMOVED else found

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[K]:
        removed = {key for key, value in self._changes.items() if value is _Mark.REMOVED}
        kept = filterfalse(removed.__contains__, self._base) if removed else self._base
        return chain(kept, [key for key in self._changes if key not in self._base])

    def items(self) -> ItemsView[K, V]:
        """All entries."""
        return _Items(self)

    def values(self) -> ValuesView[V]:
        """The values in the order of the keys."""
        return _Values(self)

    def each_value(self) -> Iterator[V]:
        """Iterates over the values without a call of `__getitem__` for each, which is much faster."""
        present = map(self._changes.get, self._base, self._base.values())
        kept = filter(partial(is_not, _Mark.REMOVED), present)
        added = [value for key, value in self._changes.items() if key not in self._base]
        return cast(Iterator[V], chain(kept, added))


class _Items(ItemsView[K, V]):
    _mapping: _ChangedMapping[K, V]

    def __iter__(self) -> Iterator[tuple[K, V]]:
        return zip(self._mapping, self._mapping.each_value(), strict=True)


class _Values(ValuesView[V]):
    _mapping: _ChangedMapping[object, V]

    def __iter__(self) -> Iterator[V]:
        return self._mapping.each_value()
