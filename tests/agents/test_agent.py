"""The loops of an agent, against a simulated node."""

import asyncio
import queue
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Any

import pytest

from tests.support.given import monitor
from tests.support.waiting import TIMEOUT
from trunkline.agents import agent as agent_module
from trunkline.agents import node_link
from trunkline.agents.agent import Agent
from trunkline.agents.learned_urls import UrlRules
from trunkline.agents.node_link import NodeLink
from trunkline.checks.agent_protocol import encode_assignments
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import NotFound, TrunklineError, Unauthorized, Unreachable
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Observation, Task
from trunkline.reasons.reason import text

pytestmark = pytest.mark.anyio

WEB = monitor("web", interval=1, timeout=1).model_copy(update={"interval": 0.02})


class SimulatedNode:
    """Gives the assignments that a test sets; requests that wait return once there are some. Replaces both clients."""

    def __init__(self) -> None:
        self.answers: queue.Queue[Any] = queue.Queue()
        self.reports: asyncio.Queue[list[Any]] = asyncio.Queue()
        self.error: TrunklineError | None = None
        self.former_reports: list[dict[str, Any]] = []
        self._loop = asyncio.get_running_loop()

    def assign(self, *endpoints: str, **fields: int) -> None:
        tasks = {Task(f"server-{at}", "web", 80): Assignment(WEB, at) for at in endpoints}
        sent = encode_assignments("beijing", tasks).model_dump(mode="json")
        sent["reports"] = self.former_reports
        sent["monitors"] = [{**monitor, "interval": 1.0, **fields} for monitor in sent["monitors"]]
        self.answers.put((sent, '"a tag"'))

    def assignments(self, location: str, *, known: str = "", wait: float = 0.0) -> Any:
        found = self.answers.get(timeout=20)
        if isinstance(found, Exception):
            raise found
        return found

    def report(self, location: str, reports: list[Any], lookups: list[Any]) -> Any:
        if self.error:
            raise self.error
        self._loop.call_soon_threadsafe(self.reports.put_nowait, reports)

    async def wait_for_report(self, endpoint: str) -> None:
        """Waits for a report on that endpoint."""
        async with asyncio.timeout(TIMEOUT):
            while not any(one["endpoint"] == endpoint for one in await self.reports.get()):
                pass


class RecordingProber:
    """A prober that finds everything well, and remembers where it checked."""

    def __init__(self) -> None:
        self.checked: asyncio.Queue[str] = asyncio.Queue()

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        self.checked.put_nowait(endpoint)
        return Observation(True, text("connected"))

    async def wait_for_check(self, endpoint: str) -> None:
        async with asyncio.timeout(TIMEOUT):
            while await self.checked.get() != endpoint:
                pass


def agent(prober: RecordingProber, *nodes: SimulatedNode) -> Agent:
    return Agent("beijing", [NodeLink("beijing", node, node) for node in nodes], prober)  # type: ignore[arg-type]


@asynccontextmanager
async def running_agent(
    node: SimulatedNode, prober: RecordingProber, *more: SimulatedNode
) -> AsyncIterator[asyncio.Task[None]]:
    running = asyncio.create_task(agent(prober, node, *more).run())
    try:
        yield running
    finally:
        running.cancel()
        for one in (node, *more):
            one.answers.put(None)
        with suppress(asyncio.CancelledError, TrunklineError):
            await running


@pytest.fixture(autouse=True)
def without_delays(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_link, "REPORT_INTERVAL", 0.01)
    monkeypatch.setattr(node_link, "RETRY_DELAY", 0.01)
    monkeypatch.setattr(agent_module, "RETRY_DELAY", 0.01)


async def test_runs_assigned_checks_and_reports_results() -> None:
    node = SimulatedNode()
    prober = RecordingProber()
    node.assign("127.0.0.1")
    async with running_agent(node, prober):
        await node.wait_for_report("127.0.0.1")
        node.assign("127.0.0.2")
        await node.wait_for_report("127.0.0.2")


async def test_continues_without_the_node_and_reports_everything_afterwards() -> None:
    node = SimulatedNode()
    prober = RecordingProber()
    node.error = Unreachable("no node answers")
    node.assign("127.0.0.1", "127.0.0.2")
    async with running_agent(node, prober):
        for _ in range(2):
            await prober.wait_for_check("127.0.0.1")
        assert node.reports.empty()
        node.error = None
        await node.wait_for_report("127.0.0.2")


