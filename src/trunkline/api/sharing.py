"""Routes that let names share the pools of another name, or give a name checks of its own."""

import asyncio
from dataclasses import replace
from typing import Any

from fastapi import Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import read_json, respond_in_parts
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.router import JSON, V1Router
from trunkline.control.change import ConfigChange
from trunkline.control.operations.sharing import failing_addresses, share, unshare
from trunkline.control.price import price_of_change
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.control.writes.plan import plan
from trunkline.control.writes.prepare import prepare
from trunkline.documents.editing.sharing import Share, Unshare
from trunkline.documents.reading.read import read_document
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.traffic import Price

router = V1Router("scenarios")


def _share_body() -> dict[str, Any]:
    return {JSON: Share.model_json_schema()}


def _unshare_body() -> dict[str, Any]:
    return {JSON: Unshare.model_json_schema()}


@router.add(
    "POST /share",
    OPERATORS,
    "Replace copies with shared pools",
    teams=True,
    response_model=ApplyResult,
    body=_share_body,
)
async def share_pools(request: Writing) -> Response:
    """No answer changes. A name whose pools, checks, drains or health differ is left, and named in a warning."""
    result = await request.submit(await _read_change(Share, request.http, request.node))
    return await respond_in_parts(result, etag=result.revision)


@router.add("POST /plan/share", VIEWERS, "Plan sharing pools", response_model=Plan, body=_share_body)
async def plan_share(request: Request, node: ThisNode, caller: Caller) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    result = await plan(node, await _read_change(Share, request, node), caller)
    return await respond_in_parts(result, etag=result.revision)


@router.add(
    "POST /unshare", OPERATORS, "Give a name its own checks", teams=True, response_model=ApplyResult, body=_unshare_body
)
async def unshare_pools(request: Writing) -> Response:
    """The name gets copies of its pools, addresses and monitors, with their drains and maintenance."""
    result = await request.submit(await _read_change(Unshare, request.http, request.node))
    return await respond_in_parts(result, etag=result.revision)


@router.add("POST /plan/unshare", VIEWERS, "Plan giving a name its own checks", response_model=Plan, body=_unshare_body)
async def plan_unshare(request: Request, node: ThisNode, caller: Caller) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    change = await _read_change(Unshare, request, node)
    result = await plan(node, change, caller, is_tried=wants_trial(request))
    prepared = await asyncio.to_thread(prepare, node.cluster, change, caller, node.stored, is_plan=True)
    price = Price.of(await price_of_change(node, prepared.after, prepared.changed_keys, caller))
    return await respond_in_parts(replace(result, price=price), etag=result.revision)


async def _read_change(model: type[Share | Unshare], request: Request, node: Node) -> ConfigChange:
    body = read_document(model, await read_json(request), lambda path: "")
    failing = await asyncio.to_thread(failing_addresses, node.published.availability)
    return share(body, failing) if isinstance(body, Share) else unshare(body, failing)
