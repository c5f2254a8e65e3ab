"""Finds half-dead servers: those that fail many checks at a location, but seldom enough in a row to be down.

Each failed check is a strike, and passed checks remove them slowly. So rare lost checks do not add up. The figures are
chosen with `tests/simulation` and `bench/failover/lost_checks.py`.
"""

import math
from collections.abc import Iterable
from dataclasses import replace
from enum import StrEnum

from trunkline.health.value import value_class
from trunkline.reasons.reason import Reason

STRIKES_PER_ROW = 2.4
"""The most that one outage counts. Two are enough only with at most nine passed checks between them."""

PASSES_PER_STRIKE = 10
SHAKY_STRIKES = 2.5
UNSTEADY_STRIKES = 3.85
MAX_STRIKES = 6

CALM_TIME = 120.0
"""Seconds of calm after which a server is no longer unsteady."""

MEMORY = 2 * CALM_TIME
"""Seconds for which failures are remembered at least. Otherwise the first server that is up again would get the users
of all that have failed with it, and be overloaded."""

RECENT_CHECKS = 8
"""The number of checks that show how a server is doing now."""

CALM_CHECKS = 2 * RECENT_CHECKS
"""The number of checks that must pass until a server has not failed lately."""

OUTAGE_ROW = 3
"""So many failed checks in a row look like an outage."""

CRASH_LOOP = 3
"""So many outages among the kept results are more than a deployment and its rollback."""

KEPT_RESULTS = 40
"""The number of checks that the share of failed checks refers to."""

ASKS_FOR_FEWER = "http_retry_later"
"""The reason code of a failure that may come from a rate limit."""

MIN_SHARE = 0.2
MAX_SHARE = 0.5
"""The range of the share that the earliest beginning is computed from. The first few checks overstate it."""

MISS_CHANCE = 0.01
"""How likely it may be that a partial failure began before its earliest beginning, and passed all checks until then."""

_ALL_PASSED = 1 << KEPT_RESULTS


class Grade(StrEnum):
    """How steady a server is, as one location sees it."""

    STEADY = "steady"
    SHAKY = "shaky"
    """It has had more strikes than one outage gives, and some of them are left."""
    ALIKE = "alike"
    """The same as UNSTEADY. No check gives it, but a saved state may have it."""
    UNSTEADY = "unsteady"


_FAILING_OFTEN = (Grade.ALIKE, Grade.UNSTEADY)


