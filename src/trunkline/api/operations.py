"""Routes for single operations: release the brake, rotate the cookie secret, test a contact group."""

import asyncio
from dataclasses import asdict

from fastapi import Request

from trunkline.alerts.attempt import send_test
from trunkline.alerts.subscriptions import why_no_alerts
from trunkline.api.access import Caller, ThisNode
from trunkline.api.bodies import read_json
from trunkline.api.change_request import Writing
from trunkline.api.router import JSON, V1Router, schema_reference
from trunkline.control.internal_documents import cookie_status, release_brake, rotate_cookie_secret
from trunkline.control.operations.apply import apply
from trunkline.control.roles import ADMINS, OPERATORS, VIEWERS
from trunkline.control.status import brake_status
from trunkline.control.teams.rights import require_owned
from trunkline.control.writes.prepare import prepare
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.reading.read import read_document
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.documents import Released, Rolled
from trunkline.results.logs import DeliveryResult, TestedChannel
from trunkline.results.security import CookieStatus
from trunkline.results.status import BrakeStatus

router = V1Router("operations")


@router.add("GET /brake", VIEWERS, "The changes that the brake holds")
async def read_brake(node: ThisNode) -> BrakeStatus:
    """Since when and why the brake holds changes, which addresses they concern, and the brake's settings."""
    return brake_status(node)


@router.add(
    "POST /brake/release", OPERATORS, "Release the changes that the brake holds", team_refusal="brake_of_all_teams"
)
async def release(request: Writing) -> Released:
    """Releases the changes on every node. The status is 404 if nothing is held on the node that gets the request."""
    result = await request.submit(release_brake(request.node.answers.publisher), is_confirmed=True)
    return Released(result.revision)


@router.add("GET /cookies", VIEWERS, "Whether clients get DNS cookies")
async def read_cookies(node: ThisNode) -> CookieStatus:
    """The response also says since when the current secret is used. The secret itself is never shown."""
    return cookie_status(node.stored)


@router.add("POST /cookies/roll", ADMINS, "Rotate the secret for DNS cookies")
async def roll(request: Writing) -> Rolled:
    """Takes effect on every node. Cookies that were made with the previous secret stay valid."""
    result = await request.submit(rotate_cookie_secret(), is_confirmed=True)
    return Rolled(result.revision)


@router.add(
    "POST /contact_groups/test",
    ADMINS,
    "Send a test message to a contact group that is not saved",
    teams=True,
    body={JSON: schema_reference(ContactGroup)},
)
async def try_unsaved_contact_group(request: Request, node: ThisNode, caller: Caller) -> tuple[DeliveryResult, ...]:
    """Makes one attempt for each channel of the contact group in the body, and returns the results. Nothing is
    written. A team may test only a group that it could save."""
    group = read_document(ContactGroup, await read_json(request), lambda path: "contact group")
    if caller.teams:
        # A body that equals a stored group changes nothing, so `prepare` would accept it, even if another team owns the
        # variables that it uses. So ownership of the stored group is checked first.
        if stored := node.stored.contact_groups.get(group.name):
            require_owned(caller, stored, node.stored)
        await asyncio.to_thread(prepare, node.cluster, apply([group], teams=caller.teams), caller, node.stored)
    return await send_test(group, send=node.alerting.send_alert)


@router.add("POST /contact_groups/{name}/test", OPERATORS, "Send a test message to a contact group", teams=True)
async def try_contact_group(node: ThisNode, caller: Caller, name: str) -> tuple[TestedChannel, ...]:
    """Makes one attempt for each channel of the contact group, and returns the results. A team may test its own and
    shared groups. A channel that fails is a problem of this node until a message reaches it."""
    group = node.stored.contact_groups.get(name)
    if group is None:
        raise NotFound(Reason("not_found", kind="contact_group", name=name))
    if group.team:
        require_owned(caller, group, node.stored)
    results = await send_test(group, send=node.alerting.send_alert)
    for channel, result in zip(group.channels, results, strict=True):
        node.watches.alert_watch.note(channel, None if result.ok else result.detail)
    no_alerts = await asyncio.to_thread(why_no_alerts, name, node.stored)
    return tuple(TestedChannel(**asdict(result), no_alerts=no_alerts) for result in results)
