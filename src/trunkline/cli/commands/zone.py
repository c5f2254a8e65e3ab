"""The commands `trunkline zone …`."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.change_output import print_change
from trunkline.cli.consent import Consent
from trunkline.cli.errors import TEST_FAILED
from trunkline.cli.harm import confirm_harm
from trunkline.cli.hints import with_hints
from trunkline.cli.kinds import names_of
from trunkline.cli.options import Reason
from trunkline.cli.output import Output, format_time, grid, table
from trunkline.cli.session import Session, create_group
from trunkline.errors import Forbidden
from trunkline.reasons.shell import shell_word
from trunkline.results.diagnostics import Delegation, MoveCheck, ParentDs
from trunkline.results.documents import Retransferred
from trunkline.results.security import MoveStatus, ZoneSigningStatus

ACTIONS = ("roll", "retire")

Resolver = Annotated[str | None, typer.Option(help="IP address of the resolver; default: the node's.")]
Parent = Annotated[
    str | None,
    typer.Option(
        help="IP address of a name server of the parent zone; default: the zone's parent_server, or looked up."
    ),
]
Port = Annotated[int, typer.Option(min=1, max=65535, help="Port of all these servers.")]


def dnssec(
    session: Session,
    words: Annotated[
        list[str],
        typer.Argument(
            metavar="[roll|retire] ZONE",
            help="A zone. Put roll before it to add a new key, or retire to delete the old one.",
            autocompletion=names_of("zone"),
        ),
    ],
    *,
    reason: Reason = "",
    resolver: Resolver = None,
    parent: Parent = None,
    port: Port = 53,
) -> None:
    """Show the DS record of a signed zone, whether its parent has it, and the next step; exit code 11 if resolvers
    reject the zone's answers. For a zone that moves from or to another provider, also check that provider's keys, and
    keep track of the waits.

    For example: trunkline zone dnssec example.com
    """
    action, zone = _read_action_and_zone(words)
    servers = {"resolver": resolver, "parent": parent, "port": port}
    if action == "roll":
        session.client.roll_key(zone, why=reason)
        signing = session.client.dnssec(zone)
        session.print(signing, _render_signing(signing))
    elif action == "retire":
        retired = session.client.retire_key(zone, why=reason, **servers)
        deletion_notice = f"the old key is deleted at {format_time(retired.ends)}, when no cache needs it any more"
        session.print(retired, [deletion_notice, "next: nothing, the node deletes it by itself"])
    elif reason:
        raise typer.BadParameter(
            f"--reason needs an action: trunkline zone dnssec roll {shell_word(zone)} --reason '…'"
        )
    else:
        signing = session.client.dnssec(zone)
        at_parent = _check_parent(session, signing, servers)
        body = session.client.json_of(signing) | {"parent": at_parent}
        session.print(body, _render_signing(signing, at_parent))
        if at_parent.ds and not at_parent.in_order:
            raise typer.Exit(TEST_FAILED)


def _check_parent(session: Session, signing: ZoneSigningStatus, servers: Mapping[str, str | int | None]) -> ParentDs:
    """Checks the DS records at the zone's parent.

    For a zone that moves between providers, the node also stores the result, unless the token may not write.
    """
    if signing.move:
        with suppress(Forbidden):
            return session.client.check_move(signing.zone, **servers)
    return session.client.parent_ds(signing.zone, **servers)


def _read_action_and_zone(words: list[str]) -> tuple[str, str]:
    """The action and the zone in the arguments `[roll|retire] ZONE`. The action is "" if there is none."""
    match words:
        case [zone] if zone not in ACTIONS:
            return "", zone
        case [action, zone] if action in ACTIONS:
            return action, zone
        case [action] | [action, _] if action in ACTIONS:
            raise typer.BadParameter(f"name the zone: trunkline zone dnssec {action} example.com")
    raise typer.BadParameter("write the name of one zone, and before it roll, retire or nothing")


def _render_signing(signing: ZoneSigningStatus, at_parent: ParentDs | None = None) -> Output:
    """The zone's keys and the operator's next step.

    If the parent's servers answered, the next step is the one that follows from the parent's DS records.
    """
    state = f"signed since {format_time(signing.since)}" if signing.signed else "not signed"
    yield f"zone {signing.zone}: {state}"
    for key in signing.keys:
        deletion_note = f", deleted at {format_time(key.ends)}" if key.ends else ""
        yield ""
        summary = f"{key.tag}, created {format_time(key.made)}{deletion_note}"
        yield grid([("key", summary), ("DS", key.ds), ("DNSKEY", key.dnskey)])
    if signing.move:
        yield ""
        yield from _render_move(signing.move, at_parent.move if at_parent else None)
    yield ""
    next_step = at_parent.next if at_parent and at_parent.next else signing.because
    yield f"next: {with_hints(next_step)}"
    if at_parent and at_parent.move:
        yield from (f"  {record}" for record in at_parent.move.records)
    if at_parent:
        yield Text.assemble("at the parent: ", (at_parent.because, "green" if at_parent.in_order else "red"))


def _render_move(move: MoveStatus, check: MoveCheck | None) -> Output:
    direction = "in from" if move.direction == "in" else "out to"
    since = f", since {format_time(move.since)}" if move.since else ""
    tags = ", ".join(str(key.tag) for key in move.keys)
    rows: list[tuple[str, str | Text]] = [
        ("move", f"{direction} {', '.join(move.nameservers)}{since}"),
        ("other keys", tags or "none"),
    ]
    if check:
        rows += [("seen", note.because) for note in check.observed]
        rows += [("warning", Text(note.because, "yellow")) for note in check.warnings]
    yield grid(rows)


def check_zone(
    session: Session,
    name: Annotated[str, typer.Argument(help="A zone of this node.", autocompletion=names_of("zone"))],
    resolver: Resolver = None,
    parent: Parent = None,
    port: Port = 53,
) -> None:
    """Check the delegation of a zone: the records at its parent, and each name server; exit code 11 if one is wrong.

    For example: trunkline zone check example.com
    """
    result = session.client.delegation(name, resolver=resolver, parent=parent, port=port)
    session.print(result, _render_delegation(result))
    if not result.in_order:
        raise typer.Exit(TEST_FAILED)


def _render_delegation(result: Delegation) -> Output:
    yield Text.assemble(f"zone {result.zone}: ", _verdict(result.in_order), f": {result.because}")
    yield ""
    rows = table("name server", "addresses", "state", "serial", "reason")
    for server in result.servers:
        serial = "" if server.serial is None else str(server.serial)
        rows.add_row(server.name, ", ".join(server.addresses), _verdict(server.in_order), serial, server.because)
    yield rows


def _verdict(correct: bool) -> Text:
    return Text("ok", "green") if correct else Text("not ok", "red")


def retransfer(
    session: Session,
    name: Annotated[str, typer.Argument(help="A zone with primaries.", autocompletion=names_of("zone"))],
    reason: Reason = "",
) -> None:
    """Transfer a zone from its primary servers again, in full, even if their serial is lower or the same.

    For example: trunkline zone retransfer example.com
    """
    result = session.client.retransfer(name, why=reason)
    session.print(result, _render_transfer(result))


def _render_transfer(transfer: Retransferred) -> Output:
    yield (
        f"zone {transfer.zone}: serial {transfer.serial} with {transfer.record_sets:,} record sets, "
        f"transferred from {transfer.server}"
    )
    if not transfer.changed:
        yield f"no changes; revision {transfer.revision}"
    elif transfer.serial_before is None:
        yield f"revision {transfer.revision}: the zone has records for the first time"
    else:
        yield f"revision {transfer.revision}: replaces the records of serial {transfer.serial_before}"


def delete_dynamic(
    session: Session,
    consent: Consent,
    name: Annotated[str, typer.Argument(help="The full name of the records.")],
    type_: Annotated[str, typer.Argument(metavar="[TYPE]", help="Only those of this type, such as TXT.")] = "",
    reason: Reason = "",
) -> None:
    """Delete records that a tool wrote by dynamic updates and has forgotten. `trunkline show zone` lists them.

    For example: trunkline zone delete-dynamic _acme-challenge.www.example.com TXT
    """
    with confirm_harm(
        lambda: session.client.plan_dynamic_deletion(name, type_), consent, names_its_loss=True
    ) as confirmed:
        result = session.client.delete_dynamic_records(name, type_, why=reason)
    print_change(session, result, wait=False, confirmed=confirmed)


commands = create_group(
    "Check zones from outside; manage DNSSEC keys; transfer secondary zones again; delete dynamic records.",
    {"check": check_zone, "dnssec": dnssec, "retransfer": retransfer, "delete-dynamic": delete_dynamic},
)
