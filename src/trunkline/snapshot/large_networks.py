"""Forecasts the loads of a competition from the addresses that its largest client networks draw."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import fsum
from typing import NamedTuple

from trunkline.health.demand import Demand
from trunkline.snapshot.competitions import Variant
from trunkline.snapshot.spill_figures import CompetitionLoads
from trunkline.snapshot.views import view_of
from trunkline.steering.choice import ChosenPool
from trunkline.steering.shares import Share, shares
from trunkline.steering.spill_choices import Choices
from trunkline.steering.sticky import Network, salted, winner

Sampled = Mapping[tuple[str, Network], int]
"""The number of sampled queries, by the key of the access domain and the client's network."""

MIN_SAMPLES = 10
"""A network with fewer samples counts as one of many small ones, which the shares divide well."""

MAX_DRAWS = 50
"""Only this many draws are repeated for each salt, which bounds the time of a search."""


class _Answered(NamedTuple):
    """A network, and the shares of its class of clients. `pools` is empty if no salt can move it."""

    network: Network
    pools: tuple[ChosenPool, ...]
    shares: tuple[Share, ...]


class _Draw(NamedTuple):
    """The samples of a large network that get one address in these pools. `size` is the number of all its samples."""

    network: Network
    pools: tuple[ChosenPool, ...]
    samples: int
    size: int


class Division(NamedTuple):
    """How the choices for a demand divide the sampled queries."""

    salt: int
    draws: Sequence[_Draw]
    others: Mapping[tuple[str, int], float]
    """The samples that no salt moves, by their address and the size of their network."""

    def parts(self, salt: int, exponent: float) -> Mapping[str, float]:
        """The part of the whole load that each address is expected to get, if the load of a large network grows with
        this power of its queries."""
        samples_by_target = defaultdict(float, self.others)
        for network, pools, samples, size in self.draws:
            pool = winner(network, "pool", salted(pools, salt))
            samples_by_target[winner(network, "address", pool.addresses).name, size] += samples
        loads: defaultdict[str, float] = defaultdict(float)
        for (address, size), count in samples_by_target.items():
            loads[address] += max(count, 0.0) * (size / MIN_SAMPLES) ** (exponent - 1)
        total = fsum(loads.values())
        return {address: load / total for address, load in loads.items() if load}


@dataclass(frozen=True)
class LargeNetworks:
    """The sampled queries of one competition. `sizes` has the number of samples of each large network."""

    loads: CompetitionLoads
    places: Mapping[str, tuple[int, Variant]]
    """For each access domain: the position of its competitor, and its variant."""
    sampled: Sampled
    sizes: Mapping[Network, int]

    @classmethod
    def of(cls, loads: CompetitionLoads, sampled: Sampled) -> LargeNetworks:
        """Leaves out the samples of other competitions."""
        places: dict[str, tuple[int, Variant]] = {}
        for position, competitor in enumerate(loads.competition.competitors):
            for variant in competitor.variants:
                places |= dict.fromkeys(variant.keys, (position, variant))
        of_competition = {(key, network): count for (key, network), count in sampled.items() if key in places}
        sizes: Counter[Network] = Counter()
        for (_, network), count in of_competition.items():
            sizes[network] += count
        large = {network: size for network, size in sizes.items() if size >= MIN_SAMPLES}
        return cls(loads, places, of_competition, large)

    def division(self, demand: Demand) -> Division:
        """Begins with the intended loads, and takes the large networks out of them."""
        all_choices = self.loads.choices_with(demand)
        intended = self.loads.intended_by(all_choices, demand)
        scale = sum(self.sampled.values()) / (fsum(intended.values()) or 1.0)
        others = defaultdict(float, {(address, MIN_SAMPLES): rate * scale for address, rate in intended.items()})
        draws: list[_Draw] = []
        for (network, pools, choice_shares), samples in self._by_choice(all_choices).most_common():
            size = self.sizes[network]
            is_drawn = bool(pools) and len(draws) < MAX_DRAWS
            if is_drawn:
                draws.append(_Draw(network, pools, samples, size))
            for _, address, part in choice_shares:
                others[address, MIN_SAMPLES] -= samples * part
                if not is_drawn:
                    others[address, size] += samples * part
        return Division(self.loads.competition.salt(demand), draws, others)

    def _by_choice(self, all_choices: Sequence[Choices]) -> Counter[_Answered]:
        """The samples of the large networks, by how they are answered."""
        counts: Counter[_Answered] = Counter()
        for (key, network), count in self.sampled.items():
            if network not in self.sizes:
                continue
            position, variant = self.places[key]
            choices = all_choices[position]
            lines = self.loads.spill_over.clients.table.find(network.network_address).lines
            if choice := choices.get(view_of(lines, frozenset().union(*choices))):
                first = self.loads.competition.competitors[position].variants[0]
                names = dict(zip(first.pools, variant.pools, strict=True))  # a pool's name is part of its draw
                pools = [pool._replace(name=names[pool.name]) for pool in choice.pools if choice.takes_salt]
                counts[_Answered(network, tuple(pools), shares(choice))] += count
        return counts
