"""Zone files give the records, TTLs and names that BIND gives, and what BIND refuses is refused.

TRUNKLINE_ZONE_FILES=2000 compares so many generated files; the usual run compares 200.
"""

import os
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import dns.name
import dns.rdata
import pytest
from dns.rdataclass import IN
from dns.rdatatype import RdataType, from_text

from tests.support.generated_zone_files import zone_file
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import read_zone_file
from trunkline.errors import DocumentError

FILES = int(os.environ.get("TRUNKLINE_ZONE_FILES", "200"))
BATCH = 50
CHECKZONE = shutil.which("named-checkzone", path=f"{os.environ.get('PATH', '')}:/usr/sbin:/usr/bin")

Sets = dict[tuple[dns.name.Name, RdataType], tuple[int, frozenset[dns.rdata.Rdata]]]

ACCEPTED_HERE = {
    "DS record at top of zone": "it does no harm, and gives a warning as other records of signed zones do",
    r"invalid NS owner name \(wildcard\)": "RFC 4592 section 4.2 leaves it open",
}
"""What BIND refuses and this reader accepts, by BIND's message, and why."""


@pytest.mark.slow
@pytest.mark.skipif(CHECKZONE is None, reason="named-checkzone is missing: install bind9-utils, or run `make tools`")
@pytest.mark.parametrize("first", range(0, FILES, BATCH))
def test_generated_zone_files_give_the_records_of_bind(first: int, tmp_path: Path) -> None:
    seeds = range(first, min(first + BATCH, FILES))
    files = [tmp_path / f"{seed}.db" for seed in seeds]
    for seed, file in zip(seeds, files, strict=True):
        file.write_bytes(zone_file(seed).encode())
    with ThreadPoolExecutor(2) as threads:
        expected = list(threads.map(_by_bind, files))
    differences = [
        f"seed {file.stem}: {difference}"
        for file, (sets, messages) in zip(files, expected, strict=True)
        if (difference := _difference(sets, messages, _by_trunkline(file)))
    ]
    assert differences == []


def _by_bind(file: Path) -> tuple[Sets | None, str]:
    """The sets that BIND loads, None if it refuses the file; and its messages. It looks nothing up in the DNS."""
    assert CHECKZONE
    command = [CHECKZONE, "-i", "local", "-D", "-s", "full", "-o", f"{file}.out", "example.com", str(file)]
    done = subprocess.run(command, capture_output=True, text=True, errors="replace")
    if done.returncode:
        return None, done.stdout + done.stderr
    record_sets: dict[tuple[dns.name.Name, RdataType], tuple[int, set[dns.rdata.Rdata]]] = {}
    for line in Path(f"{file}.out").read_text().splitlines():
        name, ttl, _, type_, data = line.split(None, 4)
        rdata = dns.rdata.from_text(IN, type_, data)
        record_sets.setdefault((dns.name.from_text(name), from_text(type_)), (int(ttl), set()))[1].add(rdata)
    return {key: (ttl, frozenset(rdatas)) for key, (ttl, rdatas) in record_sets.items()}, done.stdout


def _by_trunkline(file: Path) -> Sets | str:
    """The sets of the zone document, or why it is refused."""
    try:
        zone = read_zone_file(decode_text(file.read_bytes()), "example.com", file.name).zone
    except DocumentError as error:
        return str(error)
    return str(zone.contents.problems) if zone.contents.problems else _sets(zone)


def _sets(zone: Zone) -> Sets:
    sets = zone.contents.sets
    return {
        (name, type_): (record_set.ttl, frozenset(record_set.rdatas))
        for name, types in sets.items()
        for type_, record_set in types.items()
    }


def _difference(expected: Sets | None, messages: str, found: Sets | str) -> str:
    if expected is None:
        known = any(re.search(message, messages) for message in ACCEPTED_HERE)
        return "" if isinstance(found, str) or known else f"BIND refuses it: {messages}"
    if isinstance(found, str):
        return f"BIND loads it, here: {found}"
    different = [key for key in expected.keys() | found.keys() if expected.get(key) != found.get(key)]
    return "; ".join(f"{key[0]} {key[1].name}: {expected.get(key)} != {found.get(key)}" for key in different)
