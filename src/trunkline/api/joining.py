"""Routes by which nodes and agents join. Those outside /v1 need no token: they are how a member gets one."""

import platform
import secrets
import time
from dataclasses import replace
from typing import Annotated, Any

from fastapi import APIRouter, Request, Response
from pydantic import Field

from trunkline.api.access import ThisNode
from trunkline.api.audit import audited_request
from trunkline.api.bodies import parse_json, read_json, read_limited
from trunkline.api.change_request import Writing
from trunkline.api.errors import ERROR_RESPONSES, client_address
from trunkline.api.nodes import members_of
from trunkline.api.router import JSON, LateRoute, Schemas, V1Router, request_body
from trunkline.authority import key_hash
from trunkline.control.authority import ensure_authority
from trunkline.control.invitations import (
    admit,
    find_invitation,
    invite,
    open_invitations,
    require_invitation,
    similar_name,
    withdraw,
)
from trunkline.control.roles import ADMINS, Principal
from trunkline.control.tokens import hash_of
from trunkline.control.writes.submit import catch_up, submit
from trunkline.documents.config import Config
from trunkline.documents.document import NAME, LineReference, Part
from trunkline.documents.invitation import Hash, Invitation
from trunkline.documents.line_references import line_codes
from trunkline.documents.reading.read import read_document
from trunkline.documents.role import MemberRole, Role
from trunkline.documents.validation.check import invisible_characters
from trunkline.documents.values.invitation_text import MAX_LIFETIME, SECRET_BYTES, InvitationText
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import Conflict, DocumentError, Problem, StoreUnreadable
from trunkline.impact.gaps.locations import other_carrier
from trunkline.node.node import Node
from trunkline.reasons.reason import UNNAMED, Reason
from trunkline.replication.call_back import first_reached
from trunkline.replication.members import Members
from trunkline.replication.membership import require_replaceable
from trunkline.results.joining import MadeInvitation, OpenInvitation, Welcome
from trunkline.results.nodes import NodeRole
from trunkline.runtime.image import is_in_image, outer_dns_port

router = V1Router("joining")
public_router = APIRouter(prefix="/join", tags=["joining"], responses=ERROR_RESPONSES, route_class=LateRoute)

MAX_BODY = 4096
"""The maximum bytes of a request without a token."""


class NewInvitation(Part):
    """A member to invite."""

    role: MemberRole = Field(description="what the machine becomes")
    name: str = Field(min_length=1, max_length=100, pattern=NAME, description="of the node, or of the agent's location")
    lines: tuple[LineReference, ...] = Field(
        (), max_length=100, description="of an agent's location; default: by its address"
    )
    lifetime: float = Field(3600, gt=0, le=MAX_LIFETIME, description="seconds for which it can be used")
    replaces: bool = Field(True, description="false: the status is 412 if a member or an open invitation has the name")


class Applicant(Part):
    """A machine with an invitation."""

    secret: str = Field(max_length=100, repr=False, description="from the invitation")
    role: MemberRole = Field(description="what it wants to become")
    token_hash: Hash = Field(description="SHA-256 of the random secret that it wants to use as its token")
    urls: tuple[Annotated[str, Field(max_length=300, pattern=r"(?i)^https://[^/\s]")], ...] = Field(
        (), max_length=2, description="where a future node listens, for a test; at each, it sends `token_hash`"
    )


def _schemas(model: type[Part]) -> Schemas:
    """The schema of a body for OpenAPI. The schema of MemberRole is only referred to: a response defines it."""
    schema = model.model_json_schema(ref_template="#/components/schemas/{model}")
    del schema["$defs"]
    return {JSON: schema}


_APPLICANT_BODY: dict[str, Any] = {"requestBody": lambda: request_body(_schemas(Applicant))}


@router.add(
    "POST /invitations", ADMINS, "Invite a node or an agent", status_code=201, body=lambda: _schemas(NewInvitation)
)
async def make_invitation(request: Writing) -> MadeInvitation:
    """It replaces an earlier invitation for that name. The status is 412 if this node's start options do not let the
    member connect, or if a running node has the name."""
    node = request.node
    members = members_of(request.http)
    wanted = read_document(NewInvitation, await read_json(request.http), lambda path: "invitation")
    wanted = wanted.model_copy(update={"lines": line_codes(wanted.lines, node.stored.lines)})
    _require_reachable(members, wanted.role)
    secret = secrets.token_hex(SECRET_BYTES)
    invitation = _invitation(wanted, hash_of(secret), request.caller.name)
    if wanted.role is MemberRole.NODE:
        await require_replaceable(members, wanted.name)
    authority = await ensure_authority(node, request.caller)
    # Without the idempotency key, a repeated request replaces the invitation whose secret was lost with its response.
    await replace(request, idempotency_key=None).submit(invite(invitation, node.place, replaces=wanted.replaces))
    other_urls = [url for name, url in _other_urls(members).items() if name != wanted.name]
    urls = tuple(dict.fromkeys((node.network.https_url, *other_urls)))
    text = InvitationText(wanted.role, urls, key_hash(authority.certificate), secret).encode()
    command = f"sudo trunkline join {text}"
    is_new = wanted.role is MemberRole.AGENT and wanted.name not in node.stored.locations
    similar = similar_name(node.stored, invitation)
    return MadeInvitation(
        wanted.name, wanted.role, text, command, invitation.expires, urls, invitation.lines, is_new, similar
    )


