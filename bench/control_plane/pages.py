"""Opens pages of the console: how long until the first content is visible."""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Mapping
from contextlib import ExitStack

from console.pages import FIRST_PAINT_TIME
from console.setup import log_in, opened, start_browser, start_console
from node import Node, worked
from playwright.sync_api import BrowserContext, TimeoutError

from control_plane.workload import names_of

REPETITIONS = 3
"""How often each page is opened; the median counts."""

PAGES: Mapping[str, str] = {
    "Home": "/",
    "Access domains": "/domains",
    "Access domains, by queries": "/domains?order=queries",
    "Access domains of a zone and a line": f"/domains?zone={names_of(0)[0].partition('.')[2]}&line=telecom",
    "an access domain": f"/domains/{names_of(0)[1]}/A",
    "Pools": "/pools",
    "a pool": "/pools/Global-0",
    "Addresses": "/addresses",
    "an address": "/addresses/mobile-0",
    "Monitors": "/monitors",
    "a monitor of most addresses": "/monitors/seldom",
    "Zones": "/zones",
    "Probe": "/probe",
    "Events": "/events",
}
"""Title → path."""


def measure_pages(node: Node) -> Iterator[tuple[str, float]]:
    """The figures by page. The first page waits for nothing that the others read."""
    with ExitStack() as stack:
        console, url = start_console(stack, node)
        context = log_in(start_browser(stack, node.state.parent), url, node)
        for title, path in PAGES.items():
            node_cpu_before = node.worked()
            console_cpu_before = worked(console.pid)
            took = [_open(context, path) for _ in range(REPETITIONS)]
            yield f"console, {title}, ms", statistics.median(took)
            if path.partition("?")[0] == "/domains":  # the node keeps the result of a filter until something changes
                yield f"console, {title}, the first time, ms", took[0]
                node_cpu = node.worked() - node_cpu_before
                console_cpu = worked(console.pid) - console_cpu_before
                yield f"console, {title}, CPU of the node, ms", 1000 * node_cpu / REPETITIONS
                yield f"console, {title}, CPU of the console, ms", 1000 * console_cpu / REPETITIONS


def _open(context: BrowserContext, path: str) -> float:
    """Milliseconds until the browser shows the first content; infinite if it does not open within 30 s."""
    try:
        page = opened(context, path)
    except TimeoutError:
        return float("inf")
    page.wait_for_function("performance.getEntriesByName('first-contentful-paint').length > 0")
    took = float(page.evaluate(FIRST_PAINT_TIME))
    page.close()
    return took
