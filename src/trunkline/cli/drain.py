"""The command drain, and functions that other commands share: selecting addresses, and writing overrides."""

from __future__ import annotations

import math
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.errors import print_error
from trunkline.cli.kinds import full_key, names_of
from trunkline.cli.options import DURATION_EXAMPLES, LATER_EXAMPLES, read_duration, read_later_time
from trunkline.cli.output import Output, format_time
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.reading.read import read_document
from trunkline.errors import Conflict, NotFound
from trunkline.reasons.shell import shell_arguments, shell_word
from trunkline.results.documents import ApplyResult
from trunkline.results.status import AddressStatus, OverrideStatus

Address = Annotated[str, typer.Argument(help="Name of the address.", autocompletion=names_of("address"))]
Addresses = Annotated[
    list[str] | None,
    typer.Argument(metavar="ADDRESS…", help="Names of the addresses.", autocompletion=names_of("address")),
]
Pools = Annotated[
    list[str] | None,
    typer.Option("--pool", help="All addresses of this pool; can be repeated.", autocompletion=names_of("pool")),
]
OverrideReason = Annotated[str, typer.Option("--reason", help="Why; shown wherever the address is shown.")]
Duration = Annotated[str | None, typer.Option("--for", help=f"End after {DURATION_EXAMPLES}; default: never.")]

COUNTDOWN_INTERVAL = 10.0
"""Seconds between two lines of the countdown."""


def put_overrides(
    client: Client, addresses: Iterable[str], state: str, reason: str, duration: str | None, *, alert: bool = False
) -> ApplyResult:
    """Writes the overrides of these addresses in one revision. Raises NotFound if an address does not exist."""
    for name in addresses:
        _override_document(name, state, reason, duration, time.time())  # raises if an option is invalid
        require_address(client, name)
    now = client.node_time()  # the client knows the node's time from the responses to the requests above
    overrides = (_override_document(name, state, reason, duration, now) for name in addresses)
    return client.apply([override.model_copy(update={"alert": alert}) for override in overrides], why=reason)


def drain(
    session: Session,
    addresses: Addresses = None,
    *,
    reason: OverrideReason,
    pools: Pools = None,
    duration: Duration = None,
    wait: Annotated[bool, typer.Option("--wait", help="Return when they have expired from all caches.")] = False,
    at: Annotated[str | None, typer.Option("--at", help=f"Start later, with --for: {LATER_EXAMPLES}.")] = None,
    alert: Annotated[bool, typer.Option("--alert", help="Send alerts about them during the drain.")] = False,
) -> None:
    """Take addresses out of the answers, and show when they have expired from all caches, so that work can begin.

    It causes no alert, unless access domains are left without a working server.

    A drained pool keeps its lines: with source_nearest, its clients get the pool on the line default.
    While it is disabled, they get the one on their next wider line. `trunkline explain` shows both.

    For example: trunkline drain server-mobile --reason 'new disks' --for 2h --wait
    """
    names = chosen_addresses(session.client, addresses, pools)
    if at is not None:
        if wait or duration is None:
            raise typer.BadParameter("--at needs --for, and cannot wait: write --at 02:00 --for 2h")
        _plan_maintenance(session, names, reason, at, duration, alert)
        return
    earlier_overrides = _overrides(session.client, names)
    result = put_overrides(session.client, names, "drain", reason, duration, alert=alert)
    for change in result.documents:
        if change.key in earlier_overrides:
            print_error(_replacement_notice(change.key, earlier_overrides[change.key]))
    drains = _drains(session.client, names)
    clock_offset = session.client.node_time() - time.time()
    while wait:
        remaining = _drained_at(drains) - time.time() - clock_offset
        if remaining <= 0:
            break
        print_error(f"{_title(names)}: expires from caches in {math.ceil(remaining)} s")
        time.sleep(min(remaining, COUNTDOWN_INTERVAL))
        drains = _drains(session.client, names)
    bodies = [{"address": name, **session.client.json_of(override)} for name, override in drains.items()]
    is_single_address = bool(addresses) and len(names) == 1 and not pools
    body = bodies[0] if is_single_address else bodies
    session.print(body, _render(drains, time.time() + clock_offset))


def _replacement_notice(name: str, earlier: OverrideStatus) -> str:
    """A notice about the override that a drain replaces. It is printed because the override's author may rely on it."""
    noun = "drain" if earlier.state == "drain" else f"override ({earlier.state})"
    author = earlier.by or "an unknown user"
    end = f"was to end at {format_time(earlier.expires)}" if earlier.expires else "had no end"
    return f"this replaces the {noun} of {name} by {author}, which {end}: {earlier.reason}"


