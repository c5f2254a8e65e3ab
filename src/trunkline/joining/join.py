"""The steps of a join. Everything that can refuse it comes before the invitation is used up."""

import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from trunkline.documents.role import MemberRole
from trunkline.documents.values.invitation_text import InvitationText
from trunkline.errors import Conflict, NotReady, TrunklineError, Unreachable
from trunkline.joining.connections import check_as_agent, check_as_node
from trunkline.joining.folder import MemberFolder
from trunkline.joining.nodes import InvitingNode, first_node, hash_of, port_of
from trunkline.joining.service import Service, find_service
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.joining import Welcome
from trunkline.runtime.member_file import SavedMember

START_TIMEOUT = 120.0
"""Seconds that the service of a new node has to start, and to copy the configuration."""

POLL_INTERVAL = 0.2
"""Seconds between two requests to a new node that starts."""


@dataclass(frozen=True, slots=True)
class Joined:
    """The new member, and what is wrong with its carrier, or with its connections to single nodes."""

    member: SavedMember
    warnings: Sequence[Reason]


def join(
    invitation: InvitationText,
    folder: MemberFolder,
    service: Service | None,
    given: Mapping[str, Any],
    *,
    replaces: bool = False,
) -> Joined:
    """Joins, and starts the service if there is one. `given` has the start options that the user gave for a node.

    Raises Conflict if the machine is another agent, unless it `replaces` that.
    """
    is_node = invitation.role is MemberRole.NODE
    options_file = service.options_file if service else None
    with folder.locked():
        former_name = folder.node_name(invitation.key_hash) if is_node else ""
        is_own_installation = folder.has_store_of(invitation.key_hash)
        if not (former_name or is_own_installation):
            _require_unused(folder, service)
        invitation_hash = hash_of(invitation.secret)
        node, welcome = first_node(invitation, folder.token_for(invitation_hash), options_file)
        is_same_node = former_name == welcome.name  # its store is a copy of this installation's, and stays
        if is_own_installation and not is_same_node:
            raise Conflict(Reason("join_on_other_node", folder=str(folder.path), name=welcome.name))
        if former_name and not is_same_node:
            _require_unused(folder, service)
        if not replaces:
            _require_no_other_agent(folder, invitation.role, welcome.name)
        member = SavedMember(invitation.role, welcome.name, invitation_hash)
        if is_node:
            node, welcome = _primary(node, welcome)
            saved = folder.member() if is_same_node else None
            joined = _plan_node(member, node, welcome, saved.options if saved else {}, given, folder)
        else:
            member = replace(member, urls=(node.url, *welcome.others.values()))
            joined = Joined(member, [*carrier_warnings(welcome), *check_as_agent(node, welcome).warnings])

        node.use_invitation()
        if service:
            _stop_services(service)
        if not is_same_node:
            folder.set_empty_store_aside()
        folder.save(joined.member, node.authority, node.token)
    if service:
        service.start()
        if is_node:
            _wait_until_started(service, replace(node, url=f"https://{_own_address(joined.member)}"))
    return joined


def _require_unused(folder: MemberFolder, service: Service | None) -> None:
    """Raises Conflict if the folder has a configuration, or a node runs with it that no service can stop."""
    folder.require_no_configuration()
    if folder.has_running_node and not service:
        raise Conflict(Reason("folder_has_running_node", folder=str(folder.path)))


def _require_no_other_agent(folder: MemberFolder, role: MemberRole, name: str) -> None:
    former = folder.member()
    if former and former.role is MemberRole.AGENT and (former.role, former.name) != (role, name):
        raise Conflict(Reason("machine_is_other_agent", former=former.name, name=name))


def carrier_warnings(welcome: Welcome) -> list[Reason]:
    """A warning if the machine seems to have got the invitation of an agent on another carrier."""
    if not welcome.other_carrier:
        return []
    reason = Reason(
        "joined_on_other_carrier",
        name=welcome.name,
        address=welcome.address,
        line=welcome.other_carrier,
        value=f"[{welcome.other_carrier}]",
    )
    return [reason]


def _primary(node: InvitingNode, welcome: Welcome) -> tuple[InvitingNode, Welcome]:
    """The node that a new node will follow, with its welcome. Raises Unreachable."""
    if not welcome.primary:
        return node, welcome
    if not welcome.primary.lower().startswith("https://"):
        raise Unreachable(Reason("primary_without_https", url=welcome.primary))
    primary = replace(node, url=welcome.primary)
    try:
        return primary, primary.check()
    except Unreachable as error:
        raise Unreachable(
            Reason("primary_not_reached", cause=reason_of(error), port=str(port_of(primary.url)))
        ) from None


def _plan_node(
    member: SavedMember,
    primary: InvitingNode,
    welcome: Welcome,
    saved: Mapping[str, Any],
    given: Mapping[str, Any],
    folder: MemberFolder,
) -> Joined:
    """Chooses the start options of a node, and tests them. By default it uses the same ports as the primary."""
    defaults = {"dns": [f"auto:{welcome.dns_port}"], "https": f"*:{port_of(primary.url)}"}
    options = {**defaults, **saved, **given, "follow": primary.url}
    if "https" in given and given["https"] != saved.get("https"):
        options["advertise"] = given.get("advertise", "")
    advertise = options.get("advertise", "")
    connections = check_as_node(primary, welcome, options["https"], advertise, is_running=folder.has_running_node)
    options["advertise"] = connections.own_url or advertise
    return Joined(replace(member, options=options), connections.warnings)


def _stop_services(service: Service) -> None:
    """Stops the service, and disables that of the other role if it has the same state folder."""
    service.stop()
    for other in map(find_service, MemberRole):
        if other and other != service and other.state == service.state:
            other.disable()


def _own_address(member: SavedMember) -> str:
    """The address and port at which this machine reaches its own node. NAT may keep it from the advertised URL."""
    host, _, port = member.options["https"].rpartition(":")
    return f"{'127.0.0.1' if host in ('*', '0.0.0.0', '[::]') else host}:{port}"


def _wait_until_started(service: Service, own_node: InvitingNode) -> None:
    """Waits until the new node accepts its token, which shows that it has copied the configuration."""
    deadline = time.monotonic() + START_TIMEOUT
    with own_node.client(own_node.token, direct=True) as client:
        while time.monotonic() < deadline:
            with suppress(TrunklineError):
                client.me()
                return
            time.sleep(POLL_INTERVAL)
    raise NotReady(Reason("service_not_started", unit=service.unit, url=own_node.url, seconds=START_TIMEOUT))
