"""Takes screenshots of all console pages: light and dark, English and Chinese, laptop and phone.

They are written to build/screenshots. Those for the README, taken while a server is down, are written to docs/pictures.
"""

from __future__ import annotations

import itertools
import signal
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote

from playwright.sync_api import Browser, Page, ViewportSize, expect, sync_playwright

HERE = Path(__file__).parent.parent
sys.path[:0] = [str(HERE / "bench")]

from chromium import MISSING, find_chromium  # noqa: E402

from trunkline.console.page import all_pages  # noqa: E402
from trunkline.demo.processes import ExampleSetup, free_ports, running  # noqa: E402

ALL, README_PICTURES = HERE / "build" / "screenshots", HERE / "docs" / "pictures"
SIZES: dict[str, ViewportSize] = {
    "laptop": {"width": 1280, "height": 800},
    "phone": {"width": 390, "height": 844},
}
THEMES, LANGUAGES = ("light", "dark"), {"en": "en-US", "zh": "zh-CN"}
CANVAS = "/domains/gtm.example.com/A"
PARAMETERS = {
    "/domains/{name:path}/{type}": CANVAS,
    "/zones/{name:path}": "/zones/example.com",
    "/pools/{name}": "/pools/Global",
    "/addresses/{name}": "/addresses/server-mobile",
    "/monitors/{name}": "/monitors/web",
}
DRAWN = """async () => {
    await document.fonts.ready;
    await Promise.all([...document.images].map(image => image.decode().catch(() => {})));
    await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
}"""
"""Ends when the page is drawn with its fonts and images. Its connection to the server is never idle."""

CARRIER, DOWN = "unicom", "server-unicom"


def main() -> None:
    """Runs the tutorial with its console, and takes all screenshots."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(MISSING)
    for folder in (ALL, README_PICTURES):
        folder.mkdir(parents=True, exist_ok=True)
    with _tutorial() as (url, token, setup), sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox"])
        for size, theme, language in itertools.product(SIZES, THEMES, LANGUAGES):
            with _logged_in(browser, url, token, size, theme, language) as page:
                for path in _paths():
                    _take(page, url, path, ALL / f"{_name(path)}-{language}-{theme}-{size}.png")
        setup.signal_server(CARRIER, signal.SIGSTOP)
        _take_readme_pictures(browser, url, token)
        setup.signal_server(CARRIER, signal.SIGCONT)
        browser.close()
    print(f"{len(list(ALL.glob('*.png')))} screenshots in {ALL.relative_to(HERE)}")


def _take_readme_pictures(browser: Browser, url: str, token: str) -> None:
    with _logged_in(browser, url, token, "laptop", "light", "en") as page:
        page.goto(f"{url}{CANVAS}")
        expect(page.get_by_role("button", name=DOWN)).to_contain_text("Down", timeout=30_000)
        _take(page, url, CANVAS, README_PICTURES / "canvas.png")
        _take(page, url, "/", README_PICTURES / "home.png")
    with _logged_in(browser, url, token, "laptop", "dark", "zh") as page:
        _take(page, url, CANVAS, README_PICTURES / "canvas-zh-dark.png")
    with _logged_in(browser, url, token, "phone", "light", "en") as page:
        _take(page, url, "/", README_PICTURES / "home-phone.png", whole=False)


@contextmanager
def _tutorial() -> Iterator[tuple[str, str, ExampleSetup]]:
    dns, http, servers = free_ports()
    console = free_ports()[0]
    with tempfile.TemporaryDirectory() as state:
        folder = Path(state)
        setup = ExampleSetup(folder, dns, http, servers, console_port=console, log=folder / "node.log")
        with running(setup):
            yield f"http://127.0.0.1:{console}", (folder / "token").read_text().strip(), setup


@contextmanager
def _logged_in(browser: Browser, url: str, token: str, size: str, theme: str, language: str) -> Iterator[Page]:
    """A browser page of a logged-in user."""
    context = browser.new_context(viewport=SIZES[size], color_scheme=theme, locale=LANGUAGES[language])
    page = context.new_page()
    page.goto(f"{url}/login?then={quote('/')}")
    page.locator("input[type=password]").fill(token)
    page.keyboard.press("Enter")
    page.wait_for_url(f"{url}/")
    yield page
    context.close()


def _take(page: Page, url: str, path: str, file: Path, *, whole: bool = True) -> None:
    """`whole`: the window is made as high as the page, because the navigation is as high as the window."""
    page.goto(f"{url}{path}")
    page.wait_for_function("window.did_handshake === true")
    page.evaluate(DRAWN)
    if path == "/":
        page.locator(".recent li").first.wait_for()
    window = page.viewport_size
    if whole and window:
        height = page.evaluate("document.documentElement.scrollHeight")
        page.set_viewport_size({"width": window["width"], "height": height})
        page.screenshot(path=file, animations="disabled")
        page.set_viewport_size(window)
    else:
        page.screenshot(path=file, animations="disabled")


def _paths() -> list[str]:
    return [PARAMETERS.get(page.path, page.path) for page in all_pages()]


def _name(path: str) -> str:
    return path.strip("/").replace("/", "-") or "home"


if __name__ == "__main__":
    main()
