"""Routes for the whole configuration: read, plan, apply, rename, roll back, undo."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from types import GenericAlias
from typing import Annotated, Any

from fastapi import Query, Request, Response
from pydantic import BaseModel, ConfigDict, create_model

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import (
    encode,
    json_response,
    read_json,
    respond,
    respond_in_parts,
    take_bytes,
    text_with_warnings,
)
from trunkline.api.change_request import Writing, as_file, wants_trial
from trunkline.api.document_sections import read_sections
from trunkline.api.resources import Resource, WithUnused, shown_to
from trunkline.api.router import JSON, Revision, V1Router, schema_reference
from trunkline.control.change import ConfigChange, Precondition
from trunkline.control.operations.apply import apply, delete, parse_large_zones
from trunkline.control.operations.rename import plan_rename, rename
from trunkline.control.operations.rollback import rollback
from trunkline.control.operations.undo import undo
from trunkline.control.price import price_of_address, price_of_change
from trunkline.control.roles import OPERATORS, VIEWERS, Principal, readable_keys, readers
from trunkline.control.teams.rights import require_member
from trunkline.control.teams.scope import Scope
from trunkline.control.writes.exported_members import with_active_member
from trunkline.control.writes.hand_changes import keeping_hand_changes
from trunkline.control.writes.plan import plan
from trunkline.control.writes.prepare import prepare
from trunkline.documents.config import Config
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.secrets import without_secrets
from trunkline.errors import NotFound
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.traffic import Price
from trunkline.runtime.memory import gc_paused
from trunkline.runtime.threads import operation

router = V1Router("documents")
_SECTION_FIELDS: dict[str, Any] = {name: (GenericAlias(tuple, (model, ...)), ()) for name, model in SECTIONS.items()}

Documents: type[BaseModel] = create_model(
    "Documents",
    __config__=ConfigDict(frozen=True, extra="forbid"),
    __doc__="Sections of the configuration, as in a YAML file.",
    **_SECTION_FIELDS,
)

_BODY = {JSON: schema_reference(Documents)}

Expected = Annotated[int | None, Query(ge=0, le=2**53 - 1, description="the revision that the store must be at")]
Restored = Annotated[Revision, Query(alias="revision", description="the revision to restore")]
Undone = Annotated[Revision, Query(description="the revision to undo")]

Secrets = Annotated[
    bool, Query(description="false: placeholders in place of secrets; an apply leaves the stored secrets unchanged")
]

Prune = Annotated[
    bool,
    Query(
        description="delete all objects that are not sent, except overrides, maintenance, silences and tokens; "
        "for a member of teams, only those of its teams that have an object in the body"
    ),
]

KeepHandChanges = Annotated[
    bool, Query(description="keep the changes by hand that the body would undo, with a warning, and apply the rest")
]

Teams = Annotated[
    tuple[str, ...],
    Query(
        alias="team",
        description="the body has only the part of this team, or if empty, of no team; can be repeated. Zones keep "
        "the record sets of others, `prune` keeps their objects, and new objects get the team",
    ),
]

ReadTeams = Annotated[
    tuple[str, ...],
    Query(alias="team", description="only the objects and record sets of this team, or if empty, of no team"),
]

Kind = Annotated[
    str, Query(description="server, pool, address, monitor, place, line or contact_group", examples=["address"])
]

AnyKind = Annotated[str, Query(description="the object's kind", examples=["override"])]
AnyKey = Annotated[str, Query(description="its name; of an access domain with the type", examples=["server-mobile"])]

Name = Annotated[str, Query(alias="key", description="its current name", examples=["server-mobile"])]
NewName = Annotated[str, Query(alias="to", description="its new name", examples=["beijing-mobile"])]


@router.add("GET /documents", VIEWERS, "Read the configuration, in the form for apply", response_model=Documents)
async def read_documents(node: ThisNode, caller: Caller, secrets: Secrets = True, teams: ReadTeams = ()) -> Response:
    """All sections that the token may read, at one revision. The ETag is that revision; pass it to `apply?expected=` to
    apply only if nothing has changed since."""
    config = node.stored
    scope = Scope.of(teams, config) if teams else None
    body = await asyncio.to_thread(_encode_documents, config, caller, scope, secrets=secrets)
    return json_response(body, config.revision)


def _encode_documents(config: Config, caller: Principal, scope: Scope | None, *, secrets: bool) -> memoryview:
    """Encodes all objects that the caller may read as one JSON object.

    They are encoded one by one, because encoding many in one call would block all other threads, and so delay health
    checks. All go into one buffer, because joining parts would need several copies of the whole text.
    """
    body = bytearray(b"{")
    for section, model in SECTIONS.items():
        keys = readable_keys(caller, model.kind, config.sorted_keys(model.kind), config)
        is_readable = caller.role in readers(model.kind) or caller.is_team_operator
        if not is_readable:
            continue
        if body != b"{":
            body += b","
        body += f'"{section}":['.encode()
        documents = (config.documents[model.kind, name] for name in keys)
        for index, document in enumerate(scope.parts_of(documents) if scope else documents):
            visible_document = shown_to(caller, document, config) if secrets else without_secrets(document)
            if config.active_members:
                visible_document = with_active_member(visible_document, config)
            if index:
                body += b","
            if scope and scope.covers_only_records(document):  # an apply would take defaults for new settings
                body += visible_document.model_dump_json(include={"name", "records"}).encode()
            else:
                body += encode(visible_document, model)
        body += b"]"
    body += b"}"
    return memoryview(body)


@router.add(
    "POST /apply",
    OPERATORS,
    "Create or replace objects, all or none",
    teams=True,
    response_model=ApplyResult,
    body=_BODY,
)
async def apply_documents(
    request: Writing,
    prune: Prune = False,
    teams: Teams = (),
    expected: Expected = None,
    keep_hand_changes: KeepHandChanges = False,
) -> Response:
    """Objects that are not sent stay as they are, unless `prune` is set. Exported overrides, silences and one-time
    maintenance beside other objects are left out with a warning, unless their address is created too; to write them,
    omit their field `by`. To restore a value from before a change by hand is harm. With the header `Trunkline-By-Hand`,
    this request is such a change itself, and so is the PUT or DELETE of an object. Other writes always are. With the
    header `Prefer: plan`, the result has a field `plan`, which is made after the write."""
    with operation(), gc_paused():
        change = await _read_apply(request.http, request.node, request.caller, teams, prune=prune)
        change = keeping_hand_changes(change) if keep_hand_changes else change
        change = replace(change, wants_plan=request.http.headers.get("prefer") == "plan")
        result = await request.submit(change, Precondition(store_revision=expected))
        return await respond_in_parts(result, etag=result.revision)


@router.add("POST /plan", VIEWERS, "Plan an apply: the changed objects and answers", response_model=Plan, body=_BODY)
async def plan_documents(
    request: Request,
    node: ThisNode,
    caller: Caller,
    prune: Prune = False,
    teams: Teams = (),
    keep_hand_changes: KeepHandChanges = False,
) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with. A team may assume the planned
    maintenance of others: it sends a drain with the reason of that maintenance. With the header `Prefer: no-trial`, no
    server is asked."""
    with operation():
        change = await _read_apply(request, node, caller, teams, prune=prune)
        change = keeping_hand_changes(change) if keep_hand_changes else change
        result = await plan(node, change, caller, is_tried=wants_trial(request))
        return await respond_in_parts(result, etag=result.revision)


