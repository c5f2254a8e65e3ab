"""Routes for tokens: create, list, revoke, and show the caller's own."""

import asyncio
import time
from contextlib import suppress
from dataclasses import replace
from typing import Annotated, Any

from fastapi import Header, Request, Response
from pydantic import Field

from trunkline.api.access import Caller, ThisNode
from trunkline.api.audit import audit_login
from trunkline.api.bodies import read_json, respond
from trunkline.api.change_request import Writing
from trunkline.api.errors import client_address
from trunkline.api.nodes import members_of
from trunkline.api.router import JSON, Schemas, V1Router, allowed_routes
from trunkline.control.roles import ADMINS, ALL, VIEWERS, writable_kinds
from trunkline.control.tokens import create_token, has_secret, list_tokens, new_secret, revoke_token, tokens_named
from trunkline.control.writes.submit import ORDERED_TIMEOUT, catch_up
from trunkline.documents.config import Config
from trunkline.documents.document import Name, Part
from trunkline.documents.reading.read import read_document
from trunkline.documents.role import ROLES_WITH_TEAMS, Role
from trunkline.documents.validation.check import invisible_characters
from trunkline.errors import DocumentError, Problem, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.replication.revocations import confirm_revocation
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder, MadeToken, Permissions, TokenInfo

router = V1Router("tokens")


MAX_EXPIRES = 250_000_000_000
"""The latest allowed expiry, in seconds since the epoch: the year 9892. A larger value is probably in milliseconds."""

WITH_RESULT = "return=representation"
"""The value of the header `Prefer` (RFC 7240) that asks for a body in the response."""


class NewToken(Part):
    """A token to create."""

    name: Name
    role: Role = Field(description="its permissions")
    expires: float | None = Field(None, le=MAX_EXPIRES, description="seconds since the epoch; default: never")
    place: str | None = Field(None, description="the only location that an agent's token may report for; default: any")
    teams: tuple[Name, ...] = Field(
        (), max_length=100, description="limits an operator to what these teams own; default: no limit"
    )


def _body() -> Schemas:
    """The schema of the body for OpenAPI. The schema of Role is only referred to, because responses already define
    it."""
    schema = NewToken.model_json_schema(ref_template="#/components/schemas/{model}")
    del schema["$defs"]
    return {JSON: schema}


@router.add("GET /me", ALL, "The caller's token")
async def read_me(request: Request, node: ThisNode, caller: Caller) -> Holder:
    """The token's name, its role and teams, when it expires, and what it may do."""
    teams = [team for name, team in node.stored.teams.items() if name in caller.teams]
    permissions = Permissions(
        writable_kinds=writable_kinds(caller) if teams or not caller.teams else (),
        routes=allowed_routes(request.app.routes, caller),
        names=tuple(sorted(name for team in teams for name in team.names)),
        variables=tuple(sorted({*team.variables for team in teams})),
    )
    holder = Holder(caller.name, caller.role, caller.expires, caller.location, permissions, teams=caller.teams)
    return replace(holder, token_name=caller.token_name, issuer=caller.issuer) if caller.issuer else holder


@router.add(
    "POST /logins",
    VIEWERS,
    "Record a login to the console",
    audit=audit_login,
    status_code=204,
    response_class=Response,
)
async def record_login(request: Request, caller: Caller) -> None:
    """The console calls this route after each login, so that logins appear in the node's log and metrics. It has no
    other effect."""
    request.app.state.access_log.logged_in(client_address(request), caller.name)


@router.add("GET /tokens", VIEWERS, "List tokens, without their secrets")
async def read_tokens(node: ThisNode) -> tuple[TokenInfo, ...]:
    """In order of name."""
    return list_tokens(node.stored, node.answers.restart_state.token_uses)


@router.add("POST /tokens", ADMINS, "Create a token", status_code=201, body=_body)
async def make_token(request: Writing) -> MadeToken:
    """The secret is returned only once; the store keeps its hash."""
    token = _read_new_token(await read_json(request.http), request.node.stored)
    secret = new_secret()
    await request.submit(
        create_token(
            token.name, secret, expires=token.expires, role=token.role, location=token.place, teams=token.teams
        )
    )
    # A request that is repeated with its idempotency key stores nothing, so its new secret is not the token's secret.
    is_first_request = has_secret(request.node.stored, token.name, secret)
    returned_secret = secret if is_first_request else None
    return MadeToken(token.name, token.expires, returned_secret, token.role, token.place, token.teams)


@router.add(
    "DELETE /tokens/{name}",
    ADMINS,
    "Revoke a token",
    status_code=204,
    response_class=Response,
    responses={200: {"model": ApplyResult, "description": f"With `Prefer: {WITH_RESULT}`"}},
)
async def end_token(
    request: Writing,
    name: str,
    prefer: Annotated[
        str, Header(description=f"`{WITH_RESULT}`: wait for the other nodes, and warn of those that do not confirm")
    ] = "",
) -> Response:
    """The token is invalid from now on, also while the store fails. The name of a user who has signed in stands for all
    tokens of that user."""
    with suppress(StoreUnreadable, TimeoutError):  # the revocation does not need the store
        async with asyncio.timeout(ORDERED_TIMEOUT):
            await catch_up(request.node)  # the user may have just signed in at another node
    names = tokens_named(request.node.stored, name)
    result = await request.submit(revoke_token(name))
    if WITH_RESULT not in prefer:
        return Response(status_code=204)
    warnings = await confirm_revocation(members_of(request.http), names)
    return respond(replace(result, warnings=warnings))


def _read_new_token(data: Any, config: Config) -> NewToken:
    token = read_document(NewToken, data, lambda path: "token")

    def refusal(field: str, reason: Reason) -> DocumentError:
        return DocumentError([Problem(f"token {token.name}", field, reason)])

    for reason in invisible_characters(token.name):  # raises for the first reason, if there is one
        raise refusal("name", reason)
    if token.expires is not None and token.expires <= time.time():
        raise refusal("expires", Reason("in_the_past"))
    if token.place is not None and token.role is not Role.AGENT:
        raise refusal("place", Reason("place_without_agent"))
    if token.place is not None and token.place not in config.locations:
        raise refusal("place", Reason("document_missing", noun="place", name=token.place, alternative=None))
    if token.teams and token.role not in ROLES_WITH_TEAMS:
        raise refusal("teams", Reason("teams_with_role"))
    for team in token.teams:
        if team not in config.teams:
            raise refusal("teams", Reason("document_missing", noun="team", name=team))
    return token
