"""Finds where the page of a name with `fail_over_alone` fails; `steering.failing_pages` decides what follows from that.

The requests for its home page are counted like health checks. Three consecutive failures are stored once the other
servers have been asked too, and so are scattered ones that make the page unsteady. Three good responses end a failure.
Times are monotonic.
"""

from collections.abc import Mapping, Set
from dataclasses import dataclass, field, replace
from math import inf
from typing import NamedTuple

from trunkline.health.observation import Observation
from trunkline.health.steadiness import CALM_TIME, as_percent, failed_share, missed_checks
from trunkline.health.tally import NOT_CHECKED, Rules, Tally
from trunkline.health.web.response import Response, as_reason
from trunkline.health.web.shared_names import MISSING_PAGE, QUICK_ROUND_SECONDS
from trunkline.health.web.symptoms import Baselines, Symptom
from trunkline.health.web.visits import Visit
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

CONSECUTIVE = 3

REPEAT_SECONDS = 5.0
"""The least time between two failures that count. So a restart of under 10 seconds moves no users."""

MAX_CALM_SECONDS = 8 * CALM_TIME
"""The longest wait before a return. A page that has worked for so long after its return starts anew."""


class Page(NamedTuple):
    """A public name at one endpoint."""

    endpoint: str
    name: str


class ScatteredFailures(NamedTuple):
    """Only this `share` of the requests has failed."""

    cause: Reason
    first_failed: float
    share: float

    @property
    def percent(self) -> int:
        return as_percent(self.share)

    @property
    def earliest(self) -> float:
        """When they may have begun."""
        return self.first_failed - missed_checks(self.share) * QUICK_ROUND_SECONDS


@dataclass(frozen=True, slots=True)
class Counted:
    """What the counts say about faults. Only `PageCounts` changes these tables."""

    relapsed: set[Visit] = field(default_factory=set)
    """The visits whose stored failure stays until they have been calm for a while."""
    behind_failed_check: dict[Visit, bool] = field(default_factory=dict)
    """The visits that have failed on a server which was down, and which users still got. The value says whether
    three requests have proved that. Nothing is stored for them, because no move would help."""
    may_leave: set[Visit] = field(default_factory=set)
    """The visits that have just begun to fail, and whose name may be about to leave the server."""
    scattered: dict[Visit, ScatteredFailures] = field(default_factory=dict)
    """The visits that fail often, whatever their last response was."""


