"""Sums up a write of many objects for the history: which objects it changed in the same way."""

import json
from collections import Counter
from collections.abc import Callable, Iterable, Mapping

from trunkline.documents.editing.differences import body_changes
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.zones.zone import Zone
from trunkline.results.documents import ChangeGroup, ChangeKind, RecordedChange
from trunkline.store.contract import StoredChange

MAX_GROUPED_CHANGES = 5000
"""The maximum number of changes of one write that are examined."""

MAX_GROUPS = 5

MAX_DIFFERENCES = 10
"""The maximum number of differences that a group lists."""


def group_changes(
    changes: Iterable[StoredChange], reduce: Callable[[StoredChange], RecordedChange]
) -> tuple[ChangeGroup, ...]:
    """The largest groups of at least two objects. `reduce` returns what the reader may see of the differing fields."""
    # A group is identified by the kind of its objects, what happened to them, and their differences as text.
    counts: Counter[tuple[str, ChangeKind, str]] = Counter()
    differences_by_text: dict[str, tuple[FieldChange, ...]] = {"": ()}
    text_by_bodies: dict[str, str] = {}  # parsing is slow, and the bodies in a bulk change differ only in their names
    for change in changes:
        if change.kind not in SECTION_OF:
            continue
        what = _change_kind(change)
        text = ""
        if what is ChangeKind.CHANGED and change.kind != Zone.kind:
            reduced = reduce(change)
            nameless = [{**(body or {}), "name": ""} for body in (reduced.before, reduced.after)]
            bodies = json.dumps([change.kind, *nameless])
            if bodies not in text_by_bodies:
                differences = _new_values(reduced)
                text_by_bodies[bodies] = repr(differences)
                differences_by_text[repr(differences)] = differences[:MAX_DIFFERENCES]
            text = text_by_bodies[bodies]
        counts[change.kind, what, text] += 1
    largest = [(group, count) for group, count in counts.most_common(MAX_GROUPS) if count > 1]
    return tuple(ChangeGroup(kind, what, count, differences_by_text[text]) for (kind, what, text), count in largest)


def _change_kind(change: StoredChange) -> ChangeKind:
    if change.before is None:
        return ChangeKind.CREATED
    return ChangeKind.DELETED if change.after is None else ChangeKind.CHANGED


def _new_values(change: RecordedChange) -> tuple[FieldChange, ...]:
    """The differences without their old values, except for members that were removed from a list."""
    differences = []
    for difference in body_changes(change.kind, change.before, change.after):
        is_removed = difference.after is None and isinstance(difference.before, Mapping)
        differences.append(difference if is_removed else FieldChange(difference.field, None, difference.after))
    return tuple(differences)
