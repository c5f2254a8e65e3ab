"""The conditions for searching and pruning logs, and the text of an entry that a search looks at."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from trunkline.store.contract import LogEntry

SEPARATOR = "\x1e"
"""ASCII's record separator. It separates the strings of an entry, so that a search never matches across two strings."""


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
    """Selects the log entries that are old enough to be deleted."""

    condition: str
    """An SQL condition: "at < ?" or "number < ?"."""
    value: float
    """The time or the entry number that replaces the question mark."""


def search_text(entry: LogEntry) -> str:
    """The text that a search looks at: the entry's key and all strings in its body, case-folded."""
    return fold(entry.key) + search_text_of_body(entry.body)


def search_text_of_body(body: object) -> str:
    """The part of `search_text` that follows the key."""
    return fold(SEPARATOR.join(["", *_texts(body)]))


def fold(text: str) -> str:
    """Case-folds a text, so that a comparison ignores case."""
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
