"""Reports a problem wherever failover has stopped working; see `health.blind_spots`."""

import math
from collections.abc import Callable, Collection, Hashable, Mapping, Sequence

from trunkline.documents.config import Config
from trunkline.documents.failover_time import detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.health.blind_spots import BlindSpots, Unchecked, find_blind_spots
from trunkline.health.by_line import lines_of_location
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.verdict import UNKNOWN
from trunkline.lines.catalogue import DEFAULT
from trunkline.node.loops.check_problems import CLEAR_DELAY
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, watch_slowdown
from trunkline.node.problems import Finding
from trunkline.reasons.check_results import TURNED_AWAY
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
from trunkline.results.checks import TaskState
from trunkline.results.problem_types import (
    AGENT_RUNS_TWICE,
    CANNOT_CHECK,
    CHECKS_OFTEN_FAIL,
    LOCATIONS_CUT_OFF,
    LOCATIONS_DISAGREE,
    LOCATIONS_SILENT,
    MONITORS_SKIPPED,
)
from trunkline.runtime.threads import off_loop

UNABLE_DELAY = 0.9
"""Seconds for which a location must report that it cannot check before that is a problem. Steps are 1 to 5 s apart,
so two steps in a row must see it."""

SILENT_DELAY = 5.0
"""Seconds for which a location must be silent, or reach no server, before that is a problem. The delay is needed
because the locations do not check at the same moment."""

DISAGREEMENT_DELAY = 60.0
"""Seconds for which a location must be alone with a failure before that is a problem. Lost packets end sooner."""

HALF_DEAD_DELAY = 30.0
"""Seconds for which a location must find a server half dead before that is a problem. Others may soon agree."""

FIRST_REPORT_TIMEOUT = 60.0
"""Seconds that a location has for its first report on a task. The checks of this node may also be late by this much."""

CONTACT_TIMEOUT = 30.0
"""An agent counts as running for this many seconds after its last request. It asks for its checks every 25 seconds."""

MAX_NAMED_MONITORS = 5
"""The maximum number of monitors that a problem lists by name."""

MAX_NAMED_ADDRESSES = 5
"""The maximum number of addresses that a problem lists by name."""


class _Durations:
    """Measures for how long conditions have been seen in every step."""

    def __init__(self) -> None:
        self._now = 0.0
        self._previous_starts: dict[Hashable, float] = {}
        self._starts: dict[Hashable, float] = {}

    def begin_step(self, monotonic: float) -> None:
        """Forgets the conditions that the last step did not see."""
        self._now = monotonic
        self._previous_starts = self._starts
        self._starts = {}

    def has_lasted(self, condition: Hashable, seconds: float) -> bool:
        """Notes that this step sees the condition. Returns whether all steps of the last `seconds` have seen it."""
        start = self._previous_starts.get(condition, self._now)
        self._starts[condition] = start
        return self._now - start >= seconds


