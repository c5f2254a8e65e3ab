"""Alibaba Cloud DNS: the responses about records, weights, custom lines and GTM 3.0, and the console's tables."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.values.dns_name import normalize_hosted_name
from trunkline.importers.alibaba_gtm.convert import convert_gtm
from trunkline.importers.alibaba_gtm.responses import NO_EFFECT as NO_EFFECT_IN_GTM
from trunkline.importers.alibaba_gtm.responses import Responses
from trunkline.importers.by_line.console import table_entries
from trunkline.importers.by_line.custom_lines import CustomLine, networks_of, note_unused
from trunkline.importers.by_line.line_names import built_in_line
from trunkline.importers.by_line.pages import Pages
from trunkline.importers.by_line.reader import RecordReader, ZoneEntry
from trunkline.importers.by_line.sheets import is_table
from trunkline.importers.by_line.steering import LineRecord
from trunkline.importers.conversion import Conversion, zone_of
from trunkline.importers.export import ExportFile, Json, Provider, refused, responses
from trunkline.importers.settings import ANY_VALUE, Settings, Unusable
from trunkline.lines.catalogue import ancestors, catalogue

EXPORT = "aliyun alidns DescribeDomainRecords --DomainName example.com --PageSize 500 > records.json"
ALL_PAGES = "export all pages, each with the next --PageNumber, and give all files"

RANKS_IN_CATEGORY = 10
"""The ranks that each category of lines has. Must exceed the depth of the tree of lines, so that none overlap."""

NO_EFFECT = dict.fromkeys(
    (
        *("RequestId", "PageNumber", "PageSize", "TotalPages", "RecordCount", "RecordId", "Id", "Locked", "Remark"),
        *("CreateTime", "CreateTimestamp", "UpdateTime", "UpdateTimestamp", "CreatedOn", "UpdatedOn"),
    ),
    ANY_VALUE,
)


class _Page(NamedTuple):
    """A response with a part of a list that has `total` entries."""

    file: ExportFile
    entries: list[Settings]
    total: int


class _Switches(NamedTuple):
    """Whether the weights of one name and type are in use. If `by_line` is empty, `is_open` applies to all lines."""

    by_line: dict[str, bool]
    is_open: bool
    entry: Settings


class _Reader(RecordReader):
    source = "alidns"
    host_field = "RR"
    priority_field = "Priority"
    line_command = "DescribeCustomLines"

    def __init__(self, conversion: Conversion) -> None:
        super().__init__(conversion)
        self._records: dict[str, Pages] = defaultdict(lambda: Pages("records", ("RecordId",), ALL_PAGES))
        self._switch_pages: list[_Page] = []
        self._switches: dict[tuple[str, str], _Switches] = {}
        self._zones_with_switches: set[str] = set()
        # The list of custom lines does not name its zone, so its pages are recognized by their total.
        self._line_pages: dict[int, Pages] = defaultdict(lambda: Pages("custom lines", ("Code",), ALL_PAGES))
        self._custom_lines: dict[str, list[CustomLine]] = defaultdict(list)
        """Each custom line is stored under its code and under its name."""

    def take(self, file: ExportFile, settings: Settings, named_zones: Sequence[str]) -> None:
        """Keeps the contents of a response about records, weights or custom lines."""
        if "DomainRecords" in settings:
            entries = settings.child("DomainRecords").objects("Record")
            self._take_records(_Page(file, entries, settings.number("TotalCount", 0)), named_zones)
        elif "SlbSubDomains" in settings:
            entries = settings.child("SlbSubDomains").objects("SlbSubDomain")
            self._switch_pages.append(_Page(file, entries, settings.number("TotalCount", 0)))
        elif "CustomLines" in settings:
            total = settings.number("TotalItems", 0)
            self._line_pages[total].add(file, settings.objects("CustomLines"), total)
        else:
            self._take_custom_line(settings)

    def entries(self) -> Iterator[ZoneEntry]:
        """The records of all responses. Refuses a list with missing pages."""
        for zone, pages in self._records.items():
            yield from (ZoneEntry(zone, entry) for entry in pages.complete())

    def convert(self, entries: Sequence[ZoneEntry]) -> None:
        """Adds the records, with the custom lines and switches of the other responses."""
        for pages in self._line_pages.values():
            for entry in pages.complete():
                self._take_custom_line(entry)
        self._read_switches({entry.zone for entry in entries})
        super().convert(entries)
        note_unused((line for lines in self._custom_lines.values() for line in lines), self.conversion)

    def read_record(self, name: str, entry: ZoneEntry) -> LineRecord | None:
        """The record, with its switch for weights."""
        weight_switch = entry.settings.flag("LbaStatus", None)
        record = super().read_record(name, entry)
        if record is None or weight_switch is None:
            return record
        return replace(record, weight_switch=weight_switch)

    def find_lines(self, name: str, zone: str, line_name: str) -> tuple[str, ...]:
        """trunkline's code for the line of a record.

        `line_name` is the provider's code for the line if the record is from a response, and the provider's name for
        the line if the record is from a table.
        """
        custom_lines = [
            line
            for line in self._custom_lines.get(line_name, ())
            if normalize_hosted_name(line.entry.text("DomainName", zone)) == zone
        ]
        codes = {line.add_to(self.conversion) for line in custom_lines}
        if len(codes) > 1:
            raise Unusable(f"several custom lines are called {line_name}", "import one zone at a time")
        code = codes.pop() if codes else built_in_line(line_name)
        return (code,) if code else ()

    def rank(self, line: str) -> int:
        """Alibaba Cloud ranks lines as trunkline does: by category, and within a category the narrower line first."""
        return catalogue()[line].category * RANKS_IN_CATEGORY - len(ancestors(line))

    def uses_weights(self, records: Sequence[LineRecord]) -> bool:
        """Whether the line's switch for weights is on. Records keep their weights while it is off."""
        switches = {self._switch(record) for record in records}
        known_switches = switches - {None}
        if len(known_switches) == 1:
            return True in known_switches
        record = records[0]
        is_weighted = len({record.weight for record in records}) > 1 or True in known_switches
        # An answer has only one CNAME, so with equal weights the switch changes nothing.
        is_unweighted_cname = record.type == "CNAME" and not is_weighted
        if len(records) > 1 and not is_unweighted_cname:
            assumption = "one of them by weight" if is_weighted else "all of them"
            self.conversion.differs(
                record.name,
                f"the export does not show whether its {record.type} records on {record.lines[0]} are answered by "
                f"weight: clients get {assumption}",
                "import the responses of DescribeDomainRecords and DescribeDNSSLBSubDomains",
            )
        return is_weighted

    def _switch(self, record: LineRecord) -> bool | None:
        """Whether the weight of a record is in use; None if the export does not say."""
        switches = self._switches.get((record.name, record.type))
        if switches:
            switches.entry.use()
        if switches and record.lines[0] in switches.by_line:
            return switches.by_line[record.lines[0]]
        if record.weight_switch is not None:
            return record.weight_switch
        if switches:
            return switches.is_open and not switches.by_line
        are_switches_exported = zone_of(record.name, self.conversion.zones) in self._zones_with_switches
        if are_switches_exported and record.type != "CNAME":
            return False
        return None

    def _take_records(self, page: _Page, named_zones: Sequence[str]) -> None:
        by_zone: dict[str, list[Settings]] = defaultdict(list)
        default_zone = named_zones[0] if len(named_zones) == 1 else ""
        for entry in page.entries:
            with self.conversion.reading_object(entry.label):
                zone = entry.text("DomainName", default_zone)
                if not zone:
                    raise Unusable("it has no DomainName", "name the zone: --zone example.com")
                by_zone[normalize_hosted_name(zone)].append(entry)
        # The total also counts unusable records and records of other zones. They must not be reported as missing.
        for zone, entries in by_zone.items():
            other_count = len(page.entries) - len(entries)
            self._records[zone].add(page.file, entries, page.total - other_count)

    def _take_custom_line(self, entry: Settings) -> None:
        with self.conversion.reading_object(entry.label):
            name = entry.text("Name")
            entry.label = f"the line {name}"
            entry.skip("DomainName")  # it is read when a record uses the line
            keys = {name, entry.text("Code")}
            ranges = [f"{part.text('StartIp')}-{part.text('EndIp')}" for part in entry.children("IpSegmentList")]
            if not ranges:
                return
            for key in keys:
                self._custom_lines[key].append(CustomLine(name, networks_of(ranges), entry))

    def _read_switches(self, zones: set[str]) -> None:
        """Reads the responses of DescribeDNSSLBSubDomains. An empty response does not name its zone."""
        lists: dict[str, Pages] = defaultdict(lambda: Pages("names with weights", ("SubDomain", "Type"), ALL_PAGES))
        for page in self._switch_pages:
            names = [str(entry.peek("SubDomain")).lower() for entry in page.entries]
            zone = zone_of(names[0], zones) if names else ""
            lists[zone].add(page.file, page.entries, page.total)
        empty_count = sum(not page.total and not page.entries for page in self._switch_pages)
        zones_without_list = zones - lists.keys()
        covers_all_zones = len(zones_without_list) <= empty_count
        self._zones_with_switches = zones if covers_all_zones else zones - zones_without_list
        for pages in lists.values():
            for entry in pages.complete():
                with self.conversion.reading_object(entry.label):
                    self._take_switches(entry)

    def _take_switches(self, entry: Settings) -> None:
        name = normalize_hosted_name(entry.text("SubDomain").removeprefix("@."))
        by_line = {}
        for algorithm in entry.child("LineAlgorithms").children("LineAlgorithm"):
            line_name = algorithm.text("Line")
            custom_lines = self._custom_lines.get(line_name)
            code = custom_lines[0].add_to(self.conversion) if custom_lines else built_in_line(line_name)
            by_line[code or line_name] = algorithm.flag("Open")
        self._switches[name, entry.text("Type", "A")] = _Switches(by_line, entry.flag("Open", False), entry)


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    named_zones = sorted(conversion.zones)
    reader = _Reader(conversion)
    gtm = Responses(conversion)
    entries: list[ZoneEntry] = []
    for file in files:
        if is_table(file):
            entries += table_entries(file, reader, named_zones)
            continue
        for _, response in responses([file]):
            settings = conversion.settings(response, file.name)
            with conversion.reading_object(file.name):
                if any(key in settings for key in ("DomainRecords", "SlbSubDomains", "CustomLines", "IpSegmentList")):
                    reader.take(file, settings, named_zones)
                elif not gtm.take(file, settings):
                    _refuse_other_response(file, response)
    entries += reader.entries()
    if not entries and not gtm.instances:
        remedy = f"add the output of {EXPORT}, or for GTM that of ListCloudGtmInstanceConfigs"
        raise refused(files[0], "the export has no records and no access domains", remedy)
    reader.convert(entries)
    convert_gtm(gtm, conversion)


def _refuse_other_response(file: ExportFile, response: Json) -> None:
    if "RecordList" in response:
        raise refused(file, "not a response of DescribeDomainRecords, but of DNSPod", "use trunkline import dnspod")
    raise refused(file, "not a response of DescribeDomainRecords or of GTM 3.0", f"export the records with {EXPORT}")


PROVIDER = Provider("alidns", "Alibaba Cloud DNS and GTM 3.0", EXPORT, _read, no_effect=NO_EFFECT | NO_EFFECT_IN_GTM)
