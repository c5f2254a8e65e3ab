"""Searches for a division of the client networks in which the large resolvers fit on the servers.

Shares alone cannot reach every division: two large resolvers may get the same server under almost all shares. A *salt*
gives each network another draw under the same shares. Sampled queries show the large networks, so salts are tried by
calculation, and no TTL passes for each.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from math import fsum
from typing import NamedTuple

from trunkline.health.demand import MAX_SALT, Demand
from trunkline.snapshot.large_networks import Division, LargeNetworks, Sampled
from trunkline.snapshot.spill_corrections import NEARLY_FULL, Trial
from trunkline.snapshot.spill_figures import MIN_UTILISATION, CompetitionLoads

TRIED_SALTS = 100

EXPONENTS = (1.5, 1.0, 2.0, 3.0)
"""The larger a resolver is, the more users its cache answers, so its load grows with some power of its queries. Of
these, the first that best explains the stated loads is assumed."""

OVERLOAD_COST = 100
"""With this factor, a server that is 3 points above NEARLY_FULL is as bad as 9 % of the load on servers of unknown
size."""

MIN_RELIEF = 0.05
MIN_RETURNING = 0.1
"""A new salt moves many clients. So it must lower the overloads by this much, or bring this part of the load back from
servers of unknown size."""


class _Sizes(NamedTuple):
    """What is assumed of resolvers and servers. `rooms` has the part of the whole load that fills each server."""

    exponent: float
    rooms: Mapping[str, float]
    error: float
    """How badly this explains the stated loads."""


class _Outlook(NamedTuple):
    """The utilisations that are expected under a salt, and the part of the load on servers of unknown size."""

    salt: int
    used: Sequence[float]
    elsewhere: float

    @classmethod
    def of(cls, division: Division, sizes: _Sizes, salt: int) -> _Outlook:
        parts = division.parts(salt, sizes.exponent)
        used = [parts.get(name, 0.0) / room for name, room in sizes.rooms.items()]
        return cls(salt, used, fsum(part for name, part in parts.items() if name not in sizes.rooms))

    @property
    def cost(self) -> float:
        return OVERLOAD_COST * fsum(max(used - NEARLY_FULL, 0.0) ** 2 for used in self.used) + self.elsewhere

    @property
    def overload(self) -> float:
        return fsum(max(used - 1, 0.0) for used in self.used)


def with_best_salt(demand: Demand, loads: CompetitionLoads, trials: Sequence[Trial], sampled: Sampled) -> Demand:
    """The demand with the salt under which its shares are expected to fit best. `trials` are the overloads of the
    present search."""
    networks = LargeNetworks.of(loads, sampled)
    if not networks.sizes:
        return demand
    division = networks.division(demand)
    sizes = _sizes(networks, trials)
    present = _Outlook.of(division, sizes, division.salt)
    salts = ((division.salt + number) % MAX_SALT + 1 for number in range(TRIED_SALTS))
    best = min([present, *(_Outlook.of(division, sizes, salt) for salt in salts)], key=lambda outlook: outlook.cost)
    if present.overload - best.overload < MIN_RELIEF and present.elsewhere - best.elsewhere < MIN_RETURNING:
        return demand
    return replace(demand, salts=dict.fromkeys(loads.competition.addresses, best.salt))


def _sizes(networks: LargeNetworks, trials: Sequence[Trial]) -> _Sizes:
    """The learned capacities would not do, because they assume that a server got the queries that it was meant to."""
    figures = trials[-1].figures
    sizes = _Sizes(1.0, {}, 0.0)
    if figures.stated:
        divisions = [networks.division(trial.demand) for trial in trials]
        explanations = (_explained(divisions, trials, exponent) for exponent in EXPONENTS)
        sizes = min(explanations, key=lambda explanation: round(explanation.error, 6))
    rooms = dict(sizes.rooms)
    for name in networks.loads.competition.addresses:
        if capacity := networks.loads.spill_over.config.addresses[name].capacity:
            room = capacity / figures.total
            rooms[name] = min(room, rooms.get(name, room))
    return sizes._replace(rooms=rooms)


def _explained(divisions: Sequence[Division], trials: Sequence[Trial], exponent: float) -> _Sizes:
    """The rooms that follow from the stated loads under this exponent. `divisions` are those of the trials."""
    points: defaultdict[str, list[tuple[float, float]]] = defaultdict(list)
    for division, (_, figures) in zip(divisions, trials, strict=True):
        parts = division.parts(division.salt, exponent)
        for name in figures.stated:
            points[name].append((parts.get(name, 0.0), figures.used[name]))
    rooms = {}
    error = 0.0
    for name, pairs in points.items():
        part_sum = fsum(part for part, _ in pairs)
        used_sum = fsum(used for _, used in pairs)
        if part_sum and used_sum >= MIN_UTILISATION:
            rooms[name] = part_sum / used_sum
            error += fsum((part / rooms[name] - used) ** 2 for part, used in pairs)
    return _Sizes(exponent, rooms, error)
