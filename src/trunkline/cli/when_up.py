"""The wait of `undrain --when-up`: until new checks show that drained addresses would be answered again."""

import re
import time
from collections.abc import Callable, Iterator, Sequence, Set
from itertools import batched

import typer

from trunkline.cli.addresses import Selection, statuses_of
from trunkline.cli.consent import Consent
from trunkline.cli.errors import TEST_FAILED, print_error
from trunkline.client import Client
from trunkline.errors import Conflict
from trunkline.reasons.check_results import CANNOT_CHECK
from trunkline.reasons.reason import UNNAMED, Reason
lazy from trunkline.results.checks import CheckedTask
lazy from trunkline.results.documents import Plan
lazy from trunkline.results.status import AddressStatus, TaskStatus

NEW_CHECKS = 2
"""The results that each location must have added. The first may still be a response of the former release."""

POLL_INTERVAL = 1.0
TRIAL_INTERVAL = 5.0
"""Seconds between two plans while putting the addresses back would do harm. Each plan sends requests to them."""

NOTICE_INTERVAL = 30.0
"""The least seconds between two notices. One that differs from the last only in its numbers is left out."""

ADDRESSES_PER_REQUEST = 100

_CheckId = tuple[str, str, int | None, str]
"""Address, monitor, port and location."""


def plan_when_up(
    client: Client,
    selection: Selection,
    plan: Plan,
    make_plan: Callable[[], Plan],
    seconds: float,
    consent: Consent,
) -> Plan:
    """Waits until the addresses that `plan` puts back are up, and returns the plan of that moment. Ends the command if
    they are not up after `seconds`. If harm is refused, it waits as long for a harmless plan, because a site may start
    late."""
    deadline = time.monotonic() + seconds
    returning = _returning(plan)
    names = _checked_addresses(client, selection, returning)
    known = {(_id_of(task), check.at) for task in _last_checks(client, names) for check in task.checks}
    voted: set[_CheckId] = set()
    next_notice = 0.0
    last_wording = ""
    while True:
        is_last_try = time.monotonic() >= deadline
        pause = POLL_INTERVAL
        obstacles = selection.grouped(_obstacles(client, names, known, voted))
        causes = selection.first_lines(f"{title}: {cause}" for title, cause in obstacles)
        if not causes:
            plan = make_plan()
            if _returning(plan) - returning:  # their other drains have ended meanwhile
                rest = max(0, round(deadline - time.monotonic()))
                return plan_when_up(client, selection, plan, make_plan, rest, consent)
            harm = plan.harm
            if is_last_try or not (consent.refuses and consent.lacks(harm)):
                return plan
            causes = [f"{selection.title(names)}: {group.because}" for group in harm.groups]
            pause = TRIAL_INTERVAL
        if is_last_try:
            print_error("\n".join(causes))
            print_error(f"not up after {seconds:g} s, so the drain continues: repair the server, or raise --timeout")
            raise typer.Exit(TEST_FAILED)
        wording = re.sub(r"\d+", "", "\n".join(causes))
        if wording != last_wording and time.monotonic() >= next_notice:
            last_wording = wording
            print_error("\n".join(f"waiting for {cause}" for cause in causes))
            next_notice = time.monotonic() + NOTICE_INTERVAL
        time.sleep(max(0.0, min(pause, deadline - time.monotonic())))


def _returning(plan: Plan) -> set[str]:
    """The addresses whose last drain ends."""
    return {change.key for change in plan.documents if change.kind == "override" and change.what == "deleted"}


def _checked_addresses(client: Client, selection: Selection, returning: Set[str]) -> list[str]:
    """The returning addresses that have checks. Names the others, and raises a usage error if none is left."""
    drained = [status for status in statuses_of(client, selection.names).values() if status.name in returning]
    skipped = {status.name: "no monitor" for status in drained if status.health == "ok_no_monitor"}
    skipped |= {status.name: "disabled" for status in drained if not status.enabled}
    for title, cause in selection.grouped(skipped.items()):
        print_error(f"warning: --when-up cannot wait for {title}: {cause}")
    if drained and len(skipped) == len(drained):
        raise typer.BadParameter("--when-up needs an enabled address with a monitor: change that, or leave it out")
    return [status.name for status in drained if status.name not in skipped]


def _last_checks(client: Client, names: Sequence[str]) -> Iterator[CheckedTask]:
    for batch in batched(names, ADDRESSES_PER_REQUEST, strict=False):
        yield from client.checks(batch, last=NEW_CHECKS)


def _id_of(task: CheckedTask) -> _CheckId:
    return task.address, task.monitor, task.port, task.place


def _obstacles(
    client: Client, names: Sequence[str], known: Set[tuple[_CheckId, float]], voted: set[_CheckId]
) -> Iterator[tuple[str, str]]:
    """The addresses that are not up, each with the cause. Results are told from the `known` ones without any clock.
    It adds to `voted`, because on a lossy path the last check of some address has always failed."""
    renewed = set()
    for task in _last_checks(client, names):
        if sum((_id_of(task), check.at) not in known for check in task.checks) == NEW_CHECKS:
            renewed.add(_id_of(task))
    statuses = statuses_of(client, names)  # read last, so that they include these results
    for name in names:
        if name not in statuses or statuses[name].override is None:
            raise Conflict(Reason("drain_ended_early", name=name))
        voted.update(new_votes(statuses[name], renewed))
        if cause := why_not_up(statuses[name], voted):
            yield name, cause


def new_votes(status: AddressStatus, renewed: Set[_CheckId]) -> Iterator[_CheckId]:
    """The checks whose state follows from new results. One that has only begun to fail still has its former state."""
    for task in status.tasks:
        for report in task.places:
            id = status.name, task.monitor, task.port, report.place
            if id in renewed and (report.state == "alert" or not report.last_failed):
                yield id


def why_not_up(status: AddressStatus, voted: Set[_CheckId]) -> str | None:
    """None if all monitors find the address up for all lines. With less, the end of its drain would cause an alert."""
    for task in status.tasks:
        if cause := _why_not_passed(status.name, task, voted):
            return cause
    return None if status.health == "ok" and not status.lines else status.because


def _why_not_passed(address: str, task: TaskStatus, voted: Set[_CheckId]) -> str | None:
    """The verdict of the node decides, as soon as each location has voted."""
    reports = [report for report in task.places if report.counts and report.reason.code not in CANNOT_CHECK]
    if task.state != "ok":
        return task.detail
    if not reports:
        return f"no location runs the monitor {task.monitor}: {task.detail}"
    awaited = [report for report in reports if (address, task.monitor, task.port, report.place) not in voted]
    is_alone = [report.place for report in reports] == [UNNAMED]
    if failing := next((report for report in awaited if report.last_failed), None):
        return str(failing.result) if is_alone else f"{failing.result}, from {failing.place}"
    origin = "" if is_alone else " from " + ", ".join(report.place for report in awaited)
    return f"it needs {NEW_CHECKS} new checks{origin}" if awaited else None