@router.add("GET /price", VIEWERS, "Estimate the requests and traffic of the checks of a server")
async def read_price(
    node: ThisNode, address: Annotated[str, Query(description="the name of one of the server's addresses")]
) -> Price:
    """The size of a page is that of this node's last check."""
    return Price.of(await price_of_address(node, address))


@router.add("POST /plan/price", VIEWERS, "Estimate the requests and traffic of checks after a change", body=_BODY)
async def plan_price(request: Request, node: ThisNode, caller: Caller) -> Price:
    """The body is as for a plan. Nothing is written. Unless the caller is a viewer, new pages are fetched once."""
    change = await _read_apply(request, node, caller, (), prune=False)
    prepared = await asyncio.to_thread(prepare, node.cluster, change, caller, node.stored, is_plan=True)
    return Price.of(await price_of_change(node, prepared.after, prepared.changed_keys, caller))


@router.add(
    "POST /plan/patch",
    VIEWERS,
    "Plan a change of some fields of one object",
    response_model=Plan,
    body={"application/merge-patch+json": {"type": "object"}},
)
async def plan_patch(request: Request, node: ThisNode, caller: Caller, kind: AnyKind, key: AnyKey) -> Response:
    """The body is a JSON merge patch, as for PATCH. Nothing is written. The ETag is the revision that the plan was
    compared with."""
    if kind not in SECTION_OF:
        raise NotFound(Reason("not_found", kind=kind, name=key))
    resource = Resource(SECTIONS[SECTION_OF[kind]])
    change = resource.planned_patch(key, await read_json(request), caller)
    return _respond(await plan(node, change, caller))


