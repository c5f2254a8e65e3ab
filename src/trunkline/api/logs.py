"""Routes for the history of the configuration, and for the logs."""

import asyncio
from dataclasses import asdict, dataclass
from types import GenericAlias
from typing import Annotated

from fastapi import Depends, Query

from trunkline.api.access import Caller, ThisNode
from trunkline.api.router import Contains, Seconds, V1Router
from trunkline.control.incidents import find_incident, list_incidents, name_availability, record_extent
from trunkline.control.logs import history, read_log, read_moments
from trunkline.control.lookup import read_parameter
from trunkline.control.roles import VIEWERS
from trunkline.documents.values.dns_name import normalize_name
from trunkline.impact.typed_names import name_behind
from trunkline.results.documents import HistoryEntry
from trunkline.results.incidents import LoggedIncident, NameAvailability, RecordExtent
from trunkline.results.logs import (
    Logged,
    LoggedAlert,
    LoggedDelivery,
    LoggedMoment,
    LoggedStatus,
    LoggedSwitch,
    LoggedTable,
)

router = V1Router("logs")

Since = Annotated[Seconds, Query(description="only from this time on, in seconds since the epoch")]
Until = Annotated[Seconds, Query(description="only up to this time, in seconds since the epoch")]
Limit = Annotated[int, Query(ge=1, le=1000, description="the number of entries")]


@dataclass(frozen=True, slots=True)
class Search:
    """Which entries of a log to return."""

    kind: Annotated[str | None, Query(description="only for this kind, such as address")] = None
    key: Annotated[str | None, Query(description="only for this object")] = None
    since: Since = None
    until: Until = None
    contains: Annotated[
        Contains, Query(description="only with this text in the key or another text, in upper or lower case")
    ] = None
    limit: Limit = 100
    before: Annotated[int | None, Query(ge=1, le=2**53 - 1, description="only entries numbered below this")] = None


@router.add("GET /history", VIEWERS, "The history of the configuration: who changed what, when and why")
async def read_history(
    node: ThisNode,
    caller: Caller,
    kind: Annotated[str | None, Query(description="only changes of this kind")] = None,
    key: Annotated[str | None, Query(description="only changes of this object")] = None,
    contains: Annotated[Contains, Query(description="only changes of objects with this text in the name")] = None,
    by: Annotated[str | None, Query(description="only changes by this token, or by this user under any name")] = None,
    since: Since = None,
    until: Until = None,
    limit: Limit = 100,
    before: Annotated[int | None, Query(ge=1, le=2**53 - 1, description="only writes older than this revision")] = None,
    changes: Annotated[
        int | None,
        Query(ge=1, le=1000, description="at most this many changes of each write, with the fields that differ"),
    ] = None,
) -> tuple[HistoryEntry, ...]:
    """The newest write comes first. With `kind` and `key`, only the changes of that object are listed. In a change,
    `before` and `after` are empty if the token may not read the object."""
    filters = {"kind": kind, "key": key, "by": by, "since": since, "until": until, "limit": limit, "before": before}
    return await history(node.storage.documents, reader=caller, changes=changes, contains=contains, **filters)


@router.add("GET /logs/moments", VIEWERS, "Changed answers, counted for each time at which some changed")
async def read_changed_answers(
    node: ThisNode,
    since: Since = None,
    until: Until = None,
    first: Annotated[Contains, Query(description="list access domains with this text in the name first")] = None,
    limit: Limit = 100,
    before: Annotated[int | None, Query(ge=1, le=2**53 - 1, description="only entries numbered below this")] = None,
) -> tuple[LoggedMoment, ...]:
    """The newest entry comes first. `/logs/switches` lists the same changes one by one."""
    servers = node.stored.servers
    return await read_moments(node.store, servers, first=first, limit=limit, since=since, until=until, before=before)


@router.add("GET /logs/incidents", VIEWERS, "Incidents: who had no service because of a failure, and for how long")
async def read_logged_incidents(
    node: ThisNode,
    name: Annotated[Contains, Query(description="only incidents of this domain name")] = None,
    since: Since = None,
    until: Until = None,
    limit: Limit = 100,
) -> tuple[LoggedIncident, ...]:
    """The incident with the newest failure comes first. Each node has its own record of the time in which it ran."""
    normal_name = read_parameter("name", normalize_name, name) if name else None
    steered = name_behind(normal_name, node.stored) if normal_name else None
    return await asyncio.to_thread(
        list_incidents, node.alerting.incidents, name=steered, since=since, until=until, limit=limit
    )


@router.add("GET /logs/incidents/{id}", VIEWERS, "One incident")
async def read_logged_incident(node: ThisNode, id: str) -> LoggedIncident:
    """The ID may be that of another node's record. The response then has the ID of this node's record."""
    return await asyncio.to_thread(find_incident, node.alerting.incidents, id)


@router.add("GET /incident-record", VIEWERS, "Since when this node has recorded incidents")
async def read_incident_record(node: ThisNode) -> RecordExtent:
    """A node that joined later has no earlier incidents. Ask one of `older_nodes` for them."""
    return record_extent(node)


@router.add("GET /availability", VIEWERS, "The availability of a name, by line")
async def read_availability(
    node: ThisNode,
    name: Annotated[
        str, Query(max_length=1000, description="the name of an access domain, or the one that users type")
    ],
    since: Since = None,
    until: Until = None,
) -> NameAvailability:
    """It follows from the incidents of the name, with all its record types. The default period is 30 days."""
    return await name_availability(node, name, since, until)


def _add_log(name: str, entry: type[Logged], summary: str) -> None:
    """Adds the route /logs/NAME, which returns entries of the class `entry`."""
    shape = GenericAlias(tuple, (entry, ...))

    @router.add(f"GET /logs/{name}", VIEWERS, summary, response_model=shape, name=f"read_{name}")
    async def read_entries(node: ThisNode, search: Annotated[Search, Depends()]) -> tuple[Logged, ...]:
        """Newest first."""
        return await read_log(node.store, node.stored.servers, entry, **asdict(search))


_add_log("alerts", LoggedAlert, "Alerts, and the contact groups that they were sent to")
_add_log("deliveries", LoggedDelivery, "The results of sending alerts, by channel")
_add_log("switches", LoggedSwitch, "Changed answers of access domains, by line, and why")
_add_log("standings", LoggedStatus, "Changed status of addresses and pools")
_add_log("tables", LoggedTable, "Changes of the line tables of all nodes that share the store")
