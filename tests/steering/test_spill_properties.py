"""What holds for spill-over with any configuration, health and demand."""

from collections import Counter
from dataclasses import replace
from itertools import combinations
from random import Random

import pytest

from tests.support import given
from tests.support.marks import runs
from tests.support.random_configs import ADDRESSES, HOSTS, random_situation
from trunkline.documents.config import Config
from trunkline.documents.settings import Settings
from trunkline.health.availability import pool_status
from trunkline.health.demand import Demand
from trunkline.health.status import Health, Status, split_status
from trunkline.impact.load.traffic import divide
from trunkline.lines.catalogue import DEFAULT, canonical
from trunkline.reasons.reason import text
from trunkline.snapshot.compile import Compiler, steered_key
from trunkline.snapshot.spill import has_spill
from trunkline.steering import spill_choices
from trunkline.steering.contents import Contents
from trunkline.steering.shares import shares
from trunkline.steering.spill import Clients, divide_clients

pytestmark = pytest.mark.slow

SERVERS = "abcde"
COMPILER = Compiler(given.carriers())
UP = Status(Health.OK, True, text("up"))
CUT = Status(Health.EXCEPTIONAL, False, text("cut"))


def random_division(seed):
    chance = Random(seed)
    rates = {}
    for _ in range(chance.randint(1, 8)):
        first, *later = chance.sample(SERVERS, chance.randint(1, 4))
        tiers = [later] if later and chance.random() < 0.3 else [[address] for address in later]
        weighted = tuple(tuple((address, chance.choice([1.0, 3.0])) for address in tier) for tier in tiers)
        rates[Clients(first, chance.random() < 0.6, weighted)] = chance.choice([0, 0.001, 10, 40, 70, 1e6])
    capacities = {address: chance.choice([1, 50, 100]) for address in SERVERS if chance.random() < 0.9}
    return rates, capacities, divide_clients(rates, capacities)


def utilisation_of(rates, capacities, division):
    loads = Counter()
    for clients, rate in rates.items():
        for address, part in division.parts[clients].items():
            loads[address] += rate * part
    return {address: loads[address] / capacities.get(address, float("inf")) for address in SERVERS}


def lowest_possible_peak(rates, capacities):
    """No division is better than the worst set of servers, with the clients that have no other (Hall's theorem)."""
    peak = 1.0
    for size in range(1, len(capacities) + 1):
        for servers in combinations(capacities, size):
            confined = sum(rate for clients, rate in rates.items() if set(clients.addresses) <= set(servers))
            peak = max(peak, confined / sum(capacities[server] for server in servers))
    return peak


def test_every_client_gets_one_of_its_addresses_and_the_fullest_is_as_empty_as_possible():
    for seed in range(runs(1500)):
        rates, capacities, division = random_division(seed)
        for clients in rates:
            parts = division.parts[clients]
            assert sum(parts.values()) == pytest.approx(1), seed
            assert min(parts.values()) > -1e-6, seed
            assert parts.keys() <= set(clients.addresses), seed
        peak = max(utilisation_of(rates, capacities, division).values())
        assert peak <= lowest_possible_peak(rates, capacities) * 1.01, seed


def test_no_client_is_at_an_overloaded_server_while_it_could_get_a_less_full_one():
    for seed in range(runs(1500)):
        rates, capacities, division = random_division(seed)
        used = utilisation_of(rates, capacities, division)
        for clients in (clients for clients, rate in rates.items() if rate >= 10):
            emptiest = max(1, min(used[address] for address in clients.addresses))
            for address, part in division.parts[clients].items():
                assert part < 0.001 or used[address] <= emptiest * 1.01, seed


def test_own_clients_stay_if_they_fit_and_the_displaced_can_go_anywhere():
    for seed in range(runs(500)):
        chance = Random(seed)
        capacities = {address: chance.randint(50, 100) for address in SERVERS}
        rates = {}
        for address in SERVERS:
            others = chance.sample([other for other in SERVERS if other != address], len(SERVERS) - 1)
            later = tuple(((other, 1.0),) for other in others)
            rates[Clients(address, True, later)] = chance.randint(0, capacities[address])
            rates[Clients(address, False, later)] = chance.choice([0, 30, 200])
        division = divide_clients(rates, capacities)
        staying = [division.parts[clients][clients.first] for clients in rates if clients.is_own and rates[clients]]
        assert staying == pytest.approx([1] * len(staying)), seed


class Case:
    """A random configuration with capacities and spill-over, in which some servers are down for one carrier."""

    def __init__(self, seed, more_documents=lambda config: ()):
        self.chance = Random(seed)
        situation = random_situation(self.chance)
        limited = [
            address.model_copy(update={"capacity": self.chance.choice([None, 10, 50, 200])})
            for address in situation.config.addresses.values()
        ]
        more = [*more_documents(situation.config)]
        self.plain = given.config(situation.config.documents.values(), limited, more, Settings(by_line=True))
        self.config = Config.of([*self.plain.documents.values(), Settings(by_line=True, spill_over=True)])
        self.availability = self.with_cuts(replace(situation, config=self.plain).availability)
        self.usual = COMPILER.compile(self.plain, self.availability)

    def with_cuts(self, availability):
        cut_line = canonical(self.chance.choice(["mobile", "telecom"]))
        parts = [((cut_line, False), (DEFAULT, True))]
        cut = split_status(parts, lambda lines: CUT if cut_line in lines else UP)
        working = [name for name in (*ADDRESSES, *HOSTS) if availability.addresses[name].available]
        return availability.with_statuses(self.config, {name: cut for name in working if self.chance.random() < 0.3})

    def demand(self, largest):
        rates = {}
        for key in self.usual.choices:
            counters = self.usual.snapshot.steered[steered_key(key)].plan.lines
            rates[key, counters] = [self.chance.uniform(0, largest) for _ in counters]
        return Demand(rates)

    def compile(self, demand):
        compiled = COMPILER.compile(self.config, self.availability, demand)
        assert not compiled.failures
        assert not compiled.spill.failures
        return compiled