def _plan_maintenance(
    session: Session, names: Sequence[str], reason: str, start: str, duration: str, alert: bool
) -> None:
    """Schedules a drain. `start` and `duration` are as the user typed them."""
    starts = round(read_later_time(start, time.time()))
    ends = starts + read_duration(duration)
    fields = {"reason": reason, "starts": starts, "ends": ends, "alert": alert}
    maintenances = []
    for name in names:
        require_address(session.client, name)
        maintenances.append(read_document(Maintenance, {"name": name, **fields}, lambda path: Maintenance.kind))
    result = session.client.apply(maintenances, why=reason)
    lines = [Text(f"{_title(names)} will be drained from {format_time(starts)} until {format_time(ends)}")]
    for change in result.documents:
        if change.what == "changed":
            lines.append(Text(f"this replaces the maintenance that was planned for {change.key}", "yellow"))
    lines.append(Text(f"to cancel: trunkline delete maintenance {shell_arguments(names[0])}", "dim"))
    session.print(result, lines)


def _override_document(address: str, state: str, reason: str, duration: str | None, now: float) -> Override:
    """An override of an address, starting at `now`. Raises a usage error or DocumentError if an option is invalid."""
    if not reason.strip():
        command = f"trunkline override --reason '…' {shell_arguments(address, state)}"
        raise typer.BadParameter(f"a reason is required: {command}")
    expires = None if duration is None else now + read_duration(duration)
    fields = {"name": address, "state": state, "reason": reason, "expires": expires}
    return read_document(Override, fields, lambda path: f"{Override.kind} {address}")


def _overrides(client: Client, names: Sequence[str]) -> Mapping[str, OverrideStatus]:
    """The overrides of these addresses, by the address's name. The result may include other addresses too."""
    filters = {"contains": names[0]} if len(names) == 1 else {}
    rows = client.statuses(AddressStatus, **filters)
    return {row.name: row.override for row in rows if row.override}


def _drains(client: Client, names: Sequence[str]) -> Mapping[str, OverrideStatus]:
    """The override of each address; raises Conflict if an address no longer has one."""
    overrides = _overrides(client, names)
    for name in names:
        if name not in overrides:
            raise Conflict(f"the override of {name} was cleared or ended before caches expired")
    return {name: overrides[name] for name in names}


def _drained_at(drains: Mapping[str, OverrideStatus]) -> float:
    """The time at which all these addresses have expired from caches, in seconds since the epoch.

    Raises Conflict if an address is no longer being drained, or is still in answers.
    """
    for name, override in drains.items():
        if override.state != "drain":
            raise Conflict(f"{name} has been forced {override.state} meanwhile")
        if override.drained_at is None:
            domains = ", ".join(override.still_answered)
            raise Conflict(f"{name} is still answered for {domains}: no other address is available")
    return max(override.drained_at or 0.0 for override in drains.values())


def _title(names: Sequence[str]) -> str:
    return names[0] if len(names) == 1 else f"{len(names)} addresses"


def _render(drains: Mapping[str, OverrideStatus], now: float) -> Output:
    for name, override in drains.items():
        if override.drained_at is None:
            domains = ", ".join(override.still_answered)
            yield Text(
                f"{name} is being drained, but still answered for {domains}: nothing else is available", "yellow"
            )
    drained = {name: override for name, override in drains.items() if override.drained_at is not None}
    if not drained:
        return
    names = list(drained)
    drained_at = _drained_at(drained)
    verb = "is" if len(names) == 1 else "are"
    expire_phrase = "it expires" if len(names) == 1 else "they expire"
    if drained_at > now:
        cache_state = f"{expire_phrase} from caches in {math.ceil(drained_at - now)} s, at {format_time(drained_at)}"
    else:
        cache_state = "caches have expired"
    yield Text(f"{_title(names)} {verb} no longer in any answer; {cache_state}")
    if expires := drained[names[0]].expires:
        yield Text(f"the drain ends at {format_time(expires)}", "dim")
    else:
        yield Text(f"to end the drain: trunkline override {shell_arguments(*names)} clear", "dim")


def chosen_addresses(client: Client, names: Iterable[str] | None, pools: Iterable[str] | None) -> list[str]:
    """The names of these addresses and of the addresses in these pools, without duplicates.

    Raises NotFound for an unknown pool, or a usage error if the result would be empty.
    """
    addresses = [full_key(client, "address", name) for name in names or ()]
    for pool in pools or ():
        members = client.get("pool", pool).body.get("addresses", ())
        addresses += [member["address"] for member in members]
    if not addresses:
        raise typer.BadParameter("name an address, or a pool with addresses: --pool NAME")
    return list(dict.fromkeys(addresses))


def require_address(client: Client, name: str) -> None:
    """Raises NotFound if there is no such address."""
    try:
        client.get("address", name)
    except NotFound:
        with suppress(NotFound):
            client.get("pool", name)
            remedy = f"write --pool {shell_word(name)} for all of its addresses"
            raise typer.BadParameter(f"{name} is a pool: {remedy}") from None
        raise
