"""Records each failure in the states of the engine, with the times in which users had no service because of it.

This module has no clock: times are arguments, in seconds since the epoch.
"""

from __future__ import annotations

import math
from collections import defaultdict, deque
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, cached_property
from heapq import nsmallest
from itertools import chain
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.health.availability import NO_ENABLED_ADDRESS
from trunkline.health.counting import DELIVERY_TIME
from trunkline.health.web.page_count import MAX_CALM_SECONDS
from trunkline.health.web.shared_names import ROUND_SECONDS
from trunkline.impact.history.developments import Developments, Seen, developments_since
from trunkline.impact.history.exposure import Audience, Exposure, caught_users, recovered_lines, users_of_pages
from trunkline.impact.history.failing import Statuses, cut_lines, fails_in, further_parts
from trunkline.impact.history.failures import (
    Failure,
    FailureId,
    Interruption,
    Onset,
    last_revision,
    recovery_time,
    relapse_onset,
)
from trunkline.impact.history.following import Difference, Follower
from trunkline.impact.history.grouping import Incidents
from trunkline.impact.history.incident import Incident, corrected_addresses
from trunkline.impact.history.page_failures import PageFailures
from trunkline.impact.problems.effects import ANY, MAX_IN_SENTENCE
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, FailingPage, LostPages
from trunkline.impact.problems.proof import Proofs
from trunkline.results.incidents import Bounds, LoggedIncident
from trunkline.snapshot.state import EngineState

MAX_FAILURES = 20_000
"""The number of ended failures that are kept. Beyond it, the oldest ones are forgotten."""

MAX_REVISIONS = 100
"""The number of recent changes of the configuration that a failure is compared with."""


class Return(NamedTuple):
    """Names have a working server again, which ends their outage in this incident."""

    at: float
    names: frozenset[str]
    incident: str


class _Change(NamedTuple):
    """At this time, the node began to answer from the revisions `first` to `last`."""

    at: float
    first: int
    last: int


class _Step:
    """A new state. `known` has the statuses of addresses before it, and `began` the addresses that have got worse."""

    def __init__(
        self,
        state: EngineState,
        known: Statuses,
        difference: Difference,
        at: float,
        began: dict[Key, Onset],
        lost_before: LostPages,
        proofs: Proofs,
    ) -> None:
        self._proofs = proofs
        self.state = state
        self.at = at
        self.began = began
        self.known = known
        self.lost_before = lost_before
        self.addresses, self.names, self.unserved, *_ = difference
        self.returned: defaultdict[tuple[Key, str], set[frozenset[str]]] = defaultdict(set)
        """For a server that has recovered and an incident: the names whose outage has ended."""
        self.reviewed: dict[FailureId, None] = {}
        """The failures from which users of `names` have suffered until now."""

    @cached_property
    def names_down(self) -> frozenset[str]:
        """The names of the step that have no working server for some users."""
        return frozenset().union(*(exposure.names for exposure in self.unserved if exposure.audience.level == "down"))

    @cached_property
    def proving(self) -> Mapping[str, Sequence[str]]:
        """By name: the addresses whose checks have proved a failure of only some names, and of this one."""
        addresses: defaultdict[str, list[str]] = defaultdict(list)
        for address, names in self._proofs.items():
            for name in names:
                addresses[name].append(address)
        return addresses

    def unseen_repair_time(self, names: Iterable[str]) -> float:
        """For how many seconds the lost pages of these names may have worked again before a request has shown it."""
        keys = (f"{name}/{type_}" for name in names for type_ in ACCESS_DOMAIN_TYPES) if self.lost_before.pages else ()
        lost = (page for key in keys for page in self.lost_before.by_domain.get(key, ()))
        pages = [page for page in lost if not page.is_behind_failed_check]
        if any(page.visit.domain for page in pages):
            return ROUND_SECONDS
        return max((recovery_time(("address", page.address), self.state.config, {}) for page in pages), default=0.0)

    def changed_servers_of(self, names: Iterable[str]) -> set[Key]:
        """The addresses of these names whose status has changed."""
        config = self.state.config
        domains = (config.access_domains.get(f"{name}/{type_}") for name in names for type_ in ACCESS_DOMAIN_TYPES)
        pools = {reference.pool for domain in domains if domain for reference in domain.pools}
        servers = {reference.address for pool in pools for reference in config.pools[pool].addresses}
        statuses = self.state.current.addresses
        return {("address", name) for name in servers if self.known.get(name) != statuses[name]}


