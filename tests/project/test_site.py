"""The site of `make site` has every guide, and works in a browser without any other host."""

import functools
import re
import threading
from collections import Counter
from collections.abc import Iterator
from html.parser import HTMLParser
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit

import pytest
from manual.build import build_site
from manual.navigation import Menu, menu
from manual.pages import (
    CHINESE,
    ENGLISH,
    ROOT,
    Language,
    SiteError,
    all_sources,
    linked_source,
    page_text,
    site_path,
)
from playwright.sync_api import Page, Route, expect, sync_playwright
from support.chromium import MISSING, find_chromium

GENERATOR = ROOT / ".cache" / "site-tools" / "bin" / "zensical"
TIMEOUT = 60_000
"""Milliseconds for what a page should show by itself; enough for a busy machine."""


def pages_of(entries: Menu) -> list[str]:
    targets = [target for entry in entries for target in entry.values()]
    return [page for target in targets for page in ([target] if isinstance(target, str) else pages_of(target))]


@pytest.mark.parametrize("language", [ENGLISH, pytest.param(CHINESE, marks=pytest.mark.translation)], ids=["en", "zh"])
def test_the_menu_has_every_guide_and_page_of_the_reference_once(language: Language) -> None:
    docs = ROOT / "docs"
    files = [str(file.relative_to(docs)) for file in (*docs.glob("*.md"), *docs.glob("reference/*.md"))]
    pages = pages_of(menu(language))
    assert [file for file in files if pages.count(file) != 1] == ["contents.md"]


def test_no_two_pages_have_the_same_address() -> None:
    addresses = Counter(map(site_path, all_sources()))
    assert [address for address, count in addresses.items() if count > 1] == []


@pytest.mark.translation
def test_the_menus_of_both_languages_have_the_same_order() -> None:
    assert pages_of(menu(CHINESE)) == pages_of(menu(ENGLISH))


@pytest.mark.parametrize(
    ("file", "link", "source"),
    [
        ("docs/zh-CN/agents.md", "security.md", "docs/security.md"),
        ("docs/zh-CN/agents.md", "../reference/api.md", "docs/reference/api.md"),
        ("README.md", "README.zh-CN.md", "README.md"),
        ("docs/getting-started.md", "../examples/scenarios", "examples/scenarios/README.md"),
        ("docs/decisions", "0005-rest-api.md", "docs/decisions/0005-rest-api.md"),
    ],
)
def test_a_link_leads_to_the_english_source_of_a_page(file: str, link: str, source: str) -> None:
    assert linked_source(Path(file), link) == Path(source)


@pytest.mark.parametrize("link", ["missing.md", "../.."])
def test_a_link_to_no_file_of_the_repository_is_an_error(link: str) -> None:
    with pytest.raises(SiteError, match=re.escape(f"docs/security.md links to {link}, which is not in the repository")):
        linked_source(Path("docs/security.md"), link)


def test_a_page_without_a_translation_has_the_english_text() -> None:
    assert page_text(Path("docs/limits.md"), CHINESE).startswith("# 限制\n")
    assert page_text(Path("ARCHITECTURE.md"), CHINESE).startswith("# Architecture\n")


def test_a_page_of_the_reference_has_its_translation() -> None:
    page = Path("docs/reference/documents.md")
    assert linked_source(Path("docs/zh-CN/limits.md"), "reference/documents.md") == page
    assert "\n# 配置\n" in page_text(page, CHINESE)
    assert "(sizes.md)" in page_text(page, CHINESE)
    assert "(documents.md#引用数量上限)" in page_text(Path("docs/reference/sizes.md"), CHINESE)


def test_a_link_from_a_page_without_a_translation_leads_to_the_translated_heading() -> None:
    assert "(reference/compatibility.md#存储格式)" in page_text(Path("CHANGELOG.md"), CHINESE)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The site in a folder `manual`, because hosts of projects serve it below a path too."""
    if not GENERATOR.exists():
        pytest.skip("needs the generator of the site: `make site` installs it")
    folder = tmp_path_factory.mktemp("host") / "manual"
    build_site(folder, GENERATOR)
    return folder


class References(HTMLParser):
    """The anchors of an HTML file, the targets of its links, and the files that it loads."""

    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str | None] = set()
        self.links: set[str] = set()
        self.loaded: set[str] = set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        self.anchors.add(attributes.get("id"))
        if target := attributes.get("href") or attributes.get("src"):
            (self.links if tag == "a" else self.loaded).add(target)


@pytest.mark.slow
def test_every_link_of_the_site_works_and_no_page_loads_from_another_host(site: Path) -> None:
    pages = {file: References(file) for file in site.rglob("index.html")}
    assert len(pages) > 100
    targets = {
        urljoin(file.as_uri(), link)
        for file, references in pages.items()
        for link in references.loaded | {link for link in references.links if not urlsplit(link).scheme}
    }
    broken = []
    for target in map(urlsplit, targets):
        path = Path(unquote(target.path))
        file = path / "index.html" if path.is_dir() else path
        exists = target.scheme == "file" and file.is_file()
        if not exists or (target.fragment and unquote(target.fragment) not in pages[file].anchors):
            broken.append(target.geturl())
    assert broken == []


@pytest.fixture(scope="module")
def address(site: Path) -> Iterator[str]:
    handler = functools.partial(SimpleHTTPRequestHandler, directory=site.parent)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/{site.name}/"
        server.shutdown()


@pytest.fixture
def page(address: str) -> Iterator[Page]:
    """A browser that refuses requests to other hosts. The test fails if there was one."""
    chromium = find_chromium(windowless=True)
    if chromium is None:
        pytest.skip(MISSING)
    foreign_requests: list[str] = []

    def refuse(route: Route) -> None:
        foreign_requests.append(route.request.url)
        route.abort()

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox", "--disable-dev-shm-usage"])
        page = browser.new_page()
        page.set_default_timeout(TIMEOUT)
        page.context.route(re.compile(r"^(?!http://127\.0\.0\.1:)"), refuse)
        yield page
        browser.close()
    assert foreign_requests == []


def open_search_result(page: Page, words: str, result_page: str) -> None:
    """Searches as a reader does, and clicks the first result that leads to this page."""
    page.locator(".md-search__button").click()
    page.get_by_role("combobox").fill(words)
    page.locator(f"ol a[href*='{result_page}']:has(mark)").first.click()
    page.wait_for_url(f"**{result_page}**")
    expect(page.locator("article")).to_contain_text(words, timeout=TIMEOUT)


@pytest.mark.slow
def test_a_reader_searches_in_both_languages_and_switches_on_the_same_page(page: Page, address: str) -> None:
    page.goto(address)
    open_search_result(page, "stale_seconds", "/manual/health/")
    page.get_by_role("link", name="简体中文").click()
    expect(page.locator("h1")).to_contain_text("服务器何时判为异常", timeout=TIMEOUT)
    open_search_result(page, "健康检查", "/zh-CN/concepts/")
    open_search_result(page, "智能解析", "/zh-CN/?")
    page.get_by_role("link", name="English").click()
    page.wait_for_url(address)
