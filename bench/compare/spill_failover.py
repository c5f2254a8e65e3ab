"""Measures the time from the report of a failure to the new answers in the engine, with spill-over off and on.

All names share 20 sites, which serve 30 lines. The clients of the failing site do not fit on their fallbacks.
It fails if spill-over takes too many times as long.
"""

import argparse
import asyncio
import gc
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from ipaddress import IPv4Address
from math import ceil
from random import Random
from typing import NamedTuple

from compare.columns import spread
from compare.queries import read
from compare.report import Table
from compare.servers.server import NotServing
from compare.workload import TTL, ZONE, domain_of, subnet_question
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.engine import Engine
from trunkline.health.assignment import expected_of
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.impact.load.traffic import divide
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.embedded import with_provinces
from trunkline.lines.table import LineTable
from trunkline.node.answers.publisher import Publisher
from trunkline.node.loops.loop import Now
from trunkline.node.loops.spill_over import SpillPreparation
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.runtime.memory import GC_THRESHOLDS
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.snapshot import SnapshotChange

SITES = [f"site-{number:02}" for number in range(20)]
LINES = [f"line-{number:02}" for number in range(30)]
"""Line `n` has the network 11.n.0.0/16. Its own site is `n` modulo 20, so the first ten sites have two lines."""

QUERIES_OF_LINE = 1000
CAPACITY = 2500
"""Both are queries per second, for all names together. The clients of a site with two lines need four others."""

FAILING = 7
"""The number of the site that fails, and of one of its lines."""

LOCATION = "here"

FALLBACKS = range(4)
"""The sites that the clients of the failing one get with spill-over, if a name has all sites."""

TIGHT_SITES = SITES[:3]
"""If a name has only some sites, these have no room for more clients, and the others have enough."""


def _make(section: str, **fields: object) -> Document:
    return SECTIONS[section].model_validate(fields)


def _domain(name: str, **fields: object) -> Document:
    return _make("access_domains", name=name, ttl=TTL, enabled=True, **fields)


def _lines_of(site: str) -> list[str]:
    return [*LINES[SITES.index(site) :: len(SITES)], DEFAULT]


def _shared_pools(name: str, chance: Random) -> Iterator[Document]:
    yield _domain(name, policy="source_nearest", pools=[{"pool": site, "lines": _lines_of(site)} for site in SITES])


def _own_pool_of_all_sites(name: str, chance: Random) -> Iterator[Document]:
    addresses = [{"address": site, "lines": _lines_of(site)} for site in SITES]
    yield _make("pools", name=name, policy="source_nearest", addresses=addresses)
    yield _domain(name, pools=[name])


def _own_pool_of_two_sites(name: str, chance: Random) -> Iterator[Document]:
    yield _make("pools", name=name, policy="sequence", addresses=chance.sample(SITES, 2))
    yield _domain(name, pools=[name])


def _own_pools_of_three_sites(name: str, chance: Random) -> Iterator[Document]:
    """Two sites with random weights, and a standby. So hardly any two names have equal pools, and
    spill-over changes the answers of almost three times as many names as the failure alone."""
    *primaries, standby = chance.sample(SITES, 3)
    addresses = [{"address": site, "weight": chance.randint(1, 10)} for site in primaries]
    yield _make("pools", name=f"{name}-primary", policy="weight", addresses=addresses)
    yield _make("pools", name=f"{name}-standby", addresses=[standby])
    yield _domain(name, policy="sequence", pools=[f"{name}-primary", f"{name}-standby"])


class Layout(NamedTuple):
    """How the names use the sites. `documents` makes an access domain with its own pools."""

    documents: Callable[[str, Random], Iterator[Document]]
    has_all_sites: bool
    max_ratio: float = 3.0
    """How many times as long the failover may take with spill-over."""


LAYOUTS = {
    "shared": Layout(_shared_pools, has_all_sites=True),
    "own, all sites": Layout(_own_pool_of_all_sites, has_all_sites=True),
    "own, two sites": Layout(_own_pool_of_two_sites, has_all_sites=False),
    "own, three sites": Layout(_own_pools_of_three_sites, has_all_sites=False, max_ratio=5.0),
}


FAILOVER_COLUMNS = ("pools", "names", "off, ms", "on, ms", "× off, by round")


@dataclass(frozen=True)
class FailoverFigures:
    """For each round, the seconds from the report of a failure to the new answers, with spill-over off and on."""

    names: int
    pools: str
    off: list[float]
    on: list[float]

    @property
    def row(self) -> list[str]:
        """The row in the table."""
        medians = [f"{1000 * statistics.median(seconds):.1f}" for seconds in (self.off, self.on)]
        return [self.pools, f"{self.names:,}", *medians, spread(self._ratios, "{:.2f}")]

    @property
    def ratio(self) -> float:
        """How many times as long a failover takes with spill-over."""
        return statistics.median(self._ratios)

    @property
    def _ratios(self) -> list[float]:
        return [on / off for on, off in zip(self.on, self.off, strict=True)]


class _TimedEngine(Engine):
    """Notes the CPU time of the process at each publication. What the node does afterwards delays no answer."""

    published_at = 0.0

    def publish(self, change: SnapshotChange, *, whole: bool = False) -> None:
        super().publish(change, whole=whole)
        self.published_at = time.process_time()


