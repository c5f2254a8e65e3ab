"""The commands `trunkline invite …`."""

from collections.abc import Sequence
from typing import Annotated
from urllib.parse import urlsplit

import typer

from trunkline.cli.errors import print_error
from trunkline.cli.options import read_duration
from trunkline.cli.session import Session, create_group
from trunkline.documents.role import MemberRole
from trunkline.documents.values.invitation_text import MAX_LIFETIME
from trunkline.documents.values.ip_text import is_internal
from trunkline.reasons.reason import Reason
from trunkline.results.joining import MadeInvitation
from trunkline.runtime.addresses import machine_addresses
from trunkline.runtime.image import is_in_image

Expires = Annotated[str, typer.Option("--expires", help="How long it can be used: 30m, 12h …; at most 7d.")]


def invite_node(
    session: Session,
    name: Annotated[str, typer.Argument(help="Name of the new node, or of a stopped node that it replaces.")],
    expires: Expires = "1h",
) -> None:
    """Print the command that makes another machine a node. The command works once.

    For example: trunkline invite node ns2
    """
    _invite(session, MemberRole.NODE, [name], (), expires)


def invite_agent(
    session: Session,
    names: Annotated[
        list[str], typer.Argument(metavar="NAME…", help="Name of each agent's location, which is created if it is new.")
    ],
    lines: Annotated[
        list[str] | None,
        typer.Option("--line", help="A line whose clients it stands for; can be repeated. Default: by its address."),
    ] = None,
    expires: Expires = "1h",
) -> None:
    """Print the command that makes another machine an agent. The command works once.

    Several names give one command each, and a list with --json.

    For example: trunkline invite agent beijing --line mobile
    """
    _invite(session, MemberRole.AGENT, names, lines or (), expires)


def _invite(session: Session, role: MemberRole, names: Sequence[str], lines: Sequence[str], expires: str) -> None:
    """Only the commands go to standard output, so that one can be piped into `trunkline join -`."""
    lifetime = read_duration(expires)
    if lifetime > MAX_LIFETIME:
        raise typer.BadParameter(f"--expires {expires} is too long: an invitation lasts at most 7d")
    invitations = []
    for name in dict.fromkeys(names):
        invitation = session.client.invite(role, name, lines=lines, lifetime=lifetime)
        invitations.append(invitation)
        if not session.as_json:
            if note := _note_on(invitation):
                print_error(f"{'warning' if invitation.similar_name else 'note'}: {note}")
            if note := _note_on_url(invitation.urls[0]):
                print_error(f"note: {note}")
            print_error(f"Run this on {name} within {expires}. It connects to {' or '.join(invitation.urls)}.")
            print(invitation.command, flush=True)
    session.print(invitations if len(names) > 1 else invitations[0], [])


def _note_on(invitation: MadeInvitation) -> Reason | None:
    """Says that a name is new, because a mistyped one would become a further member."""
    if invitation.similar_name:
        role = invitation.role.value
        return Reason("invited_name_is_similar", name=invitation.name, similar=invitation.similar_name, role=role)
    return Reason("invited_location_is_new", name=invitation.name) if invitation.new_location else None


def _note_on_url(url: str) -> Reason | None:
    """Without --advertise, a container names its own address, which other machines usually cannot reach."""
    host = urlsplit(url).hostname or ""
    if is_in_image() and host in map(str, machine_addresses()) and is_internal(host):
        return Reason("invitation_names_container", address=host)
    return None


commands = create_group("Invite another machine as a node or an agent.", {"node": invite_node, "agent": invite_agent})
