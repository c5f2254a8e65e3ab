"""Merges two versions of a document that were both made from a third.

Fields, members of lists, plain values in lists and record sets are merged one by one, and are identified as in
`differences`. These count as a single field: a list whose members have no distinct names, and a monitor whose protocol
has changed.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from trunkline.documents.document import Document, Part
from trunkline.documents.editing.differences import (
    field_changes,
    member_name,
    record_set_name,
    serials_equal_positions,
    without_serial,
)
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.reading.read import read_document
from trunkline.documents.reference import Share
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import DocumentError


@dataclass(frozen=True, slots=True)
class Merge:
    """Two documents that both have the changes of both sides. They differ only where the sides conflict: there `mine`
    has my value, and `theirs` has the other. None means that the document does not exist."""

    mine: Document | None
    theirs: Document | None

    @property
    def is_clean(self) -> bool:
        """Whether there is no conflict."""
        return self.mine == self.theirs

    @property
    def conflicts(self) -> tuple[FieldChange, ...]:
        """The fields in conflict, with their value as `before`, and mine as `after`. Secrets are hidden. It is empty if
        one side has deleted the document."""
        return field_changes(self.theirs, self.mine) if self.mine and self.theirs else ()


def merge(base: Document | None, mine: Document | None, theirs: Document | None) -> Merge:
    """Merges the changes that lead from `base` to `mine` and to `theirs`.

    If the changes are not valid together, the whole document is in conflict. So it is if both sides have created it, or
    if one has changed it and the other has deleted it.
    """
    return Merge(_merged(base, mine, theirs, prefers_mine=True), _merged(base, mine, theirs, prefers_mine=False))


def _merged(
    base: Document | None, mine: Document | None, theirs: Document | None, *, prefers_mine: bool
) -> Document | None:
    merger = _Merger(prefers_mine, base.name if isinstance(base, Zone) else "")
    merged: Document | None = merger.value(base, mine, theirs)
    if merged is None or merged is mine or merged is theirs:
        return merged
    try:
        return read_document(KINDS[merged.kind], merged.model_dump(mode="json"), lambda path: "")
    except DocumentError:
        return merger.preferred(mine, theirs)


@dataclass(frozen=True, slots=True)
class _Merger:
    """Merges values, and decides each conflict for the same side. `zone` is the origin of relative names."""

    prefers_mine: bool
    zone: str

    def preferred[T](self, mine: T, theirs: T) -> T:
        return mine if self.prefers_mine else theirs

    def value(self, base: Any, mine: Any, theirs: Any) -> Any:
        if mine in (base, theirs):
            return theirs
        if theirs == base:
            return mine
        if isinstance(base, Part) and type(base) is type(mine) is type(theirs):
            return self._part(base, mine, theirs)
        if all(isinstance(version, Mapping) for version in (base, mine, theirs)):
            return self._entries(base, mine, theirs, self.value)
        if all(isinstance(version, tuple) for version in (base, mine, theirs)):
            return self._list(base, mine, theirs)
        return self.preferred(mine, theirs)

    def _part(self, base: Part, mine: Part, theirs: Part) -> Part:
        names = [name for name, field in type(base).model_fields.items() if not field.exclude]
        values = {name: self.value(getattr(base, name), getattr(mine, name), getattr(theirs, name)) for name in names}
        if isinstance(mine, TlsMonitor) and values["client_certificate"] != mine.client_certificate:
            values["client_key"] = cast(TlsMonitor, theirs).client_key  # a placeholder, which hides its change
        return theirs.model_copy(update=values)

    def _entries[T](
        self,
        base: Mapping[str, T],
        mine: Mapping[str, T],
        theirs: Mapping[str, T],
        merge_entry: Callable[[T | None, T | None, T | None], T | None],
    ) -> dict[str, T]:
        entries = {name: merge_entry(base.get(name), mine.get(name), theirs.get(name)) for name in {**theirs, **mine}}
        return {name: entry for name, entry in entries.items() if entry is not None}

    def _list(self, base: tuple[Any, ...], mine: tuple[Any, ...], theirs: tuple[Any, ...]) -> tuple[Any, ...]:
        if not any(isinstance(member, Part) for member in (*base, *mine, *theirs)):
            return self._plain_list(base, mine, theirs)
        old, my, their = map(self._by_name, (base, mine, theirs))
        if old is None or my is None or their is None:
            return self.preferred(mine, theirs)
        is_ranked = isinstance(base[0] if base else mine[0], Share)
        follows_positions = is_ranked and all(map(serials_equal_positions, (base, mine, theirs)))
        if follows_positions:
            old, my, their = ({name: without_serial(side[name]) for name in side} for side in (old, my, their))
        members = self._entries(old, my, their, self._member)
        order = _merged_order([*old], [*my], [*their], prefers_mine=self.prefers_mine or not follows_positions)
        ordered = [members[name] for name in order if name in members]
        if follows_positions:
            return tuple(member.model_copy(update={"serial": serial}) for serial, member in enumerate(ordered, start=1))
        return tuple(ordered)

    def _plain_list[T](self, base: tuple[T, ...], mine: tuple[T, ...], theirs: tuple[T, ...]) -> tuple[T, ...]:
        """Keeps the additions and removals of both sides. It is a conflict if both have removed the same value, and
        have added different ones. So it is if a list becomes empty, because an empty list often means "all"."""
        old, my, their = map(set, (base, mine, theirs))
        kept = (my & their) | ((my | their) - old)
        is_replaced_twice = bool(old - my - their) and my - old != their - old
        has_repetitions = (len(my), len(their)) != (len(mine), len(theirs))
        if is_replaced_twice or has_repetitions or not (mine and theirs and kept):
            return self.preferred(mine, theirs)
        order = _merged_order(base, mine, theirs, prefers_mine=self.prefers_mine)
        return tuple(value for value in order if value in kept)

    def _member(self, base: Part | None, mine: Part | None, theirs: Part | None) -> Part | None:
        if base is None or mine is None or theirs is None:
            # Whether a member stays does not depend on its serial, or on how its name is written.
            old, my, their = (member and self._essence(member) for member in (base, mine, theirs))
            if my in (old, their):
                return theirs
            return mine if their == old else self.preferred(mine, theirs)
        merged: Part = self.value(base, mine, theirs)
        return merged

    def _essence(self, member: Part) -> object:
        return (member.ttl, sorted(member.data)) if isinstance(member, RecordSet) else without_serial(member)

    def _by_name(self, members: Sequence[Any]) -> dict[str, Part] | None:
        """None unless each member has a name of its own."""
        by_name = {}
        for member in members:
            name = record_set_name(member, self.zone) if isinstance(member, RecordSet) else _name_of(member)
            if name is None or name in by_name:
                return None
            by_name[name] = member
        return by_name


def _name_of(member: object) -> str | None:
    return member_name(member) if isinstance(member, Part) else None


def _merged_order[T](base: Sequence[T], mine: Sequence[T], theirs: Sequence[T], *, prefers_mine: bool) -> list[T]:
    """All names of both sides, in the order of the side that has moved some. A name that only the other side has stays
    before its successor there."""
    common = set(base) & set(mine) & set(theirs)
    old, my, their = ([name for name in names if name in common] for names in (base, mine, theirs))
    is_mine_leading = my not in (old, their) and (their == old or prefers_mine)
    leading, other = (mine, theirs) if is_mine_leading else (theirs, mine)
    known = set(leading)
    predecessors: dict[T, list[T]] = {}
    waiting: list[T] = []
    for name in other:
        if name in known:
            predecessors[name] = waiting
            waiting = []
        else:
            waiting.append(name)
    return [each for name in leading for each in (*predecessors.get(name, ()), name)] + waiting
