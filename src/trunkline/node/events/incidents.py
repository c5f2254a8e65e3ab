"""The incidents that this node has seen. They are kept in memory, and in the event log for the next process."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import islice

from trunkline.documents.config import Config
from trunkline.health.observation import Report
from trunkline.impact.history.failures import failure_time
from trunkline.impact.history.tracker import IncidentTracker
from trunkline.node.events import incident_entries as entries
from trunkline.reasons.durations import DAY
from trunkline.results.incidents import Bounds, ReportGap
from trunkline.snapshot.state import EngineState
from trunkline.store.contract import LogEntry

MAX_GAPS = 1000
"""The number of periods without reports that are kept for each location."""

MIN_GAP = 5.0
"""Seconds for which a location must be silent after the start of this node until that is a gap."""

ReportsOn = Callable[[str, Config], Iterable[Report]]
"""Returns the reports that count for an address. It is called in a thread."""


class IncidentRecord:
    """`advance` and `restore` may run in a thread, one at a time. `note_silent` belongs to the event loop's thread.

    All three return the entries to log. `last_ran` is a time at which the previous process still ran, if there was one.
    """

    def __init__(self, reports_on: ReportsOn = lambda address, config: (), last_ran: float | None = None) -> None:
        self.tracker = IncidentTracker()
        self.is_restored = False
        """Whether the log was read. Until then no failure is logged, because it may continue one in the log."""
        self._reports_on = reports_on
        self._started = time.time()
        self._last_ran = min(last_ran or self._started, self._started)
        self._oldest_entry = self._started
        self._renewed = 0.0
        self._gaps: dict[tuple[str, float], ReportGap] = {}
        self._open_gaps: dict[str, ReportGap] = {}
        self._logged_names: dict[frozenset[str], str] = {}
        """The keys of the sets of names that were logged since the last renewal."""
        if self._last_ran < self._started:
            self._keep(ReportGap("", self._last_ran, self._started))

    @property
    def gaps(self) -> Sequence[ReportGap]:
        """The periods without reports, oldest first. Any thread may read them."""
        return sorted(self._gaps.values(), key=lambda gap: gap.since)

    @property
    def complete_since(self) -> float:
        """The time since which this node has a record of all incidents that it has seen."""
        return max(self._oldest_entry, self.tracker.complete_since)

    def is_renewal_due(self, now: float) -> bool:
        """Whether `advance` must be called even without a new state."""
        return self.is_restored and abs(now - self._renewed) >= DAY

    def advance(self, state: EngineState | None, config: Config, at: float) -> list[LogEntry]:
        """Takes a new state of the engine, if there is one."""
        if state:
            self._take(state, at)
        if not self.is_restored:
            return []
        renewed = self._renew(config, at) if self.is_renewal_due(at) else []
        return [*renewed, *self._changed_entries(at)]

    def restore(self, logged: Sequence[LogEntry], config: Config, now: float) -> list[LogEntry]:
        """Takes the last entry of each subject in the log."""
        own_gaps = self.gaps
        names = {entry.key: entries.names_of(entry) for entry in logged if entry.kind == entries.NAMES}
        failures = [(entry, entries.failure_of(entry, names)) for entry in logged if entry.kind == entries.FAILURE]
        unreadable = [entry.at for entry, failure in failures if failure is None]
        self._oldest_entry = max([min([self._started, *(entry.at for entry in logged)]), *unreadable])
        stopped = min(self._started, max([self._last_ran, *(entry.at for entry in logged)]))
        gaps = [entries.gap_of(entry) for entry in logged if entry.kind == entries.GAP]
        unfinished = [replace(gap, until=stopped) for gap in gaps if gap.until is None]
        for gap in (*gaps, *unfinished):
            self._keep(gap)
        self.tracker.restore((failure for _, failure in failures if failure), stopped, self._started)
        self.is_restored = True
        return [*(entries.gap_entry(now, gap) for gap in (*unfinished, *own_gaps)), *self.advance(None, config, now)]

    def note_silent(self, last_contacts: Mapping[str, float], now: float) -> list[LogEntry]:
        """Takes the locations that send no reports now, each with the time at which it was last heard."""
        changed = []
        for location in self._open_gaps.keys() - last_contacts.keys():
            changed.append(replace(self._open_gaps.pop(location), until=now))
        for location in last_contacts.keys() - self._open_gaps.keys():
            gap = ReportGap(location, max(last_contacts[location], self._started), None)
            if now - self._started >= MIN_GAP:
                self._open_gaps[location] = gap
                changed.append(gap)
                self._limit_gaps(location)
        for gap in changed:
            self._keep(gap)
        return [entries.gap_entry(now, gap) for gap in changed]

    def _take(self, state: EngineState, at: float) -> None:
        @cache
        def last_gaps() -> Collection[ReportGap]:
            return {gap.location: gap for gap in self.gaps}.values()

        def began_of(address: str) -> Bounds:
            return failure_time(self._reports_on(address, state.config), last_gaps(), state.config, at)

        self.tracker.take(state, at, began_of)

    def _renew(self, config: Config, now: float) -> list[LogEntry]:
        """Forgets what the log no longer keeps, and logs again what still lasts, so that the log keeps it."""
        expiry = now - config.settings.retention.switch_days * DAY
        self._renewed = now
        self._oldest_entry = max(self._oldest_entry, expiry)
        self._logged_names = {}
        self.tracker.forget(before=expiry)
        self.tracker.mark_open_as_changed()
        for gap in self.gaps:
            if gap.until and gap.until < expiry:
                self._gaps.pop((gap.location, gap.since), None)
        return [entries.day_entry(now), *(entries.gap_entry(now, gap) for gap in self.gaps if gap.until is None)]

    def _changed_entries(self, at: float) -> list[LogEntry]:
        new_names: list[LogEntry] = []

        def key_of(names: frozenset[str]) -> str:
            if names not in self._logged_names:
                new_names.append(entries.names_entry(at, names))
                self._logged_names[names] = new_names[-1].key
            return self._logged_names[names]

        failures = [entries.failure_entry(at, failure, key_of) for failure in self.tracker.pop_changed()]
        return [*new_names, *failures]

    def _keep(self, gap: ReportGap) -> None:
        self._gaps[gap.location, gap.since] = gap

    def _limit_gaps(self, location: str) -> None:
        newest_first = (gap for gap in reversed(self.gaps) if gap.location == location)
        for gap in islice(newest_first, MAX_GAPS - 1, None):
            self._gaps.pop((gap.location, gap.since), None)
