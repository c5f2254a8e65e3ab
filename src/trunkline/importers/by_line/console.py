"""Reads the Chinese or English tables that the providers' consoles export. Each row becomes a record as in the API."""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from pathlib import PurePath
from typing import NamedTuple

from trunkline.documents.values.dns_name import normalize_hosted_name, unicode_name
from trunkline.importers.by_line.reader import RecordReader, ZoneEntry
from trunkline.importers.by_line.sheets import MIN_COLUMNS, Sheet, read_sheets
from trunkline.importers.export import ExportFile, refused
from trunkline.importers.settings import Unusable

HEADINGS = {
    "DomainName": ("域名", "主域名", "Domain", "Domain Name"),
    "Host": ("主机记录", "主机", "Host", "Hostname", "Host Record", "RR"),
    "Type": ("记录类型", "类型", "Type", "Record Type"),
    "Line": ("线路", "Line"),
    "Value": ("记录值", "Value", "Record Value"),
    "Priority": ("MX优先级", "优先级", "MX", "MX Priority", "Priority"),
    "TTL": ("TTL", "TTL值", "TTL Value", "TTL Period"),
    "Weight": ("权重", "Weight"),
    "LbaStatus": ("负载策略", "负载均衡策略", "Load Strategy", "Load Balancing Policy"),
    "Status": ("状态", "Status"),
    "Remark": ("备注", "Remark", "Remarks", "Description"),
    "RecordId": ("ID", "记录ID", "Record ID"),
    "UpdatedOn": ("最后操作时间", "最后更新时间", "更新时间", "Last Updated", "Last Operation Time", "Update Time"),
    "CreatedOn": ("创建时间", "Creation Time"),
}
"""By field, the headings of its column. Case, spaces and explanations in brackets do not matter."""

LINE_HEADINGS = {
    "alidns": ("解析线路", "解析请求来源", "ISP Line", "Resolution Line", "DNS Request Source", "Query Source"),
    "dnspod": ("线路类型", "Split Zone"),
}
"""By provider, the headings that only this provider uses for the column Line.

They show which provider a table is from. That matters because the providers rank lines differently.
"""

REQUIRED_FIELDS = frozenset({"Host", "Type", "Value"})
TEXT_FIELDS = ("Host", "Value")
"""The fields in which a dash is content. In all other fields, a dash marks an empty cell."""

WEIGHT_SWITCHES = {"权重": "true", "weight": "true", "轮询": "false", "roundrobin": "false"}
SECONDS_IN = {"秒": 1, "second": 1, "分钟": 60, "minute": 60, "小时": 3600, "hour": 3600, "天": 86_400, "day": 86_400}

MAX_TITLE_LENGTH = 31
"""The titles of sheets are cut to this length."""

_IGNORED_IN_HEADINGS = re.compile(r"\(.*\)|[\s*_-]")
_DURATION = re.compile(rf"([0-9]{{1,9}})\s*({'|'.join(SECONDS_IN)})s?", re.IGNORECASE)
_FORMATTED_NUMBER = re.compile(r"([0-9]+(?:[.,\s][0-9]{3})*)(?:[.,]00?)?")
"""Matches a whole number as spreadsheet programs may show it, such as 86,400 or 600.0."""
_FORMULA_ERROR = r"#(NAME\?|VALUE!|REF!|DIV/0!|NUM!|NULL!|N/A)"
_ROUNDED_NUMBER = r"[0-9]([.,][0-9]+)?E\+[0-9]{2,3}"
_REWRITTEN = {
    "Host": re.compile(rf"{_FORMULA_ERROR}|{_ROUNDED_NUMBER}|'.*"),
    "Value": re.compile(rf"{_FORMULA_ERROR}|{_ROUNDED_NUMBER}"),
}
"""By field, what a spreadsheet program makes of a cell. An apostrophe keeps it from taking @ for a formula."""
_ZONE = re.compile(r"(?:[^\W_]+(?:-+[^\W_]+)*\.)+(?:[^\W\d_]{2,}|xn--[a-z0-9-]+)")
"""Matches a domain name in any script, with at least two labels."""


class _Row(NamedTuple):
    """A row of a table. `label` names it in messages, `fields` has every column, and `cells` omits empty cells."""

    label: str
    fields: Sequence[str]
    cells: dict[str, str]


def table_entries(file: ExportFile, reader: RecordReader, named_zones: Sequence[str]) -> list[ZoneEntry]:
    """The records in all sheets of a file. `named_zones` are the zones from the option --zone."""
    sheets = [sheet for sheet in read_sheets(file) if sheet.rows]
    tables = [sheet for sheet in sheets if any(map(_headings, sheet.rows.values()))]
    if not tables:
        cause = "it is neither JSON, nor a table with the columns 主机记录, 记录类型 and 记录值 (Host, Type and Value)"
        raise refused(file, cause, "export the records as xlsx or CSV; for a zone file use trunkline apply --origin")
    entries = []
    for sheet in sheets:
        place = f"{file.name}, sheet {sheet.title}" if len(sheets) > 1 else file.name
        if sheet not in tables:
            reader.conversion.differs(
                place, "left out, because it has no headings of records", "add them if it has records"
            )
            continue
        # With one sheet and one --zone, the option wins: the title may be left over from another zone's file.
        title = "" if len(tables) == 1 and len(named_zones) == 1 else sheet.title
        for label, fields, row in _rows(file, sheet, place, reader):
            zone = row.pop("DomainName", "") or _zone_in_title(title, named_zones) or zone_of_file(file, named_zones)
            with reader.conversion.reading_object(label):
                zone = normalize_hosted_name(zone)
                settings = reader.conversion.settings(_record(row, reader), label)
                entries.append(ZoneEntry(zone, settings, may_lack_weight="Weight" not in fields))
    return entries


