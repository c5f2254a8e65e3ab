"""Thread-safe readers of the data that pages show. Each reads from the node once for all pages of a feed."""

import time
from collections.abc import Callable, Collection, Iterable
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import batched, chain, islice
from threading import Lock
from typing import Any

from trunkline.client import Client, Json, StatusPage
from trunkline.client.user_writes import NODE_ITSELF, is_by_user, recent_writes
from trunkline.console.console_state import (
    STATUS_TYPES,
    ConsoleState,
    DocumentId,
    ObjectStatus,
    row_key,
    stored_document,
    stored_documents,
)
from trunkline.documents.kinds import KINDS
from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.settings import DEFAULT_SETTINGS
from trunkline.errors import NotFound
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedStatus, LoggedTable
from trunkline.results.problems import ProblemList
from trunkline.results.records import FoundRecords
from trunkline.results.servers import ServerGroups
from trunkline.results.status import StatusRows

MAX_KEYS_PER_REQUEST = 100
"""The maximum number of documents that one request asks for."""

MAX_CACHED_RESULTS = 200
"""The maximum number of cached results, which limits the cache while the node's state does not change."""


GRIDS_LIFETIME = 1.8
"""Seconds for which grids are reused."""

MAX_WRITES = 5
"""How many writes of users are shown."""

SERVERS_LIFETIME = 30.0
"""Seconds for which the servers and the query rate are reused while the node reports no change."""

MAX_DESCRIBED = 8
"""How many changes of each of these writes are read: enough for the addresses of a server."""

MAX_CHANGES = 3
"""How many changed documents are read for each write in the history. The others are only counted."""


class NodeReader:
    """A thread-safe cache of reads from the node, shared by all open pages. The methods raise TrunklineError.

    `read_at` is the time at which the feed read its state. The cache is emptied whenever that time changes.
    """

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._read_at = -1.0
        self._cache: dict[object, Future[Any]] = {}
        self._duration = 0.0

    def take_duration(self) -> float:
        """Seconds that reading has taken since the last call."""
        with self._lock:
            duration = self._duration
            self._duration = 0.0
        return duration

    def result[T](self, read_at: float, method: Callable[[Client], T], version: object = None) -> T:
        """The cached result of a method of the client that takes no arguments. Each `version` is read anew."""
        return self._read_once(read_at, (method, version), partial(method, self._client))

    def forget_result(self, method: Callable[[Client], object], version: object = None) -> None:
        """Makes the next call of `result` with this method and version ask the node."""
        with self._lock:
            self._cache.pop((method, version), None)

    def statuses[T](
        self, read_at: float, row_type: type[T], *, limit: int, order: str = "severity", **filters: Json
    ) -> StatusPage[T]:
        """Up to `limit` status rows of `row_type` that match the API's `filters`. By default, problems come first.

        The filter `skip` leaves out that many rows at the beginning.
        """
        read = partial(self._client.status_page, row_type, limit=limit, order=order, **filters)
        cache_key = (row_type, limit, order, *sorted(filters.items()))
        return self._read_once(read_at, cache_key, read)

    def find_records(self, read_at: float, text: str, limit: int) -> FoundRecords:
        """The record sets of all zones that match a text."""
        return self._read_once(read_at, (FoundRecords, text), partial(self._client.find_records, text, limit=limit))

    def get_documents(self, state: ConsoleState, ids: Collection[DocumentId]) -> ConsoleState:
        """The feed's state with these documents, everything that they use, and the status rows of all of them.
        Documents that do not exist are left out."""
        return self._read_once(state.read_at, frozenset(ids), lambda: self.read_documents(state, ids))

    def forget_documents(self, ids: Collection[DocumentId]) -> None:
        """Makes the next call of `get_documents` with these IDs ask the node."""
        with self._lock:
            self._cache.pop(frozenset(ids), None)

    def read_documents(self, state: ConsoleState, ids: Iterable[DocumentId]) -> ConsoleState:
        """Returns the same as `get_documents`, but always reads from the node and not from the cache."""
        keys_by_kind: dict[str, list[str]] = {}
        for kind, key in ids:
            # The node returns an override as a dependency of its address, which has the same key.
            requested_kind = "address" if kind == "override" else kind
            keys_by_kind.setdefault(requested_kind, []).append(key)
        documents = dict(state.documents)
        rows: dict[DocumentId, ObjectStatus] = {}
        revision = state.revision
        single_ids = [
            DocumentId(kind, key)
            for kind in keys_by_kind.keys() - STATUS_TYPES.keys()
            for key in keys_by_kind.pop(kind)
        ]
        for kind, keys in keys_by_kind.items():
            for batch in batched(keys, MAX_KEYS_PER_REQUEST, strict=False):
                fetched = self._client.dependencies(kind, batch)
                documents |= stored_documents(fetched.body.documents)
                rows |= _rows_by_id(fetched.body.status)
                revision = fetched.revision
        for id in single_ids:  # the API route for dependencies does not return these kinds
            documents.pop(id, None)
            if id.kind == DEFAULT_SETTINGS.kind:  # they are stored only after their first change
                documents[id] = DEFAULT_SETTINGS
            with suppress(NotFound):
                documents[id] = stored_document(KINDS[id.kind], self._client.get(*id).body)
        return replace(state, revision=revision, documents=documents, rows=rows)

    def _read_once[T](self, read_at: float, cache_key: object, read: Callable[[], T]) -> T:
        """The result of `read`, which is called once for all pages that ask with the same key."""
        with self._lock:
            if read_at != self._read_at:
                self._read_at = read_at
                self._cache = {}
            cache = self._cache
            is_first = cache_key not in self._cache
            result: Future[T] = cache.setdefault(cache_key, Future())
            while len(cache) > MAX_CACHED_RESULTS:
                oldest_key = next(iter(cache))
                del cache[oldest_key]
        if is_first:
            began = time.monotonic()
            try:
                result.set_result(read())
            except BaseException as error:
                cache.pop(cache_key, None)
                result.set_exception(error)
            with self._lock:
                self._duration += time.monotonic() - began
        return result.result()


