"""Clicks and typing count although the browser does not have the result of the previous action yet."""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Page, expect

from tests.console.conftest import Open

HOLD = """() => {
  window.held = [];
  socket.onevent = (packet) => held.push(packet);
}"""

RELEASE = """() => {
  delete socket.onevent;
  held.forEach((packet) => socket.onevent(packet));
}"""


@contextmanager
def updates_held(page: Page) -> Iterator[None]:
    """The browser gets the console's messages only at the end, as over a slow connection."""
    page.evaluate(HOLD)
    yield
    page.evaluate(RELEASE)


def wait_for_update_with(page: Page, text: str) -> None:
    page.wait_for_function("(text) => JSON.stringify(held).includes(text)", arg=text)


def test_a_line_is_removed_from_a_simulation_right_after_another_was_added(open_page: Open) -> None:
    page = open_page("/weak-points?view=simulate&line=mobile")
    with updates_held(page):
        page.get_by_label("Lines whose own pools fail").fill("unicom china")
        page.keyboard.press("Enter")
        wait_for_update_with(page, "Remove China Unicom")
        page.get_by_label("Remove China Mobile").click()
    expect(page).to_have_url(re.compile(r"&line=unicom$"))


def test_a_form_takes_several_changes_of_its_list_in_a_row(open_page: Open) -> None:
    page = open_page("/domains/gtm.example.com/A")
    page.get_by_role("button", name="Edit", exact=True).first.click()
    form = page.get_by_role("dialog")
    field = form.get_by_role("combobox", name="Line for Telecom")
    expect(field).to_be_visible()
    with updates_held(page):
        field.fill("oversea")
        field.press("Enter")
        wait_for_update_with(page, "Remove Outside")
        form.get_by_label("Remove China Telecom", exact=True).click()
        form.get_by_role("button", name="Remove Mobile", exact=True).click()
        form.get_by_role("button", name="Remove Unicom", exact=True).click()
        form.get_by_role("button", name="Move Global up").click()
        field.fill("edu")
    expect(form.locator(".member-name")).to_have_text([re.compile(r"1\.Global"), re.compile(r"2\.Telecom")])
    expect(form.locator("ol > li").last.locator(".q-chip")).to_have_text([re.compile("Outside")])
    expect(field).to_have_value("edu")
