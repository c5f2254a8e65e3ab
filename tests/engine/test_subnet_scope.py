"""For random clients, the answer, the counted line and the scope (RFC 7871 section 7.2.1) equal those of a search
through all networks.

All addresses within a scope get the same answer, whichever servers fail. No shorter scope contains only clients that
try the same members. TRUNKLINE_SCOPE=SEED/WORLDS selects other random documents.
"""

import os
from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from ipaddress import ip_address
from itertools import pairwise
from random import Random

import pytest

from tests.engine.expected_answers import WEIGHTED, Answer, Steering
from tests.engine.random_networks import LAST_V4, MAPPED, World, client_networks, world
from tests.engine.subnet_queries import Question, Reply, query_directly, query_over_udp
from tests.support.given import availability, config
from tests.support.marks import LONG_RUN
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.engine import Engine
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.format import whole
from trunkline.snapshot.snapshot import difference

SEED, WORLDS = map(int, os.environ.get("TRUNKLINE_SCOPE", "7871/200").split("/"))
LOOPBACK = int(ip_address("127.0.0.1"))
"""Who sends client subnets."""

QUERIES = 120
"""Queries for each random configuration with each of its two line tables: 48,000 in 200 configurations."""


@dataclass(frozen=True)
class Expected:
    """The line that a query is counted for, the answer, and what all clients in its scope have in common."""

    line: str
    answer: Answer
    group: object

    @classmethod
    def of(cls, steering: Steering, made: World, bits: int, address: int) -> Expected:
        lines = made.client_networks.lines(bits, address)
        return cls(steering.counted_under(lines), steering.answer(lines, made.down), steering.group(lines))


@dataclass(frozen=True)
class Known:
    """The answers of one name for all addresses of one family: between two borders they are equal.

    With an ignored client subnet the address of the sender decides.
    """

    bits: int
    borders: list[int]
    got: list[Expected]
    ignored: list[bool]
    sender: Expected
    all_alike: bool

    @classmethod
    def of(cls, steering: Steering, made: World) -> Iterator[Known]:
        """Both families."""
        borders = {bits: made.client_networks.borders(bits) for bits in (32, 128)}
        expectations = {
            bits: [Expected.of(steering, made, bits, border) for border in borders[bits]] for bits in borders
        }
        all_alike = len({expectation.group for expectation in (*expectations[32], *expectations[128])}) == 1
        sender = Expected.of(steering, made, 32, LOOPBACK)
        for bits, here in borders.items():
            ignored = [made.client_networks.ignored(bits, border) for border in here]
            yield cls(bits, here, expectations[bits], ignored, sender, all_alike)

    @cached_property
    def answers(self) -> list[object]:
        """The answer and the group by client subnet; None if it is ignored and this makes a difference."""
        pairs = zip(self.got, self.ignored, strict=True)
        return [
            None if ignored and not self.all_alike else (expectation.answer, expectation.group)
            for expectation, ignored in pairs
        ]

    @cached_property
    def changes(self) -> list[int]:
        """Borders, mostly those at which another answer begins."""
        pairs = zip(self.borders[1:], pairwise(self.answers), strict=True)
        changes = [border for border, (before, after) in pairs if before != after]
        return changes * 4 + self.borders

    def at(self, address: int) -> int:
        return bisect_right(self.borders, address) - 1

    def by(self, query: Question) -> Expected:
        at = self.at(query.address)
        return self.sender if query.source and self.ignored[at] else self.got[at]

    def holds(self, address: int, length: int) -> bool:
        """Whether all addresses that share so many bits with this one get the same answer."""
        size = 1 << (self.bits - length)
        first = address // size * size
        inside = self.answers[self.at(first) : bisect_left(self.borders, first + size)]
        return all(answer == self.answers[self.at(address)] for answer in inside)


@pytest.fixture(scope="module")
def engine() -> Iterator[Engine]:
    engine = Engine()
    yield engine
    engine.stop()


