"""Follows the utilisation that servers state in the header `load_header` of their monitors."""

from collections.abc import Callable, Mapping, Sequence, Set
from functools import partial
from typing import NamedTuple

from trunkline.documents.capacity import is_spill_address
from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.health.address_status import tasks_of
from trunkline.health.health_state import HealthState
from trunkline.health.resolution import Resolutions
from trunkline.health.utilisation import StatedLoad, StatedOverload, stated_load
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import LOAD_IGNORED
from trunkline.results.traffic import NEARLY_FULL, overload_threshold
from trunkline.runtime.memory import Latest
from trunkline.runtime.threads import off_loop

OVERLOAD_DELAY = 10.0
"""Seconds for which a server must state more than 100 % until it counts as overloaded."""

OVERLOAD_INTERVALS = 1.5
"""An overload must also last for this many intervals of the monitor, so that a second check has confirmed it."""

IGNORED_INTERVALS = 2
"""After an invalid figure was last seen, it is still reported for this many intervals of its monitor. So a server that
sends an invalid figure now and then causes a single problem."""

MAX_NAMED_FIGURES = 5
"""The maximum number of ignored figures that the problem lists."""


class _Ignored(NamedTuple):
    reason: Reason
    header: str | None
    until: float
    """The monotonic time at which the problem ends, unless it is seen again before."""


class StatedLoads(Loop):
    """Keeps the utilisation of each address, and reports the figures that are ignored.

    `on_change` is called with the addresses for which the figures that users see have changed. The public attributes
    are replaced and never modified, so any thread may read them.
    """

    name = "stated_loads"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        health: HealthState,
        config: Callable[[], Config],
        resolutions: Callable[[], Resolutions],
        on_change: Callable[[Set[str]], None],
    ) -> None:
        super().__init__()
        self._health = health
        self._config = config
        self._resolutions = resolutions
        self._on_change = on_change
        self.utilisation: Mapping[str, float] = {}
        """The current, valid utilisations by address; 1 is full."""
        self.ignored: Mapping[str, Reason] = {}
        """By address, why a figure of its server is ignored."""
        self.overloads: Sequence[StatedOverload] = ()
        """The enabled addresses that have stated more than 100 % for some time."""
        self._intervals = Latest[Mapping[str, float]]()
        self._full_since: dict[str, float] = {}
        self._ignored_by_check: dict[tuple[str, str], _Ignored] = {}  # by address and monitor

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports."""
        config = self._config()
        intervals = self._intervals.of((config.addresses, config.monitors), partial(_intervals_by_address, config))
        addresses = [config.addresses[name] for name in intervals]
        read_loads = partial(self._read, addresses, config, self._resolutions(), now.wall)
        loads = await off_loop(read_loads, len(addresses))
        shown_before = self._shown()
        self.utilisation = {name: load.utilisation for name, load in loads.items() if load.utilisation is not None}
        enabled_loads = {name: load for name, load in loads.items() if config.addresses[name].enabled}
        self._note_overloads(enabled_loads, intervals, now.monotonic)
        self._note_ignored(enabled_loads, config, now.monotonic)
        if changed := shown_before ^ self._shown():
            self._on_change({name for name, _ in changed})
        return Outcome(findings=self._findings())

    def _read(
        self, addresses: Sequence[Address], config: Config, resolutions: Resolutions, now: float
    ) -> dict[str, StatedLoad]:
        loads = {}
        for address in addresses:
            tasks = tasks_of(address, config, resolutions)
            reports = []
            for task in tasks:
                reports += [report for report, is_current in self._health.reports_on(task, now) if is_current]
            loads[address.name] = stated_load(reports, config.monitors, now)
        return loads

    def _shown(self) -> set[tuple[str, object]]:
        """What users see of each address."""
        percentages = [(name, round(100 * utilisation)) for name, utilisation in self.utilisation.items()]
        overloads = [(overload.name, "overloaded") for overload in self.overloads]
        return {*percentages, *overloads, *self.ignored.items()}

    def _note_overloads(self, loads: Mapping[str, StatedLoad], intervals: Mapping[str, float], now: float) -> None:
        overloaded_before = {overload.name for overload in self.overloads}
        full_since = {}
        overloads = []
        for name, load in loads.items():
            if load.utilisation is None or load.utilisation < NEARLY_FULL:
                continue
            spill_over = is_spill_address(name, self._config())
            if load.utilisation <= overload_threshold(spill_over=spill_over, is_overloaded=name in overloaded_before):
                continue
            full_since[name] = self._full_since.get(name, now)
            if now - full_since[name] >= max(OVERLOAD_DELAY, OVERLOAD_INTERVALS * intervals[name]):
                overloads.append(StatedOverload(name, load.utilisation))
        self._full_since = full_since
        self.overloads = overloads

    def _note_ignored(self, loads: Mapping[str, StatedLoad], config: Config, now: float) -> None:
        by_check = {}
        for name, load in loads.items():
            for monitor_name, reason in load.ignored.items():
                monitor = config.monitors[monitor_name]
                until = now + IGNORED_INTERVALS * monitor.interval
                by_check[name, monitor_name] = _Ignored(reason, monitor.utilisation_header, until)
        for check, earlier in self._ignored_by_check.items():
            name, monitor_name = check
            is_read = name in loads and monitor_name in config.monitors
            if not is_read or config.monitors[monitor_name].utilisation_header != earlier.header:
                by_check.pop(check, None)  # the latest report may still be about the former header
            elif now < earlier.until:
                by_check.setdefault(check, earlier)
        self._ignored_by_check = dict(sorted(by_check.items()))
        self.ignored = {name: ignored.reason for (name, _), ignored in self._ignored_by_check.items()}

    def _findings(self) -> list[Finding]:
        reasons = [ignored.reason for ignored in self._ignored_by_check.values()]
        if not reasons:
            return []
        unnamed = reasons[MAX_NAMED_FIGURES:]
        reason = Reason(LOAD_IGNORED.code, causes=tuple(reasons[:MAX_NAMED_FIGURES]), more=len(unnamed) or None)
        return [
            Finding(LOAD_IGNORED, reason, subjects=self.ignored.keys(), objects={Address.kind: self.ignored.keys()})
        ]


def _intervals_by_address(config: Config) -> Mapping[str, float]:
    """The addresses that have monitors with a `load_header`, each with the longest interval of these monitors."""
    intervals: dict[str, float] = {}
    for monitor in config.monitors.values():
        if monitor.utilisation_header:
            for name in config.addresses_of_monitor.get(monitor.name, ()):
                intervals[name] = max(monitor.interval, intervals.get(name, 0.0))
    return intervals
