"""Reads zone files with the files that they include, and keeps the fields of a zone that a zone file cannot contain."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

from trunkline.cli.limited_file import name_of, read_limited
from trunkline.documents.document import Document
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.reading.newer import read_if_known
from trunkline.documents.reading.read import ParsedDocument
from trunkline.documents.zones.secondary_zone import has_only_settings, with_records
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import keep_fields, read_zone_file
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.reasons.reason import Reason
lazy from trunkline.cli.newer_objects import NewerObjects
lazy from trunkline.client import Client, Json

MAX_SINGLE_REQUESTS = 100
"""Up to this many zones are fetched from the node one by one. For more, the list of all zones is fetched."""


def read_zone(path: Path, origin: str, text: str) -> ParsedDocument:
    """The zone in the text of a zone file; raises DocumentError with the file and the line."""
    name = name_of(path)
    result = read_zone_file(text, origin, name, partial(_read_included, path.parent, origin))
    return ParsedDocument(result.zone, partial(_locate, name, result.locations), result.warnings, only_records=True)


def merge_zone_settings(parsed: Sequence[ParsedDocument]) -> tuple[ParsedDocument, ...]:
    """Merges each zone from a zone file with its settings: a YAML document for the same zone that has no records."""
    zone_files = {item.document.key: item for item in parsed if item.only_records}
    merged_zones: dict[str, ParsedDocument] = {}
    remaining = []
    for item in parsed:
        key = item.document.key
        if not item.only_records and key in zone_files and _has_only_settings(item.document):
            merged_zones[key] = _joined(zone_files[key], item)
        else:
            remaining.append(item)
    # A merged zone takes the position of its zone file.
    return tuple(merged_zones.get(item.document.key, item) if item.only_records else item for item in remaining)


def _has_only_settings(document: Document) -> bool:
    return isinstance(document, Zone) and has_only_settings(document) and document.model_fields_set != {"name"}


def _joined(file: ParsedDocument, settings: ParsedDocument) -> ParsedDocument:
    assert isinstance(file.document, Zone)
    assert isinstance(settings.document, Zone)
    zone = with_records(settings.document, file.document.records)

    def locate(path: Sequence[str | int]) -> str:
        source = file if path[:1] == ("records",) else settings
        return source.locate(tuple(path))

    return ParsedDocument(zone, locate, (*file.warnings, *settings.warnings))


def documents_to_apply(
    client: Client, parsed: Iterable[ParsedDocument], newer: NewerObjects, *, is_part: bool = False
) -> list[Document]:
    """The documents to send. A zone from a zone file keeps the stored fields that a zone file cannot contain. If this
    release does not know them all, `newer` takes the zone.

    Raises DocumentError for a zone with an empty list of records, unless the files have only the part of a team. An
    empty list would be left out of the request, so the node would keep the zone's old records.
    """
    parsed = list(parsed)
    zones = [item.document for item in parsed if isinstance(item.document, Zone)]
    problems = [
        Problem(f"zone {zone.key}", "records", Reason("no_ns_records", zone=zone.name))
        for zone in zones
        if _is_empty(zone)
    ]
    if problems and not is_part:
        raise DocumentError(problems)
    stored_zones = _stored_zones(client, [item.document.key for item in parsed if item.only_records])
    documents = []
    for item in parsed:
        document = item.document
        if not (item.only_records and isinstance(document, Zone)):
            documents.append(document)
        elif settings := newer.zone_settings(document.key):
            settings["records"] = _records_of(document)
        elif document.key not in stored_zones:
            documents.append(document)
        elif stored := read_if_known(Zone, stored_zones[document.key]):
            documents.append(keep_fields(document, stored))
        else:
            newer.add("zones", stored_zones[document.key] | {"records": _records_of(document)})
    return documents


def _records_of(zone: Zone) -> list[Json]:
    return [record_set.without_defaults() for record_set in zone.records]


def _is_empty(zone: Zone) -> bool:
    return not (zone.records or zone.primaries or has_only_settings(zone))


def _stored_zones(client: Client, names: Sequence[str]) -> Mapping[str, Json]:
    if len(names) > MAX_SINGLE_REQUESTS:
        wanted_names = set(names)
        bodies = client.list(Zone.kind).body
        return {body["name"]: body for body in bodies if body["name"] in wanted_names}
    zones = {}
    for name in names:
        with suppress(NotFound):
            zones[name] = client.get(Zone.kind, name).body
    return zones


def _read_included(folder: Path, zone: str, name: str) -> tuple[str, str]:
    """Name and text of the file in an $INCLUDE directive.

    The file must be in the folder of the zone file, because zone files can come from other parties.
    """
    path = folder / name
    if not path.resolve().is_relative_to(folder.resolve()):
        raise ValueError(f"$INCLUDE {name} is outside the folder of the zone file: move it into that folder")
    try:
        return str(path), decode_text(read_limited(path, zone))
    except OSError as error:
        raise ValueError(f"$INCLUDE {name} cannot be read: {error.strerror}") from None


def _locate(name: str, record_lines: Sequence[str], path: Sequence[str | int]) -> str:
    """File and line of the record set that contains a field; the file alone for other fields."""
    match path:
        case ["records", int(number), *_]:
            return record_lines[number]
    return name
