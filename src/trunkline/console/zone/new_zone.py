"""The first records of a new zone. The forms "New zone" and "New access domain" both ask for these records."""

from collections.abc import Sequence

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import Fields, field_error
from trunkline.documents.reading.read import read_document
from trunkline.documents.values.words import plain_punctuation
from trunkline.documents.zones.targets import nameserver_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.scenarios.way_in import address_type

SERVER_FIELD = "records.0"
ADDRESS_FIELD = "records"
"""All other records of a new zone are addresses."""


class NameServerInputs:
    """The inputs for the name servers of a new zone, and for their addresses."""

    def __init__(self, t: Translator, fields: Fields) -> None:
        self._t = t
        hint = t("One for each node, separated by commas. A name without a final dot is in this zone.")
        self.server = fields.text(SERVER_FIELD, t("Name servers"), value="ns1", hint=hint)
        hint = t("Needed for name servers in this zone: the public IP address of each node, in order")
        self.address = fields.text(ADDRESS_FIELD, t("Name server addresses"), hint=hint)

    def suggest(self, addresses: Sequence[str]) -> None:
        """Fills in a name server for each node, and the nodes' addresses unless one of them is empty."""
        if addresses:
            self.server.set_value(", ".join(f"ns{number}" for number, _ in enumerate(addresses, start=1)))
        if all(addresses):
            self.address.set_value(", ".join(addresses))

    def zone(self, name: str) -> Zone:
        """The new zone. Raises DocumentError."""
        servers = _words(self.server.value)
        addresses = _words(self.address.value)
        if not servers:
            raise field_error(SERVER_FIELD, self._t("Enter a domain name."))
        if len(servers) == 1:
            return first_zone(name.strip(), servers, [(servers[0], address) for address in addresses])
        if addresses and len(addresses) != len(servers):
            raise field_error(ADDRESS_FIELD, self._t("Enter one address for each name server."))
        return first_zone(name.strip(), servers, list(zip(servers, addresses, strict=False)))


def _words(text: str) -> list[str]:
    return plain_punctuation(text).replace(",", " ").split()


def first_zone(name: str, servers: Sequence[str], glue: Sequence[tuple[str, str]]) -> Zone:
    """A zone with only its name servers. `glue` has a name server and an address in each pair.

    Raises DocumentError if the zone is invalid, or if a name server is inside the zone and has no address.
    """
    addresses: dict[tuple[str, str], list[str]] = {}
    for server, address in glue:
        addresses.setdefault((server, address_type(address)), []).append(address)
    records: list[Json] = [{"name": "@", "type": "NS", "data": list(servers)}]
    records += [{"name": server, "type": type_, "data": data} for (server, type_), data in addresses.items()]
    zone = read_document(Zone, {"name": name, "records": records}, locate=lambda path: "")
    if glue:  # if an address is wrong, the node reports that
        return zone
    if zone.contents.problems:  # the node will refuse these records and say why
        return zone
    if any(nameserver_problems(zone.contents)):
        raise DocumentError(
            [Problem("", ADDRESS_FIELD, Reason("enter_node_address" if len(servers) == 1 else "enter_node_addresses"))]
        )
    return zone
