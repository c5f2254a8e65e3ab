"""What this node can answer to a client, with the share of each record."""

from __future__ import annotations

import threading
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import prod

from dns.rdatatype import RdataType

from trunkline.client import Client
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.dns_name import parse_name, with_parents
from trunkline.documents.reading.read import read_data
from trunkline.errors import NotFound
from trunkline.providers.compare.other_server import Question
from trunkline.providers.compare.records import NODATA, Answer, Record, endpoint_record, read_record
from trunkline.results.diagnostics import Considered, Explanation

RULES_WITHOUT_WEIGHTS = ("F2", "F3")
"""The fallback rules that return all addresses of a pool, whatever its policy."""

ROUNDING_ERROR = 1e-9


@dataclass(frozen=True, slots=True)
class Expected:
    """The answers of this node to one question of one client.

    `shares`       each record with the probability that an answer has it; None if any share is acceptable
    `line`         the line that decided, if any
    `ttl`          None if it cannot be compared
    `equivalents`  maps a record of the other server to the answer of this node that means the same; for example, it
                   maps a CNAME to the addresses of the flattened host
    """

    shares: Mapping[Record, float | None]
    line: str | None = None
    ttl: int | None = field(default=None, compare=False)
    because: str = field(default="", compare=False)
    equivalents: Mapping[Record, Answer] = field(default_factory=dict, compare=False)

    @property
    def weighted(self) -> Mapping[Record, float]:
        """The records that only some answers have, with their shares. Those with an unknown share are left out."""
        return {record: share for record, share in self.shares.items() if share is not None and share < 1}

    def unknown(self, answer: Answer) -> Answer:
        """The records of an answer that this node never returns."""
        return answer - self.shares.keys()

    def missing(self, answer: Answer) -> Answer:
        """The records that this node always returns, but the answer lacks."""
        return frozenset(record for record, share in self.shares.items() if share == 1 and record not in answer)


