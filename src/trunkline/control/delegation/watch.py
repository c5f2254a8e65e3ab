"""Repeats the check of the delegation for the zones with `watch_delegation`, and reports what it finds as problems.

Until a delegation has worked, its faults are no problems, and name servers are queried only if the parent lists them.

A zone whose signing has ended is watched in any case, as long as its keys are kept, for a DS record at its parent.
Such a record is an outage that no health check sees.

Every node checks by itself, so each has a recent result. Only one node sends the alerts.
"""

import asyncio
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from trunkline.control.delegation.aliases import AliasTraces
from trunkline.control.delegation.check import addresses_in_zone, observe_delegation, observe_elsewhere
from trunkline.control.delegation.parent_zone import parents_have_ds
from trunkline.control.dns_client import DnsClient
from trunkline.documents.values.dns_name import parse_name, with_parents
from trunkline.documents.zones.dnssec_records import hosted_ds
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import Zone
from trunkline.health.delegation import BROKEN, DelegationState, Fault, Observation, after_check, after_check_in_use
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.node.storage.delegations_file import DELEGATIONS, read_delegations, write_delegations
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.results.status import WatchedDelegation
from trunkline.runtime.logs import log

MAX_ZONES_AT_ONCE = 20
"""The maximum number of zones that one step checks."""

CHECK_TIMEOUT = 120
"""Seconds that the check of one zone may take, with all its queries."""

SAVE_DELAY = 1.0
"""Seconds between reporting a result and saving it. The alert goes first, so that a crash cannot lose it."""

MAX_OBSERVATION_AGE = 86_400
"""Seconds for which `trunkline doctor --quick` and Home use the result of a check."""

EXAMPLE_DOMAINS = frozenset({"example", "example.com", "example.net", "example.org"})
"""Reserved for documentation by RFC 2606."""


class _Observed(NamedTuple):
    """The last check of a zone. `at` is monotonic, and `zone` is the zone as it was then."""

    at: float
    zone: Zone
    observation: Observation


