"""Cuts a large text into parts, and finds the parts that its next version still has.

A zone may have 200,000 record sets. With parts, a change of one record is found and stored without handling the rest.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple, TypeGuard

LARGE_TEXT_LENGTH = 200_000
"""A text with at least this many characters is handled in parts."""

PART_LENGTH = 16_000
"""The number of characters that `cut` aims for in a part. A part may be up to twice as long."""

MAX_INSERTION_LENGTH = 100_000
"""How many characters ahead the next unchanged part is searched for. If more characters were inserted, the part is not
found, and the rest of the text counts as changed."""

MAX_SKIPPED_LENGTH = 1_000_000
"""The upper limit for `skipped_length` in `find_part`. Without a limit, comparing unrelated texts would be slow."""


class ChangedRange(NamedTuple):
    """The old `parts[start:stop]` were replaced with `text`, which begins at `position` in the new version."""

    start: int
    stop: int
    position: int
    text: str


def is_large(text: object) -> TypeGuard[str]:
    """Whether the value is a large text. The columns of a damaged store may hold other types."""
    return isinstance(text, str) and len(text) >= LARGE_TEXT_LENGTH


def cut(text: str, part_length: int | None = None) -> list[str]:
    """Cuts a text into one or more parts of about equal length, by default PART_LENGTH."""
    count = max(len(text) // (part_length or PART_LENGTH), 1)
    boundaries = [len(text) * index // count for index in range(count + 1)]
    return [text[start:stop] for start, stop in pairwise(boundaries)]


def changed_ranges(parts: Sequence[str], new_text: str) -> Iterator[ChangedRange]:
    """The ranges in which the new text differs from the parts, in ascending order."""
    position = 0
    first_unmatched = 0
    skipped_length = 0
    for index, part in enumerate(parts):
        part_start = find_part(part, new_text, position, skipped_length)
        if part_start < 0:
            skipped_length += len(part)
            continue
        if index > first_unmatched or part_start > position:
            yield ChangedRange(first_unmatched, index, position, new_text[position:part_start])
        first_unmatched = index + 1
        position = part_start + len(part)
        skipped_length = 0
    if first_unmatched < len(parts) or position < len(new_text):
        yield ChangedRange(first_unmatched, len(parts), position, new_text[position:])


def find_part(part: str, text: str, position: int, skipped_length: int) -> int:
    """Where the part begins in the text, at `position` or soon after; -1 if it is not found.

    `skipped_length` is the total length of the directly preceding parts that were not found. Their changed text may
    stand between `position` and this part, so the search goes that much further.
    """
    if text.startswith(part, position):
        return position
    max_gap = min(skipped_length, MAX_SKIPPED_LENGTH) + MAX_INSERTION_LENGTH
    return text.find(part, position, position + max_gap + len(part))


def parts_after(parts: Sequence[str], ranges: Sequence[ChangedRange]) -> list[str]:
    """The parts of the new version. Most parts outside of the changed ranges stay as they are."""
    new_parts: list[str] = []
    copied_until = 0
    for changed in ranges:
        new_parts += parts[copied_until : changed.start]
        text = changed.text
        # A short text joins the previous part. Otherwise many small changes would leave many small parts.
        if new_parts and len(text) < PART_LENGTH // 2:
            text = new_parts.pop() + text
        if text:
            new_parts += cut(text)
        copied_until = changed.stop
    new_parts += parts[copied_until:]
    return new_parts
