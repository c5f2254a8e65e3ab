"""Remembers the endpoints that have failed and have passed no check since, whatever edits do to their addresses.

Incidents and alerts use this, so that only a check ends the failure of a machine. Answers do not: there, an address
without a result counts as up. Times are in seconds since the epoch.
"""

from collections import Counter
from collections.abc import Callable, Collection, Mapping
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.health.counting import DELIVERY_TIME, Deadlines
from trunkline.health.status import Health, Status
from trunkline.reasons.durations import DAY

MEMORY = DAY
"""Seconds for which an endpoint is remembered after its last failing address has left it."""


class Suspicion(NamedTuple):
    """The time of an edit, and the time until which an "up" may still be the result of another endpoint."""

    since: float
    until: float


class DeadEndpoints:
    """A *suspect* is an address that an edit has just put on a dead endpoint, or has given other checks there. If it
    fails, that is no new failure. `is_watched` says whether the failure of an existing address counts."""

    def __init__(self, is_watched: Callable[[str, Config], bool]) -> None:
        self.suspects: dict[str, Suspicion] = {}
        self.moved: set[str] = set()
        """The addresses of the last update that no longer have the endpoint at which they failed."""
        self._is_watched = is_watched
        self._config = Config()
        self._statuses: Mapping[str, Status] = {}
        self._failed_at: dict[str, str] = {}
        """For each failing address: the endpoint that it had when it failed."""
        self._failing_count: Counter[str] = Counter()
        """The number of failing addresses by their present endpoint."""
        self._left_at: dict[str, float] = {}
        """By endpoint: when an edit has ended the failure of one of its addresses."""
        self._last_suspicions: dict[str, Suspicion] = {}
        """By endpoint."""

    def __contains__(self, endpoint: str) -> bool:
        return endpoint in self._failing_count or endpoint in self._left_at

    def take(self, config: Config, statuses: Mapping[str, Status], changed: Collection[str], at: float) -> list[str]:
        """Follows an update in which these addresses may have `changed`. Returns the new suspects."""
        self._end_suspicions(at)
        new_suspects = []
        if config is not self._config and (self._failing_count or self._left_at):
            self._left_at = {endpoint: left for endpoint, left in self._left_at.items() if at - left < MEMORY}
            new_suspects = [name for name in changed if self._is_new_suspect(name, config)]
        self.moved = set()
        for name in changed:
            status = statuses.get(name)
            if name in self._failed_at or name in self.suspects or (status and _fails(status)):
                self._follow(name, self._watched(name, config), status, at)
        for name in new_suspects:
            self.suspects[name] = Suspicion(at, at + _time_to_fail(config.addresses[name], config))
            self._last_suspicions[config.addresses[name].endpoint] = self.suspects[name]
        self._config = config
        self._statuses = statuses
        return new_suspects

    def is_in_doubt(self, name: str, now: float) -> bool:
        """Whether the checks of a suspect may yet find it down."""
        suspicion = self.suspects.get(name)
        if suspicion is None:
            return False
        return suspicion.since <= now <= suspicion.until or self._statuses[name].awaits_result

    def has_just_returned(self, endpoint: str, now: float) -> bool:
        """Whether an endpoint has got a suspect whose failure may be still to come."""
        suspicion = self._last_suspicions.get(endpoint)
        return suspicion is not None and suspicion.since <= now <= suspicion.until

    def _end_suspicions(self, now: float) -> None:
        self._last_suspicions = {
            endpoint: last for endpoint, last in self._last_suspicions.items() if now <= last.until
        }
        for name in [name for name in self.suspects if not self.is_in_doubt(name, now)]:
            del self.suspects[name]
            if _passes(self._statuses[name]):
                self._left_at.pop(self._config.addresses[name].endpoint, None)

    def _is_new_suspect(self, name: str, config: Config) -> bool:
        address = self._watched(name, config)
        if address is None or address.endpoint not in self or not address.monitors:
            return False
        former = self._watched(name, self._config)
        if former is None or former.endpoint != address.endpoint or not former.monitors:
            return True
        is_other_application = _passes(self._statuses[name]) and name not in self.suspects
        return former.monitors != address.monitors and not is_other_application

    def _follow(self, name: str, address: Address | None, status: Status | None, at: float) -> None:
        former = self._config.addresses.get(name)
        has_stayed = bool(address and former and address.endpoint == former.endpoint)
        if not has_stayed:
            self.suspects.pop(name, None)
        failed_at = self._failed_at.pop(name, None)
        if failed_at and former:
            self._uncount(former.endpoint)
            if has_stayed and status and _passes(status):
                self._left_at.pop(former.endpoint, None)
                self.suspects.pop(name, None)
            elif not (has_stayed and status and _fails(status)):
                self._left_at[former.endpoint] = at
        if address and failed_at and failed_at != address.endpoint:
            self.moved.add(name)
        if address and status and (_fails(status) or (failed_at and status.awaits_result)):
            self._failed_at[name] = failed_at or address.endpoint
            self._failing_count[address.endpoint] += 1

    def _uncount(self, endpoint: str) -> None:
        self._failing_count[endpoint] -= 1
        if self._failing_count[endpoint] <= 0:
            del self._failing_count[endpoint]

    def _watched(self, name: str, config: Config) -> Address | None:
        address = config.addresses.get(name)
        return address if address and self._is_watched(name, config) else None


def _fails(status: Status) -> bool:
    return status.health in (Health.EXCEPTIONAL, Health.OK_ALERT)


def _passes(status: Status) -> bool:
    return status.health is Health.OK and not status.awaits_result


def _time_to_fail(address: Address, config: Config) -> float:
    """The seconds until all locations have learnt of an edit, and have reported the address down."""
    deadlines = (Deadlines.of(config.monitors[reference.monitor]) for reference in address.monitors)
    return max(of_monitor.lag + of_monitor.report_gap for of_monitor in deadlines) + DELIVERY_TIME
