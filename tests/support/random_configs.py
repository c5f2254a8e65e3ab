"""Random configurations: valid documents, the servers that are down, and what nodes have stored. Each one is drawn as
a single number, the seed of a random generator. If Hypothesis drew each field, most configurations would be of the
simplest kind, with everything up and no client on a line of its own."""

from collections.abc import Callable
from dataclasses import dataclass
from random import Random
from typing import Any

from hypothesis import strategies as st

from tests.support.given import active_member, address, availability, domain, last_good, monitor, override, pool, zone
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.reference import Judgement
from trunkline.health.availability import Availability
from trunkline.policies import all_policies

ADDRESSES = [f"a{number}" for number in range(4)]
"""Addresses with IPv4 endpoints."""
POOLS = ["P", "Q", "R"]
"""The pools of `ADDRESSES`."""
HOSTS = ["n0", "n1"]
"""Addresses whose endpoints are domain names."""
NAMED = "N"
"""The pool of `HOSTS`."""
NAMES = ["x.example.com", "y.example.com"]
"""Access domains of type A."""
ALIAS = "*.example.com"
"""The access domain of type CNAME."""

Options = dict[str, list[Any]]
"""The possible values of each field. Repeated values are drawn more often."""

ADDRESS: Options = {
    "enabled": [True, True, True, True, False],
    "mode": ["auto", "auto", "manual"],
    "manual_status": ["available", "unavailable"],
    "monitors": [["web"], ["web"], ["web"], []],
}
SEQUENCE: Options = {"sequence_mode": ["preemptive", "non_preemptive"]}
POOL: Options = {
    "policy": [name for name, policy in all_policies().items() if not policy.by_distance],
    "site": ["Beijing", "Chengdu", "Frankfurt"],
    "judgement": list(Judgement),
    "enabled": [True, True, True, True, False],
    **SEQUENCE,
}
DOMAIN: Options = {
    "policy": [*all_policies(), "source_nearest", "source_nearest"],
    "enabled": [True, True, True, True, False],
    "ttl": [60, 1],
    "parent_lines": [False, True],
    "all_down": ["all_addresses", "last_good", "last_good", "records", "servfail", "empty", "as_if_up", "as_if_up"],
    "all_down_records": [["sorry.example.net"]],
    **SEQUENCE,
}
REFERENCE: Options = {
    "referred": [True, True, True, False],
    "lines": [
        ["default"],
        ["mobile"],
        ["cn_mobile_beijing"],
        ["telecom", "default"],
        ["cn_region_shannxi"],
        [],
        ["default"],
        ["mobile"],
        ["cn_mobile_beijing"],
        ["default"],
    ],
    "serial": [1, 2, 3],
    "weight": [1, 50],
}


@dataclass(frozen=True)
class Situation:
    """Documents, and the names of those servers whose checks fail."""

    config: Config
    down: frozenset[str]

    @property
    def availability(self) -> Availability:
        failing = {name for name in self.down if self.config.addresses[name].monitors}
        return availability(self.config, failing)

    def enabled_addresses(self, key: str) -> frozenset[str]:
        """The names of all possible answers: enabled, and in an enabled pool of that access domain."""
        pools = [self.config.pools[ref.pool] for ref in self.config.access_domains[key].pools]
        names = {ref.address for member in pools if member.enabled for ref in member.addresses}
        return frozenset(name for name in names if self.config.addresses[name].enabled)


def drawn[T](make: Callable[[Random], T]) -> st.SearchStrategy[T]:
    """Anything that is built with a random generator from a single seed."""
    return st.integers(0, 2**64 - 1).map(lambda number: make(Random(number)))


def some(names: list[str]) -> st.SearchStrategy[frozenset[str]]:
    """Any of these names: none, a few or all."""
    return drawn(lambda chance: _some(names, chance))


def _some(names: list[str], chance: Random) -> frozenset[str]:
    probability = chance.random()
    return frozenset([name for name in names if chance.random() < probability])


def _fields(options: Options, chance: Random) -> dict[str, Any]:
    fields = {name: chance.choice(values) for name, values in options.items()}
    if fields.get("policy") == "weight":
        fields["sticky"] = chance.choice([False, True])
    return fields


def _references(field: str, names: list[str], chance: Random) -> list[dict[str, Any]]:
    refs = [{field: name, **_fields(REFERENCE, chance)} for name in names]
    return [ref for ref in refs if ref.pop("referred")]


def _address(name: str, chance: Random) -> Document:
    """a0 … have IPv4 addresses, n0 … have domain names."""
    endpoint = f"192.0.2.{ADDRESSES.index(name) + 1}" if name in ADDRESSES else f"{name}.example.net"
    return address(name, endpoint, **_fields(ADDRESS, chance))


def _pool(name: str, chance: Random) -> Document:
    type_, names = ("domain", HOSTS) if name == NAMED else ("IPv4", ADDRESSES)
    return pool(name, _references("address", names, chance), type=type_, **_fields(POOL, chance))


def _domain(name: str, chance: Random) -> Document:
    """An access domain. Type A gets the pool of domain names only if its policy answers from a single pool."""
    fields = _fields(DOMAIN, chance)
    if name == ALIAS:
        return domain(name, _references("pool", [NAMED], chance), type="CNAME", **fields)
    pools = POOLS if all_policies()[fields["policy"]].several else [*POOLS, NAMED]
    return domain(name, _references("pool", pools, chance), **fields)


def _zone(chance: Random) -> Document:
    return zone("example.com", ttl=chance.choice([1, 2]))


def _monitor(chance: Random) -> Document:
    return monitor("web", timeout=chance.choice([1, 5]))


def _override(chance: Random) -> Document:
    return override(chance.choice([*ADDRESSES, *HOSTS]), chance.choice(["up", "down", "drain"]))


def _active_member(name: str, chance: Random) -> Document:
    """The active member of that pool or access domain, whether or not its policy uses one."""
    if name in POOLS:
        return active_member(pool(name), chance.choice(ADDRESSES))
    return active_member(domain(name), chance.choice([*POOLS, NAMED]))


def _last_good(name: str, chance: Random) -> Document:
    return last_good(*sorted(_some([*ADDRESSES, *HOSTS], chance)), key=f"{name}/A")


def _change(chance: Random) -> Document:
    names = {
        _address: [*ADDRESSES, *HOSTS],
        _pool: [*POOLS, NAMED],
        _domain: [*NAMES, ALIAS],
        _active_member: [*NAMES, *POOLS],
        _last_good: NAMES,
    }
    if chance.random() < 0.3:
        return chance.choice([_zone, _monitor, _override])(chance)
    make = chance.choice([*names])
    return make(chance.choice(names[make]), chance)


def random_situation(chance: Random) -> Situation:
    documents = [_zone(chance), _monitor(chance)]
    documents += [_override(chance) for _ in range(chance.choice([0, 1, 2]))]
    documents += [_active_member(name, chance) for name in sorted(_some([*NAMES, *POOLS], chance))]
    documents += [_last_good(name, chance) for name in sorted(_some(NAMES, chance))]
    documents += [_address(name, chance) for name in [*ADDRESSES, *HOSTS]]
    documents += [_pool(name, chance) for name in [*POOLS, NAMED]]
    documents += [_domain(name, chance) for name in [*NAMES, ALIAS]]
    return Situation(Config.of(documents), _some([*ADDRESSES, *HOSTS], chance))


changes = drawn(_change)
"""A document to add to a situation, which is still valid then."""

downs = some([*ADDRESSES, *HOSTS])


def situations() -> st.SearchStrategy[Situation]:
    return drawn(random_situation)
