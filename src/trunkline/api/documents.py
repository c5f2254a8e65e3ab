"""Routes for all documents together: read, plan, apply, rename, roll back."""

from __future__ import annotations

import asyncio
import time
from dataclasses import replace
from functools import partial
from types import GenericAlias
from typing import Annotated, Any

from fastapi import Query, Request, Response
from pydantic import BaseModel, ConfigDict, create_model

from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import encode, json_response, respond, respond_in_parts, take_bytes
from trunkline.api.document_sections import read_sections
from trunkline.api.headers import Sent, expected_revision
from trunkline.api.resources import shown_to
from trunkline.api.router import JSON, Revision, V1Router, schema_reference
from trunkline.control.documents.apply import apply, with_author, without_document
from trunkline.control.documents.exclusive import change_to, prepared
from trunkline.control.documents.plan import plan, plan_change, plan_rename, plan_rollback
from trunkline.control.documents.rename import rename
from trunkline.control.documents.rollback import rollback
from trunkline.control.documents.undo import undone
from trunkline.control.roles import OPERATORS, VIEWERS, readers
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.secrets import without_secrets
from trunkline.errors import Problem
from trunkline.node.node import Node
from trunkline.results.documents import ApplyResult, Plan
from trunkline.results.security import Holder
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
To = Annotated[Revision, Query(alias="revision", description="the revision to restore")]
Undone = Annotated[Revision, Query(description="the revision whose changes are taken back")]

Secrets = Annotated[
    bool, Query(description="false: placeholders in place of secrets; an apply leaves the stored secrets unchanged")
]

Prune = Annotated[bool, Query(description="delete all objects that are not sent, except overrides and tokens")]

Kind = Annotated[str, Query(description="pool, address, monitor, place, line or contact_group", examples=["address"])]

Name = Annotated[str, Query(alias="key", description="its current name", examples=["server-mobile"])]
NewName = Annotated[str, Query(alias="to", description="its new name", examples=["beijing-mobile"])]


@router.add("GET /documents", VIEWERS, "Read the configuration, in the form for apply", response_model=Documents)
async def read_documents(node: ThisNode, caller: Caller, secrets: Secrets = True) -> Response:
    """All sections that the token may read, at one revision, which is the ETag and the value for `apply?expected=`."""
    config = node.config
    body = await asyncio.to_thread(_encode_documents, config, caller, secrets=secrets)
    return json_response(body, config.revision)


def _encode_documents(config: Config, caller: Holder, *, secrets: bool) -> memoryview:
    """One document after the other: encoding many at once would stop all other threads, and so delay health checks. A
    single buffer, because joining parts would take the memory of all documents several times."""
    body = bytearray(b"{")
    for section, model in SECTIONS.items():
        is_unused = model is Maintenance and not config.maintenance  # earlier versions refuse unknown sections
        if caller.role in readers(model.kind) and not is_unused:
            body += b'%b"%b":[' % (b"," if len(body) > 1 else b"", section.encode())
            for number, key in enumerate(config.sorted_keys(model.kind)):
                one = config.documents[model.kind, key]
                body += b"," if number else b""
                body += encode(shown_to(caller, one) if secrets else without_secrets(one), model)
            body += b"]"
    body += b"}"
    return memoryview(body)


@router.add("POST /apply", OPERATORS, "Create or replace objects, all or none", response_model=ApplyResult, body=_BODY)
async def apply_documents(sent: Sent, prune: Prune = False, expected: Expected = None) -> Response:
    """Objects that are not sent stay as they are, unless `prune` is set."""
    with operation(), gc_paused():
        documents, warnings = await _documents(sent.request, sent.node, sent.caller.name)
        applied = await apply(
            sent.node, documents, prune=prune, expected=expected, by=sent.caller, why=sent.why, token=sent.token
        )
        applied = replace(applied, warnings=(*warnings, *applied.warnings))
        return await respond_in_parts(applied, etag=applied.revision)


