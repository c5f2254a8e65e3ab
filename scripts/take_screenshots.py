"""Takes screenshots of all console pages: light and dark, English and Chinese, laptop and phone.

They are written to build/screenshots. Those for the docs, taken while clients send queries, are written to
docs/pictures; --docs takes only these. --failures takes only Home, during the named faults.
"""

import argparse
import itertools
import random
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from urllib.parse import quote

from dns.edns import ECSOption
from dns.message import make_query
from playwright.sync_api import Browser, FloatRect, Page, ViewportSize, expect, sync_playwright

ROOT = Path(__file__).parent.parent
sys.path[:0] = [str(ROOT / "bench")]

from picture_site import FAULTS, NAMES, SITES, Site, enter_namespace, servers_at_sites, site_with_agents  # noqa: E402
from support.chromium import MISSING, find_chromium  # noqa: E402

from trunkline.client import Client  # noqa: E402
from trunkline.console.doctor_card import WAY_IN  # noqa: E402
from trunkline.console.i18n import Translator  # noqa: E402
from trunkline.console.pages import all_pages  # noqa: E402
from trunkline.demo.processes import CARRIERS, ExampleSetup, free_ports, running, taken_ports  # noqa: E402
from trunkline.node.traffic.series import STEP, STEPS, SeriesTable  # noqa: E402
from trunkline.node.traffic.series_recorder import SERIES  # noqa: E402
from trunkline.results.series import SeriesKind  # noqa: E402
from trunkline.results.status import DomainStatus  # noqa: E402

ALL_PAGES_FOLDER = ROOT / "build" / "screenshots"
DOCS_FOLDER = ROOT / "docs" / "pictures"
SIZES: dict[str, ViewportSize] = {
    "laptop": {"width": 1366, "height": 800},
    "phone": {"width": 390, "height": 844},
}
THEMES = ("light", "dark")
LANGUAGES = {"en": "en-US", "zh": "zh-CN"}
CANVAS = "/domains/api.gtm.example.com/A"
MAP = "/domains/www.gtm.example.com/A"
EXAMPLE_PATHS = {
    "/domains/{name:path}/{type}": CANVAS,
    "/zones/{name:path}": "/zones/gtm.example.com",
    "/pools/{name}": "/pools/www Global",
    "/addresses/{name}": "/addresses/www Mobile 1",
    "/addresses/{name}/server": "/addresses/www Mobile 1/server",
    "/monitors/{name}": "/monitors/www check",
}
VIEWS = (
    "/probe?view=explain&name=www.example.com&from=221.130.33.52",
    "/weak-points?view=simulate&line=mobile",
    "/settings?part=general",
)
"""Views that a page does not show at first."""

WAIT_UNTIL_DRAWN = """async () => {
    await document.fonts.ready;
    await Promise.all([...document.images].map(image => image.decode().catch(() => {})));
    await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
}"""
"""Ends when the page is drawn with its fonts and images. Its connection to the server is never idle."""

CLIENTS = {"202.96.128.0": 9, "221.130.33.0": 7, "123.123.123.0": 5, "8.8.8.0": 1}
"""Networks of China Telecom, Mobile and Unicom and one abroad, with their shares of the queries."""

WARM_UP_SECONDS = 20
"""Seconds of queries before the first picture."""

TIMEOUT = 120_000
"""Milliseconds for a page; enough for a busy machine."""

FAULT_SECONDS = 45
"""Seconds until the share of failed checks shows a fault fully."""


def main() -> None:
    """Runs a node with its console, and takes all screenshots."""
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--docs", action="store_true", help="only the pictures of the docs")
    options.add_argument("--failures", nargs="+", choices=FAULTS, default=[], help="only Home during these faults")
    chosen = options.parse_args()
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(MISSING)
    if not shutil.which("pngquant"):
        raise SystemExit("pngquant is missing, which makes the pictures small: apt-get install pngquant")
    enter_namespace()
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox"])
        is_everything = not (chosen.docs or chosen.failures)
        if chosen.docs or is_everything:
            for language in LANGUAGES:
                _take_pictures_of_docs(browser, language)
            _take_maps(browser)
        for name in FAULTS if is_everything else chosen.failures:
            _take_failure(browser, name)
        if is_everything:
            _take_all_pages(browser)
        browser.close()


