"""The log of `compare --watch`."""

from dataclasses import replace

import pytest

from trunkline.compare.result import Comparison, Difference, Unanswered
from trunkline.compare.watch import watch
from trunkline.errors import OtherServerFailed, Unreachable

EQUAL = Comparison(1, 2, 2, True, (), (), (), "used", 50, 0.99, (), True, True, 50, {})
DIFFERENCE = Difference("www", "A", ("mobile",), "192.0.2.9", ("a", "x"), ("a",), "…", "records", 9, {"x": 0.2}, {})


def log_of(rounds, capsys):
    """The sign of each line that is not a summary. A round is a result or an error."""
    remaining = iter([*rounds, KeyboardInterrupt()])

    def compare():
        if isinstance(outcome := next(remaining), BaseException):
            raise outcome
        return outcome

    with pytest.raises(KeyboardInterrupt):
        watch(compare, "ns", 600, sleep=lambda seconds: None)
    return [line.split(" ", 2)[2] for line in capsys.readouterr().out.splitlines()]


def test_a_difference_is_logged_when_it_begins_and_ends_and_outlasts_trouble(capsys):
    by_chance = replace(DIFFERENCE, lines=("default",), their_shares={"x": 0.3})
    rounds = [
        replace(EQUAL, differences=(DIFFERENCE,)),
        replace(EQUAL, differences=(by_chance,)),
        replace(EQUAL, unanswered=(Unanswered("www", "A", ("mobile",), "REFUSED"),)),
        OtherServerFailed("ns does not answer"),
        Unreachable("the node restarts"),
        EQUAL,
    ]
    log = log_of(rounds, capsys)
    assert [line[0] for line in log if line[0] != " "] == ["+", "!", "!", "-"]
    assert sum("Confidence" in line for line in log) == 1


def test_an_error_in_the_first_round_ends_it(capsys):
    with pytest.raises(OtherServerFailed):
        log_of([OtherServerFailed("ns does not answer")], capsys)