class IncidentTracker:
    """Only one thread at a time may change it, but any thread may read `incidents`."""

    def __init__(self) -> None:
        self.incidents = Incidents()
        self.complete_since = 0.0
        """No incident that ended after this time has been forgotten."""
        self.returns: dict[Key, Return] = {}
        """The outage that the recovery of a cause has ended, until that cause fails again."""
        self.last_described: dict[Hashable, LoggedIncident | None] = {}
        """Kept for `IncidentNews`, which lasts only for a moment."""
        self.corrected: Mapping[str, float] = {}
        """When the check was corrected, for each of the `corrected_addresses`."""
        self._follower = Follower()
        self._pages = PageFailures()
        self.unserved_by = self._follower.unserved_by
        self._suffering: dict[str, set[FailureId]] = {}
        """For each name: the failures that leave some of its users without service."""
        self._names: dict[frozenset[str], frozenset[str]] = {}
        """Equal sets of names are stored once."""
        self._up_since: dict[str, dict[str, float]] = {}
        """For addresses that still fail in part: when they were last found up again for a line."""
        self._failovers_of_type: dict[str, dict[tuple[str, str], Interruption]] = {}
        """For names with several record types: the last failover of each type and line."""
        self._awaited: set[str] = set()
        """The addresses on dead machines that count as up only because a check has had no result yet."""
        self._changes: deque[_Change] = deque(maxlen=MAX_REVISIONS)
        self._last_move = -math.inf
        """When a server last failed or recovered. Users may have got a failing page only by that."""
        self._stop = Bounds(0.0, 0.0)
        """The last time in which the node did not run."""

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
            before, self._follower.lost, self._follower.failing, difference, proven, self._is_recorded
        )
        onsets = self._onsets(news, onset_of)
        step = _Step(state, before.statuses, difference, at, onsets, before.pages, self._follower.proofs)
        if before.state is None:
            step.reviewed = dict.fromkeys(failure.id for failure in self.incidents.lasting())
        step.reviewed |= dict.fromkeys(sorted({id for name in step.names for id in self._suffering.pop(name, ())}))
        self._note_failures(news, onset_of, step)
        without_pages = self._note_pages(step)
        if before.state:
            self._note_moved_users(news, before.state, step)
        if step.addresses:
            self._last_move = at
        self._begin_interruptions(self._end_interruptions(step), step)
        self._note_returns(step)
        self._note_lines_up_again(step)
        self._note_moves(state.config)
        addresses = [*step.addresses, *self._follow_awaited(state), *without_pages]
        causes = [*(("address", name) for name in addresses), *(cause for cause, _ in step.reviewed)]
        self._end_failures(dict.fromkeys(causes), state.config, at, step.known)
        self.incidents.publish()
        if len(self.incidents) - self.incidents.lasting_count > MAX_FAILURES:
            self.forget(before=0.0, now=at)

    @property
    def has_unserved_users(self) -> bool:
        """Whether some users have no service now."""
        return bool(self._suffering)

    def incident_of_pages(self, names: Iterable[str]) -> Incident | None:
        """The newest incident in which a page of these names has failed."""
        ids = filter(None, map(self._pages.newest.get, names))
        newest = max(filter(self.incidents.__contains__, ids), key=lambda id: id[1], default=None)
        return self.incidents.find(self.incidents[newest].incident) if newest else None

    def note_stop(self, stop: Bounds) -> None:
        """Notes a time in which the node did not run. What it notices right afterwards may have happened in it."""
        self._stop = stop

    def shift(self, step: float, since: float = -math.inf) -> None:
        """Moves the times of the lasting incidents after `since` with the clock, so that their durations stay right.

        Incidents that are over keep their dates, because the new clock may be the wrong one.
        """
        for incident in self.incidents.open.values():
            for failure in incident.failures:
                self.incidents.store(failure.shifted(step, since))
        self.incidents.publish()
        self.returns.clear()
        self._up_since.clear()
        self._failovers_of_type.clear()
        self._changes.clear()
        self._stop = Bounds(0.0, 0.0)

    def restore(self, logged: Sequence[Failure], stopped: float, started: float, clock_step: float = 0.0) -> None:
        """Adds the failures of an earlier process, in the order of the log. It ran at least until `stopped`, and this
        one began at `started`. `clock_step` is how far the clock was set back in between, as a negative number."""
        unlogged = [failure for incident in self.incidents.all() for failure in incident.failures]
        incidents = Incidents()
        by_incident: defaultdict[str, list[Failure]] = defaultdict(list)
        for failure in logged:
            by_incident[failure.incident].append(failure)
        incidents.expect(by_incident)
        for failure in sorted(logged, key=lambda failure: failure.detected):
            interruptions = tuple(replace(period, names=self._shared(period.names)) for period in failure.interruptions)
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
        self.incidents = incidents
        self._stop = Bounds(stopped, started)
        self._restore_pages()
        self._suffering = {}
        for failure in incidents.lasting():
            for period in failure.interruptions:
                self._note_suffering(() if period.ended else period.names, failure)
        if state:
            self._end_failures({failure.cause for failure in incidents.lasting()}, state.config, started, {})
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
        self._pages.newest = {name: id for name, id in self._pages.newest.items() if id in incidents}
        self.returns = {cause: back for cause, back in self.returns.items() if incidents.last_failure(cause)}
        failures = (failure for incident in incidents.all() for failure in incident.failures)
        self._names = {period.names: period.names for failure in failures for period in failure.interruptions}

    def _note_revision(
        self, before: EngineState | None, state: EngineState, at: float, proven: Collection[str]
    ) -> None:
        """Notes a change of the configuration, and the checks that it has corrected."""
        is_changed = before is None or before.config.revision != state.config.revision
        if self.corrected or is_changed:
            corrected = corrected_addresses(self.incidents.open.values(), state.config).difference(proven)
            self.corrected = {name: self.corrected.get(name, at) for name in sorted(corrected)}
        if before and is_changed:
            self._changes.append(_Change(at, before.config.revision + 1, state.config.revision))

    def _is_recorded(self, address: str) -> bool:
        return bool(self.incidents.lasting_of(("address", address)))

    def _onsets(self, news: Developments, onset_of: Callable[[str], Onset]) -> dict[Key, Onset]:
        """When the new failures began. That of a check stands for those of the address's pages."""
        onsets = {("address", name): self._since_edit(name, onset_of(name)) for name in news.began}
        pages: list[FailingPage] = [*news.lost_pages, *news.avoided_pages]
        for page in pages:
            onsets.setdefault(("address", page.address), _onset_of_page(page))
        return onsets

    def _note_failures(self, news: Developments, onset_of: Callable[[str], Onset], step: _Step) -> None:
        """Records the failures that have begun, and what has changed about those that last."""
        for cause in step.began:
            self.returns.pop(cause, None)
        for name in news.began:
            self._note_failure(("address", name), step.began["address", name], step)
        for name in news.unsteady:
            self._note_share(("address", name), onset_of(name))
        for name in (*news.relapsed, *news.worsened):
            step.began["address", name] = relapse_onset(name, step.state.config, step.at)
        for name, status in news.worsened.items():  # as when a server dies that has refused only its checks
            for failure in self.incidents.lasting_of(("address", name)):
                self.incidents.store(replace(failure, reason=status.reason))

    def _note_pages(self, step: _Step) -> Iterable[str]:
        """Gives each failing page a failure. Returns the addresses at which some no longer fail."""
        lost = self._follower.lost
        pages = {(name, page.address): page for name, of_name in lost.by_name.items() for page in reversed(of_name)}
        new = [(name, page) for (name, address), page in pages.items() if address not in self._pages.of_name(name)]
        for name, page in sorted(new, key=lambda pair: pair[1].began.low):
            if page.address in step.state.config.addresses:
                self._pages.add(name, page.address, self._failure_of_page(name, page, step).id)
        return self._pages.keep_only(pages) if lost.is_known else ()

    def _failure_of_page(self, name: str, page: FailingPage, step: _Step) -> Failure:
        """A failure of the page's address in the name's incident. If the name has none, one that was found after the
        page last worked."""
        cause = "address", page.address
        other = self._lasting_for(name, step)
        for failure in reversed(self.incidents.lasting_of(cause)):
            is_covered = page.began.low <= failure.detected or not failure.is_of_page
            is_alike = bool(failure.failed_percent) >= bool(page.failed_percent)
            is_related = failure.incident == other.incident if other else is_covered
            if failure.detected == step.at or (is_alike and is_related):
                return failure
        failure = replace(self._new_failure(cause, _onset_of_page(page), step, is_checked=True), reason=page.reason)
        return self._add_failure(failure, [name], step)

    def _restore_pages(self) -> None:
        """The failures of pages last until the node knows that they are over."""
        self._pages = PageFailures()
        failing = self._follower.lost.by_name
        for failure in self.incidents.lasting():
            _, address = failure.cause
            incident = self.incidents.find(failure.incident)
            for name in incident.names if incident else ():
                is_known = any(page.address == address for page in failing.get(name, ()))
                if (failure.is_of_page or is_known) and address not in self._pages.of_name(name):
                    self._pages.add(name, address, failure.id)

    def _by_page_failure(self, names: frozenset[str], causes: Iterable[Key]) -> dict[FailureId | None, frozenset[str]]:
        """Divides names by the failure of their page at one of these causes. The others are under None."""
        if not self._pages:
            return {None: names}
        addresses = sorted((name for _, name in causes), reverse=True)
        groups: defaultdict[FailureId | None, set[str]] = defaultdict(set)
        for name in sorted(names):
            groups[next(filter(None, map(self._pages.of_name(name).get, addresses)), None)].add(name)
        return {id: frozenset(group) for id, group in groups.items()}

    def _note_moved_users(self, news: Developments, before: EngineState, step: _Step) -> None:
        """Records the users who had a failing server or page until this state."""
        if worse := news.worse:
            caught = caught_users(before, worse, step.state, self._follower.proofs, news.worsened.keys())
            self._add_failovers(
                ((exposure, self.incidents.last_failure(*exposure.causes)) for exposure in caught), step
            )
        if news.avoided_pages:
            self._add_failovers(self._of_pages(users_of_pages(before, news.avoided_pages)), step, self._last_move)

    def _of_pages(self, exposures: Iterable[Exposure]) -> Iterator[tuple[Exposure, Failure | None]]:
        for exposure in exposures:
            for id, names in self._by_page_failure(exposure.names, exposure.causes).items():
                yield exposure._replace(names=names), self.incidents[id] if id else None

    def _since_edit(self, address: str, onset: Onset) -> Onset:
        """A machine that was dead already can have hurt the users of this address from the edit on."""
        suspicion = self._follower.dead.suspects.get(address)
        if suspicion is None:
            return onset
        return onset._replace(began=Bounds(suspicion.since, max(suspicion.since, onset.began.high)))

    def _note_moves(self, config: Config) -> None:
        for name in self._follower.dead.moved:
            for failure in self.incidents.lasting_of(("address", name)):
                self.incidents.note_endpoint(failure, config.addresses[name].endpoint)

    def _follow_awaited(self, state: EngineState) -> list[str]:
        """Returns the addresses that no longer wait for a result."""
        before = self._awaited
        self._awaited = {name for name in self._follower.dead.suspects if state.current.addresses[name].awaits_result}
        return sorted(before - self._awaited)

    def _add_failovers(
        self, caught: Iterable[tuple[Exposure, Failure | None]], step: _Step, certain_since: float = -math.inf
    ) -> None:
        """Records the users who have got another answer. Those who still have no service are recorded as that."""
        unserved = _names_by_audience(step.unserved)
        for (audience, names, (cause,), ttl, lost_keys), failure in caught:
            moved = names
            for wider, unserved_names in unserved.items():
                if wider.includes(audience):
                    moved -= unserved_names
            if failure and moved:
                _, address = cause
                began = _onset_after(step.began[cause], self._up_since.get(address, {}).get(audience.line, 0.0))
                began = Bounds(began.low, max(began.high, min(certain_since, step.at)))
                users = audience._replace(is_partial=True) if failure.failed_percent else audience
                interruption = Interruption(users, self._shared(moved), ttl, began)
                has_begun_unseen = began.high <= self._stop.high  # other nodes may have moved the users at once
                period = interruption.end(began.high if has_begun_unseen else step.at, step.at)
                overlaps = () if failure.failed_percent else self._overlaps(period, lost_keys)
                self._add(failure, period, *overlaps)
                step.reviewed[failure.id] = None

    def _overlaps(self, period: Interruption, lost_keys: Sequence[str]) -> list[Interruption]:
        """The times in which users had neither A nor AAAA. Their failures are found one after the other, and each alone
        hurts only some users."""
        line = period.audience.line
        names: defaultdict[Interruption, set[str]] = defaultdict(set)
        for name, _, type_ in (key.rpartition("/") for key in lost_keys):
            if name not in period.names:
                continue
            failovers = self._failovers_of_type.setdefault(name, {})
            for (other_type, other_line), other in failovers.items():
                is_same_line = other_line == line or ANY in (other_line, line)
                if other_type != type_ and is_same_line and period.began.low <= (other.cleared or 0.0):
                    names[other].add(name)
            failovers[type_, line] = period
        return [period.overlap(other, self._shared(frozenset(shared))) for other, shared in names.items()]

    def _note_lines_up_again(self, step: _Step) -> None:
        """While a CDN recovers, an old report on another of its IP addresses can take a line down once more. The users
        on that line were elsewhere until it came up, however long ago the report's failure began."""
        for name in step.addresses:
            status = self._follower.failing.get(name)
            before = step.known.get(name)
            if status is None:
                self._up_since.pop(name, None)
            elif before and before is not status:
                for line in recovered_lines(before, status):
                    self._up_since.setdefault(name, {})[line] = step.at

    def _end_interruptions(self, step: _Step) -> Mapping[Audience, set[str]]:
        """Ends the interruptions of names that serve their users again. Returns the names of those that continue."""
        unserved = _names_by_audience(step.unserved)
        continuing: defaultdict[Audience, set[str]] = defaultdict(set)
        for id in step.reviewed:
            failure = self.incidents[id]
            interruptions: list[Interruption] = []
            for period in failure.interruptions:
                examined = frozenset() if period.ended else period.names & step.names
                served = examined.difference(unserved.get(period.audience, ()))
                continuing[period.audience] |= examined - served
                self._note_suffering(examined - served, failure)
                if not served:
                    interruptions.append(period)
                    continue
                interruptions.append(self._ended(period, served, failure.incident, step))
                if lasting := period.names - served:
                    interruptions.append(replace(period, names=self._shared(lasting)))
            if tuple(interruptions) != failure.interruptions:
                self.incidents.store(replace(failure, interruptions=tuple(interruptions)))
        return continuing

    def _ended(self, interruption: Interruption, served: frozenset[str], incident: str, step: _Step) -> Interruption:
        """The interruption as it has ended for the `served` names. Their servers may have been up for a while."""
        recovered = step.changed_servers_of(served)
        delay = max((recovery_time(cause, step.state.config, step.known) for cause in recovered), default=0.0)
        delay = max(delay, step.unseen_repair_time(served))
        if interruption.audience.level == "down" and (back := served - step.names_down):
            shared = self._shared(back)
            for cause in recovered:
                step.returned[cause, incident].add(shared)
        return interruption.end(self._earliest(step.at - delay), step.at, self._shared(served))

    def _earliest(self, time: float) -> float:
        """When something may have happened that a running node would have noticed by this time."""
        return min(time, self._stop.low) if time <= self._stop.high else time

    def _note_returns(self, step: _Step) -> None:
        """A server may bring back several names, one location after another."""
        config = step.state.config
        union = cache(lambda groups: frozenset().union(*groups))
        for (cause, incident), groups in step.returned.items():
            earlier = self.returns.get(cause)
            if earlier and earlier.incident == incident and step.at - earlier.at <= recovery_time(cause, config, {}):
                groups.add(earlier.names)
            self.returns[cause] = Return(step.at, union(frozenset(groups)), incident)

    def _begin_interruptions(self, recorded: Mapping[Audience, set[str]], step: _Step) -> None:
        """Records the users who have just lost their service."""
        suffered = cache(lambda: self._suffered(step))
        unexplained = step.at if step.known else self._stop.high or step.at  # after a restart, it has continued
        for audience, names, causes, ttl, _ in step.unserved:
            new_names = names.difference(recorded.get(audience, ()))
            for failure, of_failure in self._failures_behind(new_names, causes, suffered, step) if causes else ():
                onset = step.began.get(failure.cause)
                if failure.id in self._pages:  # the page may have failed on another of these servers last
                    onset = next((step.began[cause] for cause in sorted(causes) if cause in step.began), None)
                earliest = min([unexplained, *self._doubts_of(of_failure)])
                began = onset.began if onset else Bounds(earliest, unexplained)
                others = nsmallest(MAX_IN_SENTENCE, (name for _, name in causes - {failure.cause}))
                failure = replace(failure, beside=tuple(others) or failure.beside)
                self._add(failure, Interruption(audience, self._shared(of_failure), ttl, began))
                self._note_suffering(of_failure, failure)
                suffered().update(dict.fromkeys(of_failure, failure.id))

    def _failures_behind(
        self,
        names: frozenset[str],
        causes: frozenset[Key],
        suffered: Callable[[], Mapping[str, FailureId]],
        step: _Step,
    ) -> Iterator[tuple[Failure, frozenset[str]]]:
        """Divides names by the failure that has left them without service. A page that users meet comes first."""
        by_name = self._follower.lost.by_name
        met = frozenset(name for name in names & by_name.keys() if any(page.is_critical for page in by_name[name]))
        groups = self._by_page_failure(met, causes) if met else {}
        if others := names - met | groups.pop(None, frozenset()):
            yield self._failure_behind(others, causes, suffered(), step), others
        yield from ((self.incidents[id], group) for id, group in groups.items() if id)

    def _doubts_of(self, names: Iterable[str]) -> list[float]:
        """For the names that depend on a server which is down: when they were last seen to work there."""
        doubted = self._follower.lost.doubted
        keys = (f"{name}/{type_}" for name in names for type_ in ACCESS_DOMAIN_TYPES) if doubted else ()
        return [doubted[key].began for key in keys if key in doubted]

    def _note_suffering(self, names: Iterable[str], failure: Failure) -> None:
        id = failure.id
        for name in names:
            self._suffering.setdefault(name, set()).add(id)

    def _suffered(self, step: _Step) -> dict[str, FailureId]:
        """For each name of the step: the newest failure from which some of its users have suffered until now."""
        failures = sorted(map(self.incidents.__getitem__, step.reviewed), key=lambda failure: failure.detected)
        return {
            name: failure.id
            for failure in failures
            for period in failure.interruptions
            if period.cleared in (None, step.at, self._stop.high)
            for name in period.names & step.names
        }

    def _failure_behind(
        self, names: frozenset[str], causes: frozenset[Key], suffered: Mapping[str, FailureId], step: _Step
    ) -> Failure:
        """The failure that has just left these names without service for some users.

        That is a server that has just failed, or else the failure from which other users of the names already suffer.
        Otherwise an operator has changed something.
        """
        changed = step.changed_servers_of(names)
        just_failed = (cause for cause in causes | changed if cause in step.began)
        if recorded := [cause for cause in just_failed if self.incidents.lasting_of(cause)]:
            return max(reversed(self.incidents.lasting_of(max(recorded))), key=lambda failure: not failure.is_of_page)
        if present := {suffered[name] for name in names if name in suffered}:
            return max(map(self.incidents.__getitem__, present), key=lambda failure: (failure.detected, failure.cause))
        if self._doubts_of(names) and (lasting := self.incidents.lasting_of(max(causes))):
            return lasting[-1]
        return self._note_failure(max(causes & changed or causes), Onset(Bounds(step.at, step.at)), step)

    def _end_failures(self, causes: Iterable[Key], config: Config, at: float, known: Statuses) -> None:
        """Ends the failures that are repaired, or that a newer failure of the same cause has replaced."""
        for failure in [failure for cause in causes for failure in self.incidents.lasting_of(cause)]:
            if self._still_fails(failure) or not all(period.ended for period in failure.interruptions):
                continue
            if self.incidents.has_hurt(failure):
                earliest = self._earliest(at - recovery_time(failure.cause, config, known) - self._calm_time(failure))
                ended = replace(failure, ended=_after(Bounds(earliest, at), failure.began.high))
                self.incidents.store(ended.repaired_by(at) if self._is_repaired(failure, config) else ended)
            else:
                self.incidents.remove([failure])

    def _calm_time(self, failure: Failure) -> float:
        """For how long a page may have worked before its users returned, if it has failed more than once."""
        incident = self.incidents.find(failure.incident) if failure.is_of_page else None
        causes = [other.cause for other in incident.failures] if incident else []
        return MAX_CALM_SECONDS if incident and (failure.failed_percent or causes.count(failure.cause) > 1) else 0.0

    def _is_repaired(self, failure: Failure, config: Config) -> bool:
        """Whether an IP address that was down for all users passes its checks again."""
        kind, name = failure.cause
        address = config.addresses.get(name) if kind == "address" else None
        if address is None or name in self._follower.failing or name in config.overrides:
            return False
        is_checked = address.enabled and bool(address.monitors) and address.mode != "manual"
        is_same = address.type != "domain" and address.endpoint == failure.endpoint
        return is_checked and is_same and not (failure.lines or failure.failed_percent)

    def _still_fails(self, failure: Failure) -> bool:
        kind, name = failure.cause
        status = self._follower.failing.get(name) if kind == "address" else None
        if failure.id in self._pages:
            return True
        if status is None:
            return kind == "address" and name in self._awaited
        if failure.parts:
            return any(fails_in(status, part) for part in failure.parts)
        last = self.incidents.last_failure(failure.cause) or failure
        return last.id == failure.id or bool(last.parts)

    def _note_failure(self, cause: Key, onset: Onset, step: _Step) -> Failure:
        """The failure of a cause that began at that time. It is new unless other locations have found it already."""
        _, name = cause
        failure = self._new_failure(cause, onset, step, is_checked=cause in step.began)
        last = self.incidents.last_failure(cause)
        page = step.lost_before.by_address.get(name)
        has_stricter_check = page is not None and page.is_of_check
        if last and not last.ended and (failure.is_continued or onset.began.low <= last.detected or has_stricter_check):
            parts = last.parts and last.parts | failure.parts
            last = last.as_partial(onset) if onset.failed_percent else last
            return self.incidents.store(replace(last, reason=failure.reason, parts=parts, lines=failure.lines))
        return self._add_failure(failure, self._follower.proofs.get(name, ()), step)

    def _add_failure(self, failure: Failure, names: Iterable[str], step: _Step) -> Failure:
        """Adds a failure of only these `names`, or of a whole server. A name has one incident for as long as its page
        fails somewhere."""
        other = next(filter(None, (self._lasting_for(name, step) for name in sorted(names))), None)
        if other and (failure.is_of_page or not failure.revision):
            return self.incidents.add_beside(other.id, failure)
        return self.incidents.add(failure, step.state.config)

    def _lasting_for(self, name: str, step: _Step) -> Failure | None:
        """A lasting failure of this name's page, which requests for it or checks have found."""
        of_pages = map(self.incidents.__getitem__, self._pages.of_name(name).values())
        of_checks = (self.incidents.last_failure(("address", address)) for address in step.proving.get(name, ()))
        return next((failure for failure in chain(of_pages, of_checks) if failure and not failure.ended), None)

    def _new_failure(self, cause: Key, onset: Onset, step: _Step, *, is_checked: bool) -> Failure:
        kind, name = cause
        config = step.state.config
        began = onset.began
        status = step.state.current.addresses[name] if kind == "address" else None
        last = self.incidents.last_failure(cause)
        is_continued = is_checked and name in self._follower.dead.suspects
        if last and last.ended and last.ended.low <= step.at:  # otherwise the clock was set back
            began = _onset_after(onset, last.ended.low)
        return Failure(
            incident="",
            cause=cause,
            reason=status.reason if status else NO_ENABLED_ADDRESS,
            began=began,
            detected=step.at,
            parts=further_parts(step.known.get(name), status) if status and is_checked else frozenset(),
            endpoint=config.addresses[name].endpoint if status else "",
            lines=cut_lines(status) if status and not onset.is_widespread else (),
            is_checked=is_checked,
            revision=0 if is_continued else self._revision_before(cause, began, config, is_checked=is_checked),
            failed_percent=onset.failed_percent,
            failing_locations=onset.failing_locations,
            locations=onset.locations,
            is_continued=is_continued,
        )

    def _note_share(self, cause: Key, onset: Onset) -> None:
        """A server that was found down has turned out to be unsteady."""
        for failure in self.incidents.lasting_of(cause) if onset.failed_percent else ():
            self.incidents.store(failure.as_partial(onset))

    def _revision_before(self, cause: Key, began: Bounds, config: Config, *, is_checked: bool) -> int:
        """The revision that may have caused a failure; 0 if there is none. What checks find, only a change of the
        address or its monitors can have caused, and none that came after the first failed check."""
        revision = last_revision(cause, config) if is_checked else config.revision
        for change in reversed(self._changes):
            if change.at < began.low:
                break
            if change.first <= revision <= change.last:
                return revision if change.at <= began.high + DELIVERY_TIME else 0
        return 0

    def _add(self, failure: Failure, *interruptions: Interruption) -> None:
        added = (_not_before(interruption, failure.began.low) for interruption in interruptions)
        self.incidents.store(replace(failure, interruptions=(*failure.interruptions, *added)))

    def _shared(self, names: frozenset[str]) -> frozenset[str]:
        return self._names.setdefault(names, names)


