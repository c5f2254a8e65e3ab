"""The lock that lets one change at a time read and write the configuration of a node."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import AbstractAsyncContextManager, asynccontextmanager, nullcontext
from typing import Literal

from trunkline.errors import WriteTimeout
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import WRITES_BLOCKED

LOCK_TIMEOUT = 50.0
"""Seconds that a change waits for earlier changes. Clients give up after 60 s, and must learn the cause before that."""


class WriteLock(asyncio.Lock):
    """A lock with a deadline. When a change gives up waiting, a problem is reported until the lock is released."""

    def __init__(self, problems: Problems, timeout: float = LOCK_TIMEOUT) -> None:
        super().__init__()
        self._problems = problems
        self._timeout = timeout
        self._queue_of_clients = asyncio.Lock()

    @asynccontextmanager
    async def for_client(self) -> AsyncIterator[None]:
        """Holds the lock for a client of this node. All these clients share one place in the lock's queue, because a
        write from another node keeps all clients of that node waiting."""
        await self._acquire_after(self._queue_of_clients)
        try:
            yield
        finally:
            self.release()

    async def acquire(self) -> Literal[True]:
        """Raises WriteTimeout if earlier changes take too long."""
        return await self._acquire_after(nullcontext())

    async def _acquire_after(self, queue: AbstractAsyncContextManager[None]) -> Literal[True]:
        try:
            async with asyncio.timeout(self._timeout), queue:
                return await super().acquire()
        except TimeoutError:
            reason = Reason(WRITES_BLOCKED.code, seconds=round(self._timeout))
            if self.locked():
                self._problems.report(WRITES_BLOCKED, reason)
            raise WriteTimeout(reason) from None

    def release(self) -> None:
        """Lets the next change begin."""
        super().release()
        self._problems.clear(WRITES_BLOCKED)
