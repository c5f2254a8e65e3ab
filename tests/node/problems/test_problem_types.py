"""Each type of node problem has one severity: in the list, the alert, the metrics, the alert rules and the manual."""

import asyncio
import re
import shutil
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
import yaml

from tests.support import given
from tests.support.in_process_node import UP, NodeHarness, healthy, web
from tests.support.sites import KEY, Sites, carrier_domain, sites
from tests.support.waiting import wait_until
from trunkline.alerts.alert import Alert
from trunkline.alerts.impacts import Situation
from trunkline.api.errors import AccessLog
from trunkline.api.metrics import Metrics
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.settings import Settings
from trunkline.health.demand import Demand
from trunkline.node.alerting.reporter import Reporter
from trunkline.node.loops.loop import Now
from trunkline.node.loops.spill_over import SpillWatch
from trunkline.node.node import Node
from trunkline.node.problems import Finding, NodeProblem, Problems
from trunkline.reasons.reason import Reason, text
from trunkline.replication.members import Members
from trunkline.results import problem_types
from trunkline.results.problem_kinds import KINDS
from trunkline.results.problem_types import TYPES, ProblemType
from trunkline.results.problems import ListedProblem

pytestmark = pytest.mark.anyio

ROOT = Path(__file__).parents[3]
OPS = ContactGroup(name="ops", channels=(Channel(title="chat", url="json://127.0.0.1"),))
WITH_CONTACT = given.config(OPS, Settings(alert_groups=("ops",)))
REASONS = {
    problem_types.DISABLED_NAMES: Reason("disabled_names", name="www.example.com"),
    problem_types.CERTIFICATE_EXPIRES: Reason("certificate_ends", path="cert.pem", at=0.0),
    **dict.fromkeys(problem_types.STANDBY_TYPES, Reason("on_standby", name="db.example.com", member="db-b")),
}
"""The reasons whose content is read. Any text serves for the other types."""


@dataclass
class Shown:
    """How a node shows its only problem."""

    row: ListedProblem
    metrics: str
    alert: Alert | None
    """None for planned work."""


class Inbox(asyncio.Queue[Alert]):
    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        self.put_nowait(alert)


async def shown_by(node: Node) -> Shown:
    (problem,) = node.problems.present
    (row,) = node.problem_lister.list(node.problem_sources).problems
    metrics = Metrics(node, Members(node), AccessLog()).text().decode()
    if row.severity == "planned":
        assert not problem.type.has_alert
        return Shown(row, metrics, None)
    inbox = Inbox()
    reporter = Reporter(inbox, lambda: WITH_CONTACT, node.problems, node="ns1")
    reporter.node_problem(replace(problem, type=replace(problem.type, alert_delay=0.0, has_alert=True)), True)
    await wait_until(inbox.qsize)
    return Shown(row, metrics, inbox.get_nowait())


async def overloaded(folder: Path) -> Shown:
    harness = NodeHarness(folder)
    harness.prober.set_result("192.0.2.1", replace(UP, load="1.5"))
    await harness.put(web(protocol="http", load_header="X-Load"), given.address("a", "192.0.2.1", monitors=["web"]))
    async with harness.running():
        await harness.first_checks()
        node = harness.node
        now = Now(time.time(), time.monotonic())
        await node.watches.stated_loads.step(now)
        await node.watches.stated_loads.step(now._replace(monotonic=now.monotonic + 3600))  # the load has lasted
        outcome = await node.watches.overload.step(now)
        node.problems.replace(node.watches.overload.name, outcome.findings)
        return await shown_by(node)


async def spilling(folder: Path) -> Shown:
    harness = NodeHarness(folder)
    for number in (1, 2, 3):
        harness.prober.set_result(f"192.0.2.{number}", UP)
    await harness.put(*sites({"mobile": 100, "telecom": 100, "unicom": 100}, port=80), carrier_domain(ttl=3600))
    async with harness.running():
        await harness.first_checks()
        node = harness.node
        rates = Sites(node.published.compiled.config, node.published.compiler).rates({KEY: {"mobile": 150}})
        demand = Demand(rates)
        node.traffic.agreement.decide(demand)
        await wait_until(lambda: node.published.compiled.demand is demand)
        outcome = await SpillWatch(lambda: node.published).step(Now(time.time(), time.monotonic()))
        node.problems.replace(SpillWatch.name, outcome.findings)
        return await shown_by(node)


