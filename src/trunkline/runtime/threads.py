"""Runs blocking calls in threads, and decides which work may delay other work.

Python runs one thread at a time. Each additional busy thread therefore delays the event loop, which runs health checks.

No thread may get a lower priority. On a busy machine it would wait for a processor for seconds, and if it holds the GIL
or a lock of SQLite at that moment, the event loop waits too.
"""

import asyncio
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from weakref import WeakKeyDictionary

SWITCH_INTERVAL = 0.0001
"""Seconds for which a thread may compute while others wait; see sys.setswitchinterval().

Each health check waits for its turn several times. With Python's default of 5 ms and 500 checks per second, checks
began a second late while documents were compiled in a thread."""

MAX_OBJECTS_IN_LOOP = 64
"""Work on up to this many documents is done in the event loop. Work on more documents is done in a thread."""

MAX_WAIT_FOR_OPERATIONS = 20.0
"""The most seconds that background work waits for running operations; see `operation`."""

MAX_WAIT_FOR_TURN = 5.0
"""The most seconds that background work waits for other background work, which may be stuck on a hanging disk."""


async def off_loop[T](work: Callable[[], T], count: int) -> T:
    """Runs `work`, which processes `count` documents.

    With more than MAX_OBJECTS_IN_LOOP documents, the work runs in a thread, so that it does not delay health checks.
    """
    return await asyncio.to_thread(work) if count > MAX_OBJECTS_IN_LOOP else work()


def in_daemon_thread[**P, T](call: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> asyncio.Future[T]:
    """Runs a call in a new thread. Returns a future with its result or exception.

    The exception is RuntimeError if no thread can be started. Unlike the threads of asyncio.to_thread, such a thread
    does not delay the exit of the process, and a call that hangs does not block other calls.
    """
    loop = asyncio.get_running_loop()
    future: asyncio.Future[T] = loop.create_future()

    def settle(set_outcome: Callable[[], None]) -> None:
        if not future.cancelled():
            set_outcome()

    def run() -> None:
        try:
            set_outcome = partial(future.set_result, call(*args, **kwargs))
        except BaseException as error:
            set_outcome = partial(future.set_exception, error)
        with suppress(RuntimeError):  # the event loop is closed
            loop.call_soon_threadsafe(settle, set_outcome)

    try:
        threading.Thread(target=run, name=f"daemon {getattr(call, '__name__', 'call')}", daemon=True).start()
    except RuntimeError as error:
        future.set_exception(error)
    return future


def favor_event_loop() -> None:
    """Reduces the delay of the event loop while other threads compute. Call it once per process."""
    sys.setswitchinterval(SWITCH_INTERVAL)


async def is_set_within(event: asyncio.Event, seconds: float | None) -> bool:
    """Waits for the event, and returns whether it was set in time. If `seconds` is None, there is no time limit."""
    try:
        async with asyncio.timeout(seconds):
            return await event.wait()
    except TimeoutError:
        return False


class _Turns:
    """The state that decides when background work may run in one event loop."""

    def __init__(self) -> None:
        self.operations = 0
        """The number of running operations."""
        self.idle = asyncio.Event()
        """Set while no operation is running."""
        self.turn = asyncio.Lock()
        """Held by the background work that is running."""
        self.idle.set()


_turns_by_event_loop: WeakKeyDictionary[asyncio.AbstractEventLoop, _Turns] = WeakKeyDictionary()


def _turns() -> _Turns:
    return _turns_by_event_loop.setdefault(asyncio.get_running_loop(), _Turns())


@contextmanager
def operation() -> Iterator[None]:
    """Marks the block as an operation: urgent work, for which `in_background` waits."""
    turns = _turns()
    turns.operations += 1
    turns.idle.clear()
    try:
        yield
    finally:
        turns.operations -= 1
        if not turns.operations:
            turns.idle.set()


async def wait_for_operations(seconds: float) -> None:
    """Waits until all operations have ended, but for at most `seconds`."""
    await is_set_within(_turns().idle, seconds)


async def in_background[**P, T](work: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> T:
    """Runs work in a thread, once all operations and other background work have ended or the wait has timed out.

    Use it for work that no client waits for, such as saving files.
    """
    turns = _turns()
    await wait_for_operations(MAX_WAIT_FOR_OPERATIONS)
    has_turn = False
    with suppress(TimeoutError):
        async with asyncio.timeout(MAX_WAIT_FOR_TURN):
            has_turn = await turns.turn.acquire()
    try:
        return await asyncio.to_thread(work, *args, **kwargs)
    finally:
        if has_turn:
            turns.turn.release()
