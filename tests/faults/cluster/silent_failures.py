"""The rule that "no problems" means that users are well: while a node answers with a server that has been dead for
longer than the documented time, `trunkline status` at that node reports a problem."""

import threading
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from time import monotonic

from tests.faults.testbed.judge import Answer, LostTime, Period
from tests.faults.testbed.node import Node
from tests.faults.testbed.status_watch import reports_no_problems

PAUSE = 0.25
"""Seconds between two readings of a node's status."""


@dataclass(frozen=True, slots=True)
class StatusReading:
    """What `trunkline status` would have shown, at some moment between the two times."""

    sent: float
    received: float
    reports_problem: bool


@dataclass(frozen=True, slots=True)
class DeadAnswer:
    """A reading of the status while the node answered with a server that should have been gone."""

    server: str
    dead_for: float
    reading: StatusReading

    def __str__(self) -> str:
        return f'says "no problems" while it answers with {self.server}, dead for {self.dead_for:.1f} s'


class StatusWatch:
    """Reads the status of one node in a thread of its own, with the requests of `trunkline status`."""

    def __init__(self, node: Node) -> None:
        self.readings: list[StatusReading] = []
        self._api = node.api
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, name=f"status of {node.name}", daemon=True)

    def start(self) -> None:
        """Reads from now on."""
        self._thread.start()

    def stop(self) -> None:
        """Reads no more."""
        self._over.set()

    def _run(self) -> None:
        while not self._over.wait(PAUSE):
            sent = monotonic()
            reports_problem = not reports_no_problems(self._api)
            self.readings.append(StatusReading(sent, monotonic(), reports_problem))


def dead_answers(
    periods: Iterable[Period],
    answers: Iterable[Answer],
    readings: Sequence[StatusReading],
    documented: float,
    lost: LostTime,
) -> list[DeadAnswer]:
    """The readings to which the rule applies: the answers just before and after had a server that was dead for more
    than `documented` seconds, not counting `lost` time."""
    ordered = sorted(answers, key=lambda answer: answer.sent)
    applicable = []
    for outage in (period for period in periods if not period.up):
        server = outage.server
        relevant = [
            answer
            for answer in ordered
            if outage.begins <= answer.sent <= answer.received <= outage.ends
            and server in answer.present | answer.absent
        ]
        sent = [answer.sent for answer in relevant]
        for reading in readings:
            before = bisect_left(sent, reading.sent) - 1
            after = bisect_right(sent, reading.received)
            if before < 0 or after == len(relevant):
                continue
            dead_for = sent[before] - outage.begins
            is_overdue = dead_for - lost.between(outage.begins, sent[before]) > documented
            if is_overdue and all(server in answer.present for answer in relevant[before : after + 1]):
                applicable.append(DeadAnswer(server, dead_for, reading))
    return applicable


def silent_failures(applicable: Iterable[DeadAnswer]) -> list[DeadAnswer]:
    """Where the rule is broken: for each server the first reading without a problem."""
    first: dict[str, DeadAnswer] = {}
    for dead in applicable:
        if not dead.reading.reports_problem:
            first.setdefault(dead.server, dead)
    return [*first.values()]
