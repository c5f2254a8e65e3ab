"""Queries per second by address and pool in the console and on the command line, from real queries."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import Locator, expect

from tests.console.accessibility import findings, findings_in_both_themes
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW, PHONE, TABLES_THAT_SCROLL
from tests.console.translated_steps import in_english
from tests.support.given import address
from tests.support.processes import CLIENTS, GTM
from tests.support.steady_queries import steady_queries
from tests.support.waiting import eventually

NUMBER = r"([\d.]+)"


@pytest.fixture
def busy(console: TutorialConsole) -> Iterator[TutorialConsole]:
    """Clients of China Telecom send more queries than the server of China Mobile could take."""
    node = console.tutorial.node
    with node.client() as client, steady_queries(node, GTM, client=CLIENTS["telecom"]):
        client.apply([address(**{**client.get("address", "server-mobile").body, "capacity": 1})])
        for _ in range(150):
            node.ask(CLIENTS["telecom"])
        eventually(lambda: client.loads(["server-telecom"]).addresses[0].now > 2)
        yield console


def check_failover(within: Locator, warning: str) -> None:
    """What the server of China Telecom loses, that of China Mobile gets."""
    expect(within).to_contain_text(re.compile(warning))
    table = within.locator("table.loads").inner_text()
    (before, after), (lost, left) = (
        map(float, re.findall(rf"(?s)server-{line}.*?{NUMBER} → {NUMBER}", table)[0]) for line in ("mobile", "telecom")
    )
    assert (after - before, left) == (pytest.approx(lost, rel=0.1, abs=1), 0)


@pytest.mark.parametrize(
    ("options", "drain", "warning", "now"),
    [
        in_english(
            {}, "Drain", rf"server-mobile would get {NUMBER} queries/s, \d+ % of its capacity of 1", "[1-9].* queries/s"
        ),
        ({"locale": "zh-CN", "viewport": PHONE}, "摘除", "server-mobile 每秒将承担 .*容量（1）", "每秒 [1-9]"),
    ],
    ids=["en", "zh"],
)
def test_a_simulation_and_a_preview_show_where_queries_move(
    open_page: Open, busy: TutorialConsole, options: dict[str, Any], drain: str, warning: str, now: str
) -> None:
    page = open_page("/weak-points?view=simulate&address=server-telecom", **options)
    check_failover(page.locator("main"), warning)
    assert page.evaluate(TABLES_THAT_SCROLL) == []
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
    assert findings_in_both_themes(page) == []

    busy.go(page, "/addresses")
    expect(page.get_by_role("row").filter(has_text="server-telecom").locator(".load-rates")).to_have_text(
        re.compile("^[1-9]")
    )
    busy.go(page, "/addresses/server-telecom")
    expect(page.locator(".load-rates")).to_have_text(re.compile(f"^{now}"))
    page.get_by_role("button", name=drain).click()
    check_failover(page.get_by_role("dialog").filter(has=page.locator("table.loads")), warning)
    assert findings(page, "[role=dialog]") == []


def test_commands_and_metrics_have_the_same_figures(busy: TutorialConsole) -> None:
    node = busy.tutorial.node
    file = busy.tutorial.file.with_name("without-telecom.yaml")
    file.write_text("pools: [{name: Telecom, addresses: [server-telecom], enabled: false}]")
    for command in (("simulate", "--line", "telecom"), ("plan", str(file))):
        printed = node.run(*command).stdout
        assert re.search(r"address server-telecom +[1-9][\d.]* → 0 ", printed), printed
        assert re.search(rf"warning: server-mobile would get {NUMBER} queries/s", printed)
        assert "at this node only" in printed
    assert re.search(r"pool Telecom +[1-9]", node.run("show", "pool", "Telecom").stdout)
    with node.client() as client:
        metrics = client.request("GET", "/metrics").text
    assert re.search(r'trunkline_address_query_rate{address="server-telecom"} [1-9]', metrics)
