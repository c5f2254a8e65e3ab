"""Finds half-dead servers: those that fail many checks at a location, but seldom enough in a row to be down.

Each failed check is a strike, at most three for one row, and eight passed checks remove one. So one clean outage or a
rare lost check never adds up. The figures are chosen with `tests/simulation` and `bench/lost_checks.py`.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import StrEnum
from math import inf

from trunkline.reasons.reason import Reason

MAX_STRIKES = 6
STRIKES_PER_ROW = 3
PASSES_PER_STRIKE = 8

HOLD = 120.0
"""Seconds without failures after which an unsteady server may return. A second outage within them is a relapse."""

LONG_ROW = 16
"""The failures in a row that show a death where failures are common. At 50 %, that is one row in 30,000."""

PROOF = 24
"""The passed checks in a row that show a better server. If a quarter of all checks fail, that is one row in 1,000."""

KEPT_RESULTS = 40
"""The number of checks that the share of failed checks refers to."""

_ALL_PASSED = 1 << KEPT_RESULTS


class Grade(StrEnum):
    """How steady a server is, as one location sees it."""

    STEADY = "steady"
    SHAKY = "shaky"
    """It has strikes from more than one row, but not enough."""
    ALIKE = "alike"
    """It has enough strikes, but the location finds no server that is clearly better."""
    UNSTEADY = "unsteady"


@dataclass(frozen=True, slots=True)
class Steadiness:
    """What the recent checks of a task at one location show. Times are in seconds since the epoch."""

    results: int = 1
    """After a leading 1, a bit for each of the last checks, which is set if it failed. The newest is the lowest."""
    strikes: float = 0.0
    grade: Grade = Grade.STEADY
    first_failed: float = 0.0
    """The time of the first of the strikes; 0 if there are none."""
    calm_since: float = 0.0
    """When the last outage or run of failures ended; 0 if there was none."""
    cause: Reason | None = None
    """Why the last failed check failed."""

    @property
    def checks(self) -> int:
        return self.results.bit_length() - 1

    @property
    def failed(self) -> int:
        return self.results.bit_count() - 1

    @property
    def failed_share(self) -> float | None:
        """None if no check is known, as with agents of earlier releases."""
        return self.failed / self.checks if self.checks else None

    @property
    def last_failed(self) -> bool:
        return self.has_failed_in_a_row(1)

    @property
    def fails_often(self) -> bool:
        return self.grade in (Grade.ALIKE, Grade.UNSTEADY)

    @property
    def is_suspect(self) -> bool:
        """Whether the server is unsteady, or on its way to that."""
        return self.grade is Grade.UNSTEADY or (self.grade is Grade.SHAKY and self.strikes >= 2)

    @property
    def awaits_better(self) -> bool:
        """Whether the server would be unsteady if others were better, and its failures are recent."""
        return self.grade is Grade.ALIKE and self.strikes > STRIKES_PER_ROW

    @property
    def is_half_dead(self) -> bool:
        """Whether the server fails often, and the last checks show neither its death nor its repair."""
        return self.fails_often and self._failed_among(KEPT_RESULTS // 2) > 0 and not self.has_failed_in_a_row(LONG_ROW)

    @property
    def returns_at(self) -> float | None:
        """When an unsteady server returns at the earliest; None while its checks fail, and for other servers."""
        return self.calm_since + HOLD if self.grade is Grade.UNSTEADY and not self.last_failed else None

    def has_failed_in_a_row(self, count: int) -> bool:
        return self._failed_among(count) == count

    def is_in_doubt(self, now: float) -> bool:
        """Whether a few more checks would decide the grade: after a failure, in a row, and at the end of the hold."""
        if self.fails_often:
            return self.has_failed_in_a_row(STRIKES_PER_ROW) if self.last_failed else now >= self.calm_since + HOLD
        return self.strikes > 0 and (self.grade is Grade.SHAKY or not self.last_failed)

    def after_pass(self, at: float, *, was_down: bool, has_better: bool) -> Steadiness:
        """`has_better` is true if this location has just found that not all servers fail alike."""
        if self.results == _ALL_PASSED and not self.first_failed:
            return self
        is_run = self.strikes >= STRIKES_PER_ROW and self._failed_among(PASSES_PER_STRIKE) > 1
        ends_trouble = self.last_failed and (was_down or is_run)
        calm_since = at if ends_trouble else min(self.calm_since, at)  # the clock may have been set back
        strikes = max(0.0, self.strikes - 1 / PASSES_PER_STRIKE)
        results = self._with_result(failed=False)
        grade = Grade.UNSTEADY if has_better and self.awaits_better else self.grade
        if strikes or (self.fails_often and at < calm_since + HOLD):
            return replace(self, results=results, strikes=strikes, grade=grade, calm_since=calm_since)
        return Steadiness(results, calm_since=calm_since if at < calm_since + HOLD else 0.0)

    def after_failure(self, cause: Reason, at: float, *, goes_down: bool, has_better: bool) -> Steadiness:
        """`has_better` is false if the other servers fail as well from this location."""
        strikes = self.strikes if self.has_failed_in_a_row(STRIKES_PER_ROW) else min(MAX_STRIKES, self.strikes + 1)
        grade = self.grade
        if grade is Grade.STEADY and self.strikes and not self.last_failed:
            grade = Grade.SHAKY
        if goes_down and self.calm_since and at < self.calm_since + HOLD:
            strikes = MAX_STRIKES
        if strikes == MAX_STRIKES and grade is not Grade.UNSTEADY:
            grade = Grade.UNSTEADY if has_better else Grade.ALIKE
        results = self._with_result(failed=True)
        return Steadiness(results, strikes, grade, self.first_failed or at, self.calm_since, cause)

    def interrupted(self, failures: int) -> Steadiness:
        """After a check that says nothing. The `failures` just before it may have been those of the location itself."""
        strikes = self.strikes - min(failures, STRIKES_PER_ROW)
        if self.fails_often:
            return self
        return replace(self, strikes=strikes) if strikes > 0 else Steadiness(self.results)

    def shifted(self, step: float) -> Steadiness:
        """After the clock has jumped by `step` seconds."""
        first_failed = self.first_failed and self.first_failed + step
        return replace(self, first_failed=first_failed, calm_since=self.calm_since and self.calm_since + step)

    def _failed_among(self, count: int) -> int:
        """How many of the last so many checks have failed."""
        return (self.results % (1 << min(count, self.checks))).bit_count()

    def _with_result(self, *, failed: bool) -> int:
        results = self.results << 1 | failed
        return results if self.checks < KEPT_RESULTS else results % _ALL_PASSED + _ALL_PASSED


UNMEASURED = Steadiness()


class Comparison:
    """Tells bad servers from a bad location, or from a fault that all servers share.

    At the onset of such a fault, some servers look good only by luck. So once two are shaky, the others must prove that
    they are better, with PROOF passed checks in a row. Times are in seconds on a clock that is never adjusted.
    """

    def __init__(self) -> None:
        self._shaky = _LastTwo()
        self._doubted_at = -inf
        self._passes = 0
        """The checks in a row that servers without strikes have passed."""
        self._passes_at_failure = 0
        """How many of those had passed when a server that fails often last failed."""

    def note(self, server: str, before: Steadiness, after: Steadiness, now: float) -> None:
        """Notes a check of a server that is not down."""
        if after.grade is not Grade.STEADY:
            self._shaky.note(server, now)
        if after.strikes > 1 and after.grade is not Grade.UNSTEADY:
            self._doubted_at = now
        if not before.first_failed:
            self._passes = 0 if after.last_failed else self._passes + 1
        if after.last_failed and (after.fails_often or not self._passes):
            self._passes_at_failure = self._passes

    def has_better(self, server: str, since: float, *, has_passed: bool) -> bool:
        """Whether no other server has been shaky since that time, or some are proved better.

        If the server's check `has_passed`, another must have failed since the proof. Or the fault may just have ended.
        """
        if has_passed:
            return self._passes_at_failure >= PROOF
        return self._shaky.last_beside(server) < since or self._passes >= PROOF

    def awaits(self, steadiness: Steadiness, since: float) -> bool:
        """Whether more checks of a server would help: to prove that it is better, or to find it worse than others.

        Bad servers should become unsteady together. Otherwise the users of the first may move to the second.
        """
        if steadiness.awaits_better:
            return self._passes > 0
        return not steadiness.first_failed and self._passes < PROOF and self._doubted_at >= since


class _LastTwo:
    """When the last two different servers were noted."""

    def __init__(self) -> None:
        self._server = ""
        self._at = -inf
        self._other_at = -inf

    def note(self, server: str, now: float) -> None:
        self._other_at = self.last_beside(server)
        self._server = server
        self._at = now

    def last_beside(self, server: str) -> float:
        return self._other_at if server == self._server else self._at
