"""What pages show of others: marks of text direction in users' text, and the credit for the line table."""

from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.support.given import override

REVERSING = "disks \u202eswapped"


def test_a_reason_or_remark_reverses_nothing(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        client.patch("address", "server-mobile", {"remark": REVERSING}, why=REVERSING)
        client.put(override("server-mobile", "drain").model_copy(update={"reason": REVERSING}), why=REVERSING)
    page = open_page("/")
    for path in (
        "/",
        "/events",
        "/addresses",
        "/addresses/server-mobile",
        "/probe?view=explain&name=gtm.example.com&from=221.130.33.52",
    ):
        console.go(page, path)
        expect(page.locator("body")).to_contain_text("disks \ufffdswapped")
        assert "\u202e" not in page.locator("body").text_content(), path


def test_pages_link_to_the_source_of_the_line_table(open_page: Open) -> None:
    link = open_page("/lines").get_by_role("link", name="IP Geolocation by DB-IP")
    expect(link).to_be_visible()
    expect(link).to_have_attribute("href", "https://db-ip.com")
