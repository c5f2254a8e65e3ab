"""The program of a worker. Its standard input is a socket to the parent, and it exits when that closes."""

import asyncio
import os
import pickle
import signal
import socket
import sys
from collections import deque
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from time import monotonic
from typing import Any

import uvloop

from trunkline import __version__
from trunkline.checks.prober import timed_check, wait_for_turn
from trunkline.checks.searches import search_lateness
from trunkline.checks.target import Target
from trunkline.checks.workers.channel import BEAT_INTERVAL, MAX_WAITING, OTHER_VERSION, Beat, Channel, packed
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import reason_of
from trunkline.runtime.loop_load import busy_share, thread_times
from trunkline.runtime.memory import tune_gc

NICENESS = 3
"""Answers and decisions come first. With much more, other programs could starve the checks."""

MAX_WAIT = 0.5
"""A check that has waited for so many seconds goes back to the parent. After half of them, the worker is behind."""

BEATS_PER_LOAD = 20
"""The load is the average over so many beats."""

_read_settings = lru_cache(4096)(pickle.loads)


class Child:
    """Runs the checks that the parent sends; see `Worker.check`."""

    def __init__(self) -> None:
        self._channel = Channel(self._take, lambda: os._exit(0), delay=0.01)
        self._running: dict[int, asyncio.Task[None]] = {}
        self._turn = asyncio.Lock()
        self._received = 0
        self._begun = 0
        self._load = 0.0
        self._waited = 0.0

    async def run(self) -> None:
        link = socket.socket(fileno=os.dup(sys.stdin.fileno()))
        await asyncio.get_running_loop().create_unix_connection(lambda: self._channel, sock=link)
        times = deque([thread_times()], maxlen=BEATS_PER_LOAD)
        while True:
            self._beat()
            await asyncio.sleep(BEAT_INTERVAL)
            times.append(thread_times())
            if len(times) == BEATS_PER_LOAD:
                self._load = round(busy_share(times[0], times[-1]), 2)

    def _beat(self) -> None:
        lateness = max(self._waited, search_lateness())
        self._channel.send(Beat(self._begun, self._load, lateness, is_behind=self._waited > MAX_WAIT / 2))
        self._waited = 0.0

    def _take(self, message: tuple[Any, ...]) -> None:
        number, *request = message
        if request:
            self._received = number
            self._running[number] = asyncio.create_task(self._answer(number, request))
        elif task := self._running.pop(number, None):
            self._begun = max(self._begun, number)
            task.cancel()

    async def _answer(self, number: int, request: list[Any]) -> None:
        arrived = monotonic()
        await wait_for_turn(self._turn)
        waited = monotonic() - arrived
        self._waited = waited
        self._begun = max(self._begun, number)
        if number == self._received or number % (MAX_WAITING // 4) == 0:
            self._beat()
        result = await _check(*request) if waited < MAX_WAIT else None
        self._running.pop(number, None)
        self._channel.send((number, result))


async def _check(settings: bytes, endpoint: str, port: int, ip: str | None, seconds: float) -> object:
    """The packed outcome, or an error. None if the parent has to repeat the check."""
    try:
        monitor, destinations = _read_settings(settings)
        target = Target(endpoint, port, monitor.ip_version, destinations, chosen=ip, timeout=monitor.timeout)
        return packed(await timed_check(monitor, target, seconds))
    except CannotProbe as error:
        # After a redirect to another name. The parent knows more names, with which it can test the resolver.
        return None if reason_of(error).code.startswith("resolver_") else error
    except Exception as error:
        return RuntimeError(f"in a worker: {error!r}")


def main() -> None:
    if sys.argv[1] != __version__:
        sys.exit(OTHER_VERSION)
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # systemd signals all processes, but the parent checks until it exits
    with suppress(OSError):
        os.nice(NICENESS)
        Path("/proc/self/oom_score_adj").write_text("1000")  # if memory runs out, the kernel spares the parent
    tune_gc()
    uvloop.run(Child().run())


if __name__ == "__main__":
    main()
