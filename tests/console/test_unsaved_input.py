"""The browser asks before a page with unsaved input is left."""

from playwright.sync_api import Dialog, Page, expect

from tests.console.conftest import Open
from tests.console.steps import CANVAS, card


def answered_by_staying(page: Page) -> list[str]:
    """The types of the browser's own dialogs, as they come."""
    questions = list[str]()

    def stay(dialog: Dialog) -> None:
        questions.append(dialog.type)
        dialog.dismiss()

    page.on("dialog", stay)
    return questions


def test_a_dialog_with_input_stays_open_until_it_is_cancelled(open_page: Open) -> None:
    page = open_page(CANVAS)
    questions = answered_by_staying(page)
    card(page, "Addresses", "server-unicom").click()
    page.get_by_role("button", name="Drain …").click()
    dialog = page.get_by_role("dialog", name="Drain server-unicom")
    dialog.get_by_label("Reason").fill("typed")
    page.evaluate("location.assign('/zones')")
    expect(dialog.get_by_label("Reason")).to_have_value("typed")
    assert questions == ["beforeunload"]
    dialog.get_by_role("button", name="Cancel").click()
    expect(dialog).to_have_count(0)
    page.evaluate("location.assign('/zones')")
    page.wait_for_url("**/zones")
    assert questions == ["beforeunload"]


def test_leaving_an_edited_zone_row_asks_and_a_search_does_not(open_page: Open) -> None:
    page = open_page("/zones")
    questions = answered_by_staying(page)
    page.get_by_label("Search", exact=True).fill("example")
    page.get_by_role("link", name="example.com").click()
    page.get_by_role("button", name="Edit ns1 A").click()
    expect(page.locator("tr.editing").get_by_label("Host")).to_be_focused()  # or it could get the typed value
    value = page.get_by_role("row").get_by_role("textbox", name="Value")
    value.fill("127.0.0.9")
    page.get_by_role("link", name="All zones").click()
    expect(value).to_have_value("127.0.0.9")
    assert questions == ["beforeunload"]
    page.get_by_role("row").get_by_role("button", name="Cancel").click()
    expect(value).to_have_count(0)
    page.get_by_role("link", name="All zones").click()
    page.wait_for_url("**/zones")
    assert questions == ["beforeunload"]
