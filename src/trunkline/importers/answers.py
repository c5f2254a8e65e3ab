"""What a name answers, in terms that all providers have: servers, their checks, and groups of servers."""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from math import lcm
from typing import Any

from trunkline.documents.monitors.host import host_for
from trunkline.documents.reference import Judgement
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.lines.catalogue import DEFAULT

Body = dict[str, Any]
"""The fields of an object, as in a configuration file."""

POOL_TYPE_OF = {"A": "IPv4", "AAAA": "IPv6"}
ADDRESS_TYPES = tuple(POOL_TYPE_OF)

MAX_WEIGHT = 100
MAX_TTL = 86_400
"""The limits of access domains and pools."""


@dataclass(frozen=True, slots=True)
class Check:
    """A health check of a server.

    `port` is set if it differs from the monitor's port, and `endpoint` if it differs from the server's endpoint.

    The monitor's fields are kept as JSON, so that checks and everything that contains them can be hashed.
    """

    monitor_json: str
    port: int | None = None
    endpoint: str = ""

    @property
    def monitor(self) -> Body:
        """The fields of the monitor. Its `name` is only the beginning of the name that it will get."""
        body: Body = json.loads(self.monitor_json)
        return body

    def asking_for(self, name: str) -> Check:
        """The check with the name of an access domain as its host, if it is an HTTP check that has no host."""
        monitor = self.monitor
        host = host_for(name)
        if monitor["protocol"] not in ("http", "https") or "host" in monitor or not host:
            return self
        monitor |= {"name": f"{monitor['name']} {host}", "host": host}
        return replace(self, monitor_json=json.dumps(monitor))


@dataclass(frozen=True, slots=True)
class Server:
    """A server in an answer: an IP address or a host name. It becomes an address.

    A host name is answered as a CNAME, unless it is `flattened_to` its IPv4 or IPv6 addresses. `judgement` says how
    many of the checks must succeed. `lines` count only in a group with the policy source_nearest.

    A server that `is_last_standby` gets no check from the option --monitor. It is often an error page that would fail
    that check, and clients would then get the servers that have failed before it.
    """

    endpoint: str
    weight: int = 1
    checks: tuple[Check, ...] = ()
    judgement: str = "any_ok"
    flattened_to: str = ""
    lines: tuple[str, ...] = ()
    name: str = ""
    is_last_standby: bool = False

    def flattened(self, record_type: str) -> Server:
        """The server with its host name flattened, for answers of the type A or AAAA. An IP address stays as it is."""
        is_host_name = endpoint_type(self.endpoint) == "domain"
        return replace(self, flattened_to=POOL_TYPE_OF[record_type]) if is_host_name else self


@dataclass(frozen=True, slots=True)
class Group:
    """Servers that are returned together, or from which the policy selects. It becomes a pool.

    Without a `name`, the pool is named after its servers. `judgement` says how many servers must be up.
    """

    servers: tuple[Server, ...]
    lines: tuple[str, ...] = (DEFAULT,)
    policy: str = "round_robin"
    weight: int = 1
    name: str = ""
    sticky: bool = False
    judgement: str = "any_ok"
    site: str = ""

    @property
    def type(self) -> str:
        """IPv4, IPv6 or domain."""
        return self.servers[0].flattened_to or endpoint_type(self.servers[0].endpoint)

    @property
    def has_flattened(self) -> bool:
        """Whether any server is a flattened host name."""
        return any(server.flattened_to for server in self.servers)

    @property
    def has_checks(self) -> bool:
        """Whether any server is checked."""
        return any(server.checks for server in self.servers)

    def flattened(self, record_type: str) -> Group:
        """The group with its host names flattened, for answers of the type A or AAAA."""
        return replace(self, servers=tuple(server.flattened(record_type) for server in self.servers))

    @property
    def is_a_record_set(self) -> bool:
        """Whether every client gets all of these servers at all times, so that ordinary records are enough."""
        has_only_ips = self.type != "domain" and not self.has_flattened
        returns_all = len(self.servers) == 1 or (self.policy == "round_robin" and has_only_ips)
        return returns_all and self.lines == (DEFAULT,) and not self.has_checks


@dataclass(frozen=True, slots=True)
class Steering:
    """How the answer for one name and type is chosen among groups. It becomes an access domain.

    Without a `policy`, source_nearest is used if any group is only for some lines. Otherwise all groups are returned
    together.
    """

    groups: Sequence[Group]
    policy: str = ""
    sticky: bool = False
    all_down: str = "all_addresses"
    all_down_records: tuple[str, ...] = ()

    @property
    def is_by_line(self) -> bool:
        """Whether any group is only for the clients on some lines."""
        return any(group.lines != (DEFAULT,) for group in self.groups)

    def flattened(self, record_type: str) -> Steering:
        """A copy with all host names flattened, for answers of the type A or AAAA."""
        return replace(self, groups=tuple(group.flattened(record_type) for group in self.groups))


def by_line(chains: Mapping[str, Sequence[Group]]) -> tuple[Group, ...]:
    """The groups for the policy source_nearest. `chains` has the groups of each line in the order of failover."""
    lines_by_chain: dict[tuple[Group, ...], list[str]] = {}
    for line, chain in chains.items():
        distinct_groups = tuple(dict.fromkeys(chain))
        lines_by_chain.setdefault(distinct_groups, []).append(line)
    return tuple(replace(group, lines=tuple(lines)) for chain, lines in lines_by_chain.items() for group in chain)


def whole_weights(shares: Collection[Fraction]) -> list[int]:
    """Weights in the proportion of the shares."""
    denominator = lcm(*(share.denominator for share in shares))
    return [int(share * denominator) for share in shares]


def checks_needed(judgement: Judgement, total: int) -> int:
    """How many of `total` checks must succeed."""
    return next(good for good in range(total + 1) if judgement.met(good, total))


def normalize_server(server: Server) -> Server:
    """The server with its endpoint in normalized form; raises ValueError if no server can have that endpoint."""
    return replace(server, endpoint=normalize_endpoint(server.endpoint.rstrip(".")))
