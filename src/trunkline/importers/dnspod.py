"""Tencent Cloud DNSPod: the responses about records, custom lines and groups of lines, and the console's tables."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from trunkline.importers.by_line.console import table_entries, zone_of_file
from trunkline.importers.by_line.custom_lines import CustomLine, networks_of, note_unused
from trunkline.importers.by_line.line_names import built_in_line
from trunkline.importers.by_line.pages import Pages
from trunkline.importers.by_line.reader import RecordReader, ZoneEntry
from trunkline.importers.by_line.sheets import is_table
from trunkline.importers.by_line.steering import LineRecord
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, Json, Provider, refused, responses
from trunkline.importers.settings import ANY_VALUE, Settings, Unusable
from trunkline.lines.catalogue import AREAS, DEFAULT, Category, catalogue

EXPORT = "tccli dnspod DescribeRecordList --Domain example.com --Limit 3000 > records.json"
ALL_PAGES = "export the others with --Offset, and give all files"

DEFAULT_LINE_ID = "0"

ORDER_OF_LINES = (
    *("one search engine", "search", "cloud in a region", "carrier in a province", "province", "carrier in an area"),
    *("area", "cloud", "carrier", "internal", "country", "continent", "oversea", DEFAULT),
)
"""The kinds of built-in lines, in the order of DNSPod's manual (线路优先级规则)."""

SYSTEM_GROUPS = dict.fromkeys(("港澳台", "港澳台地区", "Hong Kong/Macao/Taiwan (China)"), ("香港", "澳门", "台湾"))
"""The groups of lines that every zone at DNSPod has, and that correspond to several lines in trunkline."""

NO_EFFECT = dict.fromkeys(
    (
        *("RequestId", "RecordId", "LineId", "Id", "DomainId", "Remark", "CreatedOn", "UpdatedOn", "DefaultNS"),
        *("SubdomainCount", "ListCount", "NowTotal", "AvailableCount", "UseCount", "MaxCount"),
    ),
    ANY_VALUE,
)


@dataclass(slots=True)
class _Zone:
    """What the responses say about one zone. `groups` has the line names and the settings of each group."""

    records: Pages = field(default_factory=lambda: Pages("records", ("RecordId",), ALL_PAGES))
    group_pages: Pages = field(default_factory=lambda: Pages("groups of lines", ("Id",), ALL_PAGES))
    custom_lines: dict[str, CustomLine] = field(default_factory=dict)
    groups: dict[str, tuple[tuple[str, ...], Settings]] = field(default_factory=dict)

    def find_line(self, line_name: str, conversion: Conversion) -> str | None:
        """The code for a custom or built-in line."""
        custom_line = self.custom_lines.get(line_name)
        return custom_line.add_to(conversion) if custom_line else built_in_line(line_name)


