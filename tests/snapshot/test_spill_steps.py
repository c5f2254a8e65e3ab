"""How the demand that spill-over uses follows the measured demand."""

from dataclasses import replace
from itertools import pairwise

import pytest

from tests.support import given
from tests.support.sites import CARRIER_POOLS, KEY, Sites, carrier_domain, percent_on, sites
from trunkline.health.demand import NO_DEMAND
from trunkline.snapshot.spill_steps import Measured, Pacer

TTL = 60
TICK = 10
CAPACITIES = {"mobile": 100, "telecom": 100, "unicom": 1000}
CARRIER_FIELDS = {"policy": "source_nearest", "spill_over": True, "ttl": TTL}


class Deciding:
    """The deciding node, with a clock that the test moves."""

    def __init__(self, *documents):
        self.sites = Sites.of(*(documents or (sites(CAPACITIES), carrier_domain(ttl=TTL))))
        self.availability = given.availability(self.sites.config)
        self.compiled = self.sites.compiler.compile(self.sites.config, self.availability)
        self.pacer = Pacer()
        self.now = 0

    @property
    def staying(self):
        """The percentage of China Mobile's clients that get its own server."""
        return percent_on(self.compiled, "mobile").get("mobile", 0)

    def run(self, ttls, mobile, utilisation=lambda staying: {}, others=None):
        """Returns `staying` after each tick."""
        measured = self.sites.rates({KEY: {"mobile": mobile, "telecom": 40}, **(others or {})})
        history = []
        for _ in range(ttls * TTL // TICK):
            self.now += TICK
            figures = Measured(measured, utilisation(self.staying))
            compiler = self.sites.compiler
            demand = self.pacer.next_demand(compiler, self.compiled, self.availability, figures, self.now)
            self.compiled = compiler.recompile(self.compiled, self.sites.config, self.availability, (), demand)
            history.append(self.staying)
        return history

    def apply(self, *documents):
        self.sites = replace(self.sites, config=self.sites.config.changed(documents, (), 2))
        self.compiled = self.sites.compiler.compile(self.sites.config, self.availability, self.compiled.demand)

    def fail(self, *names):
        self.availability = given.availability(self.sites.config, names)
        keys = self.sites.config.access_domains
        self.compiled = self.sites.compiler.recompile(self.compiled, self.sites.config, self.availability, keys)


def test_shares_follow_a_surge_in_small_steps_at_most_once_per_ttl_and_return():
    node = Deciding()
    history = node.run(3, mobile=50) + node.run(15, mobile=200)
    assert history[-1] == pytest.approx(50, abs=2)
    history += node.run(15, mobile=50)
    assert history[-1] == 100
    steps = {tick: abs(new - old) for tick, (old, new) in enumerate(pairwise(history)) if new != old}
    assert max(steps.values()) <= 11  # percentages are rounded
    assert min(later - earlier for earlier, later in pairwise(steps)) * TICK >= TTL


def test_a_failure_changes_the_shares_at_once():
    node = Deciding()
    node.run(1, mobile=100)
    node.fail("mobile")
    assert percent_on(node.compiled, "mobile") == {"telecom": 60, "unicom": 40}


def test_queries_from_before_a_name_had_lines_are_divided_like_those_since():
    node = Deciding()
    for seconds_since in (0, 10):
        recent = node.sites.rates({KEY: {"mobile": 100 * seconds_since / 60, "telecom": 40 * seconds_since / 60}})
        measured = {(KEY, ("default",)): (140 * (1 - seconds_since / 60),), **recent}
        compiler = node.sites.compiler
        demand = node.pacer.next_demand(compiler, node.compiled, node.availability, Measured(measured), seconds_since)
        node.compiled = compiler.recompile(node.compiled, node.sites.config, node.availability, (), demand)
    node.fail("mobile")
    assert percent_on(node.compiled, "mobile") == {"telecom": 60, "unicom": 40}
    assert percent_on(node.compiled, "telecom") == {"telecom": 100}


def test_small_fluctuations_change_nothing():
    node = Deciding()
    node.run(15, mobile=125)
    demand = node.compiled.demand
    for rate in (126, 122, 125):
        node.run(3, mobile=rate)
    assert (node.compiled.demand, node.staying) == (demand, pytest.approx(80, abs=2))


def test_a_flapping_server_slows_the_steps_down_but_does_not_stop_them():
    other = given.domain("other.example.com", ["x", "unicom"], policy="sequence", ttl=TTL)
    node = Deciding(sites(CAPACITIES | {"x": None}), carrier_domain(ttl=TTL), other)
    history = node.run(1, mobile=50)
    for number in range(30):
        node.fail(*["x"] * (number % 2))
        history += node.run(1, mobile=200)
    assert history[-1] == pytest.approx(50, abs=2)


def test_a_name_with_few_queries_enters_the_demand():
    rare = carrier_domain("rare.example.com", ttl=TTL)
    node = Deciding(sites(CAPACITIES), carrier_domain(ttl=TTL), rare)
    node.run(1, mobile=50)
    node.run(10, mobile=50, others={rare.key: {"mobile": 0.005}})
    assert [sum(rates) for (key, _), rates in node.compiled.demand.rates.items() if key == rare.key] == [0.005]


def test_a_name_without_queries_leaves_the_demand():
    rare = carrier_domain("rare.example.com", ttl=TTL)
    node = Deciding(sites(CAPACITIES), carrier_domain(ttl=TTL), rare)
    node.run(2, mobile=50, others={rare.key: {"mobile": 0.005}})
    node.run(10, mobile=50)
    assert {key for key, _ in node.compiled.demand.rates} == {KEY}


@pytest.mark.parametrize(
    "document",
    [
        given.domain("other.example.com", ["unicom"], ttl=TTL),
        given.domain(pools=[*CARRIER_POOLS[:2], {"pool": "unicom", "serial": 3}], **CARRIER_FIELDS),
    ],
    ids=["another name", "other lines"],
)
def test_after_a_change_of_the_names_on_these_servers_the_next_step_waits_for_one_ttl(document):
    node = Deciding()
    node.run(15, mobile=125)
    node.apply(document)
    before = node.staying
    assert set(node.run(1, mobile=200)) == {before}
    assert node.run(1, mobile=200)[-1] < before


def test_a_new_deciding_node_waits_for_one_ttl():
    node = Deciding()
    node.run(15, mobile=125)
    before = node.staying
    node.pacer = Pacer()
    assert set(node.run(1, mobile=200)) == {before}
    assert node.run(1, mobile=200)[0] < before


def test_a_long_ttl_does_not_slow_down_names_on_other_servers():
    slow = given.domain("slow.example.com", ["x", "y"], policy="sequence", spill_over=True, ttl=3600)
    node = Deciding(sites(CAPACITIES | {"x": 10, "y": 100}), carrier_domain(ttl=TTL), slow)
    node.run(15, mobile=200, others={slow.key: {"default": 20}})
    assert node.staying == pytest.approx(50, abs=2)
    assert percent_on(node.compiled, "default", slow.key) == {"x": 100}


def test_the_demand_is_forgotten_without_spill_over():
    node = Deciding()
    node.run(1, mobile=50)
    plain = Sites.of(sites(CAPACITIES), carrier_domain(spill_over=False))
    compiled = plain.compiler.compile(plain.config, node.availability, node.compiled.demand)
    assert node.pacer.next_demand(plain.compiler, compiled, node.availability, Measured({}), node.now) is NO_DEMAND


def stating(capacity=None, interval=TICK):
    capacities = {"mobile": capacity, "telecom": None, "unicom": None}
    documents = sites(capacities, protocol="http", load_header="X-Load", interval=interval)
    return Deciding(documents, carrier_domain(ttl=TTL))


def test_a_step_waits_until_servers_have_stated_the_effect_of_the_last_one():
    history = stating(interval=5 * TTL).run(20, 100, lambda staying: {"mobile": 2})
    steps = [tick for tick, (old, new) in enumerate(pairwise(history)) if new != old]
    assert min(later - earlier for earlier, later in pairwise(steps)) * TICK >= 6 * TTL


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("capacity", "utilisation", "expected"),
    [
        pytest.param(None, lambda staying: {"mobile": 0.9}, 100, id="it has room"),
        pytest.param(None, lambda staying: {"mobile": staying / 70}, 70, id="its load is proportional"),
        pytest.param(None, lambda staying: {"mobile": 0.4 + staying / 100}, 57, id="it has other work too"),
        pytest.param(None, lambda staying: {"mobile": 1.5}, 1, id="it is busy without clients"),
        pytest.param(80, lambda staying: {"mobile": 0.5}, 80, id="the configured capacity is lower"),
        pytest.param(80, lambda staying: {}, 80, id="it states nothing"),
    ],
)
def test_stated_utilisation(capacity, utilisation, expected):
    assert stating(capacity).run(25, 100, utilisation)[-1] == pytest.approx(expected, abs=4)


def test_shares_stand_without_figures_and_clients_return_to_a_server_that_was_busy():
    node = stating()
    node.run(25, 100, lambda staying: {"mobile": 1.5})
    assert set(node.run(5, 100)) == {1}
    assert node.run(25, 100, lambda staying: {"mobile": staying / 200})[-1] == 100


@pytest.mark.slow
def test_clients_return_in_steps_to_a_server_that_was_busy_while_the_demand_was_much_lower():
    node = stating()
    node.run(25, 1, lambda staying: {"mobile": 1.5})
    node.run(25, 1000)
    history = node.run(40, 1000, lambda staying: {"mobile": 0.3 + staying / 200})
    assert history[-1] == 100
    assert max(new - old for old, new in pairwise(history)) <= 11


def test_a_standby_that_was_busy_without_clients_takes_them_at_a_later_failure():
    node = stating()
    node.run(5, 100, lambda staying: {"unicom": 1.5})
    node.run(5, 100, lambda staying: {"unicom": 0.05, "telecom": 0.8})
    node.fail("mobile")
    assert percent_on(node.compiled, "mobile") == {"telecom": 10, "unicom": 90}
