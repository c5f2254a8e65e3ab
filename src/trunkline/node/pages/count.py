"""Counts the responses for the names that may fail over alone, and says which requests to repeat."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence, Set
from functools import cache
from heapq import nlargest
from math import inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import GATE_STATUSES
from trunkline.health.demand import Counts
from trunkline.health.observation import Report
from trunkline.health.steadiness import CALM_TIME
from trunkline.health.tally import Tally
from trunkline.health.web.name_faults import OF_FAILED_CHECK, NameFaults
from trunkline.health.web.page_count import CONSECUTIVE, REPEAT_SECONDS, Page, PageCount, observation_of
from trunkline.health.web.response import Grade, Response
from trunkline.health.web.shared_names import BUSY_NAMES
from trunkline.health.web.visits import Visit
from trunkline.impact.analyses import once_per_state
from trunkline.reasons.reason import Reason, read_reason
from trunkline.results.checks import TaskState
from trunkline.snapshot.state import EngineState
from trunkline.steering.choice import distinct_choices
from trunkline.steering.failing_pages import candidates, may_move_alone

LEAVING_SECONDS = 30.0
"""For so long after its first failure, a name may be about to leave, and a check's finding pages nobody."""


class Repeat(NamedTuple):
    """A request out of turn. It `is_urgent` if a move waits for it."""

    visit: Visit
    at: float
    is_urgent: bool


