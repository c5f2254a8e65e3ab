"""Routes that change many access domains in one write."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Annotated, Any

from fastapi import Depends, Request, Response

from trunkline.api.access import ThisNode
from trunkline.api.bodies import read_json, respond_in_parts
from trunkline.api.documents import Expected
from trunkline.api.filters import AccessDomainFilter, StatusFilter
from trunkline.api.headers import Sent
from trunkline.api.mentions import Mentions
from trunkline.api.router import JSON, V1Router
from trunkline.api.status import selected_keys
from trunkline.control.documents.bulk import require_access_domains, with_edit
from trunkline.control.documents.exclusive import Derive, change_to
from trunkline.control.documents.plan import plan_change
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.bulk_edit import BulkEdit
from trunkline.documents.reading.read import read_document
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult, Plan
from trunkline.runtime.threads import operation

router = V1Router("access_domains")

Matching = Annotated[AccessDomainFilter, Depends()]
WithStatus = Annotated[StatusFilter, Depends()]


def _body() -> dict[str, Any]:
    """Without references, which OpenAPI could not resolve."""
    schema = BulkEdit.model_json_schema()
    schema["properties"]["pool"]["anyOf"][0] = schema.pop("$defs")["PoolReplacement"]
    return {JSON: schema}


@router.add(
    "PATCH /access_domains",
    OPERATORS,
    "Change many access domains, all or none",
    response_model=ApplyResult,
    body=_body,
)
async def patch_many(
    sent: Sent, matching: Matching, status: WithStatus, mentions: Mentions = (), expected: Expected = None
) -> Response:
    """Sets their TTL, enables or disables them, or replaces one of their pools, which it can also delete. It changes
    those that match the filters and are among the `keys`."""
    with operation():
        derive = await _read(sent.request, sent.node, matching, status, tuple(mentions))
        done = await change_to(sent.node, derive, by=sent.caller, why=sent.why, expected=expected, token=sent.token)
        return await respond_in_parts(done, etag=done.revision)


@router.add(
    "POST /plan/access_domains", VIEWERS, "Plan a change of many access domains", response_model=Plan, body=_body
)
async def plan_many(
    request: Request, node: ThisNode, matching: Matching, status: WithStatus, mentions: Mentions = ()
) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    with operation():
        found = await plan_change(node, await _read(request, node, matching, status, tuple(mentions)))
        return await respond_in_parts(found, etag=found.revision)


async def _read(
    request: Request, node: Node, matching: AccessDomainFilter, status: StatusFilter, mentions: Mentions
) -> Derive:
    """The edit of the selected keys. Given keys that do not exist are refused, also in `without`: the access domain
    that was meant would be changed."""
    edit = await asyncio.to_thread(read_document, BulkEdit, await read_json(request), lambda path: "")
    found = await selected_keys(request, node, AccessDomain.kind, matching, status, mentions=mentions)
    require_access_domains(node.config, edit.without)
    left_out = set(edit.without)
    if edit.keys is not None:
        if mentions or (matching, status) != (AccessDomainFilter(), StatusFilter()):
            left_out |= node.config.access_domains.keys() - set(found)
        found = [*dict.fromkeys(edit.keys)]
    return partial(with_edit, [key for key in found if key not in left_out], edit)
