"""Readers of what pages show. Each reads from the node once for all pages of a feed, and is thread-safe."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Mapping
from concurrent.futures import Future
from dataclasses import dataclass, field, replace
from functools import partial
from threading import Lock
from typing import Any, TypeVar

from trunkline.client import Client, Json, StatusPage
from trunkline.console.console_state import (
    STATUS_TYPES,
    ConsoleState,
    DocumentId,
    ObjectStatus,
    row_key,
    stored_documents,
)
from trunkline.results.answers import Traffic
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedMoment
from trunkline.results.status import StatusRows

T = TypeVar("T")

MAX_KEYS_PER_REQUEST = 100
"""Documents that are read with one request."""

MAX_CACHED_RESULTS = 200
"""The maximum number of cached results, which limits the cache while the node's state does not change."""


RATES_LIFETIME = 1.8
"""Seconds for which query rates are reused."""

MAX_ENTRIES = 12
"""How many entries of each log are read."""

MAX_CHANGES = 3
"""How many changes of each write are read. The others are only counted."""

LOG_DELAY = 0.3
"""Seconds that the node may need to log a change after the change took effect in its answers."""


class NodeReader:
    """A thread-safe cache of reads from the node, shared by all open pages. The methods raise TrunklineError.

    A result is read again when `read_at`, the time at which the feed read its state, has changed.
    """

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._read_at = -1.0
        self._known: dict[object, Future[Any]] = {}
        self._duration = 0.0

    def take_duration(self) -> float:
        """Seconds that reading has taken since the last call."""
        with self._lock:
            duration = self._duration
            self._duration = 0.0
        return duration

    def result(self, read_at: float, method: Callable[[Client], T]) -> T:
        """The result of a method of the client that needs no arguments."""
        return self._once(read_at, method, partial(method, self._client))

    def statuses(
        self, read_at: float, shape: type[T], *, limit: int, order: str = "severity", **filters: Json
    ) -> StatusPage[T]:
        """Up to `limit` status rows of the type `shape` that match the API's `filters`; by default, problems first.

        The filter `skip` leaves out that many rows at the beginning.
        """
        read = partial(self._client.status_page, shape, limit=limit, order=order, **filters)
        return self._once(read_at, (shape, limit, order, *sorted(filters.items())), read)

    def documents(self, state: ConsoleState, ids: Collection[DocumentId]) -> ConsoleState:
        """The feed's state with these documents, everything that they use, and the status rows of all of them.
        Documents that do not exist are left out."""
        return self._once(state.read_at, frozenset(ids), lambda: self.read_documents(state, ids))

    def forget_documents(self, ids: Collection[DocumentId]) -> None:
        """Makes the next call of `documents` with these IDs ask the node."""
        with self._lock:
            self._known.pop(frozenset(ids), None)

    def read_documents(self, state: ConsoleState, ids: Iterable[DocumentId]) -> ConsoleState:
        """Reads from the node what `documents` returns, without the cache."""
        by_kind: dict[str, list[str]] = {}
        for kind, key in ids:
            # An override is read with its address.
            by_kind.setdefault("address" if kind == "override" else kind, []).append(key)
        documents = dict(state.documents)
        rows: dict[DocumentId, ObjectStatus] = {}
        revision = state.revision
        for kind, keys in by_kind.items():
            for first in range(0, len(keys), MAX_KEYS_PER_REQUEST):
                fetched = self._client.dependencies(kind, keys[first : first + MAX_KEYS_PER_REQUEST])
                documents |= stored_documents(fetched.body.documents)
                rows |= _rows_by_id(fetched.body.status)
                revision = fetched.revision
        return replace(state, revision=revision, documents=documents, rows=rows)

    def _once(self, read_at: float, cache_key: object, read: Callable[[], T]) -> T:
        """The result of `read`, which is called once for all pages that ask with the same key."""
        with self._lock:
            if read_at != self._read_at:
                self._read_at = read_at
                self._known = {}
            known = self._known
            is_first = cache_key not in self._known
            result: Future[T] = known.setdefault(cache_key, Future())
            while len(known) > MAX_CACHED_RESULTS:
                del known[next(iter(known))]
        if is_first:
            began = time.monotonic()
            try:
                result.set_result(read())
            except BaseException as error:
                known.pop(cache_key, None)
                result.set_exception(error)
            with self._lock:
                self._duration += time.monotonic() - began
        return result.result()


