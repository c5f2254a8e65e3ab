"""Routes for the installation's certificate authority."""

from fastapi import APIRouter

from trunkline.api.access import ThisNode
from trunkline.api.change_request import Writing
from trunkline.api.errors import ERROR_RESPONSES
from trunkline.api.router import PREFIX, LateRoute, V1Router
from trunkline.control.authority import authority_status, replace_authority
from trunkline.control.roles import ADMINS
from trunkline.results.documents import Rolled
from trunkline.results.security import AuthorityStatus

public_router = APIRouter(prefix=PREFIX, tags=["operations"], responses=ERROR_RESPONSES, route_class=LateRoute)
router = V1Router("operations")


@public_router.get("/authority", summary="The certificate of the installation's CA")
async def read_authority(node: ThisNode) -> AuthorityStatus:
    """Needs no token, because a client has to verify the node before it sends one. The status is 404 if the
    installation has no authority."""
    return authority_status(node)


@router.add("POST /authority/replace", ADMINS, "Replace the installation's CA")
async def replace_certificate_authority(request: Writing) -> Rolled:
    """Nodes and agents change to the new CA by themselves. Open invitations no longer work."""
    result = await request.submit(replace_authority(), is_confirmed=True)
    return Rolled(result.revision)
