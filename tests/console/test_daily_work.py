"""Daily work, in both languages: search, pick, correct mistakes, take servers out and put them back."""

import re
from collections.abc import Callable, Iterator
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.console.accessibility import findings, findings_in_both_themes
from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.console.steps import CANVAS, EVERY_CHANGE, card, enter
from tests.console.translated_steps import TRANSLATORS
from tests.support.given import address, domain, monitor, override
from tests.support.ports import free_port
from tests.support.processes import MOBILE, UNICOM
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.results.logs import LoggedAlert

COUNT_CLICKS = "addEventListener('mousedown', () => sessionStorage.clicks = +(sessionStorage.clicks ?? 0) + 1, true)"


@pytest.fixture(params=TRANSLATORS)
def t(request: pytest.FixtureRequest) -> Translator:
    return request.param


@pytest.fixture
def visit(open_page: Open, t: Translator) -> Callable[..., Page]:
    """`open_page` in the language of the test."""
    return lambda path, **options: open_page(path, locale={"en": "en-US", "zh": "zh-CN"}[t.language], **options)


@pytest.fixture
def client(console: TutorialConsole) -> Iterator[Client]:
    with console.tutorial.node.client() as found:
        yield found


def button(within: Page | Locator, name: str) -> Locator:
    return within.get_by_role("button", name=name, exact=True)


def test_a_server_is_taken_out_with_three_clicks_and_put_back_with_two(
    visit: Open, t: Translator, console: TutorialConsole
) -> None:
    page = visit("/settings")
    node = console.tutorial.node
    page.add_init_script(COUNT_CLICKS)
    console.go(page, "/")
    page.get_by_role("navigation").get_by_role("link", name=t("Servers")).click()
    page.wait_for_function("location.pathname === '/addresses' && window.did_handshake")
    button(page, t("Drain {name}", name="server-unicom")).click()
    dialog = page.get_by_role("dialog")
    expect(dialog.locator(".changed-answers")).to_contain_text(re.compile(f"{UNICOM}.*{MOBILE}"))
    expect(dialog.get_by_label(t("Reason (visible to all users)"))).to_be_focused()
    page.keyboard.type("disks")
    button(dialog, t("Drain")).click()
    eventually(node.answers, lambda answers: answers["unicom"] == {MOBILE})
    assert page.evaluate("sessionStorage.clicks") == "3"
    console.go(page, "/")
    button(page, t("Put back …")).click()
    button(dialog, t("Apply")).click()
    eventually(node.answers, lambda answers: answers["unicom"] == {UNICOM})
    assert page.evaluate("sessionStorage.clicks") == "5"


def test_a_server_with_one_failing_monitor_is_on_home_and_its_form_can_take_it_out(
    visit: Open, t: Translator, console: TutorialConsole, client: Client
) -> None:
    common = {"interval": 1, "timeout": 1, "evaluation_count": 1}
    client.apply(
        [
            monitor("port", protocol="tcp", port=console.tutorial.port, **common),
            monitor("shop", protocol="http", port=free_port(), **common),
        ]
    )
    client.patch("address", "server-unicom", {"monitors": ["port", "shop"], "judgement": "any_ok"})
    problem = visit("/").locator(".problem-list > li")
    expect(problem).to_contain_text(re.compile(f"{t('Failing server')}.*server-unicom.*shop.*{t('at least one')}"))
    expect(problem).to_contain_text({"en": "still get ", "zh": "仍然解析到 "}[t.language] + "server-unicom")
    assert console.tutorial.node.answers()["unicom"] == {UNICOM}
    button(problem, t("Edit …")).click()
    form = problem.page.get_by_role("dialog")
    form.get_by_text(t("at least one"), exact=True).click()  # without opening "More"
    problem.page.get_by_role("option", name=t("all"), exact=True).click()
    expect(form.locator(".changed-answers")).to_contain_text(MOBILE)
    button(form, t("Save")).click()
    eventually(console.tutorial.node.answers, lambda answers: answers["unicom"] == {MOBILE})


