"""The reports of a location that are sent to other nodes."""

import json
import time
from dataclasses import replace

import pytest

from tests.support import given
from tests.support.checked_reasons import unchecked_reason
from trunkline.checks.agent_protocol import MAX_SECONDS, Reports
from trunkline.documents.config import Config
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.replication.remote_node import RELAYED, REPORTS
from trunkline.replication.report_queue import ReportQueue
from trunkline.results.checks import TaskState

CONFIG = Config().changed([given.monitor("web", interval=1, timeout=1), given.address("a", monitors=["web"])], [], 1)


def test_earlier_reports_that_a_restarted_node_counts_anew_are_sent_as_expired() -> None:
    now = time.time()
    fresh = Report(Task("a", "web", 80), "there", TaskState.OK, text(""), now, now + 4, checked=now)
    queue = ReportQueue()
    queue.put([fresh, replace(fresh, place="gone", checked=now - 10)])
    assert {message.place: message.reports[0].lasts > 0 for message in queue.take(CONFIG)} == {
        "there": True,
        "gone": False,
    }


def test_a_new_node_gets_expired_reports_with_their_age() -> None:
    now = time.time()
    down = Report(Task("a", "web", 80), "silent", TaskState.ALERT, text(""), now, now - 96, checked=now - 100)
    queue = ReportQueue()
    queue.put([down])
    (sent,) = queue.take(CONFIG)
    assert (sent.place, sent.reports[0].lasts, round(sent.reports[0].checked)) == ("silent", 0, 100)


REPORT = {"address": "a", "endpoint": "192.0.2.1", "monitor": "web", "port": 80, "state": "alert", "ago": 1, "lasts": 4}
LOOKUP = {"name": "cdn.example.net", "type": "A", "attempted": 1}
OLDEST = {"first_failed": MAX_SECONDS, "calm": MAX_SECONDS}
MALFORMED = {"code": "stale_verdict", "cause": {"code": "not_checked"}, "at": "yesterday"}
NO_UNICODE = {"code": "text", "text": "\ud800"}


@pytest.mark.parametrize(
    ("report", "lookup"),
    [
        ({"reason": MALFORMED}, {"failure": MALFORMED}),
        ({"reason": NO_UNICODE}, {"failure": NO_UNICODE}),
        ({"strikes": {"count": 1, "grade": "unsteady", "first_failed": 1, "cause": NO_UNICODE}}, {}),
        ({"strikes": {"count": 1, "grade": "unsteady", **OLDEST}}, {}),
        ({"ago": MAX_SECONDS, "checked": MAX_SECONDS}, {"attempted": MAX_SECONDS, "resolved": MAX_SECONDS}),
    ],
)
def test_what_one_node_accepts_the_next_accepts_too(report: dict[str, object], lookup: dict[str, object]) -> None:
    message = Reports.model_validate({"place": "far", "reports": [REPORT | report], "lookups": [LOOKUP | lookup]})
    arrival = time.time() - 1
    queue = ReportQueue()
    queue.put([message.reports[0].report("far", arrival, 4), message.lookups[0].lookup("far", arrival)])
    (relayed,) = REPORTS.validate_json(REPORTS.dump_json(queue.take(CONFIG)))
    assert (len(relayed.reports), len(relayed.lookups)) == (1, 1)


def test_a_report_that_cannot_be_sent_does_not_block_the_others() -> None:
    now = time.time()
    good = Report(Task("a", "web", 80), "there", TaskState.ALERT, text(""), now, now + 4, checked=now)
    queue = ReportQueue()
    queue.put([replace(good, place="far", reason=unchecked_reason("no_answer")), good])
    assert [message.place for message in queue.take(CONFIG) if message.reports] == ["there"]
    assert queue.take(CONFIG) == ()


def test_an_invalid_entry_of_a_relayed_message_does_not_block_the_others() -> None:
    reports = [REPORT | {"ago": 2 * MAX_SECONDS}, REPORT]
    lookups = [LOOKUP | {"attempted": 2 * MAX_SECONDS}, LOOKUP]
    (relayed,) = RELAYED.validate_json(json.dumps([{"place": "far", "reports": reports, "lookups": lookups}]))
    assert [report.ago for report in relayed.reports] == [1]
    assert [lookup.attempted for lookup in relayed.lookups] == [1]