class BlindSpotWatch(Loop):
    """Watches for servers whose failure would go unnoticed.

    `location` is the name of this node. `has_local_fault` says whether another problem explains why this node cannot
    check. Each step calls `on_silent` with the locations that send no reports, and when each was last heard.
    `addresses_of` returns the IP addresses from which an agent has last reported.
    """

    name = "blind_spots"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        health: HealthState,
        config: Callable[[], Config],
        location: str,
        has_local_fault: Callable[[], bool],
        on_silent: Callable[[Mapping[str, float], float], None] = lambda last_contacts, now: None,
        addresses_of: Callable[[str], Sequence[str]] = lambda location: (),
    ) -> None:
        super().__init__()
        self._addresses_of = addresses_of
        self._on_silent = on_silent
        self._health = health
        self._config = config
        self._location = location
        self._has_local_fault = has_local_fault
        self._durations = _Durations()
        self._last_unable: Finding | None = None
        self._last_unable_at = -math.inf

    async def step(self, now: Now) -> Outcome:
        """Reports the blind spots that have lasted."""
        expected = self._health.expected
        reports = self._health.reports
        config = self._config()
        self.slowdown = watch_slowdown(len(expected))
        spots = await off_loop(lambda: find_blind_spots(expected, reports, config, now.wall), len(expected))
        self._durations.begin_step(now.monotonic)
        self._on_silent({name: self._health.last_contact.get(name, 0.0) for name in spots.silent}, now.wall)

        unable = []
        without_reports = []
        for spot in self._unexplained(spots):
            delay = self._delay_of(spot, now.wall)
            if not self._durations.has_lasted((spot.task, spot.place, delay), delay):
                continue
            if spot.place == self._location or _reports_unable(spot, now.wall):
                unable.append(spot)
            else:
                without_reports.append(spot)

        findings = (
            self._cannot_check(unable, now, config),
            self._silent(spots, without_reports, config),
            self._skipped(spots, config, now.wall),
            self._cut_off(spots, config),
            self._disagreement(spots, config),
            self._half_dead(spots, config),
            self._running_twice(config, now.wall),
        )
        return Outcome(findings=[finding for finding in findings if finding])

    def _unexplained(self, spots: BlindSpots) -> Sequence[Unchecked]:
        """The unchecked tasks that still need to be reported.

        A task of this node is left out if it waits for a result, or if another problem explains why it does not run.
        """
        if spots.unchecked and self._has_local_fault():
            return [spot for spot in spots.unchecked if spot.place != self._location]
        pending = self._health.pending
        return [spot for spot in spots.unchecked if spot.place != self._location or spot.task not in pending]

    def _delay_of(self, spot: Unchecked, now: float) -> float:
        """Seconds for which the spot must last until it is a problem."""
        if spot.report is None:
            return FIRST_REPORT_TIMEOUT
        if _reports_unable(spot, now):
            is_temporary = not spot.report.reason.codes.isdisjoint({"process_paused", *TURNED_AWAY})
            return FIRST_REPORT_TIMEOUT if is_temporary else UNABLE_DELAY
        return FIRST_REPORT_TIMEOUT if spot.place == self._location else SILENT_DELAY

    def _cannot_check(self, spots: Sequence[Unchecked], now: Now, config: Config) -> Finding | None:
        """The finding for locations that cannot run their tasks.

        After the cause has gone, the problem is still reported for CLEAR_DELAY, so that new checks have time to give
        results.
        """
        if spots:
            first = min(spots, key=lambda spot: (spot.task.address, spot.task.monitor, spot.place))
            cause = first.report.reason if first.report and _reports_unable(first, now.wall) else Reason("checks_late")
            reason = Reason("checks_impossible", effect=_no_failover(spots, config), location=first.place, cause=cause)
            addresses = {spot.task.address for spot in spots}
            self._last_unable = Finding(CANNOT_CHECK, reason, addresses, objects={Address.kind: addresses})
            self._last_unable_at = now.monotonic
        return self._last_unable if now.monotonic - self._last_unable_at < CLEAR_DELAY else None

    def _silent(self, spots: BlindSpots, without_reports: Sequence[Unchecked], config: Config) -> Finding | None:
        """The finding for locations that send no reports."""
        silent = {spot.place for spot in without_reports}
        for agent in spots.silent & self._agents(config):
            if self._durations.has_lasted((LOCATIONS_SILENT, agent), SILENT_DELAY):
                silent.add(agent)
        if not silent:
            return None
        effect = _no_failover(without_reports, config) if without_reports else None
        reason = Reason(LOCATIONS_SILENT.code, places=tuple(sorted(silent)), effect=effect)
        addresses = {spot.task.address for spot in without_reports}
        return Finding(LOCATIONS_SILENT, reason, silent, objects={Address.kind: addresses})

    def _skipped(self, spots: BlindSpots, config: Config, now: float) -> Finding | None:
        """The finding for agents that are running but skip a monitor.

        An agent skips a monitor that has fields from a later release than the agent's own.
        """
        contacts = self._health.last_contact
        running = {agent for agent in self._agents(config) if now - contacts.get(agent, -math.inf) < CONTACT_TIMEOUT}
        locations = set()
        names = set()
        for location, name in spots.skipped:
            monitor = config.monitors.get(name)
            if monitor is None or location not in running:
                continue
            time_to_first_result = detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count)
            delay = max(FIRST_REPORT_TIMEOUT, time_to_first_result)
            if self._durations.has_lasted((MONITORS_SKIPPED, location, name), delay):
                locations.add(location)
                names.add(name)
        if not locations:
            return None
        reason = Reason(
            "monitors_skipped",
            places=tuple(sorted(locations)),
            monitors=tuple(sorted(names)[:MAX_NAMED_MONITORS]),
            more=max(0, len(names) - MAX_NAMED_MONITORS) or None,
        )
        return Finding(MONITORS_SKIPPED, reason, locations, objects={Monitor.kind: names})

    def _agents(self, config: Config) -> set[str]:
        """The locations that are not nodes."""
        return config.location_documents.keys() - config.nodes.keys() - {self._location}

    def _cut_off(self, spots: BlindSpots, config: Config) -> Finding | None:
        """The finding for locations that reach no server."""
        cut_off = set()
        for location, tasks in spots.cut_off.items():
            delay = SILENT_DELAY + _lag_of_other_locations(tasks, config)
            if self._durations.has_lasted((LOCATIONS_CUT_OFF, location), delay):
                cut_off.add(location)
        if not cut_off:
            return None
        return Finding(LOCATIONS_CUT_OFF, Reason(LOCATIONS_CUT_OFF.code, places=tuple(sorted(cut_off))), cut_off)

    def _disagreement(self, spots: BlindSpots, config: Config) -> Finding | None:
        """The finding for failures that move nobody, because the locations that see them are outvoted or outranked."""
        locations = set()
        addresses = set()
        for task, location in spots.disputed:
            verdict = self._health.verdicts.get(task, UNKNOWN).on(lines_of_location(location, config))
            delay = max(DISAGREEMENT_DELAY, _lag_of_other_locations([task], config))
            condition = LOCATIONS_DISAGREE, task.address, location
            is_up = verdict.state is TaskState.OK
            has_lasted = (is_up or verdict.unsteady) and self._durations.has_lasted(condition, delay)
            if is_up and has_lasted:  # sidelining hides the disagreement, but does not end it
                locations.add(location)
                addresses.add(task.address)
        addresses.difference_update(config.silences)
        if not addresses:
            return None
        reason = Reason(LOCATIONS_DISAGREE.code, places=tuple(sorted(locations)), **_named(addresses, config))
        return Finding(LOCATIONS_DISAGREE, reason, addresses, objects={Address.kind: addresses})

    def _half_dead(self, spots: BlindSpots, config: Config) -> Finding | None:
        """The finding for servers that often fail their checks, and are not taken out for that."""
        reports = []
        for report in spots.half_dead:
            verdict = self._health.verdicts.get(report.task, UNKNOWN).on(lines_of_location(report.place, config))
            monitor = config.monitors.get(report.task.monitor)
            stays_out = monitor and monitor.avoid_unsteady and verdict.state is TaskState.ALERT
            if verdict.unsteady or stays_out or report.task.address in config.silences:
                continue
            if self._durations.has_lasted((CHECKS_OFTEN_FAIL, report.task, report.place), HALF_DEAD_DELAY):
                reports.append(report)
        if not reports:
            return None
        addresses = {report.task.address for report in reports}
        worst = max(reports, key=lambda report: (report.steadiness.failed_share, report.task, report.place))
        reason = Reason(
            CHECKS_OFTEN_FAIL.code,
            **_named(addresses, config),
            places=tuple(sorted({report.place for report in reports})),
            per_cent=round(10 * (worst.steadiness.failed_share or 0.0)) * 10,
            cause=_why_users_stay(worst, config),
        )
        return Finding(CHECKS_OFTEN_FAIL, reason, addresses, objects={Address.kind: addresses})

    def _running_twice(self, config: Config, now: float) -> Finding | None:
        """The finding for agents that two processes claim to be. Nodes notice their own clones by their status."""
        agents = [name for name in self._health.arrivals.running_twice(now) if name in self._agents(config)]
        if not agents:
            return None
        addresses = tuple(address for agent in agents for address in self._addresses_of(agent))
        reason = Reason(AGENT_RUNS_TWICE.code, places=tuple(agents), addresses=addresses or None)
        return Finding(AGENT_RUNS_TWICE, reason, agents)