def history_of(client: Client, id: DocumentId, limit: int, before: int | None = None) -> list[HistoryEntry]:
    """The last writes of a document, newest first, also under its former names."""
    writes = []
    for write in client.history(*id, limit=limit, before=before):
        writes.append(write)
        if write.renamed and write.renamed.after == id.key and len(writes) < limit:
            former = DocumentId(id.kind, write.renamed.before)
            return writes + history_of(client, former, limit - len(writes), write.revision)
    return writes


def health_log_of(client: Client, id: DocumentId, limit: int) -> list[LoggedStatus]:
    """The last statuses of an address or a pool, newest first, also under its former names."""
    log: list[LoggedStatus] = []
    key = id.key
    until = None
    for write in history_of(client, id, limit):
        if write.renamed and write.renamed.after == key:
            log += client.log(LoggedStatus, kind=id.kind, key=key, limit=limit, since=write.at, until=until)
            key = write.renamed.before
            until = write.at
    return [*log, *client.log(LoggedStatus, kind=id.kind, key=key, limit=limit, until=until)][:limit]


def _rows_by_id(status: StatusRows) -> dict[DocumentId, ObjectStatus]:
    kind_by_row_type = {row_type: kind for kind, row_type in STATUS_TYPES.items()}
    rows: list[ObjectStatus] = [*status.access_domains, *status.pools, *status.addresses, *status.monitors]
    return {DocumentId(kind_by_row_type[type(row)], row_key(row)): row for row in rows}


@dataclass(frozen=True, slots=True, eq=False)
class RecentActivity:
    """The latest writes, and the latest changes of the line table, each newest first.

    Instances are compared by identity, so that results computed from them can be cached.
    """

    writes: tuple[HistoryEntry, ...] = ()
    tables: tuple[LoggedTable, ...] = ()


def _is_recent_change(write: HistoryEntry) -> bool:
    """Whether Home lists the write. A failback counts, although it changes no configuration."""
    sets_member = any(change.kind == ActiveMember.kind for change in write.changes)
    return is_by_user(write) or (sets_member and write.by != NODE_ITSELF)


class RecentActivityReader:
    """Reads what Home shows. Its methods can be called from any thread, and raise TrunklineError."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._lock = Lock()
        self._revision = -1
        self._table_version = ""
        self._recent = RecentActivity()
        self._problems_lock = Lock()
        self._problems: ProblemList | None = None
        self._problems_version: object = None
        self._servers_lock = Lock()
        self._servers = ServerGroups((), {}), 0.0
        self._servers_version: object = None

    def read(self, revision: int, table_version: str = "") -> RecentActivity:
        """What users have changed last. It is the same object until the revision or the line table changes."""
        with self._lock:
            if table_version != self._table_version:
                tables = self._client.log(LoggedTable, limit=MAX_WRITES)
                self._recent = replace(self._recent, tables=tuple(tables))
                is_logged = any(table.version == table_version for table in tables)
                if is_logged or not self._table_version:  # a node logs a change only after it has made it
                    self._table_version = table_version
            if revision != self._revision:
                after = self._revision if revision > self._revision else 0  # a restore may lower the revision
                newer = filter(_is_recent_change, recent_writes(self._client, MAX_DESCRIBED, after))
                known = (write for write in self._recent.writes if write.revision <= after)
                self._recent = replace(self._recent, writes=tuple(islice(chain(newer, known), MAX_WRITES)))
                self._revision = revision
            return self._recent

    def problems(self, read_at: float, limit: int, grids: int) -> ProblemList:
        """The list of problems with its grids. It is read again if the feed's state has a new `read_at`."""
        with self._problems_lock:
            version = read_at, limit, grids, time.monotonic() // GRIDS_LIFETIME
            if self._problems is None or version != self._problems_version:
                self._problems = self._client.problems(limit=limit, grids=grids)
                self._problems_version = version
            return self._problems

    def servers(self, read_at: float) -> tuple[ServerGroups, float]:
        """The servers, and the node's queries per second. They are read again if the feed has a new `read_at`."""
        with self._servers_lock:
            version = read_at, time.monotonic() // SERVERS_LIFETIME
            if version != self._servers_version:
                self._servers = self._client.server_groups(), self._client.traffic().queries_per_second or 0.0
                self._servers_version = version
            return self._servers
