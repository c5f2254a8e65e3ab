"""The console shows a name that is on its standby, and one button moves it back."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.translated_steps import agree, button, in_both_languages, preview
from tests.support.given import domain
from tests.support.processes import MOBILE, UNICOM
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import object_path

NAME = "db.example.com"


@in_both_languages
def test_a_button_on_the_page_of_the_name_fails_back(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    node = console.tutorial.node
    with node.client() as client:
        client.put(domain(NAME, ["Mobile", "Telecom"], policy="sequence", sequence_mode="manual_failback"))
        client.fail_back(NAME, to="Telecom")
    page = open_page("/domains", role="operator", locale={"en": "en-US", "zh": "zh-CN"}[t.language])
    note = page.get_by_text(t("On its standby {name}", name="Telecom"))
    expect(note).to_be_visible()
    page.get_by_role("link", name=NAME).click()
    expect(page.get_by_text(t("Active member"))).to_have_count(1)
    button(page, t("Fail back {name} …", name=NAME)).click()
    expect(page.get_by_role("dialog")).to_contain_text(MOBILE)
    expect(page.get_by_role("dialog")).not_to_contain_text(
        t("Nothing changes: the node already has this configuration.")
    )
    agree(page, t)
    expect(note).to_be_hidden()
    expect(page.get_by_role("region", name=t("Last change"))).to_be_visible()
    eventually(lambda: node.ask("198.51.100.1", NAME) == {MOBILE})
    page.get_by_role("link", name=t("Home"), exact=True).click()
    expect(page.get_by_text(t("set the active member")).first).to_be_visible()


def test_a_failback_goes_only_to_the_previewed_member(open_page: Open, console: TutorialConsole) -> None:
    t = Translator()
    node = console.tutorial.node
    sequence = {"policy": "sequence", "sequence_mode": "manual_failback"}
    with node.client() as client:
        client.put(domain(NAME, ["Mobile", "Telecom", "Unicom"], **sequence))
        client.fail_back(NAME, to="Unicom")
        page = open_page(object_path("access_domain", f"{NAME}/A"))
        button(page, f"Fail back {NAME} …").click()
        expect(preview(page, t)).to_contain_text(MOBILE)
        client.put(domain(NAME, ["Telecom", "Mobile", "Unicom"], **sequence))
    button(page, "Apply").click()
    expect(page.get_by_text("Another user changed this")).to_be_visible()
    assert node.ask("198.51.100.1", NAME) == {UNICOM}
