"""Asks a node for all names of the company, from each line, and validates its signatures."""

import socket
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from functools import cache, lru_cache
from itertools import product

import dns.dnssec
import dns.edns
import dns.message
import dns.rcode

from tests.previews.company import ALIASES, CHILD, CLIENTS, HOSTS, PARENT, TEXT_NAMES, VERSIONS, WILDCARDS
from tests.previews.scene import SERVFAIL, Answer, Question
from tests.support.line_table import table
from trunkline.engine import Engine
from trunkline.lines.embedded import embedded_layers
from trunkline.lines.table import LineTable

NAMES = (PARENT, CHILD, *HOSTS, *WILDCARDS, *ALIASES)
QUESTIONS = (
    *map(Question._make, product(NAMES, VERSIONS, CLIENTS)),
    *(Question(name, "MX") for name in NAMES),
    *(Question(name, "TXT") for name in (*TEXT_NAMES, *HOSTS)),
    Question(CHILD, "NS"),
    Question(CHILD, "DS"),
)

COUNTRIES = {
    "os_euro_fr": "10.11.0.0",
    "os_namerica_mx": "10.12.0.0",
    "os_asia_my": "10.13.0.0",
    "os_oceanica_nz": "10.14.0.0",
}
SUBNETS = CLIENTS | COUNTRIES | {"unicom": "10.3.0.0"}

DRAWS = 200
"""Weights give an address at least a tenth of the answers, so this many miss it less than once in a billion times."""


def line_table(subnets: dict[str, str] = CLIENTS) -> LineTable:
    lines = {f"{subnet}/16": [line] for line, subnet in subnets.items() if line != "default"}
    return replace(table(lines), read_layers=embedded_layers)


class Resolver:
    def __init__(self, connection: socket.socket, engine: Engine) -> None:
        self._connection = connection
        self._engine = engine

    def answers(self, weighted: set[str], questions: Iterable[Question] = QUESTIONS) -> dict[Question, Answer]:
        """An answer with one of the `weighted` IP addresses is drawn again many times; for speed, without a socket."""
        answers = {}
        for question in questions:
            query = _query(question)
            data, ttl = _read(self._exchange(query))
            if data & weighted:
                responses = {self._engine.answer(query, "127.0.0.1", tcp=True) for _ in range(DRAWS)}
                data = data.union(*(_read(response).data for response in responses))
            answers[question] = Answer(data, ttl)
        return answers

    def shares(self, question: Question, draws: int) -> dict[str, float]:
        """The share of each IP address in that many answers. Only the first goes through the socket."""
        query = _query(question)
        responses = Counter(self._engine.answer(query, "127.0.0.1", tcp=True) for _ in range(draws - 1))
        responses[self._exchange(query)] += 1
        counts: Counter[str] = Counter()
        for response, count in responses.items():
            ips = _read(response).data
            counts.update({ip: count / len(ips) for ip in ips})
        return {ip: count / draws for ip, count in counts.items()}

    def signed_zones(self) -> dict[str, str]:
        """The DS record that each signed zone needs. Raises ValidationFailure for a wrong signature."""
        signed = {}
        for zone in (PARENT, CHILD):
            queries = (_query(Question(zone, type_), wants_signatures=True) for type_ in ("DNSKEY", "NS"))
            if ds := _validated_ds(*map(self._exchange, queries)):
                signed[zone] = ds
        return signed

    def _exchange(self, query: bytes) -> bytes:
        self._connection.send(query)
        return self._connection.recv(4096)


@cache
def _query(question: Question, *, wants_signatures: bool = False) -> bytes:
    options = [dns.edns.ECSOption(SUBNETS[question.line], 24)]
    return dns.message.make_query(question.name, question.type, want_dnssec=wants_signatures, options=options).to_wire()


@lru_cache(10_000)
def _read(wire: bytes) -> Answer:
    has_answers = any(wire[6:8])
    if not has_answers:  # not parsed, because the serial in it is always new
        return Answer(frozenset([SERVFAIL] if wire[3] & 0xF == dns.rcode.SERVFAIL else []))
    records = dns.message.from_wire(wire).answer[0]
    return Answer(frozenset(record.to_text().rstrip(".") for record in records), records.ttl)


@lru_cache(100)
def _validated_ds(key_response: bytes, other_response: bytes) -> str | None:
    answer = dns.message.from_wire(key_response).answer
    if not answer or answer[0].rdtype.name != "DNSKEY":
        return None
    keys = answer[0]
    for records, signatures in (answer, dns.message.from_wire(other_response).answer):
        dns.dnssec.validate(records, signatures, {keys.name: keys})
    return dns.dnssec.make_ds(keys.name, keys[0], "SHA256").to_text()