def zone_of_file(file: ExportFile, named_zones: Sequence[str]) -> str:
    """The zone of a file whose content does not name it. If --zone names several, the file's name decides."""
    if len(named_zones) == 1:
        return named_zones[0]
    if not named_zones:
        raise refused(file, "it does not say which zone it is", "name it: --zone example.com")
    file_name = PurePath(file.name).name.lower()
    matches = [zone for zone in named_zones if _begins_with_zone(file_name, zone)]
    if not matches:
        remedy = f"begin its name with the zone, such as {named_zones[0]}.json, or import one zone at a time"
        raise refused(file, "it does not say which of the zones it is", remedy)
    return max(matches, key=len)


def _begins_with_zone(file_name: str, zone: str) -> bool:
    spellings = (zone, unicode_name(zone))
    return any(re.match(rf"{re.escape(spelling)}(?![a-z0-9])", file_name) for spelling in spellings)


def _zone_in_title(title: str, named_zones: Sequence[str]) -> str:
    """The zone that the title of a sheet names; empty if the title is not a domain name."""
    if len(title) < MAX_TITLE_LENGTH:
        return title if _ZONE.fullmatch(title) else ""
    return next((zone for zone in named_zones if zone.startswith(title.lower())), "")


def _rows(file: ExportFile, sheet: Sheet, place: str, reader: RecordReader) -> Iterator[_Row]:
    """The rows with records. Headings may be repeated, as in several exports joined into one."""
    fields: list[str] = []
    for number, cells in sheet.rows.items():
        label = f"{place}, row {number}"
        if headings := _headings(cells):
            _refuse_other_provider(file, headings, reader.source)
            fields = _fields(headings)
        elif fields:
            yield _Row(label, fields, _filled_cells(fields, cells))
        elif sum(cell != "" for cell in cells) >= MIN_COLUMNS:  # a row with fewer cells is a title
            reader.conversion.differs(label, "left out, because it is above the headings", "move a record below them")


def _headings(cells: list[str]) -> list[str]:
    """The headings in a row; empty for other rows. DNSPod's CSV has bars between them, but tabs between values."""
    headings = cells if any(cells[1:]) else cells[0].split("|")
    fields = {_FIELDS.get(_key(heading)) for heading in headings}
    return headings if fields >= REQUIRED_FIELDS else []


def _refuse_other_provider(file: ExportFile, headings: Sequence[str], source: str) -> None:
    for other_source, line_headings in LINE_HEADINGS.items():
        for heading in headings:
            if other_source != source and _key(heading) in map(_key, line_headings):
                remedy = f"use trunkline import {other_source}; if it is from {source}, rename that column to Line"
                raise refused(file, f"its column {heading} shows that it is an export for {other_source}", remedy)


def _fields(headings: Sequence[str]) -> list[str]:
    """The field name for each column.

    A column with an unknown or repeated heading gets a name that no reader asks for. Its cells therefore stay unread,
    and are listed as not converted.
    """
    fields: list[str] = []
    for number, heading in enumerate(headings, start=1):
        field = _FIELDS.get(_key(heading))
        if not field or field in fields:
            field = f"column {number} ({heading})"
        fields.append(field)
    return fields


def _filled_cells(fields: Sequence[str], cells: Sequence[str]) -> dict[str, str]:
    row = {}
    for index, cell in enumerate(cells):
        field = fields[index] if index < len(fields) else f"column {index + 1}"
        content = cell if field in TEXT_FIELDS else cell.strip("-")
        if content:
            row[field] = cell
    return row


def _record(row: dict[str, str], reader: RecordReader) -> dict[str, str]:
    """The cells of a row with the names and values that the provider's API has."""
    if "Host" not in row:
        raise Unusable("it has no host", "write @ for the zone itself")
    for field, rewritten in _REWRITTEN.items():
        if rewritten.fullmatch(row.get(field, "")):
            cause = f"a spreadsheet program has changed its {field.lower()} to {row[field]}"
            raise Unusable(cause, "import the export as it was downloaded, or correct this cell")
    record = dict(row)
    for field in ("TTL", "Weight", "Priority"):
        if number := _FORMATTED_NUMBER.fullmatch(row.get(field, "")):
            record[field] = re.sub("[^0-9]", "", number[1])
    if duration := _DURATION.fullmatch(row.get("TTL", "")):
        amount, unit = duration.groups()
        record["TTL"] = str(int(amount) * SECONDS_IN[unit.lower()])
    if policy := row.get("LbaStatus"):
        record["LbaStatus"] = WEIGHT_SWITCHES.get(_key(policy), policy)
    api_names = {"Host": reader.host_field, "Priority": reader.priority_field}
    return {api_names.get(field, field): value for field, value in record.items()}


def _key(heading: str) -> str:
    return _IGNORED_IN_HEADINGS.sub("", unicodedata.normalize("NFKC", heading)).casefold()


_FIELDS = {_key(heading): field for field, headings in HEADINGS.items() for heading in headings}
_FIELDS |= {_key(heading): "Line" for headings in LINE_HEADINGS.values() for heading in headings}
