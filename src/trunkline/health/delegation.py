"""Turns repeated checks of a zone's delegation into problems that begin and end.

A fault counts only after several checks in a row have found it. It ends after the same number of checks in a row have
not found it. So a lost packet, or a change that has not reached all servers of the parent, causes no alarm.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple
from zlib import crc32

from trunkline.reasons.reason import Reason, several
from trunkline.results.problem_types import DELEGATION_BROKEN, DELEGATION_FAULTY, DELEGATION_UNCHECKED, ProblemType

INTERVAL = 600
"""Seconds between two checks."""

CONFIRMATION_INTERVAL = 60
"""Seconds between two checks while a fault has just appeared or disappeared."""

CONFIRMATIONS = 3
"""The number of checks in a row after which a fault begins or ends."""

MAX_INCOMPLETE_CHECKS = 6
"""A problem is reported after more than this many incomplete checks in a row, an hour after the first of them."""

BROKEN = DELEGATION_BROKEN.code
"""The code for faults that keep resolvers from resolving the zone."""

FAULTY = DELEGATION_FAULTY.code
"""The code for the other faults."""

DS_FAULTS = ("parent_with_ds", "parent_with_other_ds")
"""The reason codes which say that the parent's DS records do not match the zone's keys."""


@dataclass(frozen=True, slots=True)
class Fault:
    """Something that is wrong with a delegation. `code` is BROKEN or FAULTY."""

    code: str
    reason: Reason

    @property
    def key(self) -> str:
        """Identifies the fault from one check to the next. It ignores how a name server fails, which may vary."""
        parameters = dict(self.reason.parameters)
        names = parameters.get("names") or [parameters.get("name", "")]
        return " ".join([self.code, self.reason.code, *names])


@dataclass(frozen=True, slots=True)
class Observation:
    """What one check has found."""

    reason: Reason
    """The whole result, as `zone check` prints it."""
    faults: Sequence[Fault] = ()
    obstacle: Reason | None = None
    """Why the check is incomplete; None if it is complete."""
    has_nameservers: bool = True
    """Whether the parent has answered the query for NS records. If so, only the DS records can be unknown."""
    addresses: Mapping[str, tuple[str, ...]] = frozendict()
    """The addresses of each name server."""
    parts: tuple[str, ...] = ()
    """The names below the zone that are delegated to its servers, if the zone itself is not."""

    @property
    def in_order(self) -> bool:
        """Whether the check is complete and has found no fault."""
        return not self.faults and self.obstacle is None

    @property
    def works(self) -> bool:
        """Whether the check is complete, and resolvers can resolve the zone."""
        return self.obstacle is None and all(fault.code != BROKEN for fault in self.faults)


class DelegationProblem(NamedTuple):
    """All confirmed faults with the same code. `keys` has their keys, and `since` is when the oldest was confirmed."""

    reason: Reason
    keys: Sequence[str]
    since: float


@dataclass(frozen=True, slots=True)
class DelegationState:
    """What the checks of one zone have found so far. Times are in seconds since the epoch."""

    checked: float
    in_order: bool
    reason: Reason
    """The result of the last check."""
    faults: Mapping[str, tuple[Fault, float]] = frozendict()
    """The confirmed faults by their keys, each with the time of its confirmation."""
    contradictions: Mapping[str, int] = frozendict()
    """By the key of a fault: how many checks in a row have found an unconfirmed fault, or missed a confirmed one."""
    incomplete_checks: int = 0
    """How many checks in a row were incomplete."""
    incomplete_since: float = 0.0
    obstacle: Reason | None = None
    """Why the last check was incomplete."""
    has_worked: bool = False
    """Whether resolvers could ever resolve the zone. Until then, nothing is lost if they cannot."""
    was_in_order: bool = False
    """Whether a check has ever found no fault. Until then, lesser faults are steps of a move."""

    def next_check(self, zone: str) -> float:
        """When the next check of the zone is due.

        The times of regular checks are derived from the zone's name. So all nodes check a zone at the same time, and
        the checks of different zones are spread over the interval.
        """
        if self.contradictions and self.obstacle is None:
            return self.checked + CONFIRMATION_INTERVAL
        into_interval = (self.checked - crc32(zone.encode())) % INTERVAL
        return self.checked - into_interval + INTERVAL

    def problems(self, zone: str) -> dict[ProblemType, DelegationProblem]:
        """The problems to report, by their types."""
        problems = {}
        for problem_type in (DELEGATION_BROKEN, DELEGATION_FAULTY):
            code = problem_type.code
            confirmed = [(fault, since) for fault, since in self.faults.values() if fault.code == code]
            if confirmed:
                cause = several([fault.reason for fault, _ in confirmed])
                keys = [fault.key for fault, _ in confirmed]
                oldest = min(since for _, since in confirmed)
                problems[problem_type] = DelegationProblem(Reason(code, zone=zone, cause=cause), keys, oldest)
        if self.incomplete_checks > MAX_INCOMPLETE_CHECKS:
            reason = Reason(DELEGATION_UNCHECKED.code, zone=zone, at=self.incomplete_since, cause=self.obstacle)
            problems[DELEGATION_UNCHECKED] = DelegationProblem(reason, [reason.code], self.incomplete_since)
        return problems


def after_check(
    before: DelegationState | None, observation: Observation, now: float, confirmations: int = CONFIRMATIONS
) -> DelegationState:
    """The state after one more check. `before` is None for the first check of a zone."""
    state = DelegationState(now, observation.in_order, observation.reason, obstacle=observation.obstacle)
    before = before or state
    if observation.obstacle:
        since = before.incomplete_since if before.incomplete_checks else now
        state = replace(state, incomplete_checks=before.incomplete_checks + 1, incomplete_since=since)
    if not observation.has_nameservers:  # perhaps this machine is cut off, so silent name servers prove nothing
        return replace(state, faults=before.faults, contradictions=before.contradictions)

    seen = {fault.key: fault for fault in observation.faults}
    if observation.obstacle:  # the DS records are unknown, so their faults count as unchanged
        seen |= {key: fault for key, (fault, _) in before.faults.items() if fault.reason.code in DS_FAULTS}
    faults = {key: (seen.get(key, fault), since) for key, (fault, since) in before.faults.items()}
    contradictions = {}
    appeared_or_vanished = seen.keys() ^ before.faults.keys()
    for key in sorted(appeared_or_vanished):
        count = before.contradictions.get(key, 0) + 1
        if count < confirmations:
            contradictions[key] = count
        elif key in seen:
            faults[key] = seen[key], now
        else:
            del faults[key]
    return replace(state, faults=faults, contradictions=contradictions)


def after_check_in_use(before: DelegationState | None, observation: Observation, now: float) -> DelegationState:
    """Like `after_check`, for a delegation that works or has worked."""
    was_in_order = observation.in_order or (before is not None and before.was_in_order)
    faults = [fault for fault in observation.faults if was_in_order or fault.code == BROKEN]
    state = after_check(before, replace(observation, faults=faults), now)
    return replace(state, in_order=observation.in_order, has_worked=True, was_in_order=was_in_order)
