"""Small web servers on loopback with scripted responses."""

import asyncio
import ssl
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress

Answer = Callable[[bytes, asyncio.StreamWriter], Awaitable[None]]
"""Reads the head of a request and writes anything; the connection is closed afterwards."""


@asynccontextmanager
async def serve(answer: Answer, host: str = "127.0.0.1", tls: ssl.SSLContext | None = None) -> AsyncIterator[int]:
    """A server during the block; returns its port."""
    # asyncio forgets a task when its client has gone. The garbage collector would then destroy one that still waits.
    answering: set[asyncio.Task] = set()

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.current_task()
        answering.add(task)
        task.add_done_callback(answering.discard)
        with suppress(ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError):
            await answer(await reader.readuntil(b"\r\n\r\n"), writer)
            await writer.drain()
        writer.close()

    try:
        async with await asyncio.start_server(accept, host, 0, ssl=tls) as server:
            yield server.sockets[0].getsockname()[1]
    finally:
        for task in answering:
            task.cancel()


def responding(status: str, body: bytes = b"", *headers: str) -> Answer:
    """Responds to every request with this status line, body and headers."""
    head = "\r\n".join([f"HTTP/1.1 {status}", f"Content-Length: {len(body)}", *headers, "", ""])

    async def answer(request: bytes, writer: asyncio.StreamWriter) -> None:
        writer.write(head.encode() + body)

    return answer
