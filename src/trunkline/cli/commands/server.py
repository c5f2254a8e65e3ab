"""The commands `trunkline server …`, which change a server for all its names and both IP versions."""

import sys
from collections.abc import Callable, Iterable
from functools import partial
from itertools import filterfalse
from typing import Annotated, Any

import typer
from rich.text import Text

from trunkline.cli.addresses import MAX_LISTED
from trunkline.cli.change_output import effect_of, print_change, print_warnings, render_moves
from trunkline.cli.consent import Consent
from trunkline.cli.harm import confirm_harm, previewing, print_harm
from trunkline.cli.options import AllNodes, DryRun, Reason
from trunkline.cli.output import MAX_ROWS, Output, count, first_names
from trunkline.cli.servers import show_servers
from trunkline.cli.session import Session, create_group
from trunkline.documents.values.ip_text import is_address
from trunkline.documents.values.words import items_of
from trunkline.errors import DocumentError
lazy from trunkline.results.documents import ApplyResult, Plan

USAGE_ERRORS = frozenset({"server_exists", "no_pool_suits", "server_name_is_ip", "beside_or_site"})
"""The codes of the refusals for which scripts expect the exit code of a usage error."""

Server = Annotated[str, typer.Argument(metavar="SERVER", help="Its name, or one of its IP addresses.")]
Share = Annotated[
    int | None, typer.Option(min=1, max=99, metavar="PERCENT", help="Its per cent of the users of its pools.")
]


def list_servers(session: Session) -> None:
    """List the servers, as `trunkline show servers` does. That command also has filters.

    For example: trunkline server list
    """
    show_servers(session, {})


