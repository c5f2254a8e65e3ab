"""Gaps through which the loss of a whole data centre takes longer to detect than the printed time."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from math import ceil
from statistics import fmean

from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.assignment import runs_at
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown
from trunkline.reasons.reason import Reason

MAX_CHECKS_PER_SECOND = 800
"""With more, one core has no time left for a large failover. `make measure BENCH=site-outage` shows that."""

MAX_CHECKS_PER_SECOND_WITH_WORKERS = 1800
"""Workers leave the main process less than half of the work for a plain check."""

MAX_WORKER_LOAD = 0.6
"""Workers stay busier than this only if the node lacks the cores or the memory for more."""

MAX_LOAD = 0.35
"""The share of the time for which a node may be busy while all is well. A large failure doubles its work, and
more at its peak."""

MIN_REPORTS_PER_SECOND = 100
"""With fewer reports, even the failure of all servers is little work, and checks are not what keeps a node busy."""

USABLE_SLOTS = 0.9
"""The share of `--max-checks` that one monitor can use for the first failed checks, with some room for the jitter."""


def too_many_checks(installation: Installation) -> Findings:
    """Locations that lack the slots or the CPU time for the moment in which a data centre falls silent.

    Other nodes and agents do not report their `--max-checks`, so this node's is assumed for all.
    """
    named = {*monitor.places for monitor in installation.config.monitors.values()}
    locations = sorted({installation.location, *named})  # any other runs no more checks than these
    data_centres = _data_centres(installation)
    hanging = max((_hanging(installation, names, at) for names in data_centres for at in locations), default=0)
    needed = ceil(hanging / USABLE_SLOTS)
    if needed > installation.max_checks:
        summary = Reason("gap_too_few_slots", count=round(hanging), limit=installation.max_checks)
        yield Finding("max-checks", summary, Reason("close_too_few_slots", limit=needed))
    rates = {location: _rate(installation, location) for location in locations}
    for location in sorted(rates, key=rates.__getitem__, reverse=True):
        has_workers = location in installation.with_workers or location in _worker_loads(installation)
        limit = MAX_CHECKS_PER_SECOND_WITH_WORKERS if has_workers else MAX_CHECKS_PER_SECOND
        if rates[location] > limit:
            summary = Reason("gap_check_rate", place=location, count=round(rates[location]))
            yield Finding("rate", summary, Reason("close_check_rate", limit=limit))
            break


def busy_node(installation: Installation) -> Findings:
    """Nodes that lack the time for a large failure. Their load is measured, because it depends on the machine, on its
    other work, and above all on TLS."""
    for name, load in _worker_loads(installation).items():
        if load > MAX_WORKER_LOAD:
            summary = Reason("gap_busy_workers", name=name, percent=round(100 * load))
            yield Finding(f"{name}/workers", summary, Reason("close_busy_workers"))
    loads = {node.name: node.upkeep.load if node.upkeep else 0.0 for node in installation.nodes if node.reachable}
    if all(0 < load <= MAX_LOAD for load in loads.values()):
        return
    reports = sum(_rate(installation, location) for location in installation.locations)
    if reports < MIN_REPORTS_PER_SECOND:
        return
    for name, load in loads.items():
        if not load:
            yield Unknown(Reason("unchecked_load", name=name), name)
        elif load > MAX_LOAD:
            summary = Reason("gap_busy_node", name=name, percent=round(100 * load), count=round(reports))
            yield Finding(name, summary, Reason("close_busy_node", limit=round(100 * MAX_LOAD)))


def _worker_loads(installation: Installation) -> dict[str, float]:
    """The average load of the workers of each node that has some."""
    upkeeps = {node.name: node.upkeep for node in installation.nodes if node.reachable and node.upkeep}
    return {name: fmean(upkeep.worker_loads) for name, upkeep in upkeeps.items() if upkeep.worker_loads}


def _data_centres(installation: Installation) -> list[set[str]]:
    """The addresses that may be lost together. The configuration does not say where servers are, so these are the
    first addresses of all pools, the second ones, and so on."""
    by_position: defaultdict[int, set[str]] = defaultdict(set)
    for pool in installation.pools:
        for position, member in enumerate(pool.addresses):
            by_position[position].add(member.address)
    return list(by_position.values())


def _hanging(installation: Installation, addresses: Iterable[str], location: str) -> float:
    """How many regular checks wait for their timeout at one time, if these addresses are silent."""
    return sum(monitor.timeout / monitor.interval for monitor in _monitors(installation, addresses, location))


def _rate(installation: Installation, location: str) -> float:
    return sum(1 / monitor.interval for monitor in _monitors(installation, installation.config.addresses, location))


def _monitors(installation: Installation, addresses: Iterable[str], location: str) -> Iterator[Monitor]:
    """The monitor of each task that a location runs for these addresses."""
    config = installation.config
    references = (reference for name in addresses for reference in config.addresses[name].monitors)
    monitors = (config.monitors[reference.monitor] for reference in references)
    return (monitor for monitor in monitors if runs_at(monitor, location))