def _rows_by_id(status: StatusRows) -> dict[DocumentId, ObjectStatus]:
    kinds = {shape: kind for kind, shape in STATUS_TYPES.items()}
    rows: list[ObjectStatus] = [*status.access_domains, *status.pools, *status.addresses, *status.monitors]
    return {DocumentId(kinds[type(row)], row_key(row)): row for row in rows}


MAX_COUNTER_AGE = 60.0
"""Seconds after which earlier counters are too old to compute a current rate from."""


class Meter:
    """Reads the node's counters. `read` can be called from any thread."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._last: Traffic | None = None
        self._at = 0.0
        self._rates = Rates()

    def read(self) -> Rates:
        """The rates since the last call; unknown if that was long ago. Raises TrunklineError."""
        with self._lock:
            age = time.monotonic() - self._at
            if age >= RATES_LIFETIME:
                counters = self._client.traffic()
                self._rates = rates(self._last, counters) if self._last and age < MAX_COUNTER_AGE else Rates()
                self._last = counters
                self._at = time.monotonic()
            return self._rates


@dataclass(frozen=True, slots=True)
class Rates:
    """Queries per second: of the node, of each access domain by name and type, and of each line.

    `all` is None until the counters were read twice.
    """

    all: float | None = None
    domains: Mapping[tuple[str, str], float] = field(default_factory=dict)
    lines: Mapping[str, float] = field(default_factory=dict)


def rates(before: Traffic, after: Traffic) -> Rates:
    """The rates between two responses of /v1/traffic. A counter that decreased was reset by a restart."""
    seconds = after.at - before.at
    if seconds <= 0:
        return Rates()

    def rate(old_count: float, new_count: float) -> float:
        return (new_count - old_count if new_count >= old_count else new_count) / seconds

    old = _domain_queries(before)
    return Rates(
        rate(before.queries, after.queries),
        {key: rate(old.get(key, 0), count) for key, count in _domain_queries(after).items()},
        {line: rate(before.lines.get(line, 0), count) for line, count in after.lines.items()},
    )


def _domain_queries(counters: Traffic) -> dict[tuple[str, str], int]:
    return {(domain.name, domain.type): domain.queries for domain in counters.access_domains}


@dataclass(frozen=True, slots=True, eq=False)
class RecentActivity:
    """The latest changes of answers, in groups, and the latest writes, both with the newest first.

    Instances are compared by identity, so that results computed from them can be cached.
    """

    switches: tuple[LoggedMoment, ...] = ()
    writes: tuple[HistoryEntry, ...] = ()


class RecentActivityReader:
    """`read` can be called from any thread."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._seen = -1.0
        self._revision = -1
        self._recent = RecentActivity()

    def read(self, read_at: float, revision: int) -> RecentActivity:
        """The latest entries for the state that was read at `read_at`, with that revision of the documents.

        A log is read only if its content can have changed. If nothing changed, the same object as before is returned.
        Raises TrunklineError.
        """
        with self._lock:
            is_logged = time.time() - read_at >= LOG_DELAY
            if self._revision >= 0 and not is_logged:
                return self._recent
            switches = self._recent.switches
            writes = self._recent.writes
            if revision != self._revision:
                writes = tuple(self._client.history(limit=MAX_ENTRIES, changes=MAX_CHANGES))
            if read_at != self._seen:
                switches = tuple(self._client.log(LoggedMoment, limit=MAX_ENTRIES))
            self._revision = revision
            self._seen = read_at if is_logged else -1.0
            if (switches, writes) != (self._recent.switches, self._recent.writes):
                self._recent = RecentActivity(switches, writes)
            return self._recent
