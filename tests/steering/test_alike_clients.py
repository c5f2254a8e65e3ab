"""Regions share their choices, and get what they would get alone."""

from random import Random

import pytest

from tests.steering.random_sites import random_config, random_health, world
from tests.support import given
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.moves import MoveFinder, Moves
from trunkline.snapshot.views import values_for
from trunkline.steering.brake import still_held, with_hold
from trunkline.steering.choice import distinct_choices
from trunkline.steering.choose import choose

KEY = "gtm.example.com/A"
COMPILER = Compiler(world())


@pytest.mark.parametrize("seed", range(60))
def test_each_region_gets_the_answer_and_the_reason_that_it_would_get_alone(seed):
    random = Random(seed)
    config = random_config(random)
    health = random_health(random, config)
    compiled = COMPILER.compile(config, health)
    assert not compiled.failures
    for key, choices in compiled.choices.items():
        assert choices == {view: choose(config.access_domains[key], view, config, health) for view in choices}


@pytest.mark.parametrize("seed", range(30))
def test_the_brake_holds_each_region_as_it_would_alone(seed):
    random = Random(seed)
    config = random_config(random)
    domain = config.access_domains[KEY]
    old_health = random_health(random, config)
    new_health = random_health(random, config)
    old = COMPILER.compile(config, old_health)
    new = COMPILER.compile(config, new_health)
    holdable = MoveFinder(COMPILER, old, old_health, new, new_health, 0, by_health=True).change(Moves(), [KEY]).holdable
    held = COMPILER.compile(config, new_health, held=holdable)
    views = COMPILER.table.classes if old.choices[KEY] else ()
    columns = [values_for(views, compiled.choices[KEY]) for compiled in (old, new, held)]
    for view, former, free, choice in zip(views, *columns, strict=True):
        alone = still_held(with_hold(former, domain, config, old_health), free, domain, view, config, new_health)
        assert choice == (alone or free)


def test_while_all_work_there_is_one_choice_for_each_site_and_one_for_unknown_regions():
    sites = ("Frankfurt", "Virginia", "Singapore", "Tokyo")
    pools = [given.pool(site, [site], site=site) for site in sites]
    config = given.config(given.zone(), given.addresses(*sites), pools, given.domain(pools=sites, policy="proximity"))
    choices = COMPILER.compile(config, given.availability(config)).choices[KEY]
    assert len(distinct_choices(choices)) == len(sites) + 1 < len(choices)
