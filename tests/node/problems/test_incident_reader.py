"""Incidents of a running node: since when, what the brake holds, and one search for each published state."""

import time
from pathlib import Path

import pytest

from tests.support.given import override
from tests.support.in_process_node import DOWN, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.problems import ProblemReader
from trunkline.documents.settings import Settings
from trunkline.impact import analyses

pytestmark = pytest.mark.anyio


async def test_a_failure_is_an_incident_since_its_check_failed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    searches = []
    find = analyses.find_object_problems
    monkeypatch.setattr(
        analyses, "find_object_problems", lambda *arguments: searches.append(arguments) or find(*arguments)
    )
    reader = ProblemReader()
    before = time.time()
    async with healthy(NodeHarness(tmp_path)) as harness:
        assert (await reader.incidents(harness.node, 10)).count == 0
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: not harness.node.published.availability.addresses["left"].available)
        (incident,) = (await reader.incidents(harness.node, 10)).incidents
        assert (incident.name, incident.state, incident.because, incident.access_domains) == (
            "left",
            "down",
            "refused",
            1,
        )
        assert incident.since is not None
        assert before <= incident.since <= time.time()
        assert len(searches) == 2
        limited = await reader.incidents(harness.node, 0)
        assert (limited.count, limited.incidents, len(searches)) == (1, (), 2)
        await harness.put(override("left", "down", since=5.0))
        (forced,) = (await reader.incidents(harness.node, 10)).incidents
        assert (forced.state, forced.since) == ("forced_down", 5.0)


async def test_a_failure_that_the_brake_holds_is_an_incident(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(Settings.model_validate({"brake": {"per_cent": 20}}))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.node.answers.publisher.held)
        (incident,) = (await ProblemReader().incidents(harness.node, 10)).incidents
        assert (incident.state, incident.because) == ("held", "down, held by the brake (refused)")
