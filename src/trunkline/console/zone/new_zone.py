"""The first records of a new zone. The forms "New zone" and "New access domain" both ask for these records."""

from __future__ import annotations

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import Fields
from trunkline.documents.reading.read import read_document
from trunkline.documents.zones.targets import nameserver_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem

SERVER_FIELD = "records.0"
ADDRESS_FIELD = "records.1"


class NameServerInputs:
    """The inputs for the name server of a new zone, and for its address."""

    def __init__(self, t: Translator, fields: Fields) -> None:
        hint = t("A name without a final dot is in this zone.")
        self.server = fields.text(SERVER_FIELD, t("Name server"), value="ns1", hint=hint)
        hint = t("The public IP address of this node, such as 192.0.2.53")
        self.address = fields.text(ADDRESS_FIELD, t("Name server address"), hint=hint)

    def zone(self, name: str) -> Zone:
        """The new zone. Raises DocumentError."""
        return first_zone(name.strip(), self.server.value.strip(), self.address.value.strip())


def first_zone(name: str, server: str, address: str) -> Zone:
    """A zone with one name server.

    Raises DocumentError if the zone is invalid, or if the name server is inside the zone and has no address.
    """
    records: list[Json] = [{"name": "@", "type": "NS", "data": [server]}]
    if address:
        records.append({"name": server, "type": "AAAA" if ":" in address else "A", "data": [address]})
    zone = read_document(Zone, {"name": name, "records": records}, locate=lambda path: "")
    if address:  # if the address is wrong, the node reports that
        return zone
    if zone.contents.problems:  # the node will refuse these records and say why
        return zone
    if problems := [Problem("", ADDRESS_FIELD, problem.reason) for problem in nameserver_problems(zone.contents)]:
        raise DocumentError(problems)
    return zone
