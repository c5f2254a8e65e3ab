"""The incidents that this node has seen. They are kept in memory, and in the event log for the next process."""

import math
import time
from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.health.demand import Counts
from trunkline.health.observation import Report
from trunkline.impact.history.availability import UnknownTime
from trunkline.impact.history.exposure import answered_among
from trunkline.impact.history.failures import Onset, onset_of
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.planned import Silences, with_planned_time
from trunkline.impact.history.summary import described
from trunkline.impact.history.timelines import Span
from trunkline.impact.history.tracker import IncidentTracker
from trunkline.impact.problems.effects import ANY
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.impact.typed_names import Naming, ShownNames
from trunkline.node.alerting import incident_entries as entries
from trunkline.node.alerting.expiry_clock import LARGE_STEP, ExpiryClock
from trunkline.node.alerting.gaps import Gaps, silent_lines
from trunkline.reasons.durations import DAY
from trunkline.results.checks import TaskState
from trunkline.results.incidents import Bounds, LoggedIncident, ReportGap
from trunkline.snapshot.state import EngineState
from trunkline.store.contract import LogEntry

MIN_GAP = 5.0
"""Seconds for which this node must be paused, or a location be silent after the node's start, until that is a gap."""

EDIT_DELAY = 5.0
"""Seconds until all locations use an edited check."""

HALF_HOUR = 1800.0

HALF_DEAD_NOTICE = 120.0
"""Seconds that it may take until a half-dead server is a problem."""

ReportsOn = Callable[[str, Config], Iterable[Report]]
"""Returns the reports that count for an address. It is called in a thread."""


class ClockStep(NamedTuple):
    """The clock has jumped by these seconds. Times before `since` were right already."""

    seconds: float
    since: float


