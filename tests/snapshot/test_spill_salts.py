"""How sampled queries lead to another draw of the client networks, when no shares separate two large resolvers."""

from collections import Counter
from dataclasses import replace
from ipaddress import IPv4Network

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, choice_on, percent_on, sites
from trunkline.health.demand import Demand
from trunkline.health.given import Given
from trunkline.node.answers.saved_choices import answers_json, read_answers
from trunkline.snapshot.answers import answer_of
from trunkline.snapshot.spill_steps import Measured, Pacer
from trunkline.steering.sticky import member_key, winner, winning_position

TTL = 60
NETWORKS = [IPv4Network(f"11.{number // 256}.{number % 256}.0/24") for number in range(2000)]


def inseparable(kind, first, second):
    """Two networks that get the same one of two members under all shares in whole per cent."""
    keys = [member_key(kind, first), member_key(kind, second)]
    seen = {}
    for network in NETWORKS:
        turn = sum(winning_position(network, keys, [weight, 100 - weight]) for weight in range(1, 100))
        if turn in seen:
            return seen[turn], network
        seen[turn] = network
    raise AssertionError


class TwoResolvers:
    """`main` has failed. `a` and `b` have room for 60 queries a second each, and two resolvers send 50 each."""

    def __init__(self, layout):
        documents = sites({"main": None, "a": 60, "b": 60})
        self.key = KEY
        if layout == "one pool":
            documents += [given.pool("P", ["main", "a", "b"], policy="sequence"), self.domain(["P"])]
            self.resolvers = inseparable("address", "a", "b")
        else:
            documents.append(self.domain(["main", "a", "b"]))
            self.resolvers = inseparable("pool", "a", "b")
        if layout == "copied pools":
            documents += [given.pool("a2", "a"), given.pool("b2", "b")]
            documents.append(self.domain(["main", "a2", "b2"], "www.example.com"))
            self.key = "www.example.com/A"
            self.resolvers = inseparable("pool", "a2", "b2")
        self.sampled = {(self.key, network): 1000 for network in self.resolvers}
        self.sites = Sites.of(documents)
        self.availability = given.availability(self.sites.config)
        rates = {(self.key, ("default",)): (100.0,)}
        self.compiled = self.sites.compiler.compile(self.sites.config, self.availability, Demand(rates))
        self.pacer = Pacer()
        self.now = 0
        self.decide()
        config = self.sites.config
        self.availability = given.availability(config, ["main"])
        self.compiled = self.sites.compiler.recompile(self.compiled, config, self.availability, config.access_domains)
        self.decide()

    def domain(self, pools, name="gtm.example.com"):
        return given.domain(name, pools, policy="sequence", spill_over=True, ttl=TTL)

    def loads(self):
        pools = choice_on(self.compiled, "default", self.key).pools
        loads = Counter()
        for network in self.resolvers:
            loads[winner(network, "address", winner(network, "pool", pools).addresses).name] += 50
        return loads

    def decide(self):
        answers = {self.key: Given(self.loads(), self.now - TTL, TTL, is_current=True)}
        measured = Measured(self.compiled.demand.rates, {}, answers, lambda: self.sampled)
        compiler = self.sites.compiler
        demand = self.pacer.next_demand(compiler, self.compiled, self.availability, measured, self.now)
        self.compiled = compiler.recompile(self.compiled, self.sites.config, self.availability, (), demand)

    def run(self, steps):
        """Returns the highest load after each step."""
        highest = []
        for _ in range(steps):
            self.now += TTL
            self.decide()
            self.decide()
            highest.append(max(self.loads().values()))
        return highest


@pytest.mark.parametrize("layout", ["one pool", "two pools", "copied pools"])
def test_resolvers_that_no_shares_separate_are_drawn_anew_in_one_step(layout):
    node = TwoResolvers(layout)
    assert max(node.loads().values()) == 100
    assert node.run(20) == [50] * 20


@pytest.mark.parametrize(("key", "count"), [(KEY, 9), ("other.example.com/A", 1000)])
def test_without_a_large_network_among_the_samples_of_these_names_nobody_is_drawn_anew(key, count):
    node = TwoResolvers("two pools")
    node.sampled = {(key, network): count for network in node.resolvers}
    assert node.run(3) == [100] * 3
    assert not node.compiled.demand.salts


def test_a_salt_that_would_gain_little_is_not_taken():
    node = TwoResolvers("two pools")
    node.sampled = {(KEY, network): 1 for network in NETWORKS} | {(KEY, network): 20 for network in node.resolvers}
    node.run(1)
    assert node.compiled.demand.ceilings
    assert not node.compiled.demand.salts


def test_a_new_deciding_node_keeps_the_salt():
    node = TwoResolvers("two pools")
    node.run(1)
    node.pacer = Pacer()
    assert node.run(3) == [50] * 3


@pytest.mark.parametrize("layout", ["one pool", "two pools"])
def test_the_engine_and_the_saved_choices_get_the_salt(layout):
    node = TwoResolvers(layout)
    node.run(1)
    choice = choice_on(node.compiled, "default")
    answer = answer_of(choice, names_apart=True)
    drawn_from = answer.groups[0] if layout == "one pool" else answer
    assert {winning_position(network, drawn_from.keys, drawn_from.weights) for network in node.resolvers} == {0, 1}
    saved = read_answers(answers_json({KEY: {(): choice}}, repr), repr)
    assert saved[KEY][()].pools == choice.pools


@pytest.mark.parametrize("sticky", [False, True])
def test_a_salt_changes_no_share_and_does_not_move_clients_with_sticky_answers(sticky):
    pool = given.pool("P", "ab", policy="weight", sticky=sticky)
    world = Sites.of(sites({"a": 30, "b": 100}), pool, given.domain(pools=["P"], spill_over=True))
    plain = world.compile({KEY: {"default": 100}})
    demand = replace(plain.demand, salts={"a": 1, "b": 1})
    salted = world.compiler.compile(world.config, given.availability(world.config), demand)
    assert percent_on(salted, "default") == percent_on(plain, "default") == {"a": 30, "b": 70}
    assert (salted.snapshot.steered == plain.snapshot.steered) == sticky
