"""Reports as problems where failover has stopped working; see `health.blind_spots`."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Collection, Hashable, Sequence

from trunkline.documents.config import Config
from trunkline.documents.failover_time import detection_time
from trunkline.health.blind_spots import BlindSpots, Unchecked, find_blind_spots
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.lines.catalogue import DEFAULT
from trunkline.node.check_problems import ENDS
from trunkline.node.problems import CANNOT_CHECK, LOCATIONS_CUT_OFF, LOCATIONS_SILENT, Problems
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import off_loop, repeat

INTERVAL = 1.0
"""Seconds between two looks, unless there are very many tasks."""

UNABLE_AFTER = 0.9
"""Seconds for which a location must say that it cannot check: in two looks."""

SILENT_AFTER = 5.0
"""Seconds for which reports must have expired, or a location must reach nothing. Checks are not simultaneous."""

FIRST_REPORT_WITHIN = 60.0
"""Seconds that a location has for its first report on a task, and that the checks of this node may be late."""

MAX_NAMED = 5
"""Addresses that a problem names."""


class BlindSpotWatch:
    """`here` is this location. `has_local_fault` says whether another problem explains why it cannot check.
    `clock` returns the time to compare reports with."""

    def __init__(
        self,
        problems: Problems,
        health: HealthState,
        config: Callable[[], Config],
        here: str,
        has_local_fault: Callable[[], bool],
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._problems = problems
        self._health = health
        self._config = config
        self._here = here
        self._has_local_fault = has_local_fault
        self._clock = clock
        self._first_seen: dict[Hashable, float] = {}
        self._seen: dict[Hashable, float] = {}
        self._last_unable = -math.inf

    async def run(self) -> None:
        """Until cancelled."""
        await repeat(lambda: self.update(self._clock(), time.monotonic()), INTERVAL)

    async def update(self, now: float, monotonic: float) -> None:
        """One look, at that time in seconds since the epoch and of a monotonic clock."""
        expected = self._health.expected
        config = self._config()
        spots = await off_loop(lambda: find_blind_spots(expected, self._health.reports, config, now), len(expected))
        self._first_seen = self._seen
        self._seen = {}

        def has_lasted(key: Hashable, seconds: float) -> bool:
            self._seen[key] = self._first_seen.get(key, monotonic)
            return monotonic - self._seen[key] >= seconds

        unchecked = [spot for spot in self._unexplained(spots) if has_lasted(*self._key_and_delay(spot, now))]
        unable = [spot for spot in unchecked if spot.place == self._here or _says_why(spot, now)]
        agents = config.location_documents.keys() - config.nodes.keys() - {self._here}
        silent = {place for place in spots.silent & agents if has_lasted((LOCATIONS_SILENT, place), SILENT_AFTER)}
        without_reports = [spot for spot in unchecked if spot.place != self._here and not _says_why(spot, now)]
        silent.update(spot.place for spot in without_reports)
        cut_off = {
            place
            for place, tasks in spots.cut_off.items()
            if has_lasted((LOCATIONS_CUT_OFF, place), SILENT_AFTER + _one_round(tasks, config))
        }
        if unable:
            self._last_unable = monotonic
            self._report_unable(unable, now)
        elif monotonic - self._last_unable >= ENDS:  # the first checks after that may not have decided yet
            self._problems.clear(CANNOT_CHECK)
        self._report_silent(silent, without_reports)
        self._problems.note_about(LOCATIONS_CUT_OFF, cut_off, Reason(LOCATIONS_CUT_OFF, places=tuple(sorted(cut_off))))

    def _unexplained(self, spots: BlindSpots) -> Sequence[Unchecked]:
        """Without the tasks of this location that wait for a result, or that another problem covers."""
        if spots.unchecked and self._has_local_fault():
            return [spot for spot in spots.unchecked if spot.place != self._here]
        return [spot for spot in spots.unchecked if spot.place != self._here or not self._awaits_result(spot)]

    def _awaits_result(self, spot: Unchecked) -> bool:
        """Before the first check, or while checks fail that do not yet disprove the state from before a restart: their
        reports have expired from the start."""
        is_unconfirmed = spot.report is not None and spot.report.expires < spot.report.checked
        return is_unconfirmed or spot.task in self._health.pending

    def _key_and_delay(self, spot: Unchecked, now: float) -> tuple[Hashable, float]:
        """What must last, and for how many seconds, until the spot is a problem."""
        if spot.report and _says_why(spot, now):
            is_passing = "process_paused" in spot.report.reason.codes
            delay = FIRST_REPORT_WITHIN if is_passing else UNABLE_AFTER
        else:
            delay = SILENT_AFTER if spot.report and spot.place != self._here else FIRST_REPORT_WITHIN
        return (spot.task, spot.place, delay), delay

    def _report_unable(self, spots: Sequence[Unchecked], now: float) -> None:
        first = min(spots, key=lambda spot: (spot.task.address, spot.task.monitor, spot.place))
        cause = first.report.reason if first.report and _says_why(first, now) else Reason("checks_late")
        reason = Reason("checks_impossible", effect=_no_failover(spots), location=first.place, cause=cause)
        self._problems.note_about(CANNOT_CHECK, {spot.task.address for spot in spots}, reason)

    def _report_silent(self, places: set[str], spots: Sequence[Unchecked]) -> None:
        effect = _no_failover(spots) if spots else None
        reason = Reason(LOCATIONS_SILENT, places=tuple(sorted(places)), effect=effect)
        self._problems.note_about(LOCATIONS_SILENT, places, reason)


def _one_round(tasks: Collection[Task], config: Config) -> float:
    """Seconds by which other locations may notice later that the servers of these tasks have failed or recovered."""
    monitors = filter(None, map(config.monitors.get, {task.monitor for task in tasks}))
    return max((detection_time(monitor.interval, monitor.timeout, 1) for monitor in monitors), default=0.0)


def _says_why(spot: Unchecked, now: float) -> bool:
    """Whether the location still reports, but that it cannot check."""
    return spot.report is not None and spot.report.unable and spot.report.expires > now


def _no_failover(spots: Sequence[Unchecked]) -> Reason:
    addresses = sorted({spot.task.address for spot in spots})
    lines = sorted({spot.line for spot in spots})
    return Reason(
        "failures_unnoticed",
        addresses=tuple(addresses[:MAX_NAMED]),
        more=len(addresses[MAX_NAMED:]) or None,
        lines=None if DEFAULT in lines else tuple(lines),
    )