class IncidentRecord:
    """`advance`, `shift` and `restore` may run in a thread, one at a time. The methods `note_…` belong to the event
    loop's thread. They return the entries to log. Any thread may read.

    `last_ran` is a time at which the previous process still ran, if there was one; with `takes_over`, it runs until
    this one answers. `queries` are those of the last minute.
    """

    def __init__(
        self,
        reports_on: ReportsOn = lambda address, config: (),
        last_ran: float | None = None,
        queries: Callable[[], Counts] = dict,
        *,
        takes_over: bool = False,
        lost_pages: Callable[[], LostPages] = lambda: NO_LOST_PAGES,
    ) -> None:
        self.tracker = IncidentTracker()
        self.is_restored = False
        """Whether the log was read. Until then no failure is logged, because it may continue one in the log."""
        self._reports_on = reports_on
        self._queries = queries
        self._lost_pages = lost_pages
        self._recorded_pages = NO_LOST_PAGES
        self._config = Config()
        self._started = time.time()
        self._last_ran = self._started if takes_over else last_ran
        self._clock_set = -math.inf
        self._expiry_clock = ExpiryClock(self._started)
        self._oldest_entry = self._started
        self._renewed = 0.0
        self._silences = Gaps(entries.GAP)
        """By location. The empty one is this node, which was not running."""
        self._unknown = Gaps(entries.UNKNOWN)
        """By line. `any` has the times that the clock has skipped."""
        self._half_dead = Gaps(entries.HALF_DEAD)
        """By address."""
        self._planned = Gaps(entries.PLANNED)
        """By name."""
        self._skipped = Bounds(0.0, 0.0)
        """From where to where the last steps of the clock have led together."""
        self._stop = ReportGap("", min(self._last_ran or self._started, self._started), self._started)
        self._absence: ReportGap | None = None
        """The last time in which this node did not run, unless another node has covered it."""
        self._disturbed = self._started
        """The last time at which users may have had no service, or this process had no evidence of them."""
        self._state: EngineState | None = None
        self._pause: Bounds | None = None
        self._logged_names: dict[frozenset[str], str] = {}
        """The keys of the sets of names that were logged since the last renewal."""
        if self._stop.since < self._started:
            self._silences.keep([self._stop], self._started)

    @property
    def open(self) -> Mapping[str, Incident]:
        """The incidents that last, by ID, also those that hurt nobody. An unchanged one stays the same object."""
        return self.tracker.incidents.open

    def find(self, id: str) -> Incident | None:
        """The incident that has this ID, or that the one with this ID has turned out to continue."""
        return self.tracker.incidents.find(id)

    def incident_of(self, cause: Key) -> Incident | None:
        """The incident of an object's newest failure, even if it has ended."""
        return self.tracker.incidents.of_cause(cause)

    def naming(self) -> Naming:
        """Orders names by their present queries. Use it in a thread."""
        return Naming(self._config, self._queries)

    def shown_names(self, names: Iterable[str]) -> ShownNames:
        """The busiest of these names. Call it in a thread."""
        return self.naming().shown(frozenset({frozenset(names)}))

    def describe(self, incident: Incident) -> LoggedIncident | None:
        """The incident as the API returns it; None if it has hurt nobody. Call it in a thread."""
        logged = described(incident, self.gaps, time.time(), self.naming())
        return logged and with_planned_time(logged, incident, self.planned_times(), time.time())

    def planned_times(self) -> Silences:
        """When names were silenced."""
        times: dict[str, list[Span]] = {}
        for gap in self._planned.all():
            times.setdefault(gap.location, []).append((gap.since, gap.until or math.inf))
        return times

    @property
    def gaps(self) -> Sequence[ReportGap]:
        """The periods without reports, oldest first."""
        return [gap for gap in self._silences.all() if gap.since != gap.until]

    def unknown_times(self, now: float, addresses: Container[str]) -> list[UnknownTime]:
        """The times without evidence for a name with these addresses, including all before the record began."""
        stops = (gap for gap in self.gaps if not gap.location)
        half_dead = (gap for gap in self._half_dead.all() if gap.location in addresses)
        of_all = (UnknownTime(ANY, gap.since, gap.until) for gap in (*stops, *half_dead))
        of_lines = (UnknownTime(gap.location, gap.since, gap.until) for gap in self._unknown.all())
        return [UnknownTime(ANY, -math.inf, self.complete_since(now)), *of_all, *of_lines]

    @property
    def calm_since(self) -> float | None:
        """Since when this process has seen all users served; None if they are not now."""
        if not self.is_restored or self.tracker.has_unserved_users:
            return None
        return max(self._disturbed, self._clock_set)

    def complete_since(self, now: float) -> float:
        """The time since which this node has a record of all incidents that it has seen."""
        since = max(self._oldest_entry, self.tracker.complete_since)
        return since if since <= now else min(self._started, now)

    def expiry_time(self, now: float) -> float | None:
        """The time from which the age of logs and history is counted; None until the log was read."""
        return min(now, self._expiry_clock.read(now)) if self.is_restored else None

    def is_due(self, now: float) -> bool:
        """Whether `advance` must be called even without a new state."""
        return self.is_renewal_due(now) or self._has_news

    def has_taken(self, pages: LostPages) -> bool:
        """Whether the incidents show this record of failing pages."""
        return pages is self._recorded_pages

    def is_renewal_due(self, now: float) -> bool:
        """Whether what lasts must be logged again."""
        return self.is_restored and abs(now - self._renewed) >= DAY

    def advance(self, state: EngineState | None, config: Config, at: float) -> list[LogEntry]:
        """Takes a new state of the engine, if there is one."""
        if state:
            self._take(state, at)
        elif self._state and self._has_news:
            self._take(self._state, at)
        if not self.is_restored:
            return []
        renewed = self._renew(config, at) if self.is_renewal_due(at) else []
        return [*renewed, *self._changed_entries(at)]

    def shift(self, step: ClockStep) -> list[LogEntry]:
        """Moves the lasting incidents with the clock. The next `advance` returns their entries."""
        self.tracker.shift(*step)
        return []

    def restore(self, logged: Sequence[LogEntry], config: Config, now: float) -> list[LogEntry]:
        """Takes the last entry of each subject in the log."""
        logged = sorted(logged, key=lambda entry: entry.number)
        started = self._started
        last_ran = max(self._last_ran or 0.0, logged[-1].at if logged else 0.0) or started
        stopped = max([min(last_ran, started), *(entry.at for entry in logged if entry.at <= started)])
        was_clock_behind = self._stop.since + LARGE_STEP <= stopped
        has_only_log = self._last_ran is None and stopped < started  # as after a restore
        if was_clock_behind or has_only_log:
            self._silences.forget([self._stop])
            self._stop = replace(self._stop, since=stopped)
            self._silences.keep([self._stop], now)
        set_back = started - last_ran if last_ran - started >= LARGE_STEP else 0.0
        self._expiry_clock.resume(entries.expiry_time_at(last_ran, logged))
        names = {entry.key: entries.names_of(entry) for entry in logged if entry.kind == entries.NAMES}
        failures = [(entry, entries.failure_of(entry, names)) for entry in logged if entry.kind == entries.FAILURE]
        unreadable = [entry.at for entry, failure in failures if failure is None]
        first_entry = next((entry.at for entry in logged if entry.at <= started or set_back), started)
        self._oldest_entry = max([first_entry, *unreadable])
        gaps = [entry for record in self._all_gaps for entry in record.restore(logged, stopped, started)]
        self._absence = self._absence or self._stop
        self.tracker.restore([failure for _, failure in failures if failure], stopped, started, set_back)
        self.is_restored = True
        return [*gaps, *self.advance(None, config, now)]

    def note_silent(self, last_contacts: Mapping[str, float], now: float) -> list[LogEntry]:
        """Takes the locations that send no reports now, each with the time at which it was last heard."""
        if now - self._started < MIN_GAP:
            return []
        since = {name: max(heard, self._started, self._clock_set) for name, heard in last_contacts.items()}
        lines = silent_lines(since, self._config)
        if lines:
            self._disturbed = max(self._disturbed, now)
        return [*self._silences.follow(since, now), *self._unknown.follow(lines, now)]

    def note_half_dead(self, addresses: Collection[str], now: float) -> list[LogEntry]:
        """Takes the addresses that often fail their checks. If users get one and most locations see it fail, some
        requests may fail too, although no answer changes."""
        since = {}
        for address in answered_among(addresses, self._state) if self._state and addresses else ():
            steadiness = [report.steadiness for report in self._reports_on(address, self._config)]
            first_failures = [location.first_failed for location in steadiness if location.fails_often]
            if 2 * len(first_failures) > len(steadiness):
                since[address] = max(min(first_failures), now - HALF_DEAD_NOTICE, self._clock_set)
                self._disturbed = max(self._disturbed, now)
        return self._half_dead.follow(since, now)

    def note_planned(self, now: float) -> list[LogEntry]:
        """Follows the silences of names. One that has ended lasts until a failing page has been asked for again."""
        since = {name: silence.since or now for name, silence in self._config.silenced_names.items()}
        return self._planned.follow(dict.fromkeys(self._lost_pages().silenced, now) | since, now)

    def cover_absence(self, calm_since: float, seen_at: float) -> list[LogEntry]:
        """Shortens this node's last absence by the time in which another node has seen all users served."""
        absence = self._absence
        if absence is None or absence.until is None or not calm_since < absence.until <= seen_at - MIN_GAP:
            return []
        self._absence = None
        if absence.since == absence.until:
            return []
        return self._silences.keep([replace(absence, until=max(absence.since, calm_since))], seen_at)

    def note_running(self, now: float) -> list[LogEntry]:
        """The entry that shows that the log is complete until now. Soon after a start, other entries show that."""
        is_due = self.is_restored and now - self._started >= HALF_HOUR
        return [entries.clock_entry(now, self._expiry_clock.read(now))] if is_due else []

    def note_pause(self, since: float, now: float) -> list[LogEntry]:
        """Notes that this process was paused, as in a paused virtual machine."""
        self._pause = Bounds(since, now)
        self._absence = ReportGap("", since, now)
        self._disturbed = max(self._disturbed, now)
        return self._silences.keep([self._absence], now)

    def note_clock_step(self, seconds: float, now: float) -> tuple[ClockStep, list[LogEntry]]:
        """Notes that the clock has jumped to `now`. Pass the step to `shift`, after the states from before it."""
        before = now - seconds
        logged = [entry for record in self._all_gaps for entry in record.follow({}, before)]
        self._absence = None
        self._disturbed += seconds
        self._started += seconds
        self._renewed += seconds
        self._clock_set = now
        self._expiry_clock.note_step(seconds, now)
        if self.is_restored:
            logged.append(entries.clock_entry(now, self._expiry_clock.read(now)))
        if seconds <= -LARGE_STEP and self._last_ran and self._stop.since <= self._started < (self._stop.until or 0.0):
            self._stop = replace(self._stop, until=self._started)  # the clock was ahead at the start
            return ClockStep(seconds, self._started - seconds / 2), [*logged, *self._silences.keep([self._stop], now)]
        return ClockStep(seconds, -math.inf), [*logged, *self._note_skipped(before, now)]

    @property
    def _has_news(self) -> bool:
        """Whether something may have changed that no new state shows."""
        return bool(self.tracker.corrected) or self._lost_pages() is not self._recorded_pages

    @property
    def _all_gaps(self) -> Sequence[Gaps]:
        return self._silences, self._unknown, self._half_dead, self._planned

    def _note_skipped(self, before: float, now: float) -> list[LogEntry]:
        """Nothing is known about the time that the clock has skipped, unless it is set back again."""
        if abs(self._skipped.high - self._skipped.low) < MIN_GAP:
            self._skipped = Bounds(before, before)
        self._skipped = Bounds(self._skipped.low, self._skipped.high + now - before)
        since = max(self._skipped.low, self._last_ran or 0.0)
        until = self._skipped.high if self._skipped.high - since >= MIN_GAP else since
        return self._unknown.keep([ReportGap(ANY, since, until)], now) if abs(now - before) >= MIN_GAP else []

    def _take(self, state: EngineState, at: float) -> None:
        @cache
        def last_gaps() -> Collection[ReportGap]:
            return {gap.location: gap for gap in self.gaps if gap.since <= at}.values()

        def onset(address: str) -> Onset:
            return onset_of(self._reports_on(address, state.config), last_gaps(), state.config, at)

        def has_failed_since(address: str, since: float) -> bool:
            reports = self._reports_on(address, state.config) if address in state.config.addresses else ()
            failed = [report for report in reports if report.state is TaskState.ALERT]
            return bool(failed) and all(report.steadiness.last_failed and report.checked > since for report in failed)

        proven = [name for name, since in self.tracker.corrected.items() if has_failed_since(name, since + EDIT_DELAY)]
        self._config = state.config
        self._state = state
        if self._pause and self._pause.high <= at:
            self.tracker.note_stop(self._pause)
            self._pause = None
        pages = self._lost_pages()
        try:
            self.tracker.take(state, at, onset, pages, proven)
        finally:  # alerts wait for it
            self._recorded_pages = pages

    def _renew(self, config: Config, now: float) -> list[LogEntry]:
        """Forgets what the log no longer keeps, and logs again what still lasts, so that the log keeps it."""
        clock = self._expiry_clock.read(now)
        expiry = min(now, clock) - config.settings.retention.switch_days * DAY
        self._renewed = now
        self._oldest_entry = max(self._oldest_entry, expiry)
        self._logged_names = {}
        self.tracker.forget(expiry, now)
        for failure in self.tracker.incidents.lasting():
            self.tracker.incidents.mark_as_changed(failure)
        gaps = [entry for record in self._all_gaps for entry in record.renew(expiry, now)]
        return [entries.day_entry(now), entries.clock_entry(now, clock), *gaps]

    def _changed_entries(self, at: float) -> list[LogEntry]:
        new_names: list[LogEntry] = []

        def key_of(names: frozenset[str]) -> str:
            if names not in self._logged_names:
                new_names.append(entries.names_entry(at, names))
                self._logged_names[names] = new_names[-1].key
            return self._logged_names[names]

        changed = list(self.tracker.incidents.pop_changed())
        ends = (period.ended.high for failure in changed for period in failure.interruptions if period.ended)
        self._disturbed = max(self._disturbed, max(ends, default=0.0))
        failures = [entries.failure_entry(at, failure, key_of) for failure in changed]
        return [*new_names, *failures]
