"""Finds the address of a typical client for a line."""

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


def client_on(code: str, lines_by_client: Mapping[str, tuple[str, ...]]) -> str | None:
    """The client for which the line `code` has the highest precedence; None if no client is on that line.

    `lines_by_client` has the lines of each client, in order of precedence.
    """
    matching = [client for client, lines in lines_by_client.items() if code in lines]
    return min(matching, key=lambda client: lines_by_client[client].index(code), default=None)


def any_client_on(code: str, table: LineTable) -> str | None:
    """Searches the whole table for an address on the line. Returns None if the line has no addresses.

    This also works for lines without a representative, such as lines with only IPv6 clients.
    """
    # A class is a list of lines that some clients share. Each range of addresses has the number of its class.
    matching_class_numbers = {number for number, lines in enumerate(table.classes) if code in lines}
    if not matching_class_numbers:
        return None  # saves searching a million ranges
    for ranges in table.client_classes.halves:  # the IPv4 ranges, then the IPv6 ranges
        for position, class_number in enumerate(ranges.classes):
            if class_number in matching_class_numbers:
                return str(to_address(ranges.bits, ranges.first(position)))
    return None
