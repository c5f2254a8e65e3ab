"""Overloads with spill-over: as weak points, and as a problem."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from tests.support import given
from tests.support.waiting import wait_until
from tests.weak_points.sites import COMMON, name_with, running, server
from trunkline.control.diagnostics.weak_points import find_weak_points
from trunkline.control.present import present_without_queries
from trunkline.documents.host import Host
from trunkline.health.demand import Demand
from trunkline.health.given import Given
from trunkline.health.health_state import HealthState
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.impact.load.counted import Counted
from trunkline.impact.present import Present
from trunkline.impact.simulation import simulate_failures
from trunkline.impact.weak_points.search import Search
from trunkline.node.loops.loop import Now
from trunkline.node.node import Node
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs

pytestmark = pytest.mark.anyio

KEY = "www.example.com/A"


@asynccontextmanager
async def main_and_standby(folder: Path, rate: int, *, spill_over: bool = True) -> AsyncIterator[Node]:
    """Each of the two servers has room for 100 queries per second."""
    servers = server("main", capacity=100), server("standby", capacity=100)
    documents = [*servers, *name_with("www", ["main"], ["standby"], spill_over=spill_over, ttl=3600)]
    async with running(folder, documents, {"www": {"default": rate}}) as harness:
        node = harness.node
        if spill_over:
            node.traffic.agreement.decide(Demand({(KEY, ("default",)): (rate,)}))
            await wait_until(lambda: node.published.compiled.spill.spilling)
        yield node


@pytest.mark.parametrize(("rate", "failures"), [(104, []), (107, ["main", "standby"])])
async def test_a_weak_point_begins_above_105_percent_and_names_the_access_domain_that_spills(
    tmp_path: Path, rate: int, failures: list[str]
) -> None:
    async with main_and_standby(tmp_path, rate) as node:
        result = await find_weak_points(node, ["server"])
    rows = sorted((point.failures[0].name, point.effect, point.examples) for point in result.points)
    assert rows == [(name, "overload", (KEY,)) for name in failures]


@pytest.mark.parametrize(
    ("spill_over", "ending"),
    [(True, "or correct the capacity)"), (False, "with spill_over, other servers would take the excess of main)")],
)
async def test_an_overload_recommends_spill_over_only_where_it_is_off(
    tmp_path: Path, spill_over: bool, ending: str
) -> None:
    async with main_and_standby(tmp_path, 300, spill_over=spill_over) as node:
        (finding,) = (await node.watches.overload.step(Now(0.0, 0.0))).findings
    assert str(finding.reason).endswith(ending)


async def test_names_with_equal_settings_overload_a_server_together(tmp_path: Path) -> None:
    servers = server("main", capacity=100), server("standby", capacity=50), server("last", capacity=10)
    *pools, www = name_with("www", ["main"], ["standby"], ["last"], spill_over=True, ttl=3600)
    shop = www.model_copy(update={"name": "shop.example.com"})
    quiet = name_with("quiet", ["main"], ["last"])
    rates = {"www": {"default": 60}, "shop": {"default": 60}}
    async with running(tmp_path, [*servers, *pools, www, shop, *quiet], rates) as harness:
        node = harness.node
        node.traffic.agreement.decide(Demand({(key, ("default",)): (60,) for key in (KEY, shop.key)}))
        await wait_until(lambda: node.published.compiled.spill.spilling)
        result = await find_weak_points(node, ["server"])
    loads = {point.failures[0].name: {load.name: round(load.rate) for load in point.loads} for point in result.points}
    assert loads == {"main": {"standby": 100, "last": 20}, "standby": {"main": 109, "last": 11}}
    assert {point.count for point in result.points} == {2}


@pytest.mark.parametrize(("ips", "overloaded"), [(("192.0.2.9",), []), ((), ["standby"])])
def test_a_flattened_host_takes_the_excess_only_if_it_has_records(ips: tuple[str, ...], overloaded: list[str]) -> None:
    servers = server("main"), server("standby", capacity=50), given.address("cdn", "cdn.example.net", flatten=True)
    config = given.config(COMMON, servers, name_with("www", ["main"], ["standby", "cdn"], spill_over=True))
    resolutions = Resolutions({Host("cdn.example.net", "A"): Resolution((("default", HostResult(ips, 60)),))})
    state = advance(given.state(config), Inputs(resolutions=resolutions)).state
    search = Search(Present(state, HealthState(), "here", counted=Counted(60, {(KEY, ("default",)): (6000,)}, 0)))
    list(search.steps([KEY], ["server"]))
    assert [load.name for finding in search.findings for load in finding.loads] == overloaded


@pytest.mark.parametrize("spill_over", [False, True])
async def test_uneven_counted_answers_give_the_loads_of_the_simulation(tmp_path: Path, spill_over: bool) -> None:
    servers = server("a", capacity=80), server("b", capacity=80)
    async with running(tmp_path, [*servers, *name_with("www", "ab", spill_over=spill_over)]) as harness:
        answers = {KEY: Given({"a": 70, "b": 30}, began=0, seconds=60, is_current=True)}
        counted = Counted(60, {(KEY, ("default",)): (6000,)}, 0, answers=answers)
        present = replace(present_without_queries(harness.node), counted=counted)
    search = Search(present)
    list(search.steps([KEY], ["server"]))
    found = {finding.failures[0].name: finding.loads[0] for finding in search.findings}
    assert found == {name: simulate_failures(present, [name]).traffic.addresses[0] for name in "ab"}
    assert (found["a"].rate, found["b"].rate) == (100, 120)
