"""The canvas of an access domain while servers fail and documents change."""

import re

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import CANVAS, card
from tests.support.waiting import eventually


def test_failover_and_recovery_of_a_line_are_shown(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(CANVAS)
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.3.3.3")
    console.tutorial.servers["unicom"].pause()
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Down")
    expect(card(page, "Pools", "Unicom")).to_contain_text("Down")
    expect(card(page, "Lines", "China Unicom")).to_contain_text("Failed over")
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.1.1.1")
    expect(card(page, "Lines", "China Telecom")).to_contain_text("Normal")
    expect(card(page, "Monitors", "web")).to_contain_text("2 of 3 up")
    console.tutorial.servers["unicom"].resume()
    expect(card(page, "Lines", "China Unicom")).to_contain_text("127.3.3.3")
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Up")


def test_a_reconnected_page_shows_changes_made_meanwhile(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(CANVAS)
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Up")
    page.evaluate("window.socket.disconnect()")
    console.tutorial.servers["unicom"].pause()
    eventually(console.tutorial.statuses, lambda rows: not all(row.available for row in rows))
    page.evaluate("window.socket.connect()")
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Down")
    console.tutorial.servers["unicom"].resume()
    expect(card(page, "Addresses", "server-unicom")).to_contain_text("Up")


def test_when_all_servers_fail_the_canvas_shows_the_fallback_answer(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(CANVAS)
    for server in console.tutorial.servers.values():
        server.kill()
    line = card(page, "Lines", "China Telecom")
    expect(line).to_contain_text("All down")
    for address in ("127.1.1.1", "127.2.2.2", "127.3.3.3"):
        expect(line).to_contain_text(address)
    expect(card(page, "Pools", "Global")).to_contain_text("Down")


def test_a_card_opens_by_keyboard_and_escape_returns_the_focus(open_page: Open) -> None:
    page = open_page(CANVAS)
    address = card(page, "Addresses", "server-mobile")
    address.focus()
    page.keyboard.press("Enter")
    details = page.get_by_role("complementary", name="Details")
    expect(details.get_by_role("heading", name="server-mobile")).to_be_focused()
    expect(details.get_by_role("row", name=re.compile("this node"))).to_contain_text("HTTP 200")
    page.keyboard.press("Escape")
    expect(details.get_by_role("heading")).to_have_count(0)
    expect(address).to_be_focused()


def test_the_reason_of_an_answer_is_shown_in_the_selected_language(open_page: Open) -> None:
    page = open_page(CANVAS, locale="zh-CN")
    card(page, "线路", "中国联通").click()
    details = page.get_by_role("complementary", name="详情")
    expect(details).to_contain_text("中国联通线路 → Unicom → server-unicom")


def test_a_missing_access_domain_is_reported(open_page: Open) -> None:
    expect(open_page("/domains/nobody.example.com/A").get_by_text("Access domain not found")).to_be_visible()


def test_the_path_of_a_selected_line_is_highlighted_and_follows_a_failover(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page(CANVAS)
    card(page, "Lines", "China Unicom").click()
    path = page.locator(".card[data-path] .card-title")
    expect(path).to_have_text(["China Unicom", "gtm.example.com", "Unicom", "server-unicom", "web"])
    console.tutorial.servers["unicom"].pause()
    expect(path).to_have_text(["China Unicom", "gtm.example.com", "Global", "server-mobile", "web"])
    console.tutorial.servers["unicom"].resume()
    page.keyboard.press("Escape")
    expect(path).to_have_count(0)
