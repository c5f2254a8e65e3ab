"""The console as a process, and the login."""

import json
import os
import signal
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from urllib.parse import quote

from playwright.sync_api import Page

from tests.support.forked import ForkedProcess
from tests.support.ports import free_port
from tests.support.processes import example, running_node, running_servers
from tests.support.tutorial import Tutorial
from tests.support.waiting import TIMEOUT, eventually
from trunkline.console.pacing import Pacing
from trunkline.console.process import Settings, run_console

STEADY_PACING = Pacing(max_pause=Pacing().min_pause)
"""Pages are updated as on an idle machine, although tests keep all cores busy."""

READY = "window.did_handshake === true"
"""Of NiceGUI's script: the page is connected, so clicks have an effect."""

NO_KEEP_ALIVE = {"Connection": "close"}
"""Unlike a browser, Playwright's own HTTP client fails if the server closes an idle connection as it is used again."""


@dataclass
class Console:
    """Where a console is, and how people get to its pages."""

    url: str

    def log_in(self, page: Page, path: str, token: str) -> None:
        """As a person does: by the form, which leads to the page that was wanted."""
        page.goto(f"{self.url}/login?then={quote(path, safe='')}")
        page.get_by_label("Token").or_(page.get_by_label("令牌")).fill(token)
        page.keyboard.press("Enter")
        page.wait_for_url(f"{self.url}{path}")
        page.wait_for_function(READY)

    def open_page_as(self, page: Page, path: str, token: str) -> None:
        """Opens a page after a login without the form: only its request is sent."""
        form = {"token": token, "then": path}
        sent = page.context.request.post(f"{self.url}/session", form=form, headers=NO_KEEP_ALIVE, max_redirects=0)
        assert sent.headers["location"] == path
        self.go(page, path)

    def go(self, page: Page, path: str) -> None:
        """To another page, by its address."""
        page.goto(f"{self.url}{path}")
        page.wait_for_function(READY)


@dataclass
class TutorialConsole(Console):
    """The tutorial's servers and node, and where its console is."""

    tutorial: Tutorial

    @property
    def token(self) -> str:
        """The state folder's, which may do all."""
        return (self.tutorial.node.state / "token").read_text().strip()


@contextmanager
def running_console(
    node: str,
    state: Path,
    run: Callable[[Settings], None] = run_console,
    options: Sequence[str] = (),
    pacing: Pacing = STEADY_PACING,
) -> Iterator[str]:
    """Runs a console and yields its URL.

    With `options`, it starts from the command line and has the default pacing. Otherwise its process calls `run`.
    """
    command = ["console", "--listen", "127.0.0.1:0", "--url", node, "--state", str(state), "--log-format", "json"]
    ours, theirs = os.pipe()
    if options:
        process = ForkedProcess([*command, *options], os.environ, theirs, theirs)
    else:
        settings = Settings(("127.0.0.1", 0), node, state / "console", "json", pacing=pacing)
        process = ForkedProcess([], os.environ, theirs, theirs, entry=partial(run, settings))
    os.close(theirs)
    with os.fdopen(ours) as log:
        output = ""
        for line in log:
            output += line
            if line.startswith("{") and (event := json.loads(line)["event"]).startswith("console on "):
                break
        else:
            raise AssertionError(f"the console ended before it logged its URL:\n{output}")
        drain = threading.Thread(target=lambda: [None for _ in log])
        drain.start()
        try:
            yield event.removeprefix("console on ").partition(";")[0]
        finally:
            process.send_signal(signal.SIGTERM)
            process.wait(TIMEOUT)
            drain.join()


@contextmanager
def running_tutorial_console(folder: Path) -> Iterator[TutorialConsole]:
    """The tutorial's servers, a node with its state in `folder / "state"`, and the node's console."""
    port = free_port()
    file = folder / "gtm.yaml"
    file.write_text(example(port))
    denied = "--deny-destination", "2001:db8::/32"
    with running_servers(port) as servers, running_node(folder / "state", *denied) as node:
        eventually(node.is_ready)
        tutorial = Tutorial(node, servers, port, file)
        tutorial.restore()
        with running_console(f"http://127.0.0.1:{node.http}", folder / "state") as url:
            yield TutorialConsole(url, tutorial)