class _Reader(RecordReader):
    source = "dnspod"
    host_field = "Name"
    priority_field = "MX"
    line_command = "DescribeDomainCustomLineList or DescribeLineGroupList"

    def __init__(self, conversion: Conversion) -> None:
        super().__init__(conversion)
        self._zones: dict[str, _Zone] = {}

    def take(self, file: ExportFile, zone_name: str, response: Json) -> None:
        """Keeps the records, groups of lines or custom lines in a response."""
        zone = self._zones.setdefault(zone_name, _Zone())
        settings = self.conversion.settings(response, file.name)
        if "RecordList" in response:
            total = settings.child("RecordCountInfo").number("TotalCount", 0)
            zone.records.add(file, settings.objects("RecordList"), total)
        elif "LineGroups" in response:
            groups = settings.objects("LineGroups")
            total = settings.child("Info").number("Total", 0)
            zone.group_pages.add(file, groups, total)
        elif "LineGroupList" in response:
            settings.skip("LineList")  # the lines that the zone may use
            for entry in settings.objects("LineGroupList"):
                self._take_group(zone, entry, "LineList")
        else:
            for entry in settings.objects("LineList"):
                self._take_custom_line(zone, entry)

    def entries(self) -> Iterator[ZoneEntry]:
        """The records of all responses. Refuses lists with missing pages."""
        for zone_name, zone in self._zones.items():
            for entry in zone.group_pages.complete():
                self._take_group(zone, entry, "Lines")
            yield from (ZoneEntry(zone_name, entry) for entry in zone.records.complete())

    def convert(self, entries: Sequence[ZoneEntry]) -> None:
        """Adds the records, with the custom lines that they use."""
        super().convert(entries)
        custom_lines = [line for zone in self._zones.values() for line in zone.custom_lines.values()]
        note_unused(custom_lines, self.conversion)

    def read_record(self, name: str, entry: ZoneEntry) -> LineRecord | None:
        """Reads a record, and lists its D-Monitor check, if it has one.

        The check is listed even for a disabled record: D-Monitor may have disabled the record or replaced its value.
        """
        if status := entry.settings.text("MonitorStatus", ""):
            difference = f"is checked by D-Monitor (now {status}), whose checks and spare servers are not in the export"
            self.conversion.differs(name, difference, "make it an access domain with a monitor, or it never fails over")
        line_id = entry.settings.text("LineId", DEFAULT_LINE_ID)
        if line_id != DEFAULT_LINE_ID and not entry.settings.text("Line", ""):
            raise Unusable(f"it has the LineId {line_id}, but no Line", "export the records with all their fields")
        return super().read_record(name, entry)

    def find_lines(self, name: str, zone: str, line_name: str) -> tuple[str, ...]:
        """The codes for a line, or for the members of a group of lines."""
        definitions = self._zones.setdefault(zone, _Zone())
        members: Sequence[str] = SYSTEM_GROUPS.get(line_name, ())
        if line_name in definitions.groups:
            members, entry = definitions.groups[line_name]
            entry.use()
        elif code := definitions.find_line(line_name, self.conversion):
            return (code,)
        codes = set()
        for member in members:
            if code := definitions.find_line(member, self.conversion):
                codes.add(code)
            else:
                self.list_unknown_line(name, member)
        return tuple(sorted(codes))

    def rank(self, line: str) -> int:
        """The line's rank in DNSPod's order. Unlike in trunkline, a province or area comes before a whole carrier."""
        return ORDER_OF_LINES.index(_kind_of_line(line))

    def uses_weights(self, records: Sequence[LineRecord]) -> bool:
        """Weights are in use if any weight is above 0, even if all weights are equal."""
        is_weighted = any(record.weight for record in records)
        record = records[0]
        if len(records) > 1 and record.weight is None and record.weight_switch is None:
            difference = f"the table has no column for weights: its {record.type} records on {record.lines[0]} get none"
            self.conversion.differs(record.name, difference, "if they have some, import DescribeRecordList")
        if is_weighted and any(record.weight is None for record in records):
            difference = f"only some of its {record.type} records on {record.lines[0]} have a weight: the others get 1"
            self.conversion.differs(record.name, difference, "set their weights in the pool")
        return is_weighted

    def _take_custom_line(self, zone: _Zone, entry: Settings) -> None:
        with self.conversion.reading_object(entry.label):
            name = entry.text("Name")
            entry.label = f"the line {name}"
            ranges = filter(None, re.split(r"\s*[;,\n]\s*", entry.text("Area")))
            zone.custom_lines[name] = CustomLine(name, networks_of(ranges), entry)

    def _take_group(self, zone: _Zone, entry: Settings, lines_field: str) -> None:
        with self.conversion.reading_object(entry.label):
            name = entry.text("Name")
            entry.label = f"the group of lines {name}"
            members = entry.texts(lines_field)
            # DNSPod exports an area as a group of provinces. It stays a built-in line, because it has its own rank.
            is_built_in = entry.text("Type", "user") == "system" and built_in_line(name)
            if not is_built_in:
                zone.groups[name] = (members, entry)


def _kind_of_line(code: str) -> str:
    """The entry of ORDER_OF_LINES for a built-in line."""
    if code in ORDER_OF_LINES:
        return code
    line = catalogue()[code]
    is_area = code.rpartition("_")[2] in AREAS
    if line.category is Category.SEARCH:
        return "one search engine"
    if line.category is Category.CLOUD:
        return "cloud" if line.parent == DEFAULT else "cloud in a region"
    if line.category is Category.ISP and line.parent == DEFAULT:
        return "carrier"
    if line.category is Category.ISP:
        return "carrier in an area" if is_area else "carrier in a province"
    if code.startswith("cn_"):
        return "area" if is_area else "province"
    return "continent" if line.parent == "oversea" else "country"


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    named_zones = sorted(conversion.zones)
    reader = _Reader(conversion)
    entries: list[ZoneEntry] = []
    for file in files:
        if is_table(file):
            entries += table_entries(file, reader, named_zones)
            continue
        for _, response in responses([file]):
            _refuse_other_response(file, response)
            with conversion.reading_object(file.name):
                reader.take(file, zone_of_file(file, named_zones), response)
    entries += reader.entries()
    if not entries:
        raise refused(files[0], "the export has no records", f"add the output of {EXPORT}")
    reader.convert(entries)


def _refuse_other_response(file: ExportFile, response: Json) -> None:
    if "DomainRecords" in response:
        raise refused(file, "it is a response of Alibaba Cloud DNS", "use trunkline import alidns")
    if not any(key in response for key in ("RecordList", "LineGroups", "LineGroupList", "LineList")):
        raise refused(file, "not a response of DescribeRecordList", f"export the records with {EXPORT}")


PROVIDER = Provider("dnspod", "Tencent Cloud DNSPod", EXPORT, _read, no_effect=NO_EFFECT)
