"""The forms for the replies, patterns and certificates of monitors, and for checks of another address."""

import pytest
import trustme
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.support.certificates import client_fields
from tests.support.given import address, monitor
from trunkline.console.console_state import ConsoleState, stored_documents
from trunkline.console.drafts.draft import Draft
from trunkline.console.forms.escapes import with_escapes, without_escapes
from trunkline.console.forms.related import RelatedDocuments


@pytest.mark.parametrize(("text", "typed"), [("PING\r\n", r"PING\r\n"), ("a\\n\0 ", r"a\\n\x00 "), ("正常", "正常")])
def test_control_characters_are_typed_as_escapes(text: str, typed: str) -> None:
    assert (with_escapes(text), without_escapes(typed)) == (typed, text)


def test_a_new_address_gets_the_monitors_of_the_last_one_but_checks_itself() -> None:
    last = {"name": "a", "endpoint": "192.0.2.1", "monitors": [{"monitor": "web", "port": 81, "endpoint": "10.0.0.7"}]}
    related = RelatedDocuments(ConsoleState(documents=stored_documents({"addresses": [last]})), Draft())
    defaults = related.defaults("address", {"addresses": [{"address": "a"}]})
    assert defaults["monitors"] == [{"monitor": "web", "port": 81}]


def save(page: Page) -> None:
    page.get_by_role("dialog").get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_role("dialog")).to_have_count(0)


def test_line_ends_spaces_and_the_key_survive_the_form(open_page: Open, console: TutorialConsole) -> None:
    certificate = client_fields(trustme.CA())
    with console.tutorial.node.client() as client:
        client.put(monitor("mail", send="HELO\r\n", tls=True))
        page = open_page("/monitors/mail")
        page.get_by_role("button", name="Edit").click()
        expect(page.get_by_label("Send", exact=True)).to_have_value(r"HELO\r\n")
        page.get_by_label("Send at the end").fill(r"QUIT\r\n")
        page.get_by_role("dialog").get_by_text("More", exact=True).click()
        page.get_by_label("Pattern that must match").fill("(a")
        expect(page.get_by_text("is not a valid pattern")).to_be_visible()
        page.get_by_label("Pattern that must match").fill("^220 ")
        page.get_by_label("Client certificate", exact=True).fill(certificate["client_certificate"])
        page.get_by_label("Key of the client certificate").fill(certificate["client_key"])
        save(page)
        stored = client.get("monitor", "mail").body
    assert [stored[name] for name in ("send", "quit", "pattern")] == ["HELO\r\n", "QUIT\r\n", "^220 "]
    page.get_by_role("button", name="Edit").click()
    expect(page.get_by_label("Key of the client certificate")).to_have_value("(hidden)")
    assert "PRIVATE KEY" not in page.content()


def test_the_first_credentials_switch_verification_on(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        client.put(monitor("origin", protocol="https"))
        page = open_page("/monitors/origin")
        page.get_by_role("button", name="Edit").click()
        page.get_by_role("dialog").get_by_text("More", exact=True).click()
        page.get_by_label("Headers", exact=True).fill("X-Origin-Verify: 1")
        expect(page.get_by_role("switch", name="Fail if the certificate is not trusted")).to_be_checked()
        save(page)
        assert client.get("monitor", "origin").body["verify"]


def test_an_address_gets_another_address_to_check(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        client.put(address("office", "127.0.0.7", monitors=["web"]))
        page = open_page("/addresses/office")
        page.get_by_role("button", name="Edit").click()
        page.get_by_label("Check another address").fill("127.1.1.1")
        save(page)
    expect(page.get_by_role("row").filter(has_text="(127.1.1.1)")).to_contain_text("HTTP 200")