@dataclass(slots=True)
class PageCount:
    """The latest results of one visit.

    `calm` is how long it must work before the name returns. That is 0 after one outage, two minutes after a relapse,
    and twice as long after each return that did not last. So a flapping application causes few writes and alerts.
    """

    tally: Tally = field(default_factory=Tally)
    calm: float = 0.0
    returned_at: float = -inf
    worked_at: float = -inf
    unused_at: float = -inf
    """The last time before the present failures at which no user could get the server."""
    changed_at: float = -inf
    """The first of the present failures, or the first good response after them."""
    was_server_up: bool = True
    """Whether the server passed its checks at the last request."""
    is_turned_away: bool = False
    """Whether the last response may have come from a firewall, which leaves the page unknown."""
    is_of_certificate: bool = False
    """Whether the last failure was a refused certificate."""
    lacks_page: bool = False
    """Whether the last response was a 4xx, as always on this server, although others have given the page."""

    def add(self, observation: Observation, at: float) -> None:
        """Counts the result of a request that began at this time."""
        before = self.tally
        was_down = self.is_down
        if not observation.ok and before.failures and at < before.checked + REPEAT_SECONDS:
            return
        self.tally = before.add(observation, Rules(CONSECUTIVE, CONSECUTIVE, self.calm), at)
        if self.tally.failures == 1 or (observation.ok and before.failures):
            self.changed_at = at
        if observation.ok:
            self.worked_at = at
        if was_down and not self.is_down:
            self.returned_at = at
        elif was_down and before.successes and not observation.ok:
            self.calm = max(self.calm, CALM_TIME)
        elif self.is_down and not was_down:
            is_relapse = at < self.returned_at + MAX_CALM_SECONDS
            self.calm = min(max(2 * self.calm, CALM_TIME), MAX_CALM_SECONDS) if is_relapse else 0.0

    def excuse(self) -> None:
        """Keeps the last failures from counting as scattered ones, because they have another cause. With many names,
        an outage fails only one or two requests of each."""
        self.tally = replace(self.tally, steadiness=self.tally.steadiness.without_last_row())

    def interrupt(self) -> None:
        """Restarts the count, after a request that says nothing or could not be made."""
        if self.tally.failures or self.tally.successes:
            self.tally = self.tally.interrupted(NOT_CHECKED)

    @property
    def is_down(self) -> bool:
        """Whether it has failed, and has not yet worked for long enough."""
        return self.tally.state is TaskState.ALERT or self.is_unsteady

    @property
    def is_unsteady(self) -> bool:
        """Whether many requests have failed, by the rule for checks."""
        return self.tally.steadiness.fails_often

    @property
    def fails_sometimes(self) -> bool:
        return self.is_unsteady and not self.tally.steadiness.passes_now

    @property
    def scattered(self) -> ScatteredFailures | None:
        """None unless there were good responses between the failures."""
        steadiness = self.tally.steadiness
        if not (steadiness.is_partial and steadiness.cause):
            return None
        return ScatteredFailures(steadiness.cause, steadiness.first_failed, failed_share([steadiness]))

    @property
    def works(self) -> bool:
        return self.tally.successes >= CONSECUTIVE and not self.is_down

    @property
    def fails(self) -> bool:
        return self.tally.failures >= CONSECUTIVE

    @property
    def is_returning(self) -> bool:
        """Whether only further good responses are missing for its return."""
        return self.is_down and self.tally.successes > 0 and not (self.calm or self.is_unsteady)

    def has_served_during(self, failing: PageCount) -> bool:
        """Whether this page worked both before and after the other's last failure but one."""
        if self.lacks_page:
            return False
        tally = self.tally
        is_steady = not self.is_down or tally.checked >= tally.good_since + CALM_TIME
        if not failing.fails:  # this one may fail as often, and have had more luck
            is_steady = not tally.steadiness.has_failed_lately
        moment = failing.tally.checked - REPEAT_SECONDS
        return is_steady and tally.successes >= CONSECUTIVE and tally.good_since <= moment <= tally.checked

    def is_known_since(self, repaired: PageCount) -> bool:
        """Whether this page works too, or has still failed 10 seconds after the other's repair."""
        tally = self.tally
        if tally.failures:
            return tally.checked >= repaired.tally.good_since + 2 * REPEAT_SECONDS
        return tally.successes >= CONSECUTIVE


def observation_of(visit: Visit, response: Response, baselines: Baselines) -> Observation | None:
    """How a response counts; None if it says nothing. Most 4xx may be meant only for this node, and what a web site
    has always had is no failure. A failure that an operator has accepted is a good response."""
    costly = {symptom: cause for symptom, cause in response.symptoms.items() if symptom.costs_page}
    new = [symptom for symptom in costly if not baselines.was_always_so(visit, symptom)]
    faults = [symptom for symptom in new if baselines.is_fault(visit, symptom)]
    for symptom in faults:
        if symptom is not Symptom.CLIENT_ERROR or response.status in MISSING_PAGE:
            return Observation(False, as_reason(costly[symptom]))
    may_lack_site = any(baselines.may_be_unknown_name(visit, symptom) for symptom in new)
    if faults or may_lack_site or (response.fails and Symptom.FAILS not in new):
        return None
    return Observation(True, as_reason(response.status or 0))


def pages_to_store(counts: Mapping[Page, PageCount], stored: Set[Page], usable: Set[Page]) -> set[Page]:
    """Where one public name fails. Its users could get the `usable` pages.

    Servers are asked one after the other, so a failure that begins or ends on all would move users in between.
    Therefore each change waits for the other servers. A `stored` page stays so without a count, as after a restart.
    """
    lasting = {page for page in stored if page not in counts or not counts[page].works}
    known = {page: counts[page] for page in usable if page in counts}
    failing = {page: count for page, count in known.items() if count.fails}
    serving = {page for page, count in known.items() if any(map(count.has_served_during, failing.values()))}
    if usable <= lasting | failing.keys():
        if serving or any(count.was_server_up for count in failing.values()):
            return (lasting - serving).union(failing)
        return lasting  # whole servers have failed, and entries would move the name after their repair
    if usable <= stored:  # a failure on all servers ends, and stays only where it is seen to go on
        repaired = [count for page, count in known.items() if page not in lasting]
        others = [count for page, count in known.items() if page in lasting]
        if not any(all(other.is_known_since(first) for other in others) for first in repaired):
            return lasting | usable
        lasting = {page for page in lasting & usable if page not in known or known[page].tally.failures}
    troubled = ((page, count) for page, count in known.items() if count.fails or count.fails_sometimes)
    worse = (page for page, count in troubled if any(other.has_served_during(count) for other in known.values()))
    return lasting.union(worse)
