"""Explanations and simulations while the brake freezes a change."""

import time
from collections.abc import Iterable
from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import release_brake
from tests.support.in_process_node import DOWN, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.diagnostics.explain import explain, explain_at
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.documents.settings import Settings
from trunkline.health.observation import Observation
from trunkline.health.status import Health, Status
from trunkline.node.answers.saved_state import status_json
from trunkline.reasons.reason import Reason, text
from trunkline.store.contract import STATUS, LogEntry

pytestmark = pytest.mark.anyio

BRAKE = Settings.model_validate({"brake": {"per_cent": 20}})
QUERY = "one.example.com", "192.0.2.53", "A"


async def wait_for_log_entry(harness: NodeHarness, *, held: bool) -> None:
    """Waits until the log has an entry that says whether `left`, which is down, is held."""

    def is_logged(entries: Iterable[LogEntry]) -> bool:
        statuses = [entry.body for entry in entries if (entry.kind, entry.key) == ("address", "left")]
        return any(not status["available"] and status["held"] is held for status in statuses)

    await wait_until(lambda: harness.store.last_per_subject(STATUS), is_logged)


async def freeze_left(harness: NodeHarness) -> None:
    await harness.put(BRAKE)
    harness.prober.set_result("192.0.2.1", DOWN)
    await wait_for_log_entry(harness, held=True)


async def test_explanations_show_the_frozen_answer(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        at = time.time()
        now = explain(harness.node, *QUERY)
        then = await explain_at(harness.node, *QUERY, at)
        assert now.answer == then.answer == ("192.0.2.1",)
        (left,) = now.pools[0].addresses
        assert (left.chosen, left.health, left.because) == (True, "exceptional", "down, held by the brake (refused)")
        await release_brake(harness.node, why="it is down indeed")
        await wait_for_log_entry(harness, held=False)
        assert (await explain_at(harness.node, *QUERY, at)).answer == ("192.0.2.1",)
        now = explain(harness.node, *QUERY)
        then = await explain_at(harness.node, *QUERY, time.time())
        assert now.answer == then.answer == ("192.0.2.2",)


async def test_simulation_shows_that_the_brake_would_freeze_the_change(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await freeze_left(harness)
        result = await simulate(harness.node, Failing(addresses=["left"]))
        assert [(answer.access_domain, answer.after) for answer in result.answers] == [
            ("one.example.com/A", ("192.0.2.2",))
        ]
        assert "the brake allows 20 %" in result.brake


async def test_simulation_counts_recent_changes_against_the_limit(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(Settings.model_validate({"brake": {"per_cent": 50, "window": 3600}}))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert harness.node.answers.publisher.held is None
        third = given.address("third", "192.0.2.3"), given.pool("Third", ["third"])
        first = given.domain("one.example.com", ["Left", "Right", "Third"], policy="sequence")
        second = given.domain("two.example.com", ["Right", "Third"], policy="sequence")
        await harness.put(*third, first, second)
        assert "1 of them already" in (await simulate(harness.node, Failing(addresses=["right"]))).brake


async def test_a_past_explanation_says_that_a_held_server_may_have_been_used(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        # The last entry counts, so the node must have written that of its first check.
        await wait_until(
            lambda: harness.store.last_per_subject(STATUS),
            lambda entries: any(entry.key == "left" and entry.body["because"] == "connected" for entry in entries),
        )
        at = time.time() + 60
        held = Status(Health.EXCEPTIONAL, False, Reason("recovering", good=1, count=3))
        await harness.store.record([LogEntry(STATUS, at, "address", "left", status_json(held))])
        then = await explain_at(harness.node, *QUERY, at)
        assert "users may still have kept it" in then.pools[0].addresses[0].because


async def test_an_explanation_has_the_last_check_and_not_the_one_that_changed_the_status(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", Observation(True, text("connected again")))
        await wait_until(lambda: explain(harness.node, *QUERY).pools[0].addresses[0].because == "connected again")
