"""Routes that list, add, change and remove servers. A server is not stored: it is the addresses of one machine."""

import asyncio
from collections.abc import Callable, Collection
from contextlib import suppress
from typing import Annotated, Any

from fastapi import Query, Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import encode, json_response, read_json, respond_in_parts
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.pagination import in_turns
from trunkline.api.router import JSON, V1Router
from trunkline.control.change import ConfigChange
from trunkline.control.lookup import find_server
from trunkline.control.object_status import address
from trunkline.control.operations.add_server import add_server
from trunkline.control.operations.retire_site import retire_site
from trunkline.control.operations.servers import change_server, remove_server, with_present_share
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.control.server_groups import server_groups
from trunkline.control.server_status import server_statuses
from trunkline.control.site_servers import site_servers
from trunkline.control.traffic import present_loads
from trunkline.control.writes.plan import plan
from trunkline.documents.document import Name, Part
from trunkline.documents.editing.server_requests import SERVER, AddServer, ChangeServer, RemoveServer, RetireSite
from trunkline.documents.reading.read import read_document
from trunkline.errors import NotReady
from trunkline.node.node import Node
from trunkline.reasons.titles import TitleTable
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.servers import ServerGroups, ServerStatus, SiteServers
from trunkline.results.status import AddressStatus

router = V1Router("addresses")


@router.add("GET /servers/groups", VIEWERS, "The servers by site or carrier, as Home shows them")
async def read_server_groups(node: ThisNode) -> ServerGroups:
    """With more than 24 servers, those of a group that have the same state share a row."""
    return await asyncio.to_thread(server_groups, node.published, node.lost_pages, node.traffic.recorder.tables["24h"])


@router.add("GET /servers/titles", VIEWERS, "How texts for people name each address")
async def read_titles(
    node: ThisNode, name: Annotated[list[str] | None, Query(description="only these addresses")] = None
) -> TitleTable:
    """An address is named after its machine."""
    config = node.stored
    return await asyncio.to_thread(lambda: config.servers.table_of(name) if name else config.servers.table)


@router.add("GET /servers", VIEWERS, "The servers, with their state, names and load")
async def read_servers(
    node: ThisNode,
    caller: Caller,
    name: Annotated[str | None, Query(min_length=1, max_length=300, description=f"only one: {SERVER}")] = None,
) -> tuple[ServerStatus, ...]:
    """Addresses are one server if they have the same endpoint, or the same value in `server`."""
    published = node.published
    config = published.compiled.config

    def read() -> tuple[ServerStatus, ...]:
        servers = [find_server(config, name, caller.teams)] if name else [*config.servers.grouped(config.addresses)]
        loads = present_loads(node.traffic.queries, published, (), ())
        return server_statuses(servers, published, loads, node.lost_pages, node.monitoring.health.verdicts)

    return await asyncio.to_thread(read)


@router.add("GET /servers/site", VIEWERS, "The servers of a site")
async def read_site(
    node: ThisNode,
    caller: Caller,
    site: Annotated[str, Query(description="in any spelling")],
    whole: Annotated[bool, Query(description="true: also what other teams own")] = False,
) -> SiteServers:
    """A server is at the site of its pools. If it also stands by for other sites, it counts only for its own."""
    return await asyncio.to_thread(site_servers, node.stored, site, () if whole else caller.teams)


class AddressNames(Part):
    """Addresses by name. Unknown ones are skipped."""

    addresses: tuple[Name, ...]


@router.add(
    "POST /servers/statuses",
    VIEWERS,
    "The status of the given addresses",
    response_model=list[AddressStatus],
    body=lambda: {JSON: AddressNames.model_json_schema()},
)
async def read_address_statuses(request: Request, node: ThisNode) -> Response:
    """Nothing is written. The response has no pages."""
    rows = []
    names = read_document(AddressNames, await read_json(request), lambda path: "").addresses
    async for name in in_turns(sorted(set(names))):
        if name in node.published.compiled.config.addresses:
            rows.append(encode(address(node, name), AddressStatus))
    return json_response(b"[%b]" % b",\n".join(rows))


def _add_routes[Body: Part](
    verb: str, model: type[Body], make_change: Callable[[Body, Collection[str]], ConfigChange], noun: str = "server"
) -> None:
    """Adds the route for a change, and the one for its plan."""

    def schema() -> dict[str, Any]:
        return {JSON: model.model_json_schema()}

    async def read_change(request: Request, node: Node, teams: Collection[str]) -> ConfigChange:
        body = read_document(model, await read_json(request), lambda path: "")
        change = make_change(body, teams)
        if isinstance(body, AddServer | ChangeServer) and body.share:
            with suppress(NotReady):
                return with_present_share(change, body.name, teams, node.published.availability.addresses)
        return change

    summary = f"{verb.capitalize()} a {noun}, for all its names"

    @router.add(f"POST /servers/{verb}", OPERATORS, summary, teams=True, response_model=ApplyResult, body=schema)
    async def write_server(request: Writing, node: ThisNode, caller: Caller) -> Response:
        """It is one write, which one undo takes back."""
        result = await request.submit(await read_change(request.http, node, caller.teams))
        return await respond_in_parts(result, etag=result.revision)

    @router.add(f"POST /plan/servers/{verb}", VIEWERS, f"Plan to {verb} a {noun}", response_model=Plan, body=schema)
    async def plan_server(request: Request, node: ThisNode, caller: Caller) -> Response:
        """Nothing is written. The ETag is the revision that the plan was compared with."""
        change = await read_change(request, node, caller.teams)
        result = await plan(node, change, caller, is_tried=wants_trial(request))
        return await respond_in_parts(result, etag=result.revision)


_add_routes("add", AddServer, add_server)
_add_routes("change", ChangeServer, change_server)
_add_routes("remove", RemoveServer, remove_server)
_add_routes("retire", RetireSite, retire_site, "site")
