"""Collects what an export contains, and writes it as documents.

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
MAX_NAME = 128
SHOWN_SERVERS = 2
"""Servers in the name of a pool."""

OWN_TYPE = {"IPv4": "A", "IPv6": "AAAA", "domain": "CNAME"}


@dataclass(frozen=True, slots=True)
class Server:
    """A server in an answer: an IP address or the target of a CNAME. `monitors` are names of monitors."""

    endpoint: str
    weight: int = 1
    monitors: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Group:
    """Servers that are answered together, or one of them by the policy. It becomes a pool, by default with the names of
    its servers."""

    servers: tuple[Server, ...]
    lines: tuple[str, ...] = (DEFAULT,)
    policy: str = "round_robin"
    weight: int = 1
    name: str = ""

    @property
    def type(self) -> str:
        """IPv4, IPv6 or domain."""
        return endpoint_type(self.servers[0].endpoint)

    @property
    def is_a_record_set(self) -> bool:
        """Whether everybody gets all of these servers at all times, so that ordinary records are enough."""
        all_together = len(self.servers) == 1 or (self.policy == "round_robin" and self.type != "domain")
        return all_together and self.lines == (DEFAULT,) and not any(one.monitors for one in self.servers)


class Decision(NamedTuple):
    """Something that the operator has to know or to decide about a name."""

    name: str
    what: str


class _RecordSet(NamedTuple):
    ttl: int | None
    data: list[str]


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
    """Finished documents by section and key, except for zones."""
    _records: dict[tuple[str, str], _RecordSet] = field(default_factory=dict)

    def decide(self, name: str, what: str) -> None:
        """Notes a decision, once."""
        if (one := Decision(name, what)) not in self.decisions:
            self.decisions.append(one)

    def record(self, name: str, type: str, ttl: int | None, data: Iterable[str]) -> None:
        """Adds records to a name. The SOA record is left out: a zone gets its own."""
        if type == "SOA":
            return
        known = self._records.setdefault((name, type), _RecordSet(ttl, []))
        known.data.extend(one for one in data if one not in known.data)

    def steer(self, name: str, type: str, ttl: int | None, groups: Sequence[Group], policy: str = "") -> None:
        """Adds a name whose answers depend on the client or on health. If they do not, it becomes a record."""
        if not groups:
            return
        if len(groups) == 1 and groups[0].is_a_record_set:
            self.record(name, OWN_TYPE[groups[0].type], ttl, (_data(one) for one in groups[0].servers))
            return
        by_line = any(one.lines != (DEFAULT,) for one in groups)
        if by_line and not any(DEFAULT in one.lines for one in groups):
            self.decide(name, "has no answer for other lines; after the import, they get the first pool")
        self.add_access_domain(name, type, ttl, groups, policy or ("source_nearest" if by_line else "round_robin"))

    def add_access_domain(self, name: str, type: str, ttl: int | None, groups: Sequence[Group], policy: str) -> None:
        """Adds an access domain with its pools and addresses."""
        named = [(self._pool(group), group) for group in groups]
        if policy == "source_nearest":
            pools: list[Body] = [{"pool": pool, "lines": lines} for pool, lines in self._pools_by_line(named)]
        else:
            weights: dict[str, int] = defaultdict(int)
            for pool, group in named:
                weights[pool] += group.weight
            shares = zip(weights, _scaled([*weights.values()]), strict=True)
            pools = [{"pool": pool, **({"weight": weight} if policy == "weight" else {})} for pool, weight in shares]
        body: Body = {"name": name, "type": type, "enabled": True, "policy": policy, "pools": pools}
        if ttl:
            body["ttl"] = min(max(ttl, 1), 86_400)
        self.documents["access_domains"][f"{name}/{type}"] = body

    def _pools_by_line(self, named: Sequence[tuple[str, Group]]) -> Iterator[tuple[str, list[str]]]:
        """Each pool once, with all its lines, so that the pools of each line keep their order. If that is impossible,
        one of the pools is copied."""
        lines: dict[str, list[str]] = defaultdict(list)
        before: dict[str, set[str]] = {pool: set() for pool, _ in named}
        last: dict[str, str] = {}
        for pool, group in named:
            for line in group.lines:
                if line not in lines[pool]:
                    lines[pool].append(line)
                    before[pool] |= {last[line]} if line in last else set()
                    last[line] = pool
        try:
            yield from ((pool, lines[pool]) for pool in TopologicalSorter(before).static_order())
        except CycleError:
            for index, (pool, group) in enumerate(named):
                is_copy = pool in [earlier for earlier, _ in named[:index]]
                yield self._pool(group, f"the same as {pool}, in another order") if is_copy else pool, [*group.lines]

    def add_monitor(self, body: Body) -> str:
        """The name of a monitor with these fields, which are added if there is none yet."""
        return self._named("monitors", str(body["name"]), body)

    def sections(self) -> Mapping[str, list[Body]]:
        """All documents by section, for `read_data`."""
        self._replace_aliases()
        zones = [*self._zones()]
        order = ("lines", "monitors", "addresses", "pools", "access_domains")
        found = {"zones": zones, **{section: [*self.documents[section].values()] for section in order}}
        return {section: bodies for section, bodies in found.items() if bodies}

    def _replace_aliases(self) -> None:
        """A CNAME record allows no other records beside it, but some providers accept them. An access domain answers
        with the same CNAME, and leaves the other records as they are."""
        types: dict[str, set[str]] = defaultdict(set)
        for name, type in self._records:
            types[name].add(type)
        for domain in self.documents["access_domains"].values():
            types[domain["name"]].add(f"steered {domain['type']}")
        for name in [name for name, found in types.items() if "CNAME" in found and len(found) > 1]:
            ttl, data = self._records.pop((name, "CNAME"))
            if name in self.zones:
                self.decide(name, f"is an alias for {data[0]} at the apex of its zone: add the addresses of that name")
                continue
            group = Group(tuple(Server(one.rstrip(".")) for one in data[:1]))
            for type in ("A", "AAAA"):
                if not types[name] & {type, f"steered {type}", "steered CNAME"}:
                    self.add_access_domain(name, type, ttl, [group], "sequence")

    def _zones(self) -> Iterator[Body]:
        records: dict[str, list[Body]] = {zone: [] for zone in sorted(self.zones)}
        for (name, type), (ttl, data) in self._records.items():
            zone = self._zone_of(name)
            if name == zone and type == "NS" and self.nameservers:
                continue
            relative = name.removesuffix(zone).rstrip(".") or "@"
            records[zone].append({"name": relative, "type": type, **({"ttl": ttl} if ttl else {}), "data": data})
        for domain in self.documents["access_domains"].values():
            self._zone_of(domain["name"])
        for zone, found in records.items():
            if not found:
                self.decide(zone, "has no records in the export: if the node has this zone, delete it under `zones`")
            theirs: list[str] = next((one["data"] for one in found if one["name"] == "@" and one["type"] == "NS"), [])
            if not self.nameservers:
                present = theirs[0] if theirs else f"the placeholder ns1.{zone}"
                self.decide(zone, f"its NS record is {present}: name your own name servers with --nameserver")
            if not theirs:
                names = [f"{one}." for one in self.nameservers or (f"ns1.{zone}",)]
                found.insert(0, {"name": "@", "type": "NS", "data": names})
            yield {"name": zone, "records": found}

    def _zone_of(self, name: str) -> str:
        labels = name.split(".")
        for index in range(len(labels)):
            if (zone := ".".join(labels[index:])) in self.zones:
                return zone
        reason = text(f"{name} is in none of its zones", "name the zone, such as --zone example.com")
        raise DocumentError([Problem("the export", "", reason)])

    def _pool(self, group: Group, remark: str = "") -> str:
        weights = _scaled([one.weight for one in group.servers])
        shares: list[Body] = [{"address": self._address(one)} for one in group.servers]
        if group.policy == "weight":
            shares = [{**share, "weight": weight} for share, weight in zip(shares, weights, strict=True)]
        names = [one.endpoint for one in group.servers]
        more = f" and {len(names) - SHOWN_SERVERS} more" if len(names) > SHOWN_SERVERS else ""
        body: Body = {"type": group.type, "addresses": shares}
        body |= {"policy": group.policy} if len(names) > 1 else {}
        body |= {"remark": remark} if remark else {}
        return self._named("pools", group.name or f"{', '.join(names[:SHOWN_SERVERS])}{more}", body)

    def _address(self, server: Server) -> str:
        monitors = server.monitors or ((self.monitor,) if self.monitor else ())
        body: Body = {"endpoint": server.endpoint}
        if monitors:
            body["monitors"] = [*monitors]
        return self._named("addresses", server.endpoint, body)

    def _named(self, section: str, name: str, body: Body) -> str:
        """The name of a document with these fields. Equal ones are one document, others get a number."""
        known = self.documents[section]
        wanted = usable_name(name)
        number = 1
        while True:
            full = {**body, "name": wanted}
            if known.setdefault(wanted, {"name": wanted, **body}) == full:
                return wanted
            number += 1
            wanted = f"{usable_name(name)} ({number})"


def usable_name(name: str) -> str:
    """A name that documents can have: without slashes, at most 128 characters."""
    return " ".join(name.replace("/", "-").split())[: MAX_NAME - 6] or "unnamed"


def full_name(relative: str, zone: str) -> str:
    """The normalized name for `www` in a zone; `@` is the zone itself."""
    return normalize_name(zone if relative in ("@", "") else f"{relative}.{zone}")


def with_endpoint(server: Server) -> Server:
    """The same with its endpoint in normalized form; ValueError if no server can have it."""
    return replace(server, endpoint=normalize_endpoint(server.endpoint.rstrip(".")))


def _data(server: Server) -> str:
    return f"{server.endpoint}." if endpoint_type(server.endpoint) == "domain" else server.endpoint


def _scaled(weights: Sequence[int]) -> list[int]:
    """The same shares with numbers from 1 to 100, rounded if that is impossible."""
    divisor = gcd(*weights) or 1
    highest = max(weights) // divisor
    if highest <= MAX_WEIGHT:
        return [one // divisor for one in weights]
    return [max(1, round(one / divisor * MAX_WEIGHT / highest)) for one in weights]
