"""Processes on a virtual clock. Each has its own event loop and time of day, and can be frozen or killed."""

import asyncio
import time
from collections import deque
from contextlib import ExitStack, contextmanager
from contextvars import copy_context
from heapq import heappop, heappush
from itertools import count
from unittest.mock import patch

FIRST_DAY = 1_800_000_000.0
"""The time of day at which a story begins, in seconds since the epoch."""

UPTIME = 10_000.0
"""What monotonic clocks show at that time."""

CLEANUP_SECONDS = 100


class Timeline:
    """Runs the callbacks of all processes in the order of their times. `now` is the true time since the beginning."""

    def __init__(self):
        self.now = 0.0
        self.errors = []
        self.world = Process(self)
        """Runs what happens outside the product."""
        self.current = self.world
        self.ready = deque()
        self._timers = []
        self._order = count()

    def schedule(self, at, handle):
        heappush(self._timers, (at, next(self._order), handle))

    def run(self, until):
        ready = self.ready
        timers = self._timers
        while ready or (timers and timers[0][0] <= until):
            if ready:
                handle = ready.popleft()
            else:
                at, _, handle = heappop(timers)
                self.now = max(self.now, at)
            if handle.callback is None:
                continue
            process = handle.process
            if process.is_halted:
                process.postponed.append(handle)
                continue
            if process is not self.current:
                self.enter(process)
            handle.context.run(handle.callback, *handle.arguments)
        self.now = max(self.now, until)

    def enter(self, process):
        """Makes the code that follows a part of this process."""
        self.current = process
        asyncio._set_running_loop(process)

    def end(self, processes):
        """Lets the main task of each process clean up, so that no coroutine is left for the garbage collector."""
        for _ in range(2):
            for process in processes:
                process.resume()
                for task in [process.main] if not process.main.done() else asyncio.all_tasks(process):
                    task.cancel()
            self.run(self.now + CLEANUP_SECONDS)

    @contextmanager
    def as_the_clock(self):
        """The module `time` shows the time of the running process. Work takes no time."""
        clocks = {
            "time": lambda: FIRST_DAY + self.now + self.current.clock_error,
            "monotonic": self.world.time,
            "process_time": lambda: 0.0,
        }
        with ExitStack() as stack:
            for name, clock in clocks.items():
                stack.enter_context(patch.object(time, name, clock))
            stack.callback(asyncio._set_running_loop, None)
            self.enter(self.world)
            yield


class Handle:
    __slots__ = ("arguments", "callback", "context", "process")

    def __init__(self, process, callback, arguments, context):
        self.process = process
        self.callback = callback
        self.arguments = arguments
        self.context = copy_context() if context is None else context

    def cancel(self):
        self.callback = None
        self.arguments = ()


class Process(asyncio.AbstractEventLoop):
    """The event loop of one process. What it would give to a thread runs at once."""

    def __init__(self, timeline, clock_error=0.0):
        self.clock_error = clock_error
        self.is_halted = False
        self.postponed = []
        self.main = None
        self._timeline = timeline

    def start(self, coroutine):
        self.main = self.create_task(coroutine)
        self.main.add_done_callback(self._note_end)

    def resume(self):
        self.is_halted = False
        self._timeline.ready.extend(self.postponed)
        self.postponed.clear()

    def work_for(self, seconds):
        """Lets time pass within a callback. All processes wait, as on one busy core."""
        self._timeline.now += seconds

    def _note_end(self, task):
        if not task.cancelled():
            self._timeline.errors.append(f"a process has ended with {task.exception()!r}")

    def time(self):
        return UPTIME + self._timeline.now

    def call_soon(self, callback, *arguments, context=None):
        handle = Handle(self, callback, arguments, context)
        self._timeline.ready.append(handle)
        return handle

    call_soon_threadsafe = call_soon

    def call_later(self, delay, callback, *arguments, context=None):
        return self.call_at(self.time() + delay, callback, *arguments, context=context)

    def call_at(self, when, callback, *arguments, context=None):
        """A timer is a microsecond late, or rounding could make code wait for the same moment again and again."""
        handle = Handle(self, callback, arguments, context)
        self._timeline.schedule(when - UPTIME + 1e-6, handle)
        return handle

    def create_future(self):
        return asyncio.Future(loop=self)

    def create_task(self, coroutine, **options):
        return asyncio.Task(coroutine, loop=self, **options)

    def run_in_executor(self, executor, work, *arguments):
        future = self.create_future()
        try:
            future.set_result(work(*arguments))
        except Exception as error:
            future.set_exception(error)
        return future

    def call_exception_handler(self, context):
        self._timeline.errors.append(f"{context['message']}: {context.get('exception')!r}")

    def get_debug(self):
        return False

    def is_running(self):
        return True

    def is_closed(self):
        return False
