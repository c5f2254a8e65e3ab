"""From a provider's export to a complete comparison, with PowerDNS as the provider.

PowerDNS answers by line and by weight with Lua records. Some of its answers differ from the export. The benchmark
fails unless `trunkline compare` finds exactly these, within 15 minutes.
"""

import argparse
import json
import shutil
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from ipaddress import ip_network
from pathlib import Path
from typing import Any, NamedTuple

from support.knot import end, wait_for
from support.node import TRUNKLINE, Node, print_row

from trunkline.client import Client

ZONE = "example.com"
TTL = 600
MAX_SECONDS = 15 * 60
MIN_NAMES = 20

POWERDNS = shutil.which("pdns_server") or shutil.which("pdns_server", path="/usr/sbin")
SCHEMA = Path("/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql")

SETTINGS = """\
launch=gsqlite3
gsqlite3-database={folder}/database
local-address=127.0.0.1
local-port={port}
socket-dir={folder}
security-poll-suffix=
enable-lua-records=shared
edns-subnet-processing=yes
cache-ttl=0
loglevel=2
"""

CARRIERS = ("telecom", "unicom", "mobile")
LINES = (*CARRIERS, "os_euro")


class Key(NamedTuple):
    """The records of one name and type on one line. `label` is relative to the zone."""

    label: str
    type: str
    line: str = "default"

    @property
    def name(self) -> str:
        """The absolute name."""
        return ZONE if self.label == "@" else f"{self.label}.{ZONE}"


Records = Mapping[Key, Mapping[str, int]]
"""The data of each record with its weight, which is 0 if an answer has all records."""

PLANTED: Records = {
    Key("@", "A"): {"192.0.2.200": 0},  # a type that the export lacks
    Key("n3", "AAAA"): {"2001:db8::3": 0},
    Key("n4", "MX"): {"10 mail.example.net": 0},
    Key("n5", "A", "os_euro"): {"192.0.2.201": 0},  # a line that the export lacks
    Key("n6", "A"): {"198.18.0.6": 3, "192.0.2.202": 1},  # an unknown server with a quarter of the answers
    Key("n0", "A", "unicom"): {"192.0.2.203": 0},  # another server on one line
    Key("n1", "A"): {"198.18.0.1": 1, "198.19.0.1": 3},  # other weights
    Key("*.shops", "A"): {"192.0.2.204": 0},  # a wildcard
    Key("forwarded", "A"): {"192.0.2.205": 0},  # the provider's web server for a name that the import leaves out
}

EXPECTED = {(key.name.replace("*", "trunkline-compare"), key.type, key.line) for key in PLANTED}


def exported_records(names: int) -> Records:
    """A zone in which, of 20 names, two answer by carrier, one by weight, two with a CNAME and two with more types."""
    records = {Key("@", "TXT"): {'"v=spf1 -all"': 0}, Key("a.shops", "A"): {"192.0.2.1": 0}}
    for number in range(names):
        label = f"n{number}"
        host = f"{number // 256}.{number % 256}"
        if number % 10 == 2:
            records[Key(label, "CNAME")] = {f"n{number - 2}.{ZONE}": 0}
            continue
        records[Key(label, "A")] = {f"198.18.{host}": 0}
        if number % 10 == 0:
            for position, line in enumerate(CARRIERS, start=1):
                records[Key(label, "A", line)] = {f"10.{position}.{host}": 0}
        elif number % 20 == 1:
            records[Key(label, "A")] = {f"198.18.{host}": 3, f"198.19.{host}": 1}
        elif number % 10 == 7:
            records[Key(label, "AAAA")] = {f"2001:db8::{number}": 0}
            records[Key(label, "TXT")] = {f'"name {number}"': 0}
    return records


def alidns_export(records: Records) -> str:
    """The responses of Alibaba Cloud DNS for these records, and for a name with URL forwarding."""
    rows = []
    for key, weights in {**records, Key("forwarded", "REDIRECT_URL"): {"https://example.net/": 0}}.items():
        for data, weight in weights.items():
            row = {"RecordId": str(len(rows)), "DomainName": ZONE, "RR": key.label, "Type": key.type, "Line": key.line}
            details = {"Value": data.strip('"'), "TTL": TTL, "Status": "ENABLE", "LbaStatus": weight > 0}
            rows.append({**row, **details, "Weight": weight or 1})
    weighted = [{"SubDomain": key.name, "Type": "A", "Open": True} for key in records if any(records[key].values())]
    responses = [
        {"TotalCount": len(rows), "DomainRecords": {"Record": rows}},
        {"TotalCount": len(weighted), "SlbSubDomains": {"SlbSubDomain": weighted}},
    ]
    return "\n".join(map(json.dumps, responses))


