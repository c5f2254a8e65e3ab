"""Keeps long searches for patterns out of the event loop, where they would delay all other checks."""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from time import monotonic
from weakref import WeakValueDictionary

MAX_COST_IN_LOOP = 100_000
"""Searches up to this cost run in the event loop, because they take at most about a millisecond."""


_turns: WeakValueDictionary[tuple[asyncio.AbstractEventLoop, str], asyncio.Lock] = WeakValueDictionary()
"""A lock for each monitor that has costly searches. Only its holder may use the thread."""

_unfinished: dict[object, float] = {}
"""When each unfinished costly search was requested, the oldest first."""


async def run_search[Reply, Result](
    search: Callable[[Reply], Result], reply: Reply, cost: int, monitor: str = ""
) -> Result:
    """The result of `search(reply)`. `cost` is the size of the patterns times the bytes of the reply.

    RE2 lets other threads run while it searches. All costly searches share one thread, so they use at most one core.
    Monitors take turns at it, so the many searches of one `monitor` do not delay those of another.
    """
    if cost <= MAX_COST_IN_LOOP:
        return search(reply)
    loop = asyncio.get_running_loop()
    ticket = object()
    _unfinished[ticket] = monotonic()
    try:
        async with _turns.setdefault((loop, monitor), asyncio.Lock()):
            return await loop.run_in_executor(_search_thread(), search, reply)
    finally:
        del _unfinished[ticket]


def search_lateness() -> float:
    """For how many seconds the oldest unfinished search has kept its check waiting; 0 if there is none."""
    now = monotonic()
    return now - next(iter(_unfinished.values()), now)


@cache
def _search_thread() -> ThreadPoolExecutor:
    return ThreadPoolExecutor(1, thread_name_prefix="patterns")
