"""Measures the time from the report of a failure to the new answers in the engine, with spill-over off and on.

All names share 20 sites, which serve 30 lines. The clients of the failing site do not fit on its fallback.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from ipaddress import IPv4Address

from compare.queries import read
from compare.servers.server import NotServing
from compare.spill_results import FailoverFigures
from compare.workload import TTL, ZONE, domain_of, subnet_question
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.engine import Engine
from trunkline.health.assignment import expected_of
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.node.publisher import Publisher
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.snapshot import Change

SITES = [f"site-{number:02}" for number in range(20)]
LINES = [f"line-{number:02}" for number in range(30)]
"""Line `n` has the network 11.n.0.0/16. Its own site is `n` modulo 20, so the first ten sites have two lines."""

QUERIES_OF_LINE = 1000
CAPACITY = 2500
"""Both are queries per second, for all names together. The clients of a site with two lines need four others."""

FAILING = 7
"""The number of the site that fails, and of one of its lines."""

LOCATION = "here"


class _TimedEngine(Engine):
    """Notes the CPU time of the process at each publication. What the node does afterwards delays no answer."""

    published_at = 0.0

    def publish(self, change: Change, *, whole: bool = False) -> None:
        super().publish(change, whole=whole)
        self.published_at = time.process_time()


class Setup:
    """The parts of a node between reports and answers."""

    def __init__(self, names: int, table: LineTable, *, spill_over: bool) -> None:
        self._spill_over = spill_over
        self._config = Config.of(_documents(names, spill_over=spill_over))
        self._health = HealthState()
        self._engine = _TimedEngine()
        self._publisher = Publisher(self._engine, table)

    async def start(self) -> None:
        """Publishes the answers while all sites are up. A node without spill-over has no demand."""
        self._health.expect(expected_of(self._config, LOCATION), 0)
        self._health.add_reports((_report(site, TaskState.OK) for site in SITES), 0)
        await self._publisher.publish_documents(self._config, self._health.verdicts, replace_all=True)
        if self._spill_over:
            self._publisher.demand = self._demand()
            await self._publisher.publish_health(self._health.verdicts, ())

    async def fail_and_recover(self) -> float:
        """Returns the seconds that the failure took."""
        seconds = await self._change(TaskState.ALERT)
        self._expect_sites(range(4) if self._spill_over else [0])
        await self._change(TaskState.OK)
        self._expect_sites([FAILING])
        return seconds

    async def _change(self, state: TaskState) -> float:
        began = time.process_time()
        changed = self._health.add_reports([_report(SITES[FAILING], state)], 0)
        await self._publisher.publish_health(self._health.verdicts, changed)
        return self._engine.published_at - began

    def _expect_sites(self, numbers: range | list[int]) -> None:
        """Checks which sites the clients on both lines of the failing site get."""
        lines = range(FAILING, len(LINES), len(SITES))
        clients = [IPv4Address(f"11.{line}.{network}.0") for line in lines for network in range(32)]
        responses = (self._engine.answer(subnet_question(0, client).message, "127.0.0.1") for client in clients)
        addresses = {str(read(response or b"").only) for response in responses}
        expected = {_endpoint(number) for number in numbers}
        if addresses != expected:
            raise NotServing(f"clients get {sorted(addresses)} instead of {sorted(expected)}")

    def _demand(self) -> Demand:
        keys = self._config.access_domains
        steered = self._publisher.compiled.snapshot.steered
        rates = {}
        for key in keys:
            lines = steered[steered_key(key)].plan.lines
            rates[key, lines] = [0.0 if line == DEFAULT else QUERIES_OF_LINE / len(keys) for line in lines]
        return Demand(rates)


async def measure_failover(names: int, rounds: int, table: LineTable) -> FailoverFigures:
    """Lets a site fail in each round, with spill-over off and then on."""
    off = Setup(names, table, spill_over=False)
    on = Setup(names, table, spill_over=True)
    await off.start()
    await on.start()
    figures = FailoverFigures(names, [], [])
    for _ in range(rounds):
        figures.off.append(await off.fail_and_recover())
        figures.on.append(await on.fail_and_recover())
    return figures


def _documents(names: int, *, spill_over: bool) -> Iterator[Document]:
    def make(section: str, **fields: object) -> Document:
        return SECTIONS[section].model_validate(fields)

    yield make("settings", spill_over=spill_over)
    yield make("zones", name=ZONE, records=[{"type": "NS", "data": "ns1.example.net."}])
    yield make("monitors", name="web", protocol="tcp", port=80)
    for number, line in enumerate(LINES):
        yield make("lines", name=line, networks=[f"11.{number}.0.0/16"])
    pools = []
    for number, site in enumerate(SITES):
        yield make("addresses", name=site, endpoint=_endpoint(number), monitors=["web"], capacity=CAPACITY)
        yield make("pools", name=site, addresses=[site])
        pools.append({"pool": site, "lines": [*LINES[number :: len(SITES)], DEFAULT]})
    for name in range(names):
        yield make("access_domains", name=domain_of(name), ttl=TTL, enabled=True, policy="source_nearest", pools=pools)


def _endpoint(site_number: int) -> str:
    return f"192.0.2.{site_number + 1}"


def _report(site: str, state: TaskState) -> Report:
    reason = Reason("connected", milliseconds=1) if state is TaskState.OK else Reason("no_answer", seconds=1)
    return Report(Task(site, "web", 80), LOCATION, state, reason, 0, 1)
