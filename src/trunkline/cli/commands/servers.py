"""The commands add-server and share, which change all pools of a server, for all names and both IP versions."""

from __future__ import annotations

from collections.abc import Container, Sequence
from itertools import count
from typing import Annotated

import typer

from trunkline.cli.addresses import apply_feature, chosen_addresses, require_address
from trunkline.cli.change_output import print_change, print_plan
from trunkline.cli.errors import print_error
from trunkline.cli.options import AllNodes, DryRun, Reason
from trunkline.cli.session import Session
from trunkline.client import Json

COPIED_FIELDS = ("flatten", "mode", "manual_status", "judgement", "team")


def add_server(
    session: Session,
    name: Annotated[str, typer.Argument(help="A name for the new server, such as mobile-2.")],
    endpoints: Annotated[list[str], typer.Argument(metavar="IP…", help="Its IPv4 address, its IPv6 address, or both.")],
    beside: Annotated[list[str], typer.Option(help="The server whose pools and monitors it gets; can be repeated.")],
    percent: Annotated[int | None, typer.Option("--share", min=1, max=99, help="As with `trunkline share`.")] = None,
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Add a server to the end of all pools that another server is in. `trunkline share` changes its share later.

    For example: trunkline add-server mobile-2 203.0.113.4 2001:db8::4 --beside mobile-1 --share 10
    """
    from trunkline.documents.endpoint import endpoint_type  # slow to import

    stored = session.client.list("address")
    addresses = {address["name"]: address for address in stored.body}
    if name in addresses or any(address.get("server") == name for address in stored.body):
        raise typer.BadParameter(f"{name} exists already: choose another name")
    models = [addresses[model] for model in _addresses_of(session, beside)]
    copies: dict[str, Json] = {}
    for endpoint in endpoints:
        of_type = [model for model in models if endpoint_type(model["endpoint"]) == endpoint_type(endpoint)]
        if not of_type or of_type[0]["name"] in copies:
            raise typer.BadParameter(f"no pool suits {endpoint}: give one address of each IP version that --beside has")
        by_monitors: dict[str, Json] = {}
        for model in of_type:
            copy = _copy(model, addresses) | {"endpoint": endpoint, "server": name}
            copies[model["name"]] = copy = by_monitors.setdefault(str(copy["monitors"]), copy)
            addresses[copy["name"]] = copy
    pools = [pool for pool in session.client.list("pool").body if _add_copies(pool, copies)]
    new = {copy["name"]: copy for copy in copies.values()}
    if percent:
        _set_shares(pools, new, percent)
    _write(session, {"addresses": [*new.values()], "pools": pools}, stored.revision, reason, dry_run=dry_run, wait=wait)


def share(
    session: Session,
    server: Annotated[str, typer.Argument(help="The name of a server or an address, or an IP address.")],
    percent: Annotated[int, typer.Argument(min=1, max=99, help="Its share of the answers of each of its pools.")],
    dry_run: DryRun = False,
    reason: Reason = "",
    wait: AllNodes = False,
) -> None:
    """Send a server a share of the users of its pools. These get the policy weight, unless they have a fixed order.

    For example: trunkline share mobile-2 10
    """
    stored = session.client.list("pool")
    pools = _set_shares(stored.body, _addresses_of(session, [server]), percent)
    _write(session, {"pools": pools}, stored.revision, reason, dry_run=dry_run, wait=wait)


def _addresses_of(session: Session, servers: Sequence[str]) -> list[str]:
    names = chosen_addresses(session.client, servers, ())
    for name in names:
        require_address(session.client, name)
    return names


def _copy(model: Json, taken: Container[str]) -> Json:
    """An address that is checked like the model, and has its name with the first free number."""
    names = (f"{model['name'].rstrip('0123456789')}{number}" for number in count(2))
    monitors = [reference | {"endpoint": None} for reference in model.get("monitors", ())]
    fields = {field: model[field] for field in COPIED_FIELDS if field in model}
    return fields | {"name": next(name for name in names if name not in taken), "monitors": monitors}


def _add_copies(pool: Json, copies: Json) -> bool:
    """Adds the copies of the pool's addresses to its end. Returns whether there are any."""
    members = pool.get("addresses", [])
    added = {copies[member["address"]]["name"]: member for member in members if member["address"] in copies}
    for name, model in added.items():
        members.append(model | {"address": name, "serial": max(member["serial"] for member in members) + 1})
    return bool(added)


def _set_shares(pools: Sequence[Json], names: Container[str], percent: int) -> list[Json]:
    """Gives these addresses their share, and divides the rest in its present ratio. Returns the changed pools."""
    changed = []
    for pool in pools:
        members = [member for member in pool["addresses"] if member["address"] in names]
        others = [member for member in pool["addresses"] if member["address"] not in names]
        if members and others and pool["policy"] in ("round_robin", "weight"):
            for group, total in ((members, percent), (others, 100 - percent)):
                weights = [member["weight"] if pool["policy"] == "weight" else 1 for member in group]
                for member, weight in zip(group, weights, strict=True):
                    member["weight"] = max(1, round(total * weight / sum(weights)))
            pool["policy"] = "weight"
            changed.append(pool)
            fraction = sum(member["weight"] for member in members) / sum(row["weight"] for row in pool["addresses"])
            print_error(f"{pool['name']}: {100 * fraction:.0f} % of its answers")
        elif members:
            print_error(f"{pool['name']}: no share, because it has {pool['policy'] if others else 'no other server'}")
    if not changed:
        raise typer.BadParameter("a share needs a pool with round_robin or weight, and with a second server")
    return changed


def _write(session: Session, sections: Json, revision: int, reason: str, *, dry_run: bool, wait: bool) -> None:
    if dry_run:
        print_plan(session, session.client.plan(sections))
    else:
        print_change(session, apply_feature(session.client, sections, reason, "names of servers", revision), wait)
