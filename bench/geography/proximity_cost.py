"""Measures what the policy proximity costs, as ratios to source_nearest. Fails above the permitted ratios.

Queries are compared with a name that has the same twenty sites, with continents and countries assigned by hand. Memory
and failovers are compared with as many names on the servers of three carriers, in a second node.
"""

from __future__ import annotations

import argparse
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from ipaddress import IPv4Address
from pathlib import Path
from random import Random
from statistics import median
from tempfile import TemporaryDirectory

import dns.edns
import dns.message
from compare.single_queries import count_instructions
from support.dns_client import DnsClient, Question
from support.documents import CLIENTS, name_of
from support.figures import record
from support.node import Node, set_down, wait_for, web_server

from geography.sites import SITES, Fields, configuration, configured_node, endpoint_of, nearest_of, pool_of
from trunkline.serve.open_store import SNAPSHOT

MAX_RATIOS = {"query": 1.05, "memory": 1.3, "failover": 2.0}
QUERIES = 20_000

FAILING = 1
"""Frankfurt, or China Telecom's server. Only this server is checked, so that both nodes run equally many checks."""

GERMAN_CLIENT = "80.128.0.1"

SETTLING_SECONDS = 3.0
"""The work in this time after the new answer, such as logs and the incident, counts as part of the failover."""

BY_CARRIER = ("mobile default", "telecom default", "unicom default")
BY_HAND = (
    *("os_namerica default", "os_euro", "os_asia", "os_namerica_us_west", "os_asia_jp", "os_samerica", "os_oceanica"),
    *("os_euro_gb", "os_euro_se", "os_euro_es", "os_euro_pl", "os_africa", "os_asia_ae", "os_asia_in", "os_asia_id"),
    *("os_asia_hk", "os_asia_kr", "os_namerica_ca", "internal", "cn_region_huanan"),
)
"""The lines of each site."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=1000, help="the number of access domains")
    parser.add_argument("--rounds", type=int, default=5, help="the number of failovers")
    parser.add_argument("--no-count", action="store_true", help="do not count the instructions of queries")
    parser.add_argument("--no-limit", action="store_true", help="do not fail above the permitted ratios")
    options = parser.parse_args()
    if not (options.no_count or shutil.which("valgrind")):
        sys.exit("this benchmark needs valgrind, or --no-count: apt-get install valgrind")
    print(f"{'':28}{'source_nearest':>15}{'proximity':>11}{'ratio':>7}")
    with TemporaryDirectory() as folder:
        passed = _compare_nodes(Path(folder), options.names, options.rounds)
        if not options.no_count:
            passed.append(_report("query", "instructions", _query_costs(Path(folder))))
    if not (all(passed) or options.no_limit):
        sys.exit(f"the permitted ratios are {MAX_RATIOS}")


def _report(subject: str, unit: str, figures: Sequence[float]) -> bool:
    """Prints and records the figures of both policies. Returns whether their ratio is permitted."""
    by_line, by_distance = figures
    ratio = by_distance / by_line
    record(subject, by_line=by_line, by_distance=by_distance, ratio=ratio)
    print(f"{subject:10}{unit:18}{by_line:15.0f}{by_distance:11.0f}{ratio:7.2f}", flush=True)
    return ratio <= MAX_RATIOS[subject]


def _by_lines(lines_of_sites: Sequence[str]) -> Fields:
    pools = [{"pool": pool_of(site), "lines": lines.split()} for site, lines in enumerate(lines_of_sites)]
    return {"policy": "source_nearest", "pools": pools}


def _compare_nodes(folder: Path, name_count: int, rounds: int) -> list[bool]:
    """The same server fails for both nodes at once, so other load on the machine affects them alike."""
    names = [name_of(number) for number in range(name_count)]
    with web_server() as (web, port):
        carriers = configuration(dict.fromkeys(names, _by_lines(BY_CARRIER)), len(BY_CARRIER), [FAILING], port)
        sites = configuration(dict.fromkeys(names, nearest_of(len(SITES))), len(SITES), [FAILING], port)
        with configured_node(folder / "a", carriers) as by_line, configured_node(folder / "b", sites) as by_distance:
            questions = {by_line: (names[-1], CLIENTS["telecom"]), by_distance: (names[-1], GERMAN_CLIENT)}
            failovers = [_fail_over(questions, web) for _ in range(rounds)]
            medians = [median(of_node) for of_node in zip(*failovers, strict=True)]
            peaks = [node.memory("VmHWM") for node in questions]
    return [_report("memory", "peak, MiB", peaks), _report("failover", "CPU time, ms", medians)]


def _fail_over(questions: dict[Node, Question], web: subprocess.Popen[str]) -> list[float]:
    """Each node's milliseconds of CPU time for a failover, less what it uses in as long a time without one."""
    _switch(questions, web, is_up=True)
    before = {node: node.worked() for node in questions}
    began = time.monotonic()
    _switch(questions, web, is_up=False)
    after = {node: node.worked() for node in questions}
    time.sleep(time.monotonic() - began)
    idle = {node: node.worked() - after[node] for node in questions}
    return [1000 * (after[node] - before[node] - idle[node]) for node in questions]


def _switch(questions: dict[Node, Question], web: subprocess.Popen[str], *, is_up: bool) -> None:
    """Lets the server work or fail, and waits until the nodes have done all that follows."""
    endpoint = endpoint_of(FAILING)

    def has_switched(node: Node) -> bool:
        with DnsClient(node.dns) as client:
            answer = client.query(questions[node])
        return answer == endpoint if is_up else answer not in (endpoint, "")

    set_down(web, frozenset() if is_up else frozenset([endpoint]))
    wait_for(lambda: all(map(has_switched, questions)), "new answer")
    time.sleep(SETTLING_SECONDS)


def _query_costs(folder: Path) -> list[float]:
    """The instructions of a query with each policy. The engine runs alone, with the snapshot that a node has saved."""
    domains = {name_of(0): _by_lines(BY_HAND), name_of(1): nearest_of(len(SITES))}
    with configured_node(folder / "queries", configuration(domains, len(SITES), checked=(), port=80)) as node:
        snapshot = node.state / SNAPSHOT
    idle = count_instructions(snapshot, [])
    totals = [count_instructions(snapshot, _queries(name)) for name in domains]
    return [(total - idle) / QUERIES for total in totals]


def _queries(name: str) -> list[bytes]:
    """Queries for the same random /24 networks in each call. The subnet's address ends the message."""
    template = dns.message.make_query(name, "A", options=[dns.edns.ECSOption("11.0.0.0", 24)]).to_wire()
    unicast = range(int(IPv4Address("1.0.0.0")) >> 8, int(IPv4Address("224.0.0.0")) >> 8)
    return [template[:-3] + network.to_bytes(3) for network in Random(1).sample(unicast, QUERIES)]


if __name__ == "__main__":
    main()
