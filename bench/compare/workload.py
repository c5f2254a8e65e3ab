"""The names that every server serves, their address for each line, and 65,536 queries of each type."""

import random
import struct
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address
from pathlib import Path

from compare.networks import LINES, LOOPBACK, MAX_PREFIX_LENGTH, Networks, bounds, ends, make_networks, start_of

SEED = 20_240_607
NETWORKS = 10_000
QUESTIONS = 65_536
ZONE = "example.com"
TTL = 60
QUERY_TYPES = ("ecs", "src", "plain")
"""By client subnet (EDNS, /24), by source address (EDNS without a subnet), and without EDNS from 127.0.0.1."""

SHARE_IN_CARRIER_NETWORKS = 0.8
"""The share of clients in a carrier's network; the others are anywhere."""

ANYWHERE = (("1.0.0.0", "9.255.255.255"), ("11.0.0.0", "126.255.255.255"), ("128.0.0.0", "222.255.255.255"))
ANYWHERE_ON_LOOPBACK = ("127.0.1.0", "127.62.255.255")
PLAIN_CLIENT = IPv4Address("127.0.0.1")

NO_SCOPE = 255
"""In a file of expected answers: do not check the scope."""

_OPT = struct.Struct(">BHHIH")
_SUBNET = struct.Struct(">HHHBB")
_EXPECTED = struct.Struct(">4sB3x")
UDP_SIZE = 1232


@dataclass(frozen=True, slots=True)
class Question:
    """A query: message, source address (None: any), the client that decides the answer, and the number of the name."""

    message: bytes
    source: IPv4Address | None
    client: IPv4Address
    name: int


@dataclass(frozen=True)
class Workload:
    """`names` names in one zone, each with an address for each line. The same seed gives the same workload."""

    names: int
    networks: Networks
    seed: int = SEED

    @classmethod
    def of(cls, names: int, networks: int = NETWORKS, seed: int = SEED) -> Workload:
        """A workload with that many names and networks."""
        return cls(names, make_networks(networks, random.Random(seed)), seed)

    def answer(self, question: Question) -> IPv4Address:
        """The correct address."""
        return address_of(question.name, self.networks.line_of(int(question.client)))

    def questions(self, query_type: str, count: int = QUESTIONS) -> list[Question]:
        """The first `count` queries of that type."""
        rng = random.Random(f"{self.seed} {query_type}")
        names = (rng.randrange(self.names) for _ in range(count))
        if query_type == "plain":
            return [plain_question(name) for name in names]
        make = {"ecs": self._by_subnet, "src": self._by_source}[query_type]
        return [make(name, rng) for name in names]

    def from_line(self, line: int, name: int) -> Question:
        """A query for a name with the subnet of a client on that line."""
        return next(
            subnet_question(name, question.client)
            for question in self.questions("ecs", 1000)
            if self.networks.line_of(int(question.client)) == line
        )

    def _by_subnet(self, name: int, rng: random.Random) -> Question:
        client = _random_client(self._public, ANYWHERE, rng)
        return subnet_question(name, IPv4Address(start_of(client, MAX_PREFIX_LENGTH)))

    def _by_source(self, name: int, rng: random.Random) -> Question:
        source = _random_client(self._loopback, (ANYWHERE_ON_LOOPBACK,), rng)
        if source & 0xFF in (0, 0xFF):  # avoids the network address and the broadcast address
            source ^= 1
        client = IPv4Address(source)
        return Question(_query(name, edns=True), client, client, name)

    @cached_property
    def _loopback(self) -> list[tuple[int, int]]:
        return self.networks.within(LOOPBACK)

    @cached_property
    def _public(self) -> list[tuple[int, int]]:
        return sorted(self.networks.carriers.keys() - {*self._loopback})


@dataclass(frozen=True, slots=True)
class Files:
    """Files with the queries of one type for the load generator; `sources` is None if any source will do."""

    queries: Path
    expected: Path
    sources: Path | None


def write_questions(workload: Workload, query_type: str, folder: Path, count: int = QUESTIONS) -> Files:
    """Writes the load generator's files: queries, expected addresses and scopes, and sources."""
    questions = workload.questions(query_type, count)
    sources = b"".join(question.source.packed for question in questions if question.source)
    queries, expected, sources_file = (
        folder / f"{query_type}.{suffix}" for suffix in ("queries", "expected", "sources")
    )
    queries.write_bytes(b"".join(struct.pack(">H", len(question.message)) + question.message for question in questions))
    expected.write_bytes(b"".join(_EXPECTED.pack(workload.answer(question).packed, NO_SCOPE) for question in questions))
    sources_file.write_bytes(sources)
    return Files(queries, expected, sources_file if sources else None)


def subnet_question(name: int, client: IPv4Address) -> Question:
    """A query for a name with the client's /24 (RFC 7871 section 6)."""
    subnet = client.packed[: MAX_PREFIX_LENGTH // 8]
    option = _SUBNET.pack(8, 4 + len(subnet), 1, MAX_PREFIX_LENGTH, 0) + subnet
    return Question(_query(name, edns=True, options=option), None, client, name)


def plain_question(name: int) -> Question:
    """A query for a name without EDNS; the sender is the client."""
    return Question(_query(name), None, PLAIN_CLIENT, name)


def label_of(name: int) -> str:
    """The first label of the name with that number."""
    return f"h{name:06}"


def domain_of(name: int) -> str:
    """The whole name with that number."""
    return f"{label_of(name)}.{ZONE}"


def address_of(name: int, line: int) -> IPv4Address:
    """The answer for clients on that line; unique for up to a million names."""
    return IPv4Address((10 << 24) + ((line * 16) << 16) + name)


def addresses_of(name: int) -> Iterator[tuple[str, IPv4Address]]:
    """Each line and its address."""
    return ((line, address_of(name, number)) for number, line in enumerate(LINES))


def _random_client(blocks: Sequence[tuple[int, int]], anywhere: Sequence[tuple[str, str]], rng: random.Random) -> int:
    if blocks and rng.random() < SHARE_IN_CARRIER_NETWORKS:
        return rng.randint(*ends(rng.choice(blocks)))
    ranges = [bounds(between) for between in anywhere]
    sizes = [last - first for first, last in ranges]
    (chosen,) = rng.choices(ranges, sizes)
    return rng.randint(*chosen)


def _query(name: int, *, edns: bool = False, options: bytes = b"") -> bytes:
    """An A query (RFC 1035 section 4.1), with an OPT record if `edns` (RFC 6891 section 6.1.2)."""
    labels = b"".join(bytes([len(label)]) + label for label in domain_of(name).encode().split(b"."))
    head = struct.pack(">HHHHHH", 0, 0, 1, 0, 0, int(edns))
    opt = _OPT.pack(0, 41, UDP_SIZE, 0, len(options)) + options if edns else b""
    return head + labels + b"\0\0\1\0\1" + opt
