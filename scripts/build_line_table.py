"""Builds the line table of the package, with its manifest and the list of its sources in NOTICE.

    python scripts/build_line_table.py                                   download the newest sources
    python scripts/build_line_table.py --asn ip2asn-combined.tsv.gz      carriers and clouds from iptoasn.com's file
    python scripts/build_line_table.py --cities dbip-city-lite.mmdb.gz   all places from DB-IP's file
    python scripts/build_line_table.py --relabel                         only apply the curated lists again

With any of these options, nothing is downloaded, and layers without a file are kept. The same files always give the
same bytes. A table that fails the safety checks of an import is not written without --force.
"""

import argparse
import gzip
import hashlib
import json
import re
from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import UTC, date, datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import maxminddb

from trunkline.cli.downloads import download, unpacked
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats import iptoasn, mmdb, sniff
from trunkline.line_tables.formats.format import ImportOptions
from trunkline.line_tables.formats.names import owner_facts
from trunkline.line_tables.sources import source_url
from trunkline.lines.catalogue import Category, find_line
from trunkline.lines.compose import ASN, COUNTRY, compose
from trunkline.lines.countries import rows_of_countries
from trunkline.lines.embedded import (
    all_states,
    embedded_layers,
    listed_networks,
    provinces,
    special,
    supernets,
    with_provinces,
)
from trunkline.lines.guards import MAX_NAMED_RESOLVERS, notices, violations
from trunkline.lines.known_resolvers import misplaced_by, newly_wrong, without_provinces_at
from trunkline.lines.layer import Layer, Row, Source, build_layer, source_to_json
from trunkline.lines.networks import IPAddress, to_address
from trunkline.lines.provinces import PROVINCE, rows_of_provinces
from trunkline.lines.ranges import Ranges
from trunkline.lines.states import STATES, rows_of_states
from trunkline.lines.table import LineTable
from trunkline.lines.table_diff import diff_tables
from trunkline.lines.table_file import pack_layer, pack_table
from trunkline.lines.western_us import WESTERN_US, rows_of_western_us

ROOT = Path(__file__).resolve().parent.parent
DATA = ROOT / "src/trunkline/lines/data"
CURATED = ("carriers_asn.csv", "clouds_asn.csv", "supernets.csv", "provinces.csv", "continents.csv", "lines.csv")

LICENCE_URLS = {
    "CC BY 4.0": "https://creativecommons.org/licenses/by/4.0/",
    "PDDL 1.0": "https://opendatacommons.org/licenses/pddl/1-0/",
}


def asn_layer(path: Path | None) -> Layer:
    """The networks of the autonomous systems in the curated lists. AS numbers that are new in the lists need a file."""
    if path:
        format_ = sniff(path)
        if format_ not in (iptoasn.FORMAT, mmdb.FORMAT):
            raise SystemExit(f"--asn needs IPtoASN's data as *.tsv or *.mmdb, but {path} has the format {format_.name}")
        rows = list(format_.read(path, ImportOptions(), _ignore_progress))
        report_unlisted_carriers(path, rows)
        day = _day(format_.built_at(path) or path.stat().st_mtime)
        digest = _sha256(path.read_bytes())
        attribution = ("IPtoASN, https://iptoasn.com",)
        source = Source(format_.name, "IPtoASN", digest, day, "PDDL 1.0", attribution)
    else:
        _, _, packaged, *_ = embedded_layers()
        rows = list(packaged.rows())
        source = packaged.source
    listed = listed_networks()
    listed_rows = ((bits, first, last, listed[facts.asn]) for bits, first, last, facts in rows if facts.asn in listed)
    return build_layer(ASN, listed_rows, source)


