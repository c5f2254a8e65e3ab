"""Collects what an export contains, and writes it as a configuration.

A name whose answers depend on the line, on weights or on health becomes an access domain. Everything else stays a
record of its zone. What cannot be converted is listed as a decision, so that nothing is lost silently.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from graphlib import CycleError, TopologicalSorter
from math import gcd
from typing import Any, NamedTuple

from trunkline.documents.dns_name import normalize_name
from trunkline.documents.endpoint import endpoint_type, normalize_endpoint
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import text

Body = dict[str, Any]

DEFAULT = "default"
MAX_WEIGHT = 100
MAX_TTL = 86_400

MAX_NAME_LENGTH = 122
"""Names may have 128 characters. This limit leaves room for a number such as ` (2)`."""

SERVERS_IN_POOL_NAME = 2

RECORD_TYPE_OF = {"IPv4": "A", "IPv6": "AAAA", "domain": "CNAME"}
POOL_TYPE_OF = {"A": "IPv4", "AAAA": "IPv6"}


@dataclass(frozen=True, slots=True)
class Server:
    """A server in an answer: an IP address or a host name. `monitors` are names of monitors.

    A host name is answered as a CNAME, unless it is `flattened_to` its IPv4 or IPv6 addresses.
    """

    endpoint: str
    weight: int = 1
    monitors: tuple[str, ...] = ()
    flattened_to: str = ""

    def flattened(self, record_type: str) -> Server:
        """The server for answers of the type A or AAAA that cannot be a CNAME. An IP address stays as it is."""
        is_host_name = endpoint_type(self.endpoint) == "domain"
        return replace(self, flattened_to=POOL_TYPE_OF[record_type]) if is_host_name else self


@dataclass(frozen=True, slots=True)
class Group:
    """Servers that are returned together, or from which the policy selects.

    A group becomes a pool. Without a `name`, the pool is named after its servers.
    """

    servers: tuple[Server, ...]
    lines: tuple[str, ...] = (DEFAULT,)
    policy: str = "round_robin"
    weight: int = 1
    name: str = ""
    sticky: bool = False

    @property
    def type(self) -> str:
        """IPv4, IPv6 or domain."""
        return self.servers[0].flattened_to or endpoint_type(self.servers[0].endpoint)

    @property
    def has_flattened(self) -> bool:
        """Whether a server is a flattened host name."""
        return any(server.flattened_to for server in self.servers)

    def flattened(self, record_type: str) -> Group:
        """The group with its host names flattened, for answers of the type A or AAAA."""
        return replace(self, servers=tuple(server.flattened(record_type) for server in self.servers))

    @property
    def is_a_record_set(self) -> bool:
        """Whether every client gets all of these servers at all times, so that ordinary records are enough."""
        has_only_ips = self.type != "domain" and not self.has_flattened
        all_together = len(self.servers) == 1 or (self.policy == "round_robin" and has_only_ips)
        return all_together and self.lines == (DEFAULT,) and not any(server.monitors for server in self.servers)


class Decision(NamedTuple):
    """Something that the operator has to know or to decide about a name."""

    name: str
    text: str


class _RecordSet(NamedTuple):
    ttl: int | None
    data: list[str]


class _SingleHost(NamedTuple):
    """A flattened host name that all clients get at all times."""

    ttl: int | None
    host: str


@dataclass(slots=True)
class Conversion:
    """What was read so far. `zones` are the names of all zones; `nameservers` replace the NS records of each.

    `monitor` is the name of the monitor for all servers that the provider does not check.
    """

    zones: set[str] = field(default_factory=set)
    nameservers: tuple[str, ...] = ()
    monitor: str = ""
    decisions: list[Decision] = field(default_factory=list)
    documents: dict[str, dict[str, Body]] = field(default_factory=lambda: defaultdict(dict))
    """Finished objects by section and key, except for zones."""
    _records: dict[tuple[str, str], _RecordSet] = field(default_factory=dict)
    _single_hosts: dict[str, dict[str, _SingleHost]] = field(default_factory=dict)
    """By name and type. They are added last, because the same host for A and AAAA becomes one ALIAS record."""

    def decide(self, name: str, text: str) -> None:
        """Notes a decision, once."""
        decision = Decision(name, text)
        if decision not in self.decisions:
            self.decisions.append(decision)

    def record(self, name: str, type: str, ttl: int | None, data: Iterable[str]) -> None:
        """Adds records to a name. The SOA record is left out: a zone gets its own."""
        if type == "SOA":
            return
        record_set = self._records.setdefault((name, type), _RecordSet(ttl, []))
        for value in data:
            if value not in record_set.data:
                record_set.data.append(value)

    def steer(self, name: str, type: str, ttl: int | None, groups: Sequence[Group], policy: str = "") -> None:
        """Adds a name whose answers depend on the client or on health. If they do not, it becomes a record.

        The type ALIAS stands for A and AAAA with flattened host names.
        """
        if not groups:
            return
        if type == "ALIAS":
            for address_type in POOL_TYPE_OF:
                self.steer(name, address_type, ttl, [group.flattened(address_type) for group in groups], policy)
            return
        if len(groups) == 1 and groups[0].is_a_record_set:
            (group,) = groups
            if group.has_flattened:
                self._single_hosts.setdefault(name, {})[type] = _SingleHost(ttl, group.servers[0].endpoint)
            else:
                self.record(name, RECORD_TYPE_OF[group.type], ttl, map(_record_data, group.servers))
            return
        is_by_line = any(group.lines != (DEFAULT,) for group in groups)
        if is_by_line and not any(DEFAULT in group.lines for group in groups):
            self.decide(name, "has no answer for other lines; after the import, they get the first pool")
        default_policy = "source_nearest" if is_by_line else "round_robin"
        self.add_access_domain(name, type, ttl, groups, policy or default_policy)

    def add_access_domain(
        self, name: str, type: str, ttl: int | None, groups: Sequence[Group], policy: str, *, sticky: bool = False
    ) -> None:
        """Adds an access domain with its pools and addresses. `sticky` applies to the draw among its pools.

        The apex of a zone cannot have a CNAME, so its host names are flattened.
        """
        if name in self.zones and type == "CNAME":
            for address_type in POOL_TYPE_OF:
                self.add_access_domain(name, address_type, ttl, groups, policy, sticky=sticky)
            return
        if name in self.zones:
            groups = [group.flattened(type) for group in groups]
        pools = [(self._pool(group), group) for group in groups]
        weights: dict[str, int] = defaultdict(int)
        for pool, group in pools:
            weights[pool] += group.weight
        references: list[Body]
        if policy == "source_nearest":
            references = [{"pool": pool, "lines": lines} for pool, lines in self._pools_by_line(pools)]
        elif policy == "weight":
            scaled = _scaled(list(weights.values()))
            references = [{"pool": pool, "weight": weight} for pool, weight in zip(weights, scaled, strict=True)]
        else:
            references = [{"pool": pool} for pool in weights]
        body: Body = {"name": name, "type": type, "enabled": True, "policy": policy, "pools": references}
        if sticky:
            body["sticky"] = True
        if ttl:
            body["ttl"] = min(max(ttl, 1), MAX_TTL)
        self.documents["access_domains"][f"{name}/{type}"] = body

    def _pools_by_line(self, pools: Sequence[tuple[str, Group]]) -> Iterator[tuple[str, list[str]]]:
        """Each pool once, with all its lines, in an order that keeps the order of the pools on every line.

        If no such order exists, pools are copied.
        """
        lines_of: dict[str, list[str]] = defaultdict(list)
        predecessors: dict[str, set[str]] = {pool: set() for pool, _ in pools}
        last_pool_on: dict[str, str] = {}
        for pool, group in pools:
            for line in group.lines:
                if line in lines_of[pool]:
                    continue
                lines_of[pool].append(line)
                if line in last_pool_on:
                    predecessors[pool].add(last_pool_on[line])
                last_pool_on[line] = pool
        try:
            yield from ((pool, lines_of[pool]) for pool in TopologicalSorter(predecessors).static_order())
        except CycleError:
            yield from self._pools_with_copies(pools)

    def _pools_with_copies(self, pools: Sequence[tuple[str, Group]]) -> Iterator[tuple[str, list[str]]]:
        """One pool for each group, in the given order."""
        used: set[str] = set()
        for pool, group in pools:
            name = self._pool(group, f"the same as {pool}, in another order") if pool in used else pool
            used.add(pool)
            yield name, list(group.lines)

    def add_monitor(self, body: Body) -> str:
        """The name of a monitor with these fields. The monitor is added if it does not exist yet."""
        return self._named("monitors", str(body["name"]), body)

    def sections(self) -> Mapping[str, list[Body]]:
        """All objects by section, for `read_data`."""
        self._add_single_hosts()
        self._replace_cnames()
        sections = {"zones": list(self._zones())}
        for section in ("lines", "monitors", "addresses", "pools", "access_domains"):
            sections[section] = list(self.documents[section].values())
        return {section: bodies for section, bodies in sections.items() if bodies}

    def _add_single_hosts(self) -> None:
        """Adds an ALIAS record for each name with the same host for A and AAAA. Other names get an access domain for
        each of their types, so that a name without IPv6 addresses does not get any."""
        for name, by_type in self._single_hosts.items():
            if by_type.get("A") == by_type.get("AAAA"):
                ttl, host = by_type["A"]
                self.record(name, "ALIAS", ttl, [f"{host}."])
                continue
            for type, (ttl, host) in by_type.items():
                self.add_access_domain(name, type, ttl, [Group((Server(host).flattened(type),))], "sequence")

    def _replace_cnames(self) -> None:
        """Replaces each CNAME record that shares its name with other records.

        DNS does not allow this, but some providers accept it. An access domain answers with the same CNAME, and leaves
        the other records as they are. At the apex, the CNAME becomes an ALIAS record.
        """
        types: dict[str, set[str]] = defaultdict(set)
        for name, type in self._records:
            types[name].add(type)
        for domain in self.documents["access_domains"].values():
            types[domain["name"]].add(f"steered {domain['type']}")
        for name, types_of_name in types.items():
            is_alone = len(types_of_name) == 1 and name not in self.zones
            if "CNAME" not in types_of_name or is_alone:
                continue
            ttl, data = self._records.pop((name, "CNAME"))
            if name in self.zones:
                self.record(name, "ALIAS", ttl, data)
                continue
            group = Group(tuple(Server(target.rstrip(".")) for target in data[:1]))
            for type in ("A", "AAAA"):
                if types_of_name.isdisjoint({type, f"steered {type}", "steered CNAME"}):
                    self.add_access_domain(name, type, ttl, [group], "sequence")

    def _zones(self) -> Iterator[Body]:
        records: dict[str, list[Body]] = {zone: [] for zone in sorted(self.zones)}
        for (name, type), (ttl, data) in self._records.items():
            zone = self._zone_of(name)
            if name == zone and type == "NS" and self.nameservers:
                continue
            record_set: Body = {"name": name.removesuffix(zone).rstrip(".") or "@", "type": type}
            if ttl:
                record_set["ttl"] = ttl
            record_set["data"] = data
            records[zone].append(record_set)
        for domain in self.documents["access_domains"].values():
            self._zone_of(domain["name"])  # raises if it is in no zone
        for zone, record_sets in records.items():
            if not record_sets:
                self.decide(zone, "has no records in the export: if the node has this zone, delete it under `zones`")
            yield {"name": zone, "records": self._with_name_servers(zone, record_sets)}

    def _with_name_servers(self, zone: str, record_sets: list[Body]) -> list[Body]:
        """The record sets of a zone, with NS records at its apex if it has none."""
        apex_sets = (record_set for record_set in record_sets if record_set["name"] == "@")
        exported: list[str] = next((record_set["data"] for record_set in apex_sets if record_set["type"] == "NS"), [])
        if not self.nameservers:
            present = exported[0] if exported else f"the placeholder ns1.{zone}"
            self.decide(zone, f"its NS record is {present}: name your own name servers with --nameserver")
        if exported:
            return record_sets
        servers = self.nameservers or (f"ns1.{zone}",)
        return [{"name": "@", "type": "NS", "data": [f"{server}." for server in servers]}, *record_sets]

    def _zone_of(self, name: str) -> str:
        labels = name.split(".")
        for index in range(len(labels)):
            zone = ".".join(labels[index:])
            if zone in self.zones:
                return zone
        reason = text(f"{name} is in none of its zones", "name the zone, such as --zone example.com")
        raise DocumentError([Problem("the export", "", reason)])

    def _pool(self, group: Group, remark: str = "") -> str:
        references: list[Body] = [{"address": self._address(server)} for server in group.servers]
        if group.policy == "weight":
            weights = _scaled([server.weight for server in group.servers])
            for reference, weight in zip(references, weights, strict=True):
                reference["weight"] = weight
        body: Body = {"type": group.type, "addresses": references}
        if len(group.servers) > 1:
            body["policy"] = group.policy
        if group.sticky:
            body["sticky"] = True
        if remark:
            body["remark"] = remark
        return self._named("pools", group.name or _name_of_pool(group), body)

    def _address(self, server: Server) -> str:
        body: Body = {"endpoint": server.endpoint}
        if server.flattened_to:
            body["flatten"] = True
        if server.monitors:
            body["monitors"] = list(server.monitors)
        elif self.monitor:
            body["monitors"] = [self.monitor]
        return self._named("addresses", server.endpoint, body)

    def _named(self, section: str, name: str, body: Body) -> str:
        """Adds an object, and returns its name. Equal objects are added once; different ones get a number."""
        by_name = self.documents[section]
        candidate = usable_name(name)
        number = 1
        while True:
            stored = by_name.setdefault(candidate, {"name": candidate, **body})
            if stored == {**body, "name": candidate}:
                return candidate
            number += 1
            candidate = f"{usable_name(name)} ({number})"


def _name_of_pool(group: Group) -> str:
    """The first endpoints. Flattened host names can be in an IPv4 and an IPv6 pool, so the type is added to them."""
    name = ", ".join(server.endpoint for server in group.servers[:SERVERS_IN_POOL_NAME])
    unnamed_count = len(group.servers) - SERVERS_IN_POOL_NAME
    if unnamed_count > 0:
        name += f" and {unnamed_count} more"
    return f"{name} {group.type}" if group.has_flattened else name


def usable_name(name: str) -> str:
    """A name that objects can have: without slashes, and not too long."""
    words = name.replace("/", "-").split()
    return " ".join(words)[:MAX_NAME_LENGTH] or "unnamed"


def full_name(relative: str, zone: str) -> str:
    """The normalized name for `www` in a zone; `@` is the zone itself."""
    return normalize_name(zone if relative in ("@", "") else f"{relative}.{zone}")


def normalize_server(server: Server) -> Server:
    """The server with its endpoint in normalized form; raises ValueError if no server can have that endpoint."""
    return replace(server, endpoint=normalize_endpoint(server.endpoint.rstrip(".")))


def _record_data(server: Server) -> str:
    return f"{server.endpoint}." if endpoint_type(server.endpoint) == "domain" else server.endpoint


def _scaled(weights: Sequence[int]) -> list[int]:
    """The weights as numbers from 1 to 100 in the same proportion, rounded if that is impossible."""
    divisor = gcd(*weights) or 1
    highest = max(weights) // divisor
    if highest <= MAX_WEIGHT:
        return [weight // divisor for weight in weights]
    return [max(1, round(weight / divisor * MAX_WEIGHT / highest)) for weight in weights]
