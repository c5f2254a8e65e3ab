"""When the deciding node moves the agreed demand, and when it must not."""

import itertools
from dataclasses import replace

import pytest

from tests.node.first_node import KEY, FirstNode, counted
from tests.support import given
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.engine import Sample
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.health.given import Given
from trunkline.health.utilisation import StatedOverload
from trunkline.node.answers.saved_state import SavedState, rows_of, state_of
from trunkline.node.loops.loop import Now
from trunkline.node.loops.overload import OverloadWatch
from trunkline.node.loops.spill_over import DemandSteps, MissingDemandWatch
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

pytestmark = pytest.mark.anyio


class Decider(FirstNode):
    """The node that decides. Each of the three nodes gets 10 queries per second for a server with a capacity of 27."""

    def __init__(self, *, spill_over: bool = True) -> None:
        super().__init__(local=counted(10, 0))
        self.agreement = Agreement()
        self._state = EngineState.empty(given.carriers())
        self.configure(spill_over=spill_over)
        self.samples: list[Sample] = []
        self.steps = DemandSteps(self.agreement, self.sum, self.published, dict, lambda _: self.samples)
        self.watch = MissingDemandWatch(self.sum, self.published)

    def configure(self, *, spill_over: bool) -> None:
        addresses = given.address("a", "192.0.2.1", capacity=27), given.address("b", "192.0.2.2")
        domain = given.domain(pools=["P"], ttl=10, spill_over=spill_over)
        self.config = given.config(addresses, given.pool("P", "ab", policy="sequence"), domain)

    def published(self) -> EngineState:
        return advance(self._state, Inputs(config=self.config, demand=self.agreement.newest.demand)).state

    async def run(self, seconds: int, rate: float = 10, senders: tuple[str, ...] = ("ns2", "ns3")) -> float:
        """Lets time pass while each node gets `rate` queries per second. Returns the agreed demand."""
        self.local = counted(rate, 0)
        for _ in range(seconds // 10):
            self.now += 10
            for name in senders:
                self.hear(name, self.local)
            await self.steps.step(Now(0.0, self.now))
        return sum(self.agreement.newest.demand.rates.get(KEY, ()))

    async def problems(self) -> list[str]:
        outcome = await self.watch.step(Now(0.0, self.now))
        return [str(finding.reason) for finding in outcome.findings]


async def test_the_demand_follows_the_sum_of_all_nodes() -> None:
    node = Decider()
    assert await node.run(60) == pytest.approx(30, rel=0.04)
    assert await node.run(150, rate=12) == pytest.approx(36, rel=0.04)
    assert await node.problems() == []


async def test_without_the_figures_of_a_node_the_demand_stays_and_later_only_rises() -> None:
    node = Decider()
    before = await node.run(60)
    assert await node.run(290, rate=20, senders=("ns2",)) == before
    (problem,) = await node.problems()
    assert "no query counts from ns3" in problem
    assert "`trunkline nodes remove ns3`" in problem
    risen = await node.run(150, rate=20, senders=("ns2",))
    assert risen == pytest.approx(40, rel=0.04)
    assert await node.run(100, rate=5, senders=("ns2",)) == pytest.approx(risen, rel=0.04)
    node.listed = "ns1", "ns2"
    assert await node.run(150, rate=5, senders=("ns2",)) == pytest.approx(10, rel=0.04)
    assert await node.problems() == []


async def test_while_a_node_is_missing_other_lines_of_a_name_do_not_double_its_demand() -> None:
    node = Decider()
    before = await node.run(60)
    node.local = node.local._replace(counts={(KEY[0], ("default",)): (600,)})
    for _ in range(60):
        node.now += 10
        node.hear("ns2", node.local)
        await node.steps.step(Now(0.0, node.now))
    assert sum(map(sum, node.agreement.newest.demand.rates.values())) == pytest.approx(before, rel=0.04)


async def test_nothing_is_decided_from_the_first_seconds_of_a_node() -> None:
    node = Decider()
    for own_seconds, others_seconds in ((9, 60), (60, 9)):
        node.now += 10
        node.local = counted(1, 0, own_seconds)
        for name in ("ns2", "ns3"):
            node.hear(name, counted(1, 0, others_seconds))
        await node.steps.step(Now(0.0, node.now))
    assert node.agreement.newest.demand is NO_DEMAND


async def test_without_spill_over_nothing_is_decided_or_reported_and_a_former_demand_is_dropped() -> None:
    node = Decider(spill_over=False)
    await node.run(100, senders=())
    assert (node.agreement.newest.version.step, await node.problems()) == (0, [])
    node.configure(spill_over=True)
    agreed = await node.run(60)
    node.configure(spill_over=False)
    assert [await node.run(30), await node.run(60)] == [agreed, 0]


@pytest.mark.parametrize("too_coarse", ["a", "b"])
async def test_an_overload_that_no_shares_could_end_names_its_probable_cause(too_coarse: str) -> None:
    node = Decider()
    node.local = counted(0, 0)
    node.agreement.decide(Demand({KEY: (30.0, 0.0)}, too_coarse=frozenset(too_coarse)))
    watch = OverloadWatch(node.sum, node.published, lambda: [StatedOverload("a", 1.5)])
    (finding,) = (await watch.step(Now(0.0, node.now))).findings
    assert ("no shares that relieve a: a resolver" in str(finding.reason)) == (too_coarse == "a")


def test_nodes_end_with_the_same_demand_in_whichever_order_they_learn_of_decisions() -> None:
    decisions = []
    for steps in (1, 2, 2):
        separated = Agreement()
        for _ in range(steps):
            separated.decide(Demand({KEY: (1.0, 2.0)}))
        decisions.append(separated.newest)
    winners = set()
    for order in itertools.permutations(decisions):
        agreement = Agreement()
        for decision in order:
            agreement.take(decision)
        winners.add(agreement.newest.version)
        agreement.decide(NO_DEMAND)
        assert agreement.newest.demand is NO_DEMAND
    assert [version.step for version in winners] == [2]


async def test_the_sampled_queries_choose_a_salt_when_the_shares_overload() -> None:
    node = Decider()
    node.agreement.decide(Demand({KEY: (60.0, 0.0)}))
    question = text_to_wire("gtm.example.com"), 1
    senders = [f"11.0.{number}.1" for number in range(10)] * 100
    node.samples = [Sample(0.0, sender, None, "udp", question, 0, True, None, 1, 60) for sender in senders]
    node.local = counted(20, 0)._replace(answers={KEY[0]: Given({"a": 20.0}, 0.0, 60.0, is_current=True)})
    for _ in range(5):
        node.now += 10
        for name in ("ns2", "ns3"):
            node.hear(name, node.local)
        await node.steps.step(Now(0.0, node.now))
    assert node.agreement.newest.demand.salts.keys() == {"a"}


def test_the_saved_state_has_the_agreed_demand() -> None:
    agreement = Agreement()
    agreement.decide(Demand({KEY: (0.1, 2 / 3), ("other.example.com/A", ("default",)): (5.0,)}, {"a": 1 / 3}))
    agreement.decide(replace(agreement.newest.demand, ceilings={"a": 0.25}, too_coarse=frozenset("b"), salts={"a": 7}))
    saved = agreement.newest
    loaded = state_of(rows_of(SavedState(1, {}, agreed=saved))).agreed
    assert loaded.version == saved.version
    assert (loaded.demand.rates, loaded.demand.capacities) == (saved.demand.rates, saved.demand.capacities)
    assert (loaded.demand.ceilings, loaded.demand.too_coarse) == ({"a": 0.25}, {"b"})
    assert loaded.demand.salts == {"a": 7}
