"""Routes for the nodes that share this configuration: list, promote and remove them."""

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
    """A node that runs alone lists only itself. Nodes whose `published` is lower than `revision` do not answer from
    that revision yet."""
    members = members_of(request)
    await until_shutdown(request, members.wait_for_revision(revision, wait))
    return members.present()


@router.add("POST /nodes/promote", REPLICAS, "Make a node the primary")
async def promote_node(
    request: Request,
    node: ThisNode,
    name: Annotated[str, Query(max_length=128, description="default: the node that gets the request")] = "",
    force: Annotated[
        bool, Query(description="continue even if the primary refuses, or the writes of other nodes cannot be copied")
    ] = False,
) -> Promoted:
    """The present primary hands over after its last write, and then follows the new primary. If the present primary
    cannot be reached, send the request to the node that is to replace it. `replaced` in the response is then the URL of
    the former primary."""
    return await promote(node, members_of(request), name or node.place, force=force)


@router.add("DELETE /nodes/{name}", ADMINS, "Forget a node that is gone")
async def remove_node(request: Request, name: str, caller: Caller) -> RemovedNode:
    """The node's location no longer counts for health checks. The status is 409 if the node still runs. The request
    takes up to 15 seconds if the node has just stopped and its machine cannot be reached."""
    return RemovedNode(name, await remove(members_of(request), name, caller))


def members_of(request: Request) -> Members:
    """The Members of the node that handles this request."""
    members: Members = request.app.state.members
    return members
