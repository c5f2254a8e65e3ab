"""A monitor reference with an `endpoint` checks that endpoint, while answers keep the address's own."""

import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, web
from tests.support.waiting import wait_until
from trunkline.control import object_status
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.validation.check import check
from trunkline.health.assignment import assignments_of
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.replication.report_queue import ReportQueue
from trunkline.results.checks import TaskState

INSIDE = "10.0.0.7"
OFFICE = given.address("office", "192.0.2.7", monitors=[{"monitor": "web", "endpoint": INSIDE}])


def documents() -> list[Document]:
    spare = given.address("spare", "192.0.2.8")
    pool = given.pool("both", ["office", "spare"], policy="sequence")
    return [web(), given.zone("example.com"), OFFICE, spare, pool, given.domain("www.example.com", ["both"])]


@pytest.mark.anyio
async def test_the_checked_endpoint_decides_and_the_own_one_is_answered(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*documents())
    harness.prober.set_result(INSIDE, UP)
    async with harness.running():
        await harness.first_checks()
        assert harness.query("www.example.com") == {"192.0.2.7"}
        assert [task.endpoint for task in object_status.address(harness.node, "office").tasks] == [INSIDE]
        harness.prober.set_result(INSIDE, DOWN)
        await wait_until(lambda: harness.query("www.example.com") == {"192.0.2.8"})
    assert {endpoint for endpoint, _ in harness.prober.checks} == {INSIDE}


def test_other_nodes_get_the_report_with_the_endpoint_that_they_expect() -> None:
    config = Config.of(documents())
    task = Task("office", "web", 80)
    queue = ReportQueue()
    queue.put([Report(task, "here", TaskState.OK, text("connected"), time.time(), time.time() + 60)])
    (message,) = queue.take(config)
    assert message.reports[0].endpoint == assignments_of(config, "here")[task].endpoint == INSIDE


@pytest.mark.parametrize(("version", "fields"), [("IPv4", []), ("IPv6", ["monitors.0.endpoint"])])
def test_the_ip_version_of_the_monitor_concerns_the_checked_endpoint(version: str, fields: list[str]) -> None:
    address = given.address("office", "2001:db8::7", monitors=[{"monitor": "web", "endpoint": INSIDE}])
    problems = check(Config.of([web(ip_version=version), address]), given.KNOWN_LINES)
    assert [problem.field for problem in problems] == fields
