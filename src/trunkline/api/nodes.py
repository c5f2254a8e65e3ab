"""The nodes that share this configuration."""

from __future__ import annotations

from typing import Annotated

from fastapi import Query, Request

from trunkline.api.access import Caller, ThisNode
from trunkline.api.activity import MAX_WAIT, until_shutdown
from trunkline.api.router import V1Router
from trunkline.control.roles import ADMINS, REPLICAS, VIEWERS
from trunkline.replication.members import Members
from trunkline.replication.membership import remove
from trunkline.replication.promote import promote
from trunkline.results.nodes import Member, Promoted, RemovedNode

router = V1Router("nodes")


@router.add("GET /nodes", VIEWERS, "The status of every node")
async def read_nodes(
    request: Request,
    revision: Annotated[int, Query(ge=0, description="wait until all reachable nodes answer from this revision")] = 0,
    wait: Annotated[float, Query(ge=0, le=MAX_WAIT, description="maximum seconds to wait")] = 0,
) -> tuple[Member, ...]:
    """Only this node, if it shares its configuration with no other. Nodes whose `published` is lower than the revision
    do not answer from it yet."""
    members = members_of(request)
    await until_shutdown(request, members.wait_for_revision(revision, wait))
    return members.present()


@router.add("POST /nodes/promote", REPLICAS, "Make a node the primary")
async def promote_node(
    request: Request,
    node: ThisNode,
    name: Annotated[str, Query(max_length=128, description="default: the node that gets the request")] = "",
    force: Annotated[
        bool, Query(description="also without the writes of other nodes, or of a primary that refuses")
    ] = False,
) -> Promoted:
    """The present primary hands over after its last write, and follows the new one. If it cannot be reached, send the
    request to the replica itself: `replaced` is then its URL."""
    return await promote(node, members_of(request), name or node.place, force=force)


@router.add("DELETE /nodes/{name}", ADMINS, "Forget a node that is gone")
async def remove_node(request: Request, name: str, caller: Caller) -> RemovedNode:
    """The node's location no longer counts for health checks; 409 if it still runs. Takes up to 15 seconds if the node
    has just stopped, and its machine does not answer either."""
    return RemovedNode(name, await remove(members_of(request), name, caller))


def members_of(request: Request) -> Members:
    """The known nodes."""
    members: Members = request.app.state.members
    return members
