"""Starts a node, its console, a web server that can be set to fail, and a browser, each in its own process."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from chromium import MISSING, find_chromium
from node import Node, wait_for, worked
from playwright.sync_api import Browser, BrowserContext, Page, sync_playwright

from console.documents import FAILING, write_documents
from trunkline.results.status import AddressStatus

BROWSER = """\
#!/bin/sh
# Users' browsers run on other machines: this one gets only the CPU time that is left over.
exec nice -n 19 {chromium} "$@"
"""


@dataclass
class Setup:
    """`url` is the console's; `server` reads from its input which addresses are down."""

    node: Node
    console: subprocess.Popen[str]
    server: subprocess.Popen[str]
    browser: Browser
    url: str

    def set_down(self, *, down: bool) -> None:
        """Lets the server fail, or recover."""
        assert self.server.stdin
        assert self.server.stdout
        self.server.stdin.write(f"{FAILING if down else ''}\n")
        self.server.stdin.flush()
        self.server.stdout.readline()

    def spent(self) -> float:
        """CPU seconds that console and node have used; other processes are not included."""
        return self.node.worked() + worked(self.console.pid)

    def logged_in(self) -> BrowserContext:
        """A new browser context that is logged in."""
        return log_in(self.browser, self.url, self.node)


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


@contextmanager
def run_setup(folder: Path) -> Iterator[Setup]:
    """Starts everything, applies the documents and waits for the first health checks."""
    with ExitStack() as stack:
        server, port = _server(stack)
        node = Node(folder / "state")
        stack.callback(node.stop)
        node.start()
        wait_for((node.state / "token").exists, "token in the state folder")
        write_documents(folder / "gtm.yaml", port)
        node.run("apply", str(folder / "gtm.yaml"), "--reason", "the bench")
        wait_for(lambda: all(row.available for row in node.statuses(AddressStatus)), "a first round")
        console, url = start_console(stack, node)
        yield Setup(node, console, server, start_browser(stack, folder), url)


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


def _server(stack: ExitStack) -> tuple[subprocess.Popen[str], int]:
    command = [sys.executable, str(Path(__file__).parent.parent / "web_server.py")]
    server = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    stack.callback(server.kill)
    assert server.stdout
    return server, int(server.stdout.readline())


def start_console(stack: ExitStack, node: Node) -> tuple[subprocess.Popen[str], str]:
    """Starts the console of a node; returns its process and URL."""
    options = ["--listen", "127.0.0.1:0", "--url", f"http://127.0.0.1:{node.http}", "--state", str(node.state)]
    command = [*node.command, "console", *options, "--log-format", "json"]
    console = stack.enter_context(subprocess.Popen(command, stderr=subprocess.PIPE, text=True, env=node.environment))
    stack.callback(console.terminate)
    assert console.stderr
    event = json.loads(console.stderr.readline())["event"]
    threading.Thread(target=console.stderr.read, daemon=True).start()
    return console, event.removeprefix("console on ").partition(";")[0]
