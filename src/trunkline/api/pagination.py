"""Pages of long lists. A page begins after a key, not at a position, so that a write between two requests does not make
the client miss or repeat entries.

Two things are cached: the keys that a filter selects, and the JSON of each row. Caching rows helps because only a few
in a thousand change when a server fails.
"""

import asyncio
import time
from bisect import bisect_right
from collections.abc import AsyncIterator, Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from types import GenericAlias
from typing import Annotated, Any, Literal, NamedTuple
from urllib.parse import urlencode
from weakref import ref

from fastapi import Query, Request, Response

from trunkline.api.bodies import UNCHANGED, json_list, json_response, matches_etag, not_modified
from trunkline.runtime.memory import Latest

MAX_LIMIT = 1000

MAX_SELECTIONS = 8
"""The most filters whose selected keys are cached. The least recently used filter is forgotten first."""

MAX_SEARCHED_IN_LOOP = 1000
"""A search through more objects than this runs in a thread, so that health checks are not delayed."""

MAX_CACHED_BYTES = 10_000_000
"""The cache of rows is cleared when so much has been added to it."""

TURN_SECONDS = 0.01
"""How long the rows of a page are encoded before health checks and failovers get their turn."""

TOTAL_HEADER = "X-Total-Count"

LIST_RESPONSES: dict[int | str, dict[str, Any]] = {
    200: {
        "headers": {
            TOTAL_HEADER: {"description": "the number of entries on all pages", "schema": {"type": "integer"}},
            "Link": {"description": 'the next page, if there is one: <…>; rel="next"', "schema": {"type": "string"}},
            "ETag": {"description": "send it as If-None-Match to get 304 if unchanged", "schema": {"type": "string"}},
        }
    },
    **UNCHANGED,
}
"""The headers of every list, for OpenAPI."""


@dataclass(frozen=True, slots=True)
class Page:
    """The part of a list that is requested."""

    limit: Annotated[int, Query(ge=1, le=MAX_LIMIT, description="entries per page")] = 100
    after: Annotated[str | None, Query(max_length=300, description="only entries after this key")] = None
    skip: Annotated[int, Query(ge=0, le=2**31, description="skip this many entries")] = 0

    def first(self, keys: Sequence[str]) -> int:
        """The index of the page's first entry in these sorted keys."""
        start = 0 if self.after is None else bisect_right(keys, self.after)
        return start + self.skip


Order = Literal["key", "severity"]


@dataclass(frozen=True, slots=True)
class StatusPage(Page):
    """A page of a list of statuses, which can be in order of severity."""

    order: Annotated[
        Order, Query(description="severity: first those that are down, then those that are degraded, then the others")
    ] = "key"

    def first(self, keys: Sequence[str]) -> int:
        """The index of the page's first entry in these keys, which are in the requested order."""
        if self.order == "key":
            return Page.first(self, keys)
        start = keys.index(self.after) + 1 if self.after in keys else 0
        return start + self.skip


@dataclass(frozen=True, slots=True)
class DomainPage(StatusPage):
    """A page of the statuses of access domains, which can also be in order of queries."""

    order: Annotated[
        Literal[Order, "queries"],
        Query(description="severity: first those that are down, then degraded; queries: most in the last minute first"),
    ] = "key"  # type: ignore[assignment]  # FastAPI reads the choices from the type
    rates: Annotated[bool, Query(description="true: with `queries_per_second` of the last minute")] = False
    by_name: Annotated[
        bool, Query(description="true: pages and the total count names, and have all access domains of each name")
    ] = False


def list_of(row: type) -> dict[str, Any]:
    """The options for `router.add` of a route that returns a page with rows of this type."""
    return {"response_model": GenericAlias(list, (row,)), "responses": LIST_RESPONSES}


def page(
    request: Request, selection: Page, keys: Sequence[str], row: Callable[[str], bytes], revision: int | None = None
) -> Response:
    """The response with the selected page of `keys`, as a JSON list with one row per line. `row` encodes the row for a
    key; an empty row is left out.

    Pass `revision` if the rows depend only on the store's revision; it is then the ETag. Otherwise the ETag is a digest
    of the rows.
    """
    if revision is not None and matches_etag(request, revision):
        return not_modified(revision)
    first_index = selection.first(keys)
    page_keys = keys[first_index : first_index + selection.limit]
    rows = filter(None, map(row, page_keys))
    body = b"".join(json_list(rows, b",\n"))
    etag = sha256(body).hexdigest()[:32] if revision is None else revision
    if matches_etag(request, etag):
        return not_modified(etag)
    response = json_response(body, etag)
    response.headers[TOTAL_HEADER] = str(len(keys))
    if page_keys and first_index + len(page_keys) < len(keys):
        parameters = [
            (name, value) for name, value in request.query_params.multi_items() if name not in ("after", "skip")
        ]
        next_query = urlencode([*parameters, ("after", page_keys[-1])])
        response.headers["Link"] = f'<?{next_query}>; rel="next"'
    return response


async def page_in_turns(
    request: Request, selection: Page, keys: Sequence[str], row: Callable[[str], bytes]
) -> Response:
    """Like `page`, for rows that are slow to make. Other tasks run meanwhile, so `row` may meet a deleted object."""
    first_index = selection.first(keys)
    rows = {key: row(key) async for key in in_turns(keys[first_index : first_index + selection.limit])}
    return page(request, selection, keys, rows.pop)


async def in_turns(keys: Iterable[str]) -> AsyncIterator[str]:
    """The keys, with a pause for other tasks whenever the caller has worked for TURN_SECONDS."""
    turn_began = time.monotonic()
    for key in keys:
        yield key
        if time.monotonic() - turn_began >= TURN_SECONDS:
            await asyncio.sleep(0)
            turn_began = time.monotonic()


class _Selection(NamedTuple):
    state: ref[object]
    """A weak reference to the object that was searched: a Config or a Compiled."""
    keys: Sequence[str]


class SelectedKeys:
    """Remembers the keys that the latest filters have selected."""

    def __init__(self) -> None:
        self._selections: dict[Hashable, _Selection] = {}

    async def find(
        self, state: object, filters: Hashable, search: Callable[[], Sequence[str]], size: int
    ) -> Sequence[str]:
        """The keys that `search` returns. They are cached under `filters`, for as long as `state` is the same Python
        object.

        `size` is the number of objects to search.
        """
        selection = self._selections.pop(filters, None)
        if selection is None or selection.state() is not state:
            keys = search() if size <= MAX_SEARCHED_IN_LOOP else await asyncio.to_thread(search)
            selection = _Selection(ref(state), keys)
        self._selections[filters] = selection
        while len(self._selections) > MAX_SELECTIONS:
            least_recently_used = next(iter(self._selections))
            del self._selections[least_recently_used]
        return selection.keys


class RowCache:
    """Encoded rows by key. A row is encoded again when one of the objects that it depends on has been replaced."""

    def __init__(self) -> None:
        self._cached: dict[str, Latest[bytes]] = {}
        self._added_bytes = 0

    def row(self, key: str, dependencies: tuple[object, ...] | None, encode: Callable[[], bytes]) -> bytes:
        """The row that `encode` returns, from the cache if the `dependencies` are still the same objects. If
        `dependencies` is None, the row is not cached."""
        if dependencies is None:
            return encode()
        if self._added_bytes >= MAX_CACHED_BYTES:
            self._cached.clear()
            self._added_bytes = 0

        def encode_and_count() -> bytes:
            row = encode()
            self._added_bytes += len(row)
            return row

        return self._cached.setdefault(key, Latest()).of(dependencies, encode_and_count)
