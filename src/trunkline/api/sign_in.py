"""Routes for sign-in by OpenID Connect. The routes outside /v1 need no token: they are how a user gets one."""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Annotated, Any
from urllib.parse import urlsplit

from fastapi import APIRouter, Request, Response
from pydantic import Field

from trunkline.api.access import Caller, ThisNode
from trunkline.api.audit import audit_login, audit_sign_out
from trunkline.api.bodies import parse_json, read_limited
from trunkline.api.errors import ERROR_RESPONSES, client_address
from trunkline.api.router import JSON, LateRoute, V1Router, request_body
from trunkline.api.sign_in_log import SignInAttempt, recorded
from trunkline.control.roles import VIEWERS, Principal
from trunkline.control.sign_in import browser
from trunkline.control.sign_in.provider import Provider, connect, quoted
from trunkline.control.sign_in.terminal import Ticket, invite, read_ticket
from trunkline.control.sign_in.user_tokens import has_token, issue_token, remove_token
from trunkline.control.tokens import hash_of, new_secret
from trunkline.documents.config import Config
from trunkline.documents.document import Part
from trunkline.documents.reading.read import read_document
from trunkline.documents.sign_in import Rights, SignIn
from trunkline.documents.token import Token, User
from trunkline.errors import BadRequest, NotReady, Unauthorized
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.sign_in import SignedIn, SignInOffer, SignInStart, TerminalInvitation, TerminalRequest

public_router = APIRouter(prefix="/sign_in", tags=["sign-in"], responses=ERROR_RESPONSES, route_class=LateRoute)
router = V1Router("sign-in")

MAX_BODY = 16_384
"""The maximum bytes of a request."""

ConsoleUrl = Annotated[str, Field(max_length=255, description="one of `sign_in.console_urls` in the settings")]
TicketText = Annotated[str, Field(max_length=2000, description="from POST /sign_in/terminal")]


class Departure(Part):
    """The console at which a user wants to sign in."""

    console_url: ConsoleUrl


class Arrival(Part):
    """What a browser brings back from the provider."""

    console_url: ConsoleUrl
    verifier: str = Field(pattern=r"^[A-Za-z0-9_-]{43,128}$", repr=False, description="from POST /sign_in/start")
    code: str = Field("", max_length=8000, repr=False, description="the authorization code")
    error: str = Field("", max_length=2000, description="what the provider has sent instead of a code")


class NewTerminal(Part):
    """A terminal that asks for a token."""

    secret_hash: str = Field(pattern="^[0-9a-f]{64}$", description="SHA-256 of the random secret that it wants to use")
    client: str = Field(max_length=100, description="its user and machine, which the console shows")


class TerminalTicket(Part):
    """The ticket of a terminal."""

    ticket: TicketText


class Confirmation(Part):
    """The ticket of a terminal, and the code that the terminal shows."""

    ticket: TicketText
    code: str = Field(max_length=100, repr=False, description="as the user has typed it")


def _with_body(model: type[Part]) -> dict[str, Any]:
    """Describes the body of a route for OpenAPI."""
    return {"requestBody": lambda: request_body({JSON: model.model_json_schema()})}


@public_router.get("", summary="The identity provider")
async def read_offer(node: ThisNode) -> SignInOffer:
    """The provider's name for the login page; empty if sign-in is off."""
    settings = node.stored.settings.sign_in
    if not settings.issuer:
        return SignInOffer("")
    return SignInOffer(settings.title or urlsplit(settings.issuer).netloc)


@public_router.post("/start", summary="Begin a sign-in", openapi_extra=_with_body(Departure))
async def start_sign_in(request: Request, node: ThisNode) -> SignInStart:
    """The console sends the browser to `url`, and keeps `verifier` in a cookie."""
    departure = await _read(request, Departure)
    settings = browser.settings_of(node.stored)
    with recorded(request, SignInAttempt("sign-in")):
        redirect_uri = browser.return_url(settings, departure.console_url)
        async with _provider(request, settings) as provider:
            return await browser.start(provider, redirect_uri)


