"""The reports of a location that are sent to other nodes."""

from __future__ import annotations

import time
from dataclasses import replace

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.node_documents import Ranking
from trunkline.documents.settings import Settings
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.replication.report_queue import ReportQueue
from trunkline.results.checks import TaskState

CONFIG = Config().changed([given.monitor("web", interval=1, timeout=1), given.address("a", monitors=["web"])], [], 1)


def test_earlier_reports_that_a_restarted_node_counts_anew_do_not_spread() -> None:
    now = time.time()
    fresh = Report(Task("a", "web", 80), "there", TaskState.OK, text(""), now, now + 4, checked=now)
    queue = ReportQueue()
    queue.put([fresh, replace(fresh, place="gone", checked=now - 10)])
    assert [report.place for report in queue.take(CONFIG)] == ["there"]


@pytest.mark.parametrize("by_line", [Settings(by_line=True), Ranking(name="pool/P", orders=())])
def test_a_new_node_gets_the_expired_reports_that_may_still_decide_for_a_line(by_line: Document) -> None:
    now = time.time()
    down = Report(Task("a", "web", 80), "silent", TaskState.ALERT, text(""), now, now - 96, checked=now - 100)
    queue = ReportQueue()
    queue.put([down, replace(down, place="long gone", checked=now - 4000)])
    (sent,) = queue.take(CONFIG.changed([by_line], [], 2))
    assert (sent.place, sent.reports[0].lasts, round(sent.reports[0].checked)) == ("silent", 0, 100)