class Setup:
    """The parts of a node between reports and answers."""

    def __init__(self, names: int, layout: Layout, table: LineTable, *, spill_over: bool) -> None:
        self._layout = layout
        self._spill_over = spill_over
        self._config = Config.of(_documents(names, layout, spill_over=spill_over))
        self._health = HealthState()
        self._engine = _TimedEngine()
        self._publisher = Publisher(self._engine, table)

    async def start(self) -> None:
        """Publishes the answers while all sites are up. A node without spill-over has no demand."""
        self._health.expect(expected_of(self._config, LOCATION), 0)
        self._health.add_reports((_report(site, TaskState.OK) for site in SITES), 0)
        await self._publisher.publish_documents(self._config, self._health.verdicts, replace_all=True)
        if self._spill_over:
            demand = self._demand()
            if not self._layout.has_all_sites:
                await self._fit_capacities(demand)
            self._publisher.demand = demand
            await self._publisher.publish_health(self._health.verdicts, ())

    async def _fit_capacities(self, demand: Demand) -> None:
        state = self._publisher.published
        loads = divide(demand.rates, state.compiled, state.compiler.table).addresses
        addresses = []
        for site, load in loads.items():
            capacity = ceil(load if site in TIGHT_SITES else 1.5 * load)
            addresses.append(self._config.addresses[site].model_copy(update={"capacity": capacity}))
        self._config = self._config.changed(addresses, (), self._config.revision + 1)
        await self._publisher.publish_documents(self._config, self._health.verdicts)

    async def fail_and_recover(self) -> float:
        """Returns the seconds that the failure took."""
        seconds = await self._change(TaskState.ALERT)
        if bool(self._publisher.compiled.spill.spilling) != self._spill_over:
            raise NotServing("the failure makes no clients spill")
        if self._layout.has_all_sites:
            self._expect_sites(FALLBACKS if self._spill_over else [0])
        await self._change(TaskState.OK)
        if self._layout.has_all_sites:
            self._expect_sites([FAILING])
        return seconds

    async def _change(self, state: TaskState) -> float:
        await SpillPreparation(lambda: self._publisher.published).step(Now(0, 0))  # as after every publication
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
            queried = LINES if self._layout.has_all_sites else [DEFAULT]
            rates[key, lines] = [QUERIES_OF_LINE / len(keys) if line in queried else 0.0 for line in lines]
        return Demand(rates)


async def measure_failover(names: int, rounds: int, table: LineTable, pools: str) -> FailoverFigures:
    """Lets a site fail in each round, with spill-over off and then on."""
    off = Setup(names, LAYOUTS[pools], table, spill_over=False)
    on = Setup(names, LAYOUTS[pools], table, spill_over=True)
    await off.start()
    await on.start()
    figures = FailoverFigures(names, pools, [], [])
    for _ in range(rounds):
        figures.off.append(await off.fail_and_recover())
        figures.on.append(await on.fail_and_recover())
    return figures


def _documents(names: int, layout: Layout, *, spill_over: bool) -> Iterator[Document]:
    yield _make("settings", spill_over=spill_over)
    yield _make("zones", name=ZONE, records=[{"type": "NS", "data": "ns1.example.net."}])
    yield _make("monitors", name="web", protocol="tcp", port=80)
    for number, line in enumerate(LINES):
        yield _make("lines", name=line, networks=[f"11.{number}.0.0/16"])
    for number, site in enumerate(SITES):
        yield _make("addresses", name=site, endpoint=_endpoint(number), monitors=["web"], capacity=CAPACITY)
        yield _make("pools", name=site, addresses=[site])
    chance = Random(1)
    for number in range(names):
        yield from layout.documents(domain_of(number), chance)


def _endpoint(site_number: int) -> str:
    return f"192.0.2.{site_number + 1}"


def _report(site: str, state: TaskState) -> Report:
    reason = Reason("connected", milliseconds=1) if state is TaskState.OK else Reason("no_answer", seconds=1)
    return Report(Task(site, "web", 80), LOCATION, state, reason, 0, 1)


def main() -> None:
    """Measures the failover for each kind of pools."""
    parser = argparse.ArgumentParser(prog="compare.spill_failover", description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="the number of access domains")
    parser.add_argument("--rounds", type=int, default=5, help="how often every case is measured")
    parser.add_argument("--pools", choices=LAYOUTS, action="append", help="this kind of pools; default: all")
    arguments = parser.parse_args()
    gc.set_threshold(*GC_THRESHOLDS)  # as in a node
    table = with_provinces()
    results = []
    for pools in arguments.pools or LAYOUTS:
        results.append(asyncio.run(measure_failover(arguments.names, arguments.rounds, table, pools)))
    print(Table("A failover with spill-over", FAILOVER_COLUMNS, [figures.row for figures in results], 1))
    if too_slow := [figures.pools for figures in results if figures.ratio > LAYOUTS[figures.pools].max_ratio]:
        sys.exit(f"spill-over takes too long with these pools: {'; '.join(too_slow)}")


if __name__ == "__main__":
    main()