@public_router.post("/finish", summary="Exchange a provider's code for a token", openapi_extra=_with_body(Arrival))
async def finish_sign_in(request: Request, node: ThisNode) -> SignedIn:
    """Any node can finish a sign-in that another node has begun. The secret is returned only once."""
    arrival = await _read(request, Arrival)
    settings = browser.settings_of(node.stored)
    with recorded(request, SignInAttempt("sign-in")) as attempt:
        redirect_uri = browser.return_url(settings, arrival.console_url)
        if arrival.error or not arrival.code:
            raise Unauthorized(Reason("user_refused", error=quoted(arrival.error) or None))
        async with _provider(request, settings) as provider:
            identified = await browser.identify(provider, arrival.code, arrival.verifier, redirect_uri)
        request.app.state.provider_watch.note_sign_in(failure=None)
        attempt.user = identified.user
        rights = browser.require_rights(identified, browser.settings_of(node.stored))
        secret = new_secret()
        expires = time.time() + settings.hours * 3600
        attempt.token = await issue_token(node, identified.user, rights, hash_of(secret), expires)
    return SignedIn(identified.user.name, rights.role, rights.teams, expires, secret)


@public_router.post("/terminal", summary="Begin `trunkline login`", openapi_extra=_with_body(NewTerminal))
async def invite_terminal(request: Request, node: ThisNode) -> TerminalInvitation:
    """The secret becomes valid when a user confirms the code at `url`, within ten minutes."""
    terminal = await _read(request, NewTerminal)
    ticket = Ticket(terminal.secret_hash, quoted(terminal.client), client_address(request), int(time.time()))
    return invite(node.stored, ticket)


@public_router.post("/terminal/status", summary="Who asks with a ticket", openapi_extra=_with_body(TerminalTicket))
async def read_terminal(request: Request, node: ThisNode) -> TerminalRequest:
    """The command repeats this request until the ticket is confirmed."""
    body = await _read(request, TerminalTicket)
    ticket = read_ticket(node.stored, body.ticket, time.time())
    return TerminalRequest(ticket.client, ticket.address, ticket.created, has_token(node.stored, ticket.secret_hash))


@router.add(
    "POST /sign_in/confirm",
    VIEWERS,
    "Confirm the code of `trunkline login`",
    audit=audit_login,
    status_code=204,
    response_class=Response,
    openapi_extra=_with_body(Confirmation),
)
async def confirm_terminal(request: Request, node: ThisNode, caller: Caller) -> None:
    """The terminal gets a token with the user, role, teams and expiry of the caller, who must have signed in."""
    confirmation = await _read(request, Confirmation)
    with recorded(request, SignInAttempt("sign-in of a terminal")) as attempt:
        token, user = _signed_in_token(node.stored, caller)
        attempt.user = user
        ticket = read_ticket(node.stored, confirmation.ticket, time.time(), confirmation.code)
        rights = Rights(token.role, token.teams)
        attempt.token = await issue_token(node, user, rights, ticket.secret_hash, token.expires or 0, token)


@router.add("POST /sign_out", VIEWERS, "Sign out", audit=audit_sign_out, status_code=204, response_class=Response)
async def sign_out(request: Request, node: ThisNode, caller: Caller) -> None:
    """Revokes the caller's token, which must come from a sign-in. The user's other tokens stay valid."""
    with recorded(request, SignInAttempt("sign-out")) as attempt:
        token, user = _signed_in_token(node.stored, caller)
        attempt.user = user
        await remove_token(node, token.name)
        attempt.token = token


def _signed_in_token(config: Config, caller: Principal) -> tuple[Token, User]:
    """The caller's token and its user. Raises BadRequest if the token does not come from a sign-in."""
    token = config.tokens.get(caller.token_name)
    if token is None or token.user is None:
        raise BadRequest(Reason("not_signed_in", name=caller.name))
    return token, token.user


async def _read[P: Part](request: Request, model: type[P]) -> P:
    """Counts the request against the limit of its client, and reads its body."""
    request.app.state.sign_in_limits.count(client_address(request))
    body = await read_limited(request, MAX_BODY)
    return read_document(model, parse_json(body), lambda path: "request")


@asynccontextmanager
async def _provider(request: Request, settings: SignIn) -> AsyncIterator[Provider]:
    """Connects to the identity provider. Failures of the provider are reported as problems of the node."""
    state = request.app.state
    with state.sign_in_limits.connection():
        try:
            async with connect(settings, state.node.network.destinations) as provider:
                yield provider
        except (NotReady, Unauthorized) as error:
            state.provider_watch.note_sign_in(reason_of(error))
            raise
