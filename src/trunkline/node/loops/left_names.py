"""Reports the names that have failed over alone."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from trunkline.documents.access_domain import AccessDomain
from trunkline.health.web.leaving import observation_of
from trunkline.health.web.name_faults import NameFaults
from trunkline.impact.problems.left_pages import LeftPage, in_words, left_pages_of
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.results.problem_types import NAME_FAILED_OVER
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState


class LeftNameWatch(Loop):
    """It also tells the record of faults which of them a failover has replaced."""

    name = "left_names"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, faults: NameFaults, published: Callable[[], EngineState]) -> None:
        super().__init__()
        self._faults = faults
        self._published = published
        self._pages: Sequence[LeftPage] | None = None

    async def step(self, now: Now) -> Outcome:
        """Reads the stored failures. Those that are older than this process have had their alert."""
        state = self._published()
        if not state.config.documents:
            return Outcome()
        pages = await off_loop(lambda: left_pages_of(state), len(state.config.left_addresses))
        former = self._pages
        self._pages = pages
        self._faults.note_left({(page.key, page.address) for page in pages})
        if former and not pages:
            self._faults.was_repaired[NAME_FAILED_OVER.code] = all(map(self._works, former))
        if not pages:
            return Outcome()
        alert_times = {page.alerted_at for page in pages}
        is_resumed = former is None and max(alert_times) < now.wall - PROBLEM_DELAY
        finding = Finding(
            NAME_FAILED_OVER,
            in_words(pages, state.config),
            subjects=set(map(str, alert_times)),
            resumed_since=min(alert_times) if is_resumed else None,
            objects={AccessDomain.kind: {page.key for page in pages}},
            failing={page.address for page in pages},
        )
        return Outcome(findings=[finding])

    def _works(self, page: LeftPage) -> bool:
        """Whether the server's last responses for the name were good. A name also returns if no server is better."""
        faults = self._faults
        server = self._published().config.servers.of(page.address).name
        visits = (visit for visit in faults.visits_of_name.get(page.name, ()) if faults.server_of[visit] == server)
        asked = [visit for visit in visits if visit.domain and visit not in faults.obstacles]
        if not (asked and all(visit in faults.results for visit in asked)):
            return False
        observations = (observation_of(visit, faults.results[visit], faults.baselines) for visit in asked)
        return all(observation and observation.ok for observation in observations)
