"""Keeps the faults of web sites across changes of the configuration and across restarts."""

import asyncio
from collections.abc import Callable, Mapping, Set
from functools import partial
from pathlib import Path

from trunkline.documents.config import Config
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.web.name_faults import NameFaults, absent_symptoms
from trunkline.health.web.page_count import Counted
from trunkline.health.web.response import Response
from trunkline.health.web.shared_names import acceptance_times, guessed_names
from trunkline.health.web.visits import find_visits
from trunkline.impact.analyses import once_per_state, outages_of
from trunkline.impact.problems.outages import passes_while_drained
from trunkline.node.loops.loop import Now
from trunkline.node.pages.count import PageCounts
from trunkline.node.pages.name_faults_file import SavedFault, SavedFaults, read_name_faults, write_name_faults
from trunkline.results.problem_types import ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState
from trunkline.steering.choice import distinct_choices

Responses = Mapping[tuple[str, str], Response]
"""By public name and endpoint."""


class PageRecord:
    """PageRequests and PassedCheckWatch both add their results to `faults`, whose visits are of `config`."""

    def __init__(
        self,
        location: str,
        published: Callable[[], EngineState],
        file: Path,
        may_save: Callable[[], bool],
    ) -> None:
        self.faults = NameFaults(self._is_in_service, Counted())
        self.counts = PageCounts(self.faults, published)
        self.config = Config()
        self.location = location
        self.published = published
        self._file = file
        self._may_save = may_save
        self._resolutions = NOTHING_RESOLVED
        self._saved = SavedFaults(set(), {}, {})
        self.saved_since: dict[str, float] = {}
        """As in `SavedFaults`, until the problems are resumed."""
        self.resumed_alerts: set[tuple[ProblemType, str]] = set()
        self._trials: list[tuple[int, Responses]] = []
        self._following = asyncio.Lock()

    def note_trial(self, revision: int, responses: Responses) -> None:
        """A page that has worked in the trial of this write has a fault if it fails before its first turn."""
        if responses:
            self._trials.append((revision, responses))

    async def follow(self, now: Now) -> None:
        """Brings the record up to date with the configuration."""
        await self._follow_config(now)
        while self._trials and self._trials[0][0] <= self.config.revision:
            _, responses = self._trials.pop(0)
            for (name, endpoint), response in responses.items():
                for visit in self.faults.visits_of_name.get(name, ()):
                    if visit.domain and visit.endpoint == endpoint:
                        self.faults.baselines.learn(visit, absent_symptoms(visit, response))

    async def _follow_config(self, now: Now) -> None:
        """Derives the visits from a new configuration. With the first one, resumes the saved faults."""
        async with self._following:
            published = self.published()
            config = published.compiled.config
            resolutions = published.current.resolutions
            if (config is self.config and resolutions is self._resolutions) or not config.documents:
                return
            visits = await off_loop(partial(find_visits, config, self.location, resolutions), len(config.documents))
            is_first = not self.config.documents
            if is_first:
                self._resume(await asyncio.to_thread(read_name_faults, self._file, visits), now.monotonic)
            self.config = config
            self._resolutions = resolutions
            if is_first or visits != self.faults.server_of:
                self.faults.expect(visits, now.monotonic)
            guessed = guessed_names(self.faults.visits_of_name, config)
            self.faults.accept(acceptance_times(config), guessed, now.monotonic)

    def _resume(self, saved: SavedFaults, now: float) -> None:
        self._saved = saved
        self.saved_since = dict(saved.since)
        self.resumed_alerts = {(fault.symptom.problem_type, fault.alert) for fault in saved.faults}
        self.faults.resume(saved.seen_without, ((fault.visit, fault.resumed(now)) for fault in saved.faults))
        self.counts.resume()

    async def save(self, faults: Set[SavedFault], since: Mapping[str, float]) -> None:
        """Writes the file if these reported faults, or what has worked, have changed."""
        saved = SavedFaults(faults, dict(self.faults.baselines.seen_without), since)
        if saved != self._saved and self._may_save():
            self._saved = saved
            await asyncio.to_thread(write_name_faults, self._file, saved)

    def _is_in_service(self, address: str) -> bool:
        """False for an address that is down or disabled, or drained while others serve its names."""
        state = self.published()
        status = state.current.addresses.get(address)
        return status is not None and (status.anywhere.available or address in _drained_in_answers(state))


@once_per_state
def _drained_in_answers(state: EngineState) -> Set[str]:
    outages = outages_of(state) if state.config.overrides else ()
    choices = (state.compiled.choices.get(key, {}) for outage in outages for key in outage.keys)
    pools = (pool for of_name in choices for choice in distinct_choices(of_name) for pool in choice.pools)
    answered = {address.name for pool in pools for address in pool.addresses}
    return {name for name in answered if passes_while_drained(name, state.current.addresses, state.config)}
