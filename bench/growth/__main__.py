"""The CPU time of everyday operations with 200 and with 2,000 names, by command, API and console.

An operation counts until the node is idle again, with the CPU time of the node and of its client: the command, the
Python client or the console, but not the browser. A small write comes first, so that no result is cached. It fails if
ten times the names cost more than 13 times as much, or if a drain changes the answers later than after 3 s.
"""

import argparse
import re
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import cache
from typing import NamedTuple

from playwright.sync_api import Browser, sync_playwright
from support.chromium import MISSING, find_chromium
from support.dns_client import DnsClient
from support.documents import CLIENTS, name_of
from support.node import cpu_of_ended_children, wait_for

from growth.installation import ENDPOINTS, SETUPS, Installation
from growth.operations import DRAIN, UNDRAIN, ZONE, Operation, Story, command, stories_of

MAX_RATIO = 13.0
MAX_ROUNDS = 3
MAX_DRAIN_SECONDS = 3.0
DRAIN_TITLE = "a drain changes the answers"


class Cost(NamedTuple):
    """CPU seconds."""

    node: float
    client: float


class Costs(NamedTuple):
    """Of one operation, with few and with many names."""

    few: Cost
    many: Cost

    @property
    def ratio(self) -> float:
        """How many times as much the many names cost."""
        return sum(self.many) / sum(self.few)


def main() -> None:
    """Prints a row for each set-up and operation."""
    parser = argparse.ArgumentParser(prog="growth", description=__doc__)
    described = "; ".join(f"{name}: {description}" for name, description in SETUPS.items())
    parser.add_argument("--setup", choices=SETUPS, action="append", help=f"default: all. {described}")
    parser.add_argument("--only", default="", help="a regular expression for rows, such as 'command drain|console'")
    parser.add_argument("--names", type=int, default=2000, help="the larger size; default: %(default)s")
    options = parser.parse_args()
    failures = [
        f"{setup}: {failure}"
        for setup in options.setup or SETUPS
        for failure in _measure_setup(setup, options.names, re.compile(options.only))
    ]
    if failures:
        sys.exit("\n".join(["above the limit:", *failures]))


def _measure_setup(setup: str, names: int, only: re.Pattern[str]) -> Iterator[str]:
    """Prints the rows, and yields the titles of those above their limit."""
    stories = [story for story in stories_of(setup) if any(only.search(_title(operation)) for operation in story)]
    with ExitStack() as browsers, ExitStack() as stack:
        browser = cache(lambda: _start_browser(browsers))
        small, large = (Installation(setup, size, stack, browser) for size in (names // 10, names))
        print(f"{setup + ': ms of node + client':58}{small.names:>15,}{large.names:>15,}   ratio", flush=True)
        if only.search(DRAIN_TITLE):
            few, many = map(_seconds_of_drain, (small, large))
            print(f"{DRAIN_TITLE + ', by the clock':58}{few:13.1f} s{many:13.1f} s", flush=True)
            if many > MAX_DRAIN_SECONDS:
                yield DRAIN_TITLE
        for story in stories:
            for operation, costs in zip(story, _least_costs(story, small, large), strict=True):
                cells = "".join(f"{1000 * cost.node:8.0f} +{1000 * cost.client:5.0f}" for cost in costs)
                print(f"{_title(operation):58.57}{cells}{costs.ratio:8.1f}", flush=True)
                if costs.ratio > MAX_RATIO:
                    yield _title(operation)


def _title(operation: Operation) -> str:
    return f"{operation.way} {operation.title}"


def _start_browser(stack: ExitStack) -> Browser:
    chromium = find_chromium(windowless=True)
    if chromium is None:
        raise SystemExit(MISSING)
    browser = stack.enter_context(sync_playwright()).chromium.launch(executable_path=chromium, args=["--no-sandbox"])
    stack.callback(browser.close)
    return browser


def _least_costs(story: Story, small: Installation, large: Installation) -> list[Costs]:
    """The costs of each operation. The periodic work of a node can be far more than that of a small request, so a story
    with a ratio above the limit is repeated."""
    rounds: list[list[Sequence[Cost]]] = [[], []]
    for _ in range(MAX_ROUNDS):
        for samples, installation in zip(rounds, (small, large), strict=True):
            installation.client.patch("zone", ZONE, {"remark": str(time.time())})
            samples.append([cost_of(operation, installation) for operation in story])
        least = ([min(costs, key=sum) for costs in zip(*samples, strict=True)] for samples in rounds)
        rows = list(map(Costs, *least, strict=False))
        if all(costs.ratio <= MAX_RATIO for costs in rows):
            break
    return rows


def cost_of(operation: Operation, installation: Installation) -> Cost:
    """Runs the operation, and waits until the node is idle."""
    clocks = {"command": cpu_of_ended_children, "API": time.process_time, "console": installation.console_seconds}
    client_seconds = clocks[operation.way]
    operation.prepare(installation)
    installation.await_idle()
    before = Cost(installation.node_seconds(), client_seconds())
    operation.run(installation)
    installation.await_idle()
    return Cost(installation.node_seconds() - before.node, client_seconds() - before.client)


def _seconds_of_drain(installation: Installation) -> float:
    """From the start of the command until the last name no longer answers with the server."""
    question = (name_of(installation.names - 1), CLIENTS["mobile"])
    installation.await_idle()
    with DnsClient(installation.node.dns) as dns, ThreadPoolExecutor() as threads:
        wait_for(lambda: dns.query(question) == ENDPOINTS["mobile"], "answer with the server")
        began = time.perf_counter()
        drain = threads.submit(command(DRAIN).run, installation)
        wait_for(lambda: dns.query(question) not in ("", ENDPOINTS["mobile"]), "changed answer", pause=0.01)
        seconds = time.perf_counter() - began
        drain.result()
    command(UNDRAIN).run(installation)
    return seconds


if __name__ == "__main__":
    main()