def report_unlisted_carriers(path: Path, rows: Iterable[Row]) -> None:
    """Prints the AS numbers with IPv4 networks in China whose names suggest a carrier, and that no list has."""
    country, *_ = embedded_layers()
    sizes: Counter[str] = Counter()
    examples = {}
    for bits, first, last, facts in rows:
        if bits != 32 or facts.asn in listed_networks():
            continue
        address = to_address(bits, first)
        if country.find(address).facts.country == "CN":
            sizes[facts.asn] += last + 1 - first
            examples[facts.asn] = address
    owners = _owners_in_mmdb(path, examples) if sniff(path) is mmdb.FORMAT else _owners_in_tsv(path)
    for asn, size in sizes.most_common():
        if carrier := owner_facts(owners.get(asn, ""), "CN").carrier:
            print(f"not in carriers_asn.csv, but may be {carrier}: AS{asn} {owners[asn]}, with {size:,} addresses")


def _owners_in_mmdb(path: Path, examples: Mapping[str, IPAddress]) -> dict[str, str]:
    with maxminddb.open_database(path) as reader:
        records: dict[str, Any] = {asn: reader.get(address) for asn, address in examples.items()}
    return {asn: record.get("autonomous_system_organization", "") for asn, record in records.items()}


def _owners_in_tsv(path: Path) -> dict[str, str]:
    content = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
    return dict(re.findall(r"\t(\d+)\t\w*\t(.*)", content.decode(errors="replace")))


def place_layers(path: Path | None, asn: Layer) -> tuple[Layer, Layer, Layer, Layer]:
    """The layers of countries, of provinces, of the western US and of states, from DB-IP's database of cities."""
    if not path:
        country, western_us, *_ = embedded_layers()
        return country, provinces(), western_us, all_states()
    rows: list[Row] = list(mmdb.FORMAT.read(path, ImportOptions(cities=True), _ignore_progress))
    digest = _sha256(path.read_bytes())
    day = _day(mmdb.FORMAT.built_at(path))
    attribution = ("IP Geolocation by DB-IP, https://db-ip.com",)
    source = Source(mmdb.FORMAT.name, "DB-IP City Lite", digest, day, "CC BY 4.0", attribution)
    country = build_layer(COUNTRY, rows_of_countries(rows, asn, supernets()), source)
    carriers = compose((country, asn, supernets(), special()), version="")
    province = build_layer(PROVINCE, rows_of_provinces(rows, carriers), source)
    misplaced = misplaced_by(province, carriers)
    if len(misplaced) <= MAX_NAMED_RESOLVERS:  # with more, `check` refuses the table
        province = without_provinces_at(province, misplaced)
    western_us = build_layer(WESTERN_US, rows_of_western_us(rows), source)
    return country, province, western_us, build_layer(STATES, rows_of_states(rows), source)


def build(
    asn: Layer, country: Layer, province: Layer, western_us: Layer, states: Layer
) -> tuple[LineTable, dict[str, bytes]]:
    """The table with provinces, and the content of all files by name. A version begins with its oldest date."""
    lists = _sha256(b"".join(map(_curated, CURATED)))[:8]
    oldest = min(asn.source.date, country.source.date)
    version = f"{oldest} (asn {asn.source.date}, country {country.source.date}, lists {lists})"
    lower = country, western_us, asn, supernets()
    table = compose((*lower, special()), version)
    complete = compose((*lower, province, special()), f"{version}, provinces {province.source.date}")
    layers = asn, country, province, western_us, states
    files = {f"{layer.name}.xz": pack_layer(layer) for layer in layers}
    files |= {"table.zlib": pack_table(table), "with_provinces.zlib": pack_table(complete)}
    manifest = describe(table, files, layers) | {"unmatched_lines": complete.unmatched}
    files["manifest.json"] = (json.dumps(manifest, indent=1) + "\n").encode()
    return complete, files


def check(table: LineTable) -> None:
    """Exits if the table fails the safety checks against the package's table."""
    packaged = with_provinces()
    diff = diff_tables(packaged, table)
    for notice in notices(diff):
        print(notice)
    if faults := violations(diff, newly_wrong(packaged, table)):
        raise SystemExit("\n".join([*faults, "nothing was written"]))


