"""Routes for tokens: create, list, revoke, and show the caller's own."""

from __future__ import annotations

import time
from collections.abc import Container
from dataclasses import replace
from typing import Any

from fastapi import Request, Response
from pydantic import Field

from trunkline.api.access import Caller, CallerName, ThisNode
from trunkline.api.bodies import read_json
from trunkline.api.errors import client_address
from trunkline.api.headers import IdempotencyKeyHeader
from trunkline.api.router import JSON, Schemas, V1Router, allowed_routes
from trunkline.control.roles import ADMINS, ALL, VIEWERS, writers
from trunkline.control.tokens import create_token, list_tokens, revoke_token
from trunkline.documents.check import invisible_characters
from trunkline.documents.document import Name, Part
from trunkline.documents.kinds import SECTION_OF
from trunkline.documents.reading.read import read_document
from trunkline.documents.token import Role
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.security import Holder, MadeToken, Permissions, TokenInfo

router = V1Router("tokens")


MAX_EXPIRES = 250_000_000_000
"""Seconds since the epoch, in the year 9892. Larger values are probably milliseconds."""


class NewToken(Part):
    """A token to create."""

    name: Name
    expires: float | None = Field(None, le=MAX_EXPIRES, description="seconds since the epoch; default: never")
    role: Role = Field(Role.ADMIN, description="its permissions")
    place: str | None = Field(None, description="the only location that an agent's token may report for; default: any")


def _body() -> Schemas:
    """The schema of the body for OpenAPI, which refers to the schema of roles in responses."""
    schema = NewToken.model_json_schema(ref_template="#/components/schemas/{model}")
    del schema["$defs"]
    return {JSON: schema}


@router.add("GET /me", ALL, "The caller's token")
async def read_me(request: Request, caller: Caller) -> Holder:
    """The token's name, its role, when it expires, and what it may do."""
    kinds = tuple(kind for kind in SECTION_OF if caller.role in writers(kind))
    routes = allowed_routes(request.app.routes, caller.role)
    return replace(caller, permissions=Permissions(kinds, routes))


@router.add("POST /logins", VIEWERS, "Record a login to the console", status_code=204, response_class=Response)
async def record_login(request: Request, caller: CallerName) -> None:
    """The console sends it, so that the node's log and metrics have its logins. Nothing else happens."""
    request.app.state.access_log.logged_in(client_address(request), caller)


@router.add("GET /tokens", VIEWERS, "List tokens, without their secrets")
async def read_tokens(node: ThisNode) -> tuple[TokenInfo, ...]:
    """By name."""
    return list_tokens(node)


@router.add("POST /tokens", ADMINS, "Create a token", status_code=201, body=_body)
async def make_token(
    request: Request, node: ThisNode, caller: CallerName, idempotency_key: IdempotencyKeyHeader
) -> MadeToken:
    """The secret is returned only once; the store keeps its hash."""
    new = _new_token(await read_json(request), node.config.locations)
    secret = await create_token(
        node,
        new.name,
        expires=new.expires,
        role=new.role,
        place=new.place,
        by=caller,
        client_token=idempotency_key,
    )
    return MadeToken(new.name, new.expires, secret, new.role, new.place)


@router.add("DELETE /tokens/{name}", ADMINS, "Revoke a token", status_code=204, response_class=Response)
async def end_token(node: ThisNode, caller: CallerName, idempotency_key: IdempotencyKeyHeader, name: str) -> None:
    """It is invalid from now on."""
    await revoke_token(node, name, by=caller, client_token=idempotency_key)


def _new_token(data: Any, locations: Container[str]) -> NewToken:
    new = read_document(NewToken, data, lambda path: "token")
    if refusal := next(invisible_characters(new.name), None):
        raise DocumentError([Problem(f"token {new.name}", "name", refusal)])
    if new.expires is not None and new.expires <= time.time():
        raise DocumentError([Problem(f"token {new.name}", "expires", Reason("in_the_past"))])
    if new.place is not None and new.role is not Role.AGENT:
        raise DocumentError([Problem(f"token {new.name}", "place", Reason("place_without_agent"))])
    if new.place is not None and new.place not in locations:
        reason = Reason("document_missing", noun="place", name=new.place, alternative=None)
        raise DocumentError([Problem(f"token {new.name}", "place", reason)])
    return new
