"""A real BIND at port 53 of a loopback address, with zones that its own tools sign, or as a validating resolver.

It needs a network namespace in which the interface lo has that address. It sends nothing to other machines.
"""

import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import dns.exception
import dns.message
import dns.query

from tests.support.secondary_programs import PROGRAMS
from tests.support.waiting import eventually

NAMED = PROGRAMS["BIND"].path

UNSHARE = ("unshare", "--net", "--pid", "--fork", "--kill-child")
"""With its own process ids, no server outlives the program."""

OPTIONS = """
options {{
  directory "{folder}"; pid-file none; session-keyfile "session"; lock-file none; notify no; empty-zones-enable no;
  listen-on {{ {address}; }}; listen-on-v6 {{ none; }}; query-source address {address}; {more}
}};
controls {{ }};
"""


def output_of(folder: Path, *command: str) -> str:
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@dataclass
class SignedZone:
    """A zone with a key-signing key and a zone-signing key. `records` are lines of its file."""

    folder: Path
    name: str
    ttl: int
    algorithm: str = "ECDSAP256SHA256"
    records: list[str] = field(default_factory=list)
    serial: int = 0

    def __post_init__(self) -> None:
        keygen = ("dnssec-keygen", "-q", "-a", self.algorithm, "-L", str(self.ttl))
        self.key_files = [output_of(self.folder, *keygen, *flag, self.name) + ".key" for flag in (("-f", "KSK"), ())]

    def ds(self, digest: str = "SHA-256") -> str:
        """The whole DS record of its key-signing key."""
        return output_of(self.folder, "dnssec-dsfromkey", "-a", digest, self.key_files[0])

    def sign(self) -> None:
        """Writes the signed file with a new serial. -P permits keys of an algorithm that it does not sign with."""
        self.serial += 1
        soa = f"@ SOA ns admin {self.serial} 60 60 3600 1"
        includes = [f"$INCLUDE {file}" for file in self.key_files]
        (self.folder / self.name).write_text("\n".join([f"$TTL {self.ttl}", soa, *includes, *self.records, ""]))
        output_of(self.folder, "dnssec-signzone", "-q", "-P", "-n", "1", "-o", self.name, self.name, *self.key_files)


class Bind:
    """An authoritative server."""

    def __init__(self, folder: Path, address: str, process: subprocess.Popen[bytes]) -> None:
        self._folder = folder
        self._address = address
        self._process = process
        self._names: set[str] = set()

    def publish(self, zone: SignedZone) -> None:
        """Signs a zone, and returns when it is served."""
        zone.sign()
        self._reload(self._names | {zone.name})
        eventually(lambda: serial_at(self._address, zone.name) == zone.serial)

    def delete(self, zone: SignedZone) -> None:
        self._reload(self._names - {zone.name})
        eventually(lambda: serial_at(self._address, zone.name) is None)

    def _reload(self, names: set[str]) -> None:
        self._names = names
        zones = [f'zone "{name}" {{ type primary; file "{name}.signed"; }};\n' for name in sorted(names)]
        (self._folder / "zones.conf").write_text("".join(zones))
        self._process.send_signal(signal.SIGHUP)


def serial_at(address: str, zone: str) -> int | None:
    try:
        response = dns.query.udp(dns.message.make_query(zone, "SOA"), address, timeout=1)
    except OSError, dns.exception.DNSException:
        return None
    return response.answer[0][0].serial if response.answer else None


@contextmanager
def running_bind(folder: Path, address: str) -> Iterator[Bind]:
    """Runs an authoritative server without zones in a new `folder`."""
    folder.mkdir()
    (folder / "zones.conf").touch()
    with running_named(folder, address, "recursion no; dnssec-validation no;", ['include "zones.conf";']) as process:
        yield Bind(folder, address, process)


@contextmanager
def running_bind_resolver(folder: Path, address: str, server: str, ds: str) -> Iterator[None]:
    """Runs a resolver that trusts a DS record, and knows only the `server` of that record's zone."""
    folder.mkdir()
    zone, _, _, tag, algorithm, digest_type, digest = ds.split()
    (folder / "hints").write_text(f". 3600 NS root.\nroot. 3600 A {server}\n")
    statements = [
        'zone "." { type hint; file "hints"; };',
        f'zone "{zone}" {{ type static-stub; server-addresses {{ {server}; }}; }};',
        f'trust-anchors {{ {zone} static-ds {tag} {algorithm} {digest_type} "{digest}"; }};',
    ]
    options = "dnssec-validation yes; trust-anchor-telemetry no; allow-recursion { 127.0.0.0/8; };"
    with running_named(folder, address, options, statements):
        yield


@contextmanager
def running_named(
    folder: Path, address: str, options: str, statements: Sequence[str]
) -> Iterator[subprocess.Popen[bytes]]:
    assert NAMED
    text = OPTIONS.format(folder=folder, address=address, more=options) + "\n".join(statements)
    (folder / "named.conf").write_text(text)
    log = folder / "log"
    command = [NAMED, "-4", "-g", "-n", "1", "-c", "named.conf"]
    with log.open("w") as output, subprocess.Popen(command, cwd=folder, stdout=output, stderr=output) as process:
        try:
            eventually(lambda: process.poll() is not None or " running\n" in log.read_text())
            assert process.poll() is None, log.read_text()
            yield process
        finally:
            process.kill()
