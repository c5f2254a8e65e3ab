"""How counted and stated loads correct the shares, when a few large resolvers make shares of networks misleading."""

from itertools import pairwise

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, carrier_domain, percent_on, sites
from trunkline.health.demand import Demand
from trunkline.health.given import Given
from trunkline.snapshot.spill_steps import Measured, Pacer

TTL = 60
EVEN = [(position + 0.5, 1) for position in range(100)]


def with_large(position, size):
    """100 queries a second. A resolver of this size gets the standby if its share is above `position` per cent."""
    return [(position, size), *((place, (100 - size) / 100) for place, _ in EVEN)]


class Failover:
    """`main` has failed, and `standby` and `cloud` divide its resolvers, each given as a position and a size."""

    def __init__(self, resolvers, room=40, cloud_room=None, *, is_stated=False):
        self.resolvers = resolvers
        self.room = room
        self.is_stated = is_stated
        monitor = {"protocol": "http", "load_header": "X-Load", "interval": 10} if is_stated else {}
        capacities = {"main": None, "standby": None if is_stated else room, "cloud": cloud_room}
        domain = given.domain(pools=capacities, policy="sequence", spill_over=True, ttl=TTL)
        self.sites = Sites.of(sites(capacities, **monitor), domain)
        self.availability = given.availability(self.sites.config)
        self.compiled = self.sites.compiler.compile(self.sites.config, self.availability)
        self.pacer = Pacer()
        self.now = 0
        self.run(1)
        self.fail("main")

    def fail(self, *names):
        self.availability = given.availability(self.sites.config, names)
        self.compiled = self.sites.compiler.recompile(self.compiled, self.sites.config, self.availability, [KEY])
        self.decide()

    def answers(self):
        total = sum(size for _, size in self.resolvers)
        percent = percent_on(self.compiled, "default")
        if "main" in percent:
            return {"main": total}
        standby = sum(size for position, size in self.resolvers if position < percent.get("standby", 0))
        return {"standby": standby, "cloud": total - standby}

    def decide(self):
        answers = self.answers()
        counted = {KEY: Given(answers, self.now - TTL, TTL, is_current=True)}
        stated = {"standby": answers.get("standby", 0) / self.room} if self.is_stated else {}
        rates = {(KEY, ("default",)): (sum(answers.values()),)}
        measured = Measured(rates, stated, counted)
        compiler = self.sites.compiler
        demand = self.pacer.next_demand(compiler, self.compiled, self.availability, measured, self.now)
        self.compiled = compiler.recompile(self.compiled, self.sites.config, self.availability, (), demand)

    def run(self, steps):
        """Returns the standby's load in per cent of its room after each step, which takes a little more than a TTL."""
        loads = []
        for _ in range(steps):
            self.now += TTL + 10 * self.is_stated
            self.decide()
            self.decide()
            loads.append(round(100 * self.answers().get("standby", 0) / self.room))
        return loads


def overloads(loads):
    return sum(old <= 105 < new for old, new in pairwise(loads))


@pytest.mark.slow_cases
@pytest.mark.parametrize("is_stated", [False, True], ids=["counted", "stated"])
@pytest.mark.parametrize(("position", "size"), [(35, 30), (20, 35), (8, 45), (3, 50)])
def test_an_overload_ends_within_five_steps_and_stays_away(position, size, is_stated):
    loads = Failover(with_large(position, size), is_stated=is_stated).run(30)
    assert max(loads[4:]) <= 105
    assert len(set(loads[4:])) == 1


@pytest.mark.parametrize(("second_position", "expected"), [(8.5, [0, 85, 85, 85]), (7.5, [0, 128, 0, 0])])
def test_a_cut_that_empties_the_standby_is_half_taken_back_once(second_position, expected):
    resolvers = [(4.5, 34), (second_position, 17), (12, 10), (25, 10), (70, 29)]
    assert Failover(resolvers).run(6)[2:] == expected


def test_a_resolver_that_is_too_large_leaves_even_if_it_comes_first():
    assert Failover(with_large(0, 60)).run(6)[3:] == [0, 0, 0]


