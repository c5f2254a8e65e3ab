"""Alibaba Cloud DNS: the responses of DescribeDomainRecords, with those about weights, custom lines and GTM 3.0."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from trunkline.documents.dns_name import normalize_name
from trunkline.lines.catalogue import canonical, published_codes
from trunkline.providers import alibaba_gtm
from trunkline.providers.by_line import LineRecord, absolute_data, add_line_records
from trunkline.providers.conversion import DEFAULT, Conversion, full_name
from trunkline.providers.export import ExportFile, Json, Provider, refused, require_all, responses

FORWARDS = ("REDIRECT_URL", "FORWARD_URL")
"""Record types that are answered with a web server of the provider."""

ALL_PAGES = "export all pages, each with the next --PageNumber, and give all files"


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    records: dict[str, Json] = {}
    weighted: dict[tuple[str, str, str], bool] = {}
    custom: dict[str, str] = {}
    totals: dict[str, int] = defaultdict(int)
    last = files[0]
    gtm = alibaba_gtm.Responses()
    for last, one in responses(files):
        if "DomainRecords" in one:
            found = one["DomainRecords"].get("Record", [])
            records |= {str(record.get("RecordId") or record): record for record in found}
            domain = next((str(record["DomainName"]) for record in found), "")
            totals[domain] = max(totals[domain], int(one.get("TotalCount", 0)))
        elif "SlbSubDomains" in one:
            weighted |= dict(_weighted(one))
        elif "IpSegmentList" in one:
            custom[str(one["Code"])] = _add_custom_line(one, conversion)
        elif not gtm.take(one):
            raise refused(last, "not a response of DescribeDomainRecords", "see trunkline import --help")
    require_all(last, "records", len(records), sum(totals.values()), ALL_PAGES)
    conversion.zones |= {normalize_name(str(one["DomainName"])) for one in records.values()}
    add_line_records(_line_records(records.values(), custom, conversion), conversion, weighted)
    gtm.add_to(conversion, last)


def _weighted(response: Json) -> Iterator[tuple[tuple[str, str, str], bool]]:
    """Whether the weights of a name and type are in use, by line."""
    for one in response["SlbSubDomains"].get("SlbSubDomain", []):
        name = normalize_name(one["SubDomain"])
        type = one.get("Type", "A")
        yield (name, type, DEFAULT), bool(one.get("Open"))
        for line in one.get("LineAlgorithms", {}).get("LineAlgorithm", []):
            yield (name, type, canonical(line["Line"])), bool(line.get("Open"))


def _add_custom_line(response: Json, conversion: Conversion) -> str:
    """The code here for a line that the user has defined."""
    from ipaddress import ip_address, summarize_address_range

    code = f"line-{response['Code']}".lower().replace(".", "-")
    networks = [
        str(network)
        for one in response["IpSegmentList"]
        for network in summarize_address_range(ip_address(one["StartIp"]), ip_address(one["EndIp"]))
    ]
    conversion.documents["lines"][code] = {"name": code, "title": response.get("Name", ""), "networks": networks}
    return code


def _line_records(records: Iterable[Json], custom: dict[str, str], conversion: Conversion) -> Iterator[LineRecord]:
    for one in records:
        zone = str(one["DomainName"])
        type = str(one["Type"])
        name = full_name(str(one["RR"]), zone)
        data = str(one["Value"])
        line = custom.get(str(one.get("Line")), canonical(str(one.get("Line") or DEFAULT)))
        if str(one.get("Status", "ENABLE")).upper() != "ENABLE":
            conversion.decide(name, f"{type} {data} is switched off at the provider: left out")
        elif type in FORWARDS:
            conversion.decide(name, f"is forwarded to {data}, which has no equivalent: a web server has to redirect")
        elif line not in published_codes() and line not in custom.values():
            conversion.decide(name, f"{type} {data} is on the unknown line {line}: export it with DescribeCustomLine")
        else:
            data = absolute_data(type, data, one.get("Priority"))
            yield LineRecord(name, type, data, line, one.get("TTL"), one.get("Weight"))


PROVIDER = Provider(
    "alidns",
    "Alibaba Cloud DNS and GTM 3.0",
    "aliyun alidns DescribeDomainRecords --DomainName example.com --PageSize 500 > records.json",
    _read,
)
