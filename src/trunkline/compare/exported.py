"""The names, types and lines in the export of a provider, including those that the import leaves out."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import ip_network
from pathlib import Path

from trunkline.cli.zone_files import read_zone
from trunkline.compare.plan import seen_in_zone
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.importers import providers
from trunkline.importers.command import export_files, print_warnings, read_export
from trunkline.importers.conversion import Seen
from trunkline.importers.export import ExportFile
from trunkline.reasons.reason import text

ZONE_FILE = "zone"
SOURCES = (*providers(), ZONE_FILE)


@dataclass(frozen=True, slots=True)
class Exported:
    """What an export has in one zone. `clients` has a client's address for each custom line of the export."""

    seen: frozenset[Seen]
    clients: Mapping[str, str]


def read_exported(paths: Sequence[Path], source: str | None, zone: str) -> Exported:
    """Reads the files of one export. Raises DocumentError if they cannot be read, or have no name in the zone."""
    files = export_files(paths)
    if source != ZONE_FILE:
        print_warnings(files)
    exported = _read(files, source, zone) if source else _read_any(files, zone)
    if exported and exported.seen:
        return exported
    if source:
        reason = text(f"has no name in the zone {zone}", "give the export of that zone")
    else:
        remedy = f"to see why, name its format with --source: {', '.join(SOURCES)}"
        reason = text(f"not a complete export of the zone {zone} in a known format", remedy)
    raise DocumentError([Problem(", ".join(file.name for file in files), "", reason)])


def _read_any(files: Sequence[ExportFile], zone: str) -> Exported | None:
    """Detects the format: it is the one in which the files have the most records."""
    readings = []
    for source in SOURCES:
        with suppress(Exception):  # any failure of a reader means that the files are not in its format
            readings.append(_read(files, source, zone))
    readings = [exported for exported in readings if _count_records(exported)]
    return max(readings, key=_count_records, default=None)


def _count_records(exported: Exported) -> int:
    return sum(1 for seen in exported.seen if seen.type)


def _read(files: Sequence[ExportFile], source: str, zone: str) -> Exported:
    if source == ZONE_FILE:
        return Exported(frozenset(seen for file in files for seen in _zone_file(file, zone)), {})
    conversion = read_export(source, files, {zone})
    in_zone = frozenset(seen for seen in conversion.seen if zone in with_parents(seen.name))
    clients = {code: _client_in(line["networks"][0]) for code, line in conversion.lines.items()}
    return Exported(in_zone, clients)


def _zone_file(file: ExportFile, zone: str) -> Iterator[Seen]:
    content = decode_text(file.data)
    document = read_zone(Path(file.name), zone, content).document
    assert isinstance(document, Zone)
    return seen_in_zone(document)


def _client_in(network: str) -> str:
    hosts = iter(ip_network(network).hosts())
    return str(next(hosts))