# A route's `name` is the start of its operationId, which generated clients use. So released names never change, even if
# the function is renamed.


@router.add(
    "GET /deletion", VIEWERS, "Plan a deletion: the changed objects and answers", response_model=Plan, name="plan_end"
)
async def plan_deletion(
    node: ThisNode, caller: Caller, kind: AnyKind, key: AnyKey, with_unused: WithUnused = False
) -> Response:
    """Nothing is written. The status is 409 if other objects refer to the object. The ETag is the revision that the
    plan was compared with."""
    return _respond(await plan(node, delete(kind, key, with_unused=with_unused), caller))


@router.add("GET /rename", VIEWERS, "Plan a renaming: the changed objects and answers", response_model=Plan)
async def plan_new_name(node: ThisNode, caller: Caller, kind: Kind, name: Name, new_name: NewName) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    return _respond(await plan_rename(node, (kind, name), new_name, caller))


@router.add(
    "POST /rename", OPERATORS, "Rename an object and all references to it", teams=True, response_model=ApplyResult
)
async def rename_document(
    request: Writing, kind: Kind, name: Name, new_name: NewName, expected: Expected = None
) -> Response:
    """Makes one write, which also renames the object in overrides and internal objects. `If-Match` takes the ETag of
    the object."""
    precondition = replace(request.precondition_for((kind, name)), store_revision=expected)
    return _respond(await request.submit(rename((kind, name), new_name, request.caller.teams), precondition))


@router.add(
    "GET /rollback", VIEWERS, "Plan a rollback: the changed objects and answers", response_model=Plan, name="plan_back"
)
async def plan_rollback(node: ThisNode, caller: Caller, revision: Restored) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    change = await rollback(node, revision)
    return _respond(await plan(node, change, caller))


@router.add(
    "POST /rollback",
    OPERATORS,
    "Restore all objects of a revision, all or none",
    teams=True,
    response_model=ApplyResult,
)
async def roll_back(request: Writing, revision: Restored, expected: Expected = None) -> Response:
    """Makes a new write; objects created since are deleted. Tokens and the overrides of other addresses stay."""
    change = await rollback(request.node, revision)
    return _respond(await request.submit(change, Precondition(store_revision=expected)))


@router.add(
    "GET /undo", VIEWERS, "Plan an undo: the changed objects and answers", response_model=Plan, name="plan_taking_back"
)
async def plan_undo(node: ThisNode, caller: Caller, revision: Undone) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    change = await undo(node, revision)
    return _respond(await plan(node, change, caller))


@router.add(
    "POST /undo",
    OPERATORS,
    "Undo the changes of one revision, all or none",
    teams=True,
    response_model=ApplyResult,
    name="take_back",
)
async def undo_revision(request: Writing, revision: Undone, expected: Expected = None) -> Response:
    """Makes a new write, and keeps the changes of later revisions. The undo is refused if a later revision changed the
    same fields, or needs an object that the undo would delete."""
    change = await undo(request.node, revision)
    return _respond(await request.submit(change, Precondition(store_revision=expected)))


def _respond(result: ApplyResult | Plan) -> Response:
    return respond(result, etag=result.revision)


async def _read_apply(
    request: Request, node: Node, caller: Principal, teams: Sequence[str], *, prune: bool
) -> ConfigChange:
    """The change that writes the objects in the body of the request."""
    require_member(caller, teams, node.stored)
    text, warnings = await asyncio.to_thread(text_with_warnings, await take_bytes(request))
    parsed = await asyncio.to_thread(read_sections, text, node.stored.documents)
    del text  # it may be large, and the zones take long
    documents = await parse_large_zones([entry.document for entry in parsed], node.stored)
    warnings += [*entry.warnings for entry in parsed]
    change = apply(documents, prune=prune, warnings=warnings, teams=caller.teams, only_teams=teams, may_be_old=True)
    return as_file(change, request)
