"""The judge of "no problems" finds a node that hides a dead server in its answers, and nothing else."""

from math import inf

import pytest

from tests.faults.cluster.silent_failures import StatusReading, dead_answers, silent_failures
from tests.faults.testbed.judge import Answer, Interruption, LostTime, Period

DIES = 10
DOCUMENTED = 4
SERVER = frozenset({"a"})
NOBODY = frozenset[str]()


def judged(
    *, answered_until: float = inf, reported_from: float = inf, recovers: float = inf, lost: float = 0
) -> list[str]:
    """A server dies. There is an answer each second, and a reading of the status between two answers."""
    periods = [Period("a", True, 0, DIES), Period("a", False, DIES, recovers), Period("a", True, recovers)]
    answers = [
        Answer(second, second + 0.1, *((SERVER, NOBODY) if second <= answered_until else (NOBODY, SERVER)))
        for second in range(30)
    ]
    readings = [StatusReading(second + 0.4, second + 0.5, second >= reported_from) for second in range(30)]
    lost_time = LostTime([Interruption(DIES, DIES + lost, lost)])
    return [str(dead) for dead in silent_failures(dead_answers(periods, answers, readings, DOCUMENTED, lost_time))]


@pytest.mark.parametrize(
    ("run", "dead_for"),
    [
        ({}, 5),
        ({"answered_until": 16}, 5),
        ({"reported_from": 16}, 5),
        ({"lost": 6}, 11),
    ],
    ids=["answered for ever", "removed late", "reported late", "also after time without a processor"],
)
def test_no_problems_while_a_dead_server_is_answered_breaks_the_rule(run: dict[str, float], dead_for: int) -> None:
    assert judged(**run) == [f'says "no problems" while it answers with a, dead for {dead_for}.0 s']


@pytest.mark.parametrize(
    "run",
    [
        {"answered_until": 14},
        {"answered_until": 15},
        {"reported_from": 15},
        {"recovers": 14},
        {"answered_until": 20, "lost": 6},
    ],
    ids=["removed in time", "removed during the reading", "reported", "back in time", "the node had no processor"],
)
def test_the_rule_is_kept(run: dict[str, float]) -> None:
    assert judged(**run) == []
