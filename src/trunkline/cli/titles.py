"""The names of machines in the output of a command. They are read from the node when the first is needed."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache

from trunkline.errors import TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.reasons.titles import KINDS_OF_ADDRESSES, TitleTable

_titles: ContextVar[Callable[[], TitleTable]] = ContextVar("titles of addresses", default=TitleTable)


@contextmanager
def titles_from(read: Callable[[], TitleTable]) -> Iterator[None]:
    """Within the block, addresses have these titles. If the node gives none, they keep their stored names."""

    @cache
    def titles() -> TitleTable:
        try:
            return read()
        except TrunklineError:
            return TitleTable()

    previous = _titles.set(titles)
    try:
        yield
    finally:
        _titles.reset(previous)


def name_of(kind: str, key: str, *, in_pool: bool = False) -> str:
    """The name of an object. An address has that of its machine."""
    return _titles.get()().title(key, in_pool=in_pool) if kind in KINDS_OF_ADDRESSES else key


def sentence(reason: Reason) -> str:
    """A reason with the names of machines."""
    return str(_titles.get()().retitled(reason))
