"""A TCP proxy in front of a server: each byte takes some time, and answers can be held back."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Self
from urllib.parse import urlsplit

CHUNK_SIZE = 65_536


class SlowConnection:
    """`url` leads to the server at `target`, `delay` seconds away in each direction."""

    def __init__(self, target: str, delay: float = 0.0) -> None:
        self.delay = delay
        self._target = urlsplit(target)
        self._held = b""
        self._released = asyncio.Event()
        self._open: set[asyncio.StreamWriter] = set()
        self._running: set[asyncio.Future[object]] = set()
        self.url = ""
        self.is_holding = asyncio.Event()
        """Set each time that an answer of the server has arrived and is held."""

    @asynccontextmanager
    async def running(self) -> AsyncIterator[Self]:
        server = await asyncio.start_server(self._connect, "127.0.0.1", 0)
        self.url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        try:
            yield self
        finally:
            server.close()
            self._released.set()
            for writer in self._open:
                writer.close()
            if self._running:
                await asyncio.wait(self._running)

    def hold_answers(self, text: str) -> None:
        """The server gets requests with this text, but clients no answer until `release`."""
        self._held = text.encode()
        self._released.clear()

    def release(self) -> None:
        self._held = b""
        self._released.set()

    async def _connect(self, client: asyncio.StreamReader, answers: asyncio.StreamWriter) -> None:
        server, requests = await asyncio.open_connection(self._target.hostname, self._target.port)
        self._open |= {answers, requests}
        is_held = asyncio.Event()
        pumps = self._pump(client, requests, is_held), self._pump(server, answers, is_held, back=True)
        self._running |= {asyncio.ensure_future(pump) for pump in pumps}

    async def _pump(
        self, source: asyncio.StreamReader, sink: asyncio.StreamWriter, is_held: asyncio.Event, *, back: bool = False
    ) -> None:
        queue: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()
        sending = asyncio.create_task(self._send(queue, sink, is_held if back else None))
        with suppress(OSError):
            while data := await source.read(CHUNK_SIZE):
                if not back and data.startswith(b"POST "):
                    is_held.clear()
                if not back and self._held and self._held in data:
                    is_held.set()
                queue.put_nowait((asyncio.get_running_loop().time() + self.delay, data))
        queue.put_nowait((0.0, b""))
        await sending

    async def _send(
        self, queue: asyncio.Queue[tuple[float, bytes]], sink: asyncio.StreamWriter, is_held: asyncio.Event | None
    ) -> None:
        while True:
            due, data = await queue.get()
            if not data:
                break
            await asyncio.sleep(due - asyncio.get_running_loop().time())
            if is_held and is_held.is_set():
                self.is_holding.set()
                await self._released.wait()
            sink.write(data)
            with suppress(OSError):
                await sink.drain()
        sink.close()
