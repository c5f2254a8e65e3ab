"""Planned work in the Drain dialog, silences, and the page of an address, in both languages."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.accessibility import findings
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW
from tests.console.translated_steps import agree, button, in_both_languages, type_to_confirm
from tests.support.given import address, domain, pool
from tests.support.processes import MOBILE, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.client.drains import planned_maintenance
from trunkline.console.i18n import Translator

BROWSERS = {
    "en": {"locale": "en-US", "timezone_id": "Europe/Berlin"},
    "zh": {"locale": "zh-CN", "timezone_id": "Europe/Berlin", "viewport": {"width": 390, "height": 844}},
}
PAGE = "/addresses/server-unicom"


@pytest.fixture
def client(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as client:
        yield client


def select(page: Page, dialog: Locator, label: str, option: str) -> None:
    dialog.locator(".q-select").filter(has_text=label).click()
    page.get_by_role("option", name=option, exact=True).click()
    # A menu is invisible before it has closed. Until then Quasar postpones a change of the focus, which would take the
    # focus from the next input.
    expect(page.locator("[id^=q-portal--menu]")).to_have_count(0)


@in_both_languages
@pytest.mark.long_form
def test_repeated_work_on_two_servers_is_previewed_shown_skipped_and_ended(
    open_page: Open, console: TutorialConsole, client: Client, t: Translator
) -> None:
    client.put(domain("only.example.com", ["Telecom"]))
    page = open_page("/events", role="operator", **BROWSERS[t.language])
    console.go(page, PAGE)  # with the time zone, which the first page has sent
    button(page, t("Drain …")).click()
    dialog = page.get_by_role("dialog", name=t("Drain {name}", name="server-unicom"))
    expect(dialog.locator(".changed-answers")).to_contain_text(f"server-mobile ({MOBILE})")
    expect(dialog.locator(".warned, .harm")).to_have_count(0)
    select(page, dialog, t("Start"), t("Later"))
    select(page, dialog, t("Repeat"), t("Daily"))
    dialog.get_by_role("combobox", name=t("Further addresses")).fill("tele")
    page.get_by_role("option", name="server-telecom").click()
    expect(dialog.locator(".harm")).to_contain_text("only.example.com")
    dialog.get_by_role("heading", level=2).click()  # closes the list of addresses
    dialog.get_by_label(t("From"), exact=True).fill("2090-03-25T04:00")
    reason = dialog.get_by_label(t("Reason (visible to all users)"))
    reason.fill("backup")
    reason.press("Enter")
    expect(dialog.locator(".q-field--error")).to_contain_text({"en": "needs an end", "zh": "需要结束时间"}[t.language])
    select(page, dialog, t("Duration"), t("{hours} h", hours=2))
    assert findings(page, ".dialog") == []
    reason.press("Enter")
    type_to_confirm(page, t, "only.example.com")
    page.keyboard.press("Enter")
    work = page.locator(".planned")
    expect(work).to_contain_text(f"2090-03-25 04:00 – 2090-03-25 06:00 · {t('Daily')} (Europe/Berlin) · backup")
    assert console.tutorial.node.answers()["unicom"] == {UNICOM}
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)

    console.go(page, "/events")
    both = "server-telecom, server-unicom"
    button(page, t("Skip the next maintenance of {name}", name=both)).click()
    agree(page, t)
    expect(work).to_contain_text(f"{both} · 2090-03-26 04:00")  # the first day of summer time
    button(page, t("End the series of {name}", name=both)).click()
    agree(page, t)
    expect(work).to_be_hidden()
    assert planned_maintenance(client) == []


@in_both_languages
def test_a_server_is_silenced_drained_and_put_back_from_its_page(
    open_page: Open, console: TutorialConsole, client: Client, t: Translator
) -> None:
    node = console.tutorial.node
    page = open_page(PAGE, **BROWSERS[t.language])
    expect(page.locator(".object-endpoint")).to_have_text(UNICOM)
    labels = [t("Edit …"), t("Drain …"), t("Silence …"), t("More")]
    expect(page.locator(".object-actions").get_by_role("button")).to_have_text([re.compile(label) for label in labels])
    headings = page.locator(".object-page h3").all_inner_texts()
    assert headings.index(t("Traffic")) < headings.index(t("Used by access domains"))
    assert t("Latency") not in headings

    button(page, t("Silence …")).click()
    reason = page.get_by_label(t("Reason (visible to all users)"))
    reason.fill("cable cut")
    reason.press("Enter")
    expect(page.locator(".override-note")).to_contain_text("cable cut")
    assert node.answers()["unicom"] == {UNICOM}
    console.tutorial.servers["unicom"].kill()
    expect(page.locator(".object-reason")).to_contain_text(re.compile("(silenced until|静默至).*cable cut"))
    eventually(node.answers, lambda answers: answers["unicom"] == {MOBILE})
    assert node.run("status", "--check").returncode == 0
    console.go(page, "/")
    expect(page.locator(".problems")).to_contain_text(re.compile(f"{t('Silenced')}.*cable cut", re.DOTALL))
    console.go(page, PAGE)
    button(page, t("More")).click()
    expect(page.get_by_role("menuitem")).to_contain_text([t("Rename …"), t("Disable"), t("Force up …"), t("Delete …")])
    assert findings(page, ".q-menu") == []
    page.keyboard.press("Escape")
    button(page, t("End silence")).click()
    expect(page.locator(".object-reason")).not_to_contain_text("cable cut")

    client.apply(
        [address("twin", UNICOM), pool("Twin", ["twin", "server-mobile"]), domain("twin.example.com", ["Twin"])]
    )
    button(page, t("Drain …")).click()
    warning = page.locator(".drain-preview .warned")
    expect(warning).to_contain_text("twin")
    expect(warning).not_to_contain_text("trunkline drain")
    page.get_by_role("checkbox", name="twin").click()
    expect(warning).to_have_count(0)
    reason.fill("new cable")
    reason.press("Enter")
    button(page, t("Put back …")).click()
    assert client.get("override", "server-unicom").body["reason"] == "new cable"
    agree(page, t, "twin.example.com")  # the server is still down, and no monitor keeps the twin out
    expect(button(page, t("Drain …"))).to_be_visible()
    assert not client.list("override").body  # the twin was drained with it