@pytest.fixture
async def shown(
    tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> Mapping[ProblemType, Shown]:
    """Raises every type. Overload and spill-over are caused, because their rows are made from the loads."""
    monkeypatch.setattr("trunkline.alerts.grouping.CONSEQUENCE_WAIT", 0.0)
    by_type = {
        problem_types.OVERLOAD: await overloaded(tmp_path_factory.mktemp("overloaded")),
        problem_types.SPILLING: await spilling(tmp_path_factory.mktemp("spilling")),
    }
    async with healthy(NodeHarness(tmp_path_factory.mktemp("healthy"))) as harness:
        for problem_type in TYPES:
            if problem_type not in by_type:
                zone = "example.com" if problem_type.code.startswith("delegation") else ""
                reason = REASONS.get(problem_type, text("it is broken"))
                harness.node.problems.replace("test", [Finding(problem_type, reason, zone=zone)])
                by_type[problem_type] = await shown_by(harness.node)
    return by_type


@dataclass(frozen=True)
class Manual:
    """The tables of the page about problems, with severities in English."""

    severities: Mapping[str, str]
    """By kind, in the table's order."""
    types: Sequence[tuple[str, str, str]]
    """The code, severity and kind of each node problem."""

    @classmethod
    def of(cls, page: str, words: Mapping[str, str]) -> Manual:
        _, of_kinds, of_types, *_ = (ROOT / "docs" / page).read_text().split("\n## ")
        kinds = re.findall(r"^\| `(\w+)` \| (\w+) \|", of_kinds, re.MULTILINE)
        types = re.findall(r"^\| `(\w+)` \| (\w+) \| `(\w+)` \|", of_types, re.MULTILINE)
        return cls(
            {kind: words.get(severity, severity) for kind, severity in kinds},
            [(code, words.get(severity, severity), kind) for code, severity, kind in types],
        )


ENGLISH_MANUAL = Manual.of("reference/problems.md", {})
CHINESE_MANUAL = Manual.of("zh-CN/reference/problems.md", {"严重": "critical", "警告": "warning", "计划内": "planned"})
MANUALS = (
    pytest.param(ENGLISH_MANUAL, id="English"),
    pytest.param(CHINESE_MANUAL, id="Chinese", marks=pytest.mark.translation),
)


@pytest.mark.parametrize("manual", MANUALS)
def test_the_manual_has_all_kinds_in_their_order(manual: Manual) -> None:
    assert list(manual.severities.items()) == [(kind.name, kind.severity) for kind in KINDS]


@pytest.mark.parametrize("manual", MANUALS)
def test_the_manual_has_all_node_problems(manual: Manual) -> None:
    assert sorted(manual.types) == sorted({(one.code, one.kind.severity, one.kind.name) for one in TYPES})


async def test_every_type_has_the_severity_of_the_manual_everywhere(shown: Mapping[ProblemType, Shown]) -> None:
    for problem_type in TYPES:
        views = shown[problem_type]
        kind = problem_type.kind.name
        expected = (kind, ENGLISH_MANUAL.severities[kind])
        counted = re.findall(r'trunkline_problems{kind="(\w+)",severity="(\w+)"} 1', views.metrics)
        described = re.findall(r'trunkline_problem_info{code=".+",kind="(\w+)",severity="(\w+)"', views.metrics)
        assert (views.row.kind, views.row.severity) == expected, problem_type
        assert (kind, views.alert.severity if views.alert else "planned") == expected, problem_type
        assert counted == [expected], problem_type
        assert described == ([expected] if views.alert else []), problem_type


def rule_test(problem_type: ProblemType, views: Shown) -> dict[str, object]:
    """A case for promtool, in which one alert must fire, or none for planned work.

    Two nodes have the problem if it is shared.
    """
    samples = re.findall(r"^(trunkline_\w+)(?:{(.*)})? (.+)$", views.metrics, re.MULTILINE)
    series = [
        {"series": f'{name}{{job="trunkline",instance="{node}",{labels}}}', "values": f"{value}x10"}
        for node in (("ns1", "ns2") if problem_type.shared else ("ns1",))
        for name, labels, value in samples
    ]
    series.append({"series": 'trunkline_ready{job="trunkline",instance="ns3"}', "values": "1x10"})
    one_alert = {"labels": f'{{severity="{views.row.severity}"}}', "value": 1}
    check = {
        "eval_time": "10m",
        "expr": 'count by (severity) (ALERTS{alertstate="firing"})',
        "exp_samples": [one_alert] if views.alert else [],
    }
    return {"name": problem_type.code, "interval": "1m", "input_series": series, "promql_expr_test": [check]}


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool: `make tools` installs it")
async def test_every_type_causes_one_alert_of_prometheus_with_its_severity(
    shown: Mapping[ProblemType, Shown], tmp_path: Path
) -> None:
    rules = ROOT / "packaging" / "monitoring" / "alerts.yml"
    cases = [rule_test(problem_type, shown[problem_type]) for problem_type in TYPES]
    path = tmp_path / "types.test.yml"
    path.write_text(yaml.safe_dump({"rule_files": [str(rules)], "tests": cases}))
    command = ["promtool", "test", "rules", str(path)]
    done = await asyncio.to_thread(subprocess.run, command, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_an_expiring_certificate_that_becomes_unreadable_causes_a_critical_alert() -> None:
    alerted: list[NodeProblem] = []
    problems = Problems(lambda problem, exists: alerted.append(problem))
    problems.report(problem_types.CERTIFICATE_EXPIRES, text("expires"))
    problems.report(problem_types.CERTIFICATE_UNREADABLE, text("unreadable"))
    assert [problem.type.kind.severity for problem in alerted] == ["warning", "critical"]
    assert [problem.code for problem in problems.present] == ["certificate"]


@pytest.mark.parametrize(("down", "first"), [([], "checks_often_fail"), (["server-unicom"], "cannot_check")])
async def test_no_alert_says_that_users_stay_on_a_server_that_has_died(down: list[str], first: str) -> None:
    state = given.state(given.tutorial_config(), down)
    inbox = Inbox()
    reporter = Reporter(inbox, lambda: WITH_CONTACT, problem_delay=0, situation=Situation(state.config, state.current))
    for problem_type in (problem_types.CHECKS_OFTEN_FAIL, replace(problem_types.CANNOT_CHECK, alert_delay=0.0)):
        problem = NodeProblem(type=problem_type, reason=text("x"), since=0.0, objects={"address": {"server-unicom"}})
        reporter.node_problem(problem, True)
    assert (await inbox.get()).problem == first
