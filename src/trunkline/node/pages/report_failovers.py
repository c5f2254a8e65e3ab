"""Reports the names that have failed over alone, and those that have only a server that is down."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from math import inf

from trunkline.documents.access_domain import AccessDomain
from trunkline.health.web.name_faults import NameFaults, StoredFailure, StoredPage
from trunkline.health.web.page_count import observation_of
from trunkline.impact.analyses import once_per_state
from trunkline.impact.problems.avoided_pages import AvoidedPage, Stranded, avoided_pages_of, in_words, on_down_servers
from trunkline.impact.problems.lost_pages import common_cause
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import NAME_FAILED_OVER, ONLY_DOWN_SERVER
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState
from trunkline.steering.failing_pages import all_stored_failures, stored_failures

STEP_SECONDS = 1.0
"""Seconds between two steps while it is unknown whether a move has helped."""

MAX_DOUBT_SECONDS = 30.0
"""Enough for three failed requests and their alert."""


class LeftNameWatch(Loop):
    """It also tells the record of faults which failures are stored, and which of them users avoid."""

    name = "left_names"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, faults: NameFaults, published: Callable[[], EngineState]) -> None:
        super().__init__()
        self._faults = faults
        self._published = published
        self._pages: Sequence[AvoidedPage] | None = None
        self._stranded: Finding | None = None
        self._stranded_ended = inf

    async def step(self, now: Now) -> Outcome:
        """Reads the stored failures. Those that are older than this process have had their alert.

        A name that has failed everywhere also moves to a server that comes back. That is a failover only once this
        server has served it. Until then the name keeps its critical problem.
        """
        state = self._published()
        if not state.config.documents:
            return Outcome()
        stored = await off_loop(lambda: _stored_failures(state), len(state.config.left_addresses))
        self._faults.note_stored(stored)
        self._faults.settle(now.monotonic)
        unserved = self._faults.without_known_replacement()
        pages = [page for page in avoided_pages_of(state) if page.name not in unserved]
        former = self._pages
        self._pages = pages
        if former and not pages:
            self._faults.was_repaired[NAME_FAILED_OVER.code] = all(map(self._works, former))
        stranded = on_down_servers(state) if pages else None
        findings = self._stranded_names(stranded, now, is_first=former is None)
        due_in = STEP_SECONDS if unserved or (findings and not stranded) else None
        self._faults.was_repaired[ONLY_DOWN_SERVER.code] = all(failure.is_avoided for failure in stored.values())
        if not pages:
            return Outcome(findings=findings, due_in=due_in)
        alert_times = {page.alerted_at for page in pages}
        is_resumed = former is None and max(alert_times) < now.wall - PROBLEM_DELAY
        finding = Finding(
            NAME_FAILED_OVER,
            in_words(pages, state.config),
            subjects=set(map(str, alert_times)),
            resumed_since=min(alert_times) if is_resumed else None,
            objects={AccessDomain.kind: {page.key for page in pages}},
            failing={page.address for page in pages},
            result=common_cause(pages),
            began=min(page.began.high for page in pages),
        )
        return Outcome(findings=[finding, *findings], due_in=due_in)

    def _stranded_names(self, stranded: Stranded | None, now: Now, *, is_first: bool) -> list[Finding]:
        """The problem of names that have only a server which is down. When that passes its checks again, it may still
        fail them. So the problem stays until they have been served, or have had the time to get their own."""
        if stranded:
            objects = {AccessDomain.kind: stranded.addresses_of.keys()}
            down = stranded.addresses
            self._stranded = Finding(ONLY_DOWN_SERVER, stranded.reason, down, objects=objects, failing=down)
            self._stranded_ended = inf
            return [replace(self._stranded, resumed_since=now.wall if is_first else None)]
        if self._stranded is None:
            return []
        self._stranded_ended = min(self._stranded_ended, now.monotonic)
        faults = self._faults
        lately = (visit for visit, at in faults.served_at.items() if at >= self._stranded_ended)
        served = {visit.domain for visit in lately if faults.is_in_view(visit)}
        is_served = served.issuperset(self._stranded.objects[AccessDomain.kind])
        if is_served or now.monotonic >= self._stranded_ended + MAX_DOUBT_SECONDS:
            self._stranded = None
            return []
        names = dict(self._stranded.reason.parameters)["names"]
        return [replace(self._stranded, reason=Reason("page_not_yet_seen", names=names))]

    def _works(self, page: AvoidedPage) -> bool:
        """Whether the server's last responses for the name were good. A name also returns if no server is better."""
        faults = self._faults
        server = self._published().config.servers.of(page.address).name
        visits = (visit for visit in faults.visits_of_name.get(page.name, ()) if faults.server_of[visit] == server)
        asked = [visit for visit in visits if visit.domain and visit not in faults.obstacles]
        if not (asked and all(visit in faults.results for visit in asked)):
            return False
        observations = (observation_of(visit, faults.results[visit], faults.baselines) for visit in asked)
        return all(observation and observation.ok for observation in observations)


@once_per_state
def _stored_failures(state: EngineState) -> Mapping[StoredPage, StoredFailure]:
    """What an operator overrules counts only as a part of a failure on all servers."""
    config = state.config
    avoided = {(page.key, page.address, page.name) for page in avoided_pages_of(state)}
    moved = {key for key, _, _ in avoided}
    failures = {}
    for key in filter(state.compiled.choices.__contains__, config.left_addresses):
        domain = config.access_domains[key]
        fails_everywhere = key not in moved and stored_failures(domain, config)
        for address, left in (all_stored_failures if fails_everywhere else stored_failures)(domain, config):
            page = key, address, left.name
            failures[page] = StoredFailure(str(left.alerted_at), page in avoided)
    return failures
