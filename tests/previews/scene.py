"""All that the judge knows at one moment: what DNS answers, what operators have written, and which servers are dead."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from tests.previews.company import HOSTS, LAST_RESORTS, Json, is_within

SERVFAIL = "SERVFAIL"


class Question(NamedTuple):
    name: str
    type: str
    line: str = "default"

    def __str__(self) -> str:
        return f"{self.name}/{self.type} on {self.line}"


class Answer(NamedTuple):
    """All data that responses have for the queried name itself, without final dots; or SERVFAIL."""

    data: frozenset[str] = frozenset()
    ttl: int | None = None

    def __str__(self) -> str:
        return f"{sorted(self.data)} (TTL {self.ttl})" if self.data else "nothing"

    @property
    def is_alias(self) -> bool:
        """Whether it is a CNAME record."""
        return not self.data.isdisjoint(HOSTS)


@dataclass(frozen=True)
class Scene:
    documents: Json
    overrides: dict[str, str]
    """The forced state of each address that has one."""
    dead: frozenset[str]
    """The IP addresses at which nothing responds."""
    answers: dict[Question, Answer]
    signed: dict[str, str]
    """The zones whose signatures are valid, each with the DS record for its key."""
    active: dict[str, str]
    """The stored active members, by list, such as "pool db-v4" or "access_domain db.example.com/A"."""

    @cached_property
    def records(self) -> list[tuple[str, str, str]]:
        """The name, type and data of each record."""
        records = (record for zone in self.documents["zones"] for record in zone["records"])
        return [(record["name"].rstrip("."), record["type"], record["data"][0].rstrip(".")) for record in records]

    @cached_property
    def written(self) -> set[tuple[str, str]]:
        """The names and types that have a record or an enabled access domain."""
        steered = {(domain["name"], domain["type"]) for domain in self._enabled("access_domains")}
        return steered | {(name, type_) for name, type_, _ in self.records}

    @cached_property
    def targets(self) -> set[str]:
        """The names that a record leads to, or an address that an access domain may answer with."""
        pools = {member["pool"] for domain in self._enabled("access_domains") for member in domain["pools"]}
        members = (member for pool in self._enabled("pools") if pool["name"] in pools for member in pool["addresses"])
        names = {member["address"] for member in members}
        endpoints = {address["endpoint"] for address in self._enabled("addresses") if address["name"] in names}
        return endpoints | {data.split()[-1] for _, type_, data in self.records if type_ in ("CNAME", "MX")}

    @cached_property
    def known_dead(self) -> frozenset[str]:
        """No node can know of a dead server that nothing checks."""
        return self.dead & {address["endpoint"] for address in self.documents["addresses"] if address["monitors"]}

    @cached_property
    def taken_out(self) -> set[str]:
        """The IP addresses that operators want in answers only as a fallback."""
        return {*self.forced("drain"), *self.forced("down"), *LAST_RESORTS.values()}

    def forced(self, state: str) -> set[str]:
        addresses = self.documents["addresses"]
        return {address["endpoint"] for address in addresses if self.overrides.get(address["name"]) == state}

    def has_name(self, name: str) -> bool:
        """Whether anything is written at or below the name."""
        return any(is_within(written, name) for written, _ in self.written)

    def has_non_preemptive_list(self, name: str, type_: str) -> bool:
        """Whether the access domain is such a list, or has such a pool."""
        domains = [one for one in self._enabled("access_domains") if (one["name"], one["type"]) == (name, type_)]
        used = {member["pool"] for domain in domains for member in domain["pools"]}
        pools = [pool for pool in self._enabled("pools") if pool["name"] in used]
        return any(map(_is_non_preemptive, domains + pools))

    def standbys(self, name: str, type_: str) -> Iterator[tuple[set[str], set[str]]]:
        """For each non-preemptive list of the access domain: the endpoints of its active member, and those that only
        earlier members have."""
        endpoints = {address["name"]: address["endpoint"] for address in self.documents["addresses"]}
        pools = {pool["name"]: pool for pool in self.documents["pools"]}
        for domain in self._enabled("access_domains"):
            if (domain["name"], domain["type"]) != (name, type_):
                continue
            by_pool = {}
            for pool in (pools[member["pool"]] for member in domain["pools"]):
                by_address = {member["address"]: {endpoints[member["address"]]} for member in pool["addresses"]}
                by_pool[pool["name"]] = set().union(*by_address.values())
                yield from self._standby(pool, f"pool {pool['name']}", by_address)
            yield from self._standby(domain, f"access_domain {name}/{type_}", by_pool)

    def _standby(self, owner: Json, title: str, members: dict[str, set[str]]) -> Iterator[tuple[set[str], set[str]]]:
        active = self.active.get(title)
        if owner["enabled"] and _is_non_preemptive(owner) and active in members:
            earlier = [*members.values()][: [*members].index(active)]
            yield members[active], set().union(*earlier) - members[active]

    def machines(self, name: str, type_: str) -> set[str] | None:
        """The numbers of the enabled servers of an access domain; None if no such access domain is enabled."""
        domains = {(domain["name"], domain["type"]): domain for domain in self._enabled("access_domains")}
        if (name, type_) not in domains:
            return None
        pools = {member["pool"] for member in domains[name, type_]["pools"]}
        used_pools = [pool for pool in self._enabled("pools") if pool["name"] in pools]
        members = {member["address"] for pool in used_pools for member in pool["addresses"]}
        return {address["endpoint"][-1] for address in self._enabled("addresses") if address["name"] in members}

    def has_zone(self, name: str) -> bool:
        return any(zone["name"] == name for zone in self.documents["zones"])

    def resolve(self, question: Question, hops: int = 10) -> frozenset[str]:
        """The data at the end of all CNAME records."""
        answer = self.answers.get(question, Answer())
        if not answer.is_alias:
            return answer.data - {SERVFAIL}
        [target] = answer.data
        return self.resolve(question._replace(name=target), hops - 1) if hops else frozenset()

    def summary(self) -> list[str]:
        """The configuration in a few lines."""
        members = {address["name"]: _title(address) for address in self.documents["addresses"]}
        pools = {}
        for pool in self.documents["pools"]:
            pools[pool["name"]] = (
                f"{_title(pool)} {_list(pool, [members[one['address']] for one in pool['addresses']])}"
            )
        lines = ["; ".join(" ".join(record) for record in self.records), f"signed {[*self.signed]}"]
        lines.append(f"active {self.active}")
        for domain in self.documents["access_domains"]:
            listed = _list(domain, [pools[member["pool"]] for member in domain["pools"]])
            lines.append(f"{_title(domain)} {domain['type']}: {listed}, else {domain['all_down']}")
        return lines

    def _enabled(self, section: str) -> list[Json]:
        return [document for document in self.documents[section] if document["enabled"]]


def _is_non_preemptive(owner: Json) -> bool:
    return owner["policy"] == "sequence" and owner["sequence_mode"] != "preemptive"


def _title(document: Json) -> str:
    return document.get("endpoint", document["name"]) + ("" if document["enabled"] else " (disabled)")


def _list(owner: Json, members: list[str]) -> str:
    policy = owner["sequence_mode"] if owner["policy"] == "sequence" else owner["policy"]
    return f"{policy}[{', '.join(members)}]"
