"""A report that reaches one node reaches all that have a path to it, and then comes to rest."""

import asyncio
import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any, cast

import pytest

from tests.replication.in_process_cluster import SERVERS, Cluster, Member, domain
from tests.support import given
from tests.support.waiting import wait_until
from trunkline.checks.agent_protocol import CheckReport, LookupReport, Reports
from trunkline.control.agents import accept_relayed, accept_reports
from trunkline.documents.host import Host
from trunkline.documents.monitors.monitor import Location
from trunkline.health.lookup import Lookup
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.replication import members
from trunkline.replication.report_exchange import ReportExchange
from trunkline.results.checks import TaskState
from trunkline.results.nodes import Upkeep
from trunkline.runtime.threads import is_set_within

pytestmark = pytest.mark.anyio

TASK = Task("a", "web", 80)
HOST = Host("cdn.example.net", "A")
DOCUMENTS = (
    given.zone("example.com"),
    Location(name="agent"),
    given.monitor("web", places=["agent"]),
    given.address("a", SERVERS[0], monitors=["web"]),
    given.pool("A", ["a"]),
    domain("www.example.com", "A"),
)


class Connection:
    """The routes for reports of a node in this process."""

    def __init__(self, other: Member) -> None:
        self._other = other

    async def reports(self, name: str, *, anew: bool) -> tuple[Reports, ...]:
        queue = self._other.members.queue_for(name)
        await is_set_within(queue.due, 0.05)
        return queue.take(self._other.node.allowed, self._other.node.place)

    async def relay(self, name: str, messages: Sequence[Reports]) -> None:
        accept_relayed(self._other.node, messages, name)


async def repeat(step: Callable[[bool], Any]) -> None:
    while True:
        await step(False)


@asynccontextmanager
async def connected(nodes: Sequence[Member], links: str) -> AsyncIterator[None]:
    """`links` are the directions in which connections can be made: "12" is from ns1 to ns2."""
    async with AsyncExitStack() as stack:
        for link in links.split():
            caller, other = (nodes[int(digit) - 1] for digit in link)
            exchange = ReportExchange(caller.node, caller.members, cast("Any", Connection(other)), other.node.place)
            stack.enter_context(exchange.listening())
            for step in (exchange.receive, exchange.send_unless_fetched):
                stack.callback(asyncio.create_task(repeat(step)).cancel)
        yield


def failure(sequence: int, location: str = "agent") -> Reports:
    now = time.time()
    report = Report(TASK, location, TaskState.ALERT, text("refused"), now, now + 99, checked=now, sequence=sequence)
    lookup = Lookup(HOST, location, ips=("192.0.2.9",), resolved=now, attempted=now, sequence=sequence)
    return Reports(
        place=location, reports=(CheckReport.of(report, SERVERS[0], now),), lookups=(LookupReport.of(lookup, now),)
    )


def has_failure(member: Member) -> bool:
    return "agent" in member.node.monitoring.health.reports.get(TASK, {}) and bool(
        member.node.monitoring.hosts.lookups_of(HOST)
    )


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "links",
    ["21 31", "21 32", "12 13", "12 23 31", "12 21 13 31 23 32"],
    ids=["replicas without URLs", "a chain", "only the primary connects", "a ring", "all to all"],
)
async def test_report_at_one_node_reaches_all(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, links: str) -> None:
    monkeypatch.setattr(members, "USUAL_FETCH_INTERVAL", 0.2)
    async with Cluster(tmp_path).running(*DOCUMENTS) as nodes, connected(nodes, links):
        accept_reports(nodes[2].node, failure(sequence=1))
        await wait_until(lambda: all(map(has_failure, nodes)))


async def test_node_that_was_only_late_with_many_reports_does_not_get_them_twice_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(members, "USUAL_FETCH_INTERVAL", 0.0)
    async with Cluster(tmp_path).running(*DOCUMENTS) as (member, *_):
        for _ in range(2):
            member.members.queue_for("ns2")
        assert not member.members.is_fetching("ns2")
        monkeypatch.setattr(members, "MANY_TASKS", 0)
        for load, is_excused in ((0.2, False), (0.8, True)):
            member.members.upkeep.last = Upkeep(load=load)
            member.members.queue_for("ns2")
            assert member.members.is_fetching("ns2") == is_excused


async def test_report_of_a_clone_does_not_replace_one_that_waits_to_be_passed_on(tmp_path: Path) -> None:
    async with Cluster(tmp_path).running(*DOCUMENTS) as (member, *_):
        queue = member.members.queue_for("ns2")
        for sequence in (1, 2, 2**40):
            queue.put([Report(TASK, "agent", TaskState.OK, text("connected"), 0, 0, sequence=sequence)])
        (passed_on,) = queue.take(member.node.allowed)
        assert [report.sequence for report in passed_on.reports] == [2, 2**40]


@pytest.mark.parametrize("sequence", [1, 0], ids=["numbered", "without a number"])
async def test_report_is_passed_on_once_and_not_to_its_sender(tmp_path: Path, sequence: int) -> None:
    async with Cluster(tmp_path).running(*DOCUMENTS) as (member, *_):
        node = member.node
        to_sender = member.members.queue_for("ns2")
        to_third = member.members.queue_for("ns3")
        message = failure(sequence)
        accept_relayed(node, [failure(sequence, "removed"), failure(sequence, "ns1"), message], "ns2")
        (passed_on,) = to_third.take(node.allowed)
        assert (passed_on.place, len(passed_on.reports), len(passed_on.lookups)) == ("agent", 1, 1)
        assert not to_sender.due.is_set()

        accept_relayed(node, [message], "ns3")  # it seems later now, because it has the same ages
        assert not to_sender.due.is_set()
