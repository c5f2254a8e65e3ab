"""The configuration of four name servers as secondary servers on the loopback interface: Knot DNS, BIND, NSD and
PowerDNS.

They send nothing to other machines: no recursion, no update checks, no NOTIFY. Anyone on this machine may transfer
their zones, so that tests can compare all records.
"""

import shutil
import sqlite3
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

LOOPBACK = "127.0.0.0/8"
POWERDNS_SCHEMA = Path("/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql")


Key = Mapping[str, str]
"""As in the field `tsig` of a zone."""


@dataclass(frozen=True, slots=True)
class CopiedZone:
    """A zone that a secondary server transfers, with the key that the primary has for it.

    `by` is the kind of transfer: "ixfr" requests only the changes; "udp" requests them over UDP if the server can;
    "axfr" always requests all records, except with Knot DNS, which has no such setting.
    """

    name: str = "example.com"
    key: Key | None = None
    by: str = "ixfr"


@dataclass(frozen=True, slots=True)
class Setup:
    """What the configuration of a server contains. `server` and `primary` are the address and port of each."""

    folder: Path
    server: tuple[str, int]
    primary: tuple[str, int]
    zones: Sequence[CopiedZone]

    @property
    def keys(self) -> Iterable[Key]:
        """The keys of all zones, each once and with its algorithm."""
        keys = {zone.key["name"]: {"algorithm": "hmac-sha256", **zone.key} for zone in self.zones if zone.key}
        return keys.values()


@dataclass(frozen=True, slots=True)
class Program:
    """`configure` writes the configuration to a folder, and returns the options that name it."""

    command: str
    configure: Callable[[Setup], Sequence[str]]

    @property
    def path(self) -> str | None:
        """Where the program is installed. Debian has servers in a folder that only root searches."""
        return shutil.which(self.command) or shutil.which(self.command, path="/usr/sbin")


def _knot(setup: Setup) -> Sequence[str]:
    folder = setup.folder
    address, port = setup.server
    primary, primary_port = setup.primary
    text = f"""
server:
  listen: {address}@{port}
  rundir: {folder}
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
database:
  storage: {folder}
"""
    keys = [("key", {"id": key["name"], "algorithm": key["algorithm"], "secret": key["secret"]}) for key in setup.keys]
    remotes = []
    zones = []
    rules = [("acl", {"id": "copy", "address": LOOPBACK, "action": "transfer"})]
    for number, zone in enumerate(setup.zones):
        key = {"key": zone.key["name"]} if zone.key else {}
        remotes.append(("remote", {"id": number, "address": f"{primary}@{primary_port}", "via": address, **key}))
        rules.append(("acl", {"id": number, "address": primary, "action": "notify", **key}))
        zones.append(("zone", {"domain": zone.name, "storage": folder, "master": number, "acl": f"[{number}, copy]"}))
    for section, fields in (*keys, *remotes, *rules, *zones):
        item = "\n    ".join(f"{name}: {value}" for name, value in fields.items())
        text += f"{section}:\n  - {item}\n"
    return ["--config", _write(folder / "knot.conf", text)]


def _bind(setup: Setup) -> Sequence[str]:
    folder = setup.folder
    address, port = setup.server
    primary, primary_port = setup.primary
    text = f"""
options {{
  directory "{folder}"; pid-file "{folder}/pid"; session-keyfile "{folder}/session"; lock-file none;
  listen-on port {port} {{ {address}; }}; listen-on-v6 {{ none; }}; transfer-source {address};
  recursion no; dnssec-validation no; empty-zones-enable no; notify no; allow-transfer {{ {LOOPBACK}; }};
}};
controls {{ }};
"""
    for key in setup.keys:
        text += f'key "{key["name"]}" {{ algorithm {key["algorithm"]}; secret "{key["secret"]}"; }};\n'
    for number, zone in enumerate(setup.zones):
        key = f' key "{zone.key["name"]}"' if zone.key else ""
        request = "no" if zone.by == "axfr" else "yes"
        text += (
            f'zone "{zone.name}" {{ type secondary; file "zone{number}"; request-ixfr {request}; '
            f"primaries {{ {primary} port {primary_port}{key}; }}; }};\n"
        )
    return ["-g", "-n", "1", "-c", _write(folder / "named.conf", text)]


