"""One dead server of two hundred access domains becomes one problem on an open Home page."""

from __future__ import annotations

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import EVERY_CHANGE, serious
from tests.support.given import domain

NAMES = 200


def test_a_dead_server_is_one_problem_and_can_be_drained(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        gtm = client.get("access_domain", "gtm.example.com/A").body
        domains = [domain(**{**gtm, "name": f"n{number}.example.com"}) for number in range(NAMES)]
        client.apply([*domains, EVERY_CHANGE])
    page = open_page("/")
    expect(page.get_by_text("No problems: everything in use is available.")).to_be_visible()
    expect(page.get_by_role("heading", name="Problems")).to_be_hidden()
    console.tutorial.servers["unicom"].kill()
    problems = page.locator(".problems")
    expect(problems.locator(".problem-summary")).to_contain_text(
        "server-unicom down (refused): 201 access domains moved to server-mobile"
    )
    expect(problems).to_contain_text("201 access domains affected: clients on China Unicom now get server-mobile")
    expect(page.locator(".incident-list li").first).to_contain_text(
        "gtm.example.com and 200 more names: users on China Unicom had no service for"
    )
    assert serious(page) == []

    problems.get_by_role("button", name="Drain …").click()
    page.get_by_label("Reason (visible to all users)").fill("new disks")
    page.get_by_role("dialog").get_by_role("button", name="Drain").click()
    expect(problems).to_contain_text("new disks")
    expect(problems.get_by_role("button", name="Drain …")).to_be_hidden()
