"""Keeps long searches for patterns out of the event loop, where they would delay all other checks."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import TypeVar

MAX_COST_IN_LOOP = 100_000
"""Searches up to this cost run in the event loop, because they take at most about a millisecond."""

Reply = TypeVar("Reply")
Result = TypeVar("Result")


async def run_search(search: Callable[[Reply], Result], reply: Reply, cost: int) -> Result:
    """The result of `search(reply)`. `cost` is the size of the patterns times the bytes of the reply.

    RE2 lets other threads run while it searches. All costly searches share one thread, so they use at most one core.
    """
    if cost <= MAX_COST_IN_LOOP:
        return search(reply)
    return await asyncio.get_running_loop().run_in_executor(_search_thread(), search, reply)


@cache
def _search_thread() -> ThreadPoolExecutor:
    return ThreadPoolExecutor(1, thread_name_prefix="patterns")
