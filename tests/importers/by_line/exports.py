"""Small exports of Alibaba Cloud DNS and DNSPod. A record is written as "host|type|value|line", or with more fields."""

import json
from itertools import count

from tests.importers.imported import imported

ZONE = "example.com"
WWW = "www.example.com"
ONE, TWO, THREE = "192.0.2.1", "192.0.2.2", "192.0.2.3"

_record_ids = count(1)


def alibaba_page(*records, zone=ZONE, total=None):
    common = {"DomainName": zone, "TTL": 600, "Status": "ENABLE", "Line": "default"}
    entries = [common | _fields(record, "RR") for record in records]
    return {"TotalCount": total or len(entries), "DomainRecords": {"Record": entries}}


def dnspod_page(*records, total=None):
    common = {"TTL": 600, "Status": "ENABLE", "Line": "默认", "MX": 0, "Weight": None, "MonitorStatus": ""}
    entries = [common | _fields(record, "Name") for record in records]
    return {"RecordCountInfo": {"TotalCount": total or len(entries)}, "RecordList": entries}


PAGES = {"alidns": alibaba_page, "dnspod": dnspod_page}


def from_responses(source, *responses, zones=(ZONE,), monitor=""):
    """The import of one file with these responses."""
    return imported(source, {"export.json": "\n".join(map(json.dumps, responses))}, zones, monitor=monitor)


def from_records(source, *records):
    return from_responses(source, PAGES[source](*records))


def always(*values):
    """The result of `answers` if every answer has these values."""
    return {frozenset(values): 1.0}


def drawn(shares):
    """The result of `answers` if an answer has one value, with these probabilities."""
    return {frozenset([value]): share for value, share in shares.items()}


def listed(result, subject=WWW):
    """All differences of a name as one text."""
    return " ".join(result.differences.get(subject, ()))


def _fields(record, host_field):
    text, other_fields = (record, {}) if isinstance(record, str) else record
    fields = dict(zip((host_field, "Type", "Value", "Line"), text.split("|"), strict=False))
    return {"RecordId": next(_record_ids), **fields, **other_fields}
