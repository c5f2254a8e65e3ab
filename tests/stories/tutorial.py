"""The tutorial's servers and node, and the expected answer for each client."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from processes import CLIENTS, MOBILE, SERVERS, TELECOM, UNICOM, Node, Server, eventually

from trunkline.documents.reading.read import read_texts
from trunkline.results.status import AddressStatus

OWN = {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}, "default": {MOBILE}}
"""The expected answers when all servers are up."""


def expected_answers(*addresses: str) -> dict[str, set[str]]:
    return {line: set(addresses) for line in CLIENTS}


@dataclass
class Tutorial:
    """Servers by carrier, the node, and the file with its documents."""

    node: Node
    servers: dict[str, Server]
    port: int
    file: Path
    _revision: int = field(default=0, init=False)
    """Of the node's documents when they were last those of the file."""

    def restore(self) -> None:
        """Restores the documents of the file and all servers, so that every client gets its own carrier's server."""
        for carrier, server in self.servers.items():
            if server.process.poll() is None:
                server.resume()
            else:
                self.servers[carrier] = Server(SERVERS[carrier], self.port)
        self._restore_documents()
        eventually(self.node.answers, lambda found: found == OWN)
        eventually(lambda: all(row.tasks[0].state == "ok" for row in self.statuses()))

    def _restore_documents(self) -> None:
        with self.node.client() as client:
            if client.documents().revision == self._revision:
                return
            for override in client.list("override").body:
                client.delete("override", override["name"])
            client.apply((one.document for one in read_texts([(self.file.name, self.file.read_text())])), prune=True)
            self._revision = client.documents().revision

    def statuses(self) -> Sequence[AddressStatus]:
        with self.node.client() as client:
            return client.statuses(AddressStatus)
