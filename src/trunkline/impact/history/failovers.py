"""Records the users who had a failing server or page, and have got another answer."""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from trunkline.health.web.name_faults import SUSPICION_SECONDS
from trunkline.impact.history.developments import Developments
from trunkline.impact.history.exposure import Exposure, caught_users, recovered_lines, users_of_pages
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.following import Follower
from trunkline.impact.history.ledger import Ledger
from trunkline.impact.history.step import Step
from trunkline.impact.problems.effects import ANY
from trunkline.impact.problems.lost_pages import LostPage
from trunkline.results.incidents import Bounds
from trunkline.snapshot.state import EngineState


class Failovers:
    """Their interruptions are over as soon as they are known."""

    def __init__(self, ledger: Ledger, follower: Follower) -> None:
        self._ledger = ledger
        self._follower = follower
        self._up_since: dict[str, dict[str, float]] = {}
        """For addresses that still fail in part: when they were last found up again for a line."""
        self._failovers_of_type: dict[str, dict[tuple[str, str], Interruption]] = {}
        """For names with several record types: the last failover of each type and line."""
        self._last_move = -math.inf
        """When a server last failed or recovered. Users may have got a failing page only by that."""
        self._before_entries: tuple[EngineState, float] | None = None
        """The last state before failures of pages were stored, and until when it lasted. A failure on all servers
        sends users back to their usual one, and is known here only a moment later."""

    def clear(self) -> None:
        """Forgets the earlier failovers, because their times no longer fit the clock."""
        self._up_since.clear()
        self._failovers_of_type.clear()
        self._before_entries = None

    def note_moved_users(self, news: Developments, before: EngineState | None, step: Step) -> None:
        """Records the users who had a failing server or page until this state."""
        if before and (worse := news.worse):
            caught = caught_users(before, worse, step.state, self._follower.proofs, news.worsened.keys())
            self._add_failovers(
                ((exposure, self._ledger.incidents.last_failure(*exposure.causes)) for exposure in caught), step
            )
        if before and news.avoided_pages:
            self._add_failovers(self._of_pages(users_of_pages(before, news.avoided_pages)), step, self._last_move)
        if before and before.config.left_addresses is not step.state.config.left_addresses:
            self._before_entries = before, step.at
        if self._before_entries:
            self._note_users_sent_back(news.lost_pages, *self._before_entries, step)
        if step.addresses:
            self._last_move = step.at

    def _note_users_sent_back(self, lost: Iterable[LostPage], former: EngineState, until: float, step: Step) -> None:
        if step.at > until + SUSPICION_SECONDS:
            self._before_entries = None
        elif pages := [page for page in lost if page.began.high <= until]:
            self._add_failovers(self._of_pages(users_of_pages(former, pages)), step, self._last_move)

    def _of_pages(self, exposures: Iterable[Exposure]) -> Iterator[tuple[Exposure, Failure | None]]:
        for exposure in exposures:
            for id, names in self._ledger.pages.divide(exposure.names, exposure.causes).items():
                yield exposure._replace(names=names), self._ledger.incidents[id] if id else None

    def _add_failovers(
        self, caught: Iterable[tuple[Exposure, Failure | None]], step: Step, certain_since: float = -math.inf
    ) -> None:
        """Records the users who have got another answer. Those who still have no service are recorded as that."""
        unserved = step.unserved_names
        for (audience, names, (cause,), ttl, lost_keys), failure in caught:
            moved = names
            for wider, unserved_names in unserved.items():
                if wider.includes(audience):
                    moved -= unserved_names
            if failure and moved:
                _, address = cause
                began = step.began[cause].after(self._up_since.get(address, {}).get(audience.line, 0.0))
                began = Bounds(began.low, max(began.high, min(certain_since, step.at)))
                users = audience._replace(is_partial=True) if failure.failed_percent else audience
                interruption = Interruption(users, self._ledger.shared(moved), ttl, began)
                has_begun_unseen = began.high <= self._ledger.stop.high  # other nodes may have moved the users at once
                period = interruption.end(began.high if has_begun_unseen else step.at, step.at)
                overlaps = () if failure.failed_percent else self._overlaps(period, lost_keys)
                self._ledger.add_interruptions(failure, period, *overlaps)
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
        return [period.overlap(other, self._ledger.shared(frozenset(shared))) for other, shared in names.items()]

    def note_lines_up_again(self, step: Step) -> None:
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
