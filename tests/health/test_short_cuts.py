"""The short cuts on the way of a report give the same results as the long way."""

from dataclasses import replace
from itertools import product
from random import Random
from types import SimpleNamespace

import pytest

from tests.support.given import monitor
from trunkline.checks.agent_protocol import CheckReport, Reports
from trunkline.checks.sent_reasons import MAX_REASON_LENGTH, received_reason, sent_reason
from trunkline.control import agents
from trunkline.health import health_state
from trunkline.health.all_well import verdict_if_all_well
from trunkline.health.counting import Deadlines
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.report_order import is_new_report
from trunkline.health.steadiness import CALM_CHECKS, KEPT_RESULTS, UNMEASURED, Grade, Steadiness
from trunkline.health.voting import Voting
from trunkline.reasons.reason import Reason, read_reason, several, text
from trunkline.results.checks import TaskState

TASK = Task("left", "web", 80)
NOW = 100.0
DEADLINES = Deadlines.of(monitor("web", interval=5, timeout=2))
REFUSED = Reason("refused")
LINES = (("mobile", frozenset("a")), ("telecom", frozenset("b")))

VARIATIONS = [
    {},
    {"state": TaskState.ALERT},
    {"state": TaskState.NO_DATA},
    {"unable": True},
    {"expires": NOW},
    {"checked": NOW - 30, "expires": NOW - 13},
    {"checked": NOW - 30},
    {"checked": 0.0},
    {"place": "A former location"},
    {"reason": Reason("recovering", good=1, count=2)},
    {"steadiness": UNMEASURED.after_failure(REFUSED, NOW)},
    {"steadiness": Steadiness(calm_since=NOW - 9)},
    *({"steadiness": Steadiness(grade=grade)} for grade in Grade),
]


def passed(location, **fields):
    return replace(Report(TASK, location, TaskState.OK, text(location), 1, NOW + 17, checked=NOW), **fields)


def judged(reports, voting):
    health = HealthState()
    health.expect({TASK: ExpectedTask(voting)}, NOW)
    health.restore(reports, NOW)
    return health.verdicts, health.reports, health.review_at


@pytest.mark.slow_cases
@pytest.mark.parametrize("lines", [(), LINES])
@pytest.mark.parametrize("avoids_unsteady", [False, True])
def test_the_verdict_without_a_vote_is_that_of_the_vote(monkeypatch, lines, avoids_unsteady):
    voting = Voting(frozenset("ab"), DEADLINES, lines=lines, avoids_unsteady=avoids_unsteady)
    cases = [[passed("b", **first), passed("a", **second)] for first, second in product(VARIATIONS, repeat=2)]
    assert verdict_if_all_well({"a": passed("a"), "b": passed("b")}, voting.places, NOW)
    with_short_cut = [judged(reports, voting) for reports in cases]
    monkeypatch.setattr(health_state, "verdict_if_all_well", lambda *arguments: None)
    assert with_short_cut == [judged(reports, voting) for reports in cases]


def test_the_reports_shown_as_counted_are_the_voters_that_have_not_expired():
    voting = Voting(frozenset("ab"), DEADLINES)
    health = HealthState()
    health.expect({TASK: ExpectedTask(voting)}, NOW)
    for first, second in product(VARIATIONS, repeat=2):
        reports = [passed("a", **first), passed("b", **second)]
        health.reports[TASK] = {report.place: report for report in reports}
        voters = [voter for voter in voting.counting(reports, NOW) if voter.place in voting.places]
        counted = [report for report, counts in health.reports_on(TASK, NOW) if counts]
        assert counted == [voter for voter in voters if DEADLINES.valid_until(voter) > NOW]


def test_a_relayed_report_is_skipped_unread_only_if_it_is_not_new():
    health = HealthState()
    node = SimpleNamespace(monitoring=SimpleNamespace(health=health))
    skipped = set()
    for known_number, number in product([0, 5, 6, 2**40], repeat=2):
        known = passed("a", sequence=known_number, checked=NOW - 5)
        health.reports[TASK] = {"a": known}
        entry = CheckReport.of(passed("a", sequence=number), "192.0.2.1", NOW)
        assert agents._unknown(node, Reports(place="b", reports=[entry]))
        if not agents._unknown(node, Reports(place="a", reports=[entry])):
            assert not is_new_report(entry.report("a", NOW, 17), known)
            skipped.add((known_number, number))
    assert skipped == {(5, 5), (6, 5), (6, 6), (2**40, 2**40)}


def test_cached_reasons_are_those_that_are_converted_anew():
    passes = [Reason("http_ok", status=200, milliseconds=milliseconds) for milliseconds in (0.1, 12)]
    reasons = [*passes, several([*passes, REFUSED]), text("北京")]
    malformed = [None, {}, {"code": "new"}, {"code": "text", "text": "\ud800"}, {"code": "no_answer", "seconds": 1e999}]
    for reason in reasons * 2:
        assert sent_reason(reason) == (reason.as_json(), str(reason))
    for data, sentence in product([*map(Reason.as_json, reasons), *malformed], ["first", "second", "first"]):
        assert received_reason(data, sentence) == read_reason(data, sentence)
    assert received_reason(text("x" * MAX_REASON_LENGTH).as_json(), "short") == text("short")


def test_steadiness_agrees_with_a_list_of_the_results():
    chance = Random(1)
    steadiness = UNMEASURED
    failures = []
    for at in range(1, 2000):
        assert steadiness.last_failed == any(failures[-1:])
        assert steadiness.has_failed_lately == any(failures[-CALM_CHECKS:])
        assert steadiness.failed == sum(failures[-KEPT_RESULTS:])
        failures.append(chance.random() < 0.03)
        steadiness = steadiness.after_failure(REFUSED, at) if failures[-1] else steadiness.after_pass(at)
