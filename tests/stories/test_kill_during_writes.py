"""A node that is killed during continuous writes loses no acknowledged write, and keeps no partial one."""

import random
import threading
from ipaddress import IPv4Address
from itertools import count
from pathlib import Path

import pytest

from tests.support import given
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.errors import TrunklineError

STEERED = "steered.storm.example"
PLAIN = "plain.storm.example"


def written(number: int) -> list[Document]:
    """Two documents that contain the same number, each in a different field."""
    address = str(IPv4Address("10.0.0.0") + number)
    return [given.address("storm", address), given.zone("storm.example", given.records("plain", "A", address, ttl=1))]


class ContinuousWrites(threading.Thread):
    """Writes one number after the other until the node has ended."""

    def __init__(self, client: Client, first: int) -> None:
        super().__init__(daemon=True)
        self.client = client
        self.first = first
        self.sent = self.acknowledged = first - 1

    def run(self) -> None:
        try:
            for number in count(self.first):
                self.sent = number
                self.client.apply(written(number))
                self.acknowledged = number
        except TrunklineError:
            return


def number_of(addresses: set[str]) -> int:
    (address,) = addresses
    return int(IPv4Address(address)) - int(IPv4Address("10.0.0.0"))


def number_in_documents(node: Node) -> int:
    """The number that both documents contain."""
    with node.client() as client:
        endpoint = client.get("address", "storm").body["endpoint"]
        zone = client.get("zone", "storm.example").body
    assert zone["records"][1]["data"] == [endpoint]
    return number_of({endpoint})


@pytest.mark.parametrize("seed", [1, 2])
def test_kill_during_writes_loses_no_acknowledged_write_and_keeps_no_partial_one(tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    first = 1
    for _ in range(2):
        with running_node(tmp_path) as node:
            eventually(node.is_fresh)
            with node.client() as client:
                client.apply([*written(first), given.pool("Storm", ["storm"]), given.domain(STEERED, ["Storm"])])
                storm = ContinuousWrites(client, first + 1)
                storm.start()
                enough = first + chance.randint(3, 40)
                eventually(lambda: storm.acknowledged >= enough)  # noqa: B023 - awaited before the next round
                node.process.kill()
                storm.join()
        with running_node(tmp_path) as node:
            eventually(node.is_fresh)
            number = number_in_documents(node)
            assert storm.acknowledged <= number <= storm.sent
            assert number_of(node.ask("8.8.8.8", STEERED)) == number_of(node.ask("8.8.8.8", PLAIN)) == number
            first = number + 1
