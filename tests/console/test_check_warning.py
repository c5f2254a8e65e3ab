"""A check that passes with an unexpected status, in a browser: the address's page and Home."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import serious
from tests.console.translated_steps import in_both_languages
from tests.support import given
from tests.support.virtual_hosts import virtual_hosts
from trunkline.console.i18n import Translator


@in_both_languages
def test_the_warning_follows_the_status(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    statuses = {"127.0.0.1": 404}
    with virtual_hosts(statuses) as port, console.tutorial.node.client() as client:
        monitor = given.monitor("site", protocol="http", port=port, interval=1, timeout=1)
        client.apply([monitor, given.address("shop", "127.0.0.1", monitors=["site"])])
        page = open_page("/", locale=t.language)
        expect(page.locator(".problem-list li").filter(has_text=t("Unexpected status"))).to_contain_text("HTTP 404")

        console.go(page, "/addresses/shop")
        expect(page.locator(".check-warning")).to_contain_text("status_codes")
        expect(page.locator(".price")).to_contain_text("Mbit/s")
        assert serious(page) == []
        statuses["127.0.0.1"] = 200
        expect(page.locator(".check-warning")).to_be_hidden()
