"""Routes that change many access domains in one write."""

import asyncio
from collections.abc import Iterable
from typing import Annotated, Any

from fastapi import Depends, Request, Response

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import read_json, respond_in_parts
from trunkline.api.change_request import Writing
from trunkline.api.documents import Expected
from trunkline.api.filters import AccessDomainFilter, StatusFilter
from trunkline.api.mentions import Mentions
from trunkline.api.router import JSON, V1Router
from trunkline.api.status import selected_keys
from trunkline.control.change import ConfigChange, Precondition
from trunkline.control.operations.bulk import edit_access_domains, require_access_domains
from trunkline.control.roles import OPERATORS, VIEWERS
from trunkline.control.writes.plan import plan
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.bulk_edit import BulkEdit
from trunkline.documents.reading.read import read_document
from trunkline.impact.name_counts import names_of
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult, Plan
from trunkline.runtime.threads import operation

router = V1Router("access_domains")

Matching = Annotated[AccessDomainFilter, Depends()]
WithStatus = Annotated[StatusFilter, Depends()]


def _body_schema() -> dict[str, Any]:
    """The schema of the body for OpenAPI. Its one nested model is inlined, because OpenAPI could not resolve a
    reference to it."""
    schema = BulkEdit.model_json_schema()
    schema["properties"]["pool"]["anyOf"][0] = schema.pop("$defs")["PoolReplacement"]
    return {JSON: schema}


@router.add(
    "PATCH /access_domains",
    OPERATORS,
    "Change many access domains, all or none",
    teams=True,
    response_model=ApplyResult,
    body=_body_schema,
)
async def patch_many(
    request: Writing,
    document_filter: Matching,
    status_filter: WithStatus,
    mentions: Mentions = (),
    expected: Expected = None,
) -> Response:
    """Sets the TTL of access domains, enables or disables them, or replaces one of their pools and optionally deletes
    that pool. It changes the access domains that match the filters and are among the `keys`."""
    with operation():
        edit = await _read_edit(request.http)
        change = await _change_of(edit, request.http, request.node, document_filter, status_filter, tuple(mentions))
        disables_names = edit.keys is not None and edit.enabled is False and edit.pool is None
        result = await request.submit(change, Precondition(store_revision=expected), is_confirmed=disables_names)
        return await respond_in_parts(result, etag=result.revision)


@router.add(
    "POST /plan/access_domains", VIEWERS, "Plan a change of many access domains", response_model=Plan, body=_body_schema
)
async def plan_many(
    request: Request,
    node: ThisNode,
    caller: Caller,
    document_filter: Matching,
    status_filter: WithStatus,
    mentions: Mentions = (),
) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    with operation():
        edit = await _read_edit(request)
        change = await _change_of(edit, request, node, document_filter, status_filter, tuple(mentions))
        result = await plan(node, change, caller)
        return await respond_in_parts(result, etag=result.revision)


async def _read_edit(request: Request) -> BulkEdit:
    return await asyncio.to_thread(read_document, BulkEdit, await read_json(request), lambda path: "")


async def _change_of(
    edit: BulkEdit,
    request: Request,
    node: Node,
    document_filter: AccessDomainFilter,
    status_filter: StatusFilter,
    mentions: Mentions,
) -> ConfigChange:
    """The change that edits the selected access domains.

    Unknown keys are refused, also in `without`. A typing error there would otherwise change an access domain that was
    meant to be excluded.
    """
    matching_keys = await selected_keys(
        request, node, AccessDomain.kind, document_filter, status_filter, mentions=mentions
    )
    require_access_domains(node.stored, edit.without)
    excluded = set(edit.without)
    if edit.by_name:
        matching_keys = await asyncio.to_thread(_with_other_types, matching_keys, node.stored)
    has_filter = bool(mentions) or not document_filter.is_empty or status_filter != StatusFilter()
    if edit.keys is not None and has_filter:
        # Exclude the existing access domains that do not match. Unknown keys stay, so that they are refused later.
        excluded |= node.stored.access_domains.keys() - set(matching_keys)
    candidate_keys = matching_keys if edit.keys is None else dict.fromkeys(edit.keys)
    return edit_access_domains([key for key in candidate_keys if key not in excluded], edit)


def _with_other_types(keys: Iterable[str], config: Config) -> list[str]:
    return [domain.key for name in sorted(names_of(keys)) for domain in config.domains_named(name)]
