"""Twenty sites that serve thirty lines, and the resolvers on these lines."""

from array import array
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Network
from random import Random
from typing import Any, NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.zones.zone import Zone
from trunkline.health.address_status import tasks_of
from trunkline.health.availability import Availability
from trunkline.health.verdict import Verdict
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.lines.ranges import ClientClasses, ranges_of
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

KEY = "www.example.com/A"
TTL = 60
SLOW_SHARE = 0.1
SLOW_FACTOR = 5
"""A tenth of the resolvers keep answers five times as long as the TTL allows."""

SITES = tuple(f"site-{number:02}" for number in range(1, 21))
DEFAULT_SITES = SITES[:3]
PROVINCES = ("beijing", "shanghai", "tianjin", "guangdong", "zhejiang", "jiangsu", "sichuan", "hubei", "hunan", "anhui")
LINES = tuple(f"cn_{carrier}_{province}" for province in PROVINCES for carrier in ("mobile", "telecom", "unicom"))

FIRST_ADDRESS = 32 << 24
LINE_SIZE = 1 << 22
"""Each line is a /10, beginning at 32.0.0.0. No packet is sent."""


class Resolver(NamedTuple):
    """A cache for one client network. All have equally many users, and a busy network has several."""

    network: IPv4Network
    period: int
    """Seconds between two of its queries."""
    phase: float
    """It asks when the time, modulo the period, has this value."""


@dataclass(frozen=True)
class World:
    """Loads and capacities are counted in resolvers."""

    resolvers: Mapping[str, Sequence[Resolver]]
    """By line."""
    home: Mapping[str, str]
    """The site of each line."""
    capacities: Mapping[str, float]
    states_load: bool
    """Whether the sites state their utilisation, and have no configured capacity."""

    @classmethod
    def random(cls, chance: Random, networks: int, utilisation: float, *, states_load: bool = False) -> World:
        """Lines have about this many `networks`. Each site is within 15 points of this `utilisation`."""
        resolvers = {line: _resolvers(number, networks, chance) for number, line in enumerate(LINES)}
        sites = [*SITES, *chance.choices(SITES, k=len(LINES) - len(SITES))]
        chance.shuffle(sites)
        home = dict(zip(LINES, sites, strict=True))
        capacities = {}
        for site in SITES:
            load = sum(len(resolvers[line]) for line in LINES if home[line] == site)
            capacities[site] = load / chance.uniform(utilisation - 0.15, utilisation + 0.15)
        return cls(resolvers, home, capacities, states_load)

    @cached_property
    def query_rates(self) -> Mapping[str, float]:
        """Queries per second, by line."""
        return {line: sum(1 / resolver.period for resolver in on_line) for line, on_line in self.resolvers.items()}

    @cached_property
    def config(self) -> Config:
        """One access domain. Each site is an address in a pool of its own."""
        rate_of_resolver = sum(self.query_rates.values()) / sum(map(len, self.resolvers.values()))
        monitor: dict[str, Any] = {"name": "web", "protocol": "http"}
        if self.states_load:
            monitor["load_header"] = "X-Load"
        zone = {"name": "example.com", "records": [{"name": "@", "type": "NS", "data": ["ns1"]}]}
        documents: list[Document] = [Zone.model_validate(zone), Monitor.model_validate(monitor)]
        references = []
        for number, site in enumerate(SITES, start=1):
            capacity = None if self.states_load else round(self.capacities[site] * rate_of_resolver)
            address = {"name": site, "endpoint": f"192.0.2.{number}", "monitors": ["web"], "capacity": capacity}
            documents += [Address.model_validate(address), Pool.model_validate({"name": site, "addresses": [site]})]
            lines = [line for line in LINES if self.home[line] == site]
            if site in DEFAULT_SITES:
                lines.append(DEFAULT)
            references.append({"pool": site, "serial": number, "lines": lines})
        domain = {"name": "www.example.com", "enabled": True, "policy": "source_nearest", "spill_over": True}
        documents.append(AccessDomain.model_validate({**domain, "ttl": TTL, "pools": references}))
        return Config.of(documents)


def availability_of(config: Config, failed: Collection[str]) -> Availability:
    """The status of everything while these addresses fail their checks."""
    verdicts = {}
    for name, address in config.addresses.items():
        for task in tasks_of(address, config):
            verdicts[task] = Verdict(TaskState.ALERT if name in failed else TaskState.OK, text("checked"))
    return Availability.of(config, verdicts)


def line_table() -> LineTable:
    """A table with one range for each line."""
    classes = ((DEFAULT,), *(chain(line) for line in LINES))
    starts = [0, *(FIRST_ADDRESS + number * LINE_SIZE for number in range(len(LINES) + 1))]
    ipv4 = ranges_of(32, starts, array("H", [*range(len(classes)), 0]))
    ipv6 = ranges_of(128, [0], array("H", [0]))
    return LineTable(ClientClasses(len(classes), ipv4, ipv6), classes, "model")


def _resolvers(line_number: int, networks: int, chance: Random) -> list[Resolver]:
    """The number of resolvers of a network is log-normal: most have one or two, and a few have thirty."""
    resolvers = []
    for network_number in range(round(networks * chance.uniform(0.5, 1.5))):
        network = IPv4Network((FIRST_ADDRESS + line_number * LINE_SIZE + (network_number << 8), 24))
        for _ in range(max(1, round(chance.lognormvariate(0, 1)))):
            period = TTL * SLOW_FACTOR if chance.random() < SLOW_SHARE else TTL
            resolvers.append(Resolver(network, period, chance.uniform(0, period)))
    return resolvers
