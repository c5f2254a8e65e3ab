"""10,000 access domains on 20 sites: the processor time of a search for weak points, and of the warning in a plan.

Every site has a line, a location and a capacity, health is judged by line, and every name has queries. It fails if a
search takes more than 10 s, or 30 s with spill-over, or misses the overloads that the capacities imply.
"""

import argparse
import random
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from math import ceil

from support.node import print_row

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.health.assignment import expected_of
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.traffic import divide
from trunkline.impact.present import Present
from trunkline.impact.weak_points.created import warn_of_weak_points
from trunkline.impact.weak_points.report import report
from trunkline.impact.weak_points.search import Search
from trunkline.lines.embedded import with_provinces
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.results.weak_points import DEFAULT_ROWS, FAILURE_KINDS
from trunkline.runtime.memory import ignore_present_objects
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import steered_key
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

MAX_SECONDS = 10.0
MAX_SECONDS_WITH_SPILL_OVER = 30.0
WINDOW = 60.0
HEADROOM = 1.03
"""The capacity of a site, as a multiple of its present queries. It is so low that most failures overload something."""

HEADROOM_WITH_SPILL_OVER = 0.99
"""Every site is full already, and the failure of one brings the others above the 105 % that spill-over tolerates."""

PROVINCES = ("guangdong", "jiangsu", "zhejiang", "shandong", "henan", "sichuan", "hubei")
SITES = [f"cn_{carrier}_{province}" for province in PROVINCES for carrier in ("telecom", "unicom", "mobile")][:20]
"""The name of each site's address, location and line."""

Names = Callable[[str, random.Random], Iterator[Document]]
"""Makes an access domain with this name, and its own pools."""


def make(section: str, **fields: object) -> Document:
    """A document of this section."""
    return SECTIONS[section].model_validate(fields)


def shared_pools(name: str, chance: random.Random) -> Iterator[Document]:
    """All names share 20 pools, one for each site."""
    pools = [{"pool": site, "lines": [site, "default"]} for site in SITES]
    yield make("access_domains", name=name, enabled=True, policy="source_nearest", pools=pools)


def own_pool_of_all_sites(name: str, chance: random.Random) -> Iterator[Document]:
    """A pool with all 20 sites, each for its line."""
    addresses = [{"address": site, "lines": [site, "default"]} for site in SITES]
    yield make("pools", name=name, policy="source_nearest", addresses=addresses)
    yield make("access_domains", name=name, enabled=True, pools=[name])


def own_primary_and_standby(name: str, chance: random.Random) -> Iterator[Document]:
    """A pool of two random sites, and a third site as its standby."""
    *primaries, standby = chance.sample(SITES, 3)
    yield make("pools", name=f"{name}-primary", addresses=primaries)
    yield make("pools", name=f"{name}-standby", addresses=[standby])
    pools = [f"{name}-primary", f"{name}-standby"]
    yield make("access_domains", name=name, enabled=True, policy="sequence", pools=pools)


def own_pools_by_line(name: str, chance: random.Random) -> Iterator[Document]:
    """A pool for each of three random sites, for the site's line. That gives 1,140 different sets of lines."""
    sites = sorted(chance.sample(SITES, 3))
    yield from (make("pools", name=f"{name}-{site}", addresses=[site]) for site in sites)
    pools = [{"pool": f"{name}-{site}", "lines": [site, "default"]} for site in sites]
    yield make("access_domains", name=name, enabled=True, policy="source_nearest", pools=pools)


def documents(names: Names, count: int) -> Iterator[Document]:
    """The sites, and the access domains with their pools."""
    yield make("settings", by_line=True)
    yield make("zones", name="example.com", records=[{"type": "NS", "data": "ns1.example.net."}])
    yield make("monitors", name="web", protocol="tcp", port=80)
    for number, site in enumerate(SITES):
        yield make("places", name=site, lines=[site])
        yield make("addresses", name=site, endpoint=f"192.0.2.{number + 1}", monitors=["web"])
        yield make("pools", name=site, addresses=[site])
    chance = random.Random(1)
    for number in range(count):
        yield from names(f"n{number}.example.com", chance)


