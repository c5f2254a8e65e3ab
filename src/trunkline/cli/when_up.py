"""The wait of `undrain --when-up`: until new checks show that drained addresses would be answered again."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence, Set
from typing import TYPE_CHECKING

import typer

from trunkline.cli.addresses import Selection, statuses_of
from trunkline.cli.errors import TEST_FAILED, print_error
from trunkline.client import Client
from trunkline.errors import Conflict
from trunkline.reasons.check_results import CANNOT_CHECK
from trunkline.reasons.reason import Reason

if TYPE_CHECKING:
    from trunkline.results.checks import CheckedTask
    from trunkline.results.documents import Plan
    from trunkline.results.status import AddressStatus, TaskStatus

NEW_CHECKS = 2
"""The results that each location must have added. The first may still be a response of the former release."""

POLL_INTERVAL = 1.0
TRIAL_INTERVAL = 5.0
"""Seconds between two plans while putting the addresses back would do harm. Each plan sends requests to them."""

NOTICE_INTERVAL = 10.0
ADDRESSES_PER_REQUEST = 100

_CheckId = tuple[str, str, int | None, str]
"""Address, monitor, port and location."""


def plan_when_up(
    client: Client, selection: Selection, make_plan: Callable[[], Plan], seconds: float, *, refuse_harm: bool
) -> Plan:
    """Waits until the drained addresses are up, and returns the plan of that moment. Ends the command if they are not
    up after `seconds`. With `refuse_harm` it waits as long for a harmless plan, because a site may start late."""
    deadline = time.monotonic() + seconds
    names = _checked_addresses(client, selection)
    known = {(_id_of(task), check.at) for task in _last_checks(client, names) for check in task.checks}
    next_notice = 0.0
    while True:
        is_last_try = time.monotonic() >= deadline
        pause = POLL_INTERVAL
        obstacles = selection.grouped(_obstacles(client, names, known))
        causes = selection.first_lines(f"{title}: {cause}" for title, cause in obstacles)
        if not causes:
            plan = make_plan()
            if is_last_try or not (refuse_harm and plan.harm):
                return plan
            causes = [f"{selection.title(names)}: {group.because}" for group in plan.harm.groups]
            pause = TRIAL_INTERVAL
        if is_last_try:
            print_error("\n".join(causes))
            print_error(f"not up after {seconds:g} s, so the drain continues: repair the server, or raise --timeout")
            raise typer.Exit(TEST_FAILED)
        if time.monotonic() >= next_notice:
            print_error("\n".join(f"waiting for {cause}" for cause in causes))
            next_notice = time.monotonic() + NOTICE_INTERVAL
        time.sleep(max(0.0, min(pause, deadline - time.monotonic())))


def _checked_addresses(client: Client, selection: Selection) -> list[str]:
    """The drained addresses that checks can bring back. Names the others, and raises a usage error if none is left."""
    drained = [status for status in statuses_of(client, selection.names).values() if status.override]
    skipped = {status.name: "no monitor" for status in drained if status.health == "ok_no_monitor"}
    skipped |= {status.name: "disabled" for status in drained if not status.enabled}
    for title, cause in selection.grouped(skipped.items()):
        print_error(f"warning: --when-up cannot wait for {title}: {cause}")
    if len(skipped) == len(drained):
        raise typer.BadParameter("--when-up needs an enabled address with a monitor: change that, or leave it out")
    return [status.name for status in drained if status.name not in skipped]


def _last_checks(client: Client, names: Sequence[str]) -> Iterator[CheckedTask]:
    for start in range(0, len(names), ADDRESSES_PER_REQUEST):
        yield from client.checks(names[start : start + ADDRESSES_PER_REQUEST], last=NEW_CHECKS)


def _id_of(task: CheckedTask) -> _CheckId:
    return task.address, task.monitor, task.port, task.place


def _obstacles(client: Client, names: Sequence[str], known: Set[tuple[_CheckId, float]]) -> Iterator[tuple[str, str]]:
    """The addresses that are not up, each with the cause. Results are told from the `known` ones without any clock."""
    renewed = set()
    for task in _last_checks(client, names):
        if sum((_id_of(task), check.at) not in known for check in task.checks) == NEW_CHECKS:
            renewed.add(_id_of(task))
    statuses = statuses_of(client, names)  # read last, so that they include these results
    for name in names:
        if name not in statuses or statuses[name].override is None:
            raise Conflict(Reason("drain_ended_early", name=name))
        if cause := why_not_up(statuses[name], renewed):
            yield name, cause


def why_not_up(status: AddressStatus, renewed: Set[_CheckId]) -> str | None:
    """None if all monitors find the address up for all lines. With less, the end of its drain would cause an alert."""
    for task in status.tasks:
        if cause := _why_not_passed(status.name, task, renewed):
            return cause
    return None if status.health == "ok" and not status.lines else status.because


def _why_not_passed(address: str, task: TaskStatus, renewed: Set[_CheckId]) -> str | None:
    """A location that finds the server down may be outvoted. One whose checks have only begun to fail has not voted."""
    reports = [report for report in task.places if report.counts and report.reason.code not in CANNOT_CHECK]
    for report in reports:
        if report.unsteady or (report.last_failed and report.state != "alert"):
            return f"{report.result} (from {report.place})"
    if task.state != "ok":
        return task.detail
    if not reports:
        return f"no location runs the monitor {task.monitor}: {task.detail}"
    awaited = [report.place for report in reports if (address, task.monitor, task.port, report.place) not in renewed]
    return f"fewer than {NEW_CHECKS} new checks from {', '.join(awaited)}" if awaited else None
