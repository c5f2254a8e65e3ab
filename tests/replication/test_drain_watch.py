"""A DNS port that refuses connections does not always show that its node has stopped."""

import socket
import time
from dataclasses import replace
from pathlib import Path

import pytest

from tests.support.in_process_node import NodeHarness, healthy
from tests.support.ports import free_port
from trunkline.replication.drain_watch import CONFIRM_TIMEOUT, DrainWatch, Port, _Drain
from trunkline.replication.members import Members
from trunkline.results.nodes import DnsListener, Member, NodeRole

pytestmark = pytest.mark.anyio

OTHER = Member("ns2", NodeRole.REPLICA, version="", revision=0, published=0, heard=None, reachable=True, unwritten="0")


async def test_a_node_whose_statuses_arrive_has_not_stopped(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        watch = DrainWatch(Members(harness.node))
        watch._ports[OTHER.name] = Port.REFUSES
        arrived = time.time() - 2 * CONFIRM_TIMEOUT
        drain = _Drain(arrived, arrived)
        gaps = [watch._gap(replace(OTHER, heard=heard), "left", drain) for heard in (arrived - 1, arrived + 1)]
        assert [gap and gap.kind for gap in gaps] == ["stopped", "answered"]


async def test_a_refusal_at_a_guessed_host_counts_only_if_the_url_refuses_too(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        watch = DrainWatch(Members(harness.node))
        http = free_port()
        guessed = replace(OTHER, url=f"http://127.0.0.1:{http}", dns=(DnsListener("0.0.0.0", free_port()),))
        announced = replace(guessed, dns=(DnsListener("127.0.0.1", free_port()),))
        with socket.create_server(("127.0.0.1", http)):
            assert await watch._port_of(guessed) is Port.SILENT
            assert await watch._port_of(announced) is Port.REFUSES
        assert await watch._port_of(guessed) is Port.REFUSES
