"""Keeps the rankings of the policy `fastest` up to date."""

import time
from collections.abc import Mapping, Sequence
from functools import cache, partial
from typing import NamedTuple

from trunkline.documents.active_members import Owner
from trunkline.documents.config import Config
from trunkline.health.address_status import address_status, tasks_of
from trunkline.health.assignment import voting_of
from trunkline.health.by_line import ByLine, locations_by_line
from trunkline.health.health_state import HealthState, ReportsByTask
from trunkline.health.status import Status
from trunkline.lines.catalogue import chain
from trunkline.node.answers.publisher import Publisher
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import in_background
from trunkline.steering.ranking import Gain, Ranker, ranked_lists


class _RankedLists(NamedTuple):
    """A cached search for lists with the policy `fastest`. `owners` is the result. `pools` and `access_domains` are the
    mappings that were searched, kept only to notice when they are replaced."""

    pools: object = None
    access_domains: object = None
    owners: Sequence[Owner] = ()


class Rankings(Loop):
    """Stores the order of the members for each line, from the response times of health checks."""

    name = "rankings"
    interval = 2.0
    max_cpu_share = 0.05

    def __init__(self, publisher: Publisher, health: HealthState) -> None:
        super().__init__()
        self._publisher = publisher
        self._health = health
        self._gains: Mapping[Gain, float] = {}
        self._lists = _RankedLists()

    async def step(self, now: Now) -> Outcome:
        """Finds the rankings that have changed."""
        config = self._publisher.published.compiled.config
        if not config.revision:
            return Outcome()
        owners = await self._owners(config)
        if not (owners or config.rankings):
            return Outcome()
        ranker = self.ranker(now.monotonic)
        put, deleted = await in_background(ranker.documents_to_store, owners)
        self._gains = ranker.gains
        reason = Reason("change_fastest_members")
        change = DerivedChange(config, reason, put, deleted, is_urgent=True, waits_for_rollout=True)
        return Outcome(change)

    def ranker(self, now: float, assumed: ReportsByTask | None = None) -> Ranker:
        """A ranker with the current response times and health. `now` is a monotonic time.

        If there are `assumed` reports, they are used in place of the real ones to decide which servers a line reaches.

        While the brake holds changes, the order must not change either, because the held servers have no response time.
        """
        published = self._publisher.published
        config = published.compiled.config
        times = cache(partial(self._response_times, config))
        if published.held:
            before_failures = published.availability.with_statuses(config, published.held.statuses)
            return Ranker(config, before_failures, times, now)
        lines = locations_by_line({*config.locations, *config.found_lines}, config)
        status_of = cache(partial(self._status_by_line, config, lines, assumed or {}))

        def reaches(address: str, line: str) -> bool:
            """Whether the locations on the line reach the address.

            The result is always True if `settings.by_line` is on, or if the address is down on all lines. In both
            cases the availability already excludes the address where it is down.
            """
            if config.settings.by_line or not status_of(address).is_split:
                return True
            return status_of(address).on(chain(line)).available

        return Ranker(config, published.availability, times, now, self._gains, reaches)

    async def _owners(self, config: Config) -> Sequence[Owner]:
        """The pools and access domains with the policy `fastest`. Cached until any pool or access domain changes."""
        if self._lists.pools is not config.pools or self._lists.access_domains is not config.access_domains:
            owners = await in_background(ranked_lists, config)
            self._lists = _RankedLists(config.pools, config.access_domains, owners)
        return self._lists.owners

    def _status_by_line(
        self, config: Config, lines: ByLine[frozenset[str]], assumed: ReportsByTask, name: str
    ) -> Status:
        address = config.addresses[name]
        verdicts = {}
        resolutions = self._publisher.current.resolutions
        for task in tasks_of(address, config, resolutions):
            voting = voting_of(config.monitors[task.monitor], config, self._health.location, lines)
            reports = assumed.get(task) or self._health.reports.get(task, {})
            verdicts[task] = voting.verdict(reports.values(), time.time())
        return address_status(address, config, verdicts, resolutions)

    def _response_times(self, config: Config, name: str) -> Mapping[str, float]:
        """The response times of an address, by location. Only its first monitor counts, because times of different
        checks cannot be compared.

        For a flattened address, a location's time is the time of the fastest IP address. That is normally the IP
        address which clients on the location's line get.
        """
        tasks = tasks_of(config.addresses[name], config, self._publisher.current.resolutions)
        times: dict[str, float] = {}
        for task in tasks:
            if (task.monitor, task.port) == (tasks[0].monitor, tasks[0].port):
                for location, seconds in self._health.times(task, time.time()).items():
                    times[location] = min(seconds, times.get(location, seconds))
        return times
