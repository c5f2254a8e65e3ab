"""Nodes of two releases side by side, as in an upgrade from node to node."""

from pathlib import Path
from typing import Any

import pytest
from pydantic import TypeAdapter

from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.checks.agent_protocol import Reports
from trunkline.replication.source import COPY, REQUEST, WRITES
from trunkline.results.nodes import Member
from trunkline.store.contract import Edit

pytestmark = pytest.mark.anyio

CHANGE = {"kind": "pool", "key": "a", "before": None, "after": {"name": "a"}}
WRITE = {"revision": 3, "at": 1.5, "by": "ann", "why": "a test", "changes": [CHANGE]}
MESSAGES: list[tuple[TypeAdapter[Any], dict[str, Any]]] = [
    (
        TypeAdapter(Member),
        {
            "name": "ns1",
            "role": "primary",
            "version": "1.0",
            "revision": 3,
            "published": 3,
            "heard": 1.5,
            "reachable": True,
        },
    ),
    (
        COPY,
        {
            "contents": {"revision": 3, "documents": [{"kind": "pool", "key": "a", "body": {}, "revision": 3}]},
            "last": WRITE,
        },
    ),
    (WRITES, {"writes": [WRITE]}),
    (
        REQUEST,
        {
            "edits": [{"kind": "pool", "key": "a", "body": {}, "expected": None}],
            "by": "ann",
            "why": "",
            "at": 1.5,
            "expected": 2,
            "token": None,
        },
    ),
    (
        TypeAdapter(Reports),
        {
            "place": "ns1",
            "reports": [
                {
                    "address": "a",
                    "endpoint": "192.0.2.1",
                    "monitor": "web",
                    "port": 80,
                    "state": "ok",
                    "detail": "connected",
                    "ago": 1,
                    "lasts": 9,
                }
            ],
        },
    ),
]
"""What the first release with several nodes sends: fields that are added later have defaults."""


@pytest.mark.parametrize(("kind", "message"), MESSAGES)
def test_messages_of_other_releases_are_read(kind: TypeAdapter[Any], message: dict[str, Any]) -> None:
    assert kind.validate_python(with_new_fields(message)) == kind.validate_python(message)


def with_new_fields(message: Any) -> Any:
    """As a newer release may send it. Documents are left out: their fields are checked."""
    if isinstance(message, list):
        return [with_new_fields(item) for item in message]
    if isinstance(message, dict):
        free = {"body", "after", "before"}
        return {name: value if name in free else with_new_fields(value) for name, value in message.items()} | {"new": 1}
    return message


async def test_document_of_a_newer_release_leaves_the_former_answers(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        answer = harness.query("one.example.com")
        await harness.store.write([Edit("setup", "new", {"x": 1})], by="ns2", why="", at=1.0)
        await harness.store.write([Edit("pool", "Left", {"name": "Left", "new": 1})], by="ns2", why="", at=1.0)
        await wait_until(lambda: "this version cannot read" in str(harness.node.reason))
        assert harness.query("one.example.com") == answer != set()
