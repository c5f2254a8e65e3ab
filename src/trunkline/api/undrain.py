"""Routes that put addresses back after a drain, or cancel their planned maintenance."""

from typing import Any

from fastapi import Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import read_json, respond_in_parts
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.router import JSON, V1Router
from trunkline.control.change import ConfigChange
from trunkline.control.operations.undrain import undrain
from trunkline.control.roles import OPERATORS, VIEWERS, Principal
from trunkline.control.writes.plan import plan
from trunkline.documents.drains.undrain import Undrain
from trunkline.documents.reading.read import read_document
from trunkline.results.documents import ApplyResult, Plan

router = V1Router("operations")


def _body_schema() -> dict[str, Any]:
    return {JSON: Undrain.model_json_schema()}


@router.add(
    "POST /undrain",
    OPERATORS,
    "Put addresses back, all or none",
    teams=True,
    response_model=ApplyResult,
    body=_body_schema,
)
async def undrain_addresses(request: Writing, caller: Caller) -> Response:
    """Ends the drains and forced states of the addresses. With `planned` or `series`, it cancels their planned
    maintenance instead. The status is 404 if there is nothing to end."""
    result = await request.submit(await _read_change(request.http, caller))
    return await respond_in_parts(result, etag=result.revision)


@router.add("POST /plan/undrain", VIEWERS, "Plan putting addresses back", response_model=Plan, body=_body_schema)
async def plan_undrain(request: Request, node: ThisNode, caller: Caller) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    result = await plan(node, await _read_change(request, caller), caller, is_tried=wants_trial(request))
    return await respond_in_parts(result, etag=result.revision)


async def _read_change(request: Request, caller: Principal) -> ConfigChange:
    return undrain(read_document(Undrain, await read_json(request), lambda path: ""), caller)
