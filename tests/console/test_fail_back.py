"""Home shows a name that is on its standby, and one button moves it back."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.translated_steps import agree, button, in_both_languages, preview
from tests.support.given import domain
from tests.support.processes import MOBILE, UNICOM
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator

NAME = "db.example.com"


@in_both_languages
def test_a_button_on_home_fails_back(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    node = console.tutorial.node
    with node.client() as client:
        client.put(domain(NAME, ["Mobile", "Telecom"], policy="sequence", sequence_mode="manual_failback"))
        client.fail_back(NAME, to="Telecom")
    page = open_page("/", role="operator", locale={"en": "en-US", "zh": "zh-CN"}[t.language])
    card = page.locator(".problem-list > li").filter(has_text=NAME)
    expect(card.locator("h3")).to_contain_text("Telecom")
    button(page, t("Fail back {name} …", name=NAME)).click()
    expect(page.get_by_role("dialog")).to_contain_text(MOBILE)
    expect(page.get_by_role("dialog")).not_to_contain_text(
        t("Nothing changes: the node already has this configuration.")
    )
    agree(page, t)
    expect(card).to_have_count(0)
    eventually(lambda: node.ask("198.51.100.1", NAME) == {MOBILE})


def test_a_failback_goes_only_to_the_previewed_member(open_page: Open, console: TutorialConsole) -> None:
    t = Translator()
    node = console.tutorial.node
    sequence = {"policy": "sequence", "sequence_mode": "manual_failback"}
    with node.client() as client:
        client.put(domain(NAME, ["Mobile", "Telecom", "Unicom"], **sequence))
        client.fail_back(NAME, to="Unicom")
        page = open_page("/")
        button(page, f"Fail back {NAME} …").click()
        expect(preview(page, t)).to_contain_text(MOBILE)
        client.put(domain(NAME, ["Telecom", "Mobile", "Unicom"], **sequence))
    button(page, "Apply").click()
    expect(page.get_by_text("Another user changed this")).to_be_visible()
    assert node.ask("198.51.100.1", NAME) == {UNICOM}
