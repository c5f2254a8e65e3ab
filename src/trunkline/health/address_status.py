"""The health tasks of an address, and the status that follows from the verdicts on them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from trunkline.documents.config import Config
from trunkline.documents.pool import Address, Override
from trunkline.health.observation import Task
from trunkline.health.status import DISABLED, Health, Status, split_status
from trunkline.health.tally import CANNOT_CHECK, UNKNOWN, Verdict
from trunkline.reasons.reason import Reason, several
from trunkline.results.checks import TaskState

Verdicts = Mapping[Task, Verdict]

NOT_MONITORED = Reason("not_monitored")

UNMONITORED_ADDRESS = Status(Health.OK_NO_MONITOR, True, NOT_MONITORED)
"""The status of most addresses without monitors. It is a single object, because there may be very many."""


def tasks_of(address: Address, config: Config) -> tuple[Task, ...]:
    """The health tasks of an address: one for each of its monitors and ports."""
    if not address.monitors:
        return ()
    name = address.name
    monitors = config.monitors
    return tuple([Task(name, ref.monitor, monitors[ref.monitor].port_for(ref.port)) for ref in address.monitors])


def checked_endpoints(address: Address, config: Config) -> dict[Task, str]:
    """The endpoint that each task of an address checks: the one in its monitor reference, or else the address's."""
    tasks = tasks_of(address, config)
    return {task: ref.endpoint or address.endpoint for task, ref in zip(tasks, address.monitors, strict=True)}


def address_status(address: Address, config: Config, verdicts: Verdicts) -> Status:
    """The status of an address. If lines differ, it includes the status for each line."""
    if not address.monitors:
        if address.enabled and address.mode == "auto" and address.name not in config.overrides:
            return UNMONITORED_ADDRESS
        return _address_status(address, config, Health.OK_NO_MONITOR, NOT_MONITORED)
    task_verdicts = [(task, verdicts.get(task, UNKNOWN)) for task in tasks_of(address, config)]
    status = _address_status(address, config, *_health(address, task_verdicts))
    differing = [verdict.lines for _, verdict in task_verdicts if verdict.lines]
    if not differing:
        return status

    def status_on(lines: Sequence[str]) -> Status:
        health, reason = _health(address, [(task, verdict.on(lines)) for task, verdict in task_verdicts])
        return Status(health, health is not Health.EXCEPTIONAL, reason)

    split = split_status(differing, status_on)
    if not split.lines:
        return status
    by_line = []
    for line, checked in split.lines:
        by_line.append((line, _address_status(address, config, checked.health, checked.reason)))
    status = _address_status(address, config, split.health, split.reason, is_failing=True)
    return replace(status, lines=tuple(by_line))


def _address_status(
    address: Address, config: Config, health: Health, reason: Reason, *, is_failing: bool = False
) -> Status:
    """The status of an address. Being disabled takes precedence, then an override, then manual mode, then health."""
    if not address.enabled:
        return Status(health, False, DISABLED)
    failure = reason if is_failing or health is Health.EXCEPTIONAL else None
    if override := config.overrides.get(address.name):
        return Status(health, override.state == "up", _override_reason(override, failure))
    if address.mode == "manual":
        manual_reason = Reason("manual", status=address.manual_status, cause=failure)
        return Status(health, address.manual_status == "available", manual_reason)
    return Status(health, health is not Health.EXCEPTIONAL, reason)


def _override_reason(override: Override, failure: Reason | None) -> Reason:
    author = override.by or None
    if override.state != "drain":
        return Reason("forced", state=override.state, by=author, why=override.reason, cause=failure)
    return Reason("draining", at=override.since or None, by=author, why=override.reason, cause=failure)


def _health(address: Address, verdicts: Sequence[tuple[Task, Verdict]]) -> tuple[Health, Reason]:
    """The health of an address by the verdicts on its tasks. With several tasks, reasons name their monitors."""
    failing = [(task, verdict) for task, verdict in verdicts if verdict.state is TaskState.ALERT]
    _, first_verdict = verdicts[0]
    if len(verdicts) == 1:
        cause = first_verdict.reason
    elif failing:
        cause = several([_monitor_result(task, verdict) for task, verdict in failing])
    else:
        cause = _notable_result(verdicts) or first_verdict.reason
    if not failing:
        return Health.OK, cause
    if address.judgement.met(len(verdicts) - len(failing), len(verdicts)):
        return Health.OK_ALERT, Reason("judgement_met", cause=cause, judgement=str(address.judgement))
    return Health.EXCEPTIONAL, cause


def _notable_result(verdicts: Sequence[tuple[Task, Verdict]]) -> Reason | None:
    """The first result that operators should know about, although no task is down."""
    for task, verdict in verdicts:
        if verdict.reason.code in (*CANNOT_CHECK, "failing_at"):
            return _monitor_result(task, verdict)
    return None


def _monitor_result(task: Task, verdict: Verdict) -> Reason:
    return Reason("monitor_result", monitor=task.monitor, cause=verdict.reason)
