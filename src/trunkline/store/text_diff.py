"""The difference between two versions of an object's text.

The history stores a small change of all but the shortest objects as such a difference. It computes earlier versions by
undoing the differences on a later version.
"""

import json
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from trunkline.errors import EntryUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import StoredChange
from trunkline.store.json_object import JsonObject, Source, decode, describe
from trunkline.store.text_parts import ChangedRange, changed_ranges, cut, is_large

MAX_DIFF_SHARE = 0.25
"""A difference is used only if it is shorter than this share of the new text."""

SHORT_PART_LENGTH = 60
"""Texts that are not large are compared in parts of at least this length, so that two changes stay apart."""


class Replacement(NamedTuple):
    """The text `before` is replaced with `after`. `at` is the offset at which `before` begins, in characters."""

    at: int
    before: str
    after: str


TextDiff = tuple[Replacement, ...]
"""Replacements in ascending order of their offsets. Each offset assumes that the earlier replacements were applied."""


class EarlierObject(JsonObject):
    """An earlier version of a large JSON object. Its text is computed from `later_text` by undoing the first `count`
    of the `diffs`, which are ordered newest first.

    Neither the text nor the fields are cached, because a history may have hundreds of such objects.
    """

    __slots__ = ("_count", "_diffs", "_later_text")

    def __init__(self, later_text: str, diffs: Sequence[TextDiff], count: int, source: Source) -> None:
        self._later_text = later_text
        self._diffs = diffs
        self._count = count
        self._source = source

    @property
    def text(self) -> str:  # type: ignore[override]  # JsonObject has it as an attribute
        """The JSON text of the object."""
        return apply_diff(self._later_text, _inverse(self._diffs[: self._count]))

    @property
    def next_diff(self) -> TextDiff:
        """The difference from this version to the next."""
        return self._diffs[self._count - 1]

    @property
    def fields(self) -> dict[str, Any]:
        """The object as a dictionary."""
        return decode(self.text, describe(self._source))


def diff_of(change: StoredChange) -> TextDiff | None:
    """The difference that a SQLite store keeps for this change of a large object; None for other changes."""
    return change.before.next_diff if isinstance(change.before, EarlierObject) else None


def diff_between(before: str | None, after: str | None) -> TextDiff | None:
    """The difference between two large texts; None for other texts, or if much of the text has changed."""
    if not (is_large(before) and is_large(after)):
        return None
    parts = cut(before)
    return diff_of_ranges(parts, changed_ranges(parts, after), after)


def short_diff_between(before: str, after: str) -> TextDiff | None:
    """The difference between two texts that are not large; None if much has changed.

    One replacement suits a change at one place, also in a text that repeats itself. Parts suit several places.
    """
    parts = cut(before, max(SHORT_PART_LENGTH, len(before) // 100))
    at_one_place = diff_of_ranges([before], [ChangedRange(0, 1, 0, after)], after)
    at_several_places = diff_of_ranges(parts, changed_ranges(parts, after), after)
    return min(filter(None, (at_one_place, at_several_places)), key=_length_of, default=None)


def diff_of_ranges(parts: Sequence[str], ranges: Iterable[ChangedRange], new_text: str) -> TextDiff | None:
    """The difference between `parts` and `new_text`, given their changed `ranges`; None if much has changed."""
    diff = tuple(_replacement(parts, changed) for changed in ranges)
    return diff if _length_of(diff) < MAX_DIFF_SHARE * len(new_text) else None


def _length_of(diff: TextDiff) -> int:
    return sum(len(replacement.before) + len(replacement.after) for replacement in diff)


def apply_diff(text: str, replacements: Iterable[Replacement]) -> str:
    """The text after the replacements. Raises EntryUnreadable if a text to be replaced is not at its offset."""
    # There may be thousands of replacements. The text is cut into parts, so that a replacement copies only one part.
    parts = cut(text)
    for offset, before, after in replacements:
        # Find the part in which the replacement begins, and make the offset relative to that part.
        start = 0
        while offset > len(parts[start]) and start + 1 < len(parts):
            offset -= len(parts[start])
            start += 1
        # Join the following parts to it until it contains the whole replaced text.
        stop = start + 1
        part = parts[start]
        while len(part) < offset + len(before) and stop < len(parts):
            part += parts[stop]
            stop += 1
        if offset < 0 or not part.startswith(before, offset):
            raise EntryUnreadable(Reason("stored_history_mismatch"))
        head = part[:offset]
        tail = part[offset + len(before) :]
        parts[start:stop] = [head + after + tail]
    return "".join(parts)


def encode_diff(diff: TextDiff) -> str:
    """A difference as JSON: `[[at, before, after], …]`."""
    return json.dumps(diff, ensure_ascii=False)


def decode_diff(text: str, source: Source) -> TextDiff:
    """The difference in a JSON text. Raises EntryUnreadable, which names the `source`."""
    try:
        return tuple(Replacement(int(at), str(before), str(after)) for at, before, after in json.loads(text))
    except (TypeError, ValueError) as error:
        reason = Reason("stored_change_unreadable", source=describe(source), error=str(error))
        raise EntryUnreadable(reason) from error


def _inverse(diffs: Iterable[TextDiff]) -> Iterator[Replacement]:
    """The replacements that undo these differences, which are given newest first."""
    for diff in diffs:
        for at, before, after in reversed(diff):
            yield Replacement(at, before=after, after=before)


def _replacement(parts: Sequence[str], changed: ChangedRange) -> Replacement:
    """The replacement for a changed range, without the prefix and the suffix that the old and the new text share."""
    before = "".join(parts[changed.start : changed.stop])
    after = changed.text
    prefix_length = _common_prefix_length(before, after)
    before = before[prefix_length:]
    after = after[prefix_length:]
    suffix_length = _common_prefix_length(before[::-1], after[::-1])
    before = before[: len(before) - suffix_length]
    after = after[: len(after) - suffix_length]
    return Replacement(changed.position + prefix_length, before, after)


def _common_prefix_length(left: str, right: str) -> int:
    """The number of equal characters at the start of two texts.

    This uses a binary search, because comparing slices is much faster than a loop over characters.
    """

    def differ_up_to(index: int) -> bool:
        return left[: index + 1] != right[: index + 1]

    indexes = range(min(len(left), len(right)))
    return bisect_left(indexes, True, key=differ_up_to)
