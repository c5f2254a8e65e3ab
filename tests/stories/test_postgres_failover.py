"""A client writes through a name while real PostgreSQL servers fail over. No write reaches the former primary."""

import signal
import socket
import struct
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import dns.exception
import pytest

from tests.support.ports import free_port
from tests.support.postgres import SUPERUSER, postgres
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually

NAME = "db.example.com"
PRIMARY = "127.0.72.1"
STANDBY = "127.0.72.2"
TTL = 1

FILE = """\
zones: [{{name: example.com, records: [{{name: '@', type: NS, data: [ns1.example.net.]}}]}}]
monitors:
  - {{name: db, protocol: tcp, port: {port}, interval: 1, timeout: 1, evaluation_count: 2, avoid_unsteady: false}}
addresses:
  - {{name: db-a, endpoint: 127.0.72.1, monitors: [db]}}
  - {{name: db-b, endpoint: 127.0.72.2, monitors: [db]}}
pools: [{{name: {pool}, policy: sequence, sequence_mode: manual_failback, addresses: [db-a, db-b]}}]
access_domains: [{{name: db.example.com, enabled: true, ttl: 1, pools: [{pool}]}}]
"""


class Writer(threading.Thread):
    """Asks each node in turn for the name, and inserts a row at the address that it gets."""

    def __init__(self, nodes: dict[str, Node], port: int) -> None:
        super().__init__(daemon=True)
        self.stopped = threading.Event()
        self._nodes = nodes
        self._port = port

    def run(self) -> None:
        while not self.stopped.wait(0.1):
            for name, node in list(self._nodes.items()):
                with suppress(dns.exception.DNSException, OSError):
                    asked = time.time()
                    for address in node.ask("198.51.100.1", NAME, within=0.2):
                        self._send(address, f"insert into writes values ('{name}', {asked})")

    def _send(self, address: str, statement: str) -> None:
        """Speaks the protocol itself, because psql would take a process for each row."""
        login = struct.pack("!I", 3 << 16) + f"user\0{SUPERUSER}\0\0".encode()
        query = statement.encode() + b"\0"
        with socket.create_connection((address, self._port), timeout=5) as connection:
            connection.sendall(struct.pack("!I", len(login) + 4) + login)
            connection.sendall(b"Q" + struct.pack("!I", len(query) + 4) + query + b"X\0\0\0\4")
            while connection.recv(4096):
                pass


@pytest.mark.slow
def test_no_write_reaches_the_former_primary(tmp_path: Path) -> None:
    port = free_port()
    ports = {name: {"http": free_port(), "dns": free_port()} for name in ("ns1", "ns2")}
    token = str(tmp_path / "ns1" / "token")
    options = {"ns1": (), "ns2": ("--follow", f"http://127.0.0.1:{ports['ns1']['http']}", "--follow-token-file", token)}
    nodes: dict[str, Node] = {}
    with ExitStack() as stack:
        primary = stack.enter_context(postgres(PRIMARY, port))
        standby = stack.enter_context(postgres(STANDBY, port))

        def start_node(name: str) -> None:
            running = running_node(tmp_path / name, "--location", name, *options[name], **ports[name])
            nodes[name] = stack.enter_context(running)

        def apply(pool: str) -> None:
            (tmp_path / "db.yaml").write_text(FILE.format(port=port, pool=pool))
            done = nodes["ns1"].run("apply", str(tmp_path / "db.yaml"), "--prune", "--refuse-harm")
            assert done.returncode == 0, done.stdout + done.stderr

        def wait_until_available(*addresses: str) -> None:
            for node in nodes.values():
                with node.client() as client:
                    eventually(
                        lambda: {row.name for row in client.statuses("address") if row.available} == set(addresses)
                    )

        def wait_for_writes_at_the_standby() -> None:
            query = f"select count(distinct node) from writes where asked > {time.time()}"
            eventually(lambda: standby.sql(query) == "2")

        primary.create()
        primary.start()
        primary.sql("create table writes (node text, asked float8)")
        source = f"host={PRIMARY} port={port} user={SUPERUSER}"
        standby.run("pg_basebackup", "-d", source, "-D", str(standby.data), "-R", "--no-sync", "--checkpoint=fast")
        standby.start()
        start_node("ns1")
        eventually(nodes["ns1"].is_ready)
        apply("db")
        start_node("ns2")
        eventually(nodes["ns2"].is_fresh)
        writer = Writer(nodes, port)
        writer.start()
        stack.callback(writer.stopped.set)
        wait_for_writes_at_the_standby()  # by replication

        primary.stop(signal.SIGQUIT)
        standby.sql("select pg_promote()")
        wait_for_writes_at_the_standby()
        caches_expired = time.time() + TTL

        primary.start()
        wait_until_available("db-a", "db-b")
        wait_for_writes_at_the_standby()

        standby.stop()
        wait_until_available("db-a")
        with nodes["ns1"].client() as client:
            eventually(
                lambda: ("outage", "critical") in {(row.kind, row.severity) for row in client.problems().problems}
            )
        standby.start()
        wait_until_available("db-a", "db-b")

        apply("orders")
        wait_for_writes_at_the_standby()

        for node in nodes.values():
            node.end(signal.SIGKILL)
        for name in ("ns2", "ns1"):
            start_node(name)
        for node in nodes.values():
            eventually(node.is_fresh)
        wait_until_available("db-a", "db-b")
        wait_for_writes_at_the_standby()
        late_writes = f"select count(*) from writes where asked > {caches_expired}"
        assert primary.sql(late_writes) == "0"

        eventually(lambda: nodes["ns2"].run("fail-back", NAME).returncode == 0)  # once it has found the primary again
        eventually(lambda: primary.sql(late_writes) != "0")
