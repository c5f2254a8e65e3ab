"""The lower TTL of a flattened host makes more queries, but no more demand."""

from itertools import pairwise

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, percent_on
from trunkline.documents.host import Host
from trunkline.health.availability import Availability
from trunkline.health.demand import Demand
from trunkline.health.given import Given
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.impact.load.counted import Counted
from trunkline.node.traffic.ttl_scale import TtlScale
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.spill_steps import Measured, Pacer

TTL = 60
HOST_TTL = 20
TICK = 10
RESOLUTIONS = Resolutions(
    {Host("cdn.example.net", "A"): Resolution((("default", HostResult(("192.0.2.9",), HOST_TTL)),))}
)


class Origin:
    """An origin with room for 100 queries a second, and a CDN behind it. Each of six groups of resolvers asks when its
    answer has expired, but not before `pause` seconds have passed."""

    def __init__(self, pause=0, **fields):
        addresses = given.address("origin", capacity=100), given.address("cdn", "cdn.example.net", flatten=True)
        domain = given.domain(pools=["Shop"], **{"ttl": TTL, "spill_over": True, **fields})
        self.sites = Sites.of(given.zone(), addresses, given.pool("Shop", ["origin", "cdn"], policy="sequence"), domain)
        self.availability = Availability.of(self.sites.config, {}, RESOLUTIONS)
        self.compiled = self.sites.compiler.compile(self.sites.config, self.availability)
        self.pause = pause
        self.due = [*range(0, TTL, TICK)]
        self.window = []
        self.now = 0
        self.scale = TtlScale()
        self.pacer = Pacer()

    def run(self, ttls, demand):
        """Returns the percentage of the clients that get the CDN after each tick."""
        history = []
        for _ in range(ttls * TTL // TICK):
            (answer,) = self.compiled.snapshot.steered[steered_key(KEY)].answers
            queries = self.due.count(self.now) * demand * TICK
            self.due = [at if at != self.now else at + max(answer.ttl or TTL, self.pause) for at in self.due]
            self.window = [*self.window[-5:], queries]
            self.now += TICK
            raw = Counted(len(self.window) * TICK, {(KEY, ("default",)): (sum(self.window),)}, 0)
            compiler = self.sites.compiler
            measured = Measured(self.scale.convert(raw, self.compiled, compiler.clients, self.now).rates)
            decided = self.pacer.next_demand(compiler, self.compiled, self.availability, measured, self.now)
            self.compiled = compiler.recompile(self.compiled, self.sites.config, self.availability, (), decided)
            history.append(percent_on(self.compiled, "default").get("cdn", 0))
        return history


@pytest.mark.parametrize("peak_ttls", [2, 20])
def test_a_peak_moves_only_its_excess_and_all_clients_return(peak_ttls):
    origin = Origin()
    peak = origin.run(peak_ttls, 110)
    assert set(peak[peak.index(9) :]) == {9}
    later = origin.run(15, 60)
    assert later == sorted(later, reverse=True)
    assert later[-1] == 0


def test_resolvers_that_do_not_ask_more_often_make_the_spill_end_only_once():
    history = Origin(pause=TTL).run(60, 125)
    assert sum(old > 0 == new for old, new in pairwise(history)) == 1
    assert history[-1] == pytest.approx(20, abs=3)


@pytest.mark.parametrize(("spill_over", "rate"), [(True, 100), (False, 300)])
def test_the_answers_of_names_with_spill_over_are_converted_too(spill_over, rate):
    origin = Origin(spill_over=spill_over)
    compiler = origin.sites.compiler
    compiled = compiler.compile(origin.sites.config, origin.availability, Demand({(KEY, ("default",)): (200,)}))
    answers = {KEY: Given({"origin": 300, "cdn": 300}, 0, 60, is_current=True)}
    raw = Counted(60, {(KEY, ("default",)): (60 * 600,)}, 0, answers=answers)
    converted = TtlScale().convert(raw, compiled, compiler.clients, now=0)
    assert converted.answers[KEY].rates == pytest.approx({"origin": rate, "cdn": rate})


def test_a_line_without_the_lower_ttl_keeps_its_queries_and_answers():
    members = [{"address": "origin", "lines": ["mobile"]}, {"address": "cdn", "lines": ["default"]}]
    addresses = given.address("origin", capacity=100), given.address("cdn", "cdn.example.net", flatten=True)
    pool = given.pool("Shop", members, policy="source_nearest")
    shop = Sites.of(given.zone(), addresses, pool, given.domain(pools=["Shop"], ttl=TTL, spill_over=True))
    compiled = shop.compiler.compile(shop.config, Availability.of(shop.config, {}, RESOLUTIONS))
    answers = {KEY: Given({"origin": 80, "cdn": 90}, 0, 1, is_current=True)}
    raw = Counted(1, shop.rates({KEY: {"mobile": 80, "default": 90}}), 0, answers=answers)
    converted = TtlScale().convert(raw, compiled, shop.compiler.clients, now=0)
    assert converted.rates == shop.rates({KEY: {"mobile": 80, "default": 30}})
    assert converted.answers[KEY].rates == pytest.approx({"origin": 80, "cdn": 30})