def _why_users_stay(report: Report, config: Config) -> Reason:
    monitor = config.monitors.get(report.task.monitor)
    if monitor and not monitor.avoid_unsteady:
        return Reason("unsteady_not_avoided", monitor=monitor.name, name=shell_arguments(monitor.name))
    return Reason("unsteady_outvoted")


def _lag_of_other_locations(tasks: Collection[Task], config: Config) -> float:
    """The seconds by which other locations may lag in noticing that these tasks' servers have failed or recovered."""
    names = {task.monitor for task in tasks}
    monitors = [config.monitors[name] for name in names if name in config.monitors]
    return max((detection_time(monitor.interval, monitor.timeout, 1) for monitor in monitors), default=0.0)


def _reports_unable(spot: Unchecked, now: float) -> bool:
    """Whether the location has a current report which says that it cannot run the check."""
    return spot.report is not None and spot.report.unable and spot.report.expires > now


def _no_failover(spots: Sequence[Unchecked], config: Config) -> Reason:
    addresses = {spot.task.address for spot in spots}
    lines = sorted({spot.line for spot in spots})
    named = _named(addresses, config)
    named_lines = None if DEFAULT in lines else tuple(lines)
    return Reason("failures_unnoticed", addresses=named.pop("addresses"), **named, lines=named_lines)


def _named(addresses: Collection[str], config: Config) -> dict[str, object]:
    named = tuple(sorted(addresses)[:MAX_NAMED_ADDRESSES])
    titles = tuple(config.servers.titles(named))
    more = len(addresses) - len(named) or None
    return {"addresses": named, "shown_addresses": None if titles == named else titles, "more": more}
