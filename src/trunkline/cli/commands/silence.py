"""The commands silence and unsilence: stop and resume the alerts about a known failure."""

from typing import Annotated

import typer

from trunkline.cli.addresses import Addresses, OverrideReason, Pools, select_addresses
from trunkline.cli.change_output import print_change, print_warnings
from trunkline.cli.options import DURATION_EXAMPLES, Reason, read_duration
from trunkline.cli.output import format_time
from trunkline.cli.session import Session
lazy from trunkline.documents.reading.read import read_document
lazy from trunkline.documents.silence import Silence


def silence(
    session: Session,
    addresses: Addresses = None,
    *,
    reason: OverrideReason,
    duration: Annotated[str, typer.Option("--for", help=f"End after {DURATION_EXAMPLES}.")],
    pools: Pools = None,
) -> None:
    """Stop the alerts about a known failure of addresses for a time. Answers do not change.

    An outage, or a failing server that is in answers, still causes an alert. So does a failure that outlasts the
    silence. `trunkline unsilence` ends it early.

    For example: trunkline silence server-mobile --reason 'the carrier is on it' --for 4h
    """
    client = session.client
    seconds = read_duration(duration)
    selection = select_addresses(client, addresses, pools)
    names = selection.names
    expires = client.node_time() + seconds
    fields = {"reason": reason, "expires": expires}
    silences = [read_document(Silence, {"name": name, **fields}, lambda path: Silence.kind) for name in names]
    result = client.apply(silences, why=reason)
    print_warnings(result)
    replaced = selection.grouped((change.key, None) for change in result.documents if change.what == "changed")
    lines = [
        f"no alerts about {selection.title(names)} until {format_time(expires)}, except critical ones",
        *(f"this replaces the earlier silence of {title}" for title, _ in replaced),
        selection.hint("to end the silence", "trunkline unsilence"),
    ]
    session.print(result, lines)


def unsilence(session: Session, addresses: Addresses = None, *, pools: Pools = None, reason: Reason = "") -> None:
    """End the silence of addresses. An address that still fails causes an alert.

    For example: trunkline unsilence server-mobile
    """
    names = select_addresses(session.client, addresses, pools, must_exist=False).names
    result = session.client.unsilence(names, why=reason)
    print_change(session, result, wait=False)
