"""A node corrects serials that decrease by the writes of others, or because writes are lost."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import STEP
from trunkline.documents.zones.serial import published_serial

pytestmark = pytest.mark.anyio

COPIED = given.zone(secondaries=["192.0.2.53"])
SOA = given.records("@", "SOA", "ns1 admin 2026122201 7200 900 1209600 300")
IMPORTED = given.zone("example.com", SOA, secondaries=["192.0.2.53"])


def serial(harness: NodeHarness) -> int:
    """The zone's serial in the newest documents; 0 while there is no zone."""
    config = harness.node.stored
    return published_serial(config, config.zones["example.com"]) if config.zones else 0


async def test_writes_without_kept_serials_do_not_lower_a_serial(tmp_path: Path) -> None:
    async with NodeHarness(tmp_path).running() as harness:
        await harness.put(IMPORTED)
        await wait_until(lambda: serial(harness) == 2026122202)
        await harness.put(COPIED)
        await wait_until(lambda: serial(harness) > 2026122202)
        await harness.delete(COPIED)
        await wait_until(lambda: not harness.node.stored.zones)
        await harness.put(COPIED)
        await wait_until(lambda: serial(harness) > 2026122203)


async def test_an_older_store_skips_serials(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(COPIED)
    await harness.put(given.zone("example.net"))
    async with harness.running():
        await harness.first_checks()
        assert serial(harness) == 1
    restored = NodeHarness(tmp_path)
    await restored.put(COPIED)
    async with restored.running():
        await wait_until(lambda: serial(restored) == STEP + 1)
