"""The page Events in both languages: what it says after a failure or a drain, its search, and its times."""

import re
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import EVERY_CHANGE
from tests.support.given import domain, monitor, override
from tests.support.ports import free_port
from tests.support.waiting import eventually
from trunkline.documents.monitors.monitor import Location
from trunkline.results.logs import LoggedAlert

SHANGHAI = ZoneInfo("Asia/Shanghai")


@pytest.fixture
def pages(open_page: Open) -> tuple[Page, Page]:
    """In English and in Chinese."""
    english, chinese = (open_page("/events", locale=locale, timezone_id=SHANGHAI.key) for locale in ("en-US", "zh-CN"))
    return english, chinese


def entry(page: Page, text: str) -> Locator:
    return page.locator(".timeline > li").filter(has_text=text).first


def search(page: Page, text: str) -> None:
    page.get_by_label(re.compile("Search events|搜索事件")).fill(text)


def test_home_and_events_count_the_same_access_domains(pages: tuple[Page, Page], console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        gtm = client.get("access_domain", "gtm.example.com/A").body
        names = [domain(**{**gtm, "name": f"n{number}.example.com"}) for number in range(119)]
        client.apply([*names, EVERY_CHANGE], why="many names")
    console.tutorial.wait_until_failures_are_new()
    console.tutorial.servers["mobile"].kill()  # changes two lines of each
    for page, alert, affected, changed in (
        (pages[0], "server-mobile is down", "120 names affected", "120 access domains · China Mobile"),
        (pages[1], "server-mobile 异常", "影响 120 个域名", "120 个接入域名 · 中国移动"),
    ):
        expect(entry(page, alert)).to_contain_text(affected)
        expect(entry(page, changed)).to_contain_text("127.1.1.1 → 127.2.2.2")
        search(page, "n99.example.com")  # not among those that are listed of its revision
        expect(entry(page, "many names")).to_contain_text("n99.example.com/A")
        expect(entry(page, changed)).to_contain_text("n99.example.com/A")


@pytest.mark.long_form
def test_a_drain_alerts_nobody_and_is_found_later_by_its_words_and_local_time(
    pages: tuple[Page, Page], console: TutorialConsole
) -> None:
    with console.tutorial.node.client() as client:
        client.put(override("server-telecom", "drain"), why="new disks")
        since = client.get("override", "server-telecom").body["since"]
        (alert,) = eventually(lambda: client.log(LoggedAlert, key="Telecom", since=since))
        expect(entry(pages[0], "pool Telecom is no longer")).to_contain_text("Not sent: planned maintenance")
        expect(entry(pages[1], "地址池 Telecom 不再可用")).to_contain_text("未发送：计划内维护")
        for page in pages:
            page.goto("about:blank")  # or each write would draw them again
        for number in range(35):
            client.put(Location(name="filler", city=str(number)), why=f"filler {number}")
    local = f"{datetime.fromtimestamp(alert.at, SHANGHAI):%Y-%m-%d %H:%M:%S}"
    for page, line in zip(pages, ("China Telecom", "中国电信"), strict=True):
        console.go(page, "/events")
        expect(entry(page, "filler 34")).to_be_visible()
        expect(entry(page, line)).to_have_count(0)
        for text, shown in (("China Telecom", line), ("摘除", "new disks"), ("中国电信", line), (local, local)):
            search(page, "of nobody")
            expect(page.locator(".timeline > li")).to_have_count(0)
            search(page, text)
            expect(entry(page, shown)).to_be_visible()
        assert "UTC" not in (entry(page, line).text_content() or "")
        search(page, "")
        page.get_by_label(re.compile("^(Until|结束时间)$")).fill("2001-02-03T04:05:06")
        expect(page.get_by_text(re.compile("No events found|没有找到事件"))).to_be_visible()


def test_a_server_that_fails_one_of_two_monitors_causes_an_alert(
    pages: tuple[Page, Page], console: TutorialConsole
) -> None:
    fast = {"interval": 1, "timeout": 1, "evaluation_count": 1}
    checks = [
        monitor("port", protocol="tcp", port=console.tutorial.port, **fast),
        monitor("shop", protocol="http", port=free_port(), **fast),
    ]
    with console.tutorial.node.client() as client:
        client.apply([*checks, EVERY_CHANGE])
        client.patch("address", "server-telecom", {"monitors": ["port", "shop"], "judgement": "any_ok"})
    expect(entry(pages[0], "server-telecom is degraded")).to_contain_text("Clients still get it")
    expect(entry(pages[1], "server-telecom 部分异常")).to_contain_text("用户仍会解析到该地址")
    console.go(pages[0], "/events?log=standings&sought=server-telecom")
    expect(entry(pages[0], "Degraded")).to_contain_text("shop: refused")


def test_an_operator_is_not_led_to_a_change_that_needs_an_admin(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        revision = client.put(Location(name="somewhere"), why="for operators").revision
        client.put(EVERY_CHANGE, why="for admins")
    page = open_page("/events?log=writes", role="operator")
    expect(page.get_by_role("button", name=f"Undo revision {revision}")).to_be_visible()
    expect(entry(page, "for admins").get_by_role("button", name="Undo")).to_have_count(0)
    page.get_by_role("button", name=f"Roll back to revision {revision}").click()
    expect(page.get_by_text("This also changes Settings global, which only admins may do")).to_be_visible()
