"""All nodes sign a zone with the same key."""

from pathlib import Path

import pytest

from tests.replication.in_process_cluster import Cluster, first
from tests.support import given
from tests.support.waiting import wait_until

pytestmark = pytest.mark.anyio

SIGNED = given.zone("example.com", given.records("ns1", "A", "192.0.2.53"), dnssec=True)


@pytest.mark.parametrize("settings", [(), (first("ns2"),)], ids=["at once", "one node first"])
async def test_every_node_signs_with_the_key_of_the_first_that_made_one(tmp_path: Path, settings: tuple) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running(*settings) as nodes:
        await cluster.write(SIGNED)

        def tags() -> list[tuple[int, ...]]:
            zones = [node.node.answers.publisher.compiled.snapshot.zones.values() for node in nodes]
            return [tuple(key.tag for zone in found for key in zone.keys) for found in zones]

        await wait_until(lambda: all(tags()))
        (keys,) = nodes[0].node.stored.zone_keys.values()
        assert tags() == [(keys.newest.tag,)] * 3
