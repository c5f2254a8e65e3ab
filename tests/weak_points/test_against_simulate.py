"""For random configurations, the search agrees with a simulation of each single failure."""

from collections.abc import Iterator
from random import Random

import pytest

from tests.support import given
from tests.support.random_configs import ADDRESSES, POOLS, random_situation
from tests.weak_points.sites import CARRIERS
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.impact.load.counted import Counted, Sources
from trunkline.impact.present import Present
from trunkline.impact.simulation import simulate_failures
from trunkline.impact.weak_points.overloads import percent_before
from trunkline.impact.weak_points.search import Search
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.results.traffic import Load
from trunkline.results.weak_points import FAILURE_KINDS, Failure
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

TABLE = given.carriers()


def twins(config: Config, chance: Random) -> Iterator[Document]:
    """A second set of pools and access domains, in which the addresses have changed places, and a copy of each access
    domain."""
    others = dict(zip(ADDRESSES, chance.sample(ADDRESSES, len(ADDRESSES)), strict=True))
    for pool in map(config.pools.__getitem__, POOLS):
        refs = [{**ref.model_dump(), "address": others[ref.address]} for ref in pool.addresses]
        yield given.pool(**{**pool.model_dump(), "name": f"{pool.name}2", "addresses": refs})
    for domain in config.access_domains.values():
        if domain.type == "A":
            yield domain.named(f"copy.{domain.name}")
            refs = [{**ref.model_dump(), "pool": ref.pool + "2" * (ref.pool in POOLS)} for ref in domain.pools]
            yield given.domain(**{**domain.model_dump(), "name": f"twin.{domain.name}", "pools": refs})


def random_search(chance: Random, *, spill_over: bool) -> tuple[Search, Present]:
    """A finished search with health by line, capacities and queries. Some paths are cut already."""
    config = random_situation(chance).config
    usual = {"mode": "auto", "enabled": True, "monitors": ["web"]}
    addresses = [
        given.address(
            **{**address.model_dump(), **chance.choice([usual, usual, {}]), "capacity": chance.randint(5, 60)}
        )
        for address in config.addresses.values()
    ]
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    settings = Settings(by_line=True, spill_over=spill_over)
    config = config.changed([*addresses, *twins(config, chance), *locations, settings], (), 2)
    health = HealthState()
    expected = expected_of(config, CARRIERS[0])
    health.expect(expected, 0)
    states = [TaskState.OK] * 12 + [TaskState.ALERT]
    health.add_reports(
        [Report(task, place, chance.choice(states), text("seen"), 0, 9) for task in expected for place in CARRIERS], 0
    )
    state = advance(EngineState.empty(TABLE), Inputs(config=config, verdicts=health.verdicts)).state
    compiled = state.compiled
    lines = {key: compiled.snapshot.steered[steered_key(key)].plan.lines for key in compiled.choices}
    rates = {(key, lines[key]): [chance.randint(0, 9) for _ in lines[key]] for key in lines}
    state = advance(state, Inputs(demand=Demand(rates))).state
    local = Counted(1.0, {key: [chance.randint(0, rate) for rate in by_line] for key, by_line in rates.items()}, 0)
    sources = chance.choice([None, Sources(local, ("here", "there"), ())])
    present = Present(state, health, CARRIERS[0], counted=Counted(1.0, rates, 0, sources))
    search = Search(present)
    list(search.steps(config.access_domains, FAILURE_KINDS))
    return search, present


def rates_of(load: Load) -> tuple[float, ...]:
    """With spill-over, the search only estimates the rate at one node."""
    return (load.summed.now, load.summed.rate) if load.spill_over else (load.summed.now, load.summed.rate, load.rate)


@pytest.mark.slow
@pytest.mark.parametrize("spill_over", [False, True])
def test_lost_servers_and_overloads_are_those_that_simulate_shows(spill_over: bool) -> None:
    tolerance = 0.1 if spill_over else 0.002  # shares are rounded to thousandths
    effects = []
    for seed in range(20):
        search, present = random_search(Random(seed), spill_over=spill_over)
        state = present.state
        findings = {(finding.effect, *finding.failures): finding for finding in search.findings}
        effects += [(effect, failure.kind) for effect, failure in findings]
        for name in search.config.addresses:
            lost_with_server: set[str] = set()
            for line in (None, *CARRIERS):
                failure = Failure("path" if line else "server", name, line)
                cut = {name: present.checks.cut(name, [line])} if line else None
                simulation = simulate_failures(present, [] if line else [name], cut)

                overload = findings.get(("overload", failure))
                loads = [load for load in simulation.traffic.addresses if load.name not in simulation.addresses_out]
                overloaded = {
                    load.name: rates_of(load)
                    for load in loads
                    if load.is_over_capacity and round(100 * load.used) > max(100, percent_before(load))
                    if load.summed.gain > tolerance
                }
                reported = {load.name: rates_of(load) for load in overload.loads} if overload else {}
                assert reported.keys() == overloaded.keys(), (seed, failure)
                for overloaded_name, rates in overloaded.items():
                    assert reported[overloaded_name] == pytest.approx(rates, abs=tolerance), (seed, failure)

                loss = findings.get(("no_server", failure))
                keys = {key for group in loss.groups for key in group.keys} if loss else set()
                fallen_back = {fallback.access_domain for fallback in simulation.fallen_back}
                already_lacking = {
                    key for key in fallen_back if any(old.lacks_server for old in state.compiled.choices[key].values())
                }
                assert fallen_back - already_lacking - lost_with_server <= keys <= fallen_back, (seed, failure)
                if line is None:
                    lost_with_server = keys
    assert {("no_server", "server"), ("overload", "server"), ("overload", "path")} <= set(effects)
