"""Routes that list, add, change and remove servers. A server is not stored: it is the addresses of one machine."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Collection
from typing import Annotated, Any, TypeVar

from fastapi import Query, Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import read_json, respond_in_parts
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.router import JSON, V1Router
from trunkline.control.documents.add_server import add_server
from trunkline.control.documents.change import ConfigChange
from trunkline.control.documents.plan import plan
from trunkline.control.documents.servers import change_server, remove_server
from trunkline.control.lookup import find_server
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.control.server_status import server_statuses
from trunkline.control.traffic import present_loads
from trunkline.documents.document import Part
from trunkline.documents.editing.server_requests import SERVER, AddServer, ChangeServer, RemoveServer
from trunkline.documents.reading.read import read_document
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.servers import ServerStatus

router = V1Router("addresses")

Body = TypeVar("Body", bound=Part)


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
        return server_statuses(servers, published, loads, node.lost_pages)

    return await asyncio.to_thread(read)


def _add_routes(verb: str, model: type[Body], make_change: Callable[[Body, Collection[str]], ConfigChange]) -> None:
    """Adds the route for a change, and the one for its plan."""

    def schema() -> dict[str, Any]:
        return {JSON: model.model_json_schema()}

    async def read_change(request: Request, teams: Collection[str]) -> ConfigChange:
        return make_change(read_document(model, await read_json(request), lambda path: ""), teams)

    summary = f"{verb.capitalize()} a server, for all its names"

    @router.add(f"POST /servers/{verb}", OPERATORS, summary, teams=True, response_model=ApplyResult, body=schema)
    async def write_server(request: Writing, caller: Caller) -> Response:
        """It is one write, which one undo takes back."""
        result = await request.submit(await read_change(request.http, caller.teams))
        return await respond_in_parts(result, etag=result.revision)

    @router.add(f"POST /plan/servers/{verb}", VIEWERS, f"Plan to {verb} a server", response_model=Plan, body=schema)
    async def plan_server(request: Request, node: ThisNode, caller: Caller) -> Response:
        """Nothing is written. The ETag is the revision that the plan was compared with."""
        result = await plan(node, await read_change(request, caller.teams), caller, is_tried=wants_trial(request))
        return await respond_in_parts(result, etag=result.revision)


_add_routes("add", AddServer, add_server)
_add_routes("change", ChangeServer, change_server)
_add_routes("remove", RemoveServer, remove_server)
