"""Upgrades three nodes of an older build one at a time, while clients query and write at all of them.

It does so with a primary and over etcd. It fails if a query gets no answer or a wrong one, if an acknowledged write is
missing at any node, or if a new node accepts a write that an old node cannot read.
"""

from __future__ import annotations

import argparse
import os
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from itertools import count
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import dns.rcode
import dns.tsig
import dns.update

from tests.support.etcd_process import running_etcd
from tests.support.ports import free_port
from tests.support.processes import addresses_of, environment
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.documents.pool import Address
from trunkline.documents.settings import Settings
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, TrunklineError

HOST = "127.0.0.1"
ZONE = "large.example"
ADDRESS = "192.0.2.1"
SECRET = "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="
NEW_SETTINGS = Settings(stale_seconds=60)
"""Settings that no release before 0.2.0 can read."""

QUERY_INTERVAL = 0.01
QUERY_TIMEOUT = 10.0
WRITE_INTERVAL = 0.5
WRITES_PER_STAGE = 4
"""Writes that each node must acknowledge before the next node is upgraded."""

ZONE_TURN = threading.Lock()
"""Nodes update the zone in turn. Simultaneous updates conflict, and a busy primary would win every time."""

OLD_LAUNCHER = "import runpy\nrunpy.run_module('trunkline', run_name='__main__', alter_sys=True)\n"
NEW_LAUNCHER = f"import os, sys\nos.execv({sys.executable!r}, [{sys.executable!r}, '-m', 'trunkline', *sys.argv[1:]])\n"


class Node:
    """A node of the old build. Replacing its launcher has the effect of installing the new package."""

    def __init__(self, folder: Path, name: str, old_python: Path, options: Sequence[str]) -> None:
        self.name = name
        self.state = folder / name
        self.log = folder / f"{name}.log"
        self.log_until_upgrade = ""
        self.dns = free_port()
        self.url = f"http://{HOST}:{free_port()}"
        self._launcher = folder / f"{name}.py"
        self._launcher.write_text(OLD_LAUNCHER)
        listen = ["--dns", f"{HOST}:{self.dns}", "--http", self.url.removeprefix("http://"), "--advertise", self.url]
        command = [old_python, self._launcher, "serve", "--state", self.state, "--place", name, *listen, *options]
        with self.log.open("w") as log:
            self._process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment(), start_new_session=True
            )
        self.queries = 0
        self.lost_queries = 0
        self.addresses: list[str] = []
        """The names of the address objects whose writes this node acknowledged."""
        self.records: list[str] = []
        """The names in the dynamic updates that this node acknowledged."""
        self.failed_writes: list[str] = []

    def client(self) -> Client:
        return Client(self.url, (self.state / "token").read_text().strip())

    def knows_nodes(self, number: int) -> bool:
        """Whether the API responds, and has the status of so many nodes."""
        with suppress(OSError, TrunklineError), self.client() as client:
            return sum(member["heard"] is not None for member in client.json("GET", "/v1/nodes")) == number
        return False

    def answers(self, name: str) -> bool:
        with suppress(dns.exception.Timeout):
            response = dns.query.udp(dns.message.make_query(name, "A"), HOST, QUERY_TIMEOUT, self.dns)
            return addresses_of(response) == {ADDRESS}
        return False

    def upgrade(self) -> None:
        """Returns when the new process has taken over."""
        self._launcher.write_text(NEW_LAUNCHER)
        self._process.send_signal(signal.SIGHUP)
        assert self._process.wait(3 * TIMEOUT) == 0, self.log.read_text()
        self.log_until_upgrade = self.log.read_text()

    def stop(self) -> None:
        """Ends the old and the new process, which share a process group."""
        with suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()

    def keep_querying(self, finished: threading.Event) -> None:
        while not finished.wait(QUERY_INTERVAL):
            self.queries += 1
            if not self.answers(f"h1.{ZONE}"):
                self.lost_queries += 1

    def keep_writing(self, finished: threading.Event) -> None:
        """Writes small objects and records of the large zone in turn."""
        for number in count():
            if finished.wait(WRITE_INTERVAL):
                return
            write = self._add_record if number % 2 else self._add_address
            try:
                write(f"{self.name}-{number}")
            except (TrunklineError, dns.exception.DNSException, OSError, EOFError) as error:
                self.failed_writes.append(repr(error))

    def _add_address(self, name: str) -> None:
        with self.client() as client:
            client.apply([Address(name=name, endpoint=ADDRESS)])
        self.addresses.append(name)

    def _add_record(self, label: str) -> None:
        update = dns.update.UpdateMessage(ZONE, keyring=dns.tsig.Key("test", SECRET))
        update.add(label, 60, "A", ADDRESS)
        with ZONE_TURN:
            rcode = dns.query.tcp(update, HOST, TIMEOUT, self.dns).rcode()
        if rcode == dns.rcode.NOERROR:
            self.records.append(f"{label}.{ZONE}")
        else:
            self.failed_writes.append(f"dynamic update: {dns.rcode.to_text(rcode)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the program trunkline in the virtual environment of the older build")
    parser.add_argument("--records", type=int, default=10_000, help="records of the zone: %(default)s")
    parser.add_argument("--only", choices=["primary", "etcd"])
    options = parser.parse_args()
    for mode in [options.only] if options.only else ["primary", "etcd"]:
        with tempfile.TemporaryDirectory() as folder, _cluster(Path(folder), mode, options.old) as nodes:
            try:
                _upgrade_under_load(nodes, options.records)
            except BaseException:
                for node in nodes:
                    print(f"--- {node.name}", *node.log.read_text().splitlines()[-30:], sep="\n")
                raise
            _print_counts(mode, nodes)


