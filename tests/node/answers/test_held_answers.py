"""Document changes, status changes and restarts while the brake freezes a change."""

import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import plan, release_brake
from tests.support.in_process_node import DOWN, UP, NodeHarness, SpiedEngine, healthy, two_names
from tests.support.waiting import wait_until
from trunkline.documents.settings import Settings
from trunkline.node.answers.publisher import Publisher

pytestmark = pytest.mark.anyio


def brake(per_cent: int | None) -> Settings:
    return Settings.model_validate({"brake": {"per_cent": per_cent}})


async def freeze_left(harness: NodeHarness) -> None:
    """`left` is down and still in the answers."""
    await harness.put(brake(20))
    harness.prober.set_result("192.0.2.1", DOWN)
    await wait_until(lambda: harness.node.answers.publisher.held)
    assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_frozen_address_can_be_deleted(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        config = harness.node.stored
        changed = given.domain("one.example.com", ["Right"], policy="sequence")
        await harness.put(changed)
        await harness.delete(config.pools["Left"], config.addresses["left"])
        assert harness.node.answers.publisher.held is None
        harness.prober.set_result("192.0.2.2", DOWN)
        await wait_until(lambda: not harness.node.answers.publisher.current.addresses["right"].available)


@pytest.mark.parametrize("state", ["down", "drain"])
async def test_operator_can_override_a_frozen_address(tmp_path: Path, state: str) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        await harness.put(given.override("left", state))
        assert harness.query("one.example.com") == {"192.0.2.2"}
        assert harness.node.answers.publisher.held is None


async def test_raising_the_limit_publishes_held_changes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        await harness.put(brake(50))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert harness.node.answers.publisher.held is None


async def test_writing_documents_does_not_publish_failures_above_the_limit() -> None:
    engine = SpiedEngine()
    publisher = Publisher(engine, given.carriers())
    config = given.config(two_names(), brake(20))
    await publisher.publish_documents(config, given.verdicts(config), replace_all=True)
    left = config.addresses["left"].model_copy(update={"remark": "looked at"})
    later = config.changed([left], [], 2)
    failing = given.verdicts(config, ["left"])
    await publisher.publish_documents(later, failing, ["left"])
    await publisher.publish_health(failing, ["left"])
    assert publisher.held
    assert publisher.compiled.choices["one.example.com/A"][()].endpoints == ("192.0.2.1",)


async def test_held_changes_stay_held_after_a_restart(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        because = harness.node.answers.publisher.held.reason
    later = harness.restarted()
    later.prober.set_result("192.0.2.1", DOWN)
    later.prober.set_result("192.0.2.2", UP)
    async with later.running():
        await later.first_checks()
        assert later.query("one.example.com") == {"192.0.2.1"}
        assert later.node.answers.publisher.held.reason == because
        await release_brake(later.node, why="it is down indeed")
        assert later.query("one.example.com") == {"192.0.2.2"}


async def test_release_works_after_the_clock_was_set_back(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        now = time.time()
        monkeypatch.setattr("trunkline.control.internal_documents.time.time", lambda: now - 3600)
        await release_brake(harness.node, why="it is down indeed")
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_plan_shows_that_frozen_addresses_do_not_change(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        left = harness.node.stored.addresses["left"]
        assert (await plan(harness.node, [left.model_copy(update={"remark": "looked at"})])).answers == ()
