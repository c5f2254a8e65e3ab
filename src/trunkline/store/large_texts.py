"""Large documents in a SQLite store: a change writes only what it changes, because a zone may have 200,000 record sets.

In the table `documents`, the text of a large document has line feeds between some of its fields. They are room for
changes: if a text keeps its size, SQLite writes only the pages that differ. In the table `changes`, such a change has
only what it replaced.

Older releases read these documents too. They show what was replaced as a hidden field, and refuse to restore the
document from the time before.
"""

from __future__ import annotations

import json
import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, NamedTuple, TypeGuard, TypeVar

from trunkline.errors import EntryUnreadable
from trunkline.store.json_object import JsonObject, decode

T = TypeVar("T")

LARGE = 200_000
"""Characters from which on a document is stored this way."""

PART = 16_000
"""Characters between two places with room, at least."""

ROOM, MORE_ROOM = 1000, 64_000
"""Line feeds at each of these places, and in addition where the room was used up."""

REACH = 100_000
"""Characters that a change can add at one place. With more, all that follows counts as replaced."""

_SEPARATOR = r'[\w.]"[\]}]*,'
"""Ends with a comma between two fields or items. In a text, a backslash would precede the quotation mark."""

_FIND_SEPARATOR = re.compile(_SEPARATOR)
_AFTER_SEPARATOR = re.compile(rf"{_SEPARATOR}\Z")

_REPLACED = '{ "tsig":{"secret":'
"""Begins the entry of a change that has only what it replaced; other texts have no space there. Older releases hide
this field of a zone."""


class Replaced(NamedTuple):
    """What a change replaced in a text, and where it begins in the new text."""

    at: int
    before: str
    after: str


class LargeText:
    """The text of a large document, with room for changes."""

    def __init__(self, stored: str = "") -> None:
        found: Iterable[tuple[str, str]] = re.findall(r"([^\n]+)(\n*)", stored)
        self._parts = [part for text, room in found for part in _with_room(text, len(room))]

    def __str__(self) -> str:
        """Without the room."""
        return "".join([text for text, _ in self._parts])

    @property
    def stored(self) -> str:
        """As it is in the table `documents`."""
        return "".join(chain.from_iterable(self._parts))

    def change(self, text: str) -> Sequence[Replaced]:
        """Changes the text, and keeps the stored size if there is enough room. Returns what is replaced."""
        parts = self._parts
        found: list[Replaced] = []
        is_full = not self._parts
        for first, last, at, new in reversed([*_ranges([text for text, _ in parts], text)]):
            found.append(_without_same_ends(at, "".join([text for text, _ in parts[first:last]]), new))
            if first == last and first:  # added between two parts
                first, new = first - 1, parts[first - 1][0] + new
            room = sum(len(one.encode()) for one in chain(*parts[first:last])) - len(new.encode())
            is_full = is_full or room < 0
            parts[first:last] = _with_room(new, room if room >= 0 else MORE_ROOM)
        if is_full:
            self._parts = [(text, room.ljust(ROOM, "\n")) for text, room in parts]
        return found[::-1]


def _with_room(text: str, room: int) -> list[tuple[str, str]]:
    """The text in parts, each with the line feeds after it."""
    parts = [*_cut(text)]
    share = room // len(parts)
    return [*((one, share * "\n") for one in parts[:-1]), (parts[-1], (room - share * (len(parts) - 1)) * "\n")]


def _cut(text: str) -> Iterator[str]:
    at = 0
    while len(text) - at >= 2 * PART and (found := _FIND_SEPARATOR.search(text, at + PART)):
        yield text[at : found.end()]
        at = found.end()
    yield text[at:]


def _ranges(parts: Sequence[str], text: str) -> Iterator[tuple[int, int, int, str]]:
    """The first and the last part (excluded) of each range that differs, with the place and the text of the new one."""
    at = first = 0
    for number, part in enumerate(parts):
        found = at if text.startswith(part, at) else text.find(part, at, at + len(part) + REACH)
        if found > 0 and not _AFTER_SEPARATOR.search(text, max(found - 9, 0), found):
            found = -1
        if found >= 0:
            if (number, found) != (first, at):
                yield first, number, at, text[at:found]
            first = number + 1
            at = found + len(part)
    if first < len(parts) or at < len(text):
        yield first, len(parts), at, text[at:]