class DelegationWatch(Loop):
    """Checks each watched zone when it is due. A change of its NS records or check settings makes it due at once."""

    name = "delegations"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(
        self, documents: StoreSession, state_folder: Path, dns_client: DnsClient, on_result: Callable[[], None]
    ) -> None:
        super().__init__()
        self._documents = documents
        self._file = state_folder / DELEGATIONS
        self._dns_client = dns_client
        self._on_result = on_result
        self._states: dict[str, DelegationState] = {}
        self._saved: Mapping[str, DelegationState] | None = None
        """What the file contains; None until it has been read."""
        self._all_zones: Mapping[str, Zone] = {}
        self._all_keys: Mapping[str, ZoneKeys] = {}
        self._watched: Mapping[str, Zone] = {}
        self._changed: set[str] = set()
        """The zones that have changed since their last check, in a way that can affect the result of the check."""
        self._observed: dict[str, _Observed] = {}
        """The last check of each zone, watched or not."""
        self.aliases = AliasTraces(dns_client)
        """Aliases are traced only for `trunkline doctor`, and never watched."""

    def observations(self) -> Mapping[str, Observation]:
        """The results of the last checks by zone, except old ones and those of zones that have changed since."""
        zones = self._documents.config.zones
        oldest = time.monotonic() - MAX_OBSERVATION_AGE
        self._observed = {
            name: observed
            for name, observed in self._observed.items()
            if name in zones and observed.at > oldest and _checks_alike(observed.zone, zones[name])
        }
        return {name: observed.observation for name, observed in self._observed.items()}

    async def observe_all(self, seconds: float) -> None:
        """Checks all zones for `observations`, those with the oldest result first. No problem or alert follows.

        No check begins after `seconds`, and none takes longer than that.
        """
        zones = [zone for zone in self._documents.config.zones.values() if not zone.awaits_transfer]
        zones.sort(key=lambda zone: self._observed[zone.name].at if zone.name in self._observed else 0.0)
        waiting = iter(zones)
        deadline = time.monotonic() + seconds

        async def observe_in_turn() -> None:
            for zone in waiting:
                if time.monotonic() < deadline:
                    await self._observe(zone, seconds)

        await asyncio.gather(*(observe_in_turn() for _ in range(MAX_ZONES_AT_ONCE)))

    def status(self, zone: str) -> WatchedDelegation | None:
        """The last result for a zone; None if it is not watched, or has not been checked yet."""
        stored = self._documents.config.zones.get(zone)
        state = self._states.get(zone) if stored and _is_watched(stored) else None
        return WatchedDelegation(state.checked, state.in_order, str(state.reason), state.reason) if state else None

    async def step(self, now: Now) -> Outcome:
        """Checks the zones that are due."""
        if not self._documents.config.documents:  # the documents have not been read yet
            return Outcome()
        if self._saved is None:
            return await self._resume()
        await self._save()
        self._follow_zones()
        ended = {name: self._states.pop(name) for name in self._states.keys() - self._watched.keys()}
        due_times = {name: self._due_time(name, now.wall) for name in self._watched}
        due_zones = sorted((name for name, due in due_times.items() if due <= now.wall), key=due_times.__getitem__)
        await asyncio.gather(*(self._check(name, now.wall) for name in due_zones[:MAX_ZONES_AT_ONCE]))
        findings = [*_findings(self._states), *map(_no_longer_watched, _findings(ended))]
        if due_zones or ended:
            self._on_result()  # open pages read the new result
            return Outcome(findings=findings, due_in=SAVE_DELAY)
        due_in = min(due_times.values()) - now.wall if due_times else None
        return Outcome(findings=findings, due_in=due_in)

    async def _resume(self) -> Outcome:
        """Reports the problems that the previous process knew."""
        self._saved = await asyncio.to_thread(read_delegations, self._file)
        self._states = dict(self._saved)
        return Outcome(findings=list(_findings(self._states, are_resumed=True)), due_in=0.0)

    async def _save(self) -> None:
        if self._states == self._saved or self._documents.is_used_elsewhere:
            return
        self._saved = dict(self._states)
        try:
            await asyncio.to_thread(write_delegations, self._file, self._saved)
        except OSError as error:  # the next check tries again
            log.warning(f"{DELEGATIONS} cannot be saved, so a restart may repeat alerts about delegations: {error}")

    def _follow_zones(self) -> None:
        """Finds the watched zones in the newest documents, and notes those that have changed."""
        config = self._documents.config
        if config.zones is self._all_zones and config.zone_keys is self._all_keys:
            return
        zones = {name: zone for name, zone in config.zones.items() if not zone.awaits_transfer}
        formerly_signed = {name for name in config.zone_keys if name in zones and not zones[name].dnssec}
        watched = {name: zone for name, zone in zones.items() if _is_watched(zone) or name in formerly_signed}
        for name in watched.keys() & self._watched.keys():
            zone = watched[name]
            former = self._watched[name]
            needs_no_query = name in formerly_signed and hosted_ds(name, config) is not None
            if needs_no_query or zone.watch_delegation != former.watch_delegation or not _checks_alike(zone, former):
                self._changed.add(name)
        for name in (self._watched.keys() - watched.keys()) & zones.keys():
            if zones[name].dnssec and not _is_watched(self._watched[name]):  # it is signed again, which repairs it
                self._states.pop(name, None)
        self._all_zones = config.zones
        self._all_keys = config.zone_keys
        self._watched = watched

    def _due_time(self, name: str, now: float) -> float:
        state = self._states.get(name)
        if state is None or name in self._changed or state.checked > now:  # the clock may have been set back
            return 0.0
        return state.next_check(name)

    async def _check(self, name: str, now: float) -> None:
        self._changed.discard(name)
        zone = self._watched[name]
        before = self._states.get(name)
        has_worked = before is not None and before.has_worked
        is_watched = _is_watched(zone)
        observation = await self._observe_elsewhere(zone) if is_watched and not has_worked else None
        if is_watched and observation is None:
            observation = await self._observe(zone, CHECK_TIMEOUT)
            if has_worked or observation.works:
                self._states[name] = after_check_in_use(before, observation, now)
                return
        if observation is None or (name in self._all_keys and not zone.dnssec):
            state = after_check(before, await self._observe_ds(zone), now, confirmations=1)
        else:
            state = after_check(None, replace(observation, faults=()), now)
        # Nobody has said that the parent can be reached, or that it should delegate the zone yet.
        self._states[name] = replace(state, in_order=False, incomplete_checks=0)

    async def _observe_elsewhere(self, zone: Zone) -> Observation | None:
        try:
            async with asyncio.timeout(CHECK_TIMEOUT):
                return await observe_elsewhere(zone, self._dns_client.for_zone(zone))
        except TimeoutError:
            return _timed_out(CHECK_TIMEOUT)

    async def _observe_ds(self, zone: Zone) -> Observation:
        """One result is enough: a lost packet does not make a DS record appear."""
        has_ds = (await parents_have_ds([zone], self._documents.config, self._dns_client)).get(zone.name)
        if has_ds is None:
            return Observation(Reason("parent_silent"), obstacle=Reason("parent_silent"), has_nameservers=False)
        if not has_ds:
            return Observation(Reason("parent_without_ds"))
        reason = Reason("parent_with_ds").with_remedy(Reason("sign_again", name=zone.name))
        return Observation(reason, [Fault(BROKEN, reason)])

    async def _observe(self, zone: Zone, seconds: float) -> Observation:
        lookup = self._dns_client.for_zone(zone)
        try:
            async with asyncio.timeout(seconds):
                observation = await observe_delegation(self._documents.config, zone, lookup)
        except TimeoutError:
            observation = _timed_out(seconds)
        self._observed[zone.name] = _Observed(time.monotonic(), zone, observation)
        return observation


def _is_watched(zone: Zone) -> bool:
    """Nobody can delegate a name for examples, so no query is sent for it, unless it has a parent of its own."""
    is_example = not EXAMPLE_DOMAINS.isdisjoint(with_parents(zone.name))
    return zone.watch_delegation and (zone.parent_server is not None or not is_example)


def _timed_out(seconds: float) -> Observation:
    reason = Reason("no_answer", seconds=seconds)
    return Observation(reason, obstacle=reason, has_nameservers=False)


def _checks_alike(zone: Zone, other: Zone) -> bool:
    return zone is other or _checked_fields(zone) == _checked_fields(other)


def _checked_fields(zone: Zone) -> Sequence[object]:
    """The parts of a zone whose change makes a new check due at once."""
    addresses = {server: addresses_in_zone(zone, parse_name(server)) for server in listed_nameservers(zone)}
    return zone.parent_server, zone.dnssec, addresses


def _findings(states: Mapping[str, DelegationState], *, are_resumed: bool = False) -> Iterator[Finding]:
    for zone, state in states.items():
        for problem_type, problem in state.problems(zone).items():
            resumed_since = problem.since if are_resumed else None
            yield Finding(problem_type, problem.reason, problem.keys, resumed_since, zone, {Zone.kind: [zone]})


def _no_longer_watched(finding: Finding) -> Finding:
    """The last report of a problem whose zone is no longer watched.

    The report says that the watch has ended, so that the closing alert does not claim that the problem was repaired.
    """
    parameters = dict(finding.reason.parameters)
    return replace(finding, reason=Reason(finding.reason.code, **parameters, ended=Reason("watch_ended")))
