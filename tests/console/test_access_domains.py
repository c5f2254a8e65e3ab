"""The list of access domains: filters, order, and changes of many with few clicks."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import READY, TutorialConsole
from tests.console.steps import card, choose
from tests.console.translated_steps import CLIENT, agree, button, in_both_languages, preview
from tests.support.given import address, domain, pool, zone
from tests.support.processes import CLIENTS, MOBILE, TELECOM, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.reasons.reason import Reason
from trunkline.results.status import DomainStatus

EN = Translator()

COUNT_CLICKS = "addEventListener('pointerdown', () => sessionStorage.clicks = +(sessionStorage.clicks ?? 0) + 1, true)"


@pytest.fixture
def client(console: TutorialConsole) -> Iterator[Client]:
    """With 120 names that use the pool Old: 50 of the shop, and 70 others."""
    names = [*(f"shop{number}" for number in range(50)), *(f"site{number}" for number in range(70))]
    domains = [domain(f"{name}.example.com", ["Old"]) for name in names]
    with console.tutorial.node.client() as found:
        found.apply([pool("Old", ["server-mobile"]), *domains])
        yield found


def home_with_counter(open_page: Open) -> Page:
    page = open_page("/")
    page.add_init_script(COUNT_CLICKS)
    page.evaluate(COUNT_CLICKS)
    return page


def follow(page: Page, link: str, path: str, within: str = "navigation") -> None:
    page.get_by_role(within).get_by_role("link", name=link, exact=True).first.click()  # type: ignore[arg-type]
    page.wait_for_url(f"**{path}")
    page.wait_for_function(READY)


def type_into(page: Page, label: str, text: str) -> None:
    """A field that has the focus already needs no click."""
    expect(page.get_by_label(label, exact=True)).to_be_focused()
    page.keyboard.type(text)


def select_all(page: Page, label: str, text: str, count: int) -> None:
    follow(page, "Access domains", "/domains")
    page.get_by_role("search").get_by_label(label, exact=True).click()
    page.keyboard.type(text)
    page.get_by_role("checkbox", name=f"Select all {count}", exact=True).click()


def test_the_ttl_of_50_names_is_changed_in_six_clicks(
    open_page: Open, client: Client, console: TutorialConsole
) -> None:
    page = home_with_counter(open_page)
    select_all(page, "Search", "shop", 50)
    button(page, "Change TTL …").click()
    type_into(page, "New TTL (seconds)", "3O\n")
    expect(page.get_by_role("dialog").get_by_role("alert").filter(has_text="3O")).to_be_visible()
    page.keyboard.press("Backspace")
    page.keyboard.type("0")
    button(page, "Preview").click()
    expect(preview(page, EN)).to_contain_text("50 access domains · changed")
    expect(preview(page, EN)).to_contain_text("ttl 60 → 30")
    agree(page, EN)
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    assert page.evaluate("+sessionStorage.clicks") == 6
    ttls = [console.tutorial.node.response(CLIENT, f"{name}.example.com").answer[0].ttl for name in ("shop49", "site1")]
    assert (ttls, sum(status.ttl == 30 for status in client.statuses(DomainStatus))) == ([30, 60], 50)


def test_a_pool_is_replaced_in_120_names_in_six_clicks(
    open_page: Open, client: Client, console: TutorialConsole
) -> None:
    page = home_with_counter(open_page)
    select_all(page, "Pool", "Old", 120)
    button(page, "Replace pool …").click()
    type_into(page, "Pool in its place", "Uni\n")
    button(page, "Preview").click()
    expect(preview(page, EN).get_by_role("row").filter(has_text="120 access domains")).to_contain_text(UNICOM)
    agree(page, EN)
    expect(page.get_by_text("No access domains found.")).to_be_visible()
    assert page.evaluate("+sessionStorage.clicks") == 6
    assert console.tutorial.node.ask(CLIENT, "site69.example.com") == {UNICOM}
    assert len(client.statuses(DomainStatus, pool="Unicom")) == 121


def test_a_pool_that_120_names_use_is_deleted_in_one_change(open_page: Open, client: Client) -> None:
    page = open_page("/pools/Old")
    button(page, "Delete …").click()
    button(page, "Preview").click()
    expect(preview(page, EN).locator(".warned summary")).to_contain_text("120 access domains: ")
    expect(preview(page, EN).get_by_label("Type “120” to confirm")).to_be_in_viewport()
    button(page, "Back").click()
    page.get_by_label("Pool in its place").click()
    type_into(page, "Pool in its place", "Telecom")
    button(page, "Preview").click()
    expect(preview(page, EN)).to_contain_text("Pool Old · deleted")
    expect(preview(page, EN).get_by_role("row").filter(has_text="120 access domains")).to_contain_text(TELECOM)
    agree(page, EN)
    expect(page.get_by_text("There is no object of this name.")).to_be_visible()
    assert len(client.history("pool", "Old", limit=1)) == 1
    assert len(client.history(limit=1)[0].changes) >= 121


def test_names_are_filtered_sorted_and_selected_one_by_one(
    open_page: Open, client: Client, console: TutorialConsole
) -> None:
    for name, count in (("site7", 300), ("shop3", 200)):
        for _ in range(count):
            assert console.tutorial.node.ask(CLIENTS["mobile"], f"{name}.example.com") == {MOBILE}
    page = open_page("/domains?order=queries&pool=Old")
    names = page.locator("tbody a.name")
    filters = page.get_by_role("search")
    expect(names.nth(1)).to_have_text("shop3.example.com")
    expect(names.first).to_have_text("site7.example.com")
    for name in ("site7", "shop3"):
        page.get_by_role("checkbox", name=f"Select {name}.example.com").click()
    expect(page.get_by_text("2 selected")).to_be_visible()
    button(page, "Disable").evaluate("one => { one.click(); one.click() }")  # both before the preview opens
    agree(page, EN, "2")
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    filters.get_by_role("combobox", name="State").click()
    page.get_by_role("option", name="Disabled").click()
    expect(names).to_have_count(2)
    page.get_by_role("checkbox", name="Select all 2").click()
    page.get_by_role("checkbox", name="Select shop3.example.com").click()
    expect(page.get_by_text("1 selected")).to_be_visible()
    button(page, "Enable").click()
    agree(page, EN)
    expect(names).to_have_text(["shop3.example.com"])
    console.go(page, "/domains?zone=example.com")
    for label, text, count in (("Line", "China Telecom", 1), ("IP address", UNICOM, 1), ("Zone", "example.org", 0)):
        filters.get_by_label(label, exact=True).fill(text)
        expect(names).to_have_count(count)
        filters.get_by_label(label, exact=True).fill("")
        expect(names).to_have_count(25)


@in_both_languages
def test_the_search_finds_what_rows_show_and_exactly_those_are_changed(
    open_page: Open, client: Client, t: Translator
) -> None:
    client.apply([domain(f"{name}.example.com", ["Old"], policy="weight", ttl=777) for name in ("shop1", "site1")])
    page = open_page("/domains", locale=t.language)
    for typed, names in (("777", ["shop1", "site1"]), ("777 Unicom", []), ("中国电信", ["gtm"])):
        page.get_by_label(t("Search"), exact=True).fill(typed)
        expect(page.locator("tbody a.name")).to_have_text([f"{name}.example.com" for name in names])
    page.get_by_label(t("Search"), exact=True).fill(f"{t('Weighted')} old")
    page.get_by_role("checkbox", name=t("Select all {count}", count=2), exact=True).click()
    button(page, t("Disable")).click()
    expect(page.locator(".plan-fields")).to_have_text({"en": "enabled true → false", "zh": "启用 开 → 关"}[t.language])
    agree(page, t, "2")
    expect(page.locator("tbody .chip")).to_contain_text([t("Disabled")] * 2)
    assert [status.name for status in client.statuses(DomainStatus, enabled=False)] == [
        "shop1.example.com",
        "site1.example.com",
    ]


def test_selected_names_that_have_left_the_list_are_not_changed(open_page: Open, client: Client) -> None:
    page = open_page("/domains?pool=Old&search=shop4")
    for name in ("shop4", "shop40", "shop41"):
        page.get_by_role("checkbox", name=f"Select {name}.example.com").click()
    expect(page.get_by_text("3 selected")).to_be_visible()
    client.patch("access_domain", "shop40.example.com/A", {"pools": ["Telecom"]})
    client.delete("access_domain", "shop41.example.com/A")
    expect(page.get_by_text("1 selected")).to_be_visible()
    button(page, "Disable").click()
    agree(page, EN, "shop4.example.com")
    expect(page.get_by_text("Applied as revision")).to_be_visible()
    assert [status.name for status in client.statuses(DomainStatus, enabled=False)] == ["shop4.example.com"]


def test_a_short_list_has_one_search_field_and_buttons_only_after_a_selection(open_page: Open) -> None:
    page = open_page("/domains")
    select_all = page.get_by_role("checkbox", name="Select all 1", exact=True)
    expect(select_all).to_be_visible()
    expect(page.locator(".domain-filters .search:visible")).to_have_count(1)
    expect(button(page, "Disable")).to_be_hidden()
    select_all.click()
    expect(button(page, "Disable")).to_be_visible()


def test_a_viewer_can_select_nothing(open_page: Open) -> None:
    page = open_page("/domains", role="viewer")
    expect(page.get_by_text("Names: 1")).to_be_visible()
    expect(page.locator("main").get_by_role("checkbox").or_(button(page, "Disable"))).to_have_count(0)


@in_both_languages
def test_a_cname_to_a_missing_name_is_down(open_page: Open, console: TutorialConsole, t: Translator) -> None:
    node = console.tutorial.node
    with node.client() as client:
        target = [address("cdn", "gone.example.net"), pool("CDN", ["cdn"], type="domain")]
        client.apply([zone("example.net"), *target, domain("www.example.net", ["CDN"])])
    assert node.response(CLIENT, "www.example.net").rcode().name == "NXDOMAIN"
    page = open_page("/domains", locale=t.language)
    row = page.get_by_role("row", name="www.example.net")
    expect(row.locator(".chip")).to_contain_text(t("Down"))
    expect(row).to_contain_text({"en": "gone.example.net does not exist", "zh": "不存在 gone.example.net"}[t.language])
    console.go(page, "/")
    expect(page.locator(".problems")).to_contain_text("NXDOMAIN")
    expect(page.locator(".problems h2")).to_contain_text(t.reason(Reason("name_is_down", name="www.example.net")))
    console.go(page, "/domains/www.example.net/A")
    expect(card(page, t("Lines"), t("Everyone"))).to_contain_text(t("All down"))


def test_a_name_with_both_versions_is_one_row_and_changes_as_one(open_page: Open, console: TutorialConsole) -> None:
    name = "shop.example.com"
    with console.tutorial.node.client() as client:
        ipv6 = [address("six", "::1"), pool("Six", ["six"], type="IPv6"), domain(name, ["Six"], type="AAAA")]
        client.apply([*ipv6, domain(name, ["Mobile"], public_names=["shop.example.org"])])

        def values(field: str) -> list[object]:
            return [body[field] for body in client.list("access_domain", name=name).body]

        page = open_page("/domains?pool=Six")
        expect(page.locator("tbody a.name")).to_have_text(["shop.example.org"])
        page.get_by_role("checkbox", name="Select all 1").click()
        button(page, "Disable").click()
        agree(page, EN, name)
        expect(page.locator("tbody .chip")).to_contain_text(["Disabled"])
        assert values("enabled") == [False, False]

        page.keyboard.press("Control+k")
        page.keyboard.type("shop.example.org")
        expect(page.get_by_role("option")).to_have_count(1)
        page.keyboard.press("Enter")
        page.wait_for_url(f"**/domains/{name}/A")
        page.wait_for_function(READY)
        button(page, "Edit").click()
        page.get_by_label("Names that users type").fill("store.example.org")
        button(page, "Save").click()
        expect(page.get_by_text("Public name: store.example.org")).to_be_visible()
        assert values("public_names") == [["store.example.org"]] * 2

        choose(page, "Access domain", name)
        button(page, "Enable").click()
        agree(page, EN)
        expect(page.get_by_role("dialog")).to_have_count(0)
        eventually(lambda: values("enabled") == [True, True])
        button(page, "Delete …").click()
        expect(page.get_by_role("alertdialog")).to_contain_text("Pool Six")
        page.get_by_label(f"Type “{name}” to confirm").fill(name)
        button(page, "Delete").click()
        expect(page.get_by_text("Access domain not found.")).to_be_visible()
        deleted = {change.key for change in client.history(limit=1)[0].changes}
        assert deleted == {f"{name}/A", f"{name}/AAAA", "Six", "six"}