def _without_same_ends(at: int, before: str, after: str) -> Replaced:
    same = _count_same(before, after)
    before = before[same:]
    after = after[same:]
    end = _count_same(before[::-1], after[::-1])
    return Replaced(at + same, before[: len(before) - end], after[: len(after) - end])


def _count_same(one: str, other: str) -> int:
    """How many characters are the same at the beginning."""
    return bisect_left(range(min(len(one), len(other))), True, key=lambda last: one[: last + 1] != other[: last + 1])


def is_large(text: object) -> TypeGuard[str]:
    """Whether this is the text of a large document. A damaged store may have other values."""
    return isinstance(text, str) and len(text) >= LARGE


def replaced_by(before: str | None, after: str | None) -> Sequence[Replaced] | None:
    """What a change of a large document replaces; None for another document, or if most of it is replaced."""
    return if_short(LargeText(before).change(after), after) if is_large(before) and is_large(after) else None


def if_short(found: Sequence[Replaced], after: str) -> Sequence[Replaced] | None:
    """These, if they are much shorter than the text."""
    return found if sum(len(one.before) + len(one.after) for one in found) < len(after) / 4 else None


def without_room(stored: T) -> T | str:
    """The text of a document, given as it is stored."""
    return stored.replace("\n", "") if is_large(stored) else stored


def entries_of(
    before: str | None, after: str | None, found: Sequence[Replaced] | None
) -> tuple[str | None, str | None]:
    """What the table `changes` has as `before` and `after`."""
    if found is None:
        return before, after
    return f"{_REPLACED}{json.dumps(found, ensure_ascii=False)}}}}}", f"{_REPLACED}[]}}}}"


def replaced_in(entry: str | None) -> Sequence[Replaced] | None:
    """What a change replaced, by its entry `before`; None if that is a whole text."""
    if not isinstance(entry, str) or not entry.startswith(_REPLACED):
        return None
    return [Replaced(*one) for one in json.loads(entry)["tsig"]["secret"]]


COMPLETE_LAST = f"""
UPDATE changes SET after = (SELECT body FROM documents WHERE kind = changes.kind AND key = changes.key)
WHERE revision = (SELECT max(revision) FROM writes) AND substr(after, 1, {len(_REPLACED)}) = '{_REPLACED}'
"""
"""Older releases compare the whole last write with that of a copy."""


class EarlierObject(JsonObject):
    """A large JSON object before its last changes: the first `count` of `changes`, in which the last one is the first.

    It keeps neither its text nor its fields, because a history may have hundreds of such objects.
    """

    __slots__ = ("_changes", "_count", "_later")

    def __init__(self, later: str, changes: Sequence[Sequence[Replaced]], count: int, of: tuple[object, ...]) -> None:
        self._later = later
        self._changes = changes
        self._count = count
        self._of = of

    @property
    def text(self) -> str:  # type: ignore[override]  # JsonObject has it as an attribute
        """Its JSON text."""
        changes = islice(self._changes, self._count)
        return replace_in(self._later, ((at, after, before) for one in changes for at, before, after in reversed(one)))

    @property
    def next_change(self) -> Sequence[Replaced]:
        """What the next change replaced."""
        return self._changes[self._count - 1]

    @property
    def fields(self) -> dict[str, Any]:
        """The object as a dictionary."""
        return decode(self.text, " ".join(map(str, self._of)))


def replace_in(text: str, replacements: Iterable[tuple[int, str, str]]) -> str:
    """The text after replacements, one after the other: place, old and new text. There may be thousands."""
    parts = [text[at : at + PART] for at in range(0, len(text), PART)]
    for at, old, new in replacements:
        first = 0
        while at > len(parts[first]):
            at -= len(parts[first])
            first += 1
        last = first + 1
        part = parts[first]
        while len(part) < at + len(old) and last < len(parts):
            part += parts[last]
            last += 1
        if not part.startswith(old, at):
            raise EntryUnreadable("the history of an object does not fit it (restore the store from a backup)")
        parts[first:last] = [part[:at] + new + part[at + len(old) :]]
    return "".join(parts)
