"""HTTP servers that answer, refuse or hang on request, and a record of their state."""

import asyncio
import ctypes
import threading
from collections.abc import Coroutine, Mapping, Sequence
from contextlib import suppress
from time import monotonic
from typing import Any, Literal

from tests.faults.testbed.judge import Interruption, Period
from tests.faults.testbed.timeline import Timeline

PORT = 8080
RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 3\r\nConnection: close\r\n\r\nok\n"

Failure = Literal["refuses", "hangs", "is cut off"]

CUT_OFF = "behind-the-cut"
"""A server that is cut off hangs only for requests with this text."""

CLONE_NEWNET = 0x40000000

LATE = 0.02
"""Seconds by which the loop of the servers may be late before that counts as an interruption."""


class Servers:
    """All servers, in one thread; `endpoints` by name. With `apart` that thread has a network namespace of its own.

    At `other` addresses somebody answers too, all the time.

    They listen once `listen` was called: with `apart` their addresses have to be made first, in the namespace of the
    thread `thread_id`.
    """

    def __init__(
        self, endpoints: Mapping[str, str], timeline: Timeline, *, apart: bool = False, other: Sequence[str] = ()
    ) -> None:
        self.endpoints = endpoints
        self._timeline = timeline
        self._apart = apart
        self._other = other
        self.thread_id = 0
        self._since: dict[str, tuple[float, bool]] = {}
        self._past: list[Period] = []
        self._hanging: dict[str, bytes] = {}
        """With the text in the requests for which they do."""
        self._listening: dict[str, asyncio.Server] = {}
        self.latency = 0.01
        """Seconds that an answer takes."""
        self.interruptions: list[Interruption] = []
        self._begun = threading.Event()
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._run, name="servers", daemon=True)
        self._thread.start()
        self._begun.wait()

    def listen(self) -> None:
        """All of them answer from now on."""
        for name in self.endpoints:
            self.recover(name)
        for address in self._other:
            self._call(self._listen(address, address))

    def fail(self, name: str, how: Failure) -> None:
        """From now on it is down: it refuses connections, or takes them and is silent."""
        self._call(self._fail(name, how))
        self._changed(name, up=False, how=how)

    def recover(self, name: str) -> None:
        """From now on it answers."""
        self._call(self._recover(name))
        self._changed(name, up=True, how="answers")

    def is_up(self, name: str) -> bool:
        """The state that was last requested."""
        return self._since[name][1]

    def changed_at(self, name: str) -> float:
        """Since when it is as it is."""
        return self._since[name][0]

    @property
    def periods(self) -> list[Period]:
        """Every state that each server was in, the present ones without an end."""
        return [*self._past, *(Period(name, up, since) for name, (since, up) in self._since.items())]

    def stop(self) -> None:
        """Ends the thread."""
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join(10)

    def _changed(self, name: str, *, up: bool, how: str) -> None:
        now = monotonic()
        if before := self._since.get(name):
            self._past.append(Period(name, before[1], before[0], now))
        self._since[name] = now, up
        self._timeline.note("server", f"{name} {how}", now)

    def _call(self, work: Coroutine[Any, Any, None]) -> None:
        asyncio.run_coroutine_threadsafe(work, self._loop).result(10)

    def _run(self) -> None:
        if self._apart and ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "no network namespace for the servers")
        self.thread_id = threading.get_native_id()
        self._begun.set()
        watching = self._loop.create_task(self._watch_delays())
        self._loop.run_forever()
        watching.cancel()

    async def _watch_delays(self) -> None:
        """A server that runs late on a busy machine is not one that hangs."""
        before = monotonic()
        while True:
            await asyncio.sleep(0.02)
            now = monotonic()
            if now - before - 0.02 > LATE:
                self.interruptions.append(Interruption(before, now, now - before - 0.02))
            before = now

    async def _fail(self, name: str, how: Failure) -> None:
        if how != "refuses":
            self._hanging[name] = CUT_OFF.encode() if how == "is cut off" else b""
        elif listening := self._listening.pop(name, None):
            listening.close()

    async def _recover(self, name: str) -> None:
        self._hanging.pop(name, None)
        if name not in self._listening:
            await self._listen(name, self.endpoints[name])

    async def _listen(self, name: str, address: str) -> None:
        async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            await self._answer(name, reader, writer)

        self._listening[name] = await asyncio.start_server(answer, address, PORT, reuse_address=True)

    async def _answer(self, name: str, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError, asyncio.IncompleteReadError, asyncio.LimitOverrunError):
            request = await reader.readuntil(b"\r\n\r\n")
            await asyncio.sleep(self.latency)
            if name in self._hanging and self._hanging[name] in request:
                await reader.read()  # until the client gives up
            else:
                writer.write(RESPONSE)
                await writer.drain()
        writer.close()


def names_of(endpoints: Mapping[str, str]) -> dict[str, str]:
    """The server of each endpoint."""
    return {endpoint: name for name, endpoint in endpoints.items()}
