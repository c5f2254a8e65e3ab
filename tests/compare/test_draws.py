"""What repeated draws find, and what they must not find, with seeded random answers."""

import random
from itertools import cycle

import pytest

from trunkline.compare.draws import Draws
from trunkline.compare.other_server import OtherAnswer, Trouble
from trunkline.compare.plan import MAX_DRAWS, USUAL_LINES
from trunkline.compare.records import Record
from trunkline.compare.this_node import Expected

ALL = set(USUAL_LINES)
HALVES = {"a": 0.5, "b": 0.5}


def drawn(ours, theirs, seed=0, count=MAX_DRAWS):
    """`theirs` has the weights of answers by line; the letters of an answer are its records."""
    chance = random.Random(seed)
    asked = []

    def ask(line):
        asked.append(line)
        weights = theirs.get(line, theirs["default"])
        if not weights:
            raise Trouble("REFUSED")
        (answer,) = chance.choices([*weights], [*weights.values()])
        return OtherAnswer(frozenset(Record("A", letter) for letter in answer), 60)

    draws = Draws(Expected({Record("A", data): share for data, share in ours.items()}), USUAL_LINES, ask)
    draws.draw(count)
    return draws, len(asked)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("ours", "theirs", "kind", "lines"),
    [
        ({"a": 1}, {"default": {"a": 3, "x": 1}}, "records", ALL),
        ({"a": 0.99, "b": 0.01}, {"default": {"a": 3, "x": 1}}, "records", ALL),
        ({"a": 1}, {"default": {"a": 1}, "mobile": {"x": 1}}, "records", {"mobile"}),
        ({"a": 1, "b": 1}, {"default": {"a": 1, "b": 1}}, "records", ALL),
        ({"a": None, "b": None}, {"default": {"x": 1}}, "records", ALL),
        (HALVES, {"default": {"ab": 1}}, "shares", ALL),
        (HALVES, {"default": {"a": 3, "b": 1}}, "shares", ALL),
        (HALVES, {"default": HALVES, "telecom": {"a": 1}}, "shares", {"telecom"}),
        ({"a": 0.9, "b": 0.1}, {"default": {"a": 1}}, "shares", ALL),
    ],
)
def test_a_difference_is_found_on_its_lines_in_every_run(ours, theirs, kind, lines):
    for seed in range(10):
        findings = [*drawn(ours, theirs, seed)[0].findings()]
        assert {finding.kind for finding in findings} == {kind}
        assert {line for finding in findings for line in finding.lines} == lines


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        (HALVES, HALVES),
        ({"a": 0.99, "b": 0.01}, {"a": 999, "b": 1}),
        ({"a": 0.6, "b": 0.3, "c": 0.1}, {"a": 61, "b": 29, "c": 10}),
        ({"a": 1, "b": 0.5, "c": 0.5}, {"ab": 1, "ac": 1}),
        ({"a": None, "b": None}, {"b": 1}),
    ],
)
def test_equal_shares_are_no_difference_and_cost_few_more_queries(ours, theirs):
    runs = [drawn(ours, {"default": theirs}, seed, count=10) for seed in range(100)]
    assert [finding for draws, _ in runs for finding in draws.findings()] == []
    assert sum(queries for _, queries in runs) < 100 * 80


def test_the_lines_share_the_draws_of_a_fixed_answer():
    assert drawn({"a": 1}, {"default": {"a": 1}}, count=25)[1] == 25


def test_an_unanswered_line_is_no_difference_and_the_others_get_its_draws():
    draws, queries = drawn({"a": 1}, {"default": {"a": 1}, "mobile": {}}, count=25)
    assert ([*draws.findings()], draws.unanswered, queries) == ([], {"mobile": "REFUSED"}, 26)


@pytest.mark.parametrize(("records", "line_count"), [("ab", 2), ("ab", 4), ("abc", 3)])
def test_a_server_that_answers_with_its_records_in_turn_has_equal_shares_on_each_line(records, line_count):
    in_turn = cycle(OtherAnswer(frozenset([Record("CNAME", letter)]), 60) for letter in records)
    expected = Expected({Record("CNAME", letter): 1 / len(records) for letter in records})
    draws = Draws(expected, [*USUAL_LINES][:line_count], lambda line: next(in_turn))
    draws.draw(MAX_DRAWS)
    assert [*draws.findings()] == []
