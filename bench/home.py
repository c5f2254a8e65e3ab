"""Measures how long Home takes while one server fails, and while 20,000 servers of 10,000 names fail together.

The time counts from the changed answer until the console has sent a page with one card and its grid. This program
reports the results of the checks as an agent, so that the checks themselves take no time.
"""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from ipaddress import IPv4Address

import httpx
from documents import name_of
from node import Node, print_row, wait_for
from open_console import start_console
from sizing import new_node

from trunkline.client import Client, Json
from trunkline.documents.reading.read import read_data

LOCATION = "agent"
REPORTS_PER_REQUEST = 5000

MAX_EXTRA_SECONDS = 5.0


def main() -> None:
    """Prints the figures, and fails if many servers take too much longer than one."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="each has two servers that fail, and a standby")
    names = parser.parse_args().names
    with new_node() as node, node.client() as client, ExitStack() as stack:
        client.apply([parsed.document for parsed in read_data(_sections(names))])
        _report(client, range(2 * names), "ok")
        _, url = start_console(stack, node)
        browser = stack.enter_context(httpx.Client(base_url=url, timeout=120))
        browser.post("/session", data={"token": (node.state / "token").read_text().strip(), "then": "/"})
        browser.get("/")
        quiet = _time_until(browser, "Busiest names", cards=0)
        single, single_cpu = _time_failure(node, client, browser, range(1))
        many, many_cpu = _time_failure(node, client, browser, range(2 * names))
    print_row("Home without a failure", f"{quiet:.2f} s")
    print_row("Home with 1 failing server", f"{single:.2f} s; node: {single_cpu:.2f} s of CPU time")
    print_row(f"Home with {2 * names:,} failing servers", f"{many:.2f} s; node: {many_cpu:.2f} s of CPU time")
    sys.exit(many - single > MAX_EXTRA_SECONDS)


def _endpoint(server: int) -> str:
    return str(IPv4Address("127.16.0.1") + server)


def _sections(names: int) -> dict[str, Json]:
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
        "settings": [{"alerts": {"flapping_seconds": 0}}],
        "places": [{"name": LOCATION}],
        "monitors": [{"name": "web", "protocol": "tcp", "port": 80, "interval": 600, "places": [LOCATION]}],
        "addresses": [*servers, {"name": "standby", "endpoint": "127.15.0.1"}],
        "pools": [*pools, {"name": "standby", "addresses": ["standby"]}],
        "access_domains": domains,
    }


def _report(client: Client, servers: Sequence[int], state: str) -> None:
    """Reports this state for the servers, and waits until the answers follow."""
    reason = {"code": "connected", "milliseconds": 1} if state == "ok" else {"code": "no_answer", "seconds": 1}
    result = {"monitor": "web", "port": 80, "state": state, "reason": reason, "ago": 0, "lasts": 1800}
    reports = [{"address": f"s{number}", "endpoint": _endpoint(number), **result} for number in servers]
    for first in range(0, len(reports), REPORTS_PER_REQUEST):
        client.report(LOCATION, reports[first : first + REPORTS_PER_REQUEST])

    def is_published() -> bool:
        answers = {answer for row in client.probe(name_of(servers[-1] // 2)) for answer in row.answer}
        return (_endpoint(servers[-1]) in answers) == (state == "ok")

    wait_for(is_published, "changed answer")


def _time_failure(node: Node, client: Client, browser: httpx.Client, servers: Sequence[int]) -> tuple[float, float]:
    """The seconds until Home shows the failure, and the CPU seconds that the node has used meanwhile for everything."""
    _report(client, servers, "alert")
    worked_before = node.worked()
    seconds = _time_until(browser, "Get this", cards=1)
    worked = node.worked() - worked_before
    _report(client, servers, "ok")
    return seconds, worked


def _time_until(browser: httpx.Client, text: str, cards: int) -> float:
    def is_shown() -> bool:
        page = browser.get("/").text
        return text in page and page.count('<table class="health-grid"') == cards

    began = time.perf_counter()
    wait_for(is_shown, "Home")
    return time.perf_counter() - began


if __name__ == "__main__":
    main()