@pytest.mark.slow
def test_shares_that_overloaded_are_tried_again_ever_more_rarely_and_briefly():
    loads = Failover(with_large(35, 30)).run(200)
    overloaded_at = [step for step, load in enumerate(loads) if load > 105]
    assert len(overloaded_at) == 2
    assert overloaded_at[0] >= 30
    assert overloaded_at[1] - overloaded_at[0] >= 120


def test_a_standby_is_filled_again_after_the_large_resolver_has_gone():
    node = Failover(with_large(35, 30))
    node.run(5)
    node.resolvers = EVEN
    assert node.run(40)[-1] >= 90


def test_all_clients_return_when_the_demand_falls():
    node = Failover(with_large(20, 35))
    node.run(5)
    node.resolvers = [(position, size * 0.3) for position, size in node.resolvers]
    node.run(25)
    assert percent_on(node.compiled, "default") == {"standby": 100}


def test_the_next_failure_begins_with_the_corrected_shares():
    node = Failover(with_large(20, 35))
    rested = node.run(5)[-1]
    node.fail()
    assert percent_on(node.compiled, "default") == {"main": 100}
    node.run(5)
    node.fail("main")
    assert node.run(1) == [rested]


def test_a_new_deciding_node_keeps_the_ceilings():
    node = Failover(with_large(20, 35))
    rested = node.run(5)[-1]
    node.pacer = Pacer()
    assert set(node.run(25)) == {rested}


@pytest.mark.slow
def test_a_resolver_that_fits_nowhere_stays_at_one_server_and_is_named_as_the_cause():
    node = Failover(with_large(50, 80), room=60, cloud_room=65)
    node.run(10)
    assert node.compiled.demand.too_coarse
    assert len(set(node.run(25))) == 1
    assert overloads(node.run(150)) <= 10
    node.resolvers = EVEN
    node.run(2)
    assert not node.compiled.demand.too_coarse


def test_servers_that_are_too_small_together_get_no_ceiling():
    node = Failover(EVEN, room=30, cloud_room=50)
    assert set(node.run(10)) == {127}
    assert (node.compiled.demand.ceilings, node.compiled.demand.too_coarse) == ({}, set())


@pytest.mark.parametrize(("scale", "is_corrected"), [(1, True), (0.025, False)])
def test_too_few_answers_prove_no_overload(scale, is_corrected):
    node = Failover([(position, size * scale) for position, size in with_large(20, 10)], room=round(40 * scale))
    node.run(2)
    assert bool(node.compiled.demand.ceilings) == is_corrected


def test_a_slight_counted_overload_is_corrected_only_if_it_lasts():
    node = Failover([(position, 100 * size) for position, size in with_large(38, 5)], room=4000)
    assert node.run(4) == [108, 108, 108, 83]


def test_a_standby_that_states_three_times_its_room_is_relieved_in_one_step():
    assert 90 <= Failover(EVEN, room=33, is_stated=True).run(1)[0] <= 100


def test_clients_soon_return_after_a_passing_peak_of_stated_load():
    node = Failover(EVEN, room=120, is_stated=True)
    node.run(10)
    node.room = 60
    node.run(1)
    node.room = 120
    node.run(8)
    assert percent_on(node.compiled, "default") == {"standby": 100}


def test_a_load_just_above_the_stated_capacity_does_not_swing():
    assert len(set(Failover(with_large(98, 30), room=97, is_stated=True).run(20))) == 1


def test_a_ceiling_does_not_move_the_clients_of_a_line_from_their_own_server_while_they_fit():
    carriers = Sites.of(sites({"mobile": 100, "telecom": 100, "unicom": 1000}), carrier_domain())
    demand = Demand(carriers.rates({KEY: {"mobile": 100, "telecom": 40}}), ceilings={"telecom": 0.01})
    for down, mobile in (([], {"mobile": 100}), (["mobile"], {"unicom": 100})):
        compiled = carriers.compiler.compile(carriers.config, given.availability(carriers.config, down), demand)
        assert (percent_on(compiled, "telecom"), percent_on(compiled, "mobile")) == ({"telecom": 100}, mobile)
