"""The changes by which a member is invited, and exchanges its invitation for a token.

The member makes the token's secret itself, and sends only its hash. So a repeated request is recognised by that hash,
and a lost response loses nothing.
"""

import hmac
import time
from collections.abc import Sequence
from dataclasses import replace
from difflib import get_close_matches

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.tokens import hash_of, local_name
from trunkline.control.writes.new_problems import find_new_problems
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.invitation import TOKEN_PREFIX, Invitation, token_name
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode, NodeSchema
from trunkline.documents.role import MemberRole, Role
from trunkline.documents.token import Token
from trunkline.errors import Conflict, DocumentError, NotFound, Unauthorized
from trunkline.reasons.reason import Reason

MIN_SIMILARITY = 0.8

_NUMBERING = "0123456789-_ "


def invite(invitation: Invitation, own_name: str, *, replaces: bool = True) -> ConfigChange:
    """Stores the invitation. If it `replaces`, it may be for an existing member, or take the place of an earlier one.
    `own_name` is the name of this node.

    The change is refused with Conflict if the name is taken, and with DocumentError for an unknown line.
    """

    def derive(present: Config) -> Draft:
        _require_free_name(present, invitation, own_name)
        invited = {other.name for other in open_invitations(present, time.time())}
        if not replaces and invitation.name in {*invited, *present.nodes, *present.locations}:
            raise Conflict(Reason("member_name_in_use", name=invitation.name))
        locations = _new_locations(present, invitation)
        joined = present.changed(locations, (), present.revision)
        keys = [(location.kind, location.key) for location in locations]
        if problems := find_new_problems(present, joined, keys, locations):
            raise DocumentError(problems)
        return Draft(put=[invitation])

    return ConfigChange(derive, reason=str(Reason("change_member_invited")), revision_only=True)


def open_invitations(config: Config, now: float) -> list[Invitation]:
    """Those that can still be used, by name."""
    invitations = (config.invitations[name] for name in sorted(config.invitations))
    return [invitation for invitation in invitations if invitation.used is None and now < invitation.expires]


def withdraw(name: str, now: float) -> ConfigChange:
    """Deletes an open invitation. The change is refused with NotFound if there is none."""

    def derive(present: Config) -> Draft:
        if all(invitation.name != name for invitation in open_invitations(present, now)):
            raise NotFound(Reason("no_open_invitation", name=name))
        return Draft(deleted=[(Invitation.kind, name)])

    return ConfigChange(derive, reason=str(Reason("change_invitation_withdrawn")), revision_only=True)


def similar_name(config: Config, invitation: Invitation) -> str:
    """The existing name that the invitation may have been meant for; empty if it has that name, or none is similar.

    Names that differ only in their numbers, such as ns2 and ns3, are usually meant to differ.
    """
    is_node = invitation.role is MemberRole.NODE
    names = config.nodes.keys() if is_node else config.locations - config.nodes.keys()
    if invitation.name in names:
        return ""
    wanted = invitation.name.casefold()
    by_folded_name = {name.casefold(): name for name in sorted(names)}
    for candidate in get_close_matches(wanted, by_folded_name, cutoff=MIN_SIMILARITY):
        if candidate == wanted or candidate.rstrip(_NUMBERING) != wanted.rstrip(_NUMBERING):
            return by_folded_name[candidate]
    return ""


def find_invitation(config: Config, secret: str) -> Invitation | None:
    """The invitation with this secret, even if it is used or has expired."""
    secret_hash = hash_of(secret)
    for invitation in config.invitations.values():
        if hmac.compare_digest(invitation.hash, secret_hash):
            return invitation
    return None


