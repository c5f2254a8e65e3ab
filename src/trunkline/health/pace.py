"""Finds the locations that detect failures later than their monitors promise."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report


@dataclass(frozen=True, slots=True)
class Paces:
    """How the locations keep up with their monitors."""

    lateness: Mapping[str, float]
    """For each location: the seconds by which its checks were late at its newest report."""
    without_retry: frozenset[str]
    """The locations that run a monitor without its `retry_interval`: agents of an earlier release."""


def find_paces(reports: Iterable[Report], monitors: Mapping[str, Monitor], now: float) -> Paces:
    """The paces according to the reports that have not expired at `now`, in seconds since the epoch."""
    newest: dict[str, Report] = {}
    asked_to_retry = set()
    retrying = set()
    for report in reports:
        if report.expires <= now:
            continue
        if report.place not in newest or report.checked > newest[report.place].checked:
            newest[report.place] = report
        monitor = monitors.get(report.task.monitor)
        if monitor and monitor.retry_interval is not None:
            asked_to_retry.add(report.place)
        if report.retries:
            retrying.add(report.place)
    lateness = {location: report.late for location, report in newest.items()}
    return Paces(lateness, frozenset(asked_to_retry - retrying))