def add(
    session: Session,
    consent: Consent,
    name: Annotated[str, typer.Argument(help="A name for the new server, such as mobile-2.")],
    endpoints: Annotated[list[str], typer.Argument(metavar="IP…", help="Its IPv4 address, its IPv6 address, or both.")],
    beside: Annotated[
        list[str] | None, typer.Option(metavar="SERVER", help="It gets this server's pools; can be repeated.")
    ] = None,
    site: Annotated[
        str | None, typer.Option(help="Put it at this new or existing site instead, such as sydney.")
    ] = None,
    share: Share = None,
    weight: Annotated[int | None, typer.Option(help="Its weight; in pools without weights, its per cent.")] = None,
    lines: Annotated[
        list[str] | None, typer.Option("--line", help="Give it a new pool for this line instead; can be repeated.")
    ] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Add a server to the end of all pools that another server is in, with the same monitors.

    With --site, the names with the policy proximity get it at that site. If they have different servers, --beside says
    whose names are meant. A server that is at that site already can get its missing IP version.

    The node tries new addresses first. If they fail, a terminal asks, and a script stops.

    For example: trunkline server add mobile-2 203.0.113.4 2001:db8::4 --beside mobile-1 --share 10
    """
    client = session.client
    ips = _read_ips(endpoints)
    options: dict[str, Any] = {"share": share, "weight": weight, "lines": lines or (), "site": site}
    make_plan = partial(client.plan_add_server, name, ips, beside or (), **options)
    write = partial(client.add_server, name, ips, beside or (), **options, why=reason)
    title = f"+ server {name}: {_values(ips, share)}"
    try:
        carry_out(session, title, make_plan, None if dry_run else write, wait=wait, consent=consent)
    except DocumentError as error:
        if error.problems[0].reason.code in USAGE_ERRORS:
            raise typer.BadParameter(str(error.problems[0].reason)) from None
        raise


def change(
    session: Session,
    consent: Consent,
    name: Server,
    endpoints: Annotated[
        list[str] | None, typer.Argument(metavar="[IP]…", help="Its new IPv4 address, IPv6 address, or both.")
    ] = None,
    share: Share = None,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Change the IP addresses or the share of a server.

    The node tries new addresses first. If they fail, a terminal asks, and a script stops.

    For example: trunkline server set mobile-2 203.0.113.5 2001:db8::5
    """
    ips = _read_ips(endpoints or ())
    if not (ips or share):
        raise typer.BadParameter("nothing to change: give new IP addresses, or --share")
    make_plan = partial(session.client.plan_change_server, name, ips, share=share)
    write = partial(session.client.change_server, name, ips, share=share, why=reason)
    title = f"~ server {session.client.server(name).name}: {_values(ips, share)}"
    carry_out(
        session,
        title,
        make_plan,
        None if dry_run else write,
        wait=wait,
        consent=consent,
    )


def remove(
    session: Session,
    consent: Consent,
    name: Annotated[
        str | None, typer.Argument(metavar="[SERVER]", help="Its name, or one of its IP addresses.")
    ] = None,
    site: Annotated[str | None, typer.Option(help="Retire this site instead, with all its servers and pools.")] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Remove a server from all names, with its drains and the pools that had no other server.

    A site is retired with its last server.

    For example: trunkline server remove mobile-2 --dry-run
    """
    client = session.client
    if site is not None and name is None:
        found = client.site(site)
        make_plan = partial(client.plan_retire_site, site)
        write = partial(client.retire_site, site, why=reason)
        title = f"- site {found.name}: {first_names(list(found.servers), MAX_LISTED)}"
    elif name is not None and site is None:
        server = client.server(name)
        make_plan = partial(client.plan_remove_server, name)
        write = partial(client.remove_server, name, why=reason)
        title = f"- server {server.name}: {', '.join(server.endpoints)} ({count(server.name_count, 'name')})"
    else:
        raise typer.BadParameter("name either a server, or a site with --site")
    carry_out(session, title, make_plan, None if dry_run else write, wait=wait, consent=consent)


def carry_out(
    session: Session,
    title: str,
    make_plan: Callable[[], Plan],
    write: Callable[[], ApplyResult] | None,
    *,
    wait: bool,
    consent: Consent,
) -> None:
    """Prints the preview of a change of a server, and then writes it. Without `write`, it is a dry run."""
    with previewing(consent, dry_run=write is None):
        plan = make_plan()
    moves = render_moves(plan, is_large=len(plan.traffic.addresses) > MAX_ROWS)
    preview = [Text(title), *_render_sites(plan), *moves] if plan.documents else []
    if write is None:
        summary = f"compared with revision {plan.revision}: {count(len(plan.documents), 'object')} would change"
        session.print(plan, [*preview, summary])
        print_harm(plan.harm)
        return
    if not session.as_json:
        session.print(plan, preview)
    sys.stdout.flush()  # the warnings come before the write, also in a log
    with confirm_harm(make_plan, consent, first=plan) as confirmed:
        result = write()
    print_warnings(result, shown=plan.warnings)
    print_change(session, result, wait, _render_result, confirmed)


def _render_sites(plan: Plan) -> Output:
    """How the site of the new pools was understood."""
    notes = (change.timing for change in plan.documents if change.kind == "pool" and change.timing)
    yield from (Text(str(note)) for note in dict.fromkeys(notes))


def _render_result(result: ApplyResult) -> Output:
    yield f"revision {result.revision}: {effect_of(result) if result.documents else 'no changes'}"
    if any(change.kind == "address" and "endpoint" in change.fields for change in result.documents):
        yield "once all nodes have the change, keep the old IP addresses working for the TTL plus 60 s for browsers"


def _read_ips(texts: Iterable[str]) -> list[str]:
    ips = [ip for text in texts for ip in items_of(text)]
    if typo := next(filterfalse(is_address, ips), None):
        raise typer.BadParameter(f"{typo} is not an IPv4 or IPv6 address")
    return ips


def _values(ips: list[str], share: int | None) -> str:
    return ", ".join([*ips, f"{share} % of the users of its pools"] if share else ips)


commands = create_group(
    "List, add, change and remove servers, each for all its names.",
    {"list": list_servers, "add": add, "set": change, "remove": remove},
)
