"""Changed copies of large mappings. A copy shares all unchanged entries, so its cost depends only on the change."""

from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from enum import Enum
from functools import partial
from itertools import chain, compress, filterfalse, repeat
from operator import is_not
from typing import cast, overload

MAX_COPIED_SIZE = 1000
"""A dictionary of up to this size is simply copied, which takes about 10 microseconds."""

MIN_ENTRIES_PER_CHANGE = 16
"""If more than one entry in 16 has changed, sharing ends: all entries are copied into a new dictionary."""


class _Mark(Enum):
    UNCHANGED = 0
    REMOVED = 1


def with_changes[K, V](before: Mapping[K, V], put: Mapping[K, V], removed: Iterable[K] = ()) -> Mapping[K, V]:
    """A copy with the entries of `put` added or replaced, and the keys in `removed` deleted if they exist. No key may
    be in both.

    Returns `before` itself if nothing is to be changed. Neither `before` nor `put` may be modified afterwards. Keys are
    ordered as in a dictionary, except that a key that is removed and added again may return to its earlier position.
    """
    deleted = {key for key in removed if key in before}
    if not (put or deleted):
        return before
    if not before:
        return dict(put)
    if isinstance(before, _ChangedMapping):
        base = before._base
        earlier_changes = before._changes
    else:
        base = before
        earlier_changes = {}
    all_changes: dict[K, V | _Mark] = {**earlier_changes, **put}
    for key in deleted:
        if key in base:
            all_changes[key] = _Mark.REMOVED
        else:
            del all_changes[key]
    if len(base) <= MAX_COPIED_SIZE or len(all_changes) > len(base) // MIN_ENTRIES_PER_CHANGE:
        return _merged(base, all_changes)
    added_count = sum(key not in before for key in put)
    return _ChangedMapping(base, all_changes, len(before) + added_count - len(deleted))


def changed_keys[K, V](before: Mapping[K, V], after: Mapping[K, V]) -> set[K]:
    """The keys whose values are not the same object in both mappings. If the mappings share their unchanged entries,
    only the changed entries are compared."""
    if before is after:
        return set()
    if is_copy(before, after):
        earlier_changes = before._changes if isinstance(before, _ChangedMapping) else {}
        keys = _with_other_values(earlier_changes, cast(_ChangedMapping[K, V], after)._changes)
        return {key for key in keys if before.get(key) is not after.get(key)}
    return set(_with_other_values(_unshared(before), _unshared(after)))


def _with_other_values[K](before: Mapping[K, object], after: Mapping[K, object]) -> Iterator[K]:
    """The keys that are in only one mapping, or have another object. No Python code runs for the other keys."""
    is_new = map(is_not, after.values(), map(before.get, after, repeat(_Mark.UNCHANGED)), strict=False)
    return chain(compress(after, is_new), filterfalse(after.__contains__, before))


def _unshared[K, V](mapping: Mapping[K, V]) -> Mapping[K, V]:
    return _merged(mapping._base, mapping._changes) if isinstance(mapping, _ChangedMapping) else mapping


def is_copy[K, V](before: Mapping[K, V], after: Mapping[K, V]) -> bool:
    """Whether `after` shares its unchanged entries with `before`."""
    base = before._base if isinstance(before, _ChangedMapping) else before
    return isinstance(after, _ChangedMapping) and after._base is base


def _merged[K, V](base: Mapping[K, V], changes: Mapping[K, V | _Mark]) -> dict[K, V]:
    merged = {**base, **changes}
    removed = _Mark.REMOVED  # a local variable is faster in the loop
    for key in [key for key, value in changes.items() if value is removed]:
        del merged[key]
    return cast(dict[K, V], merged)


class _ChangedMapping[K, V](Mapping[K, V]):
    """A base dictionary that is shared with other mappings, together with this mapping's changes to it."""

    __slots__ = ("_base", "_changes", "_length")

    def __init__(self, base: Mapping[K, V], changes: Mapping[K, V | _Mark], length: int) -> None:
        self._base = base
        self._changes = changes
        self._length = length

    def __getitem__(self, key: K) -> V:
        change = self._changes.get(key, _Mark.UNCHANGED)
        if change is _Mark.UNCHANGED:
            return self._base[key]
        if change is _Mark.REMOVED:
            raise KeyError(key)
        return change

    def __contains__(self, key: object) -> bool:
        change = self._changes.get(cast(K, key), _Mark.UNCHANGED)
        if change is _Mark.UNCHANGED:
            return key in self._base
        return change is not _Mark.REMOVED

    @overload
    def get(self, key: K, /) -> V | None: ...

    @overload
    def get[T](self, key: K, /, default: V | T) -> V | T: ...

    def get[T](self, key: K, /, default: T | None = None) -> V | T | None:
        """Faster than Mapping.get, which raises and catches an exception for a missing key."""
        change = self._changes.get(key, _Mark.UNCHANGED)
        if change is _Mark.UNCHANGED:
            return self._base.get(key, default)
        return default if change is _Mark.REMOVED else change

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[K]:
        removed = {key for key, value in self._changes.items() if value is _Mark.REMOVED}
        remaining = filterfalse(removed.__contains__, self._base) if removed else self._base
        return chain(remaining, [key for key in self._changes if key not in self._base])

    def items(self) -> ItemsView[K, V]:
        """All entries."""
        return _Items(self)

    def values(self) -> ValuesView[V]:
        """The values in the order of the keys."""
        return _Values(self)

    def each_value(self) -> Iterator[V]:
        """Iterates over the values without a call of `__getitem__` for each, which is much faster."""
        # For each key of the base, this calls `self._changes.get(key, value_in_base)`.
        current_values = map(self._changes.get, self._base, self._base.values(), strict=False)
        remaining = filter(partial(is_not, _Mark.REMOVED), current_values)
        added = [value for key, value in self._changes.items() if key not in self._base]
        return cast(Iterator[V], chain(remaining, added))


class _Items[K, V](ItemsView[K, V]):
    _mapping: _ChangedMapping[K, V]

    def __iter__(self) -> Iterator[tuple[K, V]]:
        return zip(self._mapping, self._mapping.each_value(), strict=True)


class _Values[V](ValuesView[V]):
    _mapping: _ChangedMapping[object, V]

    def __iter__(self) -> Iterator[V]:
        return self._mapping.each_value()
