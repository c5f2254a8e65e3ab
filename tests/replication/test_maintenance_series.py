"""Repeated maintenance at several nodes, all of which try to start it."""

import time
from pathlib import Path

import pytest

from tests.replication.in_process_cluster import SERVERS, Cluster, domain
from tests.support import given
from tests.support.waiting import wait_until
from trunkline.documents.maintenance import Maintenance

pytestmark = pytest.mark.anyio


async def test_an_occurrence_starts_once_and_stays_ended_at_all_nodes(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    addresses = given.address("left", SERVERS[0]), given.address("right", SERVERS[1])
    pool = given.pool("Both", ["left", "right"], policy="sequence")
    async with cluster.running(given.zone("example.com"), *addresses, pool, domain("www.example.com", "Both")) as nodes:

        def all_answer(endpoint: str) -> bool:
            return all(member.query("www.example.com") == {endpoint} for member in nodes)

        starts = round(time.time()) - 1
        times = {"starts": starts, "ends": starts + 3600, "repeat": "daily", "time_zone": "UTC"}
        await cluster.write(Maintenance.model_validate({"name": "left", "reason": "backup", **times}))
        await wait_until(lambda: all_answer(SERVERS[1]))
        await cluster.write(gone=[nodes[0].node.stored.overrides["left"]])
        await wait_until(lambda: all_answer(SERVERS[0]))
        reasons = [write.why for write in await cluster.store.history(limit=100)]
        assert reasons.count("planned maintenance starts") == 1
        assert {member.node.stored.maintenance["left"].upcoming.starts for member in nodes} == {starts + 86_400}
