"""The memory and CPU time that a node needs for configurations of several sizes, with running health checks.

It fails if an answer is wrong, or if the node leaves out checks. The figures depend on the machine.
"""

import argparse
import json
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, astuple, dataclass
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from compare.columns import columns
from support.dns_client import DnsClient
from support.documents import CARRIERS, CLIENTS, ZONE, name_of
from support.figures import record
from support.node import TRUNKLINE, Node, await_answer, count_requests, memory_of, set_down, wait_for, web_server
from support.open_console import log_in, opened, start_browser, start_console

from scale.site_costs import measure_sites, measure_states
from trunkline.errors import TrunklineError
from trunkline.results.status import AddressStatus

Sections = dict[str, list[dict[str, Any]]]

POOLS_PER_FILE = 20_000
"""Each file is applied separately, because a request may have at most 64 MiB."""

CHECKED_NAMES = 1_000
"""The answers of at most so many names are compared with the expected ones."""

SETTLE_SECONDS = 20
"""The node needs some time to save its snapshot, and to spread the checks, which all began at once."""

FAILURES = 3
MIN_SHARE_OF_CHECKS = 0.9
"""The node keeps up if it makes this share of the checks that are due while it is measured."""


@dataclass(frozen=True, slots=True)
class Size:
    """So many names use so many pools, each with a server for each carrier. `interval` is the number of seconds between
    two checks of a server, or 0 for no checks."""

    names: int
    pools: int
    interval: int

    @property
    def servers(self) -> int:
        """The number of addresses."""
        return self.pools * len(CARRIERS)


SIZES = (
    Size(names=10_000, pools=1_000, interval=10),
    Size(names=100_000, pools=1_000, interval=10),
    Size(names=100_000, pools=100_000, interval=0),
)
CONSOLE_SIZE = Size(names=1_000, pools=100, interval=10)
CONSOLE_PAGES = ("/", "/domains", f"/domains/{name_of(0)}/A", "/addresses")


@dataclass(frozen=True, slots=True)
class Cost:
    """What a node needs for one size. Times are in seconds, and memory is in MiB."""

    apply: float
    checks_per_second: float
    cores: float
    failover: float
    peak_memory: float
    restart: float


HEAD = ("names", "servers", "apply s", "checks/s", "cores", "failover s", "peak MiB", "restart s")


def main() -> None:
    """Measures each size on a new node, and prints a table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=100_000, help="leave out the sizes with more names")
    parser.add_argument("--sites", action="store_true", help="measure only names with sites; fails above a limit")
    parser.add_argument("--states", action="store_true", help="measure only what dividing the US into states costs")
    options = parser.parse_args()
    if options.states:
        measure_states()
        return
    if options.sites:
        measure_sites()
        return
    rows = []
    for size in SIZES:
        if size.names > options.names:
            continue
        print(f"{size.names:,} names with {size.servers:,} servers", flush=True)
        cost = measure(size)
        record(f"{size.names} names, {size.pools} pools", **asdict(size), servers=size.servers, **asdict(cost))
        rows.append([f"{size.names:,}", f"{size.servers:,}", *(f"{value:,.3f}" for value in astuple(cost))])
    print(columns(HEAD, rows, text_columns=0))
    console_memory = measure_console()
    record("console", peak_memory=console_memory)
    print(f"the console with {CONSOLE_SIZE.names:,} names: {console_memory:.0f} MiB")


def measure(size: Size) -> Cost:
    """Applies the configuration to a new node, lets it check the servers, fails one, and restarts the node."""
    with new_node() as node, web_server() as (web, port):
        apply = apply_size(node, size, port)
        checks_per_second, cores = _cost_of_checks(node, web, size)
        _require_answers(node, size)
        failover = statistics.median(time_failover(node, web) for _ in range(FAILURES))
        peak = node.memory("VmHWM")
        restart = _time_restart(node)
    return Cost(apply, checks_per_second, cores, failover, peak, restart)


def measure_console() -> float:
    """The peak memory of the console's process in MiB, with some pages open in a browser."""
    with new_node() as node, web_server() as (_, port), ExitStack() as stack:
        apply_size(node, CONSOLE_SIZE, port)
        console, url = start_console(stack, node)
        browser = log_in(start_browser(stack, node.state.parent), url, node)
        for path in CONSOLE_PAGES:
            opened(browser, path)
        return memory_of(console.pid, "VmHWM")


@contextmanager
def new_node(command: Sequence[str] = TRUNKLINE) -> Iterator[Node]:
    """An empty node that is ready. `command` runs trunkline."""
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state", command)
        try:
            node.start()
            wait_for(lambda: _is_ready(node), "ready node")
            yield node
        finally:
            node.stop()


def apply_size(node: Node, size: Size, port: int) -> float:
    """Applies the configuration, and returns the seconds that the commands took."""
    return sum(node.run("apply", str(part)) for part in _write_files(size, port, node.state.parent))


def _endpoint(pool: int, carrier: str) -> str:
    """The server of a pool for a carrier: a loopback address."""
    return str(IPv4Address("127.16.0.1") + pool * len(CARRIERS) + CARRIERS.index(carrier))


