"""What a user does with forms and the preview of a change, in either language."""

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.console_server import READY
from trunkline.console.i18n import Translator

CLIENT = "192.0.2.99"


def in_english(*values: object) -> object:
    """The English case of a browser test that also runs in Chinese. Nearly all other tests are in English."""
    return pytest.param(*values, id="en", marks=pytest.mark.long_form)


TRANSLATORS = [in_english(Translator("en")), pytest.param(Translator("zh"), id="zh")]
in_both_languages = pytest.mark.parametrize("t", TRANSLATORS)


def button(within: Page | Locator, label: str) -> Locator:
    return within.get_by_role("button", name=label, exact=True)


def field(page: Page | Locator, label: str) -> Locator:
    return page.get_by_label(label, exact=True).filter(visible=True)


def preview(page: Page, t: Translator) -> Locator:
    return page.get_by_role("dialog", name=t("Preview changes"))


def toast(page: Page, t: Translator) -> Locator:
    return page.get_by_role("region", name=t("Last change"))


def type_to_confirm(page: Page, t: Translator, confirmation: str) -> None:
    page.get_by_label(t("Type “{name}” to confirm", name=confirmation)).fill(confirmation)


def agree(page: Page, t: Translator, confirmation: str = "") -> None:
    if confirmation:
        type_to_confirm(page, t, confirmation)
    button(preview(page, t), t("Apply")).click()
    expect(preview(page, t)).to_have_count(0)


def choose_scenario(page: Page, t: Translator, title: str) -> None:
    own_checks = page.get_by_text(t("Own checks, or other servers"))
    if own_checks.count():  # there is no such choice for the first name
        own_checks.click()
    page.get_by_text(t(title), exact=True).click()
    expect(field(page, t("Domain name"))).to_be_focused()


def create(page: Page, t: Translator) -> None:
    button(page, t("Create")).click()
    page.wait_for_url("**/domains/new?created=*")
    page.wait_for_function(READY)
