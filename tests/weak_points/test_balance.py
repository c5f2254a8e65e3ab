"""The quick calculation of overloads with spill-over agrees with the division of clients."""

from collections import Counter
from random import Random

import pytest

from trunkline.impact.weak_points.balance import Balance, Reach
from trunkline.steering.spill import Clients, divide_clients

SERVERS = "abcdefg"


def random_rates(chance: Random) -> dict[Reach, float]:
    reaches = (tuple(sorted(chance.sample(SERVERS, chance.randint(1, 3)))) for _ in range(chance.randint(1, 9)))
    return {reach: chance.choice([1, 30, 70, 200]) for reach in reaches}


def overloads_after_division(rates: dict[Reach, float], capacities: dict[str, float]) -> dict[str, float]:
    by_clients = {
        Clients(first, True, tuple(((name, 1.0),) for name in later)): rate for (first, *later), rate in rates.items()
    }
    loads: Counter[str] = Counter()
    for clients, parts in divide_clients(by_clients, capacities).parts.items():
        loads.update({name: part * by_clients[clients] for name, part in parts.items()})
    return above(capacities, loads)


def above(capacities: dict[str, float], loads: dict[str, float]) -> dict[str, float]:
    return {name: load for name, load in loads.items() if name in capacities and load > 1.0001 * capacities[name]}


def test_the_overloads_are_those_of_spill_over_whatever_was_tried_before() -> None:
    overloaded = 0
    for seed in range(100):
        chance = Random(seed)
        capacities = {name: chance.choice([10.0, 50.0, 100.0]) for name in SERVERS[1:]}
        usual = random_rates(chance)
        balance = Balance(capacities)
        balance.add(usual)
        for _ in range(4):
            rates = random_rates(chance)
            gains = {reach: rates.get(reach, 0) - usual.get(reach, 0) for reach in usual | rates}
            overloads = above(capacities, balance.overloads_with(gains))
            assert overloads == pytest.approx(overloads_after_division(rates, capacities), rel=1e-4), seed
            overloaded += bool(overloads)
    assert overloaded > 100