@router.add("GET /invitations", ADMINS, "List the invitations that can still be used")
async def list_invitations(node: ThisNode) -> tuple[OpenInvitation, ...]:
    """Their secrets are not stored, and so cannot be shown."""
    invitations = open_invitations(node.stored, time.time())
    return tuple(OpenInvitation(one.name, one.role, one.expires, one.by) for one in invitations)


@router.add("DELETE /invitations/{name}", ADMINS, "Withdraw an invitation", status_code=204)
async def withdraw_invitation(request: Writing, name: str) -> None:
    """A member that has joined already is not affected."""
    await request.submit(withdraw(name, time.time()))


@public_router.post("/check", summary="Check an invitation, and the way back", openapi_extra=_APPLICANT_BODY)
async def check_invitation(request: Request, node: ThisNode) -> Welcome:
    """The invitation is not used up. Send its secret only after verifying the node by the CA that it names."""
    applicant = await _read_applicant(request, node)
    invitation = _invitation_of(applicant, node.stored)
    members = members_of(request)
    urls = applicant.urls if invitation.role is MemberRole.NODE else ()
    others = {name: url for name, url in _other_urls(members).items() if name != invitation.name}
    _, own_port = node.network.asked_at
    dns_port = outer_dns_port(own_port)
    reached = await first_reached(urls, applicant.token_hash)
    address = client_address(request)
    carrier = _other_carrier(node, invitation, address)
    return Welcome(invitation.name, node.place, others, members.primary_url, dns_port, address, reached, carrier)


@public_router.post(
    "",
    summary="Exchange an invitation for a token",
    status_code=204,
    response_class=Response,
    openapi_extra=_APPLICANT_BODY,
)
async def use_invitation(request: Request, node: ThisNode) -> None:
    """It works once. The same request can be repeated, and then changes nothing. The history names the user who has
    invited as the author."""
    applicant = await _read_applicant(request, node)
    invitation = _invitation_of(applicant, node.stored)
    if invitation.used is not None:
        return
    with audited_request(request, "change"):
        if invitation.role is MemberRole.NODE:
            await require_replaceable(members_of(request), invitation.name)
        change = admit(applicant.secret, applicant.role, applicant.token_hash, node.place, time.time())
        await submit(node, change, Principal(invitation.by, Role.ADMIN))


async def _read_applicant(request: Request, node: Node) -> Applicant:
    """Counts the request against the limit of its client, and reads its body. Afterwards, this node has the applicant's
    invitation if any node has it."""
    request.app.state.sign_in_limits.count(client_address(request))
    body = await read_limited(request, MAX_BODY)
    applicant = read_document(Applicant, parse_json(body), lambda path: "request")
    if not node.stored.revision:
        raise StoreUnreadable(Reason("documents_not_read", cause=node.reason))
    if find_invitation(node.stored, applicant.secret) is None:
        await catch_up(node)
    return applicant


def _other_carrier(node: Node, invitation: Invitation, address: str) -> str:
    """The carrier of the address, if the member's location will stand only for other carriers."""
    location = node.stored.location_documents.get(invitation.name)
    lines = invitation.lines or (location.lines if location else ())
    return other_carrier(lines, node.table.find(address).lines) if is_address(address) else ""


def _invitation_of(applicant: Applicant, config: Config) -> Invitation:
    return require_invitation(config, applicant.secret, applicant.role, applicant.token_hash, time.time())


def _invitation(wanted: NewInvitation, secret_hash: str, author: str) -> Invitation:
    """The object to store. Raises DocumentError."""
    place = f"invitation {wanted.name}"
    for reason in invisible_characters(wanted.name):  # raises for the first reason, if there is one
        raise DocumentError([Problem(place, "name", reason)])
    if wanted.lines and wanted.role is MemberRole.NODE:
        raise DocumentError([Problem(place, "lines", Reason("lines_without_agent"))])
    expires = time.time() + wanted.lifetime
    return Invitation(
        name=wanted.name, role=wanted.role, lines=wanted.lines, hash=secret_hash, by=author, expires=expires
    )


def _require_reachable(members: Members, role: MemberRole) -> None:
    """Raises Conflict with all start options that this node lacks for such a member, so that one restart is enough."""
    node = members.node
    if role is MemberRole.NODE and members.role is NodeRole.EQUAL:
        raise Conflict(Reason("no_invitation_with_etcd"))
    # Once other nodes know this node by its name, the name stays.
    lacks_name = node.place == UNNAMED and node.place not in node.stored.nodes
    host_name = "ns1" if is_in_image() else platform.node().partition(".")[0]  # a container's is random
    name = host_name if lacks_name else None
    renamed = name if UNNAMED in node.stored.location_documents else None
    remedy = {"remedy": Reason("listen_in_container", name=name, renamed=renamed)} if is_in_image() else {}
    if not node.network.https_url:
        raise Conflict(Reason("invitation_needs_https", name=name, renamed=renamed, **remedy))
    if members.url.lower().startswith("http://"):  # members would lose this node when they learn its URL from another
        raise Conflict(Reason("invitation_needs_https_url", url=members.url))
    if lacks_name and role is MemberRole.NODE:
        raise Conflict(Reason("invitation_needs_name", name=name, renamed=renamed, **remedy))


def _other_urls(members: Members) -> dict[str, str]:
    """The URLs with TLS of the other nodes, by name."""
    return {name: url for name, url in sorted(members.urls.items()) if url.lower().startswith("https://")}
