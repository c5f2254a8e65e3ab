"""Flattened host names and ALIAS records in a browser, with a node that has a resolver of its own."""

import pytest
from playwright.sync_api import expect

from tests.console.accessibility import findings_in_both_themes
from tests.console.console_server import Console, running_console
from tests.console.steps import card, choose, enter
from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, running_node, running_servers
from tests.support.scripted_dns import scripted_dns
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator

ZH = Translator("zh")
CDN = "shop.cdn.example.net"
NEAR_NODE, NEAR_CARRIERS, DEAD = "127.5.0.1", "127.5.0.2", "127.5.0.3"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """A node with a name at the apex, its resolver, and its console."""
    state = tmp_path_factory.mktemp("flattening") / "state"
    port = free_port()
    with (
        running_servers(port, {"node": NEAR_NODE, "carriers": NEAR_CARRIERS}),
        scripted_dns({(CDN, "A"): [NEAR_NODE]}) as resolver,
        running_node(state, "--resolver", resolver.address) as node,
    ):
        resolver.for_subnets[CDN, "A"] = [NEAR_CARRIERS, DEAD]
        eventually(node.is_ready)
        documents = [
            given.zone("example.com", given.records("shop", "ALIAS", f"{CDN}.")),
            given.monitor("web", port=port, interval=1, timeout=1),
            given.address("origin", NEAR_NODE, monitors=["web"]),
            given.pool("Shop", ["origin"]),
            given.domain("example.com", ["Shop"]),
        ]
        with node.client() as client:
            client.apply(documents)
        with running_console(f"http://127.0.0.1:{node.http}", state) as url:
            yield node, resolver, Console(url)


@pytest.fixture
def open_page(site, browser):
    node, _, console = site
    contexts = []

    def open_it(path, locale="en-US"):
        contexts.append(browser.new_context(base_url=console.url, locale=locale, reduced_motion="reduce"))
        page = contexts[-1].new_page()
        console.open_page_as(page, path, (node.state / "token").read_text().strip())
        return page

    yield open_it
    for context in contexts:
        context.close()


def test_a_host_name_typed_into_an_ipv4_pool_is_flattened_and_shown_by_line(site, open_page):
    node, resolver, console = site
    page = open_page("/pools/Shop")
    page.get_by_role("button", name="Edit …").click()
    form = page.get_by_role("dialog")
    form.get_by_role("combobox", name="Add address").fill(CDN)
    expect(form.get_by_role("option")).to_contain_text("new address, flattened")
    page.keyboard.press("Enter")
    expect(form.locator(".preview")).to_contain_text(f"ALIAS {CDN}")
    form.get_by_role("button", name="Save", exact=True).click()
    eventually(lambda: node.ask(CLIENTS["mobile"], "example.com"), {NEAR_NODE, NEAR_CARRIERS}.__eq__)

    console.go(page, f"/addresses/{CDN}")
    mobile = page.locator(".hosts tbody tr").filter(has_text="China Mobile, North China")
    expect(mobile).to_contain_text("with a client subnet")
    expect(mobile.locator("div").filter(has_text=DEAD)).to_contain_text("Left out")
    assert findings_in_both_themes(page) == []
    page.get_by_role("button", name="Edit …").click()
    expect(form.get_by_role("switch", name="Flatten")).to_be_checked()
    form.get_by_role("button", name="Cancel").click()

    console.go(page, "/domains/example.com/A")
    expect(card(page, "Addresses", CDN)).to_contain_text(f"ALIAS {CDN}")
    panel = choose(page, "Addresses", CDN)
    expect(panel.locator(".hosts")).to_contain_text(DEAD)
    resolver.for_subnets[CDN, "A"] = [NEAR_CARRIERS]
    expect(panel.locator(".hosts")).not_to_contain_text(DEAD)

    console.go(page, f"/addresses/{CDN}")
    page.get_by_role("button", name="Edit …").click()
    enter(form.get_by_label("IP address or domain name"), NEAR_CARRIERS)
    expect(form.get_by_role("switch", name="Flatten")).to_be_hidden()
    expect(form.locator(".preview")).to_contain_text(NEAR_CARRIERS)
    form.get_by_role("button", name="Save", exact=True).click()
    with node.client() as client:
        eventually(lambda: not client.get("address", CDN).body.get("flatten"))


def test_an_alias_record_is_explained_and_its_failing_lookup_is_reported_in_chinese(site, open_page):
    node, resolver, console = site
    page = open_page(f"/probe?view=explain&name=shop.example.com&type=A&from={CLIENTS['mobile']}", "zh-CN")
    expect(page.get_by_role("status").filter(has_text=f"指向 {CDN} 的 ALIAS 记录")).to_be_visible()
    row = page.locator(".hosts tbody tr")
    expect(row).to_contain_text([NEAR_CARRIERS])
    console.go(page, "/zones/example.com")
    page.get_by_role("button", name=ZH("Add records")).click()
    for label, text in (("Host", "img"), ("Record type", "ALIAS"), ("Value", f"{CDN}.")):
        page.locator("tr.editing").get_by_label(ZH(label)).fill(text)
    page.keyboard.press("Control+Enter")
    page.get_by_role("button", name=ZH("Review and apply")).click()
    page.get_by_role("dialog").get_by_role("button", name=ZH("Apply"), exact=True).click()
    eventually(lambda: node.ask("192.0.2.53", "img.example.com"), {NEAR_NODE}.__eq__)
    with page.expect_download():
        page.get_by_role("button", name="导出区域文件").click()
    expect(page.get_by_text("BIND、Knot DNS 和 NSD 无法加载")).to_be_visible()
    resolver.fails = True
    try:
        console.go(page, "/")
        expect(page.get_by_text(f"无法解析 {CDN}").first).to_be_visible()
        expect(page.locator("ol.recent li").first).to_be_visible()
        expect(page.get_by_text(ZH("No problems: everything in use is available."))).to_be_hidden()
        console.go(page, f"/probe?view=explain&name=shop.example.com&type=A&from={CLIENTS['mobile']}")
        expect(page.locator(".hosts")).to_contain_text("最近一次解析失败")
    finally:
        resolver.fails = False