class ThisNode:
    """One zone at the node, for one round. Raises NotFound if the node does not have the zone."""

    def __init__(self, client: Client, zone: str) -> None:
        exported = client.documents(secrets=False).body
        self.config = Config.of(parsed.document for parsed in read_data(exported, "the node"))
        if zone not in self.config.zones:
            raise NotFound(f"the node has no zone {zone}")
        self._zone = self.config.zones[zone]
        self._client = client
        self._lock = threading.Lock()

    def client_on(self, line: str) -> tuple[str, str]:
        """The code of a line, and the address of a client on it. Raises NotFound if the node knows none."""
        (row,) = self._client.probe(self._zone.name, "SOA", [line])
        return row.line, row.asker

    def expected(self, question: Question, clients: Mapping[str, str]) -> dict[str, Expected]:
        """The answers of this node on each line. `clients` maps each line to the address of a client on it."""
        if question.type == "NS" and (delegation := self._delegation(question.name)):
            return dict.fromkeys(clients, delegation)
        by_line = {}
        for line, client in clients.items():
            with self._lock:  # one request at a time, because the node has other work
                explanation = self._client.explain(question.name, client, question.type)
            by_line[line] = self._expected(explanation)
            if explanation.scope == 0 and len(by_line) == 1:  # all clients get the same
                return dict.fromkeys(clients, by_line[line])
        return by_line

    def _delegation(self, name: str) -> Expected | None:
        """The name servers of a delegation. They come from the zone, because the API does not return referrals."""
        name_servers = self._zone.contents.sets.get(parse_name(name), {}).get(RdataType.NS)
        if name_servers is None:
            return None
        shares = dict.fromkeys(map(Record.of, name_servers.rdatas), 1.0)
        return Expected(shares, ttl=name_servers.ttl, because=f"the zone delegates {name}")

    def _expected(self, explanation: Explanation) -> Expected:
        answer = _first_step(explanation)
        fixed = Expected(dict.fromkeys(answer, 1.0), ttl=explanation.ttl, because=explanation.because)
        domain = self.config.access_domains.get(explanation.access_domain or "")
        shares = self._shares(domain, explanation) if domain else {}
        is_steered = answer <= shares.keys()
        if len(explanation.chain) > 1:
            if not is_steered:  # the rest of the explanation is about the target of a CNAME record
                because = f"the zone {self._zone.name} has this CNAME record"
                return replace(fixed, ttl=self._cname_ttl(explanation.name), because=because)
            fixed = replace(fixed, ttl=domain.ttl if domain else None)
        if explanation.hosts:  # the TTL depends on the TTL of the flattened host, so it cannot be compared
            fixed = replace(fixed, ttl=None, equivalents=_flattened(explanation))
        return replace(fixed, shares=shares, line=explanation.line) if is_steered else fixed

    def _cname_ttl(self, name: str) -> int | None:
        """The TTL of the CNAME record at a name, or at the closest wildcard above it."""
        _, *parents = with_parents(name)
        for owner in (name, *(f"*.{parent}" for parent in parents)):
            if cname := self._zone.contents.sets.get(parse_name(owner), {}).get(RdataType.CNAME):
                return cname.ttl
        return None

    def _shares(self, domain: AccessDomain, explanation: Explanation) -> Mapping[Record, float | None]:
        """Each record that the client can get from an access domain, with the probability that an answer has it."""
        chosen = {pool.name: pool for pool in explanation.pools if pool.chosen}
        pool_weights = {ref.pool: ref.weight for ref in domain.pools if ref.pool in chosen}
        pool_chances = _chances(pool_weights, domain.policy)
        chances: dict[Record, list[float]] = defaultdict(list)
        for name, pool_chance in pool_chances.items():
            for record, chance in self._shares_in_pool(chosen[name], explanation).items():
                chances[record].append(pool_chance * chance)
        add_up = sum if domain.policy == "weight" else _any_of
        shares = {record: _rounded(add_up(chances_in_pools)) for record, chances_in_pools in chances.items()}
        if other_records := _records_of_other_networks(explanation):
            # The other server may keep the client at any of these records, so no share is known.
            return dict.fromkeys([*shares, *other_records], None)
        cname_share = sum(share for record, share in shares.items() if record.type == "CNAME")
        if _rounded(cname_share) > 1:  # the domain names of several pools take turns
            return dict.fromkeys(shares, None)
        return shares

    def _shares_in_pool(self, considered: Considered, explanation: Explanation) -> Mapping[Record, float]:
        pool = self.config.pools[considered.name]
        addresses = {address.name: address for address in considered.addresses if address.chosen}
        weights = {ref.address: ref.weight for ref in pool.addresses if ref.address in addresses}
        policy = "" if explanation.rule in RULES_WITHOUT_WEIGHTS else pool.policy
        if pool.type == "domain" and policy != "weight":  # domain names take turns, because an answer has only one
            weights = dict.fromkeys(weights, 1)
            policy = "weight"
        flattened = _flattened(explanation)
        shares: dict[Record, float] = defaultdict(float)
        for name, chance in _chances(weights, policy).items():
            endpoint = endpoint_record(addresses[name].endpoint or "")
            for record in flattened.get(endpoint, [endpoint]):
                shares[record] = min(1.0, shares[record] + chance)
        return shares


def _first_step(explanation: Explanation) -> Answer:
    """The records at the queried name, without what follows a CNAME."""
    if len(explanation.chain) > 1:
        return frozenset([read_record("CNAME", explanation.chain[1])])
    records = frozenset(read_record(explanation.type, data) for data in explanation.answer)
    return records or frozenset([Record("", explanation.rcode)])


def _flattened(explanation: Explanation) -> Mapping[Record, Answer]:
    answers = {}
    for host in explanation.hosts:
        ips = [ip for ip in host.ips if ip not in host.left_out]
        answers[read_record("CNAME", host.host)] = frozenset(map(endpoint_record, ips)) or frozenset([NODATA])
    return answers


def _records_of_other_networks(explanation: Explanation) -> Sequence[Record]:
    """The available endpoints that a sticky list gives to other networks, and therefore not to this client."""
    return [
        endpoint_record(address.endpoint or "")
        for pool in explanation.pools
        for address in pool.addresses
        if address.available and "for_other_networks" in (pool.reason.code, *address.reason.codes)
    ]


def _chances(weights: Mapping[str, int], policy: str) -> Mapping[str, float]:
    """For the name of each member, the probability that an answer has it."""
    if policy != "weight":
        return dict.fromkeys(weights, 1.0)
    total = sum(weights.values())
    return {name: weight / total for name, weight in weights.items()}


def _any_of(chances: Iterable[float]) -> float:
    """The probability that at least one of several independent events happens."""
    return 1 - prod(1 - chance for chance in chances)


def _rounded(share: float) -> float:
    return 1.0 if abs(share - 1) < ROUNDING_ERROR else share
