"""Which servers each name should answer with, according to the manual. It imports nothing from trunkline."""

from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass, field, replace
from typing import NamedTuple

CARRIERS = ("mobile", "telecom", "unicom")
LINES = (*CARRIERS, "default")
FIRST = "www"


class Part(NamedTuple):
    """One IP version of a server, for the names that share the checks of `owner`."""

    owner: str
    version: int
    server: str


@dataclass
class State:
    ip: str
    is_disabled: bool = False
    stays_disabled: bool = False
    drains: frozenset[str] = frozenset()


@dataclass
class Pool:
    policy: str
    weights: dict[str, float]
    position: int = 0
    """Among sites, for clients of unknown origin."""


@dataclass
class Model:
    lines = LINES

    owners: dict[str, str] = field(default_factory=dict)
    """For each name, the one whose pools it uses."""
    parts: dict[Part, State] = field(default_factory=dict)
    pools: dict[tuple[str, int, str], list[Pool]] = field(default_factory=dict)
    """By owner, IP version and line, in the order in which they are tried."""

    def shares(self, name: str, version: int, line: str) -> dict[str, float]:
        """The share of each IP address in the answers; empty if no server is in service."""
        owner = self.owners[name]
        for pool in self.pools_for(owner, version, line):
            states = ((self.parts[Part(owner, version, server)], weight) for server, weight in pool.weights.items())
            usable = [(state.ip, weight) for state, weight in states if not (state.is_disabled or state.drains)]
            if chosen := dict(usable[:1] if pool.policy == "sequence" else usable):
                return {ip: weight / sum(chosen.values()) for ip, weight in chosen.items()}
        return {}

    def gets_only_ipv4(self, name: str, line: str) -> bool:
        """Whether AAAA must be empty, because IPv6 is disabled or missing on the servers of the line's IPv4 answer."""
        owner = self.owners[name]
        ips = self.shares(name, 4, line)
        servers = [part.server for part, state in self.parts.items() if part.owner == owner and state.ip in ips]
        states = (self.parts.get(Part(owner, 6, server)) for server in servers)
        return bool(servers) and all(state is None or state.is_disabled for state in states)

    def pools_for(self, owner: str, version: int, line: str) -> list[Pool]:
        return self.pools[owner, version, line] + self.pools[owner, version, "default"]

    def parts_of(self, server: str) -> list[Part]:
        return sorted(part for part in self.parts if part.server == server)

    def drains(self) -> dict[str, list[Part]]:
        reasons = sorted({reason for state in self.parts.values() for reason in state.drains})
        return {reason: sorted(part for part in self.parts if reason in self.parts[part].drains) for reason in reasons}

    def drain(self, parts: list[Part], reason: str) -> None:
        self.undrain(parts)
        for part in parts:
            self.parts[part].drains |= {reason}

    def undrain(self, parts: list[Part]) -> None:
        """Only what was ordered for exactly these parts ends."""
        ended = {reason for reason, drained in self.drains().items() if drained == parts}
        for part in parts:
            self.parts[part].drains -= ended

    def disable(self, parts: list[Part]) -> None:
        states = [self.parts[part] for part in self.parts_of(parts[0].server)]
        was_disabled = all(state.is_disabled for state in states)
        for state in (self.parts[part] for part in parts):
            if len(parts) < len(states):
                state.stays_disabled |= was_disabled
            elif not was_disabled:
                state.stays_disabled = state.is_disabled
            state.is_disabled = True

    def enable(self, parts: list[Part]) -> None:
        states = [self.parts[part] for part in parts]
        has_others = any(state.is_disabled and not state.stays_disabled for state in states)
        for state in states:
            state.is_disabled = state.stays_disabled and has_others
            state.stays_disabled = False

    def move(self, parts: list[Part], ips: dict[int, str]) -> None:
        for part in parts:
            self.parts[part].ip = ips.get(part.version, self.parts[part].ip)

    def add(self, server: str, ips: dict[int, str], beside: str, per_cent: int | None) -> None:
        for owner, version, _ in (part for part in self.parts_of(beside) if part.version in ips):
            self.parts[Part(owner, version, server)] = State(ips[version])
            self._separate_standbys(owner, version, beside)
            for pool in self._pools_with(Part(owner, version, beside)):
                pool.weights[server] = pool.weights[beside]
        if per_cent:
            self.give_share(server, per_cent)

    def _separate_standbys(self, owner: str, version: int, server: str) -> None:
        """Another carrier's server stays the standby of all servers of this carrier."""
        lists = (pools for key, pools in self.pools.items() if key[:2] == (owner, version) and key[2] != "default")
        for pools in filter(None, lists):
            first, *standbys = pools[0].weights
            if pools[0].policy == "sequence" and first == server and standbys:
                own = replace(pools[0], policy="round_robin", weights={first: 1})
                pools[:1] = own, replace(pools[0], weights=dict.fromkeys(standbys, 1))

    def give_share(self, server: str, per_cent: int) -> None:
        for pool, others in self.divided_pools(server):
            total = sum(pool.weights[other] for other in others)
            pool.weights |= {other: (100 - per_cent) * pool.weights[other] / total for other in others}
            pool.weights[server] = per_cent
            pool.policy = "weight"

    def divided_pools(self, server: str) -> Iterator[tuple[Pool, list[str]]]:
        """The pools that divide users between this server and others, each with those others."""
        for part in self.parts_of(server):
            for pool in self._pools_with(part):
                enabled = (other for other in pool.weights if not self.parts[part._replace(server=other)].is_disabled)
                if pool.policy != "sequence" and (others := [other for other in enabled if other != server]):
                    yield pool, others

    def _pools_with(self, part: Part) -> list[Pool]:
        pools = (pool for key, pools in self.pools.items() if key[:2] == part[:2] for pool in pools)
        return [pool for pool in pools if part.server in pool.weights]

    def remove(self, server: str) -> None:
        for part in self.parts_of(server):
            for pool in self._pools_with(part):
                del pool.weights[server]
            del self.parts[part]
        self.pools = {key: [pool for pool in pools if pool.weights] for key, pools in self.pools.items()}

    def share(self, name: str) -> None:
        self.owners[name] = FIRST
        self.parts = {part: state for part, state in self.parts.items() if part.owner != name}
        self.pools = {key: pools for key, pools in self.pools.items() if key[0] != name}

    def unshare(self, name: str) -> None:
        self.share(name)
        self.owners[name] = name
        self.parts |= {key._replace(owner=name): deepcopy(old) for key, old in self.parts.items() if key[0] == FIRST}
        self.pools |= {(name, *key[1:]): deepcopy(old) for key, old in self.pools.items() if key[0] == FIRST}

    def undo(self, before: Model, after: Model) -> None:
        """Takes back the difference, also for the copies that were made since."""
        if before.owners != after.owners:
            (name,) = (name for name in after.owners if before.owners[name] != after.owners[name])
            if self.owners[name] != before.owners[name]:
                (self.share if before.owners[name] == FIRST else self.unshare)(name)
            return
        for owner in set(self.owners.values()):
            source = after.owners.get(owner, FIRST)
            for key, pools in before.pools.items():
                if key[0] == source and self.pools[(owner, *key[1:])] == after.pools[key]:
                    self.pools[(owner, *key[1:])] = deepcopy(pools)
            for part in (part for part in before.parts if part.owner == source):
                self._undo_state(part._replace(owner=owner), before.parts[part], after.parts.get(part))
        for server in {part.server for part in after.parts.keys() - before.parts.keys()}:
            self.remove(server)

    def _undo_state(self, part: Part, before: State, after: State | None) -> None:
        if after is None:
            self.parts.setdefault(part, deepcopy(before))
        elif state := self.parts.get(part):
            state.drains = state.drains - (after.drains - before.drains) | (before.drains - after.drains)
            has_two_orders = state.stays_disabled
            for name in ("ip", "is_disabled", "stays_disabled"):
                if getattr(state, name) == getattr(after, name):
                    setattr(state, name, getattr(before, name))
            state.stays_disabled &= state.is_disabled
            state.is_disabled |= has_two_orders
