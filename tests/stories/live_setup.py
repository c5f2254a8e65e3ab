"""Three real servers and a node that checks them each second, for live tests with their own documents."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.support.ports import free_port
from tests.support.processes import Node, Server, running_node
from tests.support.waiting import eventually
from trunkline.results.status import AddressStatus

SERVERS = {"one": "127.4.0.1", "two": "127.4.0.2", "three": "127.4.0.3"}
ONE, TWO, THREE = SERVERS.values()
NAME = "www.example.com"
PLAIN = "127.9.9.9"


@dataclass
class Setup:
    """`node` may be ended and restarted; `servers` are up unless a test stopped them."""

    folder: Path
    node: Node
    servers: dict[str, Server]
    port: int

    def apply(self, *pools: Mapping[str, Any], **domain: Any) -> None:
        """Applies the access domain NAME with these pools and waits for the checks of their servers; fails if it is
        refused."""
        refused = self.try_to_apply(*pools, **domain)
        assert refused == "", refused
        self.settle()

    def try_to_apply(self, *pools: Mapping[str, Any], addresses: Mapping[str, Any] | None = None, **domain: Any) -> str:
        """The error message of the command, empty if it succeeded."""
        file = self.folder / "gtm.yaml"
        file.write_text(yaml.safe_dump(documents(self.port, pools, addresses or {}, domain)))
        done = self.node.run("apply", str(file), "--prune")
        return done.stderr if done.returncode else ""

    def settle(self) -> None:
        """Waits until every check has the current state of its server.

        A check that ran while its server was killed fails with another reason than the later ones.
        """
        for name, server in self.servers.items():
            state = "ok" if server.process.poll() is None else "refused"
            eventually(lambda name=name: self.state(name), lambda found, state=state: found in (state, None))

    def state(self, name: str) -> str | None:
        """The state of its check, or the first word of the reason if that is `alert`; None without a check."""
        with self.node.client() as client:
            rows = {row.name: row for row in client.statuses(AddressStatus)}
        if name not in rows or not rows[name].tasks:
            return None
        task = rows[name].tasks[0]
        return task.detail.split()[0] if task.state == "alert" else task.state

    def fail(self, *names: str) -> None:
        for name in names:
            self.servers[name].kill()
        self.settle()

    def restore(self, *names: str) -> None:
        for name in names:
            if self.servers[name].process.poll() is not None:
                self.servers[name] = Server(SERVERS[name], self.port)
        self.settle()

    def get(self, *addresses: str, client: str = "8.8.8.8") -> None:
        """Waits until this client gets these addresses."""
        eventually(lambda: self.node.ask(client, NAME), lambda answer: answer == set(addresses))

    def restart(self) -> None:
        """Restarts the node with the same state folder and ports."""
        self.node.end()
        self.node = Node(self.node.state, dns=self.node.dns, http=self.node.http)
        eventually(self.node.is_fresh)


def documents(
    port: int, pools: tuple[Mapping[str, Any], ...], addresses: Mapping[str, Any], domain: Mapping[str, Any]
) -> dict[str, Any]:
    """Sections of a file: three monitored addresses named like their servers, these pools, and the access domain."""
    check = {"name": "web", "protocol": "http", "interval": 1, "timeout": 1, "evaluation_count": 1, "port": port}
    records = [
        {"name": "@", "type": "NS", "data": ["ns1"]},
        {"name": "www", "type": "A", "data": [PLAIN]},
        {"name": "plain", "type": "A", "data": [PLAIN]},
    ]
    references = [{"pool": pool["name"], **pool.get("reference", {})} for pool in pools]
    return {
        "zones": [{"name": "example.com", "records": records}],
        "monitors": [check | {"avoid_unsteady": False}],  # the stories stop the same servers again and again
        "addresses": [
            {"name": name, "endpoint": endpoint, "monitors": ["web"], **addresses.get(name, {})}
            for name, endpoint in SERVERS.items()
        ],
        "pools": [{key: value for key, value in pool.items() if key != "reference"} for pool in pools],
        "access_domains": [{"name": NAME, "enabled": True, "ttl": 1, "pools": references, **domain}],
    }


def pool(name: str, *addresses: str, reference: Mapping[str, Any] | None = None, **fields: Any) -> dict[str, Any]:
    """A pool of these addresses; `reference` has the fields of the access domain's reference to it."""
    return {"name": name, "addresses": list(addresses), "reference": reference or {}, **fields}


@contextmanager
def set_up(folder: Path) -> Iterator[Setup]:
    """Servers and a node that run during the block."""
    port = free_port()
    servers = {name: Server(address, port) for name, address in SERVERS.items()}
    with running_node(folder / "state", dns=free_port(), http=free_port()) as node:
        setup = Setup(folder, node, servers, port)
        try:
            eventually(node.is_ready)
            yield setup
        finally:
            setup.node.end()
            for server in setup.servers.values():
                server.kill()
