"""Alibaba Cloud DNS: the responses of DescribeDomainRecords, and responses about weights, custom lines and GTM 3.0."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from ipaddress import ip_address, summarize_address_range

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import DEFAULT, canonical, published_codes
from trunkline.providers import alibaba_gtm
from trunkline.providers.by_line import LineRecord, absolute_data, add_line_records
from trunkline.providers.conversion import Conversion, full_name
from trunkline.providers.export import ExportFile, Json, Provider, refused, require_all, responses

FORWARDS = ("REDIRECT_URL", "FORWARD_URL")
"""Record types that are answered with a web server of the provider."""

ALL_PAGES = "export all pages, each with the next --PageNumber, and give all files"


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    records: dict[str, Json] = {}
    weighted: dict[tuple[str, str, str], bool] = {}
    custom_lines: dict[str, str] = {}
    totals: dict[str, int] = defaultdict(int)
    file = files[0]
    gtm = alibaba_gtm.Responses()
    for file, response in responses(files):
        if "DomainRecords" in response:
            page = response["DomainRecords"].get("Record", [])
            records |= {str(record.get("RecordId") or record): record for record in page}
            domain = next((str(record["DomainName"]) for record in page), "")
            totals[domain] = max(totals[domain], int(response.get("TotalCount", 0)))
        elif "SlbSubDomains" in response:
            weighted |= dict(_weighted(response))
        elif "IpSegmentList" in response:
            custom_lines[str(response["Code"])] = _add_custom_line(response, conversion)
        elif not gtm.take(response):
            raise refused(file, "not a response of DescribeDomainRecords", "see trunkline import --help")
    require_all(file, "records", len(records), sum(totals.values()), ALL_PAGES)
    conversion.zones |= {normalize_name(str(record["DomainName"])) for record in records.values()}
    add_line_records(_line_records(records.values(), custom_lines, conversion), conversion, weighted)
    gtm.add_to(conversion, file)


def _weighted(response: Json) -> Iterator[tuple[tuple[str, str, str], bool]]:
    """Whether the weights of a name and type are in use, by line."""
    for subdomain in response["SlbSubDomains"].get("SlbSubDomain", []):
        name = normalize_name(subdomain["SubDomain"])
        type = subdomain.get("Type", "A")
        yield (name, type, DEFAULT), bool(subdomain.get("Open"))
        for line in subdomain.get("LineAlgorithms", {}).get("LineAlgorithm", []):
            yield (name, type, canonical(line["Line"])), bool(line.get("Open"))


def _add_custom_line(response: Json, conversion: Conversion) -> str:
    """Adds a line that the user has defined, and returns its code in trunkline."""
    code = f"line-{response['Code']}".lower().replace(".", "-")
    networks = [
        str(network)
        for segment in response["IpSegmentList"]
        for network in summarize_address_range(ip_address(segment["StartIp"]), ip_address(segment["EndIp"]))
    ]
    conversion.lines[code] = {"name": code, "title": response.get("Name", ""), "networks": networks}
    return code


def _line_records(
    records: Iterable[Json], custom_lines: dict[str, str], conversion: Conversion
) -> Iterator[LineRecord]:
    for record in records:
        zone = str(record["DomainName"])
        type = str(record["Type"])
        name = full_name(str(record["RR"]), zone)
        data = str(record["Value"])
        exported_line = str(record.get("Line") or DEFAULT)
        line = custom_lines.get(exported_line, canonical(exported_line))
        if str(record.get("Status", "ENABLE")).upper() != "ENABLE":
            conversion.note(name, f"{type} {data} is switched off at the provider: left out")
        elif type in FORWARDS:
            conversion.note(name, f"is forwarded to {data}, which has no equivalent: a web server has to redirect")
        elif line not in published_codes() and line not in custom_lines.values():
            conversion.note(name, f"{type} {data} is on the unknown line {line}: export it with DescribeCustomLine")
        else:
            data = absolute_data(type, data, record.get("Priority"))
            yield LineRecord(name, type, data, line, record.get("TTL"), record.get("Weight"))


PROVIDER = Provider(
    "alidns",
    "Alibaba Cloud DNS and GTM 3.0",
    "aliyun alidns DescribeDomainRecords --DomainName example.com --PageSize 500 > records.json",
    _read,
)
