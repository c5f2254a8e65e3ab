"""Reads the files of an export, whether they have whole responses or only list elements. Refuses missing pages."""

import json
import re
from base64 import b64decode
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import NamedTuple

from trunkline.errors import DocumentError
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, Json, refused, responses
from trunkline.importers.settings import Settings

EXPORT_RECORDS = "aws route53 list-resource-record-sets --hosted-zone-id ID --output json"
EXPORT_CHECKS = "aws route53 list-health-checks --output json"
EXPORT_BLOCKS = "aws route53 list-cidr-blocks --collection-id ID --output json"

RECORD_SETS = "ResourceRecordSets"
HEALTH_CHECKS = "HealthChecks"
CIDR_BLOCKS = "CidrBlocks"

COMMANDS = {RECORD_SETS: EXPORT_RECORDS, HEALTH_CHECKS: EXPORT_CHECKS, CIDR_BLOCKS: EXPORT_BLOCKS}
"""The command for each list, by the list's key in a response."""

ELEMENT_KEYS = {
    "HealthCheckConfig": HEALTH_CHECKS,
    "CidrBlock": CIDR_BLOCKS,
    "ResourceRecordSet": "Changes",
    "ResourceRecords": RECORD_SETS,
    "AliasTarget": RECORD_SETS,
    "TrafficPolicyInstanceId": RECORD_SETS,
}
"""The list to which an object with this key belongs. --query and jq save such elements without their response."""

_RESPONSE_KEYS = (*COMMANDS, "Changes", "ChangeBatch", "HealthCheck")
_NEXT_RECORD_KEYS = ("NextRecordName", "NextRecordType", "NextRecordIdentifier")
_START_RECORD_KEYS = ("StartRecordName", "StartRecordType", "StartRecordIdentifier")
_JSON_START = re.compile(r"\s*([\[{]|$)")

RecordId = tuple[str, ...]
"""The name, the type and the identifier of a record set; empty for the beginning of the zone."""


class Position(NamedTuple):
    """A position in the list of a zone's record sets: `offset` record sets after `start`."""

    start: RecordId
    offset: int = 0


@dataclass(frozen=True, slots=True)
class Page:
    """One response with a list. `key` says which list it is, and `entries` are its elements."""

    file: ExportFile
    key: str
    response: Settings
    entries: list[Settings]

    @property
    def is_truncated(self) -> bool:
        """Whether another page follows."""
        return bool(self.response.peek("IsTruncated") is True or self.response.peek("NextToken"))

    def missing(self, page: str) -> DocumentError:
        """The error for a missing page of this list."""
        return refused(self.file, f"{page} is missing", f"add it, or get all pages at once: {COMMANDS[self.key]}")


class Pages(NamedTuple):
    """The pages of each list."""

    record_sets: list[Page]
    health_checks: list[Page]
    cidr_blocks: list[Page]


def read_pages(files: Sequence[ExportFile], conversion: Conversion) -> Pages:
    """All pages in the files, which may be in any order."""
    pages = [page for file in files for page in _pages_of(file, conversion)]
    by_key = {key: [page for page in pages if page.key == key] for key in COMMANDS}
    for pages_of_list in by_key.values():
        if pages_of_list and all(page.is_truncated for page in pages_of_list):
            raise pages_of_list[-1].missing("the last page")
    if not any(page.entries for page in by_key[RECORD_SETS]):
        raise refused(files[0], "the export has no record sets", f"add the output of {EXPORT_RECORDS}")
    _require_record_pages(by_key[RECORD_SETS], conversion)
    return Pages(by_key[RECORD_SETS], by_key[HEALTH_CHECKS], by_key[CIDR_BLOCKS])


def _pages_of(file: ExportFile, conversion: Conversion) -> Iterator[Page]:
    if not _JSON_START.match(file.text):
        raise refused(file, "not JSON", f"export it with {EXPORT_RECORDS}")
    objects = [data for _, data in responses([file])]
    for is_response, run in groupby(objects, key=lambda data: any(key in data for key in _RESPONSE_KEYS)):
        adjacent = list(run)
        whole_responses = adjacent if is_response else [_as_response(file, adjacent)]
        for data in whole_responses:
            yield from _pages_in(file, conversion.settings(data, file.name), conversion)


