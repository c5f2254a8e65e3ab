"""Commands that change documents on the node: enable, disable, override, delete, rename, rollback, undo."""

from collections import Counter
from contextlib import suppress
from enum import StrEnum
from functools import partial
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.addresses import (
    Addresses,
    Duration,
    OverrideReason,
    Pools,
    delete_overrides,
    plan_overrides,
    put_overrides,
    select_addresses,
)
from trunkline.cli.change_output import effect_of, print_change, print_plan, print_warnings, render_applied
from trunkline.cli.commands.server import carry_out
from trunkline.cli.consent import Consent
from trunkline.cli.errors import print_error, warn_of_unused
from trunkline.cli.harm import agrees, confirm_harm
from trunkline.cli.hints import hint
from trunkline.cli.kinds import (
    CAN_BE_DISABLED,
    SERVERS,
    enable_arguments,
    find_by_name,
    full_key,
    full_keys,
    is_kind,
    kinds_only,
    name_after_kind,
    read_kind,
)
from trunkline.cli.last_change import suggest_undo
from trunkline.cli.node_client import NodeClient
from trunkline.cli.options import AllNodes, DryRun, IfRevision, Reason
from trunkline.cli.output import Output, count, document_title, state_text
from trunkline.cli.servers import server_meant, single_key
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of
from trunkline.documents.kind_names import SECTION_OF
from trunkline.errors import DocumentError, NotFound, TrunklineError
from trunkline.reasons.shell import shell_arguments
lazy from trunkline.results.documents import ApplyResult, Plan

KindAndName = Annotated[
    list[str],
    typer.Argument(
        metavar="[KIND] NAME",
        help="An access domain, pool, address or server, or several domain names. "
        "The kind is needed only if several objects have this name.",
        autocompletion=enable_arguments,
    ),
]
Kind = Annotated[
    str,
    typer.Argument(
        help="zone, monitor, address, pool, access_domain, line, override, location …", autocompletion=kinds_only
    ),
]


class Action(StrEnum):
    """What `override` can do with an address."""

    UP = "up"
    DOWN = "down"
    CLEAR = "clear"


