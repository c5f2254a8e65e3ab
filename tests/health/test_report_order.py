"""Which reports and lookups are news, although their times drift on the way."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.documents.host import Host
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.lookup import Lookup
from trunkline.health.observation import Report, Task
from trunkline.health.report_order import is_new_lookup, is_new_report
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

TASK = Task("a", "web", 80)
PLAIN = Report(TASK, "there", TaskState.OK, text(""), since=50.0, expires=117.0, checked=100.0, latency=0.01)
NUMBERED = replace(PLAIN, sequence=7)
UNABLE = replace(PLAIN, unable=True)
OTHER_PROCESS = 2**40

LOOKUP = Lookup(Host("cdn.example.net", "A"), "there", ips=("192.0.2.1",), attempted=100.0)


def delayed(report: Report, seconds: float) -> Report:
    return replace(
        report, since=report.since + seconds, expires=report.expires + seconds, checked=report.checked + seconds
    )


@pytest.mark.parametrize(
    ("report", "known", "expected"),
    [
        pytest.param(PLAIN, None, True, id="the first"),
        pytest.param(delayed(NUMBERED, 60), NUMBERED, False, id="the same, on a slow path"),
        pytest.param(replace(delayed(NUMBERED, 60), sequence=6), NUMBERED, False, id="an earlier one, on a slow path"),
        pytest.param(replace(NUMBERED, sequence=8), delayed(NUMBERED, 3), True, id="a later one, on a quick path"),
        pytest.param(
            replace(NUMBERED, checked=101.0), replace(PLAIN, sequence=OTHER_PROCESS), True, id="after a restart"
        ),
        pytest.param(delayed(PLAIN, 3), PLAIN, False, id="no number: the same, on a slow path"),
        pytest.param(delayed(PLAIN, 0.01), NUMBERED, False, id="no number: the same as a numbered one"),
        pytest.param(replace(PLAIN, checked=100.2), PLAIN, True, id="no number: the next check"),
        pytest.param(replace(PLAIN, checked=99.0), PLAIN, False, id="no number: an earlier check"),
        pytest.param(replace(UNABLE, expires=117.1), PLAIN, True, id="no number: it cannot check"),
        pytest.param(replace(UNABLE, expires=122.0), UNABLE, True, id="no number: it still cannot check"),
        pytest.param(delayed(UNABLE, 0.1), UNABLE, False, id="no number: the same, that it cannot check"),
    ],
)
def test_only_a_later_report_is_new(report: Report, known: Report | None, expected: bool) -> None:
    assert is_new_report(report, known) is expected


@pytest.mark.parametrize(
    ("lookup", "known", "expected"),
    [
        (LOOKUP, None, True),
        (replace(LOOKUP, sequence=7, attempted=160.0), replace(LOOKUP, sequence=7), False),
        (replace(LOOKUP, sequence=8, attempted=99.0), replace(LOOKUP, sequence=7), True),
        (replace(LOOKUP, attempted=103.0), LOOKUP, False),
        (replace(LOOKUP, attempted=103.0, ips=("192.0.2.2",)), LOOKUP, True),
        (replace(LOOKUP, attempted=110.0), LOOKUP, True),
    ],
)
def test_only_a_later_lookup_is_new(lookup: Lookup, known: Lookup | None, expected: bool) -> None:
    assert is_new_lookup(lookup, known) is expected


def test_success_that_was_stuck_on_the_network_does_not_undo_a_later_failure() -> None:
    health = HealthState()
    health.expect({TASK: ExpectedTask(given.voting("there"))}, 100.0)
    health.add_reports([replace(delayed(NUMBERED, 5), state=TaskState.ALERT, sequence=8)], 105.0)
    health.add_reports([delayed(NUMBERED, 8)], 108.0)
    assert health.verdicts[TASK].state is TaskState.ALERT
