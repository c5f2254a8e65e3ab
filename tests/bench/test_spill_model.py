"""A sample of `make measure BENCH=spill-model` and `BENCH=spill-resolvers`."""

from dataclasses import replace
from random import Random

import pytest
from spill_model.draws import MAX_SHOWN_ERROR, try_draw
from spill_model.run import Run
from spill_model.trial import try_failure
from spill_model.world import SITES, World

pytestmark = pytest.mark.slow

FAILURES = [SITES[:1], SITES[7:8], SITES[:2], SITES[10:12]]


def warmed_up(world, chance):
    run = Run(world, chance)
    run.wait(5)
    return run


def test_no_site_is_overloaded_after_a_failure():
    chance = Random(1)
    before = warmed_up(World.random(chance, networks=2000, utilisation=0.7), chance)
    trials = [try_failure(before, failed) for failed in FAILURES]
    assert [trial for trial in trials if not trial.is_good or trial.moved_ratio is None] == []


def test_the_model_notices_an_overload():
    chance = Random(1)
    world = World.random(chance, networks=200, utilisation=0.7)
    smaller = replace(world, capacities={site: 0.9 * capacity for site, capacity in world.capacities.items()})
    smaller.__dict__["config"] = world.config  # so the configured capacities are too high
    assert not try_failure(warmed_up(smaller, chance), SITES[:2]).is_good


@pytest.mark.parametrize("seed", range(4))
def test_the_loads_come_to_rest_behind_ten_resolvers(seed):
    result = try_draw(seed, 10, has_cloud=True, observed_ttls=30)
    assert result.rests
    assert result.shown_error <= MAX_SHOWN_ERROR


@pytest.mark.parametrize("seed", [4, 15, 30, 75])
def test_the_loads_come_to_rest_although_no_shares_fit_without_a_salt(seed):
    assert try_draw(seed, 10, has_cloud=False, observed_ttls=30).rests
