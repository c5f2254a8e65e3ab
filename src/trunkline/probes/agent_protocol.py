"""The JSON messages between a node and its agents: assignments to the agent, and reports back.

Times are sent relative to now, in seconds, because the clocks of the machines may differ.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, ConfigDict, Field, ValidationError, field_validator

from trunkline.documents.document import Name, Part
from trunkline.documents.monitors.monitor import Monitor, Port
from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.probes.assignment import Assignment
from trunkline.reasons.reason import Reason, read_reason, text
from trunkline.results.checks import TaskState

MAX_REPORTS = 100_000
"""Maximum number of reports in a message."""

LONGEST = 10_000_000_000
"""Maximum duration in seconds, about 300 years. It can still be added to a time without an overflow."""

MAX_TEXT = 10_000
"""Maximum number of characters of a reason, as text or as JSON."""


def _short(reason: dict[str, Any] | None) -> dict[str, Any] | None:
    """Removes a reason that is too long. The report still has its text."""
    return reason if reason is None or len(json.dumps(reason)) <= MAX_TEXT else None


class Message(Part):
    """The base class of all messages. Unknown fields are ignored, because the sender may be a newer release."""

    model_config = ConfigDict(extra="ignore")


class AssignedCheck(Message):
    """One task to run: checks the endpoint of an address with a monitor."""

    address: Name
    endpoint: str
    monitor: Name
    port: Port | None = None

    @property
    def task(self) -> Task:
        """The health task."""
        return Task(self.address, self.monitor, self.port)


class CheckReport(AssignedCheck):
    """The current report of one location on one task."""

    endpoint: str = Field(max_length=1000, description="what it checked; a report on another endpoint is ignored")
    state: Literal["ok", "alert", "no_data"]
    detail: str = Field("", max_length=MAX_TEXT, description="what was seen, in words")
    ago: float = Field(ge=0, le=LONGEST, allow_inf_nan=False, description="seconds since its state began")
    lasts: float = Field(ge=0, le=LONGEST, allow_inf_nan=False, description="seconds for which it counts from now on")
    unable: bool = Field(False, description="the check cannot be run from that location now")
    checked: float | None = Field(None, ge=0, le=LONGEST, allow_inf_nan=False, description="seconds since the check")
    latency: float | None = Field(None, ge=0, le=LONGEST, allow_inf_nan=False, description="seconds, if answered")
    reason: Annotated[dict[str, Any] | None, AfterValidator(_short)] = Field(None, description="what was seen, as data")

    @classmethod
    def of(cls, report: Report, endpoint: str, now: float, *, with_reason: bool = False) -> CheckReport:
        """The message for a report that is sent at `now`, in seconds since the epoch.

        Earlier releases refuse messages with a reason.
        """
        task = report.task
        return cls.model_construct(
            address=task.address,
            endpoint=endpoint,
            monitor=task.monitor,
            port=task.port,
            state=report.state.value,
            detail=report.detail[:MAX_TEXT],
            ago=min(max(0.0, now - report.since), LONGEST),
            lasts=max(0.0, report.expires - now),
            unable=report.unable,
            checked=max(0.0, now - report.checked) if report.checked else None,
            latency=report.latency,
            reason=report.reason.as_json() if with_reason else None,
        )

    def report(self, place: str, now: float, at_most: float) -> Report:
        """The report in a message that was received at `now`. It expires after at most `at_most` seconds."""
        expires = now + min(self.lasts, at_most)
        checked = 0.0 if self.checked is None else max(0.0, now - self.checked)
        state = (TaskState(self.state), read_reason(self.reason, self.detail), now - self.ago)
        return Report(self.task, place, *state, expires, self.unable, checked, self.latency)


class Assignments(Message):
    """The tasks that a location should run, and their monitors.

    `reports` are its last reports on these tasks, so that a restarted agent continues with the last state. `reasons`:
    the node accepts reports with a reason; earlier releases do not.
    """

    place: Name
    monitors: tuple[Monitor, ...]
    tasks: tuple[AssignedCheck, ...]
    reports: tuple[CheckReport, ...] = ()
    reasons: bool = True


class Reports(Message):
    """The reports of a location on many tasks."""

    place: Name
    reports: Annotated[tuple[CheckReport, ...], Field(max_length=MAX_REPORTS)]

    @field_validator("reports", mode="before")
    @classmethod
    def _count_first(cls, reports: Any) -> Any:
        """pydantic would validate all reports before it counts them."""
        if isinstance(reports, list) and len(reports) > MAX_REPORTS:
            raise ValueError(Reason("too_long", max_length=MAX_REPORTS, count=len(reports)))
        return reports


def previous_tallies(found: Mapping[str, Any], now: float) -> dict[tuple[Task, str], Tally]:
    """The tallies that follow from the last reports in a message with assignments."""
    reports = [CheckReport.model_validate(one) for one in found.get("reports", ())]
    return {
        (one.task, one.endpoint): Tally(TaskState(one.state), 0, now - one.ago, text(one.detail)) for one in reports
    }


def encode_assignments(place: str, assignments: Mapping[Task, Assignment]) -> Assignments:
    """The message with the assignments of a location. Equal assignments always give the same message."""
    monitors = {one.monitor.name: one.monitor for one in assignments.values()}
    tasks = tuple(
        AssignedCheck.model_construct(address=task.address, endpoint=one.endpoint, monitor=task.monitor, port=task.port)
        for task, one in sorted(assignments.items(), key=lambda item: str(item[0]))
    )
    ordered = tuple(one for _, one in sorted(monitors.items()))
    return Assignments.model_construct(place=place, monitors=ordered, tasks=tasks)


def decode_assignments(found: Mapping[str, Any]) -> tuple[dict[Task, Assignment], list[str]]:
    """The assignments in a message, and a warning for each monitor that this version does not support."""
    monitors: dict[str, Monitor] = {}
    unknown: list[str] = []
    for one in found["monitors"]:
        try:
            monitors[one["name"]] = Monitor.model_validate(one)
        except ValidationError as error:
            unknown.append(f"monitor {one['name']} cannot be run by this version: {error.errors()[0]['msg']}")
    checks: Iterable[AssignedCheck] = (AssignedCheck.model_validate(one) for one in found["tasks"])
    known = {one.task: Assignment(monitors[one.monitor], one.endpoint) for one in checks if one.monitor in monitors}
    return known, unknown