@pytest.mark.parametrize("refusal", [NotFound("there is no location beijing"), Unauthorized("no such token")])
async def test_stops_if_the_node_refuses_the_first_request(refusal: TrunklineError) -> None:
    node = SimulatedNode()
    node.answers.put(refusal)
    with pytest.raises(type(refusal)):
        async with asyncio.timeout(TIMEOUT):
            await agent(RecordingProber(), node).run()


async def test_waits_for_a_node_that_cannot_be_reached() -> None:
    node = SimulatedNode()
    prober = RecordingProber()
    node.answers.put(Unreachable("no node answers"))
    node.assign("127.0.0.1")
    async with running_agent(node, prober):
        await node.wait_for_report("127.0.0.1")


async def test_checks_nothing_while_its_location_is_removed() -> None:
    node = SimulatedNode()
    prober = RecordingProber()
    node.assign("127.0.0.1")
    async with running_agent(node, prober):
        await prober.wait_for_check("127.0.0.1")
        node.answers.put(NotFound("there is no location beijing"))
        node.answers.put(NotFound("there is no location beijing"))
        node.assign("127.0.0.2")
        await node.wait_for_report("127.0.0.2")
        while not prober.checked.empty():
            prober.checked.get_nowait()
        assert await prober.checked.get() == "127.0.0.2"


async def test_a_restarted_agent_continues_from_the_last_reports() -> None:
    node = SimulatedNode()
    prober = RecordingProber()
    about = {"address": "server-127.0.0.1", "endpoint": "127.0.0.1", "monitor": "web", "port": 80}
    node.former_reports = [{**about, "state": "alert", "detail": "refused", "ago": 60.0, "lasts": 3.0}]
    node.assign("127.0.0.1", recovery_count=2, interval=3600)  # no second check replaces the first report
    async with running_agent(node, prober):
        [report] = await asyncio.wait_for(node.reports.get(), TIMEOUT)
        assert (report["state"], report["detail"]) == ("alert", "responding again: 1 of 2 successful checks")
        assert report["ago"] >= 60


async def test_reports_to_all_nodes_and_is_assigned_checks_by_the_next_one_if_the_first_fails() -> None:
    first = SimulatedNode()
    second = SimulatedNode()
    prober = RecordingProber()
    first.assign("127.0.0.1")
    async with running_agent(first, prober, second):
        for node in (first, second):
            await node.wait_for_report("127.0.0.1")
        first.error = Unreachable("no node answers")
        first.answers.put(first.error)
        second.assign("127.0.0.2")
        await second.wait_for_report("127.0.0.2")
        while not first.reports.empty():
            assert all(report["endpoint"] == "127.0.0.1" for report in first.reports.get_nowait())


@pytest.mark.parametrize("is_first_reachable", [True, False])
async def test_a_refusal_of_the_second_node_counts_only_if_the_first_fails(
    is_first_reachable: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agent_module, "HEAD_START", 0)
    first, second = SimulatedNode(), SimulatedNode()
    second.answers.put(Unauthorized("no such token"))
    async with running_agent(first, RecordingProber(), second) as running:
        done, _ = await asyncio.wait([running], timeout=0.2)
        assert not done
        if is_first_reachable:
            first.assign("127.0.0.1")
            await first.wait_for_report("127.0.0.1")
        else:
            first.answers.put(Unreachable("no node answers"))
            with pytest.raises(Unauthorized):
                await asyncio.wait_for(running, TIMEOUT)


@pytest.mark.parametrize("warns", [True, False])
async def test_a_learned_url_with_plain_http_is_a_warning(warns: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(agent_module.log, "warning", warnings.append)
    first: Any = SimulatedNode()
    learned: Any = SimulatedNode()
    first.assign("127.0.0.1")
    body, etag = first.answers.get()
    first.answers.put((body | {"nodes": ["http://192.0.2.2"]}, etag))
    learning = Agent(
        "beijing",
        [NodeLink("beijing", first, first, "http://192.0.2.1")],
        RecordingProber(),
        connect=lambda url: NodeLink("beijing", learned, learned, url),
        rules=UrlRules(warns_of_plain_http=warns),
    )
    running = asyncio.create_task(learning.run())
    await learned.wait_for_report("127.0.0.1")
    running.cancel()
    first.answers.put(None)
    await asyncio.wait([running])
    assert any("http://192.0.2.2 without encryption" in warning for warning in warnings) is warns
