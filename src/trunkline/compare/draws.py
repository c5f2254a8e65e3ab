"""Repeats one question to the other server until its answers can be judged."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from random import Random
from typing import Literal, NamedTuple

from trunkline.compare.other_server import OtherAnswer, Trouble
from trunkline.compare.records import Answer, Record, is_negative
from trunkline.compare.shares import CERTAIN, SUSPICIOUS, evidence
from trunkline.compare.this_node import Expected

WEIGHTED_FACTOR = 4
"""Answers that this node draws by weight get this many times the draws, because their shares are compared too."""

MAX_DRAWS = 1000
MAX_DRAWS_ON_A_LINE = 100
"""The limits for further draws while shares are suspicious.

MAX_DRAWS counts the draws on all lines together. MAX_DRAWS_ON_A_LINE applies to a line that is suspicious by itself.
"""

DRAWS_AFTER_A_DIFFERENCE = 3
"""The number of draws on a line with a wrong answer. They show whether its answers vary."""

Kind = Literal["records", "shares", "existence"]


class Finding(NamedTuple):
    """Lines on which the other server differs, with its answers. Equal mismatches have an equal `cause`."""

    kind: Kind
    cause: tuple[Answer, ...]
    lines: tuple[str, ...]
    answers: Counter[Answer]


class Draws:
    """The other server's answers to one question, on lines for which this node has the same answer.

    The lines take turns, so that the same queries find both what differs by line and what differs by chance.
    `unanswered` has the cause for each line on which a query got no answer. `ttl` is the highest TTL of the answers
    that match this node's.
    """

    def __init__(self, expected: Expected, lines: Sequence[str], ask: Callable[[str], OtherAnswer]) -> None:
        self.expected = expected
        self.lines = lines
        self.unanswered: dict[str, str] = {}
        self.ttl: int | None = None
        self._ask = ask
        self._answers: dict[str, Counter[Answer]] = {line: Counter() for line in lines}
        self._wrong_lines: set[str] = set()
        self._order = Random(0)
        """Shuffles each round. In a fixed order, a server that rotates its records would give each line the same."""

    def draw(self, count: int) -> None:
        """Queries every line once, and continues until there are at least `count` draws on all lines together.

        With a count of 1, nothing is repeated.
        """
        pending = self.lines
        while pending:
            for line in self._order.sample(pending, len(pending)):
                self._draw_on(line)
            pending = self._next_lines(count) if count > 1 else ()

    def findings(self) -> Iterator[Finding]:
        """What differs. Each line is in at most one finding."""
        for line in self.lines:
            if line in self._wrong_lines:
                yield self._wrong_records(line)
            elif self._evidence([line]) >= CERTAIN:
                yield self._wrong_shares([line])
        undecided = self._undecided_lines()
        if self._evidence(undecided) >= CERTAIN:
            yield self._wrong_shares(undecided)

    def _draw_on(self, line: str) -> None:
        try:
            response = self._ask(line)
        except Trouble as trouble:
            self.unanswered[line] = str(trouble)
            return
        equivalents = self.expected.equivalents
        answer = frozenset(ours for record in response.records for ours in equivalents.get(record, [record]))
        self._answers[line][answer] += 1
        if self.expected.unknown(answer) or self.expected.missing(answer):
            self._wrong_lines.add(line)
        elif response.ttl is not None:
            self.ttl = max(self.ttl or 0, response.ttl)

    def _next_lines(self, count: int) -> Sequence[str]:
        """The lines that need another draw."""
        wrong = [line for line in self.lines if line in self._wrong_lines and line not in self.unanswered]
        if unconfirmed := self._drawn_less(wrong, DRAWS_AFTER_A_DIFFERENCE):
            return unconfirmed
        undecided = self._undecided_lines()
        is_wrong_by_chance = any(len(self._answers[line]) > 1 for line in wrong)
        if is_wrong_by_chance and (perhaps_wrong := self._drawn_less(undecided, count)):
            return perhaps_wrong
        drawn = self._pooled(undecided).total()
        wanted = count * WEIGHTED_FACTOR if self.expected.weighted else count
        if drawn < wanted:
            return undecided[: wanted - drawn]
        candidates = self._drawn_less(undecided, MAX_DRAWS_ON_A_LINE)
        if suspicious := [line for line in candidates if self._evidence([line]) >= SUSPICIOUS]:
            return suspicious
        if drawn >= MAX_DRAWS:
            return ()
        are_suspicious_together = SUSPICIOUS <= self._evidence(undecided) < CERTAIN
        return undecided if are_suspicious_together else ()

    def _drawn_less(self, lines: Iterable[str], count: int) -> list[str]:
        return [line for line in lines if self._answers[line].total() < count]

    def _undecided_lines(self) -> list[str]:
        """The lines on which every query was answered, and whose own answers do not yet prove a difference."""
        excluded = self._wrong_lines | self.unanswered.keys()
        return [line for line in self.lines if line not in excluded and self._evidence([line]) < CERTAIN]

    def _pooled(self, lines: Iterable[str]) -> Counter[Answer]:
        answers: Counter[Answer] = Counter()
        for line in lines:
            answers.update(self._answers[line])
        return answers

    def _evidence(self, lines: Sequence[str]) -> float:
        """How strongly the answers on these lines contradict the share of any record."""
        weighted = self.expected.weighted
        if not weighted:
            return 0.0
        answers = self._pooled(lines)
        if not answers:
            return 0.0
        hits = count_records(answers)
        return max(evidence(hits[record], answers.total(), share) for record, share in weighted.items())

    def _wrong_records(self, line: str) -> Finding:
        answers = self._answers[line]
        unknown = frozenset().union(*map(self.expected.unknown, answers))
        missing = frozenset().union(*map(self.expected.missing, answers))
        is_empty_at_both = is_negative([*self.expected.shares, *count_records(answers)])
        return Finding("existence" if is_empty_at_both else "records", (unknown, missing), (line,), answers)

    def _wrong_shares(self, lines: Sequence[str]) -> Finding:
        answers = self._pooled(lines)
        hits = count_records(answers)
        excess = {record: hits[record] / answers.total() - share for record, share in self.expected.weighted.items()}
        favourite = max(excess, key=excess.__getitem__)
        return Finding("shares", (frozenset([favourite]),), tuple(lines), answers)


def count_records(answers: Counter[Answer]) -> Counter[Record]:
    """For each record, the number of answers that have it."""
    hits: Counter[Record] = Counter()
    for answer, count in answers.items():
        hits.update(dict.fromkeys(answer, count))
    return hits
