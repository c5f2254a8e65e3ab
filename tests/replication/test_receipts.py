"""A node relays an agent's reports only if the other node has not got them itself."""

import asyncio
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.health.observation import Report, Task
from trunkline.health.receipt import Receipt
from trunkline.health.steadiness import Steadiness
from trunkline.reasons.reason import text
from trunkline.replication import report_queue
from trunkline.replication.remote_node import RELAYED, REPORTS
from trunkline.replication.report_queue import RECEIPT_WAIT, RECEIPTS_END, ReportQueue
from trunkline.results.checks import TaskState

CONFIG = Config().changed([given.monitor("web"), given.address("a", monitors=["web"])], [], 1)
RESTART = "ns2 asks for everything again"


def up(sequence, state=TaskState.OK):
    return Report(Task("a", "web", 80), "far", state, text(""), 1, 1, sequence=sequence)


def got(first, last, node="ns2"):
    return node, Receipt("far", first, last)


CASES = {
    "a node that gives no receipts": ([up(5)], [5]),
    "an up waits": ([got(1, 4), up(5)], []),
    "a down does not wait": ([got(1, 4), up(5), up(6, TaskState.ALERT)], [6]),
    "nor does a first failed check": ([got(1, 4), replace(up(5), steadiness=Steadiness(results=0b101))], [5]),
    "the receipt comes": ([got(1, 4), up(5), got(5, 5), RECEIPT_WAIT], []),
    "the receipt came first": ([got(1, 5), got(6, 9), up(5), RECEIPT_WAIT], []),
    "no receipt comes": ([got(1, 4), up(5), RECEIPT_WAIT, 0.0], [5]),
    "messages take seconds": ([got(1, 4), 4.0, up(5), 4.0, got(5, 5)], []),
    "a newer report does not renew the wait": ([got(1, 4), up(5), RECEIPT_WAIT / 2, up(6), RECEIPT_WAIT / 2], [6]),
    "receipts have ended": ([got(1, 4), RECEIPTS_END, 0.0, up(5)], [5]),
    "a message went elsewhere": ([got(1, 4), up(5), got(6, 9), RECEIPT_WAIT], [5]),
    "nothing waits after a gap": ([got(1, 4), got(6, 9), up(10)], [10]),
    "the receipt of a third node": ([got(1, 9, "ns3"), up(5)], [5]),
    "a restart voids receipts": ([got(1, 9), up(5), RESTART], [5]),
}


@pytest.mark.parametrize(("events", "expected"), CASES.values(), ids=CASES)
def test_which_reports_are_relayed(events, expected, monkeypatch):
    async def relayed():
        now = 0.0
        monkeypatch.setattr(report_queue, "time", SimpleNamespace(time=time.time, monotonic=lambda: now))
        queue = ReportQueue("ns2")
        sequences = []
        for event in events:
            match event:
                case Report():
                    queue.put([event])
                case (sender, receipt):
                    queue.put([receipt], sender)
                case float():
                    now += event
                case _:
                    queue.put_again([up(5)])
            sequences += [report.sequence for message in queue.take(CONFIG) for report in message.reports]
        return sequences

    assert asyncio.run(relayed()) == expected


def test_a_node_sends_only_its_own_receipts_and_each_once():
    queue = ReportQueue("ns2")
    queue.put([Receipt("far", 1, 4), Receipt("far", 5, 6)])
    queue.put([Receipt("far", 7, 9)], "ns3")
    (message,) = RELAYED.validate_json(REPORTS.dump_json(queue.take(CONFIG)))
    assert (message.place, message.received) == ("far", (1, 6))
    assert queue.take(CONFIG) == ()
