"""Watches without queues: a watcher reads new writes, and then waits until it is notified of more.

The store keeps no state for a watch, so a cancelled watch needs no cleanup, and a slow watch costs no memory.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision, Write


class Notifier:
    """Wakes all tasks that wait for new writes.

    A task must call `next_event` first, then read the writes, and then wait for the event.
    """

    def __init__(self) -> None:
        self.closed = False
        self._next = asyncio.Event()

    def next_event(self) -> asyncio.Event:
        """The event that the next notification sets, so that no write between reading and waiting is missed."""
        return self._next

    def notify(self) -> None:
        """Announces new writes."""
        self._next.set()
        self._next = asyncio.Event()

    def close(self) -> None:
        """Announces that there will be no more writes."""
        self.closed = True
        self.notify()


async def follow(
    notifier: Notifier, after: Revision, fetch: Callable[[Revision], Awaitable[Sequence[Write]]]
) -> AsyncIterator[Write]:
    """Yields all writes after that revision, until the notifier is closed.

    `fetch(revision)` returns the next few writes. Raises StoreUnreadable if the next write was pruned.
    """
    while not notifier.closed:
        event = notifier.next_event()
        batch = await fetch(after)
        if not batch:
            await event.wait()
            continue
        for write in batch:
            if write.revision != after + 1:
                raise StoreUnreadable(Reason("writes_not_kept", revision=after))
            yield write
            after = write.revision
        del batch, write  # free their memory now: they may be large, and the wait for the next write may be long
