"""A time limit that does not count the time in which this process was suspended or got no CPU time."""

import asyncio
from collections.abc import Callable
from contextvars import ContextVar
from types import TracebackType
from typing import Self

MIN_PARTS = 10
"""A time limit is divided into at least this many parts. Each part has a timer of its own."""

MAX_PART_SECONDS = 0.25
"""Maximum length of a part in seconds, so that short pauses are detected within long limits too."""

LAST_READ_SECONDS = 0.001
"""Seconds between the end of the limit and the timeout. They give the event loop one more iteration to read data that
has already arrived."""

ITERATIONS_PER_CONNECTION = 10
"""So many iterations of the event loop suffice for a connection with TLS and a request, if the server takes no time."""

HARMFUL_PAUSE_SECONDS = 0.5
"""A pause of this process that lasts at least this many seconds can break a connection or lose a datagram."""

_innermost: ContextVar[TimeLimit | None] = ContextVar("time_limit", default=None)


def note_wait(is_unanswered: Callable[[], bool]) -> None:
    """Tells the time limit of this task that only the server can make progress while `is_unanswered` returns True.

    A busy event loop does not delay a handshake, which the kernel makes. So it must not lengthen the limit: when a data
    centre falls silent, the failover keeps the loop busy while the last of its checks run.
    """
    limit = _innermost.get()
    if limit and limit.task is asyncio.current_task():
        limit.is_unanswered = is_unanswered


def note_connection() -> None:
    """Tells the time limit that a server has accepted a connection, on which it has to wait for this process too."""
    if limit := _innermost.get():
        limit.has_connected = True
        limit.own_iterations += ITERATIONS_PER_CONNECTION


class TimeLimit:
    """Like asyncio.timeout, but counts only time in which the event loop was running.

    After a pause the event loop runs its timers before it reads its sockets. So a timer that fires late does not show
    that the server is late. The limit is therefore divided into parts, and a part that ended late is repeated. There
    are at most as many repeats as parts, so a process that always gets too little CPU time does not wait forever.

    Each step of a conversation also waits for the next iteration of the loop. These iterations are added at the end of
    the limit. They take microseconds on an idle loop, and on a slow one about as long as the server was kept waiting.
    """

    def __init__(self, seconds: float) -> None:
        self.lost = 0.0
        """The seconds that were lost to pauses of this process, and that do not count towards the limit."""
        self.task: asyncio.Task[object] | None = None
        self.is_unanswered: Callable[[], bool] | None = None
        """See `note_wait`."""
        self.has_connected = False
        self.own_iterations = 0
        """The iterations of the event loop that are still to be added; see `note_connection`."""
        parts = max(MIN_PARTS, round(seconds / MAX_PART_SECONDS))
        self._part_seconds = seconds / parts
        self._parts_left = parts
        self._repeats_left = parts
        self._timeout = asyncio.Timeout(None)

    @property
    def paused(self) -> bool:
        """Whether this process was paused for so long that connections may have broken or datagrams been lost."""
        return self.lost >= HARMFUL_PAUSE_SECONDS

    async def __aenter__(self) -> Self:
        self._loop = asyncio.get_running_loop()
        await self._timeout.__aenter__()
        self.task = asyncio.current_task()
        self._outer = _innermost.get()
        _innermost.set(self)
        self._begin_part(self._loop.time())
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self._timer.cancel()
        del self._timer  # its context refers to this limit, so only the garbage collector could free each check
        self.task = None
        self.is_unanswered = None
        _innermost.set(self._outer)
        await self._timeout.__aexit__(kind, error, traceback)

    def _begin_part(self, now: float) -> None:
        self._ends = now + self._part_seconds
        self._timer: asyncio.Handle = self._loop.call_at(self._ends, self._end_part)

    def _end_part(self) -> None:
        now = self._loop.time()
        lateness = now - self._ends
        if lateness <= self._part_seconds / 2:
            self._parts_left -= 1
            now = self._ends  # the next part begins at the planned time, so that small delays do not add up
        elif lateness < HARMFUL_PAUSE_SECONDS and self.is_unanswered and self.is_unanswered():
            missed_parts = int(lateness / self._part_seconds)
            self._parts_left = max(0, self._parts_left - 1 - missed_parts)
            now = self._ends + missed_parts * self._part_seconds
        else:
            self.lost += lateness
            self._repeats_left -= 1
        if self._parts_left and self._repeats_left:
            self._begin_part(now)
        else:
            self._timer = self._loop.call_later(LAST_READ_SECONDS, self._expire)

    def _expire(self) -> None:
        if self.own_iterations:
            self.own_iterations -= 1
            self._timer = self._loop.call_soon(self._expire)
        else:
            # Cancels in the next iteration, so that tasks that were just woken by data run first.
            self._timeout.reschedule(self._loop.time())