@router.add("POST /plan", VIEWERS, "Plan an apply: the changed objects and answers", response_model=Plan, body=_BODY)
async def plan_documents(request: Request, node: ThisNode, caller: Caller, prune: Prune = False) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    with operation():
        documents, warnings = await _documents(request, node, caller.name)
        found = await plan(node, documents, prune=prune)
        return await respond_in_parts(replace(found, warnings=(*warnings, *found.warnings)), etag=found.revision)


@router.add("GET /deletion", VIEWERS, "Plan a deletion: the changed objects and answers", response_model=Plan)
async def plan_end(
    node: ThisNode,
    kind: Annotated[str, Query(description="the object's kind", examples=["override"])],
    key: Annotated[str, Query(description="its name; of an access domain with the type", examples=["server-mobile"])],
) -> Response:
    """Nothing is written; 409 if other objects refer to it. The ETag is the revision that it was compared with."""
    found = await plan_change(node, lambda before: without_document(before, kind, key))
    return respond(found, etag=found.revision)


@router.add("GET /rename", VIEWERS, "Plan a renaming: the changed objects and answers", response_model=Plan)
async def plan_new_name(node: ThisNode, kind: Kind, key: Name, new: NewName) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    found = await plan_rename(node, (kind, key), new)
    return respond(found, etag=found.revision)


@router.add("POST /rename", OPERATORS, "Rename an object and all references to it", response_model=ApplyResult)
async def rename_document(sent: Sent, kind: Kind, key: Name, new: NewName, expected: Expected = None) -> Response:
    """One write, which also changes overrides and internal objects. `If-Match` takes the ETag of the object."""

    async def attempt() -> ApplyResult:
        present = sent.node.config.revisions.get((kind, key), 0)
        own = expected_revision(sent.request, present, f"{kind} {key}")
        return await rename(
            sent.node,
            (kind, key),
            new,
            document_revision=own,
            expected=expected,
            by=sent.caller,
            why=sent.why,
            token=sent.token,
        )

    applied = await prepared(sent.node, sent.token, attempt, lambda config: False)
    return respond(applied, etag=applied.revision)


@router.add("GET /rollback", VIEWERS, "Plan a rollback: the changed objects and answers", response_model=Plan)
async def plan_back(node: ThisNode, to: To) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    found = await plan_rollback(node, to)
    return respond(found, etag=found.revision)


@router.add("POST /rollback", OPERATORS, "Restore all objects of a revision, all or none", response_model=ApplyResult)
async def roll_back(sent: Sent, to: To, expected: Expected = None) -> Response:
    """Makes a new write; objects created since are deleted. Overrides and tokens stay as they are."""
    why = sent.why or f"rollback to revision {to}"
    applied = await rollback(sent.node, to, by=sent.caller, why=why, expected=expected, token=sent.token)
    return respond(applied, etag=applied.revision)


@router.add("GET /undo", VIEWERS, "Plan an undo: the changed objects and answers", response_model=Plan)
async def plan_taking_back(node: ThisNode, caller: Caller, revision: Undone) -> Response:
    """Nothing is written. The ETag is the revision that the plan was compared with."""
    found = await plan_change(node, partial(undone, node, revision, caller.name))
    return respond(found, etag=found.revision)


@router.add("POST /undo", OPERATORS, "Take back the changes of one revision, all or none", response_model=ApplyResult)
async def take_back(sent: Sent, revision: Undone, expected: Expected = None) -> Response:
    """Makes a new write. Later changes stay; it is refused if they changed the same fields, or need what it deletes."""
    why = sent.why or f"undo of revision {revision}"
    derive = partial(undone, sent.node, revision, sent.caller.name)
    done = await change_to(sent.node, derive, by=sent.caller, why=why, expected=expected, token=sent.token, of_all=True)
    return respond(done, etag=done.revision)


async def _documents(request: Request, node: Node, caller: str) -> tuple[list[Document], list[Problem]]:
    """The documents that were sent, and warnings about how they are written."""
    return await asyncio.to_thread(_read_documents, await take_bytes(request), node.config, caller)


def _read_documents(body: bytes, config: Config, caller: str) -> tuple[list[Document], list[Problem]]:
    written = read_sections(body)
    documents = [with_author(one.document, config, by=caller, at=time.time()) for one in written]
    return documents, [warning for one in written for warning in one.warnings]
