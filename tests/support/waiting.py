"""How tests wait for a state that no event announces: `eventually` in plain code, `wait_until` in coroutines.

Both call `read` until `is_expected` accepts its result, and return that result. By default they accept any true value.
"""

import asyncio
import inspect
import time
from collections.abc import Awaitable, Callable

TIMEOUT = 120.0
"""Seconds after which a waiting test fails. This is far longer than a busy machine needs."""

PROCESS_POLL_INTERVAL = 0.02
"""Seconds between the first reads of `eventually`, each of which is often a request to another process."""

MAX_PROCESS_POLL_INTERVAL = 0.1
"""Seconds between its reads in a long wait, where frequent reads would only take CPU time from other tests."""

TASK_POLL_INTERVAL = 0.005
"""Seconds between two reads of `wait_until`, during which the other tasks run."""


def eventually[T](read: Callable[[], T], is_expected: Callable[[T], object] = bool) -> T:
    """Blocks until `read` returns an expected value. After the timeout, the test fails with the last value."""
    deadline = time.monotonic() + TIMEOUT
    interval = PROCESS_POLL_INTERVAL
    while True:
        value = read()
        if is_expected(value):
            return value
        assert time.monotonic() < deadline, f"still {value!r} after {TIMEOUT:g} s"
        time.sleep(interval)
        interval = min(interval * 1.1, MAX_PROCESS_POLL_INTERVAL)


async def wait_until[T](read: Callable[[], T | Awaitable[T]], is_expected: Callable[[T], object] = bool) -> T:
    """Lets other tasks run until `read`, which may be a coroutine function, returns an expected value.

    After the timeout, the test fails with the last value.
    """
    value = None
    try:
        async with asyncio.timeout(TIMEOUT) as timeout:
            while True:
                result = read()
                value = await result if inspect.iscoroutine(result) else result
                if is_expected(value):
                    return value
                await asyncio.sleep(TASK_POLL_INTERVAL)
    except TimeoutError as error:
        if not timeout.expired():
            raise
        raise AssertionError(f"still {value!r} after {TIMEOUT:g} s") from error
