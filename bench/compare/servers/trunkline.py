"""trunkline: a complete node. Its documents are applied over the API, then it is restarted from its state folder."""

import sys
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from compare.networks import CARRIERS, LINES, Networks
from compare.process import Process
from compare.queries import LOCALHOST, free_port
from compare.servers.server import CHANGED_ADDRESS, ORIGINAL_ADDRESS, START_TIMEOUT, ChangeMethod, NotServing, Server
from compare.workload import TTL, ZONE, Workload, addresses_of, domain_of, label_of
from trunkline.client import Client
from trunkline.errors import TrunklineError
from trunkline.results.documents import ApplyResult

NAMES_PER_REQUEST = 5_000
"""Names in one request, which may have at most 64 MiB."""

TIMEOUT = 600.0

SERVE = (sys.executable, "-m", "trunkline", "serve")

Sections = dict[str, list[dict[str, Any]]]


class Trunkline(Server):
    """Carriers are custom lines; each name has a pool with an address for each line. One DNS thread."""

    name = "trunkline"
    resolver = f"{LOCALHOST}:9"
    """Nothing listens there. Without a resolver, the node would ask those of the machine."""

    def __init__(self, workload: Workload, folder: Path) -> None:
        super().__init__(workload, folder)
        self.http = free_port()
        self.state = folder / "state"
        self._open_client: Client | None = None

    def prepare(self) -> None:
        """Applies the documents to a new node, waits until it answers and has saved its snapshot, and stops it."""
        self.process = Process.start(self.command(), self.folder / "log", None)
        self._wait(self._follows, START_TIMEOUT)
        began = time.monotonic()
        with self.client() as client:
            for sections in self.documents():
                client.write(ApplyResult, "POST", "/v1/apply", {"why": "the bench"}, json=sections)
        self._wait(self.ready, TIMEOUT)
        self.prepared_in = time.monotonic() - began
        self._wait(self._saved, TIMEOUT)
        self.stop()

    def documents(self) -> Iterator[Sections]:
        """The configuration, in parts that each fit into one request."""
        yield shared_documents(self.workload.networks)
        for first in range(0, self.workload.names, NAMES_PER_REQUEST):
            yield documents_of(range(first, min(first + NAMES_PER_REQUEST, self.workload.names)))

    def command(self) -> list[str]:
        """`trunkline serve`."""
        listen = ["--dns", f"{self.host}:{self.port}", "--http", f"{LOCALHOST}:{self.http}"]
        return [*SERVE, *listen, "--resolver", self.resolver, "--state", str(self.state), "--threads", "1"]

    def settle(self) -> None:
        """Waits until the node has read its documents. Until then it answers from its saved snapshot."""
        self._wait(self._follows, TIMEOUT)

    def change_methods(self) -> list[ChangeMethod]:
        """A PATCH request over an open connection."""
        client = self._open_client = self.client()
        client.status()
        document = f"{LINES[1]}-0"

        def patch(changed: bool) -> None:
            client.patch("address", document, {"endpoint": str(CHANGED_ADDRESS if changed else ORIGINAL_ADDRESS)})

        return [ChangeMethod("PATCH of the address document over the API", patch)]

    def stop(self) -> None:
        """Closes the API client, then stops the node."""
        if self._open_client:
            self._open_client.close()
        super().stop()

    @property
    def snapshot(self) -> Path:
        """The node's saved snapshot."""
        return self.state / "snapshot.bin"

    def client(self) -> Client:
        """A client of its API."""
        return Client(f"http://{LOCALHOST}:{self.http}", (self.state / "token").read_text().strip(), timeout=TIMEOUT)

    def _wait(self, condition: Callable[[], bool], timeout: float) -> None:
        deadline = time.monotonic() + timeout
        while not condition():
            if not self.running or time.monotonic() > deadline:
                raise NotServing(f"{self.name} does not answer: {self.log_end()}")
            time.sleep(0.05)

    def _saved(self) -> bool:
        return label_of(self.workload.names - 1).encode() in self.snapshot.read_bytes()

    def _follows(self) -> bool:
        """Whether the node answers from the documents in its store, not from a saved snapshot."""
        try:
            with self.client() as client:
                return not client.status().stale
        except OSError, TrunklineError:  # there is no token yet, or the API or the store is not ready
            return False


def shared_documents(networks: Networks) -> Sections:
    """The zone, and a custom line for each carrier."""
    records = [{"name": "@", "type": "NS", "data": [f"ns1.{ZONE}."]}, {"name": "ns1", "type": "A", "data": [LOCALHOST]}]
    lines = [{"name": LINES[carrier], "networks": [*networks.of(carrier)]} for carrier in CARRIERS]
    return {"zones": [{"name": ZONE, "records": records}], "lines": lines}


def documents_of(names: Iterable[int]) -> Sections:
    """Four addresses, a pool that gives each line its own, and an access domain for each name."""
    sections: Sections = {"addresses": [], "pools": [], "access_domains": []}
    for name in names:
        label = label_of(name)
        sections["addresses"] += [
            {"name": f"{line}-{name}", "endpoint": str(address)} for line, address in addresses_of(name)
        ]
        references = [{"address": f"{line}-{name}", "lines": [line]} for line in LINES]
        sections["pools"].append({"name": label, "policy": "source_nearest", "addresses": references})
        sections["access_domains"].append({"name": domain_of(name), "ttl": TTL, "enabled": True, "pools": [label]})
    return sections
