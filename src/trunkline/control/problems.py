"""What is wrong now: the ranked list of problems, and the incidents that cause the problems with servers."""

import asyncio
import time
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from trunkline.health.address_status import tasks_of
from trunkline.health.observation import Report
from trunkline.impact.analyses import object_problems_of
from trunkline.impact.problems.grid import GridMaker, LocationResult
from trunkline.node.node import Node
from trunkline.node.status.cluster_problems import with_other_nodes
from trunkline.results.answers import Incident, Incidents
from trunkline.results.checks import TaskState
from trunkline.results.problem_kinds import MAX_LISTED_ADDRESSES
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.runtime.threads import operation
from trunkline.snapshot.state import EngineState


class ProblemReader:
    """Reads problems and incidents. It uses at most one thread, however many clients ask at the same time."""

    def __init__(self) -> None:
        self._lock = asyncio.Lock()

    async def problems(self, node: Node, limit: int, grids: int = 0, *, all_addresses: bool = False) -> ProblemList:
        """The worst problems of all nodes, at most `limit`. The first `grids` failures of servers have their grids."""
        async with self._lock:
            reports = node.cluster.problem_reports()
            with operation():  # after a large failure, writing its logs would make this take twice as long
                listed = await asyncio.to_thread(node.problem_lister.list, node.problem_sources)
        if reports:
            listed = with_other_nodes(listed, reports[0], reports[1:])
        most = None if all_addresses else MAX_LISTED_ADDRESSES
        worst = (replace(problem, addresses=problem.addresses[:most]) for problem in listed.problems[:limit])
        title = partial(node.answering.servers.title, in_pool=True)
        titled = (replace(problem, titles=tuple(map(title, problem.addresses))) for problem in worst)
        problems = tuple(_with_revision(node, _with_start(node, problem)) for problem in titled)
        if grids and any(problem.cause for problem in problems):
            async with self._lock:
                problems = await asyncio.to_thread(_with_grids, node, problems, grids)
        return replace(listed, problems=problems)

    async def incidents(self, node: Node, limit: int) -> Incidents:
        """The worst incidents, at most `limit`. Raises NotReady before the first publication."""
        async with self._lock:
            published = node.published
            incidents = await asyncio.to_thread(object_problems_of, published)
        worst = tuple(replace(incident, since=_incident_start(node, incident)) for incident in incidents[:limit])
        return Incidents(len(incidents), worst)


def _with_grids(node: Node, problems: Sequence[ListedProblem], count: int) -> tuple[ListedProblem, ...]:
    published = node.published
    rates: defaultdict[str, float] = defaultdict(float)
    for (key, _), by_line in node.traffic.queries.meter.read().counts.items():
        rates[key] += sum(by_line)
    maker = GridMaker(published, rates, partial(_results_on, node, published))
    open_incidents = node.alerting.incidents.open
    guard = node.problem_sources.guard

    def with_grid(problem: ListedProblem) -> ListedProblem:
        incident = open_incidents.get(problem.incident)
        failing = incident.failing if incident else frozenset()
        with guard():
            grid = maker.grid(problem, lambda name: name in problem.addresses or ("address", name) in failing)
            return replace(problem, grid=grid)
        return problem

    failures = [problem.id for problem in problems if problem.cause][:count]
    return tuple(with_grid(problem) if problem.id in failures else problem for problem in problems)


def _results_on(node: Node, published: EngineState, name: str) -> list[LocationResult]:
    """The results on an address that count now."""
    config = published.compiled.config
    now = time.time()
    tasks = tasks_of(config.addresses[name], config, published.availability.resolutions)
    reports = [report for task in tasks for report, counts in node.monitoring.health.reports_on(task, now) if counts]
    return [*map(_result_of, reports)]


def _result_of(report: Report) -> LocationResult:
    steadiness = report.steadiness
    is_down = report.state is TaskState.ALERT
    return LocationResult(report.place, is_down, steadiness.failed_share, steadiness.fails_often, report.since)


def _with_revision(node: Node, problem: ListedProblem) -> ListedProblem:
    incident = node.alerting.incidents.open.get(problem.incident)
    return replace(problem, revision=incident.revision) if incident else problem


def _with_start(node: Node, problem: ListedProblem) -> ListedProblem:
    """Fills in `since` for a problem of failed or drained addresses. Such a problem began when the last of its
    addresses failed or was taken out."""
    if problem.since or not problem.reason:
        return problem
    starts = [_address_start(node, name) for name in problem.addresses[:MAX_LISTED_ADDRESSES]]
    return replace(problem, since=max(filter(None, starts), default=None))


def _incident_start(node: Node, incident: Incident) -> float | None:
    return _address_start(node, incident.name) if incident.kind == "address" else None


def _address_start(node: Node, name: str) -> float | None:
    """When an operator set the address's override, or else the latest time at which one of its checks began to
    fail."""
    config = node.answering
    address = config.addresses.get(name)
    if address is None:
        return None
    if override := config.overrides.get(name):
        return override.since or None
    if address.mode == "manual" and address.manual_status != "available":
        return None
    now = time.time()
    tasks = tasks_of(address, config, node.monitoring.checks.resolutions)
    reports = (report for task in tasks for report, _ in node.monitoring.health.reports_on(task, now))
    return max(filter(None, map(_failing_since, reports)), default=None)


def _failing_since(report: Report) -> float | None:
    if report.steadiness.fails_often:
        return report.steadiness.first_failed
    return report.since if report.state is TaskState.ALERT else None
