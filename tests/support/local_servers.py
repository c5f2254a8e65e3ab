"""A webhook and a mail server on loopback, controlled by tests."""

import asyncio
import json
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from email import message_from_bytes
from email.message import Message
from email.policy import default
from typing import Any
from urllib.parse import parse_qsl

from aiosmtpd.smtp import SMTP, Envelope, Session


def _parsed(body: bytes) -> dict[str, Any]:
    """JSON, or the fields of a form."""
    try:
        return json.loads(body)
    except ValueError:
        return dict(parse_qsl(body.decode()))


class Webhook:
    """Responds with a status and a body; never, if the status is None. `got` has the posted messages."""

    def __init__(self, status: int | None = 200, body: bytes = b"") -> None:
        self.status = status
        self.body = body
        self.port = 0
        self.headers = ("Server: test",)
        self.got: asyncio.Queue[dict[str, Any]] = asyncio.Queue()

    @property
    def url(self) -> str:
        return f"json://127.0.0.1:{self.port}/hook/a-secret-token?rto=20"

    async def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError):
            head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
            length = int(head.partition("content-length: ")[2].partition("\r\n")[0])
            self.got.put_nowait(_parsed(await reader.readexactly(length)))
            if self.status is None:
                await reader.read()  # until the client has gone
            else:
                head = (f"HTTP/1.1 {self.status} Status", f"Content-Length: {len(self.body)}", *self.headers, "", "")
                writer.write("\r\n".join(head).encode() + self.body)
                await writer.drain()
        writer.close()

    @asynccontextmanager
    async def serving(self, tls: ssl.SSLContext | None = None) -> AsyncIterator[Webhook]:
        server = await asyncio.start_server(self.accept, "127.0.0.1", 0, ssl=tls)
        self.port = server.sockets[0].getsockname()[1]
        try:
            yield self
        finally:
            server.close()


class MailServer:
    """Puts each message into `got` and responds with `response`. Any code but 250 refuses the message."""

    def __init__(self, response: str = "250 taken") -> None:
        self.response = response
        self.port = 0
        self.got: asyncio.Queue[Message] = asyncio.Queue()

    @property
    def url(self) -> str:
        return f"mailto://127.0.0.1:{self.port}?from=gtm%40example.com&to=ops%40example.com"

    async def handle_RCPT(self, server, session, envelope, address, options):  # noqa: N802
        if address.startswith("unknown@"):
            return "550 no such user"
        if address.startswith("full@"):
            return "452 mailbox full"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: SMTP, session: Session, envelope: Envelope) -> str:  # noqa: N802
        self.got.put_nowait(message_from_bytes(envelope.original_content or b"", policy=default))
        return self.response

    @asynccontextmanager
    async def serving(self, tls: ssl.SSLContext | None = None) -> AsyncIterator[MailServer]:
        server = await asyncio.get_running_loop().create_server(lambda: SMTP(self), "127.0.0.1", 0, ssl=tls)
        self.port = server.sockets[0].getsockname()[1]
        try:
            yield self
        finally:
            server.close()
