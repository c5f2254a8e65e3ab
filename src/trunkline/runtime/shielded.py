"""Waits for work that continues if the caller is cancelled."""

import asyncio
from collections.abc import Awaitable


async def shielded[T](work: Awaitable[T]) -> T:
    """The result of the work. After a cancellation, asyncio logs an error of the work only if nobody else takes it.

    `asyncio.shield` logs that error with a traceback even if another caller handles it.
    """
    future = asyncio.ensure_future(work)
    if not future.done():
        await asyncio.wait({future})
    return future.result()
