"""Health check reports that have to be sent to another node."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace

from trunkline.checks.agent_protocol import MAX_REPORTS, CheckReport, LookupReport, Reports
from trunkline.documents.config import Config
from trunkline.documents.failover_time import lasts
from trunkline.documents.host import Host
from trunkline.health.address_status import endpoint_of
from trunkline.health.lookup import Lookup, SerialOffset
from trunkline.health.observation import Report, Task
from trunkline.health.report_order import is_other_process
from trunkline.node.health_checks import HealthChecks, News
from trunkline.node.host_lookups import HostLookups
from trunkline.results.checks import TaskState
from trunkline.runtime.supervise import note_internal_error, skipped_on_error
from trunkline.runtime.timed_event import TimedEvent

EXPIRY_TOLERANCE = 0.001
"""Seconds that are not worth the copy of a report. Each report is made a moment after its check."""


class ReportQueue:
    """The newest unsent report of each location and task. `due` is set while one of them may wait no longer.

    `receiver` is the name of the node that gets them. That node needs neither its own reports nor those it has sent.
    """

    def __init__(self, receiver: str = "") -> None:
        self.due = TimedEvent()
        self._receiver = receiver
        self._reports: dict[tuple[str, Task], Report] = {}
        self._twins: dict[tuple[str, Task], Report] = {}
        """For a location that runs twice: the report of its other process. Each node must hear both."""
        self._lookups: dict[tuple[str, Host, str], Lookup] = {}
        self._serial_offsets: dict[str, int] = {}

    def put(self, news: Collection[News], sender: str = "", delay: float = 0.0) -> None:
        """Adds reports, lookups and serial offsets, which the node `sender` has relayed. A new item replaces the queued
        item about the same subject. They may wait `delay` seconds for others."""
        if not news or (sender and sender == self._receiver):
            return
        for item in news:
            match item:
                case Report() if item.unable or item.state is not TaskState.NO_DATA:
                    if item.place != self._receiver:
                        self._put_report(item)
                case Lookup() if item.location != self._receiver:
                    self._lookups[item.location, item.host, item.line] = item
                case SerialOffset():
                    self._serial_offsets[item.zone] = item.offset
        if self._reports or self._lookups or self._serial_offsets:
            self.due.set_within(delay)

    def _put_report(self, report: Report) -> None:
        key = report.place, report.task
        waiting = self._reports.get(key)
        if waiting and is_other_process(report, waiting):
            self._twins[key] = waiting
        self._reports[key] = report

    def take(self, config: Config, sender: str = "") -> tuple[Reports, ...]:
        """Empties the queue, and returns its contents as one message for each location. The offsets of serials go into
        the message of the location `sender`, which is this node."""
        now = time.time()
        reports = self._take_reports(config, now)
        lookups = self._take_lookups(now)
        offsets = {sender: self._serial_offsets} if self._serial_offsets else {}
        self._serial_offsets = {}
        self.due.clear()
        return tuple(
            Reports(
                place=location,
                reports=tuple(reports.get(location, ())),
                lookups=tuple(lookups.get(location, ())[:MAX_REPORTS]),
                serial_offsets=offsets.get(location, {}),
            )
            for location in {**reports, **lookups, **offsets}
        )

    def _take_lookups(self, now: float) -> Mapping[str, list[LookupReport]]:
        by_location: dict[str, list[LookupReport]] = defaultdict(list)
        for lookup in self._lookups.values():
            with skipped_on_error("relaying a lookup"):
                by_location[lookup.location].append(LookupReport.of(lookup, now))
        self._lookups.clear()
        return by_location

    def _take_reports(self, config: Config, now: float) -> Mapping[str, list[CheckReport]]:
        by_location: dict[str, list[CheckReport]] = defaultdict(list)
        for (location, task), report in (*self._twins.items(), *self._reports.items()):
            try:
                endpoint = endpoint_of(task, config)
                if endpoint and len(by_location[location]) < MAX_REPORTS:
                    sent = _with_expiry_at_others(report, config)
                    by_location[location].append(CheckReport.of(sent, endpoint, now, with_reason=True))
            except Exception as error:
                note_internal_error("relaying a report", error)
        self._reports.clear()
        self._twins.clear()
        return by_location


def current_reports(checks: HealthChecks, hosts: HostLookups) -> list[News]:
    """All reports and lookups that a node has, from all locations. Expired reports are among them: they decide for a
    silent line, and show what a tie has to keep."""
    reports = [report for by_location in checks.health.reports.values() for report in by_location.values()]
    return [*reports, *hosts.news()]


def _with_expiry_at_others(report: Report, config: Config) -> Report:
    """The report, with the time at which it stops counting at other nodes.

    At this node, the report may count for longer. After a restart or a loss of its uplink, reports get a new expiry
    time, so that they last until the locations report again.
    """
    monitor = config.monitors.get(report.task.monitor)
    if monitor is None or report.unable or not report.checked:
        return report
    expires = report.checked + lasts(monitor)
    return replace(report, expires=expires) if report.expires > expires + EXPIRY_TOLERANCE else report
