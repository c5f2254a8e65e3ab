"""A time limit whose error can say what took too long."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager


@asynccontextmanager
async def deadline(seconds: float, make_error: Callable[[], Exception]) -> AsyncIterator[None]:
    """Cancels the block after that many seconds, and raises the error that `make_error` returns.

    `make_error` is called before the cancellation, so it can still see what the block is waiting for.
    """
    error: Exception | None = None

    def expire() -> None:
        nonlocal error
        error = make_error()
        timeout.reschedule(0)  # a time in the past, so the block is cancelled now

    timer = asyncio.get_running_loop().call_later(seconds, expire)
    try:
        async with asyncio.timeout(None) as timeout:
            yield
    except TimeoutError:
        if error is None:
            raise
        raise error from None
    finally:
        timer.cancel()
