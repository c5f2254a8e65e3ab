"""The tables in which the guides give examples of a rule show what the code does."""

import re
import time
from collections.abc import Collection
from pathlib import Path

import pytest

from tests.guides.pages import PAGES, ROOT
from tests.support import given
from tests.support.in_process_node import NodeHarness
from tests.support.processes import CLIENTS
from tests.support.waiting import wait_until
from trunkline.alerts.recipients import node_recipients, recipients
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import FoundLines
from trunkline.documents.reading.read import read_texts
from trunkline.documents.settings import Brake, Event, Settings
from trunkline.health.events import users_of
from trunkline.health.observation import Report, Task
from trunkline.lines.embedded import with_provinces
from trunkline.node.loops.location_lines import shared_lines
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.steering.ranking import MIN_GAIN_DURATION, Ranker, ranked_lists

SERVERS = {"127.1.1.1": "server-mobile", "127.2.2.2": "server-telecom", "127.3.3.3": "server-unicom"}
BEIJING_TELECOM = "219.141.136.10"
LOCATIONS = ("cloud-mobile", "beijing-telecom", "third")


def table(page: str, first_heading: str) -> list[list[str]]:
    """The cells of the table that begins with this heading, row by row."""
    rest = (ROOT / "docs" / f"{page}.md").read_text().partition(f"\n| {first_heading} |")[2]
    rows = rest.partition("\n\n")[0].splitlines()[2:]
    assert rows
    return [[cell.strip() for cell in row.split("|")[1:-1]] for row in rows]


def names(cell: str) -> list[str]:
    return re.findall(r"`([^`]+)`", cell)


def read(yaml: str) -> list[Document]:
    return [entry.document for entry in read_texts([("example.yaml", yaml)])]


