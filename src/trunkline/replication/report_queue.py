"""Health check reports that have to be sent to another node."""

from __future__ import annotations

import asyncio
import time
from collections import defaultdict
from collections.abc import Collection, Container
from dataclasses import replace

from trunkline.documents.config import Config
from trunkline.documents.failover_time import lasts
from trunkline.health.address_status import checked_endpoints
from trunkline.health.observation import Report, Task
from trunkline.node.node import Node
from trunkline.probes.agent_protocol import MAX_REPORTS, CheckReport, Reports
from trunkline.results.checks import TaskState


class ReportQueue:
    """The newest unsent report of each location and task. `due` is set while there are any.

    It accepts the reports of the locations in `only`. Without `only`, it accepts all locations except the `excluded`.
    """

    def __init__(self, *, only: Container[str] | None = None, excluded: Container[str] = ()) -> None:
        self.due = asyncio.Event()
        self._only = only
        self._excluded = excluded
        self._reports: dict[tuple[str, Task], Report] = {}

    def put(self, reports: Collection[Report]) -> None:
        """Adds reports. Each replaces an earlier report of the same location and task."""
        for report in reports:
            has_news = report.unable or report.state is not TaskState.NO_DATA
            if has_news and self._is_wanted(report.place):
                self._reports[report.place, report.task] = report
        if self._reports:
            self.due.set()

    def _is_wanted(self, location: str) -> bool:
        if self._only is None:
            return location not in self._excluded
        return location in self._only

    def take(self, config: Config) -> tuple[Reports, ...]:
        """Removes and returns all reports, as one message for each location."""
        now = time.time()
        by_location: dict[str, list[CheckReport]] = defaultdict(list)
        for (location, task), report in self._reports.items():
            address = config.addresses.get(task.address)
            endpoint = checked_endpoints(address, config).get(task) if address else None
            expires = _expiry_at_others(report, config)
            counts = expires > now or _may_still_decide(report, config, now)
            if endpoint and counts and len(by_location[location]) < MAX_REPORTS:
                sent = replace(report, expires=expires)
                by_location[location].append(CheckReport.of(sent, endpoint, now, with_reason=True))
        self._reports.clear()
        self.due.clear()
        return tuple(Reports(place=location, reports=tuple(sent)) for location, sent in by_location.items() if sent)


def current_reports(node: Node) -> list[Report]:
    """All reports that a node has, from all locations."""
    return [report for reports in node.health.reports.values() for report in reports.values()]


def _may_still_decide(report: Report, config: Config, now: float) -> bool:
    """Whether an expired report may still decide for its line, because of `by_line` or the policy `fastest`. A node
    that has just joined needs such a report too."""
    do_lines_decide = config.settings.by_line or bool(config.rankings)
    return do_lines_decide and now - report.checked < config.settings.stale_seconds


def _expiry_at_others(report: Report, config: Config) -> float:
    """When a report stops counting at other nodes. At this node it may count for longer: after a restart, earlier
    reports count anew until the locations report again."""
    monitor = config.monitors.get(report.task.monitor)
    if monitor is None or report.unable or not report.checked:
        return report.expires
    return min(report.expires, report.checked + lasts(monitor))
