"""Stores what a node learns about lines: those of the locations, and the fastest members for each line."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from functools import cache, partial
from math import inf

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import FoundLines
from trunkline.health.availability import Status, address_status, tasks_of
from trunkline.health.by_line import ByLine, locations_by_line
from trunkline.health.health_state import HealthState, ReportsByTask
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.lines.table import LineTable
from trunkline.node.node_status import NodeStatus
from trunkline.probes.assignment import line_rules
from trunkline.runtime.addresses import machine_addresses
from trunkline.runtime.threads import in_background, is_set_within
from trunkline.steering.choose import Owner
from trunkline.steering.ranking import Gain, Ranker, ranked_lists

INTERVAL = 2.0
"""Seconds between two looks."""

MAX_SHARE = 0.05
"""Maximum share of the time that is spent on rankings."""

MOVE_AFTER = 600.0
"""Seconds until the address of a location may change again. An agent with several addresses may use them in turn."""

Write = Callable[[Config, Sequence[Document], Sequence[Key], str], Awaitable[bool]]
"""Writes and deletes documents with a reason, unless they have changed since that config."""


class LocationLines:
    """Finds the lines of locations by their addresses. All nodes need the same, so they are stored.

    Nodes may see an agent at different addresses, so each replaces stored lines only when its own finding changes.
    """

    def __init__(self, node: NodeStatus, write: Write) -> None:
        self._node = node
        self._write = write
        self._addresses: dict[str, str] = {}
        self._moved: dict[str, float] = {}
        self._found: Mapping[str, tuple[str, ...]] = {}
        self._due = asyncio.Event()

    def note(self, place: str, address: str) -> None:
        """A location has sent reports from that address."""
        before = self._addresses.get(place)
        now = time.monotonic()
        if address and address != before and now >= self._moved.get(place, -inf) + MOVE_AFTER:
            self._moved[place] = now if before else -inf
            self._addresses[place] = address
            self._due.set()

    async def run(self) -> None:
        """Until cancelled. Line tables and locations may change at any time."""
        while True:
            await is_set_within(self._due, INTERVAL)
            self._due.clear()
            if self._node.publisher.compiled.config.revision:
                await self._store(self._node.config, self._node.publisher.compiler.table)

    async def _store(self, config: Config, table: LineTable) -> None:
        here = self._node.place
        known = config.locations | {here} if config.locations - {here} else frozenset()
        addresses = {place: [address] for place, address in self._addresses.items() if place not in config.nodes}
        if known:
            addresses[here] = self._own_addresses()
        found = {place: shared_lines(addresses[place], table) for place in known & addresses.keys()}
        put: list[FoundLines] = []
        deleted = [name for name in config.found_lines if name not in known]
        for place, lines in found.items():
            stored = config.found_lines.get(place)
            if stored and lines in (stored.lines, self._found.get(place)):
                continue
            if lines:
                put.append(FoundLines(name=place, lines=lines))
            elif stored:
                deleted.append(place)
        if await self._write(config, put, [(FoundLines.kind, name) for name in deleted], "the lines of locations"):
            self._found = found

    def _own_addresses(self) -> list[str]:
        """The addresses at which this node answers."""
        hosts = [host for host, _ in self._node.dns]
        return [*map(str, machine_addresses())] if {"0.0.0.0", "::"}.intersection(hosts) else hosts


def shared_lines(addresses: Iterable[str], table: LineTable) -> tuple[str, ...]:
    """The lines that all these addresses are on, without `default`. Addresses on no other line do not count."""
    found = [lines for one in addresses if (lines := table.find(one).lines) != (DEFAULT,)]
    return tuple(line for line in found[0] if line != DEFAULT and all(line in one for one in found)) if found else ()


class Rankings:
    """Keeps the rankings of the policy `fastest` up to date."""

    def __init__(self, node: NodeStatus, health: HealthState, write: Write) -> None:
        self._node = node
        self._health = health
        self._write = write
        self._gains: Mapping[Gain, float] = {}
        self._lists: tuple[object, object, Sequence[Owner]] = None, None, ()

    async def run(self) -> None:
        """Until cancelled."""
        while True:
            began = time.monotonic()
            if self._node.publisher.compiled.config.revision:
                await self.update(began)
            await asyncio.sleep(min(60.0, max(INTERVAL, (time.monotonic() - began) / MAX_SHARE)))

    async def update(self, now: float) -> None:
        """One look, at that time of a monotonic clock."""
        published = self._node.publisher.published
        config = published.compiled.config
        if self._lists[0] is not config.pools or self._lists[1] is not config.access_domains:
            self._lists = config.pools, config.access_domains, await in_background(ranked_lists, config)
        if not (self._lists[2] or config.rankings):
            return
        ranker = self.ranker(now)
        put, deleted = await in_background(ranker.documents_to_store, self._lists[2])
        self._gains = ranker.gains
        await self._write(config, put, deleted, "the fastest members")

    def ranker(self, now: float, assumed: ReportsByTask | None = None) -> Ranker:
        """The present times and health, for a look at that time of a monotonic clock. The `assumed` reports replace the
        real ones in deciding what a line reaches.

        While the brake holds changes, the order must not change either: what it holds has no time.
        """
        published = self._node.publisher.published
        config = published.compiled.config
        times = cache(partial(self._times, config))
        if published.held:
            return Ranker(config, published.availability, times, now)
        lines = locations_by_line({*config.locations, *config.found_lines}, config)
        status_of = cache(partial(self._status_by_line, config, lines, assumed or {}))

        def reaches(address: str, line: str) -> bool:
            """With health by line, the availability says so already. A failure for all lines is left to it too."""
            if config.settings.by_line or not status_of(address).is_split:
                return True
            return status_of(address).on(chain(line)).available

        return Ranker(config, published.availability, times, now, self._gains, reaches)

    def _status_by_line(
        self, config: Config, lines: ByLine[frozenset[str]], assumed: ReportsByTask, name: str
    ) -> Status:
        address = config.addresses[name]
        verdicts = {
            task: self._health.verdict_by_line(
                task, line_rules(config.monitors[task.monitor], lines, config), time.time(), assumed
            )
            for task in tasks_of(address, config)
        }
        return address_status(address, config, verdicts)

    def _times(self, config: Config, name: str) -> Mapping[str, float]:
        """Those of the first monitor of the address: different checks cannot be compared."""
        tasks = tasks_of(config.addresses[name], config)
        return self._health.times(tasks[0], time.time()) if tasks else {}