@pytest.fixture
def harness(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> NodeHarness:
    """A node with the built-in line table, because the examples depend on the regions of real addresses."""
    monkeypatch.setattr(given, "carriers", with_provinces)
    return NodeHarness(tmp_path)


async def put_tutorial(harness: NodeHarness, *changes: Document) -> None:
    """Adds the locations of Health by line, and `third` in place of the node. The test sends all their reports."""
    tutorial = given.TUTORIAL.read_text().replace("port: 8080", f"port: 8080\n    places: [{', '.join(LOCATIONS)}]")
    agent_lines = FoundLines(name="beijing-telecom", lines=shared_lines([BEIJING_TELECOM], with_provinces()))
    await harness.put(*read(tutorial.replace("timeout: 1", "timeout: 0.1")), Location(name="third"), agent_lines)
    await harness.put(*read(PAGES["agents"].files()[0]), Settings(by_line=True))
    for change in changes:
        await harness.put(change)


async def report(harness: NodeHarness, broken: Collection[tuple[str, str]]) -> None:
    """Sends all reports, with failures on these paths from a location to a server, and waits until they count."""
    before = harness.node.published
    now = time.time()
    reports = []
    for location in LOCATIONS:
        for server in SERVERS.values():
            state = TaskState.ALERT if (location, server) in broken else TaskState.OK
            reports.append(Report(Task(server, "web", 8080), location, state, text("seen"), now, now + 600, False, now))
    harness.node.monitoring.checks.take(reports)
    await wait_until(lambda: harness.node.published is not before)


def paths_to(*servers: str) -> list[tuple[str, str]]:
    return [(location, server) for location in LOCATIONS for server in servers]


BROKEN_PATHS = (
    [("cloud-mobile", "server-mobile")],
    [("cloud-mobile", "server-unicom")],
    [("beijing-telecom", "server-unicom")],
    paths_to("server-telecom"),
    [("cloud-mobile", server) for server in SERVERS.values()],
)
"""For each row of the example of health by line."""


@pytest.mark.anyio
async def test_health_by_line(harness: NodeHarness) -> None:
    await put_tutorial(harness)
    async with harness.running():
        await harness.first_checks()
        for row, broken in zip(table("agents", "failure"), BROKEN_PATHS, strict=True):
            await report(harness, broken)
            answers = [harness.query("gtm.example.com", CLIENTS[line]) for line in ("mobile", "telecom", "unicom")]
            assert [[SERVERS[ip] for ip in answer] for answer in answers] == [names(cell) for cell in row[1:4]], row


DOWN_IN_TURN = (
    [["server-unicom"]],
    [["server-mobile"]],
    [["server-unicom"], ["server-unicom", "server-telecom"]],
    [["server-unicom"], []],
)
"""For each row of the example of the brake: the servers that are down, step by step."""


@pytest.mark.slow_cases
@pytest.mark.anyio
@pytest.mark.parametrize(("row", "steps"), list(zip(table("failover", "within a minute"), DOWN_IN_TURN, strict=True)))
async def test_the_brake(row: list[str], steps: list[list[str]], harness: NodeHarness) -> None:
    await put_tutorial(harness, Settings(brake=Brake(per_cent=30, window=3600)))
    async with harness.running():
        await harness.first_checks()
        for down in ([], *steps):
            assert not harness.node.answers.publisher.held
            await report(harness, paths_to(*down))
        held = harness.node.answers.publisher.held
        assert ("held" if held else "made") == row[2]
        if held:
            assert row[1].startswith("{changing} of {count}".format_map(held.reason.as_json()))
            await report(harness, paths_to(*([], *steps)[-2]))
            assert not harness.node.answers.publisher.held, "it ends when the checks return to their former results"


@pytest.mark.parametrize("row", table("steering", "`web-1`"))
def test_fastest(row: list[str]) -> None:
    servers = given.addresses("web-1", "web-2", monitors=["web"])
    pool = given.pool("Web", ["web-1", "web-2"], policy="fastest")
    config = given.config(given.monitor(port=80), servers, pool, given.domain(pools=["Web"]))
    times = {name: {"here": int(cell.split()[0]) / 1000} for name, cell in zip(("web-1", "web-2"), row, strict=False)}
    times_before = {"web-1": {"here": 0.01}, "web-2": {"here": 1.0}}
    gains = {}
    answers = []
    for now, measured in ((0, times_before), (1, times), (1 + MIN_GAIN_DURATION, times)):
        ranker = Ranker(config, given.availability(config), measured.__getitem__, now, gains)
        config = config.changed(*ranker.documents_to_store(ranked_lists(config)), config.revision + 1)
        gains = ranker.gains
        answers.append(given.choice(config).pools[0].addresses[0].name)
    assert answers == ["web-1", "web-1", *names(row[2])]


@pytest.mark.parametrize("row", table("steering", "pools that are down"))
@pytest.mark.parametrize("parent_lines", [False, True])
def test_fallback_rules(row: list[str], parent_lines: bool) -> None:
    lines = {"Guangdong": "cn_telecom_guangdong", "Telecom": "telecom", "Global": "default"}
    references = [{"pool": name, "lines": [line]} for name, line in lines.items()]
    config = given.config(
        given.monitor(port=80),
        given.addresses(*lines, monitors=["web"]),
        [given.pool(name, [name]) for name in lines],
        given.domain(pools=references, policy="source_nearest", parent_lines=parent_lines),
    )
    choice = given.choice(config, *lines.values(), down=names(row[0]))
    pool, *rule = names(row[2] if parent_lines else row[1])
    assert [chosen.name for chosen in choice.pools] == [pool]
    assert rule in ([], [choice.rule_name])


def test_who_receives_an_alert() -> None:
    [example] = [yaml for yaml in PAGES["alerts"].files() if "shop team" in yaml]
    config = given.config(
        read(example), Settings(alert_groups=("night watch",)), given.pool("Shop"), given.pool("Shared")
    )
    users = [users_of(pools, config) for pools in (["Shop"], ["Shared"], [])]
    alerted = [recipients(Event("addr_alert"), ("address", "server"), using, config) for using in users]
    alerted.append(node_recipients(Event("node_problem"), config))
    assert [list(groups) for groups in alerted] == [names(row[1]) for row in table("alerts", "what fails")]
