"""Small things that must be plain in both languages: searches, suggestions, conflicts and names."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import enter
from tests.console.translated_steps import button, in_both_languages, preview
from tests.support.given import pool
from trunkline.console.i18n import Translator
from trunkline.reasons.reason import Reason


@in_both_languages
def test_searches_suggestions_and_refusals_say_what_the_user_needs(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    page = open_page("/zones/example.com", locale=t.language)
    search = page.get_by_label(t("Search records"))
    search.fill("gtm.example.com")
    expect(page.get_by_role("link", name="gtm.example.com A")).to_be_visible()
    no_records = page.get_by_text(t("No records found.")).filter(visible=True)
    expect(no_records).to_have_count(0)
    search.fill("nowhere")
    expect(no_records).to_have_count(1)

    console.go(page, "/addresses")
    expect(page.locator("thead")).to_contain_text({"en": "this node", "zh": "本节点"}[t.language])
    button(page, t("New address …")).click()
    form = page.get_by_role("dialog")
    form.get_by_label(t("IP address or domain name")).fill("127.0.1.1")
    form.get_by_label(t("Name"), exact=True).fill("..")
    button(form, t("Save")).click()
    expect(form.locator(".q-field--error")).to_contain_text(t.reason(Reason("dots_as_name", given="..")))
    button(form, t("Cancel")).click()
    expect(form).to_have_count(0)

    with console.tutorial.node.client() as client:
        client.put(pool("Standby", ["server-unicom"]))
        console.go(page, "/pools/Standby")
        button(page, t("Edit …")).click()
        form.get_by_text(t("More"), exact=True).click()
        form.get_by_label(t("Remark")).fill("mine")
        client.patch("pool", "Standby", {"enabled": False, "remark": "theirs"})
        button(form, t("Save")).click()
        conflict = page.get_by_role("alert").filter(has_text="theirs").filter(has_text="mine")
        expect(conflict).to_contain_text("local")
        button(form, t("Cancel")).click()
        expect(form).to_have_count(0)

    console.go(page, "/domains?pool=Mobile")
    page.get_by_role("checkbox", name=t("Select all {count}", count=1)).click()
    button(page, t("Replace pool …")).click()
    enter(page.get_by_role("combobox", name=t("Pool in its place")), "Stand")
    expect(form.locator(".q-chip")).to_contain_text(["Mobile", "Standby"])
    button(page, t("Preview")).click()
    expect(preview(page, t)).to_contain_text(f"+ {t('Pool').lower()} Standby")
