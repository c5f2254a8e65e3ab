"""Runs blocking calls in threads, and decides which work may delay other work.

Python runs one thread at a time: each additional thread that computes delays the event loop, and so health checks.
"""

from __future__ import annotations

import asyncio
import os
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import ParamSpec, TypeVar
from weakref import WeakKeyDictionary

SWITCH_INTERVAL = 0.0001
"""Seconds for which a thread may compute while others wait; see sys.setswitchinterval(). With Python's default of 5 ms,
health checks began a second late while documents were compiled in a thread (500 checks per second): each check waits
several times."""

LOWEST_PRIORITY = 19
"""See nice(1). On Linux each thread has a priority of its own."""

MAX_OBJECTS_IN_LOOP = 64
"""Up to this many access domains or other documents are processed in the event loop."""

MAX_WAIT_FOR_OPERATIONS = 20.0
"""Seconds that background work waits for operations."""

MAX_WAIT_FOR_TURN = 5.0
"""Seconds that background work waits for other background work, which may be writing to a disk that hangs."""

P = ParamSpec("P")
T = TypeVar("T")


async def off_loop(work: Callable[[], T], count: int) -> T:
    """Runs `work` in a thread if it processes many documents, so that it does not delay health checks."""
    return await asyncio.to_thread(work) if count > MAX_OBJECTS_IN_LOOP else work()


def in_daemon_thread(call: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> asyncio.Future[T]:
    """Runs a call in a new thread. The future has its result or exception; RuntimeError if no thread can be started.

    Unlike the threads of asyncio.to_thread, these do not delay the exit of the process, and a call that hangs does not
    block others.
    """
    loop = asyncio.get_running_loop()
    future: asyncio.Future[T] = loop.create_future()

    def settle(outcome: Callable[[], None]) -> None:
        if not future.cancelled():
            outcome()

    def run() -> None:
        try:
            outcome = partial(future.set_result, call(*args, **kwargs))
        except BaseException as error:
            outcome = partial(future.set_exception, error)
        with suppress(RuntimeError):  # the event loop is closed
            loop.call_soon_threadsafe(settle, outcome)

    try:
        threading.Thread(target=run, name=f"daemon {getattr(call, '__name__', 'call')}", daemon=True).start()
    except RuntimeError as error:
        future.set_exception(error)
    return future


def yield_to_other_threads() -> None:
    """Gives the current thread the lowest priority. Use it for work that runs outside Python and is not awaited."""
    with suppress(OSError):
        os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), LOWEST_PRIORITY)


def favor_event_loop() -> None:
    """Reduces the delay of the event loop while other threads compute. Call it once per process."""
    sys.setswitchinterval(SWITCH_INTERVAL)


async def is_set_within(event: asyncio.Event, seconds: float | None) -> bool:
    """Whether the event is set within that time; None: waits as long as it takes.

    In Python 3.11 asyncio.wait_for() loses a cancellation that comes at the same moment as the event, so that a loop
    would never end.
    """
    try:
        async with asyncio.timeout(seconds):
            return await event.wait()
    except TimeoutError:
        return False


class _Turns:
    """What background work in one event loop waits for: operations, and other background work."""

    def __init__(self) -> None:
        self.operations = 0
        self.idle = asyncio.Event()
        self.turn = asyncio.Lock()
        self.idle.set()


_turns_by_event_loop: WeakKeyDictionary[asyncio.AbstractEventLoop, _Turns] = WeakKeyDictionary()


def _turns() -> _Turns:
    return _turns_by_event_loop.setdefault(asyncio.get_running_loop(), _Turns())


@contextmanager
def operation() -> Iterator[None]:
    """Background work waits until this context ends."""
    turns = _turns()
    turns.operations += 1
    turns.idle.clear()
    try:
        yield
    finally:
        turns.operations -= 1
        if not turns.operations:
            turns.idle.set()


async def in_background(work: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> T:
    """Runs work in a thread after operations and other background work have ended, or after a limited time. Use it
    for work that no client waits for, such as saving files."""
    turns = _turns()
    await is_set_within(turns.idle, MAX_WAIT_FOR_OPERATIONS)
    has_turn = False
    with suppress(TimeoutError):
        async with asyncio.timeout(MAX_WAIT_FOR_TURN):
            has_turn = await turns.turn.acquire()
    try:
        return await asyncio.to_thread(work, *args, **kwargs)
    finally:
        if has_turn:
            turns.turn.release()