@value_class
class Steadiness:
    """What the recent checks of a task at one location show. Times are in seconds since the epoch."""

    results: int = 1
    """After a leading 1, a bit for each of the last checks, which is set if it failed. The newest is the lowest."""
    strikes: float = 0.0
    grade: Grade = Grade.STEADY
    first_failed: float = 0.0
    """The time of the first failure after a calm time; 0 if there are no strikes."""
    calm_since: float = 0.0
    """The time of the last failure, apart from single lost checks; 0 if it is forgotten."""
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
        """None if no check is known."""
        return self.failed / self.checks if self.checks else None

    @property
    def last_failed(self) -> bool:
        return self.results > 1 and self.results % 2 == 1

    @property
    def failed_in_a_row(self) -> int:
        return len(self._rows[-1])

    @property
    def passes_now(self) -> bool:
        """One passed check shows that an outage is over. After scattered failures or in a crash loop, it may not."""
        rows = [row for row in self._rows[1:] if row]  # the first may be cut off
        is_one_enough = all(len(row) >= OUTAGE_ROW for row in rows) and len(rows) < CRASH_LOOP
        return self._failed_among(1 if is_one_enough else RECENT_CHECKS) == 0

    @property
    def has_failed_lately(self) -> bool:
        """It lasts longer than a failing server needs to pass again, so that users do not move in between."""
        return self.failed > 0 and self._failed_among(CALM_CHECKS) > 0

    @property
    def has_failed_repeatedly(self) -> bool:
        return self._failed_among(RECENT_CHECKS) > 1

    @property
    def is_dead_now(self) -> bool:
        return self._failed_among(RECENT_CHECKS) == RECENT_CHECKS

    @property
    def fails_often(self) -> bool:
        return self.grade in _FAILING_OFTEN

    @property
    def is_half_dead(self) -> bool:
        """Whether the server fails often, and the last checks show neither its death nor its repair."""
        return self.fails_often and 0 < self._failed_among(KEPT_RESULTS // 2) < KEPT_RESULTS // 2

    @property
    def needs_more_checks(self) -> bool:
        """Whether more checks would help to find the server unsteady: it has just failed, but not in one outage."""
        if self.fails_often or self.is_dead_now or not self.has_failed_lately:
            return False
        if self.cause is None or ASKS_FOR_FEWER in self.cause.codes:
            return False
        *_, last_row = filter(None, self._rows)
        return len(last_row) < OUTAGE_ROW or self.grade is Grade.SHAKY

    @property
    def trouble(self) -> str:
        """A 1 for each failed check and a 0 for each passed one, from the first failure after a calm time on."""
        return f"{self.results:b}"[1:].rpartition("0" * PASSES_PER_STRIKE)[2].lstrip("0")

    @property
    def short_rows(self) -> int:
        """The number of runs of failures in the `trouble` that were over at once."""
        return sum(0 < len(row) < OUTAGE_ROW for row in self.trouble.split("0")[:-1])

    @property
    def is_partial(self) -> bool:
        """Whether only some checks fail, and not all for some time."""
        return self.grade is not Grade.STEADY and self.short_rows >= (1 if self.fails_often else 2)

    @property
    def returns_at(self) -> float | None:
        """When an unsteady server returns at the earliest; None while its checks fail, and for other servers."""
        return self.calm_since + CALM_TIME if self.fails_often and not self.last_failed else None

    def after_pass(self, at: float) -> Steadiness:
        if not (self.strikes or self.calm_since or self.fails_often):
            return Steadiness(self._with_result(failed=False))
        strikes = max(0.0, self.strikes - 1 / PASSES_PER_STRIKE)
        calm_since = min(self.calm_since, at)  # the clock may have been set back
        after = replace(self, results=self._with_result(failed=False), strikes=strikes, calm_since=calm_since)
        if self.fails_often:
            has_recovered = after.passes_now and at >= calm_since + CALM_TIME
            return replace(after, grade=Grade.SHAKY) if has_recovered else after
        return after if strikes else Steadiness(after.results, calm_since=calm_since if at < calm_since + MEMORY else 0)

    def after_failure(self, cause: Reason, at: float) -> Steadiness:
        left_for_row = max(0.0, STRIKES_PER_ROW - self.failed_in_a_row)
        if ASKS_FOR_FEWER in cause.codes and (self.needs_more_checks or self.last_failed):  # the check was an early one
            left_for_row = 0.0
        strikes = min(MAX_STRIKES, self.strikes + min(1.0, left_for_row))
        grade = self.grade
        if strikes > UNSTEADY_STRIKES:
            grade = Grade.UNSTEADY
        elif strikes > SHAKY_STRIKES and grade is Grade.STEADY:
            grade = Grade.SHAKY
        calm_since = at if self.failed + 1 >= OUTAGE_ROW else self.calm_since
        is_same_trouble = self.first_failed and (self.trouble or self.fails_often)
        first_failed = self.first_failed if is_same_trouble else at
        return Steadiness(self._with_result(failed=True), strikes, grade, first_failed, calm_since, cause)

    def interrupted(self, failures: int) -> Steadiness:
        """After a check that says nothing. The `failures` just before it may have been those of the location itself."""
        strikes = self.strikes - min(failures, STRIKES_PER_ROW)
        if self.fails_often:
            return self
        return replace(self, strikes=strikes) if strikes > 0 else Steadiness(self.results)

    def without_last_row(self) -> Steadiness:
        """As if the last failures in a row had not happened, because an operator has caused them."""
        row = self.failed_in_a_row
        results = self.results >> row
        strikes = self.strikes - min(row, STRIKES_PER_ROW)
        if row == self.failed or strikes <= 0:
            return Steadiness(results)
        grade = self.grade if strikes > SHAKY_STRIKES else Grade.STEADY
        return replace(self, results=results, strikes=strikes, grade=grade)

    def shifted(self, step: float) -> Steadiness:
        """After the clock has jumped by `step` seconds."""
        first_failed = self.first_failed and self.first_failed + step
        return replace(self, first_failed=first_failed, calm_since=self.calm_since and self.calm_since + step)

    @property
    def _rows(self) -> list[str]:
        """The failed checks before, between and after the passed ones, each as a 1."""
        return f"{self.results:b}"[1:].split("0")

    def _failed_among(self, count: int) -> int:
        """How many of the last so many checks have failed."""
        return (self.results % (1 << min(count, self.checks))).bit_count()

    def _with_result(self, *, failed: bool) -> int:
        results = self.results << 1 | failed
        return results if self.checks < KEPT_RESULTS else results % _ALL_PASSED + _ALL_PASSED


UNMEASURED = Steadiness()


def failed_share(locations: Iterable[Steadiness]) -> float:
    """The trouble at each location begins with a failure, whatever the share. So that one is left out."""
    results = "".join(steadiness.trouble[1:] for steadiness in locations)
    return results.count("1") / len(results)


def as_percent(share: float) -> int:
    """A partial failure is never 0 or 100 %."""
    return min(99, max(1, round(100 * share)))


def missed_checks(share: float) -> float:
    """How many checks may have passed by chance before the first one that has failed."""
    return math.log(MISS_CHANCE) / math.log(1 - min(max(share, MIN_SHARE), MAX_SHARE))
