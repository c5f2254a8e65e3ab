"""What is wrong now: the ranked list of problems, and the incidents that cause the problems with servers."""

from __future__ import annotations

import asyncio
import time
from dataclasses import replace

from trunkline.health.address_status import tasks_of
from trunkline.impact.analyses import incidents_of
from trunkline.node.cluster_problems import with_other_nodes
from trunkline.node.node import Node
from trunkline.results.answers import Incident, Incidents
from trunkline.results.checks import TaskState
from trunkline.results.problems import ListedProblem, ProblemList


class ProblemReader:
    """Reads problems and incidents. It uses at most one thread, however many clients ask at the same time."""

    def __init__(self) -> None:
        self._lock = asyncio.Lock()

    async def problems(self, node: Node, limit: int) -> ProblemList:
        """The worst problems of all nodes, at most `limit`."""
        async with self._lock:
            reports = node.cluster.problem_reports()
            listed = await asyncio.to_thread(node.problem_lister.list, node.problem_sources)
        if reports:
            listed = with_other_nodes(listed, reports[0], reports[1:])
        return replace(listed, problems=tuple(_with_start(node, problem) for problem in listed.problems[:limit]))

    async def incidents(self, node: Node, limit: int) -> Incidents:
        """The worst incidents, at most `limit`. Raises NotReady before the first publication."""
        async with self._lock:
            published = node.published
            incidents = await asyncio.to_thread(incidents_of, published)
        worst = tuple(replace(incident, since=_incident_start(node, incident)) for incident in incidents[:limit])
        return Incidents(len(incidents), worst)


def _with_start(node: Node, problem: ListedProblem) -> ListedProblem:
    """Fills in `since` for a problem of failed or drained addresses. Such a problem began when the last of its
    addresses failed or was taken out."""
    if problem.since or not problem.reason:
        return problem
    starts = [_address_start(node, name) for name in problem.addresses]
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
    tasks = tasks_of(address, config, node.checks.resolutions)
    reports = (report for task in tasks for report, _ in node.health.reports_on(task, now))
    return max((report.since for report in reports if report.state is TaskState.ALERT), default=None)
