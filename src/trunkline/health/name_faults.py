"""Compares what servers respond for shared names, and decides which faults to report. No answer depends on them.

    suspected ──► still there after CONFIRM_SECONDS ──► reported, together with the others that are being confirmed

All times are monotonic.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from math import inf
from typing import NamedTuple

from trunkline.health.certificate_flaws import PROBLEM_TYPES, is_about_chain
from trunkline.health.shared_names import NameCheck
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import SHARED_NAME_FAILS, ProblemType

CONFIRM_SECONDS = 120.0
"""How long a fault has to last. That is longer than the restart of an application."""

GATHER_SECONDS = 120.0
"""The longest time that a confirmed fault waits for suspected ones, so that one alert has them all."""


class Grade(IntEnum):
    """How well a server responds, the best first."""

    WORKS = 0
    CLIENT_ERROR = 1
    FAILS = 2


class NameResult(NamedTuple):
    """The response to a NameCheck. `failure` is its HTTP status or its error, and `flaws` are of its certificate."""

    grade: Grade
    failure: int | Reason
    flaws: tuple[Reason, ...] = ()
    is_trusted: bool = False
    at: float = -inf


@dataclass
class NameFault:
    """A fault that was absent or unknown at `absent_at`, and first seen at `since`."""

    cause: int | Reason
    absent_at: float
    since: float
    confirmed_at: float | None = None
    alerted_at: float | None = None
    """When the alert that covers it began; None until it is reported."""


FaultKey = tuple[NameCheck, ProblemType]


class NameFaults:
    """The last result of each check, and the faults that follow from them."""

    def __init__(self) -> None:
        self.results: dict[NameCheck, NameResult] = {}
        self.faults: dict[FaultKey, NameFault] = {}
        self.server_of: dict[NameCheck, str] = {}
        self.checks_of_site: dict[tuple[str, str], list[NameCheck]] = {}
        self._known_at: dict[NameCheck, float] = {}

    def expect(self, checks: Mapping[str, Sequence[NameCheck]], now: float) -> None:
        """Sets the checks of each server, and forgets all others."""
        self.server_of = {check: server for server, of_server in checks.items() for check in of_server}
        self._known_at = {check: self._known_at.get(check, now) for check in self.server_of}
        self.results = {check: result for check, result in self.results.items() if check in self.server_of}
        self.faults = {key: fault for key, fault in self.faults.items() if key[0] in self.server_of}
        self.checks_of_site = {}
        for check in self.server_of:
            self.checks_of_site.setdefault(check.site, []).append(check)

    def restore(self, results: Mapping[NameCheck, NameResult], now: float) -> None:
        """Continues with the results of an earlier process, which has reported their faults."""
        for check in results.keys() & self.server_of.keys():
            self.record(check, results[check], now)
        for fault in self.faults.values():
            fault.alerted_at = now

    def record(self, check: NameCheck, result: NameResult, now: float) -> bool:
        """Adds a result. Returns whether a new fault of its site is suspected."""
        absent_at = self._known_at[check]
        self._known_at[check] = now
        self.results[check] = result
        results = {peer: self.results[peer] for peer in self.checks_of_site[check.site] if peer in self.results}
        is_suspected = False
        for peer, peer_result in results.items():
            earlier = self._pop_faults(peer)
            for problem_type, cause, seen_at in _faults_in(peer_result, results.values()):
                is_suspected |= problem_type not in earlier
                fault = earlier.get(problem_type) or NameFault(cause, absent_at, now)
                fault.cause = cause
                if fault.confirmed_at is None and seen_at >= fault.since + CONFIRM_SECONDS:
                    fault.confirmed_at = now
                self.faults[peer, problem_type] = fault
        return is_suspected

    def forget(self, check: NameCheck) -> None:
        """Drops the result of a check, and its faults."""
        self.results.pop(check, None)
        self._pop_faults(check)

    def _pop_faults(self, check: NameCheck) -> dict[ProblemType, NameFault]:
        keys = ((check, problem_type) for problem_type in (SHARED_NAME_FAILS, *PROBLEM_TYPES.values()))
        return {key[1]: self.faults.pop(key) for key in keys if key in self.faults}

    def report(self, problem_type: ProblemType, now: float, delay: float) -> None:
        """Reports the confirmed faults of a type, if the first of them has waited for `delay` seconds.

        A round finds the names with one fault one after the other. So a fault belongs to an earlier alert about the
        same server and cause, unless the name has worked since that alert.
        """
        faults = [(self.server_of[check], fault) for (check, of), fault in self.faults.items() if of is problem_type]
        confirmations = [fault.confirmed_at for _, fault in faults if fault.alerted_at is None]
        waited = now - min((at for at in confirmations if at is not None), default=inf)
        if waited < delay + (GATHER_SECONDS if None in confirmations else 0):
            return
        alerts: dict[tuple[str, int | Reason], float] = {}
        for server, fault in faults:
            if fault.alerted_at is not None:
                alerts[server, fault.cause] = max(fault.alerted_at, alerts.get((server, fault.cause), -inf))
        for server, fault in faults:
            if fault.alerted_at is None and fault.confirmed_at is not None:
                last_alert = alerts.get((server, fault.cause), -inf)
                fault.alerted_at = last_alert if fault.absent_at <= last_alert else now


def _faults_in(result: NameResult, peers: Collection[NameResult]) -> Iterator[tuple[ProblemType, int | Reason, float]]:
    """Each fault with its cause, and the time of the older of the responses that show it.

    A failure counts only beside a better response, and an untrusted chain only beside a trusted one: an API may have no
    home page, and users may trust a private authority.
    """
    if result.grade and (better := [peer.at for peer in peers if peer.grade < result.grade]):
        yield SHARED_NAME_FAILS, result.failure, min(result.at, max(better))
    for flaw in result.flaws:
        if not is_about_chain(flaw) or any(peer.is_trusted for peer in peers):
            yield PROBLEM_TYPES[flaw.code], flaw, result.at