def _onset_of_page(page: FailingPage) -> Onset:
    return Onset(page.began, page.failed_percent)


def _add_unlogged(incidents: Incidents, unlogged: Sequence[Failure], started: float) -> None:
    """Adds what this process recorded before the log was read. A failure that was logged as lasting continues."""
    logged = {failure.cause: failure for failure in incidents.lasting()}
    renamed = {failure.incident: logged[failure.cause].incident for failure in unlogged if failure.cause in logged}
    for failure in unlogged:
        if earlier := logged.pop(failure.cause, None):
            later = tuple(_not_before(period, started) for period in failure.interruptions)
            incidents.store(replace(earlier, interruptions=earlier.interruptions + later, ended=failure.ended))
        else:
            incidents.add_to(renamed.get(failure.incident, failure.incident), failure)


def _names_by_audience(exposures: Iterable[Exposure]) -> Mapping[Audience, set[str]]:
    names: defaultdict[Audience, set[str]] = defaultdict(set)
    for exposure in exposures:
        names[exposure.audience] |= exposure.names
    return names


def _after(bounds: Bounds, time: float) -> Bounds:
    return Bounds(max(bounds.low, time), max(bounds.high, time))


def _onset_after(onset: Onset, time: float) -> Bounds:
    """The beginning of a failure whose server was found up at this time. A partial one may have lasted all the same."""
    began = _after(onset.began, time)
    return Bounds(onset.began.low, began.high) if onset.failed_percent else began


def _not_before(interruption: Interruption, time: float) -> Interruption:
    return replace(interruption, began=_after(interruption.began, time))
