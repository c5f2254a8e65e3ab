"""Measures Home, the list of incidents and a failover, with 10,000 names on three servers and a month of events.

The month is made from one real failure, whose log entries are repeated. Failovers are compared with an empty log, or
with `--old`, an earlier trunkline.
"""

import argparse
import asyncio
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import replace
from datetime import UTC, datetime

from support.documents import name_of
from support.node import TRUNKLINE, Node, print_row, wait_for, web_server
from support.open_console import log_in, start_browser, start_console

from scale.sizing import Size, apply_size, new_node, time_failover
from trunkline.impact.history.failures import Failure
from trunkline.impact.history.grouping import ID_FORMAT
from trunkline.node.alerting import incident_entries
from trunkline.results.incidents import Bounds
from trunkline.store.contract import INCIDENT, MOMENT, STATUS, LogEntry
from trunkline.store.sqlite.store import SqliteStore

SIZE = Size(names=10_000, pools=1, interval=10)
INCIDENTS = 1000
FAILURES_OF_INCIDENT = 10
MONTH = 30 * 86_400.0
SAMPLES = 5

MAX_RESPONSE = 1.0
"""Seconds for a page or a request."""

MAX_FAILOVER_RATIO = 1.25


def main() -> None:
    """Prints the figures, and fails if one is above its limit."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--old", help="the command of an earlier trunkline")
    options = parser.parse_args()
    with web_server() as (web, port):
        with new_node([options.old] if options.old else TRUNKLINE) as node:
            apply_size(node, SIZE, port)
            failover_before = _failover(node, web)
        with new_node() as node:
            apply_size(node, SIZE, port)
            time_failover(node, web)
            add_month(node, INCIDENTS)
            responses = dict(_response_times(node))
            failover = _failover(node, web)
    for title, seconds in responses.items():
        print_row(title, f"{seconds:.2f} s")
    print_row("failover", f"{failover:.3f} s, {failover / failover_before:.2f} times {failover_before:.3f} s")
    sys.exit(max(responses.values()) > MAX_RESPONSE or failover > MAX_FAILOVER_RATIO * failover_before)


def _failover(node: Node, web: subprocess.Popen[str]) -> float:
    samples = []
    for _ in range(SAMPLES):
        time.sleep(2)  # for the logs of the last change
        samples.append(time_failover(node, web))
    return statistics.median(samples)


def add_month(node: Node, incidents: int) -> None:
    """Fills the past month with repeats of the node's only failure."""
    with node.client() as client:
        wait_for(lambda: any(incident.ended for incident in client.logged_incidents()), "incident")
    time.sleep(2)  # for its log entries
    node.stop()
    asyncio.run(_repeat_entries(SqliteStore.open(node.state / "store.sqlite"), incidents))
    node.start()
    wait_for(node.is_ready, "ready node")
    with node.client() as client:
        wait_for(lambda: len(client.logged_incidents(limit=incidents)) == incidents, "month of incidents")


async def _repeat_entries(store: SqliteStore, incidents: int) -> None:
    logged = await store.last_per_subject(INCIDENT)
    (names_entry,) = [entry for entry in logged if entry.kind == incident_entries.NAMES]
    names = {names_entry.key: incident_entries.names_of(names_entry)}
    (failure,) = [incident_entries.failure_of(entry, names) for entry in logged if entry.kind == "failure"]
    assert failure
    others = [*await store.read_log(MOMENT, limit=2), *await store.read_log(STATUS, limit=2)]
    for number in range(incidents, 0, -1):
        shift = -MONTH * number / incidents
        repeats = _repeats(failure, shift)
        entries = [incident_entries.failure_entry(copy.detected, copy, lambda _: names_entry.key) for copy in repeats]
        await store.record([*entries, *_shifted_entries(others, shift)])
    await store.close()


def _repeats(failure: Failure, shift: float) -> Iterator[Failure]:
    """The failures of an incident that is `shift` seconds later than the real one."""
    incident = datetime.fromtimestamp(failure.detected + shift, UTC).strftime(ID_FORMAT)
    for number in range(FAILURES_OF_INCIDENT):
        detected = failure.detected + shift + 100 * number
        began = Bounds(detected - 3, detected - 1)
        periods = tuple(replace(period, began=began).end(detected, detected) for period in failure.interruptions)
        ended = Bounds(detected + 9, detected + 10)
        yield replace(failure, incident=incident, began=began, detected=detected, interruptions=periods, ended=ended)


def _shifted_entries(entries: Sequence[LogEntry], shift: float) -> list[LogEntry]:
    return [replace(entry, at=entry.at + shift) for entry in reversed(entries)]


def _response_times(node: Node) -> Iterator[tuple[str, float]]:
    """A page counts until the browser has its whole content."""
    with node.client() as client, ExitStack() as stack:
        yield "100 incidents from the API", _median_time(client.logged_incidents)
        yield "availability from the API", _median_time(lambda: client.availability(name_of(0)))
        _, url = start_console(stack, node)
        browser = log_in(start_browser(stack, node.state.parent), url, node)

        def read_page(path: str, text: str) -> None:
            assert text in browser.request.get(path).text()

        yield "Home", _median_time(lambda: read_page("/", "Without service: "))
        yield "the page Incidents", _median_time(lambda: read_page("/incidents", "had no service"))


def _median_time(work: Callable[[], object]) -> float:
    samples = []
    for _ in range(SAMPLES):
        time.sleep(2)  # so that the console's cached results have expired
        began = time.perf_counter()
        work()
        samples.append(time.perf_counter() - began)
    return statistics.median(samples)


if __name__ == "__main__":
    main()
