"""The console process: started, restarted and ended with the node, and errors at its start."""

import os
import re
import signal
import socket
import ssl
import subprocess
import sys
from pathlib import Path

import httpx
import pytest
import trustme
from playwright.sync_api import Browser, expect

from tests.console.console_server import Console, TutorialConsole, running_console
from tests.support.certificates import renew, tls_options
from tests.support.given import zone
from tests.support.ports import free_port
from tests.support.processes import Node, running_node
from tests.support.waiting import eventually

pytestmark = pytest.mark.slow


PAGES = ("/zones", "/lines", "/probe", "/weak-points?view=simulate", "/zones/example.com")
"""Pages that need further requests to the node."""


def page_of(port: int) -> int:
    """The status of the page to log in at, 0 while nothing listens."""
    try:
        return httpx.get(f"http://127.0.0.1:{port}/login", trust_env=False, verify=False).status_code
    except httpx.TransportError:
        return 0


def consoles(node: Node) -> list[int]:
    """The numbers of the processes that it started as consoles."""
    pid = node.process.pid
    children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    return [int(child) for child in children if b"console" in command_of(child).split(b"\0")]


def command_of(pid: int | str) -> bytes:
    """Empty once it has ended."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes()
    except OSError:
        return b""


def test_a_node_starts_restarts_and_ends_its_console(tmp_path: Path) -> None:
    port = free_port()
    with running_node(tmp_path / "state", "--console", f"127.0.0.1:{port}") as node:
        eventually(lambda: page_of(port), lambda page: page == 200)
        (before,) = consoles(node)
        os.kill(before, signal.SIGKILL)
        eventually(lambda: consoles(node), lambda consoles: len(consoles) == 1 and consoles != [before])
        eventually(lambda: page_of(port), lambda page: page == 200)
        (now,) = consoles(node)
        assert os.getpriority(os.PRIO_PROCESS, now) > os.getpriority(os.PRIO_PROCESS, node.process.pid)
    eventually(lambda: page_of(port), lambda page: page == 0)


def test_a_console_ends_when_its_node_is_killed(tmp_path: Path) -> None:
    port = free_port()
    with running_node(tmp_path / "state", "--console", f"127.0.0.1:{port}") as node:
        eventually(lambda: page_of(port), lambda page: page == 200)
        (console,) = consoles(node)
        node.process.send_signal(signal.SIGKILL)
        eventually(lambda: command_of(console), lambda command: b"console" not in command)


def test_a_port_in_use_is_reported_with_a_remedy(tmp_path: Path) -> None:
    command = [sys.executable, "-m", "trunkline", "console", "--state", str(tmp_path)]
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        done = subprocess.run([*command, "--listen", f"127.0.0.1:{port}"], capture_output=True, text=True)
    assert done.returncode != 0
    assert re.search(rf"cannot listen on 127.0.0.1:{port}: .* choose another address or port", done.stderr)


def test_console_over_tls(tmp_path: Path, console: TutorialConsole, browser: Browser) -> None:
    authority = trustme.CA()
    renew(authority, tmp_path)
    node = f"http://127.0.0.1:{console.tutorial.node.http}"
    with (
        running_console(node, tmp_path, options=tls_options(tmp_path)) as url,
        browser.new_context(locale="en-US", ignore_https_errors=True) as context,
    ):
        Console(url).log_in(context.new_page(), "/", console.token)
        assert [cookie["secure"] for cookie in context.cookies() if cookie["name"] == "trunkline"] == [True]
        address = ("127.0.0.1", int(url.removeprefix("https://127.0.0.1:")))
        first = ssl.get_server_certificate(address)
        renew(authority, tmp_path)
        eventually(lambda: ssl.get_server_certificate(address) != first)


def test_pages_opened_while_the_node_is_down_recover_with_it(tmp_path: Path, browser: Browser) -> None:
    state = tmp_path / "state"
    port = free_port()
    with running_console(f"http://127.0.0.1:{port}", state) as url, browser.new_context(locale="en-US") as context:
        console = Console(url)
        with running_node(state, http=port) as node:
            eventually(node.is_ready)
            with node.client() as client:
                client.put(zone())
            console.log_in(context.new_page(), "/", (state / "token").read_text().strip())
        pages = [context.new_page() for _ in PAGES]
        for page, path in zip(pages, PAGES, strict=True):
            console.go(page, path)
            expect(page.get_by_text("no node answers").first).to_be_visible()
            expect(page.get_by_text("Not updating")).to_be_visible()
        with running_node(state, http=port) as node:
            eventually(node.is_ready)
            for page in pages:
                expect(page.get_by_text("Live", exact=True)).to_be_visible()
                expect(page.get_by_text("no node answers")).to_have_count(0)
                page.get_by_role("button", name="Account").click()
                expect(page.get_by_text("local · Admin")).to_be_visible()
