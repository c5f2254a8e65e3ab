"""The page Weak points, its links to simulations, and the warning in a preview, in both languages."""

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.translated_steps import in_english
from tests.support import given
from trunkline.console.i18n import Translator

NAME = "<b>a,b"


@pytest.mark.parametrize(
    ("locale", "path_row", "unmonitored", "warning"),
    [
        in_english(
            "en-US",
            "path from China Mobile to server-mobile",
            "has no monitor",
            "new weak point",
        ),
        ("zh-CN", "中国移动到 server-mobile 的链路", "没有监控", "将出现新的薄弱点"),
    ],
)
def test_each_row_leads_to_its_simulation(console, open_page, locale, path_row, unmonitored, warning):
    t = Translator(locale[:2])
    page = open_page("/weak-points", locale=locale)
    rows = page.locator(".weak-points li")
    expect(rows).to_have_count(3)
    with console.tutorial.node.client() as client:
        client.apply([given.address(NAME), given.pool("Odd", [NAME]), given.domain("odd.example.com", ["Odd"])])
    expect(page.get_by_text(t("The configuration has changed since this search."))).to_be_visible()
    page.get_by_role("button", name=t("Search again")).click()
    expect(rows.filter(has_text=NAME)).to_contain_text(unmonitored)
    assert findings_in_both_themes(page) == []

    effects = {
        path_row: t("Unnoticed, because no location on the line checks it"),
        NAME: t("Not monitored, so the failure would go unnoticed") + t(": ") + NAME,
    }
    for row, effect in effects.items():
        page.get_by_role("link", name=row).click()
        expect(page.locator(".effects")).to_contain_text(effect)
        page.goto("/weak-points")

    page.get_by_role("switch", name=t("Also two at once")).click()
    expect(page).to_have_url(f"{console.url}/weak-points?pairs=true")
    summary = t("Weak points: {count}. Failures tried: {tried}.", count=4, tried=105)
    expect(page.get_by_text(summary)).to_be_visible()

    page.goto("/addresses/server-mobile")
    page.get_by_role("button", name=t("Edit")).first.click()
    page.get_by_role("dialog").get_by_text(t("More"), exact=True).last.click()
    page.get_by_role("dialog").get_by_label(t("Status"), exact=True).click()
    page.get_by_role("option", name=t("Set by hand")).click()
    expect(page.get_by_role("dialog").last).to_contain_text(warning)
