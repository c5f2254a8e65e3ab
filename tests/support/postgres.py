"""A real PostgreSQL server as a process on loopback."""

import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support.waiting import TIMEOUT, eventually

OWNER = "nobody" if os.geteuid() == 0 else None
"""PostgreSQL refuses to run as root."""

SUPERUSER = "postgres"


def postgres_program(name: str) -> str:
    """The path of a program of the newest PostgreSQL from Debian. Skips the test if there is none."""
    servers = sorted(Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    if not servers:
        pytest.skip("PostgreSQL is not installed: run `make tools`")
    return str(servers[-1].with_name(name))


@dataclass
class Postgres:
    """A server with its data in `folder`. Fill that with `create` or with pg_basebackup, and then `start` it."""

    folder: Path
    address: str
    port: int
    process: subprocess.Popen[bytes] | None = None

    @property
    def data(self) -> Path:
        return self.folder / "data"

    @property
    def log(self) -> Path:
        return self.folder / "log"

    def run(self, name: str, *arguments: str) -> str:
        """The output of one of PostgreSQL's programs, which runs as the owner of the data."""
        command = [postgres_program(name), *arguments]
        done = subprocess.run(command, user=OWNER, cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def create(self) -> None:
        """An empty database that trusts all clients and standbys on loopback."""
        self.run("initdb", "--no-sync", "--no-locale", "--auth=trust", f"--username={SUPERUSER}", str(self.data))
        self.allow("host all all 127.0.0.0/8 trust", "host replication all 127.0.0.0/8 trust")

    def allow(self, *rules: str) -> None:
        """Replaces pg_hba.conf. The server reads it when it starts."""
        (self.data / "pg_hba.conf").write_text("\n".join(rules) + "\n")

    def start(self, *settings: str) -> None:
        """Returns when the server is ready, or is a standby. Each setting is `name=value`."""
        usual = (f"listen_addresses={self.address}", f"port={self.port}", "unix_socket_directories=", "fsync=off")
        options = [f"--{setting}" for setting in (*usual, "shared_buffers=1MB", *settings)]
        with self.log.open("a") as output:
            command = [postgres_program("postgres"), "-D", str(self.data), *options]
            process = subprocess.Popen(command, user=OWNER, cwd=self.folder, stdout=output, stderr=output)
        self.process = process
        eventually(lambda: process.poll() is not None or self._has_started())
        assert process.poll() is None, self.log.read_text()

    def stop(self, how: signal.Signals = signal.SIGINT) -> None:
        """SIGINT is a fast shutdown, and SIGQUIT is like a crash."""
        if self.process:
            self.process.send_signal(how)
            self.process.wait(TIMEOUT)
            self.process = None

    def sql(self, statement: str) -> str:
        """The rows of the result, one on each line."""
        server = f"host={self.address} port={self.port} user={SUPERUSER}"
        return self.run("psql", "--no-psqlrc", "--tuples-only", "--no-align", "--command", statement, server)

    def _has_started(self) -> bool:
        try:
            status = (self.data / "postmaster.pid").read_text().split()[-1:]
        except FileNotFoundError:
            return False
        return status in (["ready"], ["standby"])


@contextmanager
def postgres(address: str, port: int) -> Iterator[Postgres]:
    """A server without data, which is stopped after the block. Its owner cannot enter the folders of pytest."""
    postgres_program("postgres")
    with tempfile.TemporaryDirectory() as name:
        if OWNER:
            shutil.chown(name, OWNER)
        server = Postgres(Path(name), address, port)
        try:
            yield server
        finally:
            server.stop(signal.SIGQUIT)
