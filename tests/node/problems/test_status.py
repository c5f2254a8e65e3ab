"""Status of a running node: held changes, active members and references."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import release_brake
from tests.support.in_process_node import DOWN, UP, NodeHarness, healthy, web
from tests.support.waiting import wait_until
from trunkline.control import object_status, status
from trunkline.control.lookup import Referrer, references
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.errors import NotFound
from trunkline.store.contract import IdempotencyKey

pytestmark = pytest.mark.anyio

BRAKE = Settings.model_validate({"brake": {"per_cent": 20}})


async def wait_until_frozen(harness: NodeHarness) -> None:
    await harness.put(BRAKE)
    harness.prober.set_result("192.0.2.1", DOWN)
    await wait_until(lambda: harness.node.answers.publisher.held)


async def test_held_changes_are_reported_for_the_node_and_the_address(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        assert (status.node_status(harness.node).held, status.brake_status(harness.node).held) == ("", False)
        await wait_until_frozen(harness)
        found = status.brake_status(harness.node)
        assert (found.held, found.addresses, found.per_cent) == (True, ("left",), 20)
        assert status.node_status(harness.node).held == found.because
        assert [name for name in ("left", "right") if object_status.address(harness.node, name).held] == ["left"]


async def test_current_check_results_of_a_frozen_address_are_reported(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until_frozen(harness)
        left, right = (object_status.address(harness.node, name) for name in ("left", "right"))
        assert left.because == "down, held by the brake (refused)"
        assert (left.available, right.because) == (True, "connected")
        await release_brake(harness.node, why="it is down indeed")
        assert object_status.address(harness.node, "left").because == "refused"


@pytest.mark.slow
async def test_a_recovery_is_never_held(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: not object_status.address(harness.node, "left").available)
        await harness.put(BRAKE)
        harness.prober.set_result("192.0.2.1", UP)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})
        assert harness.node.answers.publisher.held is None


async def test_repeated_release_is_made_once(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until_frozen(harness)
        once = IdempotencyKey.of("release", b"the same request")
        first = await release_brake(harness.node, why="it is down indeed", idempotency_key=once)
        assert await release_brake(harness.node, why="it is down indeed", idempotency_key=once) == first
        with pytest.raises(NotFound):
            await release_brake(harness.node, why="again")


async def test_active_members_are_reported_for_pools_and_addresses(tmp_path: Path) -> None:
    stays = {"policy": "sequence", "sequence_mode": "non_preemptive"}
    harness = NodeHarness(tmp_path)
    await harness.put(
        given.zone(),
        *given.addresses("a", "b"),
        given.pool("P", ["a", "b"], **stays),
        given.pool("Q", ["b"]),
        given.domain(pools=["P", "Q"], **stays),
    )
    async with harness.running():
        await wait_until(lambda: harness.node.ready and len(harness.node.answering.active_members) == 2)
        assert object_status.access_domain(harness.node, "gtm.example.com/A").on_duty == "P"
        assert [object_status.pool(harness.node, name).on_duty for name in ("P", "Q")] == ["a", None]


async def test_probe_task_is_a_health_task_at_a_location(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", UP)
    near = given.monitor("near", port=81, places=["here"])
    await harness.put(web(), near, Location(name="afar"), given.address("a", monitors=["web", "near"]))
    async with harness.running():
        await wait_until(lambda: harness.node.stored.addresses)
        summary = status.summary(harness.node)
    assert (summary.health_tasks, summary.probe_tasks, summary.documents["addresses"]) == (2, 3, 1)


def test_referrers_are_listed_nearest_first_with_their_path() -> None:
    world = given.config(
        given.zone(),
        given.monitor(),
        given.address("a", monitors=["web"]),
        given.override("a", "down"),
        given.pool("P", ["a"]),
        given.domain(pools=["P"]),
    )
    assert references(world, "monitor", "web").referrers == (
        Referrer("address", "a"),
        Referrer("override", "a", "address a"),
        Referrer("pool", "P", "address a"),
        Referrer("access_domain", "gtm.example.com/A", "pool P"),
    )
    assert [referrer.key for referrer in references(world, "zone", "example.com").referrers] == ["gtm.example.com/A"]


def test_lines_locations_and_contact_groups_have_referrers() -> None:
    world = given.config(
        Location(name="near"),
        given.monitor(places=["near"]),
        given.pool("P", [{"address": "a", "lines": ["lab"]}]),
        Settings.model_validate({"alert_groups": ["ops"]}),
    )
    documents = {("line", "lab"): world.settings, ("contact_group", "ops"): world.settings, **world.documents}
    world = type(world)(1, documents, {})
    referrers = {kind: references(world, kind, key).referrers for kind, key in documents}
    assert referrers["line"] == (Referrer("pool", "P"),)
    assert referrers["place"] == (Referrer("monitor", "web"),)
    assert referrers["contact_group"] == (Referrer("settings", "global"),)
