"""Changes that take names off the air, their undo, and bulk changes in Events, in both languages."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings
from tests.console.conftest import Open
from tests.console.console_server import READY, TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW
from tests.console.translated_steps import CLIENT, agree, button, in_both_languages, preview, toast, type_to_confirm
from tests.support.given import domain, records, zone
from tests.support.steady_queries import steady_queries
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import Translator

BROWSERS = {"en": {"locale": "en-US"}, "zh": {"locale": "zh-CN", "viewport": {"width": 390, "height": 844}}}
NAME = "shop7.example.com"


@pytest.fixture
def client(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as client:
        client.apply([domain(f"shop{number}.example.com", ["Unicom"], ttl=120) for number in range(202)])
        yield client


@in_both_languages
def test_disabling_all_names_needs_their_number_and_is_undone_from_the_toast(
    open_page: Open, console: TutorialConsole, client: Client, t: Translator
) -> None:
    node = console.tutorial.node
    disable = {"keys": [f"{NAME}/A"], "enabled": False}
    with steady_queries(node, NAME):
        eventually(lambda: client.plan_edit(disable).harm.groups[0].rate)  # type: ignore[union-attr]
        page = open_page("/domains", **BROWSERS[t.language])
        page.get_by_role("checkbox", name=t("Select all {count}", count=203), exact=True).click()
        button(page, t("Disable")).click()  # gtm.example.com keeps resolving, because its zone has a record for it
        warning = {
            "en": r"202 names will stop resolving; the names get [\d.]*[1-9]",
            "zh": r"202 个域名将无法解析；目前每秒有 [\d.]*[1-9]",
        }
        first_line = preview(page, t).locator("h2 + *")
        expect(first_line).to_contain_text(re.compile(warning[t.language]))
    expect(first_line).to_be_in_viewport()
    expect(page.get_by_label(t("Reason (saved in the history)"))).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.get_by_label(t("Type “{name}” to confirm", name=202))).to_be_focused()
    page.keyboard.type("\n20\n")
    expect(button(page, t("Apply"))).to_be_disabled()
    assert findings(page, ".dialog") == []
    page.keyboard.type("2")
    expect(button(page, t("Apply"))).to_be_enabled()  # so the console has handled the earlier keys
    expect(first_line).to_be_in_viewport(ratio=1)
    assert node.ask(CLIENT, NAME)
    page.keyboard.press("Enter")
    expect(toast(page, t)).to_be_in_viewport()
    assert node.response(CLIENT, NAME).rcode().name == "NXDOMAIN"
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)

    button(toast(page, t), t("Undo")).click()
    expect(preview(page, t).get_by_role("textbox")).to_be_focused()
    page.keyboard.press("Enter")
    eventually(lambda: node.ask(CLIENT, NAME))


@in_both_languages
def test_a_form_asks_for_the_name_before_it_does_harm(
    open_page: Open, console: TutorialConsole, client: Client, t: Translator
) -> None:
    page = open_page(f"/domains/{NAME}/A", **BROWSERS[t.language])
    button(page, t("Edit")).click()
    button(page, t("Remove {name}", name="Unicom")).click()
    expect(page.locator(".preview .harm")).to_contain_text(NAME)
    button(page, t("Save")).click()
    question = page.get_by_role("alertdialog", name=t("Confirm the outage"))
    expect(button(question, t("Save"))).to_be_disabled()
    assert console.tutorial.node.ask(CLIENT, NAME)
    type_to_confirm(page, t, NAME)
    button(question, t("Save")).click()
    expect(button(toast(page, t), t("Undo"))).to_be_visible()
    assert not console.tutorial.node.ask(CLIENT, NAME)


@in_both_languages
def test_a_lower_ttl_counts_the_old_one_and_is_found_in_events_by_its_url(
    open_page: Open, console: TutorialConsole, client: Client, t: Translator
) -> None:
    page = open_page("/domains?search=shop", **BROWSERS[t.language])
    page.get_by_role("checkbox", name=t("Select all {count}", count=202), exact=True).click()
    button(page, t("Change TTL …")).click()
    page.get_by_label(t("New TTL (seconds)")).fill("30")
    button(page, t("Preview")).click()
    expect(preview(page, t)).to_contain_text(
        {"en": "Caches follow within 120 s", "zh": "缓存在 120 秒内更新"}[t.language]
    )
    agree(page, t)

    console.go(page, "/events?log=writes&until=2020-01-01T00:00:00Z")
    expect(page.get_by_text(t("No events found."))).to_be_visible()
    button(page, t("Last hour")).click()
    page.get_by_label(t("Search events")).fill("→ 30")
    expect(page).to_have_url(re.compile(r"/events\?log=writes&sought=%E2%86%92\+30&since=[^&]+Z$"))
    page.reload()
    page.wait_for_function(READY)
    summary = {"en": "TTL → 30 on 202 access domains", "zh": "202 个接入域名：TTL.* → 30"}[t.language]
    expect(page.locator(".change-group").first).to_have_text(re.compile(summary))
    expect(page.get_by_label(t("From"), exact=True)).not_to_have_value("")
    assert page.evaluate(IS_AS_WIDE_AS_THE_WINDOW)


@in_both_languages
def test_a_new_zone_that_hides_records_asks_for_the_name(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    node = console.tutorial.node
    with node.client() as client:
        client.put(zone("example.net", records("www.shop", "A", "192.0.2.7")))
    page = open_page("/zones", **BROWSERS[t.language])
    button(page, t("New zone")).click()
    page.get_by_label(t("Name server addresses")).fill("192.0.2.53")
    page.get_by_label(t("Domain name")).fill("shop.example.net")
    page.keyboard.press("Enter")
    question = page.get_by_role("alertdialog", name=t("Confirm the outage"))
    expect(button(question, t("Create"))).to_be_disabled()
    assert node.ask(CLIENT, "www.shop.example.net")
    type_to_confirm(page, t, "www.shop.example.net")
    button(question, t("Create")).click()
    page.wait_for_url("**/zones/shop.example.net")
    assert not node.ask(CLIENT, "www.shop.example.net")


def test_harm_that_arises_after_the_preview_is_refused(open_page: Open, console: TutorialConsole) -> None:
    t = Translator("en")
    page = open_page("/domains")
    page.get_by_role("checkbox", name=t("Select all {count}", count=1), exact=True).click()
    button(page, t("Disable")).click()
    expect(button(page, t("Apply"))).to_be_enabled()  # harmless, because the zone has a record for the name
    with console.tutorial.node.client() as client:
        client.put(zone("example.com"))
        button(page, t("Apply")).click()
        expect(page.get_by_text("nothing was changed, because the change does harm")).to_be_visible()
        assert client.get("access_domain", "gtm.example.com/A").body["enabled"]
