"""A 4xx in place of a 2xx is a failure of the server, although its monitor accepts it. Only a good response ends it."""

import json
from pathlib import Path

import pytest

from tests.node.checks.page_loops import CheckReading
from tests.support import given
from trunkline.documents.monitors.requests import HttpReply
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.node.loops.loop import Now
from trunkline.node.pages.record import PageRecord
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

FAILS = "the web site fails on a with HTTP 404"
DOUBT = "may go unnoticed"


class Sites:
    """One monitor checks the servers `a` and `b` of a name, and `api` of another."""

    def __init__(self, file=None):
        self.now = 1000.0
        self.configure()
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "here"), self.now)
        record = PageRecord("here", lambda: self.published, file or Path("absent"), lambda: bool(file))
        self.loop = CheckReading(self.health, record)

    def configure(self, *more, **fields):
        self.monitor = given.monitor(protocol="http", **fields)
        names = "a", "b", "api"
        pools = [given.pool(name, [name]) for name in names]
        domains = given.domain(pools=["a", "b"]), given.domain("api.example.com", ["api"])
        self.config = given.config(
            given.zone(), self.monitor, given.addresses(*names, monitors=["web"]), pools, domains, more
        )
        self.published = given.state(self.config)

    async def problem(self, **statuses):
        self.now += 10
        for name, status in statuses.items():
            result = self.monitor.judge(HttpReply(status, 0.003))
            state = TaskState.OK if result.ok else TaskState.ALERT
            report = Report(Task(name, "web", 80), "here", state, result.reason, 0, self.now + 100, checked=self.now)
            self.health.add_reports([report], self.now)
        outcome = await self.loop.step(Now(self.now, self.now))
        return "".join(str(finding.reason) for finding in outcome.findings)


@pytest.mark.parametrize(
    ("statuses", "wanted", "unwanted"),
    [
        ({"a": 404, "b": 200}, FAILS, "status_codes"),
        ({"a": 404, "b": 200, "api": 401}, "(repair the web site)", DOUBT),
        ({"a": 403, "b": 200}, "a firewall responds, and the check no longer reaches", "get no page"),
        ({"a": 404, "b": 404}, DOUBT, "repair"),
        ({"a": 200, "api": 404}, DOUBT, "repair"),
        ({"a": 401, "b": 401}, "(give the monitor credentials", "if that is expected"),
        ({"a": 403, "b": 403}, "it may check only the proxy", "if that is expected"),
    ],
)
async def test_the_advice_depends_on_the_other_servers_of_the_name(statuses, wanted, unwanted):
    problem = await Sites().problem(**statuses)
    assert wanted in problem
    assert unwanted not in problem


async def test_a_failure_outlasts_its_spread_a_drain_and_a_restart(tmp_path):
    sites = Sites(tmp_path / "faults")
    assert FAILS in await sites.problem(a=404, b=200)
    assert "fails on a, b" in await sites.problem(b=404)
    sites = Sites(tmp_path / "faults")
    assert "fails on a, b" in await sites.problem()
    assert "fails on a, b" in await sites.problem(a=404, b=404)
    sites.configure(given.override("a", "drain"), interval=30)
    assert f"when last seen up: {FAILS}" in await sites.problem(a=502, b=200)
    assert await sites.problem(a=200) == ""
    assert await Sites(tmp_path / "faults").problem() == ""


async def test_the_advised_threshold_ends_the_problem_only_when_the_server_is_out():
    sites = Sites()
    await sites.problem(a=404, b=200)
    sites.configure(status_threshold=400)
    assert FAILS in await sites.problem()
    assert await sites.problem(a=404) == ""


@pytest.mark.parametrize(
    ("more", "fields"),
    [([], {"status_codes": [200, 404]}), ([given.address("a", monitors=["web"], enabled=False)], {})],
)
async def test_an_operator_can_accept_the_status_or_disable_the_server(more, fields):
    sites = Sites()
    await sites.problem(a=404, b=200)
    sites.configure(*more, **fields)
    assert await sites.problem() == ""


async def test_a_mistyped_path_is_not_compared_with_the_former_one():
    sites = Sites()
    await sites.problem(a=200, b=200)
    sites.configure(path="/helth")
    await sites.problem()
    assert DOUBT in await sites.problem(a=404)


async def test_a_failure_is_resumed_from_the_older_file(tmp_path):
    row = {"task": ["a", "web", 80, ""], "status": 404, "locations": [], "is_failure": True}
    (tmp_path / "unexpected-statuses.json").write_text(json.dumps([row]))
    for _ in range(2):
        assert FAILS in await Sites(tmp_path / "faults").problem(a=404)
    assert await Sites(tmp_path / "faults").problem(a=200) == ""
    assert await Sites(tmp_path / "faults").problem() == ""


@pytest.mark.parametrize("file", ["faults", "unexpected-statuses.json"])
@pytest.mark.parametrize("content", ["", "7", '[{"task": []}]'])
async def test_a_damaged_file_is_ignored(tmp_path, content, file):
    (tmp_path / file).write_text(content)
    assert FAILS in await Sites(tmp_path / "faults").problem(a=404, b=200)
