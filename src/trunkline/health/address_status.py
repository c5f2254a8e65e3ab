"""The tasks of an address, and the status for each client that follows from their verdicts."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from statistics import median_high

from trunkline.documents.config import Config
from trunkline.documents.host import TYPE_OF_POOL
from trunkline.documents.pool import Address, Override
from trunkline.documents.reference import MonitorReference
from trunkline.documents.silence import Silence
from trunkline.health.host_status import flattened_health
from trunkline.health.observation import Task
from trunkline.health.outlook import BETTER_THAN_ERROR, Outlook
from trunkline.health.resolution import NOTHING_RESOLVED, Resolutions
from trunkline.health.status import DISABLED, SIDELINED_RANKS, Health, Status, split_status
from trunkline.health.verdict import UNKNOWN, Verdict
from trunkline.reasons.check_results import CANNOT_CHECK
from trunkline.reasons.reason import Reason, several
from trunkline.results.checks import TaskState

Verdicts = Mapping[Task, Verdict]

NOT_MONITORED = Reason("not_monitored")

UNMONITORED_ADDRESS = Status(Health.OK_NO_MONITOR, True, NOT_MONITORED)
"""The status of most addresses without monitors. It is a single object, because there may be very many."""

_NOT_CHECKED = Status(Health.OK, True, UNKNOWN.reason)


def tasks_of(address: Address, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> tuple[Task, ...]:
    """The health tasks of an address: one for each monitor and port that the address lists. A flattened address has
    these tasks for each IP address of its host."""
    if not address.monitors:
        return ()
    if address.flatten:
        by_ip = _tasks_by_ip(address, config, resolutions)
        return tuple(dict.fromkeys(task for tasks in by_ip.values() for task in tasks))
    name = address.name
    monitors = config.monitors
    return tuple([Task(name, ref.monitor, monitors[ref.monitor].port_for(ref.port)) for ref in address.monitors])


def _tasks_by_ip(address: Address, config: Config, resolutions: Resolutions) -> dict[str, list[Task]]:
    """The tasks that decide about each IP address of a flattened address.

    A monitor that is limited to one IP version skips the IP addresses of the other version. If a monitor reference has
    its own endpoint, the single task for that endpoint decides about all IP addresses.
    """
    tasks: dict[str, list[Task]] = {}
    for ref in address.monitors:
        monitor = config.monitors[ref.monitor]
        port = monitor.port_for(ref.port)
        for host in config.hosts_of(address):
            if ref.endpoint or monitor.ip_version is None or TYPE_OF_POOL[monitor.ip_version] == host.type:
                for ip in resolutions.of(host).ips:
                    checked_ip = "" if ref.endpoint else ip
                    tasks.setdefault(ip, []).append(Task(address.name, ref.monitor, port, checked_ip))
    return tasks


def reference_of(task: Task, config: Config) -> MonitorReference | None:
    """The entry of `Address.monitors` from which a task was made; None if there is no such entry."""
    address = config.addresses.get(task.address)
    for ref in address.monitors if address else ():
        if ref.monitor == task.monitor and config.monitors[ref.monitor].port_for(ref.port) == task.port:
            return ref
    return None


def endpoint_of(task: Task, config: Config) -> str | None:
    """The endpoint that a task checks, or None if the task does not exist.

    It is the endpoint in the task's monitor reference, or else the endpoint of the address.
    """
    ref = reference_of(task, config)
    if ref is None:
        return None
    return ref.endpoint or config.addresses[task.address].endpoint


def checked_endpoints(address: Address, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> dict[Task, str]:
    """The endpoint that each task of an address checks; see `endpoint_of`."""
    tasks = tasks_of(address, config, resolutions)
    if address.flatten:
        return {task: endpoint_of(task, config) or address.endpoint for task in tasks}
    return {task: ref.endpoint or address.endpoint for task, ref in zip(tasks, address.monitors, strict=True)}


def address_status(
    address: Address, config: Config, verdicts: Verdicts, resolutions: Resolutions = NOTHING_RESOLVED
) -> Status:
    """The status of an address. If the status differs between lines, it includes the status for each line."""
    status = _health_of(address, config, verdicts, resolutions)
    if silence := config.silences.get(address.name):
        status = _as_silenced(status, silence)
    if is_set_by_operator(address, config):
        override = config.overrides.get(address.name)
        is_last_resort = override and override.is_last_resort and address.enabled and address.mode == "auto"
        as_set = _as_set_by_operator(address, config, status)
        return replace(as_set, last_resort=status) if is_last_resort else as_set
    if status.is_available_everywhere:
        return status
    by_task = {task: verdicts.get(task, UNKNOWN) for task in tasks_of(address, config, resolutions)}

    def passing(outlook: Outlook) -> Status | None:
        lenient = {task: verdict.passing(outlook) for task, verdict in by_task.items()}
        return None if lenient == by_task else _health_of(address, config, lenient, resolutions)

    if any(verdict.responding for verdict in by_task.values()):
        outlooks = BETTER_THAN_ERROR if any(verdict.by_outlook for verdict in by_task.values()) else ()
        status = replace(status, responding=passing(Outlook.ERROR), by_outlook=tuple(map(passing, outlooks)))
    if not any(verdict.is_sidelined_somewhere for verdict in by_task.values()):
        return status
    tolerant = ({task: verdict.tolerating(rank) for task, verdict in by_task.items()} for rank in SIDELINED_RANKS)
    return replace(status, tolerated=tuple(_health_of(address, config, assumed, resolutions) for assumed in tolerant))


def is_set_by_operator(address: Address, config: Config) -> bool:
    """Whether the address is disabled, in manual mode or overridden, so that no check changes its availability."""
    return not address.enabled or address.mode != "auto" or address.name in config.overrides


def latest_reason(address: Address, status: Status, config: Config, verdicts: Verdicts) -> Reason:
    """The reason of a published status, with the latency of the latest check. A new latency is never published."""
    if status.health is not Health.OK:
        return status.reason
    latest = address_status(address, config, verdicts)
    return latest.reason if latest.health is Health.OK and latest.reason.code == status.reason.code else status.reason


def _health_of(address: Address, config: Config, verdicts: Verdicts, resolutions: Resolutions) -> Status:
    """The status without the decisions of operators."""
    if address.flatten:
        by_ip = _tasks_by_ip(address, config, resolutions)
        status_by_ip = {ip: _checked_status(address, tasks, verdicts) for ip, tasks in by_ip.items()}
        if status_by_ip and all(of_ip.is_standby for of_ip in status_by_ip.values()):
            return next(iter(status_by_ip.values()))
        unchecked_status = _NOT_CHECKED if address.monitors else UNMONITORED_ADDRESS
        status = flattened_health(config.hosts_of(address), resolutions, status_by_ip, unchecked_status)
        if status.available and status_by_ip and all(of_ip.awaits_result for of_ip in status_by_ip.values()):
            status = replace(status, awaits_result=True)
        ranks = [of_ip.rank_as_replacement for of_ip in status_by_ip.values() if of_ip.available]
        return replace(status, rank_as_replacement=median_high(ranks)) if any(ranks) else status
    if address.name in config.cname_addresses and (dead_end := config.why_no_address(address.endpoint)):
        return Status(Health.EXCEPTIONAL, False, dead_end)
    return _checked_status(address, tasks_of(address, config), verdicts) if address.monitors else UNMONITORED_ADDRESS


def _checked_status(address: Address, tasks: Sequence[Task], verdicts: Verdicts) -> Status:
    """The status that follows from the verdicts on these tasks alone."""
    task_verdicts = [(task, verdicts.get(task, UNKNOWN)) for task in tasks]
    status = _status_of(address, task_verdicts)
    verdicts_by_line = [verdict.lines for _, verdict in task_verdicts if verdict.lines]
    if not verdicts_by_line:
        return status

    def status_on(lines: Sequence[str]) -> Status:
        return _status_of(address, [(task, verdict.on(lines)) for task, verdict in task_verdicts])

    split = split_status(verdicts_by_line, status_on)
    return split if split.lines else status


def _as_silenced(checked: Status, silence: Silence) -> Status:
    """Adds the silence to the reason of a failure, so that whatever shows the failure shows the silence too."""
    has_failure = checked.health in (Health.OK_ALERT, Health.EXCEPTIONAL) or checked.lines or checked.fails_somewhere
    if not has_failure:
        return checked
    return replace(checked, reason=silence.added_to(checked.reason))


def _as_set_by_operator(address: Address, config: Config, checked: Status) -> Status:
    """The status of an address that is disabled, overridden or in manual mode. The operator decides whether it is
    available; its health, on each line, still comes from the `checked` status."""
    status = _operator_status(address, config, checked.health, checked.reason, is_failing=bool(checked.lines))
    by_line = [(line, _as_set_by_operator(address, config, on_line)) for line, on_line in checked.lines]
    return replace(status, lines=tuple(by_line), awaits_result=checked.awaits_result)


def _operator_status(address: Address, config: Config, health: Health, reason: Reason, *, is_failing: bool) -> Status:
    """The status that the operator has set. Being disabled takes precedence, then an override, then manual mode."""
    if not address.enabled:
        return Status(health, False, DISABLED)
    failure = reason if is_failing or health is Health.EXCEPTIONAL else None
    if override := config.overrides.get(address.name):
        return Status(health, override.state == "up", _override_reason(override, failure))
    manual_reason = Reason("manual", status=address.manual_status, cause=failure)
    return Status(health, address.manual_status == "available", manual_reason)


def _override_reason(override: Override, failure: Reason | None) -> Reason:
    author = override.by or None
    if override.state != "drain":
        return Reason("forced", state=override.state, by=author, why=override.reason, cause=failure)
    return Reason("draining", at=override.since or None, by=author, why=override.reason, cause=failure)


def _status_of(address: Address, verdicts: Sequence[tuple[Task, Verdict]]) -> Status:
    """The status of an address, from the verdicts on its tasks. No other monitor makes a standby available."""
    status = _judged_status(address, verdicts)
    for _, verdict in verdicts:
        if verdict.is_standby and status.available:
            reason = Reason("standby", cause=verdict.reason if status.health is Health.OK else status.reason)
            return Status(status.health, False, reason, is_standby=True)
    return status


def _judged_status(address: Address, verdicts: Sequence[tuple[Task, Verdict]]) -> Status:
    """With several tasks, the reason names the monitors."""
    failing = [(task, verdict) for task, verdict in verdicts if verdict.state is TaskState.ALERT]
    _, first_verdict = verdicts[0]
    if len(verdicts) == 1:
        cause = first_verdict.reason
    elif failing:
        cause = several([_monitor_result(task, verdict) for task, verdict in failing])
    else:
        cause = _notable_result(verdicts) or first_verdict.reason
    awaits_result = any(verdict is UNKNOWN for _, verdict in verdicts)
    if not failing:
        rank_as_replacement = max(verdict.rank_as_replacement for _, verdict in verdicts)
        return Status(Health.OK, True, cause, rank_as_replacement=rank_as_replacement, awaits_result=awaits_result)
    passing_count = len(verdicts) - len(failing)
    if address.judgement.met(passing_count, len(verdicts)):
        reason = Reason("judgement_met", cause=cause, judgement=str(address.judgement))
        return Status(Health.OK_ALERT, True, reason, awaits_result=awaits_result)
    unsteady_count = sum(verdict.unsteady for _, verdict in failing)
    is_unsteady = address.judgement.met(passing_count + unsteady_count, len(verdicts))
    return Status(Health.EXCEPTIONAL, False, cause, unsteady=is_unsteady)


def _notable_result(verdicts: Sequence[tuple[Task, Verdict]]) -> Reason | None:
    """The first result that operators should know about, although no task is down."""
    for task, verdict in verdicts:
        if verdict.reason.code in (*CANNOT_CHECK, "failing_at"):
            return _monitor_result(task, verdict)
    return None


def _monitor_result(task: Task, verdict: Verdict) -> Reason:
    return Reason("monitor_result", monitor=task.monitor, cause=verdict.reason)
