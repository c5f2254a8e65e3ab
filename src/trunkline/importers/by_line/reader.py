"""Reads single records, whose fields are nearly the same at both providers."""

from abc import ABC, abstractmethod
from collections import defaultdict
from collections.abc import Iterable, Sequence
from ipaddress import IPv4Address, IPv6Address
from typing import ClassVar, NamedTuple

from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.importers.by_line.record_data import TYPES_WITH_PRIORITY, record_data
from trunkline.importers.by_line.steering import HOST_TYPES, LineRecord, convert_name
from trunkline.importers.conversion import Conversion, full_name
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.catalogue import DEFAULT

FORWARDING = ("URL", "FORWARD", "REDIRECT")
"""Words in the record types that lead to a web server of the provider, such as REDIRECT_URL and 显性URL."""

ENABLED = ("enable", "enabled", "normal", "active", "启用", "正常", "已启用")
DISABLED = ("disable", "disabled", "pause", "paused", "suspended", "暂停", "已暂停", "停用", "禁用")


class ZoneEntry(NamedTuple):
    """A record in the export, and its zone. `may_lack_weight` is True if it is from a table that omits weights."""

    zone: str
    settings: Settings
    may_lack_weight: bool = False


class RecordReader(ABC):
    """Converts records. A subclass has the fields, the lines and the rules of one provider."""

    source: ClassVar[str]
    host_field: ClassVar[str]
    priority_field: ClassVar[str]
    line_command: ClassVar[str]
    """The provider's command that exports the lines that a customer has defined."""

    def __init__(self, conversion: Conversion) -> None:
        self.conversion = conversion

    @abstractmethod
    def find_lines(self, name: str, zone: str, line_name: str) -> tuple[str, ...]:
        """The codes for the line of a record of `name`; empty if the line is unknown."""

    @abstractmethod
    def rank(self, line: str) -> int:
        """The rank of a built-in line at the provider. If a client is on several lines, the lowest rank wins."""

    @abstractmethod
    def uses_weights(self, records: Sequence[LineRecord]) -> bool:
        """Whether an answer has one record drawn by weight instead of all. The `records` share a type and a line."""

    def convert(self, entries: Sequence[ZoneEntry]) -> None:
        """Adds the records. A record that cannot be converted is listed, and all others are still added."""
        self.conversion.zones.update(entry.zone for entry in entries)
        for name, entries_of_name in self._by_name(entries).items():
            records = []
            for entry in entries_of_name:
                with self.conversion.reading(name, "one record"):
                    if record := self.read_record(name, entry):
                        records.append(record)
            convert_name(name, records, self, self.conversion)

    def read_record(self, name: str, entry: ZoneEntry) -> LineRecord | None:
        """The record; None if it is left out because it is disabled, forwards to a URL or is on an unknown line."""
        settings = entry.settings
        type = settings.text("Type").strip().upper()
        value = settings.text("Value")
        line_name = settings.text("Line", "") or DEFAULT
        ttl = settings.number("TTL", None)
        weight = settings.number("Weight", None)
        priority = settings.number(self.priority_field, None) if type in TYPES_WITH_PRIORITY else None
        settings.skip(self.priority_field)  # for other types, this field is 0 or repeats a part of the value
        if not _is_enabled(settings):
            self.conversion.note(name, f"{type} {value} is switched off at the provider: left out")
            return None
        if any(word in type for word in FORWARDING):
            self.conversion.saw(name, "A")
            difference = f"is forwarded to {value}, which has no equivalent"
            self.conversion.differs(name, difference, "let a web server redirect it")
            return None
        if weight is not None and weight < 0:
            raise Unusable(f"its weight is {weight}")
        data = _normalized(type, record_data(type, value, priority))
        lines = self.find_lines(name, entry.zone, line_name)
        if not lines:
            self.conversion.saw(name, type)
            self.list_unknown_line(name, line_name)
            return None
        for line in lines:
            self.conversion.saw(name, type, line)
        is_known_unweighted = weight is None and not entry.may_lack_weight
        weight_switch = False if is_known_unweighted else None
        return LineRecord(name, type, data, lines, ttl, weight, weight_switch)

    def list_unknown_line(self, name: str, line_name: str) -> None:
        """Lists a line whose records are left out."""
        self.conversion.differs(
            name,
            f"has records on the line {line_name}, which trunkline does not know: its clients get those of other lines",
            f"if you defined it, add the response of {self.line_command}, or else define it by its networks",
        )

    def _by_name(self, entries: Iterable[ZoneEntry]) -> dict[str, list[ZoneEntry]]:
        """The records by their names, sorted so that the order of the pages does not matter."""
        by_name: dict[str, list[ZoneEntry]] = defaultdict(list)
        for entry in entries:
            with self.conversion.reading_object(entry.settings.label):
                host = entry.settings.text(self.host_field).strip()
                name = full_name(host, entry.zone)
                by_name[name].append(entry)
        parents_first = sorted(by_name, key=lambda name: name.split(".")[::-1])
        return {name: by_name[name] for name in parents_first}


def _is_enabled(settings: Settings) -> bool:
    status = settings.text("Status", ENABLED[0])
    if status.casefold() not in (*ENABLED, *DISABLED):
        raise Unusable(f"its status {status!r} is neither enabled nor disabled")
    return status.casefold() in ENABLED


def _normalized(type: str, data: str) -> str:
    """The data in one spelling, for the types that can be steered. Raises ValueError if it does not fit the type."""
    if type == "A":
        return str(IPv4Address(data))
    if type == "AAAA":
        return str(IPv6Address(data))
    if type not in HOST_TYPES:
        return data
    host = normalize_name(data)
    if endpoint_type(host) != "domain":
        raise Unusable(f"{type} {data} has an IP address instead of a name")
    return host
