"""Routes for live activity: waiting for changes, current problems, the last check results, and numbers for charts."""

import asyncio
import re
from collections.abc import Coroutine
from typing import Annotated, Any

from fastapi import Query, Request, Response

from trunkline.api.access import ThisNode
from trunkline.api.bodies import UNCHANGED, matches_etag, not_modified, respond
from trunkline.api.router import V1Router
from trunkline.control.agents import checks
from trunkline.control.object_status import changed_statuses
from trunkline.control.problems import ProblemReader
from trunkline.control.roles import VIEWERS
from trunkline.control.status import node_status
from trunkline.errors import NotReady
from trunkline.health.recent import MAX_RECENT_CHECKS
from trunkline.node.node import Node
from trunkline.results.answers import Incidents
from trunkline.results.checks import CheckedTask
from trunkline.results.problems import ProblemList
from trunkline.results.series import DEFAULT_RANGE, Day, Range, SeriesKind
from trunkline.results.status import ChangedStatuses, Changes

router = V1Router("status")

MAX_CHANGED_ROWS = 100
"""The most status rows that GET /changes returns. If more rows may have changed, it returns no rows, and clients
read the whole lists again."""

MAX_WAIT = 60.0
"""The most seconds that a request may wait for a change. After a longer silence, proxies might consider the server
dead."""

Wait = Annotated[float, Query(ge=0, le=MAX_WAIT, allow_inf_nan=False, description="seconds to wait for a change")]

MAX_ADDRESSES = 100
"""The most addresses that one request for check results may name."""

MAX_SERIES = 100
"""The most series of each kind in one response."""

_ETAG = re.compile(r'(?:W/)?"(?P<process>[0-9a-f]+)-(?P<count>[0-9]{1,18})"')
"""An ETag of GET /changes: the id of the process, and how many changes it has counted."""


@router.add("GET /changes", VIEWERS, "Wait for a change", response_model=Changes, responses=UNCHANGED)
async def read_changes(
    request: Request,
    node: ThisNode,
    wait: Wait = 0,
    rows: Annotated[bool, Query(description="false: leave out the rows in `touched`")] = True,
) -> Response:
    """The ETag of the response changes whenever an object or a status changes. Send it back in `If-None-Match` to wait
    for the next change. If nothing changes within `wait` seconds, the status is 304."""
    change_count = node.change_feed.count
    etag = _etag(request, change_count)
    if matches_etag(request, etag):
        has_changed = await until_shutdown(request, node.change_feed.wait_for_change(change_count, wait))
        if not has_changed:
            return not_modified(etag)
    touched = _changed_rows(request, node) if rows else None
    result = Changes(node.stored.revision, node_status(node), touched)
    return respond(result, etag=_etag(request, node.change_feed.count))


@router.add("GET /problems", VIEWERS, "All problems, the worst first")
async def read_problems(
    request: Request,
    node: ThisNode,
    limit: Annotated[int, Query(ge=1, le=1000, description="the number of problems")] = 100,
    grids: Annotated[int, Query(ge=0, le=20, description="how many failures get a grid of lines and servers")] = 0,
    all_addresses: Annotated[bool, Query(description="list more than ten addresses of a problem")] = False,
) -> ProblemList:
    """The list that Home and `trunkline status` show: outages, failing servers, overload, node problems, flapping,
    failovers, drains and upcoming maintenance. Effects with the same cause are listed as one problem. It includes the
    problems of the other nodes."""
    reader: ProblemReader = request.app.state.problems
    return await reader.problems(node, limit, grids, all_addresses=all_addresses)


@router.add("GET /incidents", VIEWERS, "What is wrong now, by cause")
async def read_incidents(
    request: Request,
    node: ThisNode,
    limit: Annotated[int, Query(ge=1, le=1000, description="the number of incidents")] = 100,
) -> Incidents:
    """Addresses, pools and access domains that are not available, since when and why, and what clients get instead. The
    worst incidents come first: those that leave clients without any available address, then those that change answers,
    then those without effect on answers."""
    reader: ProblemReader = request.app.state.problems
    return await reader.incidents(node, limit)


@router.add("GET /checks", VIEWERS, "The last check results of addresses")
async def read_checks(
    node: ThisNode,
    address: Annotated[list[str], Query(description="the name of an address", min_length=1, max_length=MAX_ADDRESSES)],
    last: Annotated[
        int, Query(ge=1, le=MAX_RECENT_CHECKS, description="how many results of each check at each location")
    ] = MAX_RECENT_CHECKS,
) -> tuple[CheckedTask, ...]:
    """The results are grouped by check and location, oldest first. Latency is in seconds, or null if there was no
    answer. The node keeps the results in memory only, so a restart clears them."""
    return checks(node, address, last)


@router.add("GET /series", VIEWERS, "Queries, latency and uptime over time")
async def read_series(
    node: ThisNode,
    kind: Annotated[list[SeriesKind], Query(description="what to return", min_length=1, max_length=len(SeriesKind))],
    key: Annotated[
        list[str] | None,
        Query(
            description="only of these: lines, access domains as NAME/TYPE, addresses or pools", max_length=MAX_SERIES
        ),
    ] = None,
    limit: Annotated[int, Query(ge=1, le=MAX_SERIES, description="without `key`: how many, the largest first")] = 20,
    within: Annotated[Range, Query(alias="range", description="the time until now")] = DEFAULT_RANGE,
) -> Day:
    """The values that this node has recorded, in steps of a minute (1h), five minutes (24h), an hour (7d) or four hours
    (30d). Queries are per second; latency is the mean in seconds; uptime is the share of the time in which checks found
    the address up. A value is null where nothing was counted, and a series without any data is left out. Of each kind,
    the node keeps the 1,000 series with the most queries. It keeps the checks of the first 1,000 addresses by name."""
    return await asyncio.to_thread(node.traffic.recorder.tables[within].read, kind, key or (), limit)


def _changed_rows(request: Request, node: Node) -> ChangedStatuses | None:
    """The status rows that have changed since the ETag in the request; None if they are unknown or too many."""
    client_etag = _ETAG.fullmatch(request.headers.get("if-none-match", ""))
    if client_etag is None or client_etag["process"] != request.app.state.process_id:
        return None
    changed_keys = node.change_feed.since(int(client_etag["count"]))
    try:
        return None if changed_keys is None else changed_statuses(node, changed_keys, MAX_CHANGED_ROWS)
    except NotReady:
        return None


def _etag(request: Request, count: int) -> str:
    """The ETag for a count of changes. It names this process, so that an ETag of another process never matches."""
    return f"{request.app.state.process_id}-{count}"


async def until_shutdown(request: Request, change: Coroutine[Any, Any, bool]) -> bool:
    """Awaits `change` and returns its result. If the node stops first, returns False at once."""
    stopping = asyncio.create_task(request.app.state.stopping.wait())
    changing = asyncio.create_task(change)
    try:
        await asyncio.wait({stopping, changing}, return_when=asyncio.FIRST_COMPLETED)
        return changing.done() and changing.result()
    finally:
        stopping.cancel()
        changing.cancel()
