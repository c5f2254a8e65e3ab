"""Records each failure in the states of the engine, with the times in which users had no service because of it.

This module has no clock: times are arguments, in seconds since the epoch.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from heapq import nsmallest

from trunkline.impact.history.developments import Seen, developments_since
from trunkline.impact.history.failovers import Failovers
from trunkline.impact.history.failure_keeper import FailureKeeper
from trunkline.impact.history.failures import Failure, Onset
from trunkline.impact.history.following import Follower
from trunkline.impact.history.grouping import Incidents
from trunkline.impact.history.incident import Incident, corrected_addresses
from trunkline.impact.history.interruptions import Interruptions
from trunkline.impact.history.ledger import Ledger
from trunkline.impact.history.step import Step
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.results.incidents import Bounds, LoggedIncident
from trunkline.snapshot.state import EngineState

MAX_FAILURES = 20_000
"""The number of ended failures that are kept. Beyond it, the oldest ones are forgotten."""


class IncidentTracker:
    """Only one thread at a time may change it, but any thread may read `incidents`."""

    def __init__(self) -> None:
        self.complete_since = 0.0
        """No incident that ended after this time has been forgotten."""
        self.last_described: dict[Hashable, LoggedIncident | None] = {}
        """Kept for `IncidentNews`, which lasts only for a moment."""
        self.corrected: Mapping[str, float] = {}
        """When the check was corrected, for each of the `corrected_addresses`."""
        self._ledger = Ledger()
        self._follower = Follower()
        self._failures = FailureKeeper(self._ledger, self._follower)
        self._failovers = Failovers(self._ledger, self._follower)
        self._interruptions = Interruptions(self._ledger, self._follower, self._failures)
        self.unserved_by = self._follower.unserved_by
        self.returns = self._interruptions.returns

    @property
    def incidents(self) -> Incidents:
        """All that is recorded."""
        return self._ledger.incidents

    def take(
        self,
        state: EngineState,
        at: float,
        onset_of: Callable[[str], Onset],
        lost: LostPages = NO_LOST_PAGES,
        proven: Collection[str] = (),
    ) -> None:
        """Records what has changed since the last state. `onset_of` tells when the failure of an address began.

        The `proven` addresses have failed their `corrected` check too. That is a new failure.
        """
        for failure in [failure for name in proven for failure in self.incidents.lasting_of(("address", name))]:
            self.incidents.store(replace(failure.cut_off(at, at), ended=Bounds(at, at)))
        before = Seen(self._follower.state, self._follower.lost)
        self._note_revision(before.state, state, at, proven)
        difference = self._follower.take(state, at, lost, self.corrected, proven)
        news = developments_since(
            before, self._follower.lost, self._follower.failing, difference, proven, self._failures.is_recorded
        )
        onsets = self._failures.onsets(news, onset_of)
        step = Step(state, before.statuses, difference, at, onsets, before.pages, self._follower.proofs)
        if before.state is None:
            step.reviewed = dict.fromkeys(failure.id for failure in self.incidents.lasting())
        self._interruptions.review(step)
        self._failures.note_failures(news, onset_of, step)
        without_pages = self._failures.note_pages(step)
        self._failovers.note_moved_users(news, before.state, step)
        self._interruptions.follow(step)
        self._failovers.note_lines_up_again(step)
        self._failures.note_moves(state.config)
        addresses = [*step.addresses, *self._failures.follow_awaited(state), *without_pages]
        causes = [*(("address", name) for name in addresses), *(cause for cause, _ in step.reviewed)]
        self._failures.end_failures(dict.fromkeys(causes), state.config, at, step.known)
        self.incidents.publish()
        if len(self.incidents) - self.incidents.lasting_count > MAX_FAILURES:
            self.forget(before=0.0, now=at)

    @property
    def has_unserved_users(self) -> bool:
        """Whether some users have no service now."""
        return self._interruptions.has_lasting

    def incident_of_pages(self, names: Iterable[str]) -> Incident | None:
        """The newest incident in which a page of these names has failed."""
        ids = filter(None, map(self._ledger.pages.newest.get, names))
        newest = max(filter(self.incidents.__contains__, ids), key=lambda id: id[1], default=None)
        return self.incidents.find(self.incidents[newest].incident) if newest else None

    def note_stop(self, stop: Bounds) -> None:
        """Notes a time in which the node did not run. What it notices right afterwards may have happened in it."""
        self._ledger.stop = stop

    def shift(self, step: float, since: float = -math.inf) -> None:
        """Moves the times of the lasting incidents after `since` with the clock, so that their durations stay right.

        Incidents that are over keep their dates, because the new clock may be the wrong one.
        """
        for incident in self.incidents.open.values():
            for failure in incident.failures:
                self.incidents.store(failure.shifted(step, since))
        self.incidents.publish()
        self.returns.clear()
        self._failovers.clear()
        self._failures.revisions.clear()
        self._ledger.stop = Bounds(0.0, 0.0)

    def restore(self, logged: Sequence[Failure], stopped: float, started: float, clock_step: float = 0.0) -> None:
        """Adds the failures of an earlier process, in the order of the log. It ran at least until `stopped`, and this
        one began at `started`. `clock_step` is how far the clock was set back in between, as a negative number."""
        unlogged = [*incident.failures for incident in self.incidents.all()]
        incidents = Incidents()
        by_incident: defaultdict[str, list[Failure]] = defaultdict(list)
        for failure in logged:
            by_incident[failure.incident].append(failure)
        incidents.expect(by_incident)
        for failure in sorted(logged, key=lambda failure: failure.detected):
            interruptions = tuple(
                replace(period, names=self._ledger.shared(period.names)) for period in failure.interruptions
            )
            incidents.add_to(failure.incident, replace(failure, interruptions=interruptions))
        incidents.pop_changed()
        for id in {failure.incident for failure in incidents.lasting()} if clock_step else ():
            for failure in by_incident[id]:
                incidents.store(incidents[failure.id].shifted(clock_step))
        for failure in incidents.lasting():
            incidents.store(failure.cut_off(stopped, started))
        incidents.publish()
        if state := self._follower.state:
            corrected = corrected_addresses(incidents.open.values(), state.config)
            self.corrected = dict.fromkeys(sorted(corrected), started)
        unlogged = [failure.as_unproven() if failure.cause[1] in self.corrected else failure for failure in unlogged]
        _add_unlogged(incidents, unlogged, started)
        incidents.publish()
        self._ledger.incidents = incidents
        self._ledger.stop = Bounds(stopped, started)
        self._failures.restore_pages()
        self._interruptions.restore()
        if state:
            self._failures.end_failures({failure.cause for failure in incidents.lasting()}, state.config, started, {})
            incidents.publish()

    def forget(self, before: float, now: float) -> None:
        """Forgets the incidents that ended before that time, and the oldest failures if there are too many.

        An incident that was recorded after one that is kept is younger than a wrong clock has made it look.
        """
        incidents = self.incidents
        for incident in incidents.all():
            if incident.ended and incident.ended.high < before:
                incidents.remove(incident.failures)
            elif incident.ended and before <= incident.detected <= now:
                break
        incidents.publish()
        ended = [failure for incident in incidents.all() for failure in incident.failures if failure.ended]
        if len(ended) > MAX_FAILURES:
            oldest = nsmallest(len(ended) - MAX_FAILURES * 9 // 10, ended, key=lambda failure: failure.detected)
            incidents.remove(oldest)
            incidents.publish()
            self.complete_since = max([self.complete_since, *(failure.detected for failure in oldest)])
        self._ledger.forget_unused()
        for cause in [cause for cause in self.returns if not incidents.last_failure(cause)]:
            del self.returns[cause]

    def _note_revision(
        self, before: EngineState | None, state: EngineState, at: float, proven: Collection[str]
    ) -> None:
        """Notes a change of the configuration, and the checks that it has corrected."""
        is_changed = before is None or before.config.revision != state.config.revision
        if self.corrected or is_changed:
            corrected = corrected_addresses(self.incidents.open.values(), state.config).difference(proven)
            self.corrected = {name: self.corrected.get(name, at) for name in sorted(corrected)}
        if before:
            self._failures.revisions.note(before.config, state.config, at)


def _add_unlogged(incidents: Incidents, unlogged: Sequence[Failure], started: float) -> None:
    """Adds what this process recorded before the log was read. A failure that was logged as lasting continues."""
    logged = {failure.cause: failure for failure in incidents.lasting()}
    renamed = {failure.incident: logged[failure.cause].incident for failure in unlogged if failure.cause in logged}
    for failure in unlogged:
        if earlier := logged.pop(failure.cause, None):
            later = tuple(period.not_before(started) for period in failure.interruptions)
            incidents.store(replace(earlier, interruptions=earlier.interruptions + later, ended=failure.ended))
        else:
            incidents.add_to(renamed.get(failure.incident, failure.incident), failure)