def test_lists_and_the_search_find_what_rows_show(
    visit: Open, t: Translator, console: TutorialConsole, client: Client
) -> None:
    client.apply([domain("shop.example.com", ["Mobile"], policy="weight"), override("server-unicom", "drain")])
    page = visit("/domains")
    gtm = ["gtm.example.com"]
    shop = ["shop.example.com"]
    for typed, names in (
        ("China Telecom", gtm),
        ("Weighted", shop),
        ("中国电信", gtm),
        (t("Weighted") + " example", shop),
        ("127.2.2.2", gtm),
        ("no such thing", []),
        ("不可用的地址池：Unicom", gtm),
    ):
        page.get_by_label(t("Search"), exact=True).fill(typed)
        expect(page.locator("tbody .name")).to_have_text(names)
    console.go(page, "/addresses")
    for typed, names in (("摘除", ["server-unicom"]), ("Up Telecom", ["server-telecom"]), ("Drain", ["server-unicom"])):
        page.get_by_label(t("Search"), exact=True).fill(typed)
        expect(page.locator(".objects .name")).to_have_text(names)
    page.keyboard.press("Control+k")
    for typed, expected in (("摘除", "server-unicom"), ("广东电信", "cn_telecom_guangdong"), ("地址池", t("Pools"))):
        page.get_by_role("combobox", name=t("Search everything")).fill(typed)
        expect(page.get_by_role("option").filter(has_text=expected)).to_have_count(1)


def test_viewers_are_offered_no_change(visit: Open, t: Translator, console: TutorialConsole, client: Client) -> None:
    client.patch("pool", "Unicom", {"remark": "has a previous version"})
    client.put(override("server-unicom", "drain"))
    page = visit(CANVAS, role="viewer")
    details = page.get_by_role("complementary")
    for column, name in (("Access domain", "gtm.example.com"), ("Pools", "Unicom"), ("Addresses", "server-mobile")):
        card(page, t(column), name).click()
        expect(details.get_by_role("heading", name=name)).to_be_visible()
        expect(details.locator(".revisions li").first).to_be_visible()
        expect(details.get_by_role("button")).to_have_accessible_name(t("Close"))  # the only one
    expect(button(page, t("Edit")).or_(page.locator("[draggable=true]"))).to_have_count(0)
    for path in ("/", "/addresses", "/pools/Unicom"):
        console.go(page, path)
        expect(page.locator("main")).to_contain_text("server-unicom")
        expect(page.locator("main button.q-btn:visible:not(.doctor .between button)")).to_have_count(0)
    client.delete("access_domain", "gtm.example.com/A")
    expect(page.locator("main")).not_to_contain_text("gtm.example.com")
    console.go(page, "/")
    expect(page.locator("main")).to_contain_text(t("No access domains yet"))
    expect(button(page, t("New access domain"))).to_have_count(0)


def test_mistakes_are_explained_below_their_field_and_the_text_stays(
    visit: Open, t: Translator, client: Client
) -> None:
    client.put(address("second", endpoint=MOBILE))
    page = visit("/pools/Unicom")
    button(page, t("Edit …")).click()
    form = page.get_by_role("dialog")
    field = form.get_by_role("combobox", name=t("Add address: name or IP address"))
    members = form.locator("ol > li")
    enter(field, "127.9.9")
    nothing = t("Nothing matches “{text}”. Check the spelling, or type less.", text="127.9.9")
    expect(field).to_have_accessible_description(nothing)
    expect(field).to_have_value("127.9.9")
    enter(field, MOBILE)
    expect(field).to_have_accessible_description(t("“{text}” can mean several. Choose one:", text=MOBILE))
    expect(field).to_have_value(MOBILE)
    expect(form.get_by_role("option")).to_have_count(2)
    assert findings(page, "[role=dialog]") == []
    form.get_by_role("option", name="second").click()
    expect(members).to_contain_text(["server-unicom", "second"])
    field.fill("tele")
    button(form, t("Save")).click()
    expect(field).to_have_accessible_description(re.compile("“tele”"))
    assert len(client.get("pool", "Unicom").body["addresses"]) == 1


def test_a_refusal_is_shown_in_its_dialog_or_else_legibly(visit: Open, t: Translator, client: Client) -> None:
    page = visit("/addresses")
    button(page, t("Drain {name}", name="server-unicom")).click()
    dialog = page.get_by_role("dialog")
    button(dialog, t("Drain")).click()
    expect(dialog.locator(".q-field--error")).to_contain_text(t("Say why, so that others know when it may end."))
    dialog.get_by_role("textbox").fill("mine")
    client.put(override("server-unicom", "down"))
    button(dialog, t("Drain")).click()
    expect(dialog).to_contain_text({"en": "already drained or forced", "zh": "已被摘除或处于强制状态"}[t.language])
    expect(dialog.get_by_role("textbox")).to_have_value("mine")
    button(dialog, t("Cancel")).click()
    put_back = button(page, t("Put back {name}", name="server-unicom"))
    put_back.click()
    dialog.get_by_label(t("Reason (saved in the history)")).fill("repaired")
    client.put(override("server-unicom", "drain"))
    button(dialog, t("Apply")).click()
    for part in (page.locator(".q-notification__message"), button(page.locator(".q-notification"), t("Close"))):
        expect(part).to_have_css("color", "rgb(255, 255, 255)")  # axe does not judge the button
    expect(dialog).to_have_count(0)
    assert findings_in_both_themes(page) == []
    put_back.click()
    expect(dialog.get_by_role("textbox")).to_have_value("repaired")


