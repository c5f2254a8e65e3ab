"""Writes the documents that a node changes by itself: active members, last available addresses, overrides.

Answers depend on them, so these changes take effect even if the store cannot be written.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.errors import StoreUnreadable
from trunkline.node.node_status import NodeStatus
from trunkline.node.upkeep import write_unless_changed
from trunkline.runtime.threads import in_background, is_set_within
from trunkline.steering.memory import documents_to_store

WRITE_TIMEOUT = 5.0
"""Seconds that a change waits for the store and for other writers. Then it takes effect without being stored."""

CLOCK_INTERVAL = 5.0
"""Maximum seconds between checks whether an override has expired: clocks may be adjusted."""


class OwnChanges:
    """Writes the changes that follow from publications and from the clock."""

    def __init__(self, node: NodeStatus) -> None:
        self._node = node
        self.override_ends = OverrideEnds()
        self._recompiled: set[str] = set()
        self._due = asyncio.Event()
        self._changed = asyncio.Event()
        self._planned = asyncio.Event()

    def domains_recompiled(self, keys: Collection[str]) -> None:
        """Called with the access domains that a publication recompiled."""
        self._recompiled.update(keys)
        self._due.set()

    def documents_changed(self) -> None:
        """Called when there are newer documents."""
        self._changed.set()
        self._planned.set()

    async def store_active_members(self) -> None:
        """Writes new active members and last available addresses after each publication that changes them."""
        tidied: Config | None = None
        while True:
            await self._due.wait()
            self._due.clear()
            keys = self._recompiled
            self._recompiled = set()
            published = self._node.publisher.published
            config = published.compiled.config
            tidy = config is not tidied
            try:
                put, deleted = await in_background(documents_to_store, config, published.availability, keys, tidy=tidy)
                if not await self.store(config, put, deleted, "new active members or last available addresses"):
                    self._recompiled.update(keys)  # tried again when the newer documents are published
            except BaseException:
                self.domains_recompiled(keys)  # for the next attempt
                raise
            tidied = config

    async def end_overrides(self) -> None:
        """Deletes each override when it expires."""
        while True:
            self._changed.clear()
            config = self._node.config
            remaining = self.override_ends.remaining(config)
            expired = [(Override.kind, name) for name, seconds in remaining.items() if seconds <= 0]
            await self._change(config, (), expired, "the override expired")
            if not expired:
                await is_set_within(self._changed, min([*remaining.values(), CLOCK_INTERVAL]) if remaining else None)

    async def store(self, config: Config, put: Sequence[Document], deleted: Sequence[Key], why: str) -> bool:
        """Stores what answers depend on, except what has to wait for a staged rollout. Returns False if others have
        changed it since that config."""
        delayed = self._node.staged.delayed([*((one.kind, one.key) for one in put), *deleted])
        put = [one for one in put if (one.kind, one.key) not in delayed]
        return await self._change(config, put, [key for key in deleted if key not in delayed], why)

    async def start_maintenance(self) -> None:
        """Replaces each maintenance by its drain when it starts, by the clock that is furthest behind."""
        while True:
            self._planned.clear()
            config = self._node.config
            now = self.override_ends.earliest() or time.time()
            remaining = {one.name: one.starts.timestamp() - now for one in config.maintenance.values()}
            due = [config.maintenance[name] for name, seconds in remaining.items() if seconds <= 0]
            drains = [one.drain(config.overrides.get(one.name), now) for one in due if one.name in config.addresses]
            started = [(Maintenance.kind, one.name) for one in due]
            if due:
                await self._change(config, [*filter(None, drains)], started, "planned maintenance starts")
            waits = [CLOCK_INTERVAL, *(seconds for seconds in remaining.values() if seconds > 0)]
            await is_set_within(self._planned, min(waits) if remaining else None)

    async def _change(self, config: Config, put: Sequence[Document], deleted: Sequence[Key], why: str) -> bool:
        """As `write_unless_changed`, but the change takes effect also if the store fails."""
        try:
            async with asyncio.timeout(WRITE_TIMEOUT):
                return await write_unless_changed(self._node, config, put, deleted, why)
        except (StoreUnreadable, TimeoutError):
            await self._node.documents.change_without_store(put, deleted)
            return True


class _Known(NamedTuple):
    """When this process got an override (monotonic clock), and whether that was when it was written."""

    at: float
    is_new: bool


class OverrideEnds:
    """When overrides end at this node.

    The times in an override are those of another clock, which may be wrong, and so may be the one of this node. Their
    difference is the duration, which the node measures from when it gets the override. It knows an override by its
    start, which stays the same when the address is renamed, or when an end is added later.

    `earliest` returns the time by that node's clock that is furthest behind, in seconds since the epoch; None while
    other nodes exist, but their clocks are not known.
    """

    def __init__(
        self, earliest: Callable[[], float | None] = time.time, monotonic: Callable[[], float] = time.monotonic
    ) -> None:
        self.earliest = earliest
        self._monotonic = monotonic
        self._known: dict[float, _Known] = {}
        self._has_begun = False

    def remaining(self, config: Config) -> Mapping[str, float]:
        """Seconds until each override ends that does so by itself; call it after every change of documents."""
        now = self._monotonic()
        overrides = config.overrides.values()
        first_seen = _Known(now, self._has_begun)
        self._known = {override.since: self._known.get(override.since, first_seen) for override in overrides}
        self._has_begun |= bool(config.revision)
        return {override.name: self._remaining(override, now) for override in overrides if override.expires is not None}

    def _remaining(self, override: Override, now: float) -> float:
        known = self._known[override.since]
        expires = override.expires or 0.0
        duration = expires - override.since - (now - known.at) if override.since else math.inf
        if known.is_new and override.since:
            return duration
        earliest = self.earliest()  # how long it has existed is not known otherwise
        return duration if earliest is None else min(duration, expires - earliest)
