"""The conditions for searching and pruning logs, and the text of an entry that a search looks at."""

from collections.abc import Iterable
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
    texts = [""]
    _add_texts(texts, [body])
    return fold(SEPARATOR.join(texts))


def fold(text: str) -> str:
    """Case-folds a text, so that a comparison ignores case."""
    return text.casefold()


def _add_texts(texts: list[str], values: Iterable[Any]) -> None:
    """Appends all strings in these JSON values, except the names of fields."""
    for value in values:
        if isinstance(value, str):
            texts.append(value)
        elif isinstance(value, dict):
            _add_texts(texts, value.values())
        elif isinstance(value, (list, tuple)):
            _add_texts(texts, value)
