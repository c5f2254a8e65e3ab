"""Counts changes, remembers which documents they affected, and wakes the tasks that wait for a change."""

import asyncio
from collections import deque
from collections.abc import Callable, Set
from itertools import islice

from trunkline.documents.config import Key

MAX_REMEMBERED_CHANGES = 64
"""Number of changes whose affected documents are remembered."""


class ChangeFeed:
    """The feed of one node. Use it only in the event loop's thread."""

    def __init__(self) -> None:
        self.count = 0
        """How often documents, answers or problems have changed."""
        self._recent: deque[Set[Key] | None] = deque(maxlen=MAX_REMEMBERED_CHANGES)
        self._changed = asyncio.Condition()
        self._notifying: set[asyncio.Task[None]] = set()

    async def notify(self, touched: Set[Key] | None = None) -> None:
        """Notes a change. `touched` are the documents whose status may have changed; None stands for all documents."""
        async with self._changed:
            self.count += 1
            self._recent.append(touched)
            self._changed.notify_all()

    def notify_soon(self, touched: Set[Key] | None = None) -> None:
        """Notes a change in a task of its own, for callers that cannot await."""
        task = asyncio.get_running_loop().create_task(self.notify(touched))
        self._notifying.add(task)
        task.add_done_callback(self._notifying.discard)

    def since(self, count: int) -> Set[Key] | None:
        """The documents whose status may have changed since `self.count` had the value `count`. None means that any
        document may have changed."""
        missed_count = self.count - count
        if not 0 <= missed_count <= len(self._recent):
            return None
        keys: set[Key] = set()
        for touched in islice(reversed(self._recent), missed_count):
            if touched is None:
                return None
            keys |= touched
        return keys

    async def wait_for_change(self, since: int, within: float) -> bool:
        """Waits until `count` differs from `since`. Returns False after `within` seconds."""
        return await self.until(lambda: self.count != since, within)

    async def until(self, condition: Callable[[], bool], within: float) -> bool:
        """Waits for a condition that is tested after each change. Returns False after `within` seconds."""
        try:
            async with asyncio.timeout(within), self._changed:
                await self._changed.wait_for(condition)
        except TimeoutError:
            return False
        return True
