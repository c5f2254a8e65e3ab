"""A browser, and the console of the tutorial's node: skipped with the way to install it where there is no Chromium."""

import asyncio
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser, BrowserContext, LocatorAssertions, Page, expect, sync_playwright
from support.chromium import MISSING, find_chromium

from tests.console.console_server import TutorialConsole, running_tutorial_console
from tests.console.recorded_day import record_day
from tests.support import waiting

CHROMIUM = find_chromium(windowless=True)

BROWSER_OPTIONS = [
    "--no-sandbox",
    "--disable-dev-shm-usage",
    "--js-flags=--max-opt=1",  # a page closes before the work of the optimizing compilers pays off
    "--process-per-site",  # the pages of a context share their compiled scripts
    "--disable-gpu",  # or the browser would emulate one
    "--disable-software-rasterizer",
    "--in-process-gpu",
]

Open = Callable[..., Page]

TIMEOUT = 1000 * waiting.TIMEOUT
"""Milliseconds that a browser waits. On a busy machine, each loop of the node may pause for 30 s."""


def use_timeout_in_all_contexts(browser: Browser) -> None:
    """Playwright has no such setting for a whole browser."""
    new_context = browser.new_context

    def new_patient_context(**options: Any) -> BrowserContext:
        context = new_context(**options)
        context.set_default_timeout(TIMEOUT)
        return context

    browser.new_context = new_patient_context


def wait_while_ambiguous(assertion: Callable[..., None]) -> Callable[..., None]:
    """Playwright waits while no element matches, but fails at once if two do. A live page passes through both states:
    the checks of a dead server fail one by one, so it may be two problems before it is one."""

    def patient_assertion(*arguments: Any, **options: Any) -> None:
        def ambiguity() -> str:
            try:
                assertion(*arguments, **options)
            except AssertionError as error:
                if "strict mode violation" not in str(error):
                    raise
                return str(error)
            return ""

        waiting.eventually(ambiguity, lambda error: not error)

    return patient_assertion


for name in ("to_be_visible", "to_contain_text", "to_have_text"):
    setattr(LocatorAssertions, name, wait_while_ambiguous(getattr(LocatorAssertions, name)))


@pytest.fixture(scope="package")
def launched_browser() -> Iterator[tuple[Browser, asyncio.AbstractEventLoop]]:
    """One for all files of this folder, and the event loop that it needs."""
    if CHROMIUM is None:
        pytest.skip(MISSING)
    expect.set_options(timeout=TIMEOUT)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=BROWSER_OPTIONS)
        use_timeout_in_all_contexts(browser)
        loop = asyncio.get_running_loop()
        asyncio._set_running_loop(None)
        yield browser, loop
        asyncio._set_running_loop(loop)
        browser.close()


@pytest.fixture(scope="module")
def browser(launched_browser: tuple[Browser, asyncio.AbstractEventLoop]) -> Iterator[Browser]:
    """Playwright's event loop counts as running in this thread for these tests alone: others run loops of their own."""
    browser, loop = launched_browser
    asyncio._set_running_loop(loop)
    yield browser
    asyncio._set_running_loop(None)


@pytest.fixture(scope="package")
def shared_console(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TutorialConsole]:
    """The tutorial with its console: one for all files of this folder."""
    folder = tmp_path_factory.mktemp("console")
    record_day(folder / "state")
    with running_tutorial_console(folder) as console:
        yield console


@pytest.fixture
def console(shared_console: TutorialConsole) -> TutorialConsole:
    """The shared console, reset: the tutorial's documents, every server up, every client on its own carrier."""
    shared_console.tutorial.restore()
    return shared_console


@pytest.fixture(scope="package")
def spare_contexts() -> dict[str, BrowserContext]:
    """By console and locale. Each has no cookies, and only a first page that keeps its process and caches alive."""
    return {}


@pytest.fixture
def open_page(console: TutorialConsole, browser: Browser, spare_contexts: dict[str, BrowserContext]) -> Iterator[Open]:
    """`open_page("/zones")` is that page as a person sees it who logged in; each call is another person's browser.

    `role` gives the person a token of that role, named `some-ROLE`, until the test ends, also when it fails: later
    tests share the node. What else is given goes to the browser: `locale`, `viewport` …
    A browser with no other option than `locale` is used again, which saves a quarter of the time.
    """
    contexts: list[tuple[BrowserContext, str | None]] = []
    tokens: dict[str, str] = {}

    def open_it(path: str = "/", *, role: str | None = None, token: str | None = None, **browser_options: Any) -> Page:
        if role is not None and role not in tokens:
            with console.tutorial.node.client() as admin:
                tokens[role] = admin.create_token(f"some-{role}", role=role).secret
        options = {"locale": "en-US", "reduced_motion": "reduce", **browser_options}
        key = f"{console.url} {options['locale']}" if browser_options.keys() <= {"locale"} else None
        context = spare_contexts.pop(key, None)
        if context is None:
            context = browser.new_context(base_url=console.url, **options)
            if key:
                context.new_page().goto("/style.css")
        contexts.append((context, key))
        page = context.new_page()
        console.open_page_as(page, path, tokens[role] if role else token or console.token)
        return page

    yield open_it
    for context, key in contexts:
        if key is None or key in spare_contexts:
            context.close()
            continue
        for page in context.pages[1:]:
            page.close()
        context.clear_cookies()
        spare_contexts[key] = context
    with console.tutorial.node.client() as admin:
        for role in tokens:
            admin.revoke_token(f"some-{role}")