class PageCounts:
    """It is empty unless this node decides the moves of names. Its visits are those of `config`."""

    def __init__(self, faults: NameFaults, published: Callable[[], EngineState]) -> None:
        self.config = Config()
        self.decides = False
        self.of_visit: Mapping[Visit, PageCount] = {}
        self.visits_of_domain: Mapping[str, Sequence[Visit]] = {}
        self.busy: Set[str] = frozenset()
        """The keys of the access domains with the most queries."""
        self._faults = faults
        self._counted = faults.counted
        self._published = published
        self._passed_before_failure: dict[Visit, float] = {}

    def resume(self) -> None:
        """Continues what an earlier process has found on servers that are still down. Others can share its alert."""
        for (visit, _), fault in self._faults.faults.items():
            if fault.alert == OF_FAILED_CHECK and not self._faults.is_in_service(visit.task.address):
                self._counted.behind_failed_check[visit] = True

    def expect(self, config: Config, *, decides: bool) -> None:
        """Finds the visits to count. A page that is stored as left needs good responses before it counts as up."""
        self.config = config
        self.decides = decides
        may_move = cache(lambda key: may_move_alone(config.access_domains[key], config))
        counts = {}
        by_domain: dict[str, list[Visit]] = {}
        for visit in self._faults.server_of if decides else ():
            if visit.domain and may_move(visit.domain):
                by_domain.setdefault(visit.domain, []).append(visit)
                counts[visit] = self.of_visit.get(visit) or PageCount(worked_at=self._faults.worked_at(visit))
                if counts[visit].tally.state is TaskState.NO_DATA and self.is_left(visit):
                    counts[visit].tally = Tally(TaskState.ALERT)
        self.of_visit = counts
        self._counted.relapsed.intersection_update(counts)
        self._counted.may_leave.intersection_update(counts)
        for visit in {*self._counted.behind_failed_check, *self._counted.scattered} - counts.keys():
            self._forget(visit)
        self.visits_of_domain = by_domain
        self._passed_before_failure = {
            visit: at for visit, at in self._passed_before_failure.items() if visit in counts
        }

    def rank(self, queries: Counts) -> None:
        """Finds the busiest names. One of them stays so until another has half as many queries again."""
        by_name: defaultdict[str, float] = defaultdict(float)
        for (key, _), of_lines in queries.items():
            if key in self.visits_of_domain and any(of_lines):
                by_name[key.rpartition("/")[0]] += sum(of_lines) * (1.5 if key in self.busy else 1)
        busiest = nlargest(BUSY_NAMES, by_name, key=by_name.__getitem__)
        self.busy = {domain.key for name in busiest for domain in self.config.domains_named(name)}

    def page_of(self, visit: Visit) -> Page:
        """The endpoint is the one that users get, even if the checks have another."""
        return Page(self.config.addresses[visit.task.address].endpoint, visit.name)

    def is_left(self, visit: Visit) -> bool:
        """Whether a failure of this visit is stored."""
        return self.stored_cause(visit) is not None

    def stored_cause(self, visit: Visit) -> Reason | None:
        stored = self.config.left_addresses.get(visit.domain)
        entries = (
            (left for left in stored.addresses if (left.endpoint, left.name) == self.page_of(visit)) if stored else ()
        )
        return next((read_reason(left.cause, "") for left in entries), None)

    def is_candidate(self, visit: Visit) -> bool:
        """Whether the name's users could get this server. One that is down counts if the name has nothing better,
        or if the fallback answers with it."""
        state = self._published()
        status = state.current.addresses.get(visit.task.address)
        if status is None:
            return False
        if self._faults.is_in_service(visit.task.address):
            return True
        if not status.responding:
            return False
        domain = state.config.access_domains.get(visit.domain)
        if domain is None or visit not in self.of_visit:
            return False
        known = _known_candidates(state)
        if domain.key not in known:
            choices = distinct_choices(state.compiled.choices.get(domain.key, {}))
            answered = {address.name for choice in choices for pool in choice.pools for address in pool.addresses}
            known[domain.key] = answered.union(candidates(domain, state.config, state.current))
        return visit.task.address in known[domain.key]

    def unasked_endpoints(self, key: str) -> list[str]:
        """The servers of an access domain that are up and get no requests, as without a web monitor."""
        statuses = self._published().current.addresses
        asked = {visit.task.address for visit in self.visits_of_domain.get(key, ())}
        pools = self.config.pools_of([self.config.access_domains[key]]) if asked else ()
        unasked = {ref.address for pool in pools if pool.enabled for ref in pool.addresses} - asked
        up = (name for name in unasked if name in statuses and statuses[name].anywhere.available)
        return [self.config.addresses[name].endpoint for name in up]

    def has_just_failed(self, visit: Visit) -> bool:
        return visit in self.of_visit and self.of_visit[visit].tally.steadiness.has_failed_lately

    def follows_certificate(self, visit: Visit) -> bool:
        """Whether the name fails by a certificate on some server, or has yet to return there."""
        counts = filter(None, map(self.of_visit.get, self._faults.peers(visit)))
        return any(count.is_of_certificate and (count.is_down or count.tally.failures) for count in counts)

    def known_of(self, visit: Visit) -> PageCount | None:
        """The count of a visit. If this node cannot make it, as without IPv6, the server's other address stands in."""
        faults = self._faults
        if visit not in faults.obstacles:
            return None if self.of_visit[visit].is_turned_away else self.of_visit[visit]
        of_server = (peer for peer in faults.peers(visit) if faults.server_of[peer] == faults.server_of[visit])
        return next((self.of_visit.get(peer) for peer in of_server if peer not in faults.obstacles), None)

    def interrupt(self, visit: Visit) -> None:
        """Notes that a visit has no result. What an earlier process has found stays until the first one."""
        count = self.of_visit.get(visit)
        if count and count.tally.checked:
            count.interrupt()
            self._counted.may_leave.discard(visit)
            self._forget(visit)

    def _forget(self, visit: Visit) -> None:
        self._counted.behind_failed_check.pop(visit, None)
        self._counted.scattered.pop(visit, None)

    def add(self, visit: Visit, response: Response, asked_at: float, check: Report) -> Sequence[Repeat]:
        """Counts a response. `check` is the last one that shows the server at work.

        The deciding failure counts only after another such check. Otherwise the whole server may be dead,
        and its names would leave one by one before its checks have noticed.
        """
        count = self.of_visit.get(visit)
        if count is None:
            return ()
        observation = observation_of(visit, response, self._faults.baselines)
        count.is_turned_away = observation is None and response.status in GATE_STATUSES
        if observation is None:
            count.interrupt()
            self._forget(visit)
            return ()
        if not count.tally.failures:
            self._passed_before_failure[visit] = check.checked
            count.unused_at = self._faults.unused_at.get(visit, -inf)
        is_deciding = not observation.ok and count.tally.failures == CONSECUTIVE - 1
        if observation.ok or (count.tally.failures and asked_at >= count.changed_at + LEAVING_SECONDS):
            self._counted.may_leave.discard(visit)
        else:
            self._counted.may_leave.add(visit)
        if is_deciding and check.checked == self._passed_before_failure[visit]:
            return [Repeat(visit, asked_at + REPEAT_SECONDS, is_urgent=False)]
        if observation.ok and check.state is TaskState.OK and not count.was_server_up:  # the whole server is repaired
            count.excuse()
        count.add(observation, asked_at)
        if not observation.ok:
            count.is_of_certificate = bool(response.refusals)
        count.lacks_page = response.grade is Grade.CLIENT_ERROR and self._faults.baselines.has_had_page(visit)
        count.was_server_up = check.state is TaskState.OK
        if response.refusals or self.config.silence_of_all([visit.domain]):
            count.excuse()
        self._forget(visit)
        if not (observation.ok or count.was_server_up):
            self._counted.behind_failed_check[visit] = count.fails
        if count.fails_sometimes and not count.tally.steadiness.is_dead_now and (scattered := count.scattered):
            self._counted.scattered[visit] = scattered
        if count.is_down and (count.calm or count.is_unsteady):
            self._counted.relapsed.add(visit)
        else:
            self._counted.relapsed.discard(visit)
        return list(self._repeats_after(visit, asked_at))

    def _repeats_after(self, visit: Visit, now: float) -> Iterator[Repeat]:
        """For two minutes after a page has failed or recovered, all servers are asked for it: a deployment may be on
        its way to them. A fault that lasts longer is left to the round."""
        count = self.of_visit[visit]
        peers = list(filter(self.of_visit.__contains__, self._faults.peers(visit)))
        is_needed = any(self.of_visit[peer].fails and not self.is_left(peer) for peer in peers)
        if is_needed and count.tally.successes == 1:  # it has just become a possible replacement
            count.changed_at = now
        needs_more_checks = count.tally.steadiness.needs_more_checks and count.tally.successes > 0
        if count.is_returning or needs_more_checks:
            yield Repeat(visit, now, is_urgent=True)
        is_suspected = 0 < count.tally.failures <= CONSECUTIVE and not self.is_left(visit)
        if is_suspected or now < count.changed_at + CALM_TIME:
            for peer in peers:
                of_peer = self.of_visit[peer]
                at = max(now, of_peer.tally.checked + REPEAT_SECONDS)
                yield Repeat(peer, at, is_urgent=count.is_returning if of_peer.fails else is_suspected)


@once_per_state
def _known_candidates(_: EngineState) -> dict[str, Set[str]]:
    """The candidates that have been found in a state, by the key of the access domain."""
    return {}