def _as_response(file: ExportFile, elements: Sequence[Json]) -> Json:
    """Wraps list elements that were saved without their response in a made-up response."""
    lists = [ELEMENT_KEYS[key] for element in elements for key in element if key in ELEMENT_KEYS]
    if not lists:
        raise refused(file, "not a response of list-resource-record-sets", f"export it with {EXPORT_RECORDS}")
    response: dict[str, list[Json]] = {}
    for element in elements:
        list_key = next((ELEMENT_KEYS[key] for key in element if key in ELEMENT_KEYS), lists[0])
        response.setdefault(list_key, []).append(element)
    return response


def _pages_in(file: ExportFile, response: Settings, conversion: Conversion) -> Iterator[Page]:
    response.skip("IsTruncated", "NextToken", "Marker", "NextMarker", *_NEXT_RECORD_KEYS)  # they only link the pages
    for key in COMMANDS:
        if key in response:
            yield Page(file, key, response, response.objects(key))
    if "HealthCheck" in response:
        yield Page(file, HEALTH_CHECKS, response, response.objects("HealthCheck"))
    batch = response.child("ChangeBatch") if "ChangeBatch" in response else response
    if "Changes" in batch:
        yield Page(file, RECORD_SETS, response, _created_record_sets(batch, conversion))


def _created_record_sets(batch: Settings, conversion: Conversion) -> list[Settings]:
    """The record sets that a change batch creates or replaces."""
    record_sets = []
    for change in batch.objects("Changes"):
        with conversion.reading_object(change.label):
            if change.choice("Action", ("CREATE", "UPSERT", "DELETE")) == "DELETE":
                change.skip("ResourceRecordSet")
                conversion.note(change.label, "deletes a record set, which is left out")
            else:
                record_sets.append(conversion.settings(change.value("ResourceRecordSet"), change.label))
    return record_sets


def _require_record_pages(pages: Sequence[Page], conversion: Conversion) -> None:
    """Refuses the record sets if a page is missing.

    The API names the first record set of the next page. The tokens of the AWS CLI only count record sets. So they
    do not show a gap before a page whose beginning is unknown, such as the last page.
    """
    record_ids = {_id_of(entry) for page in pages for entry in page.entries}
    zones = [name for name, type, _ in record_ids if type == "SOA"]
    ends = [(page, _end_of(page)) for page in pages if page.is_truncated]
    positions = {end for _, end in ends}
    for page, end in ends:
        if end is None:
            continue
        if end.start and end.start not in record_ids:
            raise page.missing(f"the page that begins with {' '.join(end.start).strip()}")
        earlier_count = end.offset - len(page.entries)
        if earlier_count > 0 and Position(end.start, earlier_count) not in positions:
            raise page.missing("the page before this one")
    for page in pages:
        is_paged = bool(ends) or "IsTruncated" in page.response
        name, _, _ = _id_of(page.entries[0]) if page.entries else ("", "", "")
        has_soa = any(f".{name}".endswith(f".{zone}") for zone in zones)
        if is_paged and name and not has_soa:
            raise page.missing("the first page, which has the SOA record,")
    last_pages = [page for page in pages if not page.is_truncated]
    if ends and len(last_pages) < len(zones):
        truncated_page, _ = ends[-1]
        raise truncated_page.missing("the last page of a zone")
    uncertain_pages = [page for page, end in ends if end is None or end.offset]
    if uncertain_pages:
        difference = "names may be missing, because the tokens of --max-items do not show every missing page"
        conversion.differs(uncertain_pages[0].file.name, difference, f"get all pages at once: {EXPORT_RECORDS}")


def _end_of(page: Page) -> Position | None:
    """Where the next page begins; None if the page does not say."""
    if "NextRecordName" in page.response:
        return Position(_record_id(*map(page.response.peek, _NEXT_RECORD_KEYS)))
    try:
        token = json.loads(b64decode(page.response.peek("NextToken")))
        start = _record_id(*map(token.get, _START_RECORD_KEYS)) if token["StartRecordName"] else ()
        return Position(start, int(token.get("boto_truncate_amount", 0)))
    except ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError:
        return None


def _id_of(entry: Settings) -> RecordId:
    return _record_id(entry.peek("Name"), entry.peek("Type"), entry.peek("SetIdentifier"))


def _record_id(name: object, type: object, identifier: object) -> RecordId:
    return str(name or "").lower().removesuffix("."), str(type), str(identifier or "")
