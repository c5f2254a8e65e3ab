"""Lines that the provider's customer has defined by ranges of IP addresses."""

from collections.abc import Iterable
from ipaddress import ip_address, ip_network, summarize_address_range
from typing import NamedTuple

from trunkline.importers.conversion import Conversion
from trunkline.importers.settings import Settings, Unusable


class CustomLine(NamedTuple):
    """A line's name and networks, and its object in the export."""

    name: str
    networks: tuple[str, ...]
    entry: Settings

    def add_to(self, conversion: Conversion) -> str:
        """Adds the line for the name that is being read, and returns its code."""
        self.entry.use()
        return conversion.line(self.name, self.networks)


def note_unused(custom_lines: Iterable[CustomLine], conversion: Conversion) -> None:
    """Notes the lines that no record is on. The configuration gets only lines that an access domain uses."""
    used_codes = {seen.line for seen in conversion.seen}
    for line in custom_lines:
        if conversion.line(line.name, line.networks) not in used_codes:
            conversion.note(line.entry.label, "no record in the export uses it: left out")


def networks_of(ranges: Iterable[str]) -> tuple[str, ...]:
    """The prefixes for ranges such as 192.0.2.1-192.0.2.9, single addresses and prefixes."""
    networks: list[str] = []
    for text in ranges:
        first, _, last = text.replace(" ", "").partition("-")
        try:
            prefixes = summarize_address_range(ip_address(first), ip_address(last)) if last else [ip_network(first)]
            networks.extend(map(str, prefixes))
        except TypeError, ValueError:
            raise Unusable(f"{text!r} is not a range of IP addresses") from None
    if not networks:
        raise Unusable("it has no IP addresses")
    return tuple(networks)
