"""Finds the access domains that compete for addresses of limited capacity.

Spill-over treats each competition by itself, so a failure costs time only for the names that it can affect.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from math import fsum, inf
from operator import is_
from typing import NamedTuple
from weakref import WeakKeyDictionary

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import has_limit, states_utilisation, wants_spill_over
from trunkline.documents.config import Config
from trunkline.health.demand import Demand, Lines
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.snapshot.views import View
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.contents import Content, Contents
from trunkline.steering.spill_choices import Claim, Portions


class Variant(NamedTuple):
    """Access domains that always have the same choices. `domain` is the first of them."""

    domain: AccessDomain
    keys: Sequence[str]
    pools: Sequence[str]
    """The names of their pools. In all variants of a competitor, the pools at one position have equal contents."""


@dataclass(frozen=True, slots=True)
class Competitor:
    """Access domains that always choose the same addresses, although perhaps through pools with other names. So their
    shares are computed only for `domain`, which is that of the first variant."""

    domain: AccessDomain
    keys: Sequence[str]
    variants: Sequence[Variant]
    _totals: WeakKeyDictionary[Demand, Mapping[Lines, Sequence[float]]] = field(
        default_factory=WeakKeyDictionary, compare=False, repr=False
    )

    def claim(self, portions: Portions, demand: Demand, clients: CountedClients) -> Claim:
        """The claim of this competitor: the clients in `portions`, with the query rate of each of their views."""
        views = frozenset(portions.choices)
        rates: defaultdict[View, float] = defaultdict(float)
        for lines, line_rates in self._total(demand).items() if views else ():
            for view_parts, rate in zip(clients.view_parts(lines, views), line_rates, strict=True):
                for view, part in view_parts.items():
                    rates[view] += rate * part
        return Claim(portions, rates)

    def _total(self, demand: Demand) -> Mapping[Lines, Sequence[float]]:
        """The summed rates of this competitor's access domains. They are cached, so that a failover is faster."""
        if demand not in self._totals:
            rows_by_lines: defaultdict[Lines, list[Sequence[float]]] = defaultdict(list)
            for key in self.keys:
                for lines in demand.lines_by_key.get(key, ()):
                    rows_by_lines[lines].append(demand.rates[key, lines])
            self._totals[demand] = {
                lines: [*map(fsum, zip(*rows_by_lines[lines], strict=True))] for lines in sorted(rows_by_lines)
            }
        return self._totals[demand]


class Competition(NamedTuple):
    """Addresses that can be full, and all enabled access domains that use them. At least one of these access domains
    has spill-over."""

    addresses: Sequence[str]
    competitors: Sequence[Competitor]

    def longest_ttl(self, config: Config) -> int:
        """The longest TTL of its access domains with spill-over."""
        domains = (competitor.domain for competitor in self.competitors)
        return max(domain.ttl for domain in domains if wants_spill_over(domain, config))

    def longest_check_interval(self, config: Config) -> float:
        """The longest interval of the monitors that read a server's utilisation; 0 if there is no such monitor."""
        monitors = (config.monitors[ref.monitor] for name in self.addresses for ref in config.addresses[name].monitors)
        return max((monitor.interval for monitor in monitors if monitor.utilisation_header), default=0.0)

    def salt(self, demand: Demand) -> int:
        """The salt of its shares. Its addresses have different ones only if competitions have been joined."""
        return max(demand.salts.get(name, 0) for name in self.addresses)

    def capacities(self, config: Config, demand: Demand) -> dict[str, float]:
        """The capacity of each address: the configured or the learned one, whichever is lower."""
        capacities = {}
        for name in self.addresses:
            address = config.addresses[name]
            learned = demand.capacities.get(name, inf) if states_utilisation(address, config) else inf
            capacities[name] = min(address.capacity or inf, learned)
        return capacities