def enable(
    session: Session,
    consent: Consent,
    document: KindAndName,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Enable an access domain, a pool or an address.

    For example: trunkline enable gtm.example.com
    """
    _set_enabled(session, document, enabled=True, reason=reason, wait=wait, consent=consent)


def disable(
    session: Session,
    consent: Consent,
    document: KindAndName,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Disable an access domain, a pool or an address. Without its access domain, a name has the records of its zone.

    `trunkline enable` ends that.

    A disabled pool has no lines: with source_nearest, its clients get the pool on their next wider line.
    If a pool is drained or down instead, they get the pool on the line default. `trunkline explain` shows both cases.

    For example: trunkline disable pool Mobile --reason 'new racks'
    """
    _set_enabled(session, document, enabled=False, reason=reason, wait=wait, consent=consent)


def override(
    session: Session,
    consent: Consent,
    addresses: Addresses = None,
    *,
    action: Annotated[Action, typer.Argument(metavar="up|down|clear", help="Force the state, or let health decide.")],
    reason: OverrideReason = "",
    pools: Pools = None,
    duration: Duration = None,
    wait: AllNodes = False,
) -> None:
    """Force addresses up or down whatever their health, or let health decide again. To drain them: `trunkline drain`.

    For example: trunkline override server-mobile down --reason 'new disks' --for 2h
    """
    names = select_addresses(session.client, addresses, pools, must_exist=action is not Action.CLEAR).names
    if action is Action.CLEAR:
        warn_of_unused("with clear", {"--for": duration})
        with confirm_harm(lambda: session.client.plan_undrain(names), consent) as confirmed:
            result = _clear_overrides(session.client, names, reason)
    else:
        make_plan = partial(plan_overrides, session.client, names, action.value, reason, duration)
        with confirm_harm(make_plan, consent) as confirmed:
            result = put_overrides(session.client, names, action.value, reason, duration)
    print_change(session, result, wait, confirmed=confirmed)


def _clear_overrides(client: NodeClient, names: list[str], reason: str) -> ApplyResult:
    with suppress(NotFound):  # nothing to end, or one of the names is unknown
        return client.undrain(names, why=reason)
    return delete_overrides(client, names, reason)


def delete(
    session: Session,
    consent: Consent,
    kind: Kind,
    key: Annotated[str, typer.Argument(help="Its name.", autocompletion=name_after_kind)],
    with_unused: Annotated[
        bool, typer.Option("--with-unused", help="Also delete the pools, addresses and monitors that only it uses.")
    ] = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Delete an object, unless others refer to it. For a name, a terminal offers to delete what only it uses.

    For example: trunkline delete access-domain gtm.example.com
    """
    client = session.client
    client.act_by_hand()
    kind = read_kind(kind)
    key = single_key(client, kind, key, "remove")
    unused = _used_only_by(client, key) if kind == "access_domain" and not with_unused else ""
    if unused and consent.asks:
        with_unused = agrees(f"Only {key} uses {unused}. Delete them too?")
    make_plan = partial(client.plan_deletion, kind, key, with_unused=with_unused)
    with confirm_harm(make_plan, consent, names_its_loss=kind == "access_domain") as confirmed:
        result = client.delete(kind, key, why=reason, with_unused=with_unused)

    def render(result: ApplyResult) -> Output:
        yield from render_applied(result)
        if unused and not with_unused:
            yield f"now unused: {unused}. To delete them too, undo this and repeat it with --with-unused"

    print_change(session, result, wait, render, confirmed)


def _used_only_by(client: NodeClient, key: str) -> str:
    """What nothing but these access domains uses, such as "8 pools, 6 addresses, 1 monitor"; empty if unknown."""
    try:
        plan = client.plan_deletion("access_domain", key, with_unused=True)
    except TrunklineError:  # the deletion reports its own errors
        return ""
    counts = Counter(change.kind for change in plan.documents)
    return ", ".join(count(counts[kind], kind) for kind in ("pool", "address", "monitor") if counts[kind])


def _set_enabled(
    session: Session, arguments: list[str], *, enabled: bool, reason: str, wait: bool, consent: Consent
) -> None:
    client = session.client
    client.act_by_hand()
    if arguments[1:] and all("." in argument for argument in arguments):
        keys = [key for name in arguments for key in full_keys(client, "access_domain", name)]
        edit = {"keys": keys, "enabled": enabled}
        with confirm_harm(partial(client.plan_edit, edit), consent, names_its_loss=not enabled) as confirmed:
            result = client.edit_many(edit, why=reason)
        print_change(session, result, wait, confirmed=confirmed)
        return
    try:
        kind, name = _find_document(session, arguments)
        key = full_key(session.client, kind, name)
    except DocumentError as error:
        name = server_meant(session.client, error).name
        preview = partial(session.client.plan_change_server, name, enabled=enabled)
        write = partial(session.client.change_server, name, enabled=enabled, why=reason)
        heading = f"~ server {name}: {'enabled' if enabled else 'disabled'}"
        carry_out(session, heading, preview, write, wait=wait, consent=consent)
        return

    def make_plan() -> Plan:
        bodies = [session.client.get(kind, member).body for member in full_keys(session.client, kind, key)]
        return session.client.plan({SECTION_OF[kind]: [{**body, "enabled": enabled} for body in bodies]})

    with confirm_harm(make_plan, consent, names_its_loss=kind == "access_domain" and not enabled) as confirmed:
        result = session.client.patch(kind, key, {"enabled": enabled}, why=reason)
    if kind == "address" and not (enabled or result.documents) and _is_part_of_disabled_server(session.client, key):
        result = session.client.patch(kind, key, {"stays_disabled": True}, why=reason)
    print_warnings(result)

    def render(result: ApplyResult) -> Output:
        state = state_text("enabled" if enabled else "disabled")
        title = document_title(kind, name_of(kind, key))
        if result.documents:
            yield Text.assemble(f"{title} is ", state, f"; revision {result.revision}: {effect_of(result)}")
        else:
            yield Text.assemble(f"{title} is already ", state, f"; revision {result.revision}")
        if enabled:
            yield from _remaining_overrides(session.client, kind, key)

    print_change(session, result, wait, render, confirmed)


def _is_part_of_disabled_server(client: NodeClient, address: str) -> bool:
    try:
        server = client.server(address)
    except TrunklineError:
        return False
    return server.state == "disabled" and len(server.addresses) > 1


def _remaining_overrides(client: NodeClient, kind: str, key: str) -> Output:
    """Says if an enabled address, or addresses of an enabled pool, are still out of the answers."""
    if kind == "access_domain":
        return
    if kind == "pool":
        members = client.get(kind, key).body.get("addresses", ())
        names = [member["address"] for member in members]
    else:
        names = [key]
    for override in client.list("override").body:
        name = override["name"]
        if name in names and override["state"] != "up":
            state = "drained" if override["state"] == "drain" else "forced down"
            yield Text(f"{name_of('address', name)} is still {state}: {override['reason']}", "yellow")
            yield "to put it back: " + hint(f"trunkline undrain {shell_arguments(name)}")


def _find_document(session: Session, arguments: list[str]) -> tuple[str, str]:
    """The kind and key of the document that the arguments `[KIND] NAME` refer to."""
    if len(arguments) == 1:
        return find_by_name(session.client, arguments[0])
    with suppress(NotFound):  # a name with spaces may lack its quotes
        if not is_kind(arguments[0]):
            return find_by_name(session.client, " ".join(arguments))
        if len(arguments) > 2 and read_kind(arguments[0]) in CAN_BE_DISABLED:
            return find_by_name(session.client, " ".join(arguments[1:]), [read_kind(arguments[0])])
    if len(arguments) > 2:
        raise typer.BadParameter("only one object, as [KIND] NAME: put quotes around a name with spaces")
    kind = read_kind(arguments[0])
    if kind not in CAN_BE_DISABLED:
        kinds = ", ".join(CAN_BE_DISABLED)
        raise typer.BadParameter(f"a {kind} cannot be enabled or disabled, only these kinds can: {kinds}")
    return kind, arguments[1]


def rename(
    session: Session,
    consent: Consent,
    kind: Annotated[
        str,
        typer.Argument(
            help="server, pool, address, monitor, location, line or contact_group.", autocompletion=kinds_only
        ),
    ],
    name: Annotated[
        str, typer.Argument(help="Its present name, or an IP address of a server.", autocompletion=name_after_kind)
    ],
    new: Annotated[str, typer.Argument(metavar="NEW_NAME", help="Its new name.")],
    dry_run: DryRun = False,
    if_revision: IfRevision = None,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Rename a server, or an object together with all references to it.

    For example: trunkline rename address dc1 dc1-beijing --dry-run
    """
    kind = "server" if kind.lower() in SERVERS else read_kind(kind)
    if dry_run:
        print_plan(session, session.client.plan_rename(kind, name, new))
    else:
        with confirm_harm(lambda: session.client.plan_rename(kind, name, new), consent) as confirmed:
            result = session.client.rename(kind, name, new, why=reason, store=if_revision)
        print_change(session, result, wait, confirmed=confirmed)


def rollback(
    session: Session,
    consent: Consent,
    revision: Annotated[int, typer.Argument(min=0, help="A revision in `trunkline log history`.")],
    dry_run: DryRun = False,
    if_revision: IfRevision = None,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Restore the configuration as it was at a revision, except overrides and tokens.

    For example: trunkline rollback 41 --dry-run
    """
    if dry_run:
        print_plan(session, session.client.plan_rollback(revision))
    else:
        with confirm_harm(lambda: session.client.plan_rollback(revision), consent) as confirmed:
            result = session.client.rollback(revision, why=reason, expected=if_revision)
        print_change(session, result, wait, confirmed=confirmed)


def undo(
    session: Session,
    consent: Consent,
    revision: Annotated[int | None, typer.Argument(min=1, help="A revision in `trunkline log history`.")] = None,
    dry_run: DryRun = False,
    if_revision: IfRevision = None,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Undo the changes of one revision. Later changes stay; if they conflict with this, nothing is changed.

    Without a revision, it only shows the last change and the command that undoes it, and exits with code 2.

    For example: trunkline undo 41 --dry-run
    """
    if revision is None:
        suggest_undo(session)
        print_error("nothing was undone: give the revision")
        raise typer.Exit(2)  # wrong usage
    if dry_run:
        print_plan(session, session.client.plan_undo(revision))
    else:
        with confirm_harm(lambda: session.client.plan_undo(revision), consent) as confirmed:
            result = session.client.undo(revision, why=reason, expected=if_revision)
        print_change(session, result, wait, confirmed=confirmed)