def _nsd(setup: Setup) -> Sequence[str]:
    folder = setup.folder
    address, port = setup.server
    primary, primary_port = setup.primary
    text = f"""
server:
  ip-address: {address}@{port}
  username: ""
  zonesdir: "{folder}"
  database: ""
  zonefiles-write: 1
  xfrd-reload-timeout: 0
  pidfile: "{folder}/pid"
  xfrdfile: ""
  xfrdir: "{folder}"
  zonelistfile: "{folder}/list"
  cookie-secret-file: "{folder}/cookies"
remote-control:
  control-enable: no
"""
    for key in setup.keys:
        text += f'key:\n  name: {key["name"]}\n  algorithm: {key["algorithm"]}\n  secret: "{key["secret"]}"\n'
    for number, zone in enumerate(setup.zones):
        key = zone.key["name"] if zone.key else "NOKEY"
        by = {"ixfr": "", "udp": "UDP ", "axfr": "AXFR "}[zone.by]
        text += (
            f"zone:\n  name: {zone.name}\n  zonefile: zone{number}\n  allow-notify: {primary} {key}\n"
            f"  request-xfr: {by}{primary}@{primary_port} {key}\n  outgoing-interface: {address}\n"
            f"  provide-xfr: {LOOPBACK} NOKEY\n"
        )
    return ["-d", "-c", _write(folder / "nsd.conf", text)]


def _powerdns(setup: Setup) -> Sequence[str]:
    folder = setup.folder
    address, port = setup.server
    primary, primary_port = setup.primary
    text = f"""
launch=gsqlite3
gsqlite3-database={folder}/database
local-address={address}
local-port={port}
query-local-address={address}
socket-dir={folder}
secondary=yes
security-poll-suffix=
xfr-cycle-interval=1
retrieval-threads=1
gsqlite3-pragma-synchronous=0
gsqlite3-pragma-journal-mode=WAL
allow-axfr-ips={LOOPBACK}
cache-ttl=0
query-cache-ttl=0
negquery-cache-ttl=0
zone-cache-refresh-interval=0
zone-metadata-cache-ttl=0
"""
    _write(folder / "pdns.conf", text)  # PowerDNS finds the file by this name
    is_new = not (folder / "database").exists()
    with sqlite3.connect(folder / "database") as database:
        if is_new:
            database.executescript(POWERDNS_SCHEMA.read_text())
            source = f"{primary}:{primary_port}"
            rows = [(zone.name, source) for zone in setup.zones]
            database.executemany("INSERT INTO domains (name, master, type) VALUES (?, ?, 'SLAVE')", rows)
        database.execute("DELETE FROM tsigkeys")
        database.execute("DELETE FROM domainmetadata")
        keys = [(key["name"], key["algorithm"], key["secret"]) for key in setup.keys]
        database.executemany("INSERT INTO tsigkeys (name, algorithm, secret) VALUES (?, ?, ?)", keys)
        for zone in setup.zones:
            metadata = {"IXFR": "0" if zone.by == "axfr" else "1"}
            if zone.key:
                metadata["AXFR-MASTER-TSIG"] = zone.key["name"]
            database.executemany(
                "INSERT INTO domainmetadata (domain_id, kind, content) SELECT id, ?, ? FROM domains WHERE name = ?",
                [(kind, content, zone.name) for kind, content in metadata.items()],
            )
    database.close()
    return [f"--config-dir={folder}", "--daemon=no"]


def _write(file: Path, text: str) -> str:
    file.write_text(text)
    return str(file)


PROGRAMS: Mapping[str, Program] = {
    "Knot DNS": Program("knotd", _knot),
    "BIND": Program("named", _bind),
    "NSD": Program("nsd", _nsd),
    "PowerDNS": Program("pdns_server", _powerdns),
}
