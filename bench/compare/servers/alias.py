"""trunkline and PowerDNS with an ALIAS record for each name. Both get the addresses of a CDN from one resolver."""

from __future__ import annotations

import re
import sqlite3
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import closing
from functools import partial
from pathlib import Path

from support.cdn import CDN_ZONE

from compare.networks import CARRIERS, LINES
from compare.queries import ask_all
from compare.servers.server import START_TIMEOUT, Server
from compare.servers.trunkline import Sections, Trunkline, shared_documents
from compare.workload import TTL, ZONE, Question, Workload, domain_of, label_of, subnet_question

POWERDNS_SCHEMA = Path("/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql")

POWERDNS_CONFIG = """\
launch=gsqlite3
gsqlite3-database={folder}/database
socket-dir={folder}
local-address={host}
local-port={port}
query-local-address={host}
security-poll-suffix=
expand-alias=yes
resolver={resolver}
edns-subnet-processing=yes
receiver-threads=1
distributor-threads=1
cache-ttl=3600
query-cache-ttl=3600
negquery-cache-ttl=3600
zone-metadata-cache-ttl=3600
log-dns-queries=no
log-dns-details=no
"""


class TrunklineAlias(Trunkline):
    """Each carrier has a location without an agent, so the node asks for its line with a client subnet."""

    def __init__(self, workload: Workload, folder: Path, resolver: str) -> None:
        super().__init__(workload, folder)
        self.resolver = resolver

    def documents(self) -> Iterator[Sections]:
        """The lines, their locations, and the zone with its ALIAS records."""
        sections = shared_documents(self.workload.networks)
        sections["places"] = [{"name": LINES[carrier], "lines": [LINES[carrier]]} for carrier in CARRIERS]
        (zone,) = sections["zones"]
        for name in range(self.workload.names):
            zone["records"].append({"name": label_of(name), "type": "ALIAS", "ttl": TTL, "data": f"{host_of(name)}."})
        yield sections

    def settle(self) -> None:
        """Also waits until each host is looked up for each line. A lookup that gets no response is repeated later."""
        super().settle()
        clients = [self.workload.from_line(line, 0).client for line in range(len(LINES))]
        for name in range(self.workload.names):
            questions = [subnet_question(name, client) for client in clients]
            self._wait(partial(self._has_different_answers, questions), START_TIMEOUT)

    def _has_different_answers(self, questions: Sequence[Question]) -> bool:
        answers = {reply.only for reply in ask_all(self.port, questions) if reply}
        return len(answers) == len(questions)


class PowerDnsAlias(Server):
    """PowerDNS Authoritative Server, with caches that outlast the run. `program` is its `pdns_server`."""

    name = "powerdns"
    packages = ("pdns-server", "pdns-backend-sqlite3")

    def __init__(self, workload: Workload, folder: Path, resolver: str, program: str) -> None:
        super().__init__(workload, folder)
        self._resolver = resolver
        self._program = program

    def version(self) -> str:
        """The version that the program reports."""
        result = subprocess.run([self._program, "--version"], capture_output=True, text=True)
        version: str = re.findall(r"Authoritative Server (\S+)", result.stdout + result.stderr)[0]
        return version

    def prepare(self) -> None:
        """Writes the configuration and the database."""
        config = POWERDNS_CONFIG.format(folder=self.folder, host=self.host, port=self.port, resolver=self._resolver)
        (self.folder / "pdns.conf").write_text(config)
        records = [(ZONE, "SOA", f"ns1.{ZONE} hostmaster.{ZONE} 1 3600 600 86400 60"), (ZONE, "NS", f"ns1.{ZONE}")]
        records += [(domain_of(name), "ALIAS", host_of(name)) for name in range(self.workload.names)]
        with closing(sqlite3.connect(self.folder / "database")) as database, database:
            database.executescript(POWERDNS_SCHEMA.read_text())
            database.execute("INSERT INTO domains (id, name, type) VALUES (1, ?, 'NATIVE')", [ZONE])
            insert = f"INSERT INTO records (domain_id, name, type, content, ttl) VALUES (1, ?, ?, ?, {TTL})"
            database.executemany(insert, records)

    def command(self) -> list[str]:
        """Runs the server in the foreground."""
        return [self._program, f"--config-dir={self.folder}", "--daemon=no"]


def host_of(name: int) -> str:
    """The host at the CDN for the name with that number."""
    return f"{label_of(name)}.{CDN_ZONE}"
