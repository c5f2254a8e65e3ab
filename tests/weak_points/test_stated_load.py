"""Previews use the capacity that follows from the load that servers state, or say that it is unknown."""

from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import plan
from tests.weak_points.sites import CARRIERS, name_with, replay, running, server
from trunkline.control.diagnostics.weak_points import find_weak_points
from trunkline.health.demand import Demand
from trunkline.impact.load.counted import Counted, Sources
from trunkline.impact.load.learned import learned_capacities
from trunkline.node.loops.loop import Outcome
from trunkline.node.loops.spill_over import DemandSteps
from trunkline.node.loops.stated_loads import StatedLoads
from trunkline.node.node import Node
from trunkline.results.traffic import Load, Rates
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs

pytestmark = pytest.mark.anyio

WEB = given.monitor("web", protocol="http", load_header="X-Load", places=CARRIERS)
TOO_SMALL = "{} would get 80 queries/s, 160 % of the capacity of 50 that its stated load implies"


@pytest.fixture(autouse=True)
def _figures_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    async def step(*_: object) -> Outcome:
        return Outcome()

    monkeypatch.setattr(StatedLoads, "step", step)
    monkeypatch.setattr(DemandSteps, "step", step)


@asynccontextmanager
async def stating(folder: Path, utilisation: Mapping[str, float], *pools: str, **fields: Any) -> AsyncIterator[Node]:
    """A name with 80 queries per second. Each letter in `pools` is a server."""
    documents = [WEB, *map(server, "abc"), *name_with("www", *pools, **fields)]
    async with running(folder, documents, {"www": {"default": 80}}) as harness:
        harness.node.watches.stated_loads.utilisation = utilisation
        yield harness.node


@pytest.mark.parametrize("spill_over", [False, True])
async def test_all_previews_warn_that_one_of_two_busy_servers_is_too_small(tmp_path: Path, spill_over: bool) -> None:
    async with stating(tmp_path, {"a": 0.8, "b": 0.8}, "ab", spill_over=spill_over) as node:
        points = (await find_weak_points(node, ["server"])).points
        simulation = await replay(node, points[0].command)
        drain = await plan(node, [given.override("a", "drain")])
    assert [point.because for point in points] == [TOO_SMALL.format("b"), TOO_SMALL.format("a")]
    assert str(simulation.traffic.addresses[0].warning) == TOO_SMALL.format("b")
    assert str(drain.traffic.addresses[0].warning) == TOO_SMALL.format("b")


async def test_a_plan_warns_of_the_overload_that_a_later_failure_would_cause(tmp_path: Path) -> None:
    async with stating(tmp_path, dict.fromkeys("abc", 0.6), "abc") as node:
        drain = await plan(node, [given.override("c", "drain")])
    effect = "b would get 80 queries/s, 180 % of the capacity of 44 that its stated load implies"
    assert f"new weak point: if server a fails, {effect}" in [warning.message for warning in drain.warnings]


async def test_a_plan_that_switches_spill_over_on_has_the_shares_of_the_learned_capacity(tmp_path: Path) -> None:
    async with stating(tmp_path, {"a": 1.6}, "a", "b") as node:
        (change,) = (await plan(node, name_with("www", "a", "b", spill_over=True))).answers
    assert [(share.address, share.percent) for share in change.shares_after] == [("a", 62.5), ("b", 37.5)]


async def test_the_capacity_of_an_idle_standby_is_called_unknown(tmp_path: Path) -> None:
    async with stating(tmp_path, {"a": 0.8, "b": 0.02}, "a", "b") as node:
        search = await find_weak_points(node, ["server"])
        simulation = await replay(node, "trunkline simulate --address a")
    assert not search.points
    for notes in ([note.reason for note in search.notes], simulation.traffic.notes):
        assert any(str(note).startswith("the capacity of b is unknown") for note in notes)


@pytest.mark.parametrize(
    ("queries", "used", "agreed", "missing", "capacity"),
    [
        (600, 0.5, {}, (), 20),
        (600, 0.5, {"a": 7}, (), 7),
        (600, 0.1, {}, (), None),
        (20, 0.5, {}, (), None),
        (600, 0.5, {}, ("there",), None),
    ],
)
def test_a_capacity_is_learned_only_from_telling_figures(
    queries: int, used: float, agreed: dict[str, float], missing: tuple[str, ...], capacity: float | None
) -> None:
    config = given.config(given.zone(), WEB, server("a"), name_with("www", "a"))
    state = advance(given.state(config), Inputs(demand=Demand(capacities=agreed))).state
    local = Counted(60, {("www.example.com/A", ("default",)): (queries,)}, 0)
    counted = local._replace(sources=Sources(local, ("here",), missing))
    assert learned_capacities(state, counted, {"a": used}).get("a") == capacity


def test_the_fuller_capacity_counts_although_only_the_learned_one_is_for_all_nodes() -> None:
    load = Load("a", 10, 20, capacity=25, total=Rates(30, 60), learned_capacity=100)
    assert (load.used, load.is_judged_at_one_node) == (0.8, True)
    load = replace(load, learned_capacity=50)
    assert (load.used, load.is_judged_at_one_node) == (1.2, False)