def with_sources(notice: str, layers: Iterable[Layer]) -> str:
    """The text of NOTICE, with the sources of these layers as its first list."""
    lines = []
    for layer in layers:
        source = layer.source
        lines.append(f"- {layer.name}.xz: {source.file}, of {source.date}\n")
        lines.append(f"  {source.licence}, {LICENCE_URLS[source.licence]}\n")
        lines += [f"  {credit}\n" for credit in source.attribution]
    return re.sub(r"^- (.+\n)+", "".join(lines), notice, count=1, flags=re.M)


def _curated(name: str) -> bytes:
    return (DATA / name).read_bytes()


def describe(table: LineTable, packed: dict[str, bytes], layers: tuple[Layer, ...]) -> dict[str, Any]:
    """The manifest: sources, files and counts."""
    v4, v6 = table.client_classes.halves
    files = {name: {"bytes": len(content), "sha256": _sha256(content)} for name, content in packed.items()}
    return {
        "version": table.version,
        "date": min(layer.source.date for layer in layers),
        "sources": [source_to_json(layer.source) for layer in layers],
        "curated": {name: _sha256(_curated(name)) for name in CURATED},
        "files": files,
        "unmatched_lines": table.unmatched,
        "counts": {
            "classes": len(table.classes),
            "v4_ranges": len(v4),
            "v6_ranges": len(v6),
            "v4_addresses": _sizes(table, v4, 0),
            "v6_networks_of_48_bits": _sizes(table, v6, 80),
        },
    }


def _sizes(table: LineTable, ranges: Ranges, shift: int) -> dict[str, int]:
    """The size of each top-level line in one address family, in units of 2**shift addresses."""
    total: Counter[str] = Counter()
    for position, client_class in enumerate(ranges.classes):
        size = ranges.last(position) + 1 - ranges.first(position)
        total.update({line: size for line in table.classes[client_class] if _is_top_level(line)})
    return {line: size >> shift for line, size in sorted(total.items())}


def _is_top_level(code: str) -> bool:
    line = find_line(code)
    return line is not None and line.parent == "default" and line.category is not Category.DEFAULT


def _sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def _day(timestamp: float) -> str:
    return f"{datetime.fromtimestamp(timestamp, UTC):%Y-%m-%d}"


def _ignore_progress(*_: object) -> None:
    pass


def _read_layers(arguments: argparse.Namespace, folder: Path) -> tuple[Layer, ...]:
    asn_file = arguments.asn
    city_file = arguments.cities
    if not (asn_file or city_file or arguments.relabel):
        asn_file = download(source_url(ASN, date.today()), folder, _ignore_progress)
        city_file = download(source_url(PROVINCE, date.today()), folder, _ignore_progress)
    asn = asn_layer(asn_file)
    return asn, *place_layers(city_file and unpacked(city_file, folder), asn)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--asn", type=Path, help="IPtoASN's data: .mmdb, or .tsv(.gz), whose date is the file's time")
    parser.add_argument("--cities", type=Path, help="DB-IP's IP to City Lite (.mmdb or .mmdb.gz)")
    parser.add_argument("--relabel", action="store_true", help="only apply the curated lists again")
    parser.add_argument("--force", action="store_true", help="ignore the safety checks")
    parser.add_argument("--output", type=Path, help="write all files to this folder instead")
    arguments = parser.parse_args()

    print("Building the line table, which takes a few minutes.", flush=True)
    try:
        with TemporaryDirectory() as folder:
            layers = _read_layers(arguments, Path(folder))
    except (LayerRefused, OSError) as error:
        raise SystemExit(f"{error}\nnothing was written; --asn and --cities take downloaded files") from None
    table, files = build(*layers)
    if not arguments.force:
        check(table)
    for name, content in files.items():
        ((arguments.output or DATA) / name).write_bytes(content)
    notice = with_sources((ROOT / "NOTICE").read_text(encoding="utf-8"), layers)
    ((arguments.output or ROOT) / "NOTICE").write_text(notice, encoding="utf-8")
    print(f"{table.version}: {sum(map(len, files.values())):,} bytes")


if __name__ == "__main__":
    main()