def test_a_drain_warns_of_names_that_have_no_other_server(
    visit: Open, t: Translator, console: TutorialConsole, client: Client
) -> None:
    client.apply([domain(f"{name}.example.com", ["Unicom"]) for name in "abc"])
    page = visit("/addresses")
    button(page, t("Drain {name}", name="server-unicom")).click()
    warning = {"en": "3 names will have no working server", "zh": "3 个域名将没有可用的服务器"}
    expect(page.locator(".harm")).to_contain_text(warning[t.language])
    client.put(override("server-unicom", "drain"))
    assert console.tutorial.node.ask("192.0.2.99", "a.example.com") == {UNICOM}
    assert client.plan([override("server-unicom", "down")]).warnings == ()  # it is no news


def test_a_drain_causes_an_alert_if_the_user_asks_for_it(visit: Open, t: Translator, client: Client) -> None:
    client.put(EVERY_CHANGE)
    page = visit("/addresses")
    button(page, t("Drain {name}", name="server-telecom")).click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_role("textbox").fill("disks")
    dialog.get_by_role("checkbox", name=t("Send alerts about it meanwhile")).click()
    button(dialog, t("Drain")).click()
    expect(dialog).to_have_count(0)
    since = client.get("override", "server-telecom").body["since"]
    alerts = eventually(lambda: client.log(LoggedAlert, key="Telecom", since=since))
    assert alerts[0].not_sent is None


def test_enter_takes_the_suggestion_for_words_in_any_order(
    visit: Open, t: Translator, console: TutorialConsole
) -> None:
    page = visit(CANVAS)
    button(page, t("Edit")).click()
    form = page.get_by_role("dialog")
    field = form.get_by_role("combobox", name=t("Line for {name}", name="Telecom"))
    chips = form.locator("ol > li").nth(1).locator(".q-chip")
    for count, typed in ((2, "广东电信"), (3, "beij telec"), (5, "上海电信，江苏电信")):
        enter(field, typed)
        expect(chips).to_have_count(count)
        expect(field).to_be_focused()
    enter(field, "中国联通，广东联通")  # the second has all words of the first
    expect(chips).to_have_count(7)
    field.fill("浙江")
    expect(form.get_by_role("option").nth(1)).to_contain_text("浙江")
    second = form.get_by_role("option").nth(1).locator("span").first.inner_text()
    field.press("ArrowDown")
    field.press("Enter")
    places = {"en": ["Guangdong", "Beijing", "Shanghai", "Jiangsu"], "zh": ["广东", "北京", "上海", "江苏"]}[t.language]
    expect(chips).to_contain_text([*places, second])
    button(form, t("Cancel")).click()

    console.go(page, "/probe?name=example.com")
    name = page.get_by_role("combobox", name=t("Domain name"))
    name.click()
    name.fill("gt")
    expect(page.get_by_role("option")).to_have_text(["gtm.example.com"])
    name.press("Enter")
    expect(page).to_have_url(re.compile("name=gtm.example.com"))


def test_options_that_arrive_after_the_typing_are_filtered(visit: Open, t: Translator) -> None:
    """No access domain contains the first name, so the match can only arrive after the typing."""
    page = visit("/probe?name=www.example.org")
    name = page.get_by_role("combobox", name=t("Domain name"))
    name.click()
    name.fill("gt")
    expect(page.get_by_role("option")).to_have_text(["gtm.example.com"])


def test_times_in_reasons_are_in_the_time_zone_of_the_browser_from_the_first_page_on(
    visit: Open, client: Client
) -> None:
    client.put(override("server-unicom", "drain"))
    since = datetime.fromtimestamp(client.get("override", "server-unicom").body["since"], ZoneInfo("Asia/Shanghai"))
    page = visit("/addresses/server-unicom", timezone_id="Asia/Shanghai")
    expect(page.locator(".object-reason")).to_contain_text(f"{since:%Y-%m-%d %H:%M:%S}")
    expect(page.locator("main")).not_to_contain_text("UTC")