@pytest.mark.slow
@pytest.mark.parametrize(
    "worlds", [range(WORLDS // 5), pytest.param(range(WORLDS // 5, WORLDS), marks=LONG_RUN)], ids=["few", "many"]
)
def test_answer_line_and_scope_are_correct_and_no_shorter_scope_is(engine: Engine, worlds: range) -> None:
    (port,) = (port for _, port in engine.bind([("127.0.0.1", 0)]))
    engine.start()
    count = 0
    for number in worlds:
        chance = Random(f"{SEED} {number}")
        case = world(chance)
        configuration = config(*case.documents())
        status = availability(configuration, case.down)
        compiler = Compiler(case.table())
        compiled = compiler.compile(configuration, status)
        engine.publish(whole(compiled.snapshot), whole=True)
        count += check_queries(engine, port, case, chance)
        # The same names by another table, which replaces the one before.
        case = World(client_networks(chance), case.steered, case.down)
        own = [document for document in case.documents() if document.kind == "line"]
        configuration = configuration.changed(own, [], 2)
        compiler = compiler.with_table(case.table())
        again = compiler.recompile(compiled, configuration, status, configuration.access_domains)
        engine.publish(difference(compiled.snapshot, again.snapshot))
        count += check_queries(engine, port, case, chance)
    assert count == 2 * QUERIES * len(worlds)


def check_queries(engine: Engine, port: int, made: World, chance: Random) -> int:
    """Sends queries and compares each reply with the expected one; returns their number."""
    known = {(name.name, known.bits): known for name in made.steered for known in Known.of(name, made)}
    questions = [question(made, known, chance) for _ in range(QUERIES)]
    over_udp = [question for question in questions if question.source]
    counts = {name.name: Counter[str]() for name in made.steered}
    engine.take_counts(0)
    for one, reply in zip(over_udp, query_over_udp(port, over_udp), strict=True):
        judge(one, reply, known[one.name, one.bits], made)
        counts[one.name][known[one.name, one.bits].by(one).line] += 1
    counted = queries_by_first_line(engine)
    for name, expected in counts.items():
        assert counted[text_to_wire(name)] == expected, f"lines of {name} in {made}"
    for one in questions:
        if not one.source:
            judge(one, query_directly(engine, one), known[one.name, one.bits], made)
    return len(questions)


def queries_by_first_line(engine: Engine) -> dict[bytes, Counter[str]]:
    sums: defaultdict[bytes, Counter[str]] = defaultdict(Counter)
    new_counts, _ = engine.take_counts(1000)
    for counts in new_counts:
        for counter, queries in zip(counts.lines, counts.queries, strict=True):
            sums[counts.name][counter.partition("+")[0]] += queries
    return sums


def judge(query: Question, reply: Reply, known: Known, made: World) -> None:
    how, members = known.by(query).answer
    addresses = [str(ip_address(data)) for data in reply.answers]
    may = sorted(name for name, _ in members)
    right = len(addresses) == 1 and addresses[0] in may if how == WEIGHTED else sorted(addresses) == may
    assert right, f"{query} got {addresses}, not {may}, in {made}"
    if not query.source:
        assert reply.scope == query.source, f"{query} got scope {reply.scope}"
        return
    assert reply.back == (query.bits, query.source, query.address), f"{query}: {reply}"
    length = reply.scope or 0
    assert known.holds(query.address, length), f"{query}: {length} bits are too few in {made}"
    enough = length == 0 or not known.holds(query.address, length - 1)
    assert enough, f"{query}: {length} bits are more than needed in {made}"


def question(made: World, known: dict[tuple[str, int], Known], chance: Random) -> Question:
    """A query for one of the names by a client at a border, next to one or anywhere, with or without a subnet."""
    name = chance.choice(made.steered).name
    bits = chance.choice((32, 128))
    border = chance.choice(known[name, bits].changes)
    address = chance.choice((border, border - 1, border + chance.getrandbits(8), chance.getrandbits(bits))) % (
        1 << bits
    )
    # The prefix length at which the addresses on both sides of the border differ.
    apart = bits + 1 - (border ^ max(border - 1, 0)).bit_length()
    lengths = (bits, bits, bits * 3 // 4, chance.randint(1, bits), *(max(apart + more, 1) for more in (-1, 0, 1)))
    source = chance.choice((None, 0, *(min(length, bits) for length in lengths)))
    if source:
        size = 1 << (bits - source)
        address = address // size * size
    elif bits == 128 and address >> 32 == MAPPED:
        bits, address = 32, address & LAST_V4  # by a sender it is one
    return Question(name, bits, address, source)
