"""The names of machines in the output of a command. They are read from the node when they are needed."""

from collections.abc import Callable, Iterator, Sized
from contextlib import contextmanager
from contextvars import ContextVar

from trunkline.errors import TrunklineError
from trunkline.reasons.reason import UNNAMED, Reason
from trunkline.reasons.titles import Titles, TitleTable

MAX_SINGLE_READS = 10
"""A command about more addresses reads the titles of all."""


class _NodeTitles(Titles):
    """If the node gives no titles, addresses keep their stored names."""

    def __init__(self, read: Callable[..., TitleTable]) -> None:
        self._read = read
        self._single: dict[str, TitleTable] = {}
        self._all: TitleTable | None = None

    def _table_with(self, name: str) -> TitleTable:
        if self._all is None and name not in self._single:
            try:
                if len(self._single) < MAX_SINGLE_READS:
                    self._single[name] = self._read(name)
                else:
                    self._all = self._read()
            except TrunklineError:
                self._all = TitleTable()
        return self._all or self._single[name]

    def title(self, name: str, *, in_pool: bool = False) -> str:
        return self._table_with(name).title(name, in_pool=in_pool)

    def server_name(self, name: str) -> str:
        return self._table_with(name).server_name(name)

    def is_pool(self, name: str) -> bool:
        return self._table_with(name).is_pool(name)


_NO_TITLES = TitleTable()
_titles: ContextVar[Titles] = ContextVar("titles of addresses", default=_NO_TITLES)


@contextmanager
def titles_from(read: Callable[..., TitleTable]) -> Iterator[None]:
    """Within the block, addresses have the titles that `read` returns for their names."""
    previous = _titles.set(_NodeTitles(read))
    try:
        yield
    finally:
        _titles.reset(previous)


def name_of(kind: str, key: str, *, in_pool: bool = False) -> str:
    """The name of an object. An address has that of its machine."""
    return _titles.get().of_object(kind, key, in_pool=in_pool)


def location_title(name: str, locations: Sized) -> str:
    """The name of a location. A single node is not named."""
    return "this node" if name == UNNAMED and len(locations) == 1 else name


def sentence(reason: Reason) -> str:
    """A reason with the names of machines."""
    return str(_titles.get().retitled(reason))
