"""Health check reports that have to be sent to another node."""

import time
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import NamedTuple

from trunkline.checks.agent_protocol import MAX_REPORTS, CheckReport, LookupReport, Reports
from trunkline.documents.config import Config
from trunkline.documents.failover_time import lasts
from trunkline.documents.host import Host
from trunkline.health.address_status import endpoint_of
from trunkline.health.counting import DELIVERY_TIME
from trunkline.health.lookup import Lookup, SerialOffset
from trunkline.health.observation import Report, Task
from trunkline.health.receipt import Receipt
from trunkline.health.report_order import is_other_process
from trunkline.node.monitoring.health_checks import HealthChecks, News
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.results.checks import TaskState
from trunkline.runtime.supervise import note_internal_error, skipped_on_error
from trunkline.runtime.timed_event import TimedEvent

EXPIRY_TOLERANCE = 0.001
"""Seconds that are not worth the copy of a report. Each report is made a moment after its check."""

RECEIPT_WAIT = DELIVERY_TIME
"""Seconds for which an agent's passed check waits for the receiver's receipt. A failed one never waits."""

RECEIPTS_END = 3.0
"""Seconds without a receipt after which none is expected: the agent has probably lost its path to the receiver."""

RECEIPT_ROUNDS = 3
"""Both times last for at least so many messages. Between overloaded nodes, each takes seconds, and so do receipts."""


class _Wait(NamedTuple):
    """It is over at a monotonic time, but not before the message with this number."""

    until: float
    last_round: int

    def lasts(self, now: float, present_round: int) -> bool:
        return now < self.until or present_round < self.last_round


_NO_WAIT = _Wait(0.0, 0)


class ReportQueue:
    """The newest unsent report of each location and task. `due` is set while one of them may wait no longer.

    `receiver` is the name of the node that gets them. That node needs neither its own reports nor those it has sent,
    nor those for which it has given a receipt.
    """

    def __init__(self, receiver: str = "") -> None:
        self.due = TimedEvent()
        self.receiver = receiver
        self._reports: dict[tuple[str, Task], Report] = {}
        self._twins: dict[tuple[str, Task], Report] = {}
        """For a location that runs twice: the report of its other process. Each node must hear both."""
        self._lookups: dict[tuple[str, Host, str], Lookup] = {}
        self._serial_offsets: dict[str, int] = {}
        self._own_receipts: dict[str, Receipt] = {}
        self._receipts: dict[str, Receipt] = {}
        """Those of the receiver, by location."""
        self._receipts_end: dict[str, _Wait] = {}
        self._held_until: dict[tuple[str, Task], _Wait] = {}
        """For the reports that wait for a receipt."""
        self._round = 0

    def put(self, news: Collection[News], sender: str = "", delay: float = 0.0) -> None:
        """Adds reports, lookups and serial offsets, which the node `sender` has relayed. A new item replaces the queued
        item about the same subject. They may wait `delay` seconds for others."""
        if not news:
            return
        now = time.monotonic()
        if sender and sender == self.receiver:
            self._note_receipts(news, now)
            return
        wait = _Wait(now + delay + RECEIPT_WAIT, self._round + RECEIPT_ROUNDS)
        for item in news:
            match item:
                case Report() if item.unable or item.state is not TaskState.NO_DATA:
                    if item.place != self.receiver:
                        self._put_report(item, now, wait)
                case Lookup() if item.location != self.receiver:
                    self._lookups[item.location, item.host, item.line] = item
                case SerialOffset():
                    self._serial_offsets[item.zone] = item.offset
                case Receipt() if not sender:
                    self._own_receipts[item.location] = item.after(self._own_receipts.get(item.location))
        if self._reports or self._lookups or self._serial_offsets or self._own_receipts:
            self.due.set_within(delay)

    def put_again(self, news: Collection[News]) -> None:
        """Adds what the receiver may have lost, despite its receipts."""
        self._receipts.clear()
        self._receipts_end.clear()
        self.put(news)

    def _note_receipts(self, news: Collection[News], now: float) -> None:
        """After a gap, no receipt is expected: the receiver may get only some of that agent's messages."""
        wait = _Wait(now + RECEIPTS_END, self._round + RECEIPT_ROUNDS)
        for item in news:
            if isinstance(item, Receipt):
                previous = self._receipts.get(item.location, item)
                receipt = item.after(previous)
                self._receipts[item.location] = receipt
                self._receipts_end[item.location] = wait if receipt.first == previous.first else _NO_WAIT

    def _put_report(self, report: Report, now: float, wait: _Wait) -> None:
        key = report.place, report.task
        waiting = self._reports.get(key)
        if waiting and is_other_process(report, waiting):
            self._twins[key] = waiting
        self._reports[key] = report
        expects_receipt = self._receipts_end.get(report.place, _NO_WAIT).lasts(now, self._round)
        has_passed = report.state is TaskState.OK and not report.steadiness.last_failed and not report.unable
        if not (has_passed and expects_receipt):
            self._held_until.pop(key, None)
        elif waiting is None:
            self._held_until[key] = wait

    def take(self, config: Config, sender: str = "") -> tuple[Reports, ...]:
        """Takes all that does not wait for a receipt, as one message for each location. The offsets of serials go into
        the message of the location `sender`, which is this node."""
        self._round += 1
        now = time.time()
        reports = self._take_reports(config, now)
        lookups = self._take_lookups(now)
        offsets = {sender: self._serial_offsets} if self._serial_offsets else {}
        self._serial_offsets = {}
        received = {location: (first, last) for location, first, last in self._own_receipts.values()}
        self._own_receipts.clear()
        self.due.clear()
        if self._held_until:
            self.due.set_within(min(self._held_until.values()).until - time.monotonic())
        return tuple(
            Reports(
                place=location,
                reports=tuple(reports.get(location, ())),
                lookups=tuple(lookups.get(location, ())[:MAX_REPORTS]),
                serial_offsets=offsets.get(location, {}),
                received=received.get(location),
            )
            for location in {**reports, **lookups, **offsets, **received}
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
        for report in (*self._twins.values(), *self._take_needed()):
            location = report.place
            try:
                endpoint = endpoint_of(report.task, config)
                if endpoint and len(by_location[location]) < MAX_REPORTS:
                    sent = _with_expiry_at_others(report, config)
                    by_location[location].append(CheckReport.of(sent, endpoint, now))
            except Exception as error:
                note_internal_error("relaying a report", error)
        self._twins.clear()
        return by_location

    def _take_needed(self) -> list[Report]:
        """Drops the reports that the receiver has, keeps those that wait for its receipt, and returns the others."""
        now = time.monotonic()
        needed = []
        held = {}
        for key, report in self._reports.items():
            receipt = self._receipts.get(report.place)
            if receipt and receipt.covers(report.sequence):
                continue
            if self._held_until.get(key, _NO_WAIT).lasts(now, self._round):
                held[key] = report
            else:
                needed.append(report)
        self._reports = held
        self._held_until = {key: self._held_until[key] for key in held}
        return needed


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
