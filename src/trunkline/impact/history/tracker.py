"""Follows the states of the engine, and records each failure that users may have noticed.

A failure joins an incident in two cases: it may have begun at the same moment as that incident, or its cause has failed
in that incident less than `flapping_seconds` ago. Otherwise it begins a new one. The first rule wins: a failure that
has joined by the second rule leaves again if another cause turns out to have failed at the same moment.

This module has no clock: times are arguments, in seconds since the epoch.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from functools import cache, cached_property
from heapq import nsmallest
from itertools import islice
from typing import NamedTuple

from trunkline.documents.config import Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.health.availability import NO_ENABLED_ADDRESS
from trunkline.impact.history.exposure import (
    Audience,
    Exposure,
    Statuses,
    caught_users,
    failing_addresses,
    fails_in,
    further_parts,
    is_worse,
    unserved_users,
)
from trunkline.impact.history.failures import Failure, FailureId, Interruption, recovery_time
from trunkline.impact.incidents import ANY, MAX_IN_SENTENCE
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState

ID_FORMAT = "%Y%m%d-%H%M%S"
"""The ID of an incident is the time of its detection in UTC."""

MAX_FAILURES = 20_000
"""The number of failures that are kept. Beyond it, the oldest incidents are forgotten."""

MAX_COMPARED = 10
"""The number of recent incidents, and of recent failures, that a new failure may join."""


class Return(NamedTuple):
    """Names have a working server again, which ends their outage in this incident."""

    at: float
    names: frozenset[str]
    incident: str


class _Step:
    """A new state. `known` has the statuses of addresses before it, and `began` the addresses that have got worse."""

    def __init__(
        self, state: EngineState, known: Statuses, unserved: Iterable[Exposure], at: float, began: Mapping[Key, Bounds]
    ) -> None:
        self.state = state
        self.at = at
        self.began = began
        self.known = known
        self.returned: defaultdict[tuple[Key, str], set[frozenset[str]]] = defaultdict(set)
        """For a server that has recovered and an incident: the names whose outage has ended."""
        self._unserved = unserved

    @cached_property
    def names_down(self) -> frozenset[str]:
        """The names that have no working server for some users."""
        return frozenset().union(*(exposure.names for exposure in self._unserved if exposure.audience.level == "down"))

    def changed_servers_of(self, names: Iterable[str]) -> set[Key]:
        """The addresses of these names whose status has changed."""
        config = self.state.config
        domains = (config.access_domains.get(f"{name}/{type_}") for name in names for type_ in ACCESS_DOMAIN_TYPES)
        pools = {reference.pool for domain in domains if domain for reference in domain.pools}
        servers = {reference.address for pool in pools for reference in config.pools[pool].addresses}
        statuses = self.state.current.addresses
        return {("address", name) for name in servers if self.known.get(name) != statuses[name]}


class IncidentTracker:
    """Only one thread at a time may change it, but any thread may call `incidents`."""

    def __init__(self) -> None:
        self.complete_since = 0.0
        """No incident that ended after this time has been forgotten."""
        self.unserved: Sequence[Exposure] = ()
        """The users who have no service now."""
        self.returns: dict[Key, Return] = {}
        """The outage that the recovery of a cause has ended, until that cause fails again."""
        self._incidents: dict[str, dict[FailureId, Failure]] = {}
        self._harmful: set[str] = set()
        """The incidents that have reached users. The others are kept only while they last, and are not logged."""
        self._last: dict[Key, Failure] = {}
        self._open: dict[FailureId, Failure] = {}
        self._changed: dict[FailureId, Failure] = {}
        self._names: dict[frozenset[str], frozenset[str]] = {}
        """Equal sets of names are stored once."""
        self._up_since: dict[str, dict[str, float]] = {}
        """For addresses that still fail in part: when they were last found up again for a line."""
        self._state: EngineState | None = None
        self._count = 0
        self._stop = Bounds(0.0, 0.0)
        """The time between the previous process and this one."""

    def incidents(self) -> list[Sequence[Failure]]:
        """For each incident that has reached users: its failures, oldest first."""
        incidents = map(self.failures_of, tuple(self._harmful))
        return [failures for failures in incidents if failures]

    def failures_of(self, incident: str) -> Sequence[Failure]:
        """The failures of an incident, oldest first."""
        return tuple(self._incidents.get(incident, {}).values())

    def last_failure(self, cause: Key) -> Failure | None:
        """The newest failure of a cause."""
        return self._last.get(cause)

    def pop_changed(self) -> list[Failure]:
        """The failures that have changed since the last call."""
        changed = list(self._changed.values())
        self._changed = {}
        return changed

    def take(self, state: EngineState, at: float, began_of: Callable[[str], Bounds]) -> None:
        """Records what has changed since the last state. `began_of` tells when the failure of an address began."""
        before = self._state
        self._state = state
        known = before.current.addresses if before else {}
        failing = failing_addresses(state)
        worse = {name: status for name, status in failing.items() if is_worse(known.get(name), status)}
        if before is None:  # a failure that an earlier process has recorded merely continues
            worse = {name: status for name, status in worse.items() if not self._has_open_failure(("address", name))}
        self.unserved = unserved_users(state, failing)
        step = _Step(state, known, self.unserved, at, {("address", name): began_of(name) for name in worse})
        for cause, began in step.began.items():
            self.returns.pop(cause, None)
            self._note_failure(cause, began, step)
        if before and worse:
            self._add_failovers(caught_users(before, worse), step)
        self._begin_interruptions(self._end_interruptions(step), step)
        self._note_returns(step)
        self._note_lines_up_again(failing, step)
        self._end_failures(state, failing, at)
        if self._count > MAX_FAILURES:
            self.forget(before=0.0)

    def restore(self, logged: Iterable[Failure], stopped: float, started: float) -> None:
        """Adds the failures of an earlier process, which ran at least until `stopped`. This one began at `started`."""
        unlogged = [failure for failures in self._incidents.values() for failure in failures.values()]
        self._remove(unlogged)
        self._stop = Bounds(stopped, started)
        for failure in sorted(logged, key=lambda failure: failure.detected):
            interruptions = tuple(replace(period, names=self._shared(period.names)) for period in failure.interruptions)
            self._harmful.add(failure.incident)
            self._last[failure.cause] = self._store(replace(failure, interruptions=interruptions))
        self._changed = {}
        for failure in list(self._open.values()):
            ended = tuple(period if period.ended else period.end(stopped, started) for period in failure.interruptions)
            self._last[failure.cause] = self._store(replace(failure, interruptions=ended))
        self._add_unlogged(unlogged, started)
        if self._state:
            self._end_failures(self._state, failing_addresses(self._state), started)

    def forget(self, before: float) -> None:
        """Forgets the incidents that ended before that time, and the oldest ones if there are too many failures."""
        for failures in self.incidents():
            ends = [failure.ended.high for failure in failures if failure.ended]
            if len(ends) == len(failures) and max(ends) < before:
                self._remove(failures)
        if self._count > MAX_FAILURES:
            ended = (failure for failures in self.incidents() for failure in failures if failure.ended)
            oldest = nsmallest(self._count - MAX_FAILURES * 9 // 10, ended, key=lambda failure: failure.detected)
            self._remove(oldest)
            self.complete_since = max([self.complete_since, *(failure.detected for failure in oldest)])
        in_use = (
            period.names for failures in self.incidents() for failure in failures for period in failure.interruptions
        )
        self._names = {names: names for names in in_use}

    def mark_open_as_changed(self) -> None:
        """Makes `pop_changed` return the failures that still last."""
        self._changed |= {id: failure for id, failure in self._open.items() if failure.incident in self._harmful}

    def _add_unlogged(self, unlogged: Sequence[Failure], started: float) -> None:
        """Adds what this process recorded before the log was read. A failure that was logged as lasting continues."""
        renamed: dict[str, str] = {}
        logged_open = {failure.cause: failure for failure in self._open.values()}
        for failure in unlogged:
            if earlier := logged_open.pop(failure.cause, None):
                renamed.setdefault(failure.incident, earlier.incident)
                later = tuple(_not_before(period, started) for period in failure.interruptions)
                self._store(replace(earlier, interruptions=earlier.interruptions + later, ended=failure.ended))
            else:
                incident = renamed.get(failure.incident, failure.incident)
                self._last[failure.cause] = self._store(replace(failure, incident=incident))

    def _add_failovers(self, caught: Iterable[Exposure], step: _Step) -> None:
        """Records the users who have got another answer. Those who still have no service are recorded as that."""
        unserved = _names_by(self.unserved, lambda audience: audience.line)
        for audience, names, (cause,), ttl in caught:
            if moved := names.difference(unserved.get(ANY, ()), unserved.get(audience.line, ())):
                _, address = cause
                began = _after(step.began[cause], self._up_since.get(address, {}).get(audience.line, 0.0))
                interruption = Interruption(audience, self._shared(moved), ttl, began)
                self._add(self._last[cause], interruption.end(step.at, step.at))

    def _note_lines_up_again(self, failing: Statuses, step: _Step) -> None:
        """While a CDN recovers, an old report on another of its IP addresses can take a line down once more. The users
        on that line were elsewhere until it came up, however long ago the report's failure began."""
        self._up_since = {name: lines for name, lines in self._up_since.items() if name in failing}
        for name, status in failing.items():
            before = step.known.get(name)
            if before and before is not status:
                for line, ip in further_parts(status, before):
                    if not ip:
                        self._up_since.setdefault(name, {})[line] = step.at

    def _end_interruptions(self, step: _Step) -> Mapping[Audience, set[str]]:
        """Ends the interruptions of names that serve their users again. Returns the names of those that continue."""
        unserved = _names_by(self.unserved, lambda audience: audience)
        continuing: defaultdict[Audience, set[str]] = defaultdict(set)
        for failure in list(self._open.values()):
            interruptions: list[Interruption] = []
            for period in failure.interruptions:
                lasting = frozenset() if period.ended else period.names.intersection(unserved.get(period.audience, ()))
                continuing[period.audience] |= lasting
                if period.ended or lasting == period.names:
                    interruptions.append(period)
                    continue
                interruptions.append(self._ended(period, period.names - lasting, failure.incident, step))
                if lasting:
                    interruptions.append(replace(period, names=self._shared(lasting)))
            if tuple(interruptions) != failure.interruptions:
                self._store(replace(failure, interruptions=tuple(interruptions)))
        return continuing

    def _ended(self, interruption: Interruption, served: frozenset[str], incident: str, step: _Step) -> Interruption:
        """The interruption as it has ended for the `served` names. Their servers may have been up for a while."""
        recovered = step.changed_servers_of(served)
        delay = max((recovery_time(cause, step.state.config) for cause in recovered), default=0.0)
        if interruption.audience.level == "down" and (back := served - step.names_down):
            shared = self._shared(back)
            for cause in recovered:
                step.returned[cause, incident].add(shared)
        return interruption.end(step.at - delay, step.at, self._shared(served))

    def _note_returns(self, step: _Step) -> None:
        """A server may bring back several names, one location after another."""
        config = step.state.config
        union = cache(lambda groups: frozenset().union(*groups))
        for (cause, incident), groups in step.returned.items():
            earlier = self.returns.get(cause)
            if earlier and earlier.incident == incident and step.at - earlier.at <= recovery_time(cause, config):
                groups.add(earlier.names)
            self.returns[cause] = Return(step.at, union(frozenset(groups)), incident)

    def _begin_interruptions(self, recorded: Mapping[Audience, set[str]], step: _Step) -> None:
        """Records the users who have just lost their service."""
        suffering = cache(lambda: self._suffering(step))
        unexplained = step.at if step.known else self._stop.high or step.at  # after a restart, it has continued
        for audience, names, causes, ttl in self.unserved:
            new_names = names.difference(recorded.get(audience, ()))
            if new_names and causes:
                failure = self._failure_behind(new_names, causes, suffering(), step)
                began = step.began.get(failure.cause, Bounds(unexplained, unexplained))
                others = nsmallest(MAX_IN_SENTENCE, (name for _, name in causes - {failure.cause}))
                failure = replace(failure, beside=tuple(others) or failure.beside)
                self._add(failure, Interruption(audience, self._shared(new_names), ttl, began))
                suffering().update(dict.fromkeys(new_names, failure.id))

    def _suffering(self, step: _Step) -> dict[str, FailureId]:
        """For each name: the newest failure from which some of its users have suffered until now."""
        return {
            name: failure.id
            for failure in self._open.values()
            for period in failure.interruptions
            if period.cleared in (None, step.at, self._stop.high)
            for name in period.names
        }

    def _failure_behind(
        self, names: frozenset[str], causes: frozenset[Key], suffering: Mapping[str, FailureId], step: _Step
    ) -> Failure:
        """The failure that has just left these names without service for some users.

        That is a server that has just failed, or else the failure from which other users of the names already suffer.
        Otherwise an operator has changed something.
        """
        changed = step.changed_servers_of(names)
        if just_failed := step.began.keys() & (causes | changed):
            return self._last[max(just_failed)]
        if present := [self._open[suffering[name]] for name in names if name in suffering]:
            return max(present, key=lambda failure: (failure.detected, failure.cause))
        return self._note_failure(max(causes & changed or causes), Bounds(step.at, step.at), step)

    def _end_failures(self, state: EngineState, failing: Statuses, at: float) -> None:
        """Ends the failures that are repaired, or that a newer failure of the same cause has replaced."""
        for failure in list(self._open.values()):
            if self._still_fails(failure, failing) or not all(period.ended for period in failure.interruptions):
                continue
            if failure.incident not in self._harmful:
                self._remove([failure])
                continue
            earliest = at - recovery_time(failure.cause, state.config)
            if earliest <= self._stop.high:
                earliest = min(earliest, self._stop.low)
            ended = _after(Bounds(earliest, at), failure.began.high)
            self._store(replace(failure, ended=ended))
        for failure in reversed(self._open.values()):
            self._last.setdefault(failure.cause, failure)

    def _still_fails(self, failure: Failure, failing: Statuses) -> bool:
        kind, name = failure.cause
        if kind != "address" or name not in failing:
            return False
        if failure.parts:
            return any(fails_in(failing[name], part) for part in failure.parts)
        last = self._last.get(failure.cause, failure)
        return last is failure or bool(last.parts)

    def _has_open_failure(self, cause: Key) -> bool:
        return cause in self._last and not self._last[cause].ended

    def _note_failure(self, cause: Key, began: Bounds, step: _Step) -> Failure:
        """The failure of a cause that began at that time. It is new unless other locations have found it already."""
        kind, name = cause
        reason = step.state.current.addresses[name].reason if kind == "address" else NO_ENABLED_ADDRESS
        last = self._last.get(cause)
        statuses = step.state.current.addresses
        parts = further_parts(step.known.get(name), statuses[name]) if cause in step.began else frozenset()
        if last and not last.ended and began.low <= last.detected:
            return self._store(replace(last, reason=reason, parts=last.parts and last.parts | parts))
        if last and last.ended and last.ended.low <= step.at:  # otherwise the clock was set back
            began = _after(began, last.ended.low)
        continued = last.incident if last and self._recurs(last, step) else None
        incident = self._incident_at(began) or self._split_off(began, continued) or continued or _id_at(step.at)
        self._last[cause] = Failure(incident, cause, reason, began, step.at, parts=parts)
        return self._store(self._last[cause])

    def _recurs(self, last: Failure, step: _Step) -> bool:
        """Whether a failure began or ended so recently that a new one of its cause is part of the same incident."""
        last_change = last.ended.high if last.ended else last.detected
        is_recent = abs(step.at - last_change) < step.state.config.settings.alerts.flapping_seconds
        return is_recent and last.incident in self._harmful

    def _incident_at(self, began: Bounds) -> str | None:
        """A lasting incident that may have begun at the same moment."""
        for incident in islice(reversed(self._incidents), MAX_COMPARED):
            first = self._first_failure(incident)
            if not first.ended and _may_coincide(began, first.began):
                return incident
        return None

    def _split_off(self, began: Bounds, continued: str | None) -> str | None:
        """Moves the recurring failures that may have begun at the same moment into a new incident, and returns it.

        None if there are none outside the incident `continued`: servers that flap together stay in their incident.
        """

        def is_simultaneous_relapse(failure: Failure) -> bool:
            is_relapse = not _may_coincide(failure.began, self._first_failure(failure.incident).began)
            return is_relapse and _may_coincide(failure.began, began)

        recent = islice(reversed(self._open.values()), MAX_COMPARED)
        if not any(failure.incident != continued and is_simultaneous_relapse(failure) for failure in recent):
            return None
        relapses = list(filter(is_simultaneous_relapse, self._open.values()))
        incident = _id_at(relapses[0].detected)
        self._remove(relapses)
        self._harmful.add(incident)  # the log has these failures under their former incident, and must be corrected
        for failure in relapses:
            self._store(replace(failure, incident=incident))
        return incident

    def _first_failure(self, incident: str) -> Failure:
        return next(iter(self._incidents[incident].values()))

    def _add(self, failure: Failure, interruption: Interruption) -> None:
        interruption = _not_before(interruption, failure.began.low)
        self._store(replace(failure, interruptions=(*failure.interruptions, interruption)))

    def _store(self, failure: Failure) -> Failure:
        failures = self._incidents.setdefault(failure.incident, {})
        self._count += failure.id not in failures
        failures[failure.id] = failure
        if failure.incident in self._harmful:
            self._changed[failure.id] = failure
        elif failure.interruptions:
            self._harmful.add(failure.incident)
            self._changed |= failures
        if self._last.get(failure.cause, failure).id == failure.id:
            self._last[failure.cause] = failure
        if failure.ended:
            self._open.pop(failure.id, None)
        else:
            self._open[failure.id] = failure
        return failure

    def _remove(self, failures: Iterable[Failure]) -> None:
        for failure in failures:
            self._count -= 1
            self._open.pop(failure.id, None)
            del self._incidents[failure.incident][failure.id]
            if not self._incidents[failure.incident]:
                del self._incidents[failure.incident]
                self._harmful.discard(failure.incident)
            if self._last.get(failure.cause) is failure:
                del self._last[failure.cause]
                self.returns.pop(failure.cause, None)

    def _shared(self, names: frozenset[str]) -> frozenset[str]:
        return self._names.setdefault(names, names)


def _names_by(exposures: Iterable[Exposure], key: Callable[[Audience], object]) -> Mapping[object, set[str]]:
    names: defaultdict[object, set[str]] = defaultdict(set)
    for exposure in exposures:
        names[key(exposure.audience)] |= exposure.names
    return names


def _id_at(detected: float) -> str:
    return datetime.fromtimestamp(detected, UTC).strftime(ID_FORMAT)


def _may_coincide(first: Bounds, second: Bounds) -> bool:
    return first.low <= second.high and second.low <= first.high


def _after(bounds: Bounds, time: float) -> Bounds:
    return Bounds(max(bounds.low, time), max(bounds.high, time))


def _not_before(interruption: Interruption, time: float) -> Interruption:
    return replace(interruption, began=_after(interruption.began, time))
