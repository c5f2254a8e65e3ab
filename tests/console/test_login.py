"""Login and logout, sessions, language and time zone."""

from zoneinfo import ZoneInfo

import httpx
import pytest
from playwright.sync_api import Browser, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole
from tests.support.waiting import TIMEOUT
from trunkline.console.i18n import Translator, zone_of
from trunkline.console.parts.relative_time import format_time, parse_time


def test_pages_need_a_token(console: TutorialConsole, browser: Browser) -> None:
    with browser.new_context(locale="en-US") as context:
        page = context.new_page()
        page.goto(f"{console.url}/")
        expect(page.get_by_label("Token")).to_be_visible()
        expect(page.get_by_text("gtm.example.com")).to_have_count(0)


def test_a_wrong_token_is_refused_with_the_message_of_the_node(console: TutorialConsole, browser: Browser) -> None:
    with browser.new_context(locale="en-US") as context:
        page = context.new_page()
        page.goto(f"{console.url}/login")
        page.get_by_label("Token").fill("not-a-token")
        page.get_by_role("button", name="Log in").click()
        expect(page.get_by_role("alert")).to_contain_text("not known to the node")


def test_after_a_logout_the_token_is_needed_again(open_page: Open) -> None:
    page = open_page("/")
    page.get_by_role("button", name="Account").click()
    page.get_by_text("Log out").click()
    expect(page.get_by_label("Token")).to_be_visible()
    page.goto(page.url.replace("/login", "/"))
    expect(page.get_by_label("Token")).to_be_visible()