def require_invitation(config: Config, secret: str, role: MemberRole, token_hash: str, now: float) -> Invitation:
    """The invitation with this secret, if it is valid for this role, or was exchanged for the token with this hash.
    Raises Unauthorized with the cause."""
    invitation = find_invitation(config, secret)
    if invitation is None:
        raise Unauthorized(Reason("invitation_unknown", role=role.value))
    if invitation.role is not role:
        raise Unauthorized(Reason(f"invitation_of_{invitation.role}"))
    if invitation.used is None:
        if invitation.expires <= now:
            raise Unauthorized(
                Reason("invitation_expired", at=invitation.expires, name=invitation.name, role=role.value)
            )
        return invitation
    token = config.tokens.get(token_name(invitation.name))
    if token is None or not hmac.compare_digest(token.hash, token_hash):
        raise Unauthorized(Reason("invitation_used", at=invitation.used, name=invitation.name, role=role.value))
    return invitation


def admit(secret: str, role: MemberRole, token_hash: str, own_name: str, now: float) -> ConfigChange:
    """Exchanges an invitation for the token with this hash, and creates an agent's location. An earlier member of that
    name loses its tokens. The change is refused like `require_invitation`, and with Conflict if the name is taken."""

    def derive(present: Config) -> Draft:
        invitation = require_invitation(present, secret, role, token_hash, now)
        if invitation.used is not None:
            return Draft()
        _require_free_name(present, invitation, own_name)
        name = invitation.name
        is_agent = role is MemberRole.AGENT
        token = Token(
            name=token_name(name),
            hash=token_hash,
            created=now,
            role=Role.AGENT if is_agent else Role.REPLICA,
            place=name if is_agent else None,
        )
        used = invitation.model_copy(update={"used": now})
        draft = Draft(put=[used, token, *_new_locations(present, invitation)])
        if not is_agent:
            return replace(draft, deleted=keys_of_node(present, name))
        written = {(Invitation.kind, name), (Token.kind, token.name)}
        return replace(draft, deleted=[key for key in keys_of_member(present, name, role) if key not in written])

    return ConfigChange(derive, reason=str(Reason("change_invitation_used")), revision_only=True)


def keys_of_node(config: Config, name: str) -> list[Key]:
    """The objects that a node stores about itself."""
    keys = [(ClusterNode.kind, name), (NodeSchema.kind, name), (Token.kind, local_name(name))]
    return [key for key in keys if key in config.documents]


def keys_of_member(config: Config, name: str, role: MemberRole) -> list[Key]:
    """What lets a member in: its invitation, and the token that it got for it."""
    invitation = config.invitations.get(name)
    keys = [(Invitation.kind, name)] if invitation and invitation.role is role else []
    for token in config.tokens.values():
        is_of_agent = token.name.startswith(TOKEN_PREFIX) and token.place == name  # its location may have been renamed
        is_of_node = token.name == token_name(name) and token.role is Role.REPLICA
        if is_of_agent if role is MemberRole.AGENT else is_of_node:
            keys.append((Token.kind, token.name))
    return keys


def _require_free_name(config: Config, invitation: Invitation, own_name: str) -> None:
    """Raises Conflict if the name belongs to this node or to a member of the other role, or if the name of the token is
    in use for another purpose."""
    name = invitation.name
    token = config.tokens.get(token_name(name))
    is_agent = invitation.role is MemberRole.AGENT
    if name == own_name or (is_agent and name in config.nodes):
        raise Conflict(Reason("name_of_node", name=name))
    if not is_agent and any(other.place == name for other in config.tokens.values()):
        raise Conflict(Reason("name_of_agent", name=name))
    expected_rights = (Role.AGENT, name) if is_agent else (Role.REPLICA, None)
    if token and (token.role, token.place) != expected_rights:
        raise Conflict(Reason("token_taken", name=token.name))


def _new_locations(config: Config, invitation: Invitation) -> Sequence[Document]:
    """The location of an agent, unless it is stored already with the lines of the invitation. A node is a location
    without an object."""
    if invitation.role is MemberRole.NODE:
        return []
    stored = config.location_documents.get(invitation.name)
    location = stored or Location(name=invitation.name)
    if invitation.lines:
        location = location.model_copy(update={"lines": invitation.lines})
    return [] if location == stored else [location]