def _take_failure(browser: Browser, name: str) -> None:
    """Home during a fault, as far as it is visible without scrolling. Each fault has a new node, because a server that
    fails again is unsteady."""
    with _company() as (url, token, site):
        time.sleep(WARM_UP_SECONDS)
        site.fault = FAULTS[name]
        time.sleep(FAULT_SECONDS if site.fault else 0)
        for language, size in itertools.product(LANGUAGES, SIZES):
            with _logged_in(browser, url, token, size, "light", language) as page:
                _open(page, url, "/")
                page.screenshot(path=ALL_PAGES_FOLDER / f"home-{name}-{language}-{size}.png", animations="disabled")


def _take_all_pages(browser: Browser) -> None:
    with _company() as (url, token, _):
        for size, theme, language in itertools.product(SIZES, THEMES, LANGUAGES):
            with _logged_in(browser, url, token, size, theme, language) as page:
                for path in _paths():
                    _open(page, url, path)
                    _take_whole(page, ALL_PAGES_FOLDER / f"{_name(path)}-{language}-{theme}-{size}.png")
    print(f"{len(list(ALL_PAGES_FOLDER.glob('*.png')))} screenshots in {ALL_PAGES_FOLDER.relative_to(ROOT)}")


def _take_pictures_of_docs(browser: Browser, language: str) -> None:
    """The preview of a drain, Home while a carrier does not reach two servers, and the canvas while one is down."""
    t = Translator(language)
    is_chinese = language == "zh"
    suffix = "-zh" if is_chinese else ""
    with _company() as (url, token, site):
        visit = partial(_logged_in, browser, url, token, language=language, scale=2)
        with visit("laptop", "light") as page:
            time.sleep(WARM_UP_SECONDS)
            page.set_viewport_size({"width": 1366, "height": 1300})
            _open(page, url, "/addresses")
            page.get_by_role("button", name=t("Drain {name}", name="telecom-1")).click()
            page.get_by_role("dialog").get_by_role("textbox").fill("更换硬盘" if is_chinese else "new disks")
            _save(page.locator(".dialog").screenshot(animations="disabled"), f"preview{suffix}")
            site.fault = FAULTS["carrier-fault"]
            time.sleep(FAULT_SECONDS)
            _open(page, url, "/")
            expect(page.locator(".health-grid")).to_contain_text(t("Failed over"))
            _save(_down_to(page, ".board"), f"home{suffix}")
            with visit("phone", "light") as phone:
                _open(phone, url, "/")
                _save(phone.screenshot(animations="disabled"), f"home-phone{suffix}")
            site.fault = FAULTS["dead-server"]
            time.sleep(WARM_UP_SECONDS / 2)
            page.emulate_media(color_scheme="dark" if is_chinese else "light")
            _open(page, url, CANVAS)
            _save(_down_to(page, ".chart-panel"), "canvas-zh-dark" if is_chinese else "canvas")


def _take_maps(browser: Browser) -> None:
    """The map of a name with sites on four continents."""
    with _sites() as (url, token):
        for language, name in (("en", "map"), ("zh", "map-zh")):
            with _logged_in(browser, url, token, "laptop", "light", language, scale=2) as page:
                page.set_viewport_size({"width": 1366, "height": 1300})
                _open(page, url, MAP)
                expect(page.locator(".site-list li")).to_have_count(len(SITES))
                expect(page.locator(".site-list .chip")).to_have_count(0, timeout=TIMEOUT)
                page.wait_for_function("document.querySelector('.site-chart use').getBBox().width > 0")
                _save(page.locator(".sites").screenshot(animations="disabled"), name)


@contextmanager
def _sites() -> Iterator[tuple[str, str]]:
    """The console's URL and a token, for a node whose only name has SITES."""
    with (
        _tutorial() as (url, token, setup),
        Client(f"http://127.0.0.1:{setup.http_port}", token, accepts_harm=True) as client,
        servers_at_sites(setup, client),
    ):
        yield url, token


@contextmanager
def _company() -> Iterator[tuple[str, str, Site]]:
    """The console's URL, a token, and the site, whose names get queries."""
    with (
        _tutorial() as (url, token, setup),
        Client(f"http://127.0.0.1:{setup.http_port}", token, accepts_harm=True) as client,
        site_with_agents(setup, client) as site,
    ):
        for code in WAY_IN:  # Home would show the steps before going live
            client.accept_gap(code, why="Only an example")
        with _queries(client, setup.dns_port):
            yield url, token, site


