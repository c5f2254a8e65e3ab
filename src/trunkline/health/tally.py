"""Step 1 of docs/health.md: a location measures. Each check passes, fails, or says nothing.

Each location keeps a tally for each task (a monitor on an address), whose state changes after a number of successes or
failures in a row. `checks.reach` finds out whether a check says nothing because the location is cut off.
"""

from dataclasses import dataclass, field, replace
from math import ceil, inf
from statistics import median_low

from trunkline.health.observation import Observation
from trunkline.health.outlook import Outlook
from trunkline.health.steadiness import UNMEASURED, Steadiness
from trunkline.health.value import value_class
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

NOT_CHECKED = Reason("not_checked")

AWAITS_ACTIVE_MEMBER = Reason("awaits_active_member")

DELAYED_RETURN = ("recovering", "recovering_until")
"""The reason codes of a task that waits for `recovery_count` or `fail_back_delay`."""

RECOVERING = (*DELAYED_RETURN, AWAITS_ACTIVE_MEMBER.code)
"""The reason codes of a task that is still down, although its last check has passed."""


@dataclass(frozen=True, slots=True)
class Rules:
    """When the state of a task changes. Times are in seconds."""

    evaluation_count: int
    """The number of failures in a row after which the task is down."""
    recovery_count: int = 1
    """The number of successes in a row after which the task is up again."""
    fail_back_delay: float = 0.0
    """How long all checks must have succeeded before the task is up again."""
    max_gap: float = inf
    """If more time than this passes between two checks, the count of successes starts again."""


@value_class
class Tally:
    """The state after the checks so far. Times are in seconds since the epoch.

    `since` is when `state` began. `successes` and `failures` count the last checks with the same result, so one of them
    is 0. `good_since` is the time of the first of these successes. `checked` is the time of the last check.
    """

    state: TaskState = TaskState.NO_DATA
    failures: int = 0
    since: float = 0.0
    reason: Reason = NOT_CHECKED
    successes: int = 0
    good_since: float = 0.0
    checked: float = 0.0
    steadiness: Steadiness = field(default=UNMEASURED, compare=False)
    has_references: bool = field(default=False, compare=False)
    """As in the Observation of the last check. It decides ties, so it must outlast a restart."""
    outlook: Outlook | None = field(default=None, compare=False)
    """For a task that is down: what its failures have shown."""
    last_outlooks: tuple[Outlook, ...] = field(default=(), compare=False)
    """Those of the last `evaluation_count` checks since one has passed."""
    has_passed: bool = field(default=False, compare=False)
    """Whether a check has passed since the request last changed."""
    is_standby: bool = False
    """Whether the server accepted no writes when it last responded."""

    def add(self, observation: Observation, rules: Rules, at: float) -> Tally:
        """The tally after one more check.

        Only a task that is down has to wait for several successes. The first success of a new task counts at once.
        """
        if not observation.ok:
            return self._after_failure(observation, rules, at)
        successes, good_since = self._success_streak(rules, at)
        delay = _recovery_delay(successes, at - good_since, rules) if self.state is TaskState.ALERT else None
        state = TaskState.ALERT if delay else TaskState.OK
        since = self.since if state is self.state else at
        is_promoted = self.is_standby and not observation.is_standby  # it must get clients, whatever its past
        steadiness = (UNMEASURED if is_promoted else self.steadiness).after_pass(at)
        reason = delay or observation.reason
        outlook = self.outlook if delay else None
        has_references = observation.has_references
        return Tally(
            state,
            0,
            since,
            reason,
            successes,
            good_since,
            at,
            steadiness,
            has_references,
            outlook,
            has_passed=True,
            is_standby=observation.is_standby,
        )

    def with_outlook(self, seen: Outlook, rules: Rules) -> Tally:
        """Counts the outlook of one check. That of the task moves as far as `evaluation_count` checks in a row agree.

        So one missed handshake changes nothing, but a silent server that is now late and fails in turn does respond.
        """
        last = (*self.last_outlooks, seen)[-rules.evaluation_count :]
        outlook = self.outlook
        if self.state is TaskState.ALERT and len(last) == rules.evaluation_count:
            best = min(last)
            outlook = median_low([best, outlook or best, max(last)])
        return replace(self, outlook=outlook, last_outlooks=last)

    def interrupted(self, reason: Reason) -> Tally:
        """The tally after a check that says nothing. The state stays, and the counts begin again."""
        steadiness = self.steadiness.interrupted(self.failures)
        return replace(self, failures=0, successes=0, reason=reason, steadiness=steadiness, has_references=False)

    def shifted(self, step: float) -> Tally:
        """The tally after the clock has jumped by `step` seconds."""
        checked = self.checked + step if self.checked else 0.0
        shifted = replace(self, since=self.since + step, good_since=self.good_since + step, checked=checked)
        return replace(shifted, steadiness=self.steadiness.shifted(step))

    def _after_failure(self, observation: Observation, rules: Rules, at: float) -> Tally:
        failures = self.failures + 1
        state = TaskState.ALERT if failures >= rules.evaluation_count else self.state
        since = self.since if state is self.state else at
        steadiness = self.steadiness.after_failure(observation.reason, at)
        failed = Tally(
            state,
            failures,
            since,
            observation.reason,
            checked=at,
            steadiness=steadiness,
            has_references=observation.has_references,
            outlook=self.outlook,
            last_outlooks=self.last_outlooks,
            has_passed=self.has_passed,
            is_standby=self.is_standby,
        )
        return failed.with_outlook(observation.outlook if self.has_passed else observation.outlook_if_usual, rules)

    def _success_streak(self, rules: Rules, at: float) -> tuple[int, float]:
        """The number of successes in a row, including the new success, and the time of the first.

        After a gap of more than `max_gap`, or if the clock was set back, the count starts again.
        """
        if self.successes and 0 <= at - self.checked <= rules.max_gap:
            return self.successes + 1, self.good_since
        return 1, at


def _recovery_delay(successes: int, good_for: float, rules: Rules) -> Reason | None:
    """Why a task that was down must stay down despite a success; None if it is up again."""
    if successes < rules.recovery_count:
        return Reason("recovering", good=successes, count=rules.recovery_count)
    if good_for < rules.fail_back_delay:
        return Reason("recovering_until", seconds=ceil(rules.fail_back_delay - good_for))
    return None
