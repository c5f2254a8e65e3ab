"""What names with the policy proximity cost a node: beside names by carrier, with many sets of sites, with states."""

import random
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Sequence
from itertools import combinations
from pathlib import Path

from geography.sites import SITES, ZONE, Fields, configuration, configured_node, endpoint_of, nearest_of, pool_of
from support.dns_client import DnsClient
from support.documents import CLIENTS
from support.node import Node, print_row, set_down, wait_for, web_server

NAMES = 1000
SETS_OF_SITES = 40
FAILOVERS = 5

CENTRES = {"Beijing": ["mobile"], "Shanghai": ["telecom", "default"], "Guangzhou": ["unicom"]}
"""The site of each server, and the lines that it has when names steer by carrier."""

MAX_CPU_RATIO = 2.0
MAX_MEMORY_RATIO = 1.3
MAX_MIB_WITH_SETS = 300

IN_THE_US = ("Oregon", "Ohio", "Virginia")
"""The first site fails. It is the nearest to the client in China whose answer is awaited."""

QUERIES = 10_000
QUERY_TURNS = 100
MAX_CPU_RATIO_OF_STATES = 1.1
MAX_MIB_WITH_STATES = 350

QUIET_SECONDS = 1.0
QUIET_CPU_SECONDS = 0.04


def measure_sites() -> None:
    """Prints the figures, and fails if one is above its limit."""
    with tempfile.TemporaryDirectory() as folder:
        cpu_ratio, memory_ratio = _ratios_to_carriers(Path(folder))
        memory = _memory_with_sets(Path(folder))
    figures = [
        ("CPU time, sites to carriers", cpu_ratio, MAX_CPU_RATIO),
        ("memory, sites to carriers", memory_ratio, MAX_MEMORY_RATIO),
        (f"peak MiB with {SETS_OF_SITES + 1} sets of sites", memory, MAX_MIB_WITH_SETS),
    ]
    _judge(figures)


def measure_states() -> None:
    """Like `measure_sites`, for a line table in which the US is divided."""
    with tempfile.TemporaryDirectory() as folder:
        failover_ratio, query_ratio, memory_ratio = _ratios_to_undivided(Path(folder))
        memory = _memory_with_sets(Path(folder), is_divided=True)
    figures = [
        ("failover, divided to undivided", failover_ratio, MAX_CPU_RATIO_OF_STATES),
        ("query, divided to undivided", query_ratio, MAX_CPU_RATIO_OF_STATES),
        ("memory, divided to undivided", memory_ratio, MAX_MEMORY_RATIO),
        (f"peak MiB with {SETS_OF_SITES + 1} sets of sites", memory, MAX_MIB_WITH_STATES),
    ]
    _judge(figures)


def _judge(figures: Sequence[tuple[str, float, float]]) -> None:
    for title, figure, limit in figures:
        print_row(title, f"{figure:.2f} (at most {limit:g})")
    if any(figure > limit for _, figure, limit in figures):
        raise SystemExit("a figure is above its limit")


def _ratios_to_carriers(folder: Path) -> tuple[float, float]:
    """The ratios of a failover's CPU time and of the peak memory. The nodes take turns, as a machine's speed varies."""
    with (
        web_server() as (carrier_web, carrier_port),
        web_server() as (site_web, site_port),
        configured_node(folder / "carriers", _own_pools(_by_carrier, "sequence", carrier_port)) as by_carrier,
        configured_node(folder / "sites", _own_pools(_by_site, "proximity", site_port)) as by_site,
    ):
        rounds = [(_failover(by_carrier, carrier_web), _failover(by_site, site_web)) for _ in range(FAILOVERS)]
        seconds = [statistics.median(of_node) for of_node in zip(*rounds, strict=True)]
        memory = [node.memory("VmHWM") for node in (by_carrier, by_site)]
    for title, cpu, peak in zip(("by carrier", "by site"), seconds, memory, strict=True):
        print_row(f"{NAMES:,} names {title}", f"{cpu:.2f} s of CPU for a failover, {peak:.0f} MiB")
    return seconds[1] / seconds[0], memory[1] / memory[0]


