"""What a user does and sees on several pages of the console."""

import re
from typing import Any

from playwright.sync_api import Locator, Page, ViewportSize, expect

from tests.console.accessibility import findings
from tests.support.marks import SKIP_TRANSLATIONS
from trunkline.documents.settings import AlertSettings, Settings

CANVAS = "/domains/gtm.example.com/A"
EVERY_CHANGE = Settings(alerts=AlertSettings(flapping_seconds=0))
"""Other tests let the same servers fail."""
COUNT_CLICKS = "addEventListener('mousedown', () => sessionStorage.clicks = +(sessionStorage.clicks ?? 0) + 1, true)"
IS_AS_WIDE_AS_THE_WINDOW = "document.documentElement.scrollWidth <= document.documentElement.clientWidth"
TABLES_THAT_SCROLL = """[...document.querySelectorAll("main table")]
  .filter((one) => one.checkVisibility() && one.scrollWidth > one.parentElement.clientWidth + 1)
  .map((one) => one.innerText.slice(0, 80))"""
PHONE: ViewportSize = {"width": 390, "height": 844}
SIZES: dict[str, dict[str, Any]] = {
    "laptop": {"viewport": {"width": 1280, "height": 800}, "color_scheme": "light", "locale": "en-US"},
    "phone": {"viewport": PHONE, "color_scheme": "dark", "locale": "zh-CN"},
}


def card(page: Page, column: str, name: str) -> Locator:
    return page.get_by_role("region", name=column).get_by_role("button", name=re.compile(f"^{name} "))


def enter(field: Locator, text: str) -> None:
    field.fill(text)
    field.press("Enter")


def details(page: Page) -> Locator:
    return page.get_by_role("complementary", name="Details")


def choose(page: Page, column: str, name: str) -> Locator:
    card(page, column, name).click()
    expect(details(page).get_by_role("heading", name=name)).to_be_focused()
    return details(page)


def plan(page: Page) -> Locator:
    return page.get_by_role("dialog", name="Preview changes")


def agree(page: Page) -> None:
    """Applies the plan, and waits until its dialog has closed, so that the next one is not mistaken for it."""
    plan(page).get_by_role("button", name="Apply").click()
    expect(plan(page)).to_have_count(0)


def serious(page: Page, within: str = "html") -> list[str]:
    return findings(page, within)


ENGLISH_SENTENCE = re.compile(r"`|(?<![\w./:=-])(?!\w+, \w+,)[a-zA-Z]+,? [a-z]+,? [a-z]+(?![\w./=-])")
"""Three words, unless they are a list of names, such as those of locations."""
COMMAND = re.compile(r"“[^”]*”|\btrunkline [ -~]*")


def untranslated(page: Page) -> list[str]:
    """The lines of a Chinese page, folded ones too, with a backtick or three English words outside a command."""
    if SKIP_TRANSLATIONS:
        return []
    text = page.locator("main").evaluate(
        "main => { main.querySelectorAll('details').forEach(part => part.open = true); return main.innerText; }"
    )
    return [line for line in text.splitlines() if ENGLISH_SENTENCE.search(COMMAND.sub("", line))]
