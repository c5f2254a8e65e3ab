"""A real file with provinces is imported into the line table of a node, and the import is rolled back."""

import re
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.stories.streams import Stream
from tests.support.given import addresses, domain, pool, records, zone
from tests.support.ports import free_port
from tests.support.processes import Node, running_node
from tests.support.real_files import ip2region
from tests.support.waiting import eventually

NAME = "www.example.com"
GUANGDONG = "192.0.2.1"
TELECOM = "192.0.2.2"
UNICOM = "192.0.2.3"
DEFAULT = "192.0.2.4"

EMBEDDED = {
    "202.96.128.86": TELECOM,  # Telecom in Guangdong, whose network names contain no province
    "14.18.0.1": TELECOM,
    "61.132.163.68": TELECOM,  # Telecom in Anhui
    "210.21.196.6": UNICOM,  # Unicom in Guangdong
    "8.8.8.8": DEFAULT,
}
"""The expected answers with the embedded table."""

IMPORTED = EMBEDDED | {"202.96.128.86": GUANGDONG, "14.18.0.1": GUANGDONG}
"""The expected answers when provinces are known."""


@pytest.fixture(scope="module")
def xdb() -> Path:
    return ip2region()


@pytest.fixture
def node(xdb: Path, tmp_path: Path) -> Iterator[Node]:
    with running_node(tmp_path / "state", dns=free_port(), http=free_port()) as node:
        eventually(node.is_ready)
        assert node.run("lines", "rollback").returncode == 0  # to the embedded table without provinces
        with node.client() as client:
            client.apply(documents())
        eventually(lambda: answers(node), lambda answers: answers == EMBEDDED)
        yield node


def documents() -> list[object]:
    """A pool with one address for each line."""
    lines = {"Guangdong": "cn_telecom_guangdong", "Telecom": "telecom", "Unicom": "unicom", "Others": "default"}
    served = [{"pool": name, "lines": [line]} for name, line in lines.items()]
    return [
        *addresses(*lines),
        *(pool(name, [name]) for name in lines),
        zone("example.com", records("www", "A", "192.0.2.99")),
        domain(NAME, served, policy="source_nearest"),
    ]


def answers(node: Node) -> dict[str, str]:
    """The address in the answer for each client."""
    return {client: ",".join(node.ask(client, NAME)) for client in EMBEDDED}


def lines(node: Node, *arguments: str) -> str:
    """The output of a `trunkline lines` command, which must succeed."""
    ended = node.run("lines", *arguments)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout


def test_imported_provinces_change_answers_without_a_lost_query_until_rolled_back(
    node: Node, xdb: Path, tmp_path: Path
) -> None:
    with Stream(node, NAME, client="14.18.0.1") as stream:
        output = lines(node, "import", str(xdb), "--name", "provinces", "--reason", "provinces at last")
        answered = stream.answered
        eventually(lambda: stream.answered > answered + 100)
    assert re.search(rf" → \S+ for {NAME}", output)
    assert stream.lost == 0
    assert sorted(map(sorted, stream.answers)) == [[GUANGDONG], [TELECOM]]
    assert answers(node) == IMPORTED
    assert "cn_telecom_guangdong › cn_telecom_huanan › telecom" in lines(node, "show", "14.18.0.1")

    node.end(signal.SIGKILL)
    with running_node(tmp_path / "state", dns=node.dns, http=node.http) as again:
        eventually(again.is_fresh)
        assert answers(again) == IMPORTED
        assert "provinces" in lines(again, "layers")

        lines(again, "rollback", "--reason", "one more night without")
        assert answers(again) == EMBEDDED
        assert "provinces" not in lines(again, "layers").split()