def _ratios_to_undivided(folder: Path) -> list[float]:
    """The ratios of the CPU time of a failover and of a query, and of the resident memory."""
    with (
        web_server() as (whole_web, whole_port),
        web_server() as (divided_web, divided_port),
        configured_node(folder / "whole", _own_pools(_in_the_us, "proximity", whole_port)) as whole,
        configured_node(folder / "divided", _own_pools(_in_the_us, "proximity", divided_port)) as divided,
    ):
        divided.run("lines", "divide", "us")
        nodes = {whole: whole_web, divided: divided_web}
        wait_for(lambda: all(map(_rests, nodes)), "resting nodes")
        turns = [[_query_seconds(node, seed) for node in nodes] for seed in range(QUERY_TURNS)]
        rounds = [[_failover(node, web) for node, web in nodes.items()] for _ in range(2 * FAILOVERS)]
        failovers = map(statistics.median, zip(*rounds, strict=True))
        queries = map(statistics.mean, zip(*turns, strict=True))
        costs = list(zip(failovers, queries, map(Node.resident, nodes), strict=True))
    for title, (failover, query, memory) in zip(("undivided", "divided"), costs, strict=True):
        print_row(
            title, f"{failover:.2f} s of CPU for a failover, {1 / query:,.0f} queries per CPU second, {memory:.0f} MiB"
        )
    return [after / before for before, after in zip(*costs, strict=True)]


def _query_seconds(node: Node, seed: int) -> float:
    """The CPU time of a query from a random IPv4 network."""
    draw = random.Random(seed).randrange
    questions = [(f"n{draw(NAMES)}.{ZONE}", f"{draw(1, 224)}.{draw(256)}.{draw(256)}.0") for _ in range(QUERIES)]
    before = node.worked()
    with DnsClient(node.dns) as client:
        client.query_all(questions)
    return (node.worked() - before) / QUERIES


def _in_the_us(number: int) -> list[Fields]:
    return _by_site(number, IN_THE_US)


def _by_carrier(number: int) -> list[Fields]:
    members = [{"address": pool_of(server), "lines": lines} for server, lines in enumerate(CENTRES.values())]
    return [{"name": f"carriers-{number}", "policy": "source_nearest", "addresses": members}]


def _by_site(number: int, sites: Iterable[str] = CENTRES) -> list[Fields]:
    servers = enumerate(sites)
    return [{"name": f"{site}-{number}", "site": site, "addresses": [pool_of(server)]} for server, site in servers]


def _own_pools(pools_of: Callable[[int], list[Fields]], policy: str, port: int) -> Fields:
    """Each name has its own pools, on the same three servers."""
    pools = []
    domains: dict[str, Fields] = {}
    for number in range(NAMES):
        own = pools_of(number)
        pools += own
        domains[f"n{number}.{ZONE}"] = {"policy": policy, "pools": [pool["name"] for pool in own]}
    return {**configuration(domains, len(CENTRES), [0], port), "pools": pools}


def _failover(node: Node, web: subprocess.Popen[str]) -> float:
    """The CPU seconds from the failure of the first server until the node rests again, with logs and incidents."""
    _switch(node, web, is_down=False)
    before = node.worked()
    _switch(node, web, is_down=True)
    return node.worked() - before


def _switch(node: Node, web: subprocess.Popen[str], *, is_down: bool) -> None:
    set_down(web, frozenset([endpoint_of(0)] if is_down else []))
    expected = [endpoint_of(1), endpoint_of(2)] if is_down else [endpoint_of(0)]
    with DnsClient(node.dns) as client:
        wait_for(lambda: client.query((f"n0.{ZONE}", CLIENTS["mobile"])) in expected, "changed answer")
    wait_for(lambda: _rests(node), "resting node", pause=0)


def _rests(node: Node) -> bool:
    before = node.worked()
    time.sleep(QUIET_SECONDS)
    return node.worked() - before < QUIET_CPU_SECONDS


def _memory_with_sets(folder: Path, *, is_divided: bool = False) -> float:
    """The peak MiB with a name on all sites, and others on three to five of them, before and after a restart."""
    pools = [pool_of(site) for site in range(len(SITES))]
    subsets = [subset for size in (3, 4, 5) for subset in combinations(pools, size)]
    domains = {f"all.{ZONE}": nearest_of(len(SITES))}
    for number, subset in enumerate(random.Random(1).sample(subsets, SETS_OF_SITES)):
        domains[f"n{number}.{ZONE}"] = {"policy": "proximity", "pools": subset}
    with configured_node(folder / "sets", configuration(domains, len(SITES), [], port=80)) as node:
        if is_divided:
            node.run("lines", "divide", "us")
        wait_for(lambda: _rests(node), "resting node")
        before = node.memory("VmHWM")
        node.stop()
        node.start()
        wait_for(lambda: node.is_ready() and _rests(node), "ready node")
        print_row("peak MiB before and after a restart", f"{before:.0f}, {node.memory('VmHWM'):.0f}")
        return max(before, node.memory("VmHWM"))
