"""Finds the address of a typical client for a line."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from trunkline.lines.catalogue import canonical
from trunkline.lines.networks import to_address
from trunkline.lines.table import LineTable


def clients_on(lines: Iterable[str], table: LineTable, representatives: Iterable[str]) -> dict[str, str]:
    """A client for each line, if possible one of the table's `representatives`. Lines without clients are left out."""
    lines_of_client = {client: table.find(client).lines for client in representatives}
    clients = {}
    for line in lines:
        code = canonical(line)
        client = client_on(code, lines_of_client) or any_client_on(code, table)
        if client:
            clients[line] = client
    return clients


def client_on(code: str, clients: Mapping[str, tuple[str, ...]]) -> str | None:
    """The client that fits the line best, which has the line earliest in its list; None if no client is on the line.

    `clients` has the lines of each client, the best first.
    """
    matching = [client for client, lines in clients.items() if code in lines]
    return min(matching, key=lambda client: clients[client].index(code), default=None)


def any_client_on(code: str, table: LineTable) -> str | None:
    """Any address on the line, or None. This finds lines that are no client's best line, or have only IPv6 clients."""
    classes = {number for number, lines in enumerate(table.classes) if code in lines}
    if not classes:
        return None  # saves searching a million ranges
    for ranges in table.client_classes.halves:
        for position, client_class in enumerate(ranges.classes):
            if client_class in classes:
                return str(to_address(ranges.bits, ranges.first(position)))
    return None
