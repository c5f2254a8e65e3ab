"""What this node can answer to a client, with the share of each record."""

import threading
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from dns.rdatatype import RdataType

from trunkline.client import Client
from trunkline.compare.other_server import Question
from trunkline.compare.records import NODATA, Answer, Record, endpoint_record, read_record
from trunkline.documents.config import Config
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.newer import read_known_fields
from trunkline.documents.values.dns_name import parse_name, with_parents
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import Explanation

ANSWER_SECTIONS = ("zones", "addresses", "pools", "access_domains")
"""The sections that a comparison needs."""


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
        self.config = Config.of(
            read_known_fields(SECTIONS[section], body) for section in ANSWER_SECTIONS for body in exported[section]
        )
        if zone not in self.config.zones:
            raise NotFound(Reason("node_without_zone", zone=zone))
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
            by_line[line] = expected_from(explanation, self._zone, self.config)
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


def expected_from(explanation: Explanation, zone: Zone, config: Config) -> Expected:
    """What the other server should answer, from this node's explanation for a name in `zone`."""
    answer = _first_step(explanation)
    fixed = Expected(dict.fromkeys(answer, 1.0), ttl=explanation.ttl, because=explanation.because)
    records = explanation.records or ()
    # The other server may keep the client at any record that depends on the network, so such records have no share.
    shares = {
        read_record(record.type, record.data): None if record.by_network else record.probability for record in records
    }
    is_steered = answer <= shares.keys()
    is_chain = len(explanation.chain) > 1
    if is_chain and not is_steered:  # the rest of the explanation is about the target of a CNAME record
        because = f"the zone {zone.name} has this CNAME record"
        return replace(fixed, ttl=_cname_ttl(zone, explanation.name), because=because)
    if is_chain or (answer and is_steered):  # the response may have the TTL of a target, or that of a server in doubt
        domain = config.access_domains.get(explanation.access_domain or "")
        fixed = replace(fixed, ttl=domain.ttl if domain else None)
    if explanation.hosts:  # the TTL depends on the TTL of the flattened host, so it cannot be compared
        fixed = replace(fixed, ttl=None, equivalents=_flattened(explanation))
    return replace(fixed, shares=shares, line=explanation.line) if is_steered else fixed


def _cname_ttl(zone: Zone, name: str) -> int | None:
    """The TTL of the CNAME record at a name, or at the closest wildcard above it."""
    _, *parents = with_parents(name)
    for owner in (name, *(f"*.{parent}" for parent in parents)):
        if cname := zone.contents.sets.get(parse_name(owner), {}).get(RdataType.CNAME):
            return cname.ttl
    return None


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
