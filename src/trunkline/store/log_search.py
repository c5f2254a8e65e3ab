"""The conditions for searching and pruning logs, and the text of an entry that a search looks at."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from trunkline.store.contract import LogEntry

SEPARATOR = "\x1e"
"""ASCII's record separator. It stands between the texts of an entry, so that a match never spans two of them."""


class LogQuery(NamedTuple):
    """The conditions of Store.read_log."""

    log: str
    kind: str | None = None
    key: str | None = None
    since: float | None = None
    until: float | None = None
    contains: str | None = None
    before: int | None = None


class Expiry(NamedTuple):
    """Which entries are too old: `condition` is "at < ?" or "number < ?", and `value` replaces the question mark."""

    condition: str
    value: float


def search_text(entry: LogEntry) -> str:
    """The key and all texts of the body, case-folded."""
    return fold(SEPARATOR.join([entry.key, *_texts(entry.body)]))


def fold(text: str) -> str:
    """Makes texts equal that differ only in case."""
    return text.casefold()


def _texts(value: Any) -> Iterator[str]:
    """All strings in a JSON value, except the names of fields."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        for field in value.values():
            yield from _texts(field)
    elif isinstance(value, list | tuple):
        for item in value:
            yield from _texts(item)
