"""A failover of a few resolvers of very unequal size that send no client subnets, so that each is one network."""

from collections import Counter, defaultdict, deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Network
from math import inf, sqrt
from random import Random
from typing import Any, NamedTuple

from spill_model.run import TICK, WINDOW
from spill_model.world import FIRST_ADDRESS, KEY, SLOW_FACTOR, SLOW_SHARE, TTL, availability_of, line_table
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.zones.zone import Zone
from trunkline.health.demand import Demand
from trunkline.health.given import Given
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.loads import Distribution
from trunkline.node.loops.senders import MAX_SAMPLES
from trunkline.results.traffic import overload_threshold
from trunkline.snapshot.compile import Compiler, steered_key
from trunkline.snapshot.large_networks import Sampled
from trunkline.snapshot.spill_steps import Measured, Pacer
from trunkline.snapshot.state import EngineState
from trunkline.steering.sticky import winner

MAIN = "main"
QUERIES = 200
"""Queries per second of all resolvers together."""

COMPILER = Compiler(line_table())


class LargeResolver(NamedTuple):
    """`users` and `queries` are its parts of the whole."""

    network: IPv4Network
    users: float
    queries: float


@dataclass(frozen=True)
class Draw:
    """Resolvers, and the servers that remain when MAIN fails, with the part of the users for which each has room."""

    resolvers: Sequence[LargeResolver]
    room: Mapping[str, float]
    states_load: bool

    @classmethod
    def random(cls, chance: Random, count: int, *, states_load: bool, has_cloud: bool) -> Draw:
        """The k-th resolver has 1/k of the users of the first. If servers state their load, queries understate a large
        resolver: they grow with the square root of its users.

        With a cloud, a standby with room for 15 to 85 % comes before a server without a limit. Otherwise two or three
        servers of unequal size remain, which are 55 to 85 % full together.
        """
        users = _parts([1 / rank for rank in range(1, count + 1)])
        queries = _parts([sqrt(part) for part in users]) if states_load else users
        networks = [IPv4Network((FIRST_ADDRESS + (number << 8), 24)) for number in chance.sample(range(16_384), count)]
        if has_cloud:
            room = {"standby": chance.uniform(0.15, 0.85), "cloud": inf}
        else:
            sizes = _parts([chance.uniform(1, 3) for _ in range(chance.choice((2, 3)))])
            utilisation = chance.uniform(0.55, 0.85)
            room = {f"site-{number}": size / utilisation for number, size in enumerate(sizes, start=1)}
        return cls([*map(LargeResolver, networks, users, queries, strict=False)], room, states_load)

    @cached_property
    def config(self) -> Config:
        """One pool, which has the servers in a sequence."""
        zone = {"name": "example.com", "records": [{"name": "@", "type": "NS", "data": ["ns1"]}]}
        monitor = {"name": "web", "protocol": "http", "interval": TICK}
        documents: list[Document] = [Zone.model_validate(zone), Monitor.model_validate(monitor)]
        documents.append(Monitor.model_validate({**monitor, "name": "load", "load_header": "X-Load"}))
        for number, (name, room) in enumerate({MAIN: inf, **self.room}.items(), start=1):
            address: dict[str, Any] = {"name": name, "endpoint": f"192.0.2.{number}", "monitors": ["web"]}
            if room < inf:
                address |= {"monitors": ["load"]} if self.states_load else {"capacity": round(room * QUERIES)}
            documents.append(Address.model_validate(address))
        documents.append(Pool.model_validate({"name": "Shop", "policy": "sequence", "addresses": [MAIN, *self.room]}))
        domain = {"name": "www.example.com", "enabled": True, "ttl": TTL, "spill_over": True, "pools": ["Shop"]}
        return Config.of([*documents, AccessDomain.model_validate(domain)])

    def can_fit(self) -> bool:
        """Whether some assignment of whole resolvers overloads no server."""

        def place(sizes: Sequence[float], free: Sequence[float]) -> bool:
            if not sizes:
                return True
            for position, room in enumerate(free):
                if sizes[0] <= room and place(sizes[1:], [*free[:position], room - sizes[0], *free[position + 1 :]]):
                    return True
            return False

        return place([resolver.users for resolver in self.resolvers], [*self.room.values()])


class _Period(NamedTuple):
    """Some seconds with the same answers. `users` has the part of the users that they send to each server."""

    seconds: int
    users: Mapping[str, float]
    answers: Mapping[str, float]


