"""Every page with two hundred access domains while a server is down: what it shows, its width, no axe findings."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.console.accessibility import findings, findings_in_both_themes
from tests.console.console_server import TutorialConsole
from tests.console.steps import IS_AS_WIDE_AS_THE_WINDOW, PHONE, SIZES, TABLES_THAT_SCROLL, untranslated
from tests.support.given import domain
from tests.support.processes import MOBILE
from tests.support.waiting import eventually
from trunkline.console.pages import all_pages

EXAMPLES = {
    "/domains/{name:path}/{type}": "/domains/gtm.example.com/A",
    "/zones/{name:path}": "/zones/example.com",
    "/probe": "/probe?view=explain&name=gtm.example.com&from=221.130.33.52",
    "/settings": "/settings?part=general",
    "/incidents/{id}": "/incidents/20200101-000000",
    "/pools/{name}": "/pools/Global",
    "/addresses/{name}": "/addresses/server-mobile",
    "/addresses/{name}/server": "/addresses/server-mobile/server",
    "/monitors/{name}": "/monitors/web",
}
PATHS = [EXAMPLES.get(page.path, page.path) for page in all_pages()] + ["/probe?view=places"]
PATHS += ["/weak-points?view=simulate&line=mobile", "/domains/new?created=gtm.example.com/A"]

NAMES = 200
SHOWN = {
    "/": {
        "en": [
            "201 names affected: clients on China Unicom now get server-mobile",
            "Queries by line",
            "2 of 3 up",
        ],
        "zh": ["影响 201 个域名：中国联通线路的用户现在解析到 server-mobile", "各线路查询量", "3 台中 2 台正常"],
    },
    "/probe?view=places": {"en": ["Beijing"], "zh": ["北京"]},
    "/zones": {"en": ["201 names moved"], "zh": ["201 个域名已切换"]},
    "/nodes": {"en": ["Locations and agents", "Health by line"], "zh": ["探测点与探针", "按线路判定健康状态"]},
    "/events": {"en": ["201 access domains · China Unicom"], "zh": ["201 个接入域名 · 中国联通"]},
    "/weak-points?view=simulate&line=mobile": {"en": ["603 answers would change"], "zh": ["603 条解析结果将发生变化"]},
    "/pools/Global": {
        "en": ["2 of 3 addresses available: server-unicom down (refused)", "Used by access domains (201)"],
        "zh": ["3 个地址中 2 个可用：server-unicom 不可用（连接被拒绝）", "相关接入域名 (201)"],
    },
    "/addresses/server-mobile": {"en": ["HTTP 200", "Latency"], "zh": ["HTTP 200", "延迟"]},
    "/monitors/web": {"en": ["2 of 3 addresses up"], "zh": ["3 个地址中 2 个正常"]},
}
"""Texts of pages, by language."""

FORMS = {
    "/domains/gtm.example.com/A": {"en": "caches follow within 60 s", "zh": "秒内发现故障"},
    "/addresses/server-mobile": {"en": "failures are detected within", "zh": "秒内发现故障"},
}
"""Objects with a form that says how long a failover takes."""

VIEWS = [
    *(("laptop", path) for path in PATHS),
    *(
        pytest.param("phone", path, marks=() if path in ("/", "/events", *FORMS) else pytest.mark.long_form)
        for path in PATHS
    ),
]
"""The laptop's run also tries the width of a phone and both themes, so the phone's adds mainly the Chinese texts."""

NOTE_VIOLATIONS = """
window.refused = [];
addEventListener("securitypolicyviolation", (one) => refused.push(`${one.effectiveDirective} ${one.blockedURI}`));
"""
"""What the content security policy forbids, a page must not need."""


@pytest.fixture(scope="module")
def outage(shared_console: TutorialConsole) -> TutorialConsole:
    """The console while the server of China Unicom is down, on which 201 access domains depend."""
    tutorial = shared_console.tutorial
    tutorial.restore()
    with tutorial.node.client() as client:
        gtm = client.get("access_domain", "gtm.example.com/A").body
        client.apply([domain(**{**gtm, "name": f"n{number}.example.com"}) for number in range(NAMES)])
    tutorial.servers["unicom"].kill()
    eventually(tutorial.node.answers, lambda answers: answers["unicom"] == {MOBILE})
    return shared_console


@pytest.fixture(scope="module")
def page(outage: TutorialConsole, browser: Browser, request: pytest.FixtureRequest) -> Iterator[Page]:
    """Of somebody who is logged in: on a laptop, light, in English, or on a phone, dark, in Chinese."""
    with browser.new_context(base_url=outage.url, reduced_motion="reduce", **SIZES[request.param]) as context:
        context.add_init_script(NOTE_VIOLATIONS)
        page = context.new_page()
        outage.log_in(page, "/", outage.token)
        yield page


@pytest.mark.parametrize("page", ["phone"], indirect=True, scope="module")
@pytest.mark.translation
def test_no_chinese_page_has_an_english_sentence(page: Page, outage: TutorialConsole) -> None:
    lines_by_path = {}
    for path in PATHS:
        outage.go(page, path)
        for text in SHOWN.get(path, {}).get("zh", ()):
            expect(page.locator("main")).to_contain_text(text)
        lines_by_path[path] = untranslated(page)
    assert {path: lines for path, lines in lines_by_path.items() if lines} == {}


@pytest.mark.parametrize(("page", "path"), VIEWS, indirect=["page"], scope="module")
def test_pages_show_the_outage_fit_the_width_and_have_no_axe_finding(
    page: Page, outage: TutorialConsole, path: str
) -> None:
    size = page.viewport_size
    language = page.evaluate("navigator.language")[:2]
    assert size
    outage.go(page, path)
    expect(page.locator("main h1")).to_be_visible()
    for text in SHOWN.get(path, {}).get(language, ()):
        expect(page.locator("main")).to_contain_text(text)
    page.wait_for_function(IS_AS_WIDE_AS_THE_WINDOW)
    assert page.evaluate(TABLES_THAT_SCROLL) == []
    assert findings_in_both_themes(page) == []
    if path in FORMS:
        page.get_by_role("button", name=re.compile("^(Edit|编辑)")).first.click()
        expect(page.get_by_role("dialog")).to_contain_text(FORMS[path][language])
        assert findings(page, "[role=dialog]") == []
        page.get_by_role("dialog").get_by_role("button", name=re.compile("^(Cancel|取消)$")).click()
    page.set_viewport_size(PHONE)  # texts are longer in one language than in the other
    try:
        page.wait_for_function(IS_AS_WIDE_AS_THE_WINDOW)
        page.wait_for_function(f"{TABLES_THAT_SCROLL}.length === 0")
        assert page.evaluate("refused") == []
    finally:
        page.set_viewport_size(size)
