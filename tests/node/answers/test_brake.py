"""The brake limits how many answers health checks may change at once. Changes above the limit wait for an operator.

`healthy` starts a node with two names. When the server of one fails, half of all answers change.
"""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import release_brake
from tests.support.in_process_node import DOWN, UP, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import BrakeRelease
from trunkline.documents.settings import Settings

pytestmark = pytest.mark.anyio


def brake(per_cent: int | None) -> Settings:
    return Settings.model_validate({"brake": {"per_cent": per_cent}})


async def wait_until_frozen(harness: NodeHarness) -> None:
    await wait_until(lambda: harness.node.answers.publisher.held)


async def test_changes_above_the_limit_are_frozen(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        assert harness.query("one.example.com") == {"192.0.2.1"}
        assert not harness.node.answers.publisher.current.addresses["left"].available
        assert "would change 1 answer within 60 s, and the brake allows 20 % of 2 lines" in str(
            harness.node.answers.publisher.held.reason
        )


async def test_held_changes_are_published_when_an_operator_releases_them(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        await release_brake(harness.node, why="it is down indeed")
        assert harness.query("one.example.com") == {"192.0.2.2"}
        assert harness.node.answers.publisher.held is None
        feed = harness.node.change_feed
        subjects = {("address", "left"), ("pool", "Left")}
        await wait_until(lambda: any(subjects <= (feed.since(feed.count - back) or set()) for back in range(1, 5)))


async def test_a_hold_is_a_problem_of_the_node_so_that_the_contacts_of_the_settings_are_alerted(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        assert "brake" in [problem.code for problem in harness.node.problems.present]
        await release_brake(harness.node)
        assert "brake" not in [problem.code for problem in harness.node.problems.present]


@pytest.mark.slow
async def test_recovered_addresses_are_no_longer_frozen(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        harness.prober.set_result("192.0.2.1", UP)
        await wait_until(lambda: harness.node.answers.publisher.held is None)
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_writing_documents_does_not_release_held_changes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        left = harness.node.stored.addresses["left"]
        await harness.put(left.model_copy(update={"remark": "looked at"}))
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_disabling_the_brake_publishes_held_changes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        await harness.put(brake(None))
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_changes_within_the_limit_are_published_immediately(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(50))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert harness.node.answers.publisher.held is None


async def test_release_works_after_an_older_backup_was_restored(tmp_path: Path) -> None:
    """The restored store has lower revision numbers."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(brake(20))
        for number in range(3):
            await harness.put(given.monitor(f"other{number}"))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until_frozen(harness)
        older = harness.node.stored.changed((), (), 2)
        await harness.node.answers.publisher.publish_documents(older, harness.node.monitoring.health.verdicts)
        assert harness.node.answers.publisher.held
        agreed = older.changed([BrakeRelease(at=1.0)], (), 3)
        await harness.node.answers.publisher.publish_documents(agreed, harness.node.monitoring.health.verdicts)
        assert harness.node.answers.publisher.held is None
