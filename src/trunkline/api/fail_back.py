"""Routes that move a name back from its standby."""

from typing import Annotated

from fastapi import Query, Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import respond_in_parts
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.router import V1Router
from trunkline.control.operations.fail_back import fail_back
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.control.writes.plan import plan
from trunkline.results.documents import ApplyResult, Plan

router = V1Router("operations")

Name = Annotated[str, Query(description="The name of an access domain, with or without its record type.")]
To = Annotated[str | None, Query(description="A pool, address, server or endpoint; default: the first member.")]


@router.add("POST /fail-back", OPERATORS, "Move a name back from its standby", teams=True, response_model=ApplyResult)
async def move_back(request: Writing, node: ThisNode, name: Name, to: To = None) -> Response:
    """Changes the active member of the name's non-preemptive lists, and of the names with the same pools. The status is
    404 if there is nothing to move, and 422 if the member is not available."""
    result = await request.submit(fail_back(name, to, node.published.current, request.caller))
    return await respond_in_parts(result, etag=result.revision)


@router.add("POST /plan/fail-back", VIEWERS, "Plan moving a name back", response_model=Plan)
async def plan_fail_back(request: Request, node: ThisNode, caller: Caller, name: Name, to: To = None) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    change = fail_back(name, to, node.published.current, caller)
    result = await plan(node, change, caller, is_tried=wants_trial(request))
    return await respond_in_parts(result, etag=result.revision)
