"""Real name servers on the loopback interface that keep copies of zones."""

import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import dns.exception
import dns.message
import dns.query
import pytest

from tests.support.knot_process import KEY
from tests.support.secondary_programs import PROGRAMS, CopiedZone, Setup
from tests.support.waiting import TIMEOUT


class SecondaryServer:
    """One of `PROGRAMS`. It keeps its zones in `folder`, also while it is stopped.

    The folder needs a short path, because it contains sockets. Skips the test if the program is missing.
    """

    def __init__(
        self,
        program: str,
        folder: Path,
        server: tuple[str, int],
        primary: tuple[str, int],
        zones: Sequence[CopiedZone],
        log: Path | None = None,
    ) -> None:
        if not (path := PROGRAMS[program].path):
            pytest.skip(f"needs {program}: `make tools` installs it")
        self.program = program
        self.where = server
        self._path = path
        self._log = log
        self._setup = Setup(folder, server, primary, zones)
        self._process: subprocess.Popen[bytes] | None = None

    def configure(self, zones: Sequence[CopiedZone]) -> None:
        """Replaces the configuration of the zones, for the next start."""
        self._setup = replace(self._setup, zones=zones)

    def start(self) -> None:
        """Starts the server unless it runs, and does not wait until it answers."""
        if self._process:
            return
        options = PROGRAMS[self.program].configure(self._setup)
        with self._log.open("a") if self._log else nullcontext() as log:
            self._process = subprocess.Popen([self._path, *options], stdout=log, stderr=log)

    def stop(self) -> None:
        """Stops the server and waits until it has ended."""
        if self._process:
            self._process.terminate()
            self._process.wait(TIMEOUT)
            self._process = None

    def forget(self) -> None:
        """Restarts the server without its copies of the zones."""
        self.stop()
        shutil.rmtree(self._setup.folder)
        self._setup.folder.mkdir()
        self.start()

    def answer(self, name: str, type_: str = "A") -> set[str]:
        """The data of the records, empty if there are none or the server does not respond."""
        query = dns.message.make_query(name, type_)
        try:
            response = dns.query.udp(query, self.where[0], port=self.where[1], timeout=0.5)
        except OSError, dns.exception.DNSException:
            return set()
        return {rdata.to_text() for rrset in response.answer for rdata in rrset}


@contextmanager
def running_secondary(program: str, port: int, primary: int, by: str = "ixfr") -> Iterator[SecondaryServer]:
    """Runs a server on `port` that transfers example.com from the port `primary`. It logs to the test's output."""
    with TemporaryDirectory() as folder:
        zones = [CopiedZone(key=KEY, by=by)]
        server = SecondaryServer(program, Path(folder), ("127.0.0.1", port), ("127.0.0.1", primary), zones)
        server.start()
        try:
            yield server
        finally:
            server.stop()