def test_answers_are_never_empty_and_never_have_a_server_that_is_down_for_the_client():
    spills = 0
    for seed in range(400):
        case = Case(seed)
        for key, choices in case.compile(case.demand(100)).choices.items():
            for view, choice in choices.items():
                assert choice.usual == case.usual.choices[key][view], seed
                if not choice.spill:
                    continue
                spills += 1
                assert choice.endpoints, seed
                assert not choice.lacks_server, seed
                seen = case.availability.seen_from(view)
                for share in shares(choice):
                    assert seen.addresses[share.address].available, seed
                    assert pool_status(case.config.pools[share.pool], case.config, seen.addresses).available, seed
    assert spills > 200


def test_the_first_attempt_gives_the_same_shares_as_a_division_in_which_all_clients_may_move(monkeypatch):
    for seed in range(200):
        case = Case(seed)
        demand = case.demand(case.chance.choice([10, 30]))
        choices = case.compile(demand).choices
        with monkeypatch.context() as patch:
            patch.setattr(spill_choices, "_is_final", lambda division, may_leave: False)
            assert case.compile(demand).choices == choices, seed


def without_scope(entry):
    return entry.plan, [answer._replace(by_network=False) for answer in entry.answers]


def test_nothing_changes_while_everything_fits():
    fitting = 0
    for seed in range(400):
        case = Case(seed)
        demand = case.demand(10)
        loads = divide(demand.rates, case.usual, COMPILER.table).addresses
        if any(load > (case.config.addresses[name].capacity or load) for name, load in loads.items()):
            continue
        fitting += 1
        compiled = case.compile(demand)
        assert compiled.choices == case.usual.choices, seed
        for name, entry in compiled.snapshot.steered.items():
            assert without_scope(entry) == without_scope(case.usual.snapshot.steered[name]), seed
    assert fitting > 200


def test_shares_depend_only_on_the_present_state_and_all_changes_are_reported():
    """So nodes answer alike, in whichever order they learned of failures and of the demand."""
    spilling = 0
    for seed in range(300):
        case = Case(seed)
        demand = case.demand(100)
        all_up = given.availability(case.config)
        compiled = COMPILER.compile(case.config, all_up, case.chance.choice([demand, case.demand(100)]))
        availability = all_up
        for name, status in case.availability.addresses.items():
            former_availability = availability
            availability = availability.with_statuses(case.config, {name: status})
            keys = {key for kind, key in case.config.dependents([("address", name)]) if kind == "access_domain"}
            before = compiled
            for claim in before.spill.claims.values() if seed % 2 else ():
                claim.prepare(case.config, former_availability)
            compiled = COMPILER.recompile(before, case.config, availability, keys, demand)
            changed = {key for key, choices in compiled.choices.items() if choices != before.choices[key]}
            assert changed <= keys | compiled.spill_keys, seed
        at_once = case.compile(demand)
        assert (compiled.choices, compiled.snapshot.steered) == (at_once.choices, at_once.snapshot.steered), seed
        assert compiled.spill.spilling == {key for key, choices in compiled.choices.items() if has_spill(choices)}
        spilling += bool(compiled.spill.spilling)
    assert spilling > 50


def copies_with_own_pools(config):
    """Two copies of the first name. Their pools have the contents of its pools, and names in the opposite order."""
    domain = config.access_domains["x.example.com/A"]
    for label in ("a", "z"):
        names = {ref.pool: f"{label}{9 - number}" for number, ref in enumerate(domain.pools)}
        yield from (config.pools[name].model_copy(update={"name": copy}) for name, copy in names.items())
        pools = [{**ref.model_dump(), "pool": names[ref.pool]} for ref in domain.pools]
        yield type(domain).model_validate({**domain.model_dump(), "name": f"{label}.example.com", "pools": pools})


def test_names_with_equal_pools_get_the_shares_that_they_would_get_one_by_one(monkeypatch):
    joined = 0
    for seed in range(100):
        case = Case(seed, copies_with_own_pools)
        demand = case.demand(50)
        before = COMPILER.compile(case.config, given.availability(case.config), demand)
        compiled = COMPILER.recompile(before, case.config, case.availability, case.config.access_domains)
        with monkeypatch.context() as patch:
            patch.setattr(Contents, "of", lambda contents, domain: (domain.key, ()))
            expected = case.compile(demand)
        assert (compiled.choices, compiled.snapshot.steered) == (expected.choices, expected.snapshot.steered), seed
        for key in ("a.example.com/A", "z.example.com/A"):
            assert COMPILER.recompile(compiled, case.config, case.availability, [key]).choices == expected.choices, seed
        competitors = [competitor for found in compiled.spill.competitions.all for competitor in found.competitors]
        joined_keys = {competitor.keys[0] for competitor in competitors if len(competitor.variants) > 1}
        joined += bool(joined_keys & compiled.spill.spilling)
    assert joined > 10
