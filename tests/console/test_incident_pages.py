"""After a total outage, the pages of incidents, the name's page and the command say who was affected."""

import csv
import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, expect

from tests.console.console_server import TutorialConsole, running_tutorial_console
from tests.console.steps import CANVAS, EVERY_CHANGE, IS_AS_WIDE_AS_THE_WINDOW, SIZES, serious
from tests.console.translated_steps import in_english
from tests.support.tutorial import Tutorial
from tests.support.waiting import eventually

TEXTS = {
    "laptop": (
        r"gtm\.example\.com was down for up to \d+ s, for all users",
        "All users",
        "Report as text",
        "Other lines",
    ),
    "phone": (r"gtm\.example\.com 曾对所有用户不可用，历时 \d+ 秒以内", "所有用户", "文字报告", "其他线路"),
}


@pytest.fixture(scope="module")
def console(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TutorialConsole]:
    """The console after all three servers were down. On the shared node, that could continue an earlier incident."""
    with running_tutorial_console(tmp_path_factory.mktemp("incidents")) as console:
        fail_and_repair_all(console.tutorial)
        yield console


def fail_and_repair_all(tutorial: Tutorial) -> None:
    with tutorial.node.client() as client:
        client.put(EVERY_CHANGE)
    *others, last = tutorial.servers.values()
    for server in others:
        server.kill()
    # On a slow machine the servers fail in different incidents. The outage must be in the newest one.
    eventually(tutorial.node.answers, lambda answers: len(set().union(*answers.values())) == 1)
    last.kill()
    with tutorial.node.client() as client:
        eventually(
            lambda: [one.summary for one in client.logged_incidents(limit=1)],
            lambda summaries: any("is down for all users" in summary for summary in summaries),
        )
        tutorial.restore()
        eventually(lambda: client.logged_incidents(limit=1)[0].ended)


@pytest.mark.parametrize("size", [in_english("laptop"), "phone"])
def test_an_outage_can_be_reported(console: TutorialConsole, browser: Browser, size: str) -> None:
    summary, all_users, report, other_lines = TEXTS[size]
    with browser.new_context(base_url=console.url, reduced_motion="reduce", **SIZES[size]) as context:
        page = context.new_page()
        console.open_page_as(page, "/incidents", console.token)
        newest = page.locator(".incident-list a").first
        expect(newest).to_have_text(re.compile(summary))
        expect(newest).to_be_in_viewport(ratio=1)
        console.open_page_as(page, newest.get_attribute("href"), console.token)
        expect(page.get_by_role("heading", level=1)).to_contain_text(re.compile(summary))
        expect(page.locator(".line-times li").first).to_contain_text(all_users)
        expect(page.locator(".timeline")).to_contain_text("server-")
        assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)
        assert serious(page) == []
        page.get_by_role("button", name=report).click()
        dialog = page.get_by_role("dialog")
        for language, (wanted, *_) in zip(("English", "中文"), TEXTS.values(), strict=True):
            dialog.get_by_role("button", name=language).click()
            expect(dialog.get_by_role("textbox")).to_have_value(re.compile(wanted))
        console.open_page_as(page, CANVAS, console.token)
        expect(page.locator(".availability tr").filter(has_text=other_lines)).to_contain_text(re.compile(r"\d %"))


def test_a_month_can_be_chosen_and_saved_as_csv(console: TutorialConsole, browser: Browser) -> None:
    def saved_rows() -> list[list[str]]:
        with page.expect_download() as download:
            page.get_by_role("button", name="Download CSV").click()
        return list(csv.reader(download.value.path().read_text(encoding="utf-8-sig").splitlines()))

    with browser.new_context(base_url=console.url, reduced_motion="reduce", **SIZES["laptop"]) as context:
        page = context.new_page()
        console.open_page_as(page, "/incidents", console.token)
        titles, first, *_ = saved_rows()
        assert dict(zip(titles, first, strict=True))["Names"] == "gtm.example.com"
        console.open_page_as(page, CANVAS, console.token)
        page.locator(".period .q-select").click()
        page.get_by_role("option").last.click()
        expect(page.locator(".availability")).to_contain_text("Incidents: 0")
        titles, first, *_ = saved_rows()
        assert dict(zip(titles, first, strict=True))["Available at least (%)"] == "0.0"


@pytest.mark.slow
def test_the_command_lists_the_incident_and_prints_its_report(console: TutorialConsole) -> None:
    node = console.tutorial.node
    listed = node.run("log", "incidents", "--name", "GTM.example.com.", "--limit", "1").stdout
    assert re.search(r"^mobile +[\d.]+ %", listed, re.MULTILINE)
    (id,) = re.findall(r"for a report: trunkline log incidents (\S+)", listed)
    report = node.run("log", "incidents", id, "--language", "zh").stdout
    assert re.match(rf"故障事件 {id}：{TEXTS['phone'][0]}", report)