def test_a_logout_applies_to_all_tabs(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/")
    other = page.context.new_page()
    console.go(other, "/settings")
    page.get_by_role("button", name="Account").click()
    page.get_by_text("Log out").click()
    expect(other.get_by_label("Token")).to_be_visible()


def test_a_page_with_a_revoked_token_asks_for_another_one(open_page: Open, console: TutorialConsole) -> None:
    with console.tutorial.node.client() as client:
        token = client.create_token("leaves-soon", role="operator").secret
        page = open_page("/probe?name=gtm.example.com", token=token)
        staying = open_page("/")
        assert console.tutorial.node.log_lines("login to the console from 127.0.0.1 with the token leaves-soon")
        client.revoke_token("leaves-soon")
    expect(page.get_by_role("alert")).to_contain_text("your token was revoked; log in with another one")
    page.get_by_label("Token").fill(console.token)
    page.get_by_role("button", name="Log in").click()
    page.wait_for_url(f"{console.url}/probe?name=gtm.example.com")
    expect(staying.get_by_text("Live", exact=True)).to_be_visible()


def test_the_language_is_that_of_the_browser_until_another_is_selected(open_page: Open) -> None:
    page = open_page("/", locale="zh-CN")
    expect(page.get_by_role("heading", name="首页")).to_be_visible()
    assert page.evaluate("document.documentElement.lang") == "zh-CN"
    page.get_by_role("button", name="English").click()
    expect(page.get_by_role("heading", name="Home")).to_be_visible()
    page.reload()
    expect(page.get_by_role("heading", name="Home")).to_be_visible()


def test_the_browser_stores_no_token_and_sends_its_cookie_to_no_other_site(
    open_page: Open, console: TutorialConsole
) -> None:
    page = open_page("/")
    (cookie,) = [cookie for cookie in page.context.cookies() if cookie["name"] == "trunkline"]
    assert cookie["httpOnly"]
    assert cookie["sameSite"] == "Strict"
    assert console.token not in cookie["value"]
    assert console.token not in page.evaluate("JSON.stringify(localStorage) + document.documentElement.outerHTML")


def test_a_cookie_from_before_the_login_is_not_valid_afterwards(console: TutorialConsole) -> None:
    with httpx.Client(base_url=console.url, timeout=TIMEOUT) as person:
        person.get("/login")
        planted = dict(person.cookies)
        person.post("/session", data={"token": console.token})
        assert "gtm.example.com" in person.get("/domains").text
    assert "gtm.example.com" not in httpx.get(f"{console.url}/domains", cookies=planted, timeout=TIMEOUT).text


@pytest.mark.parametrize(("by", "secure"), [("http", False), ("https", True)])
def test_behind_a_tls_proxy_the_cookie_is_secure(console: TutorialConsole, by: str, secure: bool) -> None:
    response = httpx.get(f"{console.url}/login", headers={"X-Forwarded-Proto": by}, timeout=TIMEOUT)
    assert ("secure" in response.headers["set-cookie"].lower()) == secure


@pytest.mark.parametrize("path", ["/session", "/"])
def test_requests_from_other_sites_are_refused(console: TutorialConsole, path: str) -> None:
    sent = httpx.post(
        f"{console.url}{path}",
        data={"token": console.token},
        headers={"Origin": "http://evil.example"},
        timeout=TIMEOUT,
    )
    assert sent.status_code == 403


def test_a_proxy_may_add_the_default_port_to_the_host(console: TutorialConsole) -> None:
    headers = {"Origin": "https://gtm.example.com", "Host": "gtm.example.com:443", "X-Forwarded-Proto": "https"}
    assert (
        httpx.post(
            f"{console.url}/session", data={"token": console.token}, headers=headers, timeout=TIMEOUT
        ).status_code
        == 303
    )


@pytest.mark.parametrize("then", ["//evil.example/", "https://evil.example/", "/\\evil.example"])
def test_a_link_cannot_lead_elsewhere_after_the_log_in(console: TutorialConsole, then: str) -> None:
    sent = httpx.post(f"{console.url}/session", data={"token": console.token, "then": then}, timeout=TIMEOUT)
    assert sent.status_code == 303
    assert sent.headers["location"] == "/"


INTRUSION = """() => {
    window.refused = [];
    addEventListener("securitypolicyviolation", (one) => refused.push(one.effectiveDirective));
    document.body.insertAdjacentHTML("beforeend", "<img src='/nothing' onerror='window.ran = true'>");
    try { new WebSocket("ws://127.0.0.1:1") } catch {}
}"""


def test_nothing_is_loaded_from_other_hosts_and_no_foreign_script_runs(
    console: TutorialConsole, browser: Browser
) -> None:
    with browser.new_context() as context:
        page = context.new_page()
        requested = []
        page.on("request", lambda request: requested.append(request.url))
        response = page.goto(f"{console.url}/login")
        page.wait_for_load_state("networkidle")
        page.evaluate(INTRUSION)
        page.wait_for_function("refused.length >= 2")
        assert page.evaluate("[refused.toSorted(), window.ran]") == [["connect-src", "script-src-attr"], None]
    assert response is not None
    assert "frame-ancestors 'none'" in response.headers["content-security-policy"]
    assert [url for url in requested if not url.startswith((console.url, "data:"))] == []


def test_input_that_is_too_long_is_refused_and_not_repeated(console: TutorialConsole) -> None:
    with httpx.Client(base_url=console.url, follow_redirects=True, timeout=TIMEOUT) as person:
        response = person.post("/session", data={"token": "x" * 5_000, "then": "/probe?" + "y" * 5_000})
    assert response.status_code == 200
    assert "not known to the node" in response.text
    assert "xxxxx" not in response.text


def test_times_use_the_time_zone_of_the_browser(open_page: Open) -> None:
    page = open_page("/settings", timezone_id="Asia/Tokyo")
    expect(page.get_by_text("Asia/Tokyo")).to_be_visible()
    tokyo = Translator(zone=ZoneInfo("Asia/Tokyo"))
    elsewhere = Translator(zone=zone_of("UTC"))
    assert (format_time(tokyo, 0), format_time(elsewhere, 0)) == ("1970-01-01 09:00:00", "1970-01-01 00:00:00")
    assert (parse_time(tokyo, "1970-01-01T09:00:07"), parse_time(elsewhere, "1970-01-01T00:00")) == (7.0, 0.0)
    assert [zone_of(name) for name in ("", "../etc/passwd", "Mars/Phobos", "/", "Mars 9999")] == [None] * 5
    assert format_time(Translator(zone=zone_of("Mars/Phobos 330")), 0) == "1970-01-01 05:30:00"


def test_an_unknown_path_shows_a_message_and_a_link_to_the_home_page(open_page: Open, console: TutorialConsole) -> None:
    page = open_page("/", locale="zh-CN")
    response = page.goto(f"{console.url}/nowhere/at-all")
    assert response is not None
    assert response.status == 404
    expect(page.get_by_role("heading", name="页面不存在")).to_be_visible()
    page.get_by_role("link", name="首页").click()
    expect(page.get_by_role("heading", name="首页")).to_be_visible()


def test_the_link_to_skip_the_menu_gets_the_focus_first(open_page: Open) -> None:
    page = open_page("/zones")
    page.keyboard.press("Tab")
    expect(page.get_by_role("link", name="Skip to content")).to_be_focused()
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    expect(page.locator("#content :focus")).to_have_count(1)


def test_a_disconnected_page_is_not_shown_as_live(open_page: Open) -> None:
    page = open_page("/")
    expect(page.get_by_text("Live", exact=True)).to_be_visible()
    page.evaluate("window.socket.disconnect()")
    expect(page.get_by_text("Disconnected")).to_be_visible()
    expect(page.get_by_text("Live", exact=True)).to_be_hidden()
