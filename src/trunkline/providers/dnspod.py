"""Tencent Cloud DNSPod: the responses of DescribeRecordList."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from trunkline.documents.line_names import code_of_line
from trunkline.lines.catalogue import DEFAULT, catalogue, published_codes
from trunkline.providers.by_line import LineRecord, absolute_data, add_line_records
from trunkline.providers.conversion import Conversion, full_name
from trunkline.providers.export import ExportFile, Json, Provider, refused, require_all, responses

FORWARDS = ("显性URL", "隐性URL")

LINE_CODES = {
    "默认": DEFAULT,
    "境内": "internal",
    "国内": "internal",
    "国外": "oversea",
    "海外": "oversea",
    "教育网": "edu",
    "科技网": "cstnet",
    "广电网": "btvn",
    "鹏博士": "drpeng",
    "铁通": "mobile",
    "必应": "biying",
    "default": DEFAULT,
}
"""The codes for line names of DNSPod that differ from trunkline's. China Tietong (铁通) belongs to China Mobile."""


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    if len(conversion.zones) != 1:
        raise refused(files[0], "the responses do not say which zone it is", "name it: --zone example.com")
    (zone,) = conversion.zones
    records: dict[str, Json] = {}
    file = files[0]
    total = 0
    for file, response in responses(files):
        if "RecordList" not in response:
            raise refused(file, "not a response of DescribeRecordList", "see trunkline import --help")
        records |= {str(record.get("RecordId") or record): record for record in response["RecordList"]}
        total = max(total, (response.get("RecordCountInfo") or {}).get("TotalCount", 0))
    require_all(file, "records", len(records), total, "export the others with --Offset, and give all files")
    add_line_records(_line_records(records.values(), zone, conversion), conversion)


def _line_records(records: Iterable[Json], zone: str, conversion: Conversion) -> Iterator[LineRecord]:
    for record in records:
        name = full_name(str(record["Name"]), zone)
        type = str(record["Type"])
        data = str(record["Value"])
        line_name = str(record.get("Line") or DEFAULT)
        line = line_of(line_name)
        if str(record.get("Status", "ENABLE")).upper() != "ENABLE":
            conversion.note(name, f"{type} {data} is switched off at the provider: left out")
        elif type in FORWARDS:
            conversion.note(name, f"is forwarded to {data}, which has no equivalent: a web server has to redirect")
        elif line not in published_codes():
            remedy = "define it by its networks, see docs/lines.md"
            conversion.note(name, f"{type} {data} is on the line {line_name}, which trunkline does not know: {remedy}")
        else:
            data = absolute_data(type, data, record.get("MX"))
            yield LineRecord(name, type, data, line, record.get("TTL"), record.get("Weight"))


def line_of(name: str) -> str:
    """The code for a line's Chinese name. Provinces come before or after the carrier: 广东电信, 电信广东, 电信_广东."""
    plain = re.sub(r"[\s_\-省市]", "", name)
    return LINE_CODES.get(name) or LINE_CODES.get(plain) or _regional_lines().get(plain) or code_of_line(plain)


@cache
def _regional_lines() -> dict[str, str]:
    """The codes of the lines of carriers in provinces and areas, by their short Chinese names in both orders."""
    codes: dict[str, str] = {}
    for line in catalogue().values():
        if not line.code.startswith("cn_"):
            continue
        carrier = catalogue().get(line.code.split("_")[1])
        if carrier and line.zh.startswith(carrier.zh):
            carrier_name = carrier.zh.removeprefix("中国")
            region_name = line.zh.removeprefix(carrier.zh)
            codes[f"{region_name}{carrier_name}"] = line.code
            codes[f"{carrier_name}{region_name}"] = line.code
    return codes


PROVIDER = Provider(
    "dnspod",
    "Tencent Cloud DNSPod",
    "tccli dnspod DescribeRecordList --Domain example.com --Limit 3000 > records.json",
    _read,
)
