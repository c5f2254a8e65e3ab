"""A conversation over TCP, with or without TLS: a request, the reply, and a last message that ends it."""

from contextlib import suppress
from time import monotonic

from trunkline.checks import transports
from trunkline.checks.connection import Connection, connect
from trunkline.checks.searches import run_search
from trunkline.checks.target import Target
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import SeenCertificate, TcpReply, TcpRequest
from trunkline.runtime.browser_view import server_certificate

CLOSE_TIMEOUT = 1.0
"""Seconds for which a check waits until the server has read the last message and closed the connection."""


async def converse(request: TcpRequest, target: Target, limit: TimeLimit, seconds: float) -> TcpReply:
    """The reply, or the part of it that has arrived within the `limit`, which is `seconds` long.

    Raises TimeoutError if there is no connection in time, and OSError if the connection fails before any data arrive.
    """
    has_conversation = request.send or request.read or request.quit or request.tls
    if not has_conversation:
        async with limit:
            return await transports.connect(target)
    deadline = monotonic() + seconds
    conversation = _Conversation(request)
    try:
        async with limit:
            await conversation.open(target)
            await conversation.read_reply()
    except TimeoutError:
        if conversation.connection is None:
            raise
        return conversation.reply(is_late=True)
    else:
        await conversation.end(min(CLOSE_TIMEOUT, deadline - monotonic()))
        return conversation.reply(is_late=False)
    finally:
        if conversation.connection:
            conversation.connection.close()


class _Conversation:
    """The state of one check. `connection` is None until `open` has connected."""

    def __init__(self, request: TcpRequest) -> None:
        self.connection: Connection | None = None
        self._request = request
        self._began = 0.0
        self._latency = 0.0
        self._received = b""
        self._certificate: SeenCertificate | None = None

    async def open(self, target: Target) -> None:
        """Connects, and sends the request."""
        address = await target.address()
        self._began = monotonic()
        tls = self._request.tls
        self.connection = await connect(address, target.port, tls, target.endpoint, alpn="", seconds=target.timeout)
        self._latency = monotonic() - self._began
        if tls:
            judged_name = "" if tls.verify else tls.name or ""
            self._certificate = server_certificate(self.connection.transport.get_extra_info("ssl_object"), judged_name)
        self.connection.write(self._request.send)

    async def read_reply(self) -> None:
        """Reads until enough has arrived to judge the reply, or until the server closes the connection."""
        assert self.connection
        request = self._request
        while len(self._received) < request.read:
            try:
                data = await self.connection.read()
            except OSError:
                if not self._received:
                    raise
                return  # keep what has arrived: a server may send an error message and then reset the connection
            if not data:
                return
            if not self._received:
                self._latency = monotonic() - self._began
            self._received = (self._received + data)[: request.read]
            search_cost = request.pattern_size * len(self._received)
            if await run_search(request.enough, self._received, search_cost):
                return

    async def end(self, seconds: float) -> None:
        """Sends `quit`, and waits up to `seconds` for the server to close the connection.

        Closing first could reset the connection before the server has read the last message.
        """
        assert self.connection
        request = self._request
        sends_without_reading = bool(request.send) and not request.read
        if not (request.quit or sends_without_reading):
            return
        self.connection.write(request.quit)
        with suppress(OSError):  # includes TimeoutError
            async with TimeLimit(max(0.0, seconds)):
                while await self.connection.read():
                    pass

    def reply(self, *, is_late: bool) -> TcpReply:
        """The reply so far. If it `is_late`, it includes data that arrived while a pattern search was still running."""
        assert self.connection
        data = self._received + self.connection.unread if is_late else self._received
        return TcpReply(self._latency, data[: self._request.read], is_late, self._certificate)
