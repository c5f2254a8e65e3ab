"""A real Knot DNS on the loopback interface: the primary server of zones in tests."""

import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import pytest

from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT, eventually

SECRET = "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="
KEY = {"name": "transfer", "secret": SECRET}

SERVER = """
server:
  listen: 127.0.0.1@{port}
  rundir: {folder}
database:
  storage: {folder}
key:
  - id: transfer
    algorithm: hmac-sha256
    secret: {secret}
"""
"""The part of the configuration that primary and secondary servers share."""

CONFIGURATION = (
    SERVER
    + """\
{remotes}acl:
  - id: transfers
    action: transfer
    key: transfer
template:
  - id: default
    storage: {folder}
    zonefile-load: difference
    acl: transfers
{notify}zone:
  - domain: example.com
"""
)


class Knot:
    """The primary server of example.com. It transfers the zone to clients that have the key.

    `notifies` is the port of a secondary server on this machine that gets a NOTIFY after each change.
    """

    def __init__(self, folder: Path, notifies: int = 0) -> None:
        if not shutil.which("knotd"):
            pytest.skip("needs Knot DNS: `make tools` installs it")
        self.port = free_port()
        self._folder = folder
        self._serial = 0
        self._process: subprocess.Popen[bytes] | None = None
        folder.mkdir()
        remotes = f"remote:\n  - id: other\n    address: 127.0.0.1@{notifies}\n    key: transfer\n" if notifies else ""
        notify = "    notify: other\n" if notifies else ""
        text = CONFIGURATION.format(port=self.port, folder=folder, secret=SECRET, remotes=remotes, notify=notify)
        (folder / "knot.conf").write_text(text)

    @property
    def address(self) -> str:
        """The address and port, as in the field `primaries`."""
        return f"127.0.0.1:{self.port}"

    def load(self, *records: str, refresh: int = 5) -> int:
        """Replaces all records except those of the name server. Returns the new serial once it is served."""
        self._serial += 1
        soa = f"@ 60 SOA ns1 admin {self._serial} {refresh} 5 3600 60"
        text = "\n".join([soa, "@ 60 NS ns1", "ns1 60 A 192.0.2.53", *records, ""])
        (self._folder / "example.com.zone").write_text(text)
        if self._process:
            self._process.send_signal(signal.SIGHUP)
            self._wait_for_serial()
        return self._serial

    def restore(self, *records: str) -> None:
        """Replaces the server by a new one with these records and serial 1."""
        self.stop()
        for path in self._folder.iterdir():
            if path.is_dir():
                shutil.rmtree(path)  # the journal, which continues the former serials
        self._serial = 0
        self.load(*records)
        self.start()

    def start(self) -> None:
        """Starts the server and waits until it answers."""
        with (self._folder / "log").open("a") as log:
            command = ["knotd", "--config", str(self._folder / "knot.conf")]
            self._process = subprocess.Popen(command, stdout=log, stderr=log)
        self._wait_for_serial()

    def stop(self) -> None:
        """Stops the server and waits until it has ended."""
        if self._process:
            self._process.terminate()
            self._process.wait(TIMEOUT)
            self._process = None

    def _served_serial(self) -> int | None:
        """The serial of example.com; None while the server does not listen or has not loaded the zone."""
        query = dns.message.make_query("example.com", "SOA")
        try:
            response = dns.query.tcp(query, "127.0.0.1", port=self.port, timeout=5)
        except OSError, EOFError, dns.exception.DNSException:
            return None
        return response.answer[0][0].serial if response.answer else None

    def _wait_for_serial(self) -> None:
        try:
            eventually(self._served_serial, lambda serial: serial == self._serial)
        except AssertionError as error:
            error.add_note((self._folder / "log").read_text())
            raise


@contextmanager
def running_knot(folder: Path, *records: str, notifies: int = 0, refresh: int = 5) -> Iterator[Knot]:
    """Runs a server with these records in example.com. It sends NOTIFY to the port `notifies`, if that is given."""
    knot = Knot(folder, notifies)
    knot.load(*records, refresh=refresh)
    knot.start()
    try:
        yield knot
    finally:
        knot.stop()
