"""Measures a node while 1, 2,000 and 20,000 of its servers fail together: its CPU time, the first alert, and Home.

The CPU time counts from the first report until the node is idle and a webhook has got all alerts. Its ratio leaves out
what one server costs. The first alert counts from the first changed answer, and Home from the last, until the console
has sent one card with its grid. This program reports the results of the checks as an agent, so that the checks
themselves take no time.
"""

import argparse
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from ipaddress import IPv4Address
from typing import ClassVar, NamedTuple

import httpx
from support.documents import name_of
from support.node import Node, print_row, wait_for
from support.open_console import start_console

from scale.sizing import new_node
from trunkline.alerts.gate import MAX_IN_FIRST_MESSAGE
from trunkline.client import Client, Json
from trunkline.documents.reading.read import read_data

LOCATION = "agent"
REPORTS_PER_REQUEST = 500

MAX_EXTRA_SECONDS = 5.0
MAX_CPU_RATIO = 12.0

IDLE_SHARE = 0.1
"""A node that uses less than this share of a core has finished its work."""


class Figures(NamedTuple):
    """All in seconds."""

    cpu: float
    first_alert: float
    home: float


class Webhook(BaseHTTPRequestHandler):
    """Notes when messages arrive."""

    arrivals: ClassVar[list[float]] = []

    def do_POST(self) -> None:
        """Takes a message."""
        self.arrivals.append(time.perf_counter())
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()

    def log_message(self, format: str, *arguments: object) -> None:
        """Requests are not printed."""


def main() -> None:
    """Prints the figures, and fails if many servers take too much longer than few."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="each has two servers that fail, and a standby")
    names = parser.parse_args().names
    with _webhook() as port, new_node() as node, node.client() as client, ExitStack() as stack:
        client.apply([parsed.document for parsed in read_data(_sections(names, port))])
        _report(client, range(2 * names), "ok")
        _, url = start_console(stack, node)
        browser = stack.enter_context(httpx.Client(base_url=url, timeout=120))
        browser.post("/session", data={"token": (node.state / "token").read_text().strip(), "then": "/"})
        _await_home(browser, "No problems", cards=0)
        single = _measure(node, client, browser, 1)
        _report(client, range(1), "ok")
        tenth = _measure(node, client, browser, names // 5)
        _report(client, range(names // 5), "ok")
        many = _measure(node, client, browser, 2 * names)
    cpu_ratio = (many.cpu - single.cpu) / (tenth.cpu - single.cpu)
    later_alert = many.first_alert - single.first_alert
    later_home = many.home - single.home
    print_row("CPU time for ten times as many", f"{cpu_ratio:.1f} times; limit {MAX_CPU_RATIO:g}")
    print_row("first alert, compared with one server", f"{later_alert:+.1f} s; limit {MAX_EXTRA_SECONDS:g} s")
    print_row("Home, compared with one server", f"{later_home:+.1f} s; limit {MAX_EXTRA_SECONDS:g} s")
    sys.exit(cpu_ratio > MAX_CPU_RATIO or max(later_alert, later_home) > MAX_EXTRA_SECONDS)


@contextmanager
def _webhook() -> Iterator[int]:
    """The port of a running webhook."""
    with HTTPServer(("127.0.0.1", 0), Webhook) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


def _endpoint(server: int) -> str:
    return str(IPv4Address("127.16.0.1") + server)


def _sections(names: int, webhook_port: int) -> dict[str, Json]:
    servers = [
        {"name": f"s{number}", "endpoint": _endpoint(number), "monitors": ["web"]} for number in range(2 * names)
    ]
    pools = [{"name": f"p{number}", "addresses": [f"s{2 * number}", f"s{2 * number + 1}"]} for number in range(names)]
    domains = [
        {"name": name_of(number), "enabled": True, "policy": "sequence", "pools": [f"p{number}", "standby"]}
        for number in range(names)
    ]
    records = [{"name": "@", "type": "NS", "data": "ns1.example.net."}]
    return {
        "zones": [{"name": name_of(0).partition(".")[2], "records": records}],
        "contact_groups": [{"name": "on call", "channels": [{"url": f"form://127.0.0.1:{webhook_port}"}]}],
        "settings": [{"alert_groups": ["on call"], "alerts": {"flapping_seconds": 0}}],
        "places": [{"name": LOCATION}],
        "monitors": [{"name": "web", "protocol": "tcp", "port": 80, "interval": 5, "places": [LOCATION]}],
        "addresses": [*servers, {"name": "standby", "endpoint": "127.15.0.1"}],
        "pools": [*pools, {"name": "standby", "addresses": ["standby"]}],
        "access_domains": domains,
    }


def _measure(node: Node, client: Client, browser: httpx.Client, count: int) -> Figures:
    """Lets this many servers fail."""
    _await_idle(node)
    Webhook.arrivals.clear()
    worked_before = node.worked()
    first_change = _report(client, range(count), "alert")
    last_change = time.perf_counter()
    _await_home(browser, "Answer:", cards=1)
    home = time.perf_counter() - last_change
    messages = 1 if count <= MAX_IN_FIRST_MESSAGE else 2
    wait_for(lambda: len(Webhook.arrivals) >= messages, "alerts about all servers")
    _await_idle(node)
    figures = Figures(node.worked() - worked_before, Webhook.arrivals[0] - first_change, home)
    times = f"CPU time {figures.cpu:.2f} s, first alert {figures.first_alert:.1f} s, Home {figures.home:.1f} s"
    print_row(f"failing servers: {count:,}", times)
    return figures


def _report(client: Client, servers: Sequence[int], state: str) -> float:
    """Reports this state for the servers, and waits until all answers follow. Returns when the first one did."""
    reason = {"code": "connected", "milliseconds": 1} if state == "ok" else {"code": "no_answer", "seconds": 1}
    result = {"monitor": "web", "port": 80, "state": state, "reason": reason, "lasts": 1800}
    reports = [{"address": f"s{number}", "endpoint": _endpoint(number), **result} for number in servers]
    began = time.perf_counter()

    def send(first: int) -> None:
        """All servers have changed at the same moment, however long their reports take."""
        ago = time.perf_counter() - began
        client.report(LOCATION, [{**report, "ago": ago} for report in reports[first : first + REPORTS_PER_REQUEST]])

    send(0)
    _await_answer(client, servers[0], state)
    first_change = time.perf_counter()
    for first in range(REPORTS_PER_REQUEST, len(reports), REPORTS_PER_REQUEST):
        send(first)
    _await_answer(client, servers[-1], state)
    return first_change


def _await_answer(client: Client, server: int, state: str) -> None:
    def is_published() -> bool:
        answers = {answer for row in client.probe(name_of(server // 2)) for answer in row.answer}
        return (_endpoint(server) in answers) == (state == "ok")

    wait_for(is_published, "changed answer")


def _await_home(browser: httpx.Client, text: str, cards: int) -> None:
    def is_shown() -> bool:
        page = browser.get("/").text
        return text in page and page.count('<table class="health-grid"') == cards

    wait_for(is_shown, "Home")


def _await_idle(node: Node) -> None:
    def is_idle() -> bool:
        before = node.worked()
        time.sleep(1)
        return node.worked() - before < IDLE_SHARE

    wait_for(is_idle, "idle node", pause=0)


if __name__ == "__main__":
    main()
