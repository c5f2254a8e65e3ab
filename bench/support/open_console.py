"""Starts the console of a node and a browser, each in its own process, and opens pages."""

import json
import subprocess
import threading
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import quote

from playwright.sync_api import Browser, BrowserContext, Page, sync_playwright

from support.chromium import MISSING, find_chromium
from support.node import Node

BROWSER = """\
#!/bin/sh
# Users' browsers run on other machines: this one gets only the CPU time that is left over.
exec nice -n 19 {chromium} "$@"
"""


def log_in(browser: Browser, url: str, node: Node) -> BrowserContext:
    """A new browser context that is logged in to the console at `url`."""
    context = browser.new_context(base_url=url, locale="en-US")
    page = context.new_page()
    page.goto(f"/login?then={quote('/')}")
    page.get_by_label("Token").fill((node.state / "token").read_text().strip())
    page.keyboard.press("Enter")
    page.wait_for_url(f"{url}/")
    page.close()
    return context


def opened(context: BrowserContext, path: str) -> Page:
    """Opens a page and waits until it reacts to clicks."""
    page = context.new_page()
    page.goto(path)
    page.wait_for_function("window.did_handshake === true")
    return page


def start_browser(stack: ExitStack, folder: Path) -> Browser:
    """Starts a browser with low priority, by a script in the folder."""
    chromium = find_chromium()
    if chromium is None:
        raise SystemExit(MISSING)
    wrapper = folder / "chromium"
    wrapper.write_text(BROWSER.format(chromium=chromium))
    wrapper.chmod(0o755)
    playwright = stack.enter_context(sync_playwright())
    browser = playwright.chromium.launch(executable_path=wrapper, args=["--no-sandbox"])
    stack.callback(browser.close)
    return browser


def start_console(stack: ExitStack, node: Node) -> tuple[subprocess.Popen[str], str]:
    """Starts the console of a node; returns its process and URL."""
    options = ["--listen", "127.0.0.1:0", "--url", f"http://127.0.0.1:{node.http}", "--state", str(node.state)]
    command = [*node.command, "console", *options, "--log-format", "json"]
    console = stack.enter_context(subprocess.Popen(command, stderr=subprocess.PIPE, text=True))
    stack.callback(console.terminate)
    assert console.stderr
    event = json.loads(console.stderr.readline())["event"]
    threading.Thread(target=console.stderr.read, daemon=True).start()
    return console, event.removeprefix("console on ").partition(";")[0]