class Failover:
    """A draw at some time. A resolver has many caches, which expire evenly; a tenth of them five times too late."""

    def __init__(self, draw: Draw, chance: Random) -> None:
        self.draw = draw
        self.now = 0
        self._chance = chance
        self._availability = availability_of(draw.config, ())
        self.compiled = COMPILER.compile(draw.config, self._availability)
        self._pacer = Pacer()
        self._changed_at = -WINDOW
        self._is_reported = False
        self.servers = [MAIN] * len(draw.resolvers)
        """The server that each resolver is answered with."""
        warm = _Period(TICK, {MAIN: 1.0}, {MAIN: QUERIES * TICK})
        self._periods = deque([warm] * (SLOW_FACTOR * TTL // TICK), maxlen=SLOW_FACTOR * TTL // TICK)
        self.wait(TICK)

    def fail(self) -> None:
        """Publishes that MAIN is down."""
        self._availability = availability_of(self.draw.config, [MAIN])
        self._publish([KEY])

    def wait(self, seconds: int) -> None:
        """Lets time pass, and then publishes the demand that the pacer decides."""
        users: defaultdict[str, float] = defaultdict(float)
        queries: defaultdict[str, float] = defaultdict(float)
        for resolver, server in zip(self.draw.resolvers, self.servers, strict=True):
            users[server] += resolver.users
            queries[server] += resolver.queries * QUERIES * seconds
        answers = {server: max(0.0, self._chance.gauss(count, sqrt(count))) for server, count in queries.items()}
        self._periods.appendleft(_Period(seconds, users, answers))
        self.now += seconds
        self._decide()

    def _decide(self) -> None:
        stated = self.utilisation() if self.draw.states_load else {}
        measured = Measured(self.query_rates(), stated, {KEY: self.given()}, self.sampled)
        demand = self._pacer.next_demand(COMPILER, self.compiled, self._availability, measured, self.now)
        if demand is not None:
            self._publish((), demand)

    def query_rates(self) -> dict[tuple[str, tuple[str, ...]], list[float]]:
        """The queries per second in the window of a node."""
        lines = self.compiled.snapshot.steered[steered_key(KEY)].plan.lines
        return {(KEY, lines): [sum(self._answer_rates(WINDOW).values())]}

    def given(self) -> Given:
        """The answers since the shares last changed, as a node counts them."""
        age = self.now - self._changed_at
        seconds = min(max(age, TICK), WINDOW)
        rates = self._answer_rates(seconds)
        return Given(rates, self.now - seconds, seconds, is_current=age > 0, is_restarted=age < WINDOW)

    def sampled(self) -> Sampled:
        """The queries that a node has sampled. They have their own random numbers, so that no other figure depends on
        whether they are read."""
        networks = [resolver.network for resolver in self.draw.resolvers]
        queries = [resolver.queries for resolver in self.draw.resolvers]
        chance = Random(f"{networks[0]} {self.now}")
        return Counter((KEY, network) for network in chance.choices(networks, queries, k=MAX_SAMPLES))

    def utilisation(self) -> dict[str, float]:
        """How full each server with a limit really is. A `capacity` is for answers, and a stated load for users."""
        slow_share = SLOW_SHARE if self.draw.states_load else 0.0
        users = dict.fromkeys(self.draw.room, 0.0)
        for seconds, share in ((TTL, 1 - slow_share), (SLOW_FACTOR * TTL, slow_share)):
            for period in self._last(seconds):
                for name in users:
                    users[name] += share * period.users.get(name, 0.0) * period.seconds / seconds
        return {name: users[name] / room for name, room in self.draw.room.items() if room < inf}

    def reports_overload(self) -> bool:
        """Whether a node reports an overload, from the loads that it shows or that servers state."""
        if self.draw.states_load:
            used = [*self.utilisation().values()]
        else:
            shown = self._shown()
            loads = [shown.address(name) for name in self.draw.room]
            used = [load.used - (0 if self._is_reported else shown.chance_error(load)) for load in loads]
        self._is_reported = max(used) > overload_threshold(spill_over=True, is_overloaded=self._is_reported)
        return self._is_reported

    def shown_error(self) -> float:
        """How far the loads that a node shows are from the answers of the last minute, at most, as a part of these.
        It is 0 if the shares have changed in that minute."""
        if self.now - self._changed_at < WINDOW:
            return 0.0
        shown = self._shown()
        return max(abs(shown.address(name).now / rate - 1) for name, rate in self._answer_rates(WINDOW).items())

    def _shown(self) -> Distribution:
        counts = {name: [rate * WINDOW for rate in rates] for name, rates in self.query_rates().items()}
        counted = Counted(WINDOW, counts, left_out=0, answers={KEY: self.given()})
        return Distribution.present(counted, EngineState(COMPILER.table, COMPILER, self.compiled))

    def _answer_rates(self, seconds: int) -> dict[str, float]:
        periods = self._last(seconds)
        names = {name for period in periods for name in period.answers}
        return {name: sum(period.answers.get(name, 0.0) for period in periods) / seconds for name in sorted(names)}

    def _last(self, seconds: int) -> list[_Period]:
        periods = []
        for period in self._periods:
            if seconds <= 0:
                break
            periods.append(period)
            seconds -= period.seconds
        return periods

    def _publish(self, keys: Sequence[str], demand: Demand | None = None) -> None:
        (before,) = self.compiled.choices[KEY].values()
        self.compiled = COMPILER.recompile(self.compiled, self.draw.config, self._availability, keys, demand)
        (choice,) = self.compiled.choices[KEY].values()
        if choice.pools != before.pools:
            self._changed_at = self.now
            addresses = choice.pools[0].addresses
            self.servers = [winner(resolver.network, "address", addresses).name for resolver in self.draw.resolvers]
            self._decide()  # a node notices new shares within a second, not only at the next tick


def _parts(sizes: Sequence[float]) -> list[float]:
    return [size / sum(sizes) for size in sizes]
