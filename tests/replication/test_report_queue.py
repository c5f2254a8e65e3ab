"""The reports of a location that are sent to other nodes."""

from __future__ import annotations

import time
from dataclasses import replace

from tests.support import given
from trunkline.documents.config import Config
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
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
