"""Prints servers, and recognises the name of one in commands that expect a single object."""

from collections.abc import Mapping, Sequence
from contextlib import suppress

import typer
from rich.text import Text

from trunkline.cli.kinds import full_key
from trunkline.cli.output import HEALTH, MAX_TABLE_ROWS, first_names, format_time, grid, more, state_text, table
from trunkline.cli.session import Session
from trunkline.cli.titles import name_of
from trunkline.client import Client
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import DocumentError, NotFound, NotReady, Problem
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
lazy from trunkline.results.servers import ServerOrder, ServerStatus
lazy from trunkline.results.traffic import rate_text

MAX_NAMED = 20
MAX_NAMED_ADDRESSES = 4

RANKS = {
    "down": 0,
    "no page": 0,
    "partly down": 1,
    "unsteady": 1,
    "degraded": 1,
    "drained": 2,
    "up": 3,
    "standby": 3,
    "not monitored": 3,
    "disabled": 4,
    "unused": 4,
}
"""The states of servers, the most urgent first."""

ORDER_TITLES = {"up": "forced up", "down": "forced down"}


def show_servers(session: Session, filters: Mapping[str, str | bool]) -> None:
    """Prints one row for each server. If they are too many, those in trouble come first."""
    servers = _matching_servers(session.client, dict(filters))
    left_out = len(servers) - MAX_TABLE_ROWS
    shown = sorted(servers, key=lambda server: RANKS.get(server.word, 0)) if left_out > 0 else servers
    rows = table("server", "IP addresses", "state", "names", "queries/s", "notes")
    for server in shown[:MAX_TABLE_ROWS]:
        notes = [] if server.state in ("up", "standby", server.because) else [server.because]
        notes += [f"share {_shares(server)}"] if server.shares else []
        notes += [order.kind for order in server.orders if order.kind in ("maintenance", "silence")]
        figures = f"{server.name_count:,}", rate_text(server.rate)
        endpoints = Text(", ".join(server.endpoints))
        rows.add_row(Text(server.name), endpoints, state_text(server.word), *figures, Text("; ".join(notes)))
    rest = more(left_out, "servers; --json lists all")
    session.print(servers, [rows if servers else "no servers", *rest])


def _matching_servers(client: Client, filters: dict[str, str | bool]) -> Sequence[ServerStatus]:
    """Health and site are those of the server. It passes the other filters if one of its addresses does."""
    servers = client.servers()
    if health := str(filters.pop("health", "")):
        state = HEALTH.get(health, health.lower())
        if state not in RANKS:
            raise typer.BadParameter(f"a server has no state {health!r}: write one of {', '.join(RANKS)}")
        servers = [server for server in servers if state in (server.state, server.word)]
    if "site" in filters:
        at_site = client.site(str(filters.pop("site")), whole=True).name
        servers = [server for server in servers if server.site == at_site]
    if filters:
        names = {row.name for row in client.statuses("address", **filters)}
        servers = [server for server in servers if not names.isdisjoint(server.addresses)]
    return servers


def show_server(session: Session, server: ServerStatus) -> None:
    """Prints a server with the price of its checks."""
    price = session.client.price(server.addresses[0])
    left_out = server.name_count - MAX_NAMED
    rows = [
        ("server", server.name),
        ("IP addresses", ", ".join(server.endpoints)),
        ("site", server.site or ""),
        ("state", server.state if server.state == server.because else f"{server.word}: {server.because}"),
        *((ORDER_TITLES.get(order.kind, order.kind), _order_text(order, server)) for order in server.orders),
        ("names", ", ".join(server.names[:MAX_NAMED]) + (f" and {left_out:,} more" if left_out > 0 else "")),
        ("share", _shares(server)),
        ("queries/s", rate_text(server.rate)),
        ("teams", ", ".join(server.teams)),
        ("price", "; ".join(note.because for note in price.notes)),
    ]
    session.print({"status": server, "price": price}, [grid((title, Text(text)) for title, text in rows if text)])


def _shares(server: ServerStatus) -> str:
    return ", ".join(f"{share} %" for share in server.shares)


def _order_text(order: ServerOrder, server: ServerStatus) -> str:
    parts = [order.why, f"by {order.by}", f"from {format_time(order.starts)}"]
    if order.ends:
        parts.append(f"until {format_time(order.ends)}")
    if order.tag:
        parts.append(f"tag {order.tag}")
    if len(order.addresses) < len(server.addresses):
        titles = [name_of("address", name) for name in order.addresses]
        parts.append(f"only {first_names(titles, MAX_NAMED_ADDRESSES)}")
    return ", ".join(parts)


def server_meant(client: Client, error: DocumentError) -> ServerStatus:
    """The server whose name was taken for that of a single address. Raises the error again if it has another cause."""
    reason = error.problems[0].reason
    given = dict(reason.parameters).get("given", "")
    if reason.code == "ambiguous" and not is_address(given):
        with suppress(NotFound, NotReady):
            return client.server(given)
    raise error


def single_key(client: Client, kind: str, name: str, verb: str) -> str:
    """Like `full_key`. For the name of a server, the error names the command `trunkline server VERB`."""
    try:
        return full_key(client, kind, name)
    except DocumentError as error:
        server = server_meant(client, error)
    command = f"trunkline server {verb} {shell_arguments(server.name)}"
    reason = Reason("server_is_no_address", name=server.name, count=len(server.addresses), command=command)
    raise DocumentError([Problem("", "", reason)])
