"""Weak points and incidents choose answers without compiling them. They must get the answers of `advance`."""

from random import Random

import pytest

from tests.support import given
from tests.support.random_configs import random_situation
from tests.support.sites import KEY, Sites, carrier_domain, sites
from trunkline.documents.node_documents import ActiveMember
from trunkline.health.demand import Demand
from trunkline.impact.problems.effects import EffectFinder
from trunkline.impact.weak_points.layouts import Groups
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.step import Inputs
from trunkline.snapshot.views import view_of

SEEDS = range(40)
TABLE = given.carriers()


def by_client(choices: Choices):
    """What the clients of each class of the line table get."""
    lines = frozenset().union(*choices)
    chosen = [choices[view_of(client, lines)] for client in TABLE.classes] if choices else []
    return [(choice.answers, choice.lacks_server, choice.spill_shares) for choice in chosen]


def monitored(config, names):
    return {name for name in names if config.addresses[name].monitors}


@pytest.mark.slow
def test_a_trial_of_a_layout_has_the_choices_of_the_real_failure() -> None:
    changed_count = 0
    for seed in SEEDS:
        situation = random_situation(Random(seed))
        config = situation.config
        down = monitored(config, situation.down)
        state = given.state(config, down)
        for key in [key for key, choices in state.compiled.choices.items() if choices]:
            groups = Groups(config, state.availability, TABLE, frozenset(), {})
            groups.add(config.access_domains[key])
            group = groups.by_key[key]
            for name in sorted(monitored(config, group.addresses)):
                failed = advance(state, Inputs(verdicts=given.verdicts(config, {*down, name}), changed=[name])).state
                trial = group.layout.trial({group.positions[name]: failed.availability.addresses[name]})
                assert by_client(trial.choices) == by_client(failed.compiled.choices[key]), (seed, key, name)
                changed_count += by_client(trial.choices) != by_client(state.compiled.choices[key])
    assert changed_count >= 10


def test_the_usual_choices_of_an_incident_are_those_after_the_recovery() -> None:
    changed_count = 0
    for seed in SEEDS:
        situation = random_situation(Random(seed))
        config = situation.config
        config = config.changed((), [(ActiveMember.kind, name) for name in config.active_members], config.revision)
        state = given.state(config, monitored(config, situation.down))
        recovered = advance(state, Inputs(verdicts=given.verdicts(config), changed=config.addresses)).state
        old = state.availability.addresses
        down = [name for name, status in recovered.availability.addresses.items() if not status.steers_as(old[name])]
        usual = EffectFinder(state.compiled, state.availability, down).usual_choices(config.access_domains.keys())
        for key, choices in state.compiled.choices.items():
            assert by_client(usual.get(key, choices)) == by_client(recovered.compiled.choices[key]), (seed, key)
            changed_count += by_client(usual.get(key, choices)) != by_client(choices)
    assert changed_count >= 10


@pytest.mark.parametrize("mobile_rate", [100, 300], ids=["fits", "spills"])
def test_the_usual_choices_have_the_shares_of_spill_over_after_the_recovery(mobile_rate: int) -> None:
    setup = Sites.of(sites({"mobile": 200, "telecom": 160, "unicom": 400}), carrier_domain())
    demand = Demand(setup.rates({KEY: {"mobile": mobile_rate, "telecom": 100, "unicom": 100}}))
    state = given.state(setup.config, ["mobile"], demand)
    recovered = advance(state, Inputs(verdicts=given.verdicts(setup.config), changed=["mobile"])).state
    usual = EffectFinder(state.compiled, state.availability, ["mobile"]).usual_choices({KEY})
    assert by_client(usual[KEY]) == by_client(recovered.compiled.choices[KEY]) != by_client(state.compiled.choices[KEY])
    assert bool(recovered.compiled.spill.spilling) == (mobile_rate == 300)
