"""A problem ends by a repair or by an operator, and its last message says which."""

import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.alerts.node_alerts import node_alert
from trunkline.documents.contact_group import Event
from trunkline.node.loops.active_members import SplitMembers
from trunkline.node.loops.loop import Now
from trunkline.node.storage.overruled_members import Overruled
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNREACHABLE

pytestmark = pytest.mark.anyio


def test_a_lost_node_that_is_removed_is_not_resolved() -> None:
    reason = Reason("nodes_unreachable", nodes=("ns2",))
    alert = node_alert(Event.NODE_RECOVERED, "ns1", "ns1", UNREACHABLE, reason, given.config(), 0.0)
    assert alert.title == "node ns2 was removed"


async def test_different_active_members_stay_a_problem_until_the_remark_changes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.pool("databases", ["left", "right"]))
        loop = SplitMembers(harness.node.storage.documents, lambda: 0.0)
        now = time.time()
        harness.node.storage.documents.overruled.noted.append(
            Overruled("pool databases", "left", "right", now - 60, now)
        )
        assert (await loop.step(Now(now, 0.0))).findings
        assert (await loop.step(Now(now + 400 * DAY, 400 * DAY))).findings
        await harness.put(given.pool("databases", ["left", "right"], remark="the data is the same"))
        assert not (await loop.step(Now(now + 400 * DAY, 400 * DAY))).findings