@contextmanager
def _queries(client: Client, port: int) -> Iterator[None]:
    """Sends about 1,300 queries per second to the node."""
    queries = []
    for row, (network, share) in itertools.product(client.statuses(DomainStatus), CLIENTS.items()):
        query = make_query(row.name.replace("*", "any"), row.type, options=[ECSOption(network, 24)])
        rank = NAMES.index(row.typed_names[0]) + 1
        popularity = len(NAMES) // rank * (2 if row.type == "A" else 1)
        queries += [query.to_wire()] * popularity * share
    ended = threading.Event()

    def send() -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            while not ended.wait(0.05):
                for query in random.sample(queries, 65):
                    udp.sendto(query, ("127.0.0.1", port))

    threading.Thread(target=send).start()
    try:
        yield
    finally:
        ended.set()


def _down_to(page: Page, selector: str) -> bytes:
    """The window without what is below that element."""
    bottom = page.locator(selector).evaluate("(element) => element.getBoundingClientRect().bottom")
    clip: FloatRect = {"x": 0, "y": 0, "width": SIZES["laptop"]["width"], "height": round(bottom) + 14}
    return page.screenshot(clip=clip, animations="disabled")


def _save(picture: bytes, name: str) -> None:
    """Saves a picture for the docs with 256 colours, which takes a third of the size."""
    command = ["pngquant", "--nofs", "--speed", "1", "--strip", "-"]
    (DOCS_FOLDER / f"{name}.png").write_bytes(
        subprocess.run(command, input=picture, capture_output=True, check=True).stdout
    )


@contextmanager
def _tutorial() -> Iterator[tuple[str, str, ExampleSetup]]:
    dns, http, servers = free_ports()
    console = free_ports()[0]
    with tempfile.TemporaryDirectory() as state:
        folder = Path(state)
        setup = ExampleSetup(folder, dns, http, console_port=console, log=folder / "node.log")
        if taken_ports(setup):  # pictures show the port of the servers, so it is the tutorial's if possible
            setup.server_port = servers
        _record_calm_day(folder)
        with running(setup):
            yield f"http://127.0.0.1:{console}", (folder / "token").read_text().strip(), setup


def _record_calm_day(state: Path) -> None:
    """Gives the servers a past, as if the node had run for a day."""
    table = SeriesTable()
    uptimes = {f"www {carrier.title()} 1": (1.0, 1.0) for carrier in CARRIERS}
    for age in reversed(range(STEPS)):
        table.add(time.time() - age * STEP, {SeriesKind.ADDRESS_UPTIME: uptimes})
    (state / SERIES).write_bytes(table.encode())


@contextmanager
def _logged_in(
    browser: Browser, url: str, token: str, size: str, theme: str, language: str, scale: int = 1
) -> Iterator[Page]:
    """A browser page of a logged-in user."""
    context = browser.new_context(
        viewport=SIZES[size], color_scheme=theme, locale=LANGUAGES[language], device_scale_factor=scale
    )
    context.set_default_timeout(TIMEOUT)
    page = context.new_page()
    page.goto(f"{url}/login?then={quote('/')}")
    page.locator("input[type=password]").fill(token)
    page.keyboard.press("Enter")
    page.wait_for_url(f"{url}/")
    yield page
    context.close()


def _open(page: Page, url: str, path: str) -> None:
    page.goto(f"{url}{path}")
    page.wait_for_function("window.did_handshake === true")
    page.evaluate(WAIT_UNTIL_DRAWN)
    if path == "/":
        page.locator(".recent li").first.wait_for()


def _take_whole(page: Page, file: Path) -> None:
    """The window is made as high as the page, because the navigation is as high as the window."""
    window = page.viewport_size or SIZES["laptop"]
    page.set_viewport_size({"width": window["width"], "height": page.evaluate("document.documentElement.scrollHeight")})
    page.screenshot(path=file, animations="disabled")
    page.set_viewport_size(window)


def _paths() -> list[str]:
    return [*(EXAMPLE_PATHS.get(page.path, page.path) for page in all_pages()), *VIEWS]


def _name(path: str) -> str:
    page_and_view, _, _ = path.partition("&")
    return re.sub(r"/|\?\w+=", "-", page_and_view.strip("/")) or "home"


if __name__ == "__main__":
    main()