def _powerdns_rows(records: Records, networks: Mapping[str, str]) -> Iterator[tuple[str, str, str, int]]:
    """The name, type, content and priority of each record in PowerDNS's database."""
    yield ZONE, "SOA", "ns1.example.net hostmaster.example.net 1 3600 600 86400 60", 0
    yield ZONE, "NS", "ns1.example.net", 0
    by_question: dict[Key, dict[str, Mapping[str, int]]] = defaultdict(dict)
    for key, weights in records.items():
        by_question[Key(key.label, key.type)][key.line] = weights
    for key, by_line in by_question.items():
        default = by_line.pop("default")
        if by_line or any(default.values()):
            branches = [f"if netmask({{'{networks[line]}'}}) then {_lua(by_line[line])} end " for line in by_line]
            yield key.name, "LUA", f'{key.type} ";{"".join(branches)}{_lua(default)}"', 0
        elif key.type == "MX":
            yield from ((key.name, "MX", data.split()[1], int(data.split()[0])) for data in default)
        else:
            yield from ((key.name, key.type, data, 0) for data in default)


def _lua(weights: Mapping[str, int]) -> str:
    choices = ",".join(f"{{{weight or 1},'{data}'}}" for data, weight in weights.items())
    return f"return pickwrandom({{{choices}}})"


@contextmanager
def powerdns(records: Records, networks: Mapping[str, str], folder: Path) -> Iterator[int]:
    """Runs PowerDNS on loopback, and yields its port. `networks` has the clients of each line."""
    with socket.socket() as taker:
        taker.bind(("127.0.0.1", 0))
        port = taker.getsockname()[1]
    with closing(sqlite3.connect(folder / "database")) as database, database:
        database.executescript(SCHEMA.read_text())
        database.execute("INSERT INTO domains (id, name, type) VALUES (1, ?, 'NATIVE')", (ZONE,))
        insert = f"INSERT INTO records (domain_id, name, type, content, prio, ttl) VALUES (1, ?, ?, ?, ?, {TTL})"
        database.executemany(insert, _powerdns_rows(records, networks))
    (folder / "pdns.conf").write_text(SETTINGS.format(folder=folder, port=port))
    assert POWERDNS
    with subprocess.Popen([POWERDNS, f"--config-dir={folder}", "--daemon=no"]) as process:
        try:
            wait_for(("127.0.0.1", port), ZONE)
            yield port
        finally:
            end(process)


def move(names: int, folder: Path, options: Sequence[str] = ()) -> tuple[Mapping[str, Any], float]:
    """Imports, applies and compares a zone. Returns the result of the comparison, and its duration in seconds."""
    records = exported_records(names)
    export = folder / "records.json"
    export.write_text(alidns_export(records))
    with (folder / "gtm.yaml").open("w") as output:
        command = [*TRUNKLINE, "import", "alidns", str(export), "--nameserver", "ns1.example.net"]
        subprocess.run(command, stdout=output, check=True)
    node = Node(folder / "state")
    node.options = ("--resolver", "127.0.0.1:9")
    try:
        node.start()
        node.run("apply", str(folder / "gtm.yaml"), "--yes")  # the hosts of an export may not resolve
        url = f"http://127.0.0.1:{node.http}"
        with Client(url, (node.state / "token").read_text().strip()) as client:
            rows = client.probe(ZONE, "SOA", LINES)
        networks = {row.line: str(ip_network(f"{row.asker}/24", strict=False)) for row in rows}
        with powerdns({**records, **PLANTED}, networks, folder) as port:
            command = [*TRUNKLINE, "compare", ZONE, "--with", f"127.0.0.1:{port}", "--export", str(export), "--json"]
            began = time.perf_counter()
            done = subprocess.run(
                [*command, "--url", url, "--state", str(node.state), *options], stdout=subprocess.PIPE
            )
            return json.loads(done.stdout), time.perf_counter() - began
    finally:
        node.stop()


def reported(comparison: Mapping[str, Any]) -> set[tuple[str, str, str]]:
    """The name, type and lines of each difference. One that includes `default` counts for that line alone."""
    return {
        (difference["name"], difference["type"], line)
        for difference in comparison["differences"]
        for line in (["default"] if "default" in difference["lines"] else difference["lines"])
    }


def main() -> None:
    """Moves a zone with the default options of `compare`, and prints the figures."""
    parser = argparse.ArgumentParser(prog="moving", description=__doc__)
    parser.add_argument("--names", type=int, default=1_000, help=f"names in the zone, at least {MIN_NAMES}")
    names = max(parser.parse_args().names, MIN_NAMES)
    if not POWERDNS or not SCHEMA.exists():
        sys.exit("PowerDNS is not installed: run `make tools`")
    with tempfile.TemporaryDirectory(prefix="moving-") as folder:
        comparison, seconds = move(names, Path(folder))
    differences = reported(comparison)
    print_row(f"comparison of {comparison['names']:,} names", f"{seconds:.0f} s, {comparison['queries']:,} queries")
    print_row("draws of each answer", f"{comparison['draws']}, confidence {comparison['confidence']:.4f}")
    print_row("planted differences found", f"{len(differences & EXPECTED)} of {len(EXPECTED)}")
    print_row("other differences", str(sorted(differences - EXPECTED) or 0))
    print_row("unanswered questions", str(len(comparison["unanswered"])))
    if differences != EXPECTED or comparison["unanswered"] or seconds > MAX_SECONDS:
        sys.exit(f"failed: it must find just the planted differences, within {MAX_SECONDS} s")


if __name__ == "__main__":
    main()
