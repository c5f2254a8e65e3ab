"""The lists and pages of pools, addresses and monitors, while servers fail and operators act."""

import re

from playwright.sync_api import Locator, Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import choose, serious
from tests.support.given import monitor


def row(page: Page, name: str) -> Locator:
    return page.get_by_role("row").filter(has=page.get_by_role("link", name=name, exact=True))


def test_a_failed_server_is_found_from_home_with_its_error_and_everything_that_uses_it(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/addresses")
    expect(page).to_have_url(re.compile("/addresses$"))
    expect(row(page, "server-unicom")).to_contain_text(re.compile(r"Up.* ms"))
    console.tutorial.servers["unicom"].kill()
    expect(row(page, "server-unicom")).to_contain_text("Refused")
    console.go(page, "/addresses?state=unavailable")
    expect(row(page, "server-unicom")).to_be_visible()
    expect(row(page, "server-mobile")).to_have_count(0)
    console.go(page, "/")
    page.locator(".board").get_by_role("link", name="server-unicom").click()
    expect(page.get_by_role("heading", name="server-unicom", level=1)).to_be_visible()
    expect(page.get_by_role("row", name=re.compile("this node"))).to_contain_text("Refused")
    expect(page.get_by_role("link", name="Unicom", exact=True)).to_be_visible()
    expect(page.get_by_role("link", name="gtm.example.com A")).to_be_visible()


def test_addresses_are_filtered_by_the_keyboard(open_page: Open) -> None:
    page = open_page("/addresses")
    expect(row(page, "server-mobile")).to_be_visible()
    page.get_by_label("Search", exact=True).focus()
    page.keyboard.type("telecom")
    expect(row(page, "server-mobile")).to_have_count(0)
    expect(row(page, "server-telecom")).to_be_visible()
    expect(page).to_have_url(re.compile("search=telecom"))
    page.keyboard.type(" of nobody")
    expect(page.get_by_text("Nothing has that name and state.")).to_be_visible()


def test_a_pool_is_renamed_with_all_references_to_it(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/pools/Mobile")
    newest_period = page.locator(".periods time").first.inner_text()
    page.get_by_role("button", name="Edit …").click()
    page.get_by_label("Name", exact=True).fill("Telecom")
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_role("alert").filter(has_text="Telecom")).to_be_visible()
    page.get_by_label("Name", exact=True).fill("Mobile South")
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page).to_have_url(re.compile("/pools/Mobile%20South$"))
    expect(page.get_by_role("link", name="gtm.example.com A")).to_be_visible()
    expect(page.locator(".revisions li").first).to_contain_text("renamed Pool Mobile to Mobile South")
    expect(page.locator(".revisions li").nth(1)).to_be_visible()
    expect(page.locator(".periods")).to_contain_text(newest_period)
    expect(open_page("/", locale="zh-CN").locator(".recent li").first).to_contain_text(
        "将地址池 Mobile 改名为 Mobile South"
    )
    with console.tutorial.node.client() as client:
        client.rename("pool", "Mobile South", "Mobile")


def test_the_page_of_a_monitor_without_addresses_has_no_empty_card(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        client.put(monitor("spare"))
    page = open_page("/monitors/spare")
    expect(page.get_by_text("No address uses it.").first).to_be_visible()
    cards = page.locator("#content section.panel:visible")
    assert [text for text in cards.all_inner_texts() if not text.strip()] == []


def test_an_address_is_drained_with_a_countdown_and_not_deleted_while_it_is_used(open_page: Open) -> None:
    page = open_page("/addresses/server-mobile")
    expect(page).to_have_url(re.compile("/addresses/server-mobile$"))
    page.get_by_role("button", name="More", exact=True).click()
    page.get_by_role("menuitem", name="Delete …").click()
    dialog = page.get_by_role("dialog", name="server-mobile is in use")
    expect(dialog.get_by_role("link")).to_have_text(["Global", "Mobile"])
    dialog.get_by_role("button", name="Close").click()
    page.get_by_role("button", name="Edit …").click()
    page.get_by_role("dialog", name="Edit server-mobile").get_by_role("button", name="Cancel").click()
    page.get_by_role("button", name="Drain …").click()
    page.get_by_label("Reason").fill("new disk")
    page.get_by_role("button", name="Drain", exact=True).click()
    expect(page.get_by_text(re.compile(r"leaves most caches, also of browsers, in \d+ s"))).to_be_visible()
    page.get_by_role("button", name="Put back …").click()
    page.get_by_role("button", name="Apply", exact=True).click()
    expect(page.get_by_role("button", name="Drain …")).to_be_visible()


def test_any_object_is_found_by_the_keyboard(open_page: Open) -> None:
    page = open_page("/")
    page.keyboard.press("Control+k")
    page.keyboard.type("127.3")
    expect(page.get_by_role("option")).to_have_text([re.compile("server-unicom")])
    assert serious(page) == []
    page.keyboard.press("Escape")
    expect(page.get_by_role("dialog")).to_have_count(0)
    page.get_by_role("button", name="Search", exact=True).click()
    page.keyboard.type("unicom")
    options = page.get_by_role("option")
    expect(options.first).to_contain_text("Unicom")
    expect(options.first).to_have_attribute("aria-selected", "true")
    page.keyboard.press("ArrowDown")
    expect(options.nth(1)).to_have_attribute("aria-selected", "true")
    page.keyboard.press("ArrowUp")
    page.keyboard.press("Enter")
    expect(page).to_have_url(re.compile("/pools/Unicom$"))


def test_the_search_finds_tokens_and_records(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        records = client.get("zone", "example.com").body["records"]
        client.patch("zone", "example.com", {"records": [*records, {"name": "ftp", "type": "TXT", "data": "proof=7"}]})
    page = open_page("/")
    page.keyboard.press("Control+k")
    for typed, kind in (("proof", "Record"), ("local", "Token"), ("mail.example.com", "Zone"), ("ftp.exa", "Record")):
        page.get_by_role("combobox", name="Search everything").fill(typed)
        expect(page.get_by_role("option").filter(has_text=kind)).to_have_count(1)
    page.keyboard.press("Enter")
    expect(page.locator("tr.record")).to_have_text([re.compile("proof=7")])


def test_the_name_that_users_type_confirms_a_deletion(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        client.patch("access_domain", "gtm.example.com/A", {"public_names": ["www.example.net"]})
        page = open_page("/domains/gtm.example.com/A")
        choose(page, "Access domain", "gtm.example.com").get_by_role("button", name="Delete …").click()
        page.get_by_label("Type “gtm.example.com” to confirm").fill("www.example.net")
        page.get_by_role("button", name="Delete", exact=True).click()
        expect(page.get_by_text("Applied as revision")).to_be_visible()
        assert not client.list("access_domain").body


def test_the_pages_of_a_deleted_name_offer_nothing(open_page: Open, console: TutorialConsole) -> None:
    created = open_page("/domains/new?created=gtm.example.com/A")
    expect(created.get_by_text("gtm.example.com was created")).to_be_visible()
    canvas = open_page("/domains/gtm.example.com/A")
    edit = canvas.get_by_role("button", name="Edit", exact=True)
    expect(edit).to_be_visible()
    with console.tutorial.node.client() as client:
        client.delete("access_domain", "gtm.example.com/A")
    expect(edit).to_be_hidden()
    expect(created.get_by_text("gtm.example.com was created")).to_be_hidden()
