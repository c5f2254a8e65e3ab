"""One worker, as its parent sees it."""

import asyncio
import socket
import subprocess
import sys
from typing import Any

from trunkline import __version__
from trunkline.checks.prober import Outcome
from trunkline.checks.target import Target
from trunkline.checks.workers.channel import BEAT_INTERVAL, Beat, Channel, unpacked
from trunkline.runtime.threads import in_daemon_thread

BEATS_UNTIL_AVOIDED = 4
"""The parent counts missed beats, not seconds, because it may be paused itself."""

BEATS_UNTIL_KILLED = 80
"""Leaves time for the start on a busy machine."""


class Worker:
    """A process and its running checks. One that `is_retiring` gets no more checks, and ends after the last one."""

    def __init__(self) -> None:
        self.beat = Beat()
        self.is_ready = False
        self.is_retiring = False
        self.running: dict[int, asyncio.Future[Any]] = {}
        self._sent = 0
        self._missed_beats = 0
        self._channel = Channel(self._take, self._avoid, delay=0.002)

    def has_room(self, max_waiting: int) -> bool:
        is_full = self.beat.is_behind or self._sent - self.beat.begun >= max_waiting
        return self.is_ready and not self.is_retiring and not is_full

    async def run(self) -> int:
        """Runs the process until it is lost or has retired, and returns its exit code. Raises OSError."""
        command = [sys.executable, "-P", "-m", "trunkline.checks.workers.child", __version__]
        ours, theirs = socket.socketpair()
        with theirs:
            transport, _ = await asyncio.get_running_loop().create_unix_connection(lambda: self._channel, sock=ours)
            # In a group of its own, it gets no Ctrl-C, and the kernel ends it if it is stopped when the parent dies.
            process = await in_daemon_thread(lambda: subprocess.Popen(command, stdin=theirs.fileno(), process_group=0))
        try:
            while process.poll() is None and self._is_of_use():
                await asyncio.sleep(BEAT_INTERVAL)
                self._missed_beats += 1
                if self._missed_beats > BEATS_UNTIL_AVOIDED:
                    self._avoid()
        finally:
            transport.abort()
            process.kill()
            await asyncio.wait([in_daemon_thread(process.wait)], timeout=1)
        return process.returncode

    def _is_of_use(self) -> bool:
        has_retired = self.is_retiring and not self.running
        return self._missed_beats < BEATS_UNTIL_KILLED and not has_retired

    async def check(self, settings: bytes, target: Target, seconds: float) -> Outcome | None:
        """Like `check_address`, with the pickled monitor and destinations. None if the check has to be repeated."""
        self._sent += 1
        number = self._sent
        self.running[number] = asyncio.get_running_loop().create_future()
        self._channel.send((number, settings, target.endpoint, target.port, target.chosen, seconds))
        try:
            result = await self.running[number]
        finally:
            if self.running.pop(number, None):
                self._channel.send((number,))  # cancels it
        if isinstance(result, Exception):
            raise result
        return unpacked(result) if result else None

    def _take(self, message: Any) -> None:
        self.is_ready = True
        self._missed_beats = 0
        if isinstance(message, Beat):
            self.beat = message
            return
        number, result = message
        if (waiting := self.running.pop(number, None)) and not waiting.done():
            waiting.set_result(result)

    def _avoid(self) -> None:
        self.is_ready = False
        for waiting in self.running.values():
            if not waiting.done():
                waiting.set_result(None)
