"""What routes get besides their parameters: the node, and the holder of the caller's token."""

from __future__ import annotations

from typing import Annotated

from fastapi import Depends, Query, Request
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer

from trunkline.api.errors import client_address
from trunkline.control.roles import VIEWERS, refusal
from trunkline.control.tokens import authenticate
from trunkline.errors import BadRequest
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.replication.same_name import OWN_URL, PROCESS
from trunkline.results.security import Holder

_bearer = HTTPBearer(auto_error=False, description="a token from `trunkline token create`")


async def _this_node(request: Request) -> Node:
    """The node that this application serves. Asynchronous, because FastAPI calls other functions in a thread."""
    node: Node = request.app.state.node
    return node


ThisNode = Annotated[Node, Depends(_this_node)]


async def authenticated_caller(
    request: Request, node: ThisNode, sent: Annotated[HTTPAuthorizationCredentials | None, Depends(_bearer)]
) -> Holder:
    """The holder of the token in the request; raises Unauthorized. Raises BadRequest if this process sent it, because
    a node that follows itself would wait for itself."""
    if (sender := request.headers.get(PROCESS)) and sender == request.app.state.members.process:
        raise BadRequest(Reason(OWN_URL))
    holder = await authenticate(node, sent.credentials if sent else None)
    node.token_uses.note(holder.name, client_address(request))
    return holder


async def require_reader(request: Request, node: Node) -> None:
    """Raises Unauthorized or Forbidden unless the request has a token that may read. For routes whose need of a token
    depends on the start options."""
    caller = await authenticated_caller(request, node, await _bearer(request))
    if caller.role not in VIEWERS:
        raise refusal(caller, VIEWERS)


Caller = Annotated[Holder, Depends(authenticated_caller)]


async def _name(caller: Caller) -> str:
    return caller.name


CallerName = Annotated[str, Depends(_name)]
"""The token's name, which the history shows."""

Why = Annotated[str, Query(max_length=1000, description="the reason, for the history")]
