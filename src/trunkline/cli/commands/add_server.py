"""The command add-server, which changes all pools of a server, for all names and both IP versions."""

from __future__ import annotations

from collections.abc import Container
from itertools import count, filterfalse
from typing import Annotated

import typer

from trunkline.cli.addresses import apply_feature, chosen_addresses, require_address
from trunkline.cli.change_output import print_change, print_plan
from trunkline.cli.errors import print_error
from trunkline.cli.options import DryRun, Reason
from trunkline.cli.output import first_names
from trunkline.cli.session import Session
from trunkline.client import Json
from trunkline.documents.ip_text import is_address
from trunkline.documents.words import items_of


def add_server(
    session: Session,
    name: Annotated[str, typer.Argument(help="A name for the new server, such as mobile-2.")],
    endpoints: Annotated[list[str], typer.Argument(metavar="IP…", help="Its IPv4 address, its IPv6 address, or both.")],
    beside: Annotated[list[str], typer.Option(metavar="SERVER", help="It gets this server's pools; can be repeated.")],
    weight: Annotated[int | None, typer.Option(help="Its weight in these pools, if that is to differ.")] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
) -> None:
    """Add a server to the end of all pools that another server is in, with the same monitors and weights.

    For example: trunkline add-server mobile-2 203.0.113.4 2001:db8::4 --beside mobile-1
    """
    endpoints = [endpoint for text in endpoints for endpoint in items_of(text)]
    if is_address(name.partition(",")[0]):
        raise typer.BadParameter(f"{name} is no name: begin with one for the new server, such as mobile-2")
    if typo := next(filterfalse(is_address, endpoints), None):
        raise typer.BadParameter(f"{typo} is not an IPv4 or IPv6 address")
    client = session.client
    stored = client.list("address")
    addresses = {address["name"]: address for address in stored.body}
    if name in addresses or any(address.get("server") == name for address in stored.body):
        raise typer.BadParameter(f"{name} already exists: choose another name, or undo the change that added it")
    models = chosen_addresses(client, beside, ())
    for model in models:
        require_address(client, model)
    copies: dict[str, Json] = {}
    for endpoint in endpoints:
        of_version = [model for model in models if (":" in addresses[model]["endpoint"]) == (":" in endpoint)]
        if not of_version or of_version[0] in copies:
            raise typer.BadParameter(f"no pool suits {endpoint}: give one address of each IP version that --beside has")
        by_monitors: dict[str, Json] = {}
        for model in of_version:
            candidate = _copy(addresses[model], addresses) | {"endpoint": endpoint, "server": name}
            copies[model] = by_monitors.setdefault(str(candidate["monitors"]), candidate)
            addresses[copies[model]["name"]] = copies[model]
    if left_out := [model for model in models if model not in copies]:
        print_error(f"warning: {name} has no address for the pools of {first_names(left_out)}: give both IP versions")
    pools = [pool for pool in client.list("pool").body if _add_copies(pool, copies, weight)]
    sections = {"addresses": [*{copy["name"]: copy for copy in copies.values()}.values()], "pools": pools}
    if dry_run:
        print_plan(session, client.plan(sections))
    else:
        print_change(session, apply_feature(client, sections, reason, "names of servers", stored.revision), False)


def _copy(model: Json, taken: Container[str]) -> Json:
    """An address that is checked like the model, and has its name with the first free number."""
    names = (f"{model['name'].rstrip('0123456789')}{number}" for number in count(2))
    monitors = [reference | {"endpoint": None} for reference in model["monitors"]]
    fields = {field: model[field] for field in ("mode", "manual_status", "judgement", "team") if field in model}
    return fields | {"name": next(name for name in names if name not in taken), "monitors": monitors}


def _add_copies(pool: Json, copies: Json, weight: int | None) -> bool:
    """Adds the copies of the pool's addresses to its end. Returns whether there are any."""
    members = pool["addresses"]
    added = {copies[member["address"]]["name"]: member for member in members if member["address"] in copies}
    for name, model in added.items():
        serial = max(member["serial"] for member in members) + 1
        members.append(model | {"address": name, "serial": serial} | ({} if weight is None else {"weight": weight}))
    return bool(added)
