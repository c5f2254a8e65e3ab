"""An override ends by itself at its expiry time, and the node records that in the history."""

import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until

pytestmark = pytest.mark.anyio


@pytest.mark.timers
async def test_expired_override_is_deleted_and_the_address_answers_again(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down", expires=time.time() + 3600))
        assert harness.query("one.example.com") == {"192.0.2.2"}
        await harness.put(given.override("left", "down", expires=time.time() + 0.3))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})
        (last, *_) = await harness.store.history(limit=1)
        assert (last.by, last.why) == ("trunkline", "the override expired")


async def test_override_expired_during_downtime_is_deleted_at_start(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down", expires=1.0))
        await wait_until(lambda: not harness.node.stored.overrides)


async def test_override_without_expiry_stays(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down"))
        await harness.put(given.override("right", "up", expires=1.0))
        await wait_until(lambda: "right" not in harness.node.stored.overrides)
        assert "left" in harness.node.stored.overrides


async def test_draining_address_is_removed_from_the_answers(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "drain", since=time.time()))
        assert harness.query("one.example.com") == {"192.0.2.2"}
        assert harness.node.answers.publisher.published.availability.addresses["left"].because.startswith("draining")