@contextmanager
def _cluster(folder: Path, mode: str, old: Path) -> Iterator[list[Node]]:
    with ExitStack() as stack:
        options = []
        if mode == "etcd":
            url = stack.enter_context(running_etcd(folder / "etcd"))
            options = ["--store", url.replace("http://", "etcd://")]
        nodes: list[Node] = []
        for name in ("ns1", "ns2", "ns3"):
            node = Node(folder, name, old.absolute().with_name("python"), options)
            stack.callback(node.stop)
            nodes.append(node)
            eventually(lambda node=node: node.knows_nodes(len(nodes)))
            if not options:
                options = ["--follow", node.url, "--follow-token-file", str(_replica_token_file(node))]
        yield nodes


def _replica_token_file(primary: Node) -> Path:
    path = primary.state.with_name("replica-token")
    path.touch(mode=0o600)
    with primary.client() as client:
        path.write_text(client.json("POST", "/v1/tokens", json={"name": "copy", "role": "replica"})["secret"])
    return path


def _upgrade_under_load(nodes: Sequence[Node], records: int) -> None:
    first, second, third = nodes
    with first.client() as client:
        client.apply([_zone(records)])
    for node in nodes:
        eventually(lambda node=node: node.answers(f"h1.{ZONE}"))
    old_build_refuses = bool(_refusal_of_new_settings(first))
    with _running([node.keep_querying for node in nodes]):
        with _running([node.keep_writing for node in nodes]):
            # In this order, a new replica follows an old primary, and then an old replica follows a new primary.
            for node in (second, first, third):
                node.upgrade()
                _wait_for_writes(nodes)
                waits_for_others = "upgrade all nodes first" in _refusal_of_new_settings(node)
                assert waits_for_others == (old_build_refuses and node is not third), node.name
        with second.client() as client:
            client.apply([NEW_SETTINGS])
        for node in nodes:
            _require_all_writes(node, nodes)
    assert [node.lost_queries for node in nodes] == [0, 0, 0]


def _zone(records: int) -> Zone:
    hosts = [{"name": f"h{number}", "type": "A", "data": ADDRESS} for number in range(records)]
    name_server = {"type": "NS", "data": "ns1.example.net."}
    updates = [{"key": {"name": "test", "secret": SECRET}}]
    return Zone.model_validate({"name": ZONE, "records": [name_server, *hosts], "updates": updates})


@contextmanager
def _running(loops: Sequence[Callable[[threading.Event], None]]) -> Iterator[None]:
    finished = threading.Event()
    threads = [threading.Thread(target=loop, args=(finished,)) for loop in loops]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        finished.set()
        for thread in threads:
            thread.join()


def _wait_for_writes(nodes: Sequence[Node]) -> None:
    """Waits until each node has acknowledged more writes of both kinds."""
    for names in [names for node in nodes for names in (node.addresses, node.records)]:
        wanted = len(names) + WRITES_PER_STAGE // 2
        eventually(lambda names=names, wanted=wanted: len(names) >= wanted)


def _refusal_of_new_settings(node: Node) -> str:
    """The node's error; empty if it accepts them."""
    with node.client() as client:
        try:
            client.plan([NEW_SETTINGS])
        except DocumentError as error:
            return str(error)
    return ""


def _require_all_writes(node: Node, writers: Sequence[Node]) -> None:
    acknowledged = {name for writer in writers for name in writer.addresses}
    with node.client() as client:
        eventually(lambda: "stale_seconds" in str(client.documents().body.get("settings")))  # the last write
        stored = {address["name"] for address in client.documents().body["addresses"]}
    assert acknowledged <= stored, node.name
    for name in [name for writer in writers for name in writer.records]:
        eventually(lambda name=name: node.answers(name))
    assert "Traceback" not in node.log.read_text().removeprefix(node.log_until_upgrade), node.name


def _print_counts(mode: str, nodes: Sequence[Node]) -> None:
    queries = sum(node.queries for node in nodes)
    writes = sum(len(node.addresses) + len(node.records) for node in nodes)
    failures = [failure for node in nodes for failure in node.failed_writes]
    print(f"{mode}: {queries:,} queries and {writes:,} acknowledged writes, none lost; {len(failures)} writes failed")
    for failure in sorted(set(failures)):
        print(f"  {failures.count(failure)} times {failure[:200]}")


if __name__ == "__main__":
    main()