def healthy(config: Config, table: LineTable, demand: Demand = NO_DEMAND) -> Present:
    """The answers and the checks while all locations reach all sites."""
    health = HealthState()
    health.expect(expected_of(config, SITES[0]), 0)
    reason = Reason("connected", milliseconds=1)
    tasks = [Task(site, "web", 80) for site in SITES]
    health.add_reports((Report(task, location, TaskState.OK, reason, 0, 1) for task in tasks for location in SITES), 0)
    state = advance(EngineState.empty(table), Inputs(config=config, verdicts=health.verdicts, demand=demand)).state
    return Present(state, health, SITES[0])


def measure(names: Names, count: int, table: LineTable, *, spill_over: bool) -> float:
    """Prints the figures for `count` such names, and returns the processor time of the search."""
    config = Config.of(documents(names, count))
    compiled = healthy(config, table).state.compiled
    lines_of = {key: compiled.snapshot.steered[steered_key(key)].plan.lines for key in config.access_domains}
    counted = Counted(WINDOW, {(key, lines): [6] * len(lines) for key, lines in lines_of.items()}, 0)
    queries = divide(counted.counts, compiled, table).addresses
    headroom = HEADROOM_WITH_SPILL_OVER if spill_over else HEADROOM
    capacities = {site: ceil(headroom * counted.rate(queries[site])) for site in SITES}
    addresses = [config.addresses[site].model_copy(update={"capacity": capacities[site]}) for site in SITES]
    config = config.changed([*addresses, make("settings", by_line=True, spill_over=spill_over)], (), 2)

    began = time.process_time()
    present = replace(healthy(config, table, Demand(counted.rates) if spill_over else NO_DEMAND), counted=counted)
    compile_seconds = time.process_time() - began
    ignore_present_objects()  # as a node does after it has published

    began = time.process_time()
    search = Search(present)
    for _ in search.steps(config.access_domains, FAILURE_KINDS):
        pass
    result = report(search, DEFAULT_ROWS, is_complete=True)
    search_seconds = time.process_time() - began
    if not any(point.effect == "overload" for point in result.points):
        sys.exit("no overload was found")

    began = time.process_time()
    warnings = warn_of_weak_points(Transition(present, present, config.access_domains), time.thread_time)
    plan_seconds = time.process_time() - began

    title = names.__name__.replace("_", " ") + (", spill-over" if spill_over else "")
    print_row(title, f"{search_seconds:.2f} s for {result.tried} failures, with {result.count} weak points")
    outcome = "; it gave up" if warnings else ""
    print_row("  in a plan for all names", f"{plan_seconds:.2f} s{outcome}; compiling takes {compile_seconds:.2f} s")
    return search_seconds


SETUPS = {
    names.__name__: names for names in (shared_pools, own_pool_of_all_sites, own_primary_and_standby, own_pools_by_line)
}


def main() -> None:
    """Measures the set-ups without and with spill-over."""
    parser = argparse.ArgumentParser(prog="weak_points", description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="the number of access domains")
    parser.add_argument("--only", choices=SETUPS, action="append", help="this set-up; default: all")
    parser.add_argument("--spill-over", choices=("off", "on"), help="only this case; default: both")
    arguments = parser.parse_args()
    table = with_provinces()
    too_slow = []
    for case, limit in (("off", MAX_SECONDS), ("on", MAX_SECONDS_WITH_SPILL_OVER)):
        for title in arguments.only or SETUPS if arguments.spill_over in (None, case) else ():
            if measure(SETUPS[title], arguments.names, table, spill_over=case == "on") > limit:
                too_slow.append(f"{title} with spill-over {case} took more than {limit:g} s")
    if too_slow:
        sys.exit("; ".join(too_slow))


if __name__ == "__main__":
    main()
