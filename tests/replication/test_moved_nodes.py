"""A node has moved only if its URL no longer leads to it."""

import socket
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import AsyncMock

import pytest

from tests.replication.in_process_cluster import Cluster
from tests.support import given
from trunkline.replication import moved_nodes
from trunkline.replication.members import StatusOrigin

pytestmark = pytest.mark.anyio

BY_NAME = "https://ns2.example.com:8443"
BY_ADDRESS = "https://192.0.2.2:8443"


@pytest.mark.slow_cases
@pytest.mark.parametrize(("resolved", "has_moved"), [("192.0.2.2", False), ("192.0.2.7", True), (None, True)])
async def test_slow_node_has_not_moved_while_its_name_resolves_to_its_address(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, resolved: str | None, has_moved: bool
) -> None:
    def look_up(*_: Any) -> list[Any]:
        if resolved is None:
            raise socket.gaierror(socket.EAI_NONAME, "no such name")
        return [(0, 0, 0, "", (resolved, 0))]

    async def connect(url: str) -> Any:
        if url == BY_NAME:
            raise TimeoutError
        return AsyncMock(note=AsyncMock(return_value=[status]))

    monkeypatch.setattr(socket, "getaddrinfo", look_up)
    monkeypatch.setattr(moved_nodes, "ROLE_TIMEOUT", 60.0)
    async with Cluster(tmp_path).running(given.zone("example.com")) as (first, second, _):
        members = first.members
        status = replace(second.members.this(), url=BY_NAME, reachable=True)
        monkeypatch.setattr(members, "others", lambda: (status,))
        members.failing_urls.add(BY_NAME)
        members.origins["ns2"] = StatusOrigin("192.0.2.2", at=0.0)
        await moved_nodes.MovedNodes(members, connect).report()
        assert members.moved == ({"ns2": BY_ADDRESS} if has_moved else {})
