"""A thousand access domains, and two line tables in which one network is on different lines."""

from __future__ import annotations

from array import array
from collections.abc import Iterator
from ipaddress import ip_address
from random import Random

from dns_client import Question, encode

from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_texts
from trunkline.lines.embedded import embedded
from trunkline.lines.ranges import ClientClasses
from trunkline.lines.table import LineTable

DOMAINS = 1000
LINES = ("telecom", "unicom", "mobile", "edu", "oversea", "os_asia", "cn_telecom_guangdong")
"""Each access domain has different answers for the first 3 to 7 of these lines."""

MOVING = "202.96.128.86"
"""A client whose /24 is on China Telecom's line in one table, and on China Unicom's in the other."""


def config() -> Config:
    """The configuration."""
    return Config.of(one.document for one in read_texts([("bench.yaml", "\n".join(_written()))]))


def tables() -> tuple[LineTable, LineTable]:
    """The embedded table, and a copy with one network on another line."""
    before = embedded()
    v4, v6 = before.client_classes.halves
    first = int(ip_address(MOVING)) >> 8 << 8
    moved = v4.cut([first, first + 256])
    moved.classes[moved.position(first)] = v4.classes[v4.position(int(ip_address("123.123.123.123")))]
    copied = type(v6)(v6.bits, array("Q", v6.starts), array("H", v6.classes))
    return before, LineTable(ClientClasses(before.client_classes.classes, moved, copied), before.classes, "moved")


def size_of(clients: ClientClasses) -> int:
    """The size of the ranges in bytes."""
    columns = (clients.v4.starts, clients.v4.classes, clients.v6.starts, clients.v6.classes)
    return sum(len(one) * one.itemsize for one in columns)


def name_of(number: int) -> str:
    return f"n{number % DOMAINS:04}.bench.example"


def endpoint(line: int) -> str:
    return f"192.0.2.{line + 1}"


def questions(count: int) -> Iterator[bytes]:
    """Queries with random client subnets, in the load generator's format."""
    rng = Random(1)
    for number in range(count):
        asked: Question = (name_of(number), str(ip_address(rng.randrange(1 << 24, 224 << 24))))
        message = encode(0, *asked)
        yield len(message).to_bytes(2, "big") + message


def _written() -> Iterator[str]:
    yield f"settings: [{{limits: {{references_per_pool: {DOMAINS}}}}}]"
    yield "zones: [{name: bench.example, records: [{name: '@', type: NS, data: ns1.bench.example.}]}]"
    yield "addresses:"
    yield from (f"  - {{name: a{line}, endpoint: {endpoint(line)}}}" for line in range(len(LINES) + 1))
    yield "pools:"
    yield from (f"  - {{name: P{line}, addresses: [a{line}]}}" for line in range(len(LINES) + 1))
    yield "access_domains:"
    for number in range(DOMAINS):
        yield f"  - name: {name_of(number)}"
        yield "    enabled: true"
        yield "    policy: source_nearest"
        yield "    pools:"
        known = (*LINES[: 3 + number % 5], "default")
        yield from (f"      - {{pool: P{line % (len(LINES) + 1)}, lines: [{code}]}}" for line, code in enumerate(known))
