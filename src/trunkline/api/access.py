"""The dependencies that FastAPI passes to routes: the node, and the principal that sends the request."""

import re
from ipaddress import ip_address
from typing import Annotated

from fastapi import Depends, Query, Request
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer

from trunkline.api.errors import client_address
from trunkline.control.roles import OPERATORS, REPLICAS, VIEWERS, Principal, refusal
from trunkline.control.tokens import authenticate
from trunkline.documents.reading.text_length import MAX_WRITE
from trunkline.errors import BadRequest
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.same_name import OWN_URL, PROCESS_HEADER

_bearer = HTTPBearer(auto_error=False, description="a token from `trunkline token create`")

PROXY_HEADERS = ("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip")


async def _this_node(request: Request) -> Node:
    """The node that this application serves. Asynchronous, because FastAPI would call a plain function in a thread."""
    node: Node = request.app.state.node
    return node


ThisNode = Annotated[Node, Depends(_this_node)]


LARGE_WRITES = frozenset({"/v1/apply", "/v1/plan", "/v1/replication/writes"})
"""The routes that accept MAX_WRITE bytes from a caller who may write."""


async def authenticated_caller(
    request: Request, node: ThisNode, credentials: Annotated[HTTPAuthorizationCredentials | None, Depends(_bearer)]
) -> Principal:
    """The principal whose token is in the request. Raises Unauthorized.

    Raises BadRequest if this very process sent the request, because a node that follows itself would wait for itself.
    """
    sending_process = request.headers.get(PROCESS_HEADER)
    if sending_process and sending_process == request.app.state.members.process:
        raise BadRequest(Reason(OWN_URL))
    principal = await authenticate(node, credentials.credentials if credentials else None)
    node.answers.restart_state.token_uses.note(principal.token_name, client_address(request))
    if entry := getattr(request.state, "audit_entry", None):
        principal.sign(entry)
    if principal.role in OPERATORS | REPLICAS and request.url.path in LARGE_WRITES:
        request.state.max_body = MAX_WRITE
    return principal


async def require_reader(request: Request, node: Node) -> None:
    """Raises Unauthorized or Forbidden unless the request has a token that may read. This is for routes such as
    /metrics, which some clients may read without one."""
    caller = await authenticated_caller(request, node, await _bearer(request))
    if caller.role not in VIEWERS:
        raise refusal(caller, VIEWERS)


def is_from_this_machine(request: Request) -> bool:
    """Whether a program on this machine sent the request itself.

    A reverse proxy on this machine connects from loopback too. It shows by a header that it adds, by the `Host` of its
    client, or by HTTP/1.0, which nginx speaks if it is told nothing.
    """
    if request.scope["http_version"] == "1.0" or any(header in request.headers for header in PROXY_HEADERS):
        return False
    is_unix_socket = request.client is None
    host = re.sub(r":\d+$", "", request.headers.get("host", "")).strip("[]")
    return (is_unix_socket or _is_loopback(client_address(request))) and _is_loopback(host)


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


Caller = Annotated[Principal, Depends(authenticated_caller)]

Why = Annotated[str, Query(max_length=1000, description="the reason, for the history")]
