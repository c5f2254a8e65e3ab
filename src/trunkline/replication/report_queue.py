"""Health check reports that have to be sent to another node."""

from __future__ import annotations

import asyncio
import time
from collections import defaultdict
from collections.abc import Collection, Container
from dataclasses import replace

from trunkline.documents.config import Config
from trunkline.documents.failover_time import lasts
from trunkline.health.observation import Report, Task
from trunkline.probes.agent_protocol import MAX_REPORTS, CheckReport, Reports
from trunkline.results.checks import TaskState


class ReportQueue:
    """The newest unsent report of each location and task. `due` is set while there are any.

    `of` are the locations to send; if it is None, all except `but` are sent.
    """

    def __init__(self, *, of: Container[str] | None = None, but: Container[str] = ()) -> None:
        self.due = asyncio.Event()
        self._of = of
        self._but = but
        self._reports: dict[tuple[str, Task], Report] = {}

    def put(self, reports: Collection[Report]) -> None:
        """Adds reports. Each replaces an earlier one of the same location and task."""
        for one in reports:
            wanted = one.place not in self._but if self._of is None else one.place in self._of
            if wanted and (one.unable or one.state is not TaskState.NO_DATA):
                self._reports[one.place, one.task] = one
        if self._reports:
            self.due.set()

    def take(self, config: Config) -> tuple[Reports, ...]:
        """Removes and returns all reports, as one message for each location."""
        now = time.time()
        found = defaultdict[str, list[CheckReport]](list)
        for (place, task), report in self._reports.items():
            address = config.addresses.get(task.address)
            ends = _ends(report, config)
            if address and (ends > now or _may_stand(report, config, now)) and len(found[place]) < MAX_REPORTS:
                sent = replace(report, expires=ends)
                found[place].append(CheckReport.of(sent, address.endpoint, now, with_reason=True))
        self._reports.clear()
        self.due.clear()
        return tuple(Reports(place=place, reports=tuple(reports)) for place, reports in found.items() if reports)


def _may_stand(report: Report, config: Config, now: float) -> bool:
    """Whether an expired report may still decide for its line, by the settings or for the policy `fastest`. A node that
    has just joined needs it too."""
    do_lines_decide = config.settings.by_line or bool(config.rankings)
    return do_lines_decide and now - report.checked < config.settings.stale_seconds


def _ends(report: Report, config: Config) -> float:
    """When it stops counting at other nodes. At this one it may count for longer: after a restart earlier reports count
    anew, until the locations report again."""
    monitor = config.monitors.get(report.task.monitor)
    if monitor is None or report.unable or not report.checked:
        return report.expires
    return min(report.expires, report.checked + lasts(monitor))
