"""Whether the memory of a node and its console levels off, under writes, flapping servers and visitors.

Each second brings a dynamic update, a change of an address, and visits of the login page without a cookie. Servers fail
and recover, and a browser has Home open. The third and the last quarter of the run are compared.
"""

import argparse
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path
from statistics import median

import httpx
from changes.history_growth import ZONE, store_bytes, update_record, zone_with
from support.node import WAIT_TIMEOUT, memory_of, print_row, set_down, web_server
from support.open_console import log_in, opened, start_browser, start_console

from scale.sizing import new_node
from trunkline.client import Json
from trunkline.documents.reading.read import read_data

NAMES = 100
SERVERS = [f"127.16.0.{number}" for number in range(1, 11)]
FLAPPING_ROUNDS = 10
"""Another server fails after so many rounds."""

MAX_GROWTH = {"node": 5.0, "console": 20.0}
"""MiB by which the last quarter may be above the third."""


def main() -> None:
    """Prints the memory in each quarter, and fails if it still grows."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=3600, help="the number of rounds, of at least a second each")
    parser.add_argument("--visits", type=int, default=2, help="visits of the login page in each round")
    parser.add_argument("--no-browser", action="store_true", help="do not open Home")
    options = parser.parse_args()
    if options.seconds < 4:
        parser.error("--seconds must be at least 4, so that each quarter has a reading")
    readings = _soak(options.seconds, options.visits, has_browser=not options.no_browser)
    is_growing = False
    for process, values in readings.items():
        quarters = [median(values[len(values) * part // 4 : len(values) * (part + 1) // 4]) for part in range(4)]
        print_row(f"{process}, by quarter", ", ".join(f"{quarter:.0f}" for quarter in quarters) + " MiB")
        is_growing |= quarters[3] - quarters[2] > MAX_GROWTH[process]
    sys.exit(is_growing)


def _soak(rounds: int, visits: int, *, has_browser: bool) -> dict[str, list[float]]:
    """The memory of the node and of the console after each round, in MiB."""
    readings: dict[str, list[float]] = {"node": [], "console": []}
    with web_server() as (web, port), new_node() as node, node.client() as client, ExitStack() as stack:
        client.apply([zone_with(100), *(parsed.document for parsed in read_data(_sections(port)))])
        console, url = start_console(stack, node)
        visitor = stack.enter_context(httpx.Client(base_url=url, timeout=WAIT_TIMEOUT, trust_env=False))
        home = None
        if has_browser:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            home = opened(log_in(start_browser(stack, folder), url, node), "/")
        for number in range(rounds):
            ends = time.monotonic() + 1.0
            update_record(node, number)
            client.patch("address", "standby", {"remark": f"round {number}"})
            set_down(web, frozenset({SERVERS[number // FLAPPING_ROUNDS % len(SERVERS)]}))
            for _ in range(visits):
                visitor.get("/login").raise_for_status()
                visitor.cookies.clear()
            if home:
                home.title()  # Playwright reads the browser's events only during a call
            readings["node"].append(node.resident())
            readings["console"].append(memory_of(console.pid, "VmRSS"))
            time.sleep(max(0.0, ends - time.monotonic()))
        print_row("store", f"{store_bytes(node) / 1e6:.1f} MB after {2 * rounds:,} writes")
    return readings


def _sections(port: int) -> dict[str, Json]:
    monitor = {"name": "web", "protocol": "http", "port": port, "interval": 1, "timeout": 1, "evaluation_count": 2}
    addresses = [{"name": server, "endpoint": server, "monitors": ["web"]} for server in SERVERS]
    addresses.append({"name": "standby", "endpoint": "192.0.2.1"})
    pools = [{"name": address["name"], "addresses": [address["name"]]} for address in addresses]
    domains = []
    for number in range(NAMES):
        pool_names = [SERVERS[number % len(SERVERS)], "standby"]
        domains.append({"name": f"shop{number}.{ZONE}", "enabled": True, "policy": "sequence", "pools": pool_names})
    return {"monitors": [monitor], "addresses": addresses, "pools": pools, "access_domains": domains}


if __name__ == "__main__":
    main()
