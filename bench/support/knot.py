"""Runs Knot DNS on loopback, to compare its answers."""

import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import dns.rcode

Address = tuple[str, int]
TIMEOUT = 10.0
"""Seconds for knotd to start."""
HOW_TO_INSTALL = "knotd is not installed: on Debian `apt-get install knot`, elsewhere the package knot or knot-dns"

CONFIG = """
server:
  rundir: {folder}
  listen: 127.0.0.1@{port}
  udp-workers: 1
  tcp-workers: 1
  edns-client-subnet: on
log:
  - target: stderr
    any: error
database:
  storage: {folder}
template:
  - id: default
    storage: {folder}
    zonefile-sync: -1
    journal-content: none
zone:
"""


def is_installed() -> bool:
    return shutil.which("knotd") is not None


@contextmanager
def knot(zones: Mapping[str, str]) -> Iterator[Address]:
    """Runs Knot with these zone files, by origin, on a free port and in a temporary folder."""
    with knot_process(zones) as (address, _):
        yield address


@contextmanager
def knot_process(zones: Mapping[str, str], signed: Collection[str] = ()) -> Iterator[tuple[Address, int]]:
    """Runs Knot, and yields its address and process id. It signs the `signed` zones online, with ECDSA P-256."""
    with socket.socket() as taker:
        taker.bind(("127.0.0.1", 0))
        port = taker.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        for origin, text in zones.items():
            Path(folder, f"{origin}zone").write_text(text)
        modules = dict.fromkeys(signed, "    module: mod-onlinesign\n")
        listed = "".join(f"  - domain: {origin}\n    file: {origin}zone\n{modules.get(origin, '')}" for origin in zones)
        config = Path(folder, "knot.conf")
        config.write_text(CONFIG.format(folder=folder, port=port) + listed)
        with subprocess.Popen(["knotd", "-c", str(config)]) as process:
            try:
                for origin in zones:
                    wait_for(("127.0.0.1", port), origin)
                yield ("127.0.0.1", port), process.pid
            finally:
                end(process)


def end(process: subprocess.Popen[bytes]) -> None:
    """Ends the process, even if it hangs."""
    process.terminate()
    try:
        process.wait(1)
    except subprocess.TimeoutExpired:
        process.kill()


def wait_for(address: Address, origin: str) -> None:
    """Waits until the server answers for the zone."""
    host, port = address
    deadline = time.monotonic() + TIMEOUT
    query = dns.message.make_query(origin, "SOA")
    while time.monotonic() < deadline:
        with suppress(OSError, dns.exception.DNSException):
            if dns.query.tcp(query, host, TIMEOUT, port).rcode() == dns.rcode.NOERROR:
                return
        time.sleep(0.02)
    sys.exit(f"knotd does not answer for {origin}")