def _write_files(size: Size, port: int, folder: Path) -> Iterator[Path]:
    """Writes folders with the configuration. The first one also has the zone and the monitors."""
    for first in range(0, size.pools, POOLS_PER_FILE):
        part = folder / f"part-{first}"
        part.mkdir()
        sections = _sections(size, range(first, min(first + POOLS_PER_FILE, size.pools)))
        if first == 0:
            (part / "zone.yaml").write_text(ZONE)
            sections |= _monitors(size, port)
        (part / "names.json").write_text(json.dumps(sections, separators=(",", ":")))
        yield part


def _monitors(size: Size, port: int) -> Sections:
    """The first pool's servers are checked each second, so that a failure is soon noticed."""
    check = {"protocol": "http", "port": port, "evaluation_count": 1}
    monitors = [{"name": "each-second", "interval": 1, "timeout": 1, **check}]
    if size.interval:
        monitors.append({"name": "web", "interval": size.interval, "timeout": size.interval, **check})
    return {"monitors": monitors, "settings": [{"limits": {"references_per_monitor": 65_535}}]}


def _sections(size: Size, pool_numbers: range) -> Sections:
    """These pools, their servers, and the names that use them."""
    usual_monitors = ["web"] if size.interval else []
    sections: Sections = {"addresses": [], "pools": [], "access_domains": []}
    for pool in pool_numbers:
        monitors = usual_monitors if pool else ["each-second"]
        members = []
        for carrier in CARRIERS:
            server = f"{carrier}-{pool}"
            sections["addresses"].append({"name": server, "endpoint": _endpoint(pool, carrier), "monitors": monitors})
            lines = [carrier, "default"] if carrier == "telecom" else [carrier]
            members.append({"address": server, "lines": lines})
        sections["pools"].append({"name": f"pool-{pool}", "policy": "source_nearest", "addresses": members})
        for number in range(pool, size.names, size.pools):
            sections["access_domains"].append({"name": name_of(number), "enabled": True, "pools": [f"pool-{pool}"]})
    return sections


def _is_ready(node: Node) -> bool:
    with suppress(OSError, TrunklineError), node.client() as client:  # at first there is no token and no API
        return client.status().ready
    return False


def _cost_of_checks(node: Node, web: subprocess.Popen[str], size: Size) -> tuple[float, float]:
    """The checks per second and the node's share of a core during one interval, after the first rounds."""
    seconds = max(size.interval, 10)
    if size.interval:
        wait_for(lambda: count_requests(web) >= size.servers, "first round of checks")
    time.sleep(max(seconds, SETTLE_SECONDS))
    requests_before = count_requests(web)
    cpu_before = node.worked()
    time.sleep(seconds)
    checks = count_requests(web) - requests_before
    cpu_seconds = node.worked() - cpu_before
    if size.interval and checks < MIN_SHARE_OF_CHECKS * size.servers:
        raise SystemExit(f"the node checked only {checks:,} of {size.servers:,} servers in {seconds} s")
    return checks / seconds, cpu_seconds / seconds


def _require_answers(node: Node, size: Size) -> None:
    numbers = range(0, size.names, max(size.names // CHECKED_NAMES, 1))
    wanted = {
        (name_of(number), CLIENTS[carrier]): _endpoint(number % size.pools, carrier)
        for number in numbers
        for carrier in CARRIERS
    }
    with DnsClient(node.dns) as client:
        received = client.query_all(wanted)
    wrong = [question for question, answer in wanted.items() if received[question] != answer]
    if wrong:
        raise SystemExit(f"{len(wrong)} of {len(wanted)} answers are wrong, such as that for {wrong[0]}")


def time_failover(node: Node, web: subprocess.Popen[str]) -> float:
    """Lets the first server fail and recover. Returns the seconds from its failed check to the new answer."""
    question = (name_of(0), CLIENTS["mobile"])
    with DnsClient(node.dns) as dns_client, node.client() as client:
        set_down(web, frozenset({_endpoint(0, "mobile")}))
        changed_at = await_answer(dns_client, question, _endpoint(0, "telecom"))
        (server,) = client.status_page(AddressStatus, limit=1).rows
        set_down(web, frozenset())
        await_answer(dns_client, question, _endpoint(0, "mobile"))
    assert server.name == "mobile-0"
    return changed_at - (server.tasks[0].since or 0.0)


def _time_restart(node: Node) -> float:
    """Seconds from the start of the process to its first answer, which comes from the saved snapshot."""
    node.stop()
    began = time.monotonic()
    node.launch()
    wait_for(lambda: _answers(node), "answer after the restart", pause=0.001)
    seconds = time.monotonic() - began
    node.read_ports()
    return seconds


def _answers(node: Node) -> bool:
    with suppress(ConnectionRefusedError), DnsClient(node.dns) as client:  # at first the port is closed
        return client.query((name_of(0), CLIENTS["unicom"]), timeout=0.05) == _endpoint(0, "unicom")
    return False


if __name__ == "__main__":
    main()