@dataclass(frozen=True)
class Competitions:
    """All competitions of a configuration."""

    all: Sequence[Competition] = ()
    by_key: Mapping[str, tuple[Competition, int]] = frozendict()
    """For each access domain: its competition, and the position of its competitor in it."""
    _sources: Sequence[object] = ()
    """The parts of the configuration that the competitions depend on. `of` uses them to notice a change."""

    def with_any(self, keys: Iterable[str]) -> Collection[Competition]:
        """The competitions in which any of these access domains takes part."""
        touched = (self.by_key[key][0] for key in keys if key in self.by_key)
        return {id(competition): competition for competition in touched}.values()

    def of(self, config: Config) -> Competitions:
        """The competitions of this configuration. Returns `self` if none of the parts in `_sources` has changed."""
        sources = (
            *(config.access_domains, config.pools, config.addresses, config.monitors, config.settings),
            *(config.active_members, config.rankings, config.last_good, config.left_addresses),
        )
        if self._sources and all(map(is_, sources, self._sources, strict=False)):
            return self
        competitions = tuple(_find_competitions(config))
        by_key: dict[str, tuple[Competition, int]] = {}
        for competition in competitions:
            for position, competitor in enumerate(competition.competitors):
                by_key |= dict.fromkeys(competitor.keys, (competition, position))
        return Competitions(competitions, by_key, sources)


def _find_competitions(config: Config) -> Iterator[Competition]:
    if not any(wants_spill_over(domain, config) for domain in config.access_domains.values()):
        return
    limited = {name for name, address in config.addresses.items() if has_limit(address, config)}
    competitors = _competitors(limited, config)
    addresses_of = [_addresses_of(competitor.domain, config) & limited for competitor in competitors]
    users: defaultdict[str, list[int]] = defaultdict(list)
    for number, addresses in enumerate(addresses_of):
        for address in addresses:
            users[address].append(number)
    while users:
        addresses, numbers = _take_connected(users, addresses_of)
        connected = [competitors[number] for number in sorted(numbers)]
        if any(wants_spill_over(competitor.domain, config) for competitor in connected):
            yield Competition(sorted(addresses), connected)


def _competitors(addresses: set[str], config: Config) -> list[Competitor]:
    """The enabled access domains that use any of these addresses."""
    pools = {pool for address in addresses for pool in config.pools_of_address.get(address, ())}
    keys = {key for pool in pools for key in config.domains_of_pool.get(pool, ())}
    keys_by_answers: defaultdict[AnswerKey, list[str]] = defaultdict(list)
    for key in sorted(keys):
        domain = config.access_domains[key]
        if domain.enabled:
            keys_by_answers[answer_key(domain, config)].append(key)
    contents = Contents(config)
    variants_by_content: defaultdict[tuple[Content, int], list[Variant]] = defaultdict(list)
    for alike in keys_by_answers.values():
        domain = config.access_domains[alike[0]]
        content, pool_names = contents.of(domain)
        variants_by_content[content, domain.ttl].append(Variant(domain, alike, pool_names))
    return [
        Competitor(variants[0].domain, [*variant.keys for variant in variants], variants)
        for variants in variants_by_content.values()
    ]


def _addresses_of(domain: AccessDomain, config: Config) -> set[str]:
    return {member.address for ref in domain.pools for member in config.pools[ref.pool].addresses}


def _take_connected(users: dict[str, list[int]], addresses_of: Sequence[set[str]]) -> tuple[set[str], set[int]]:
    """Removes one group of connected addresses from `users`, which has the numbers of each address's competitors.

    Two addresses are connected if a competitor uses both. Returns the removed addresses, and the numbers of their
    competitors.
    """
    last_address, unvisited = users.popitem()
    addresses = {last_address}
    numbers = set()
    while unvisited:
        number = unvisited.pop()
        if number not in numbers:
            numbers.add(number)
            for address in addresses_of[number] - addresses:
                addresses.add(address)
                unvisited += users.pop(address)
    return addresses, numbers
