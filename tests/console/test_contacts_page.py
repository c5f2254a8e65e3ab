"""The page Alert contacts: from a pasted URL to a delivered alert."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from queue import Queue
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.translated_steps import in_both_languages
from tests.support.waiting import TIMEOUT
from trunkline.client import Client
from trunkline.console.contacts import SERVICES, URL_EXAMPLES, channel_of
from trunkline.console.i18n import CHINESE, LANGUAGES, Translator
from trunkline.documents.contact_group import Channel

STORED_CHANNEL = {"title": "chat", "url": "json://127.0.0.1/secret"}


@pytest.mark.parametrize(
    ("way", "typed", "channel"),
    [
        ("url", "", STORED_CHANNEL),
        ("url", " json://127.0.0.1/other", {"title": "chat", "url": "json://127.0.0.1/other"}),
        ("url_env", "CHAT_URL", {"title": "chat", "url_env": "CHAT_URL"}),
        ("url_env", "", {"title": "chat"}),
    ],
)
def test_an_empty_url_field_keeps_the_stored_url(way: str, typed: str, channel: dict[str, str]) -> None:
    assert channel_of(Channel(**STORED_CHANNEL), "chat", way, typed) == channel


@pytest.mark.translation
def test_all_services_are_described_in_both_languages() -> None:
    texts = [*URL_EXAMPLES, *(text for service in SERVICES.values() for text in (service.name, service.hint))]
    assert [text for text in texts if text not in CHINESE] == []


@in_both_languages
def test_a_new_contact_gets_the_language_of_the_console(
    open_page: Open, console: TutorialConsole, t: Translator
) -> None:
    with webhook() as (port, posted), console.tutorial.node.client() as admin:
        page = open_page("/contacts", locale=t.language)
        expect(page.locator(".q-select").filter(has_text=t("Language of alerts"))).to_contain_text(
            LANGUAGES[t.language]
        )
        page.get_by_label(t("URL"), exact=True).fill(f"http://127.0.0.1:{port}/")
        expect(page.get_by_role("radio", name=t("Webhook"))).to_be_checked()
        page.get_by_role("button", name=t("Send test")).click()
        title = posted.get(timeout=TIMEOUT)["title"]
        assert title == {"en": "trunkline: a test", "zh": "trunkline: 测试消息"}[t.language]
        page.get_by_role("button", name=t("Save contact")).click()
        page.get_by_role("button", name=t("Edit {name}", name=t("Webhook"))).click()
        select = page.get_by_role("dialog").locator(".q-select").filter(has_text=t("Language of alerts"))
        expect(select).to_contain_text(LANGUAGES[t.language])
        (channel,) = admin.get("contact_group", t("Webhook")).body["channels"]
        assert channel.get("language") == {"en": None, "zh": "zh"}[t.language]


def test_an_alert_is_set_up_with_three_clicks_and_delivered(open_page: Open, console: TutorialConsole) -> None:
    with webhook() as (port, posted):
        page = open_page("/")
        page.get_by_role("link", name="Alert contacts", exact=True).click()
        url = page.get_by_label("URL", exact=True)
        url.fill("https://hooks.slack.com/services/T1/B2")
        expect(page.get_by_role("radio", name="Slack")).to_be_checked()
        page.get_by_role("button", name="Save contact").click()
        expect(page.get_by_role("alert").filter(has_text="the URL of a Slack robot is")).to_be_visible()
        url.fill(f"http://127.0.0.1:{port}/s3cret-path")
        expect(page.get_by_role("radio", name="Webhook")).to_be_checked()
        page.get_by_role("button", name="Send test").click()
        expect(page.get_by_role("listitem").filter(has_text="json")).to_contain_text("Sent")
        assert posted.get(timeout=TIMEOUT)["title"] == "trunkline: a test"
        page.get_by_role("button", name="Save contact").click()
        contact = page.get_by_role("row").filter(has_text=f"http://127.0.0.1:{port}/…")
        expect(contact.get_by_role("switch", name="Webhook receives alerts for all access domains")).to_be_checked()
        expect(url).to_have_value("")  # the row may be shown before the form is cleared
        assert "s3cret-path" not in page.content()
        with console.tutorial.node.client() as admin:  # other tests have made this server flap
            admin.patch("settings", "global", {"alerts": {"flapping_seconds": 0}})
        console.tutorial.wait_until_failures_are_new()
        console.tutorial.servers["unicom"].kill()
        console.go(page, "/events?log=alerts")
        alert = page.get_by_role("listitem").filter(has_text="server-unicom is down").first
        expect(alert).to_contain_text("Delivered to Webhook (json)")
        assert "server-unicom" in posted.get(timeout=TIMEOUT)["title"]
        console.go(page, "/contacts")
        page.get_by_role("button", name="Edit Webhook").click()
        dialog = page.get_by_role("dialog")
        dialog.get_by_role("combobox", name="Severity").click()
        page.get_by_role("option", name="Only critical alerts").click()
        dialog.get_by_role("button", name="Preview").click()
        page.get_by_role("button", name="Apply").click()
        expect(contact).to_contain_text("Only critical alerts")
        page.get_by_role("button", name="Delete Webhook").click()
        confirmation = page.get_by_role("alertdialog").get_by_role("textbox")  # the loss of the last contact is harm
        confirmation.fill(confirmation.get_attribute("aria-label").removeprefix("Type “").removesuffix("” to confirm"))
        page.get_by_role("alertdialog").get_by_role("button", name="Delete").click()
        expect(contact).to_have_count(0)
    with Client(f"http://127.0.0.1:{console.tutorial.node.http}", console.token, accepts_harm=True) as admin:
        assert admin.list("contact_group").body == []


def test_others_than_admins_see_no_contacts(open_page: Open) -> None:
    page = open_page("/contacts", role="operator")
    expect(page.get_by_role("link", name="Recent alerts")).to_be_visible()
    expect(page.get_by_role("button", name="Save contact")).to_have_count(0)


@contextmanager
def webhook() -> Iterator[tuple[int, Queue[Any]]]:
    """A web server: its port, and the messages that it received."""
    posted: Queue[Any] = Queue()

    class Hook(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            posted.put(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(200)
            self.end_headers()

        def log_message(self, format: str, *args: Any) -> None:
            """Logs nothing."""

    with HTTPServer(("127.0.0.1", 0), Hook) as server:
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        try:
            yield server.server_port, posted
        finally:
            server.shutdown()
            thread.join()
