"""The lock that lets one change at a time read and write the configuration of a node."""

import asyncio
import math
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Literal

from trunkline.errors import Conflict, WriteTimeout
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import WRITES_BLOCKED

LOCK_TIMEOUT = 50.0
"""Seconds that a change waits for earlier changes. Clients give up after 60 s, and must learn the cause before that."""

KEPT_TURN = 1.0
"""The most seconds that clients wait for another node to repeat a write that was overtaken."""


class WriteLock(asyncio.Lock):
    """A lock with a deadline. When a change gives up waiting, a problem is reported until the lock is released."""

    def __init__(self, problems: Problems, timeout: float = LOCK_TIMEOUT) -> None:
        super().__init__()
        self._problems = problems
        self._timeout = timeout
        self._queue_of_clients = asyncio.Lock()
        self._admits_clients = asyncio.Event()
        self._admits_clients.set()
        self._may_keep_turn = True
        self._last_client_left_at = -math.inf

    @asynccontextmanager
    async def for_client(self) -> AsyncIterator[None]:
        """Holds the lock for a client of this node. All these clients share one place in the lock's queue, because a
        write from another node keeps all clients of that node waiting."""
        async with self._deadline(), self._queue_of_clients:
            await super().acquire()
            while not self._admits_clients.is_set():
                super().release()
                await self._wait_for_other_node()
                await super().acquire()
        self._may_keep_turn = True
        try:
            yield
        finally:
            self._last_client_left_at = time.monotonic()
            self.release()

    @asynccontextmanager
    async def for_other_node(self) -> AsyncIterator[None]:
        """Holds the lock for a write of another node. If that write was overtaken while clients are busy, the node
        keeps its turn for one more attempt. Otherwise its copy would be outdated at each attempt."""
        async with self:
            self._admits_clients.set()
            try:
                yield
            except Conflict:
                has_recent_client = time.monotonic() - self._last_client_left_at < KEPT_TURN
                if self._may_keep_turn and (has_recent_client or self._queue_of_clients.locked()):
                    self._may_keep_turn = False
                    self._admits_clients.clear()
                raise

    async def _wait_for_other_node(self) -> None:
        with suppress(TimeoutError):
            await asyncio.wait_for(self._admits_clients.wait(), KEPT_TURN)
        self._admits_clients.set()

    async def acquire(self) -> Literal[True]:
        """Raises WriteTimeout if earlier changes take too long."""
        async with self._deadline():
            return await super().acquire()

    @asynccontextmanager
    async def _deadline(self) -> AsyncIterator[None]:
        try:
            async with asyncio.timeout(self._timeout):
                yield
        except TimeoutError:
            reason = Reason(WRITES_BLOCKED.code, seconds=round(self._timeout))
            if self.locked():
                self._problems.report(WRITES_BLOCKED, reason)
            raise WriteTimeout(reason) from None

    def release(self) -> None:
        """Lets the next change begin."""
        super().release()
        self._problems.clear(WRITES_BLOCKED)
