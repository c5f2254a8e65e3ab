"""The HTTP server of a node.

It is uvicorn with two changes. First, the node's process handles signals and stops the server. Second, the number of
connections is limited, because health checks need file descriptors too.
"""

import asyncio
import logging
import resource
import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial

import h11
import uvicorn
from fastapi import FastAPI
from uvicorn.protocols.http.h11_impl import H11Protocol, RequestResponseCycle

from trunkline.api.app import create_metrics_app
from trunkline.api.bodies import encode
from trunkline.api.errors import ErrorBody, error_body
from trunkline.reasons.reason import Reason
from trunkline.runtime.tls import Certificate
from trunkline.runtime.trusted_proxies import ProxyNetworks, trusted_peers
from trunkline.serve.listening import BACKLOG

_DESCRIPTOR_LIMIT, _ = resource.getrlimit(resource.RLIMIT_NOFILE)

MAX_CONNECTIONS = min(256, _DESCRIPTOR_LIMIT // 4) if _DESCRIPTOR_LIMIT > 0 else 256
"""The most simultaneous connections: a quarter of the process's file descriptors (usually 1,024), and at most 256. This
leaves enough descriptors for health checks."""

KEEP_ALIVE_TIMEOUT = 10
"""Seconds for which a connection stays open after a response. Clients use theirs again for 5 seconds; with the same
time here, a request could meet the closing of its connection."""

IDLE_TIMEOUT = 10.0
"""Seconds for a client to send the headers of a request, or to read more of a response. uvicorn alone has no limit."""

DRAIN_TIMEOUT = 2
"""Seconds that running HTTP requests get to finish when the node stops."""


@dataclass(frozen=True, slots=True)
class HttpSockets:
    """The listening sockets: the API over plain HTTP, the API over HTTPS with the context `tls`, and an optional
    socket that serves only metrics and health. `certificate` follows the files of --tls-cert, if there are any."""

    plain: socket.socket
    secure: socket.socket | None = None
    certificate: Certificate | None = None
    metrics: socket.socket | None = None
    tls: ssl.SSLContext | None = None

    @property
    def all(self) -> list[socket.socket]:
        """All sockets that exist."""
        return [listener for listener in (self.plain, self.secure, self.metrics) if listener]


def _is_not_cancellation(record: logging.LogRecord) -> bool:
    """uvicorn logs how many requests it cancels when it stops, and then a traceback for each, which adds nothing."""
    return not (record.exc_info and isinstance(record.exc_info[1], asyncio.CancelledError))


def _config(app: FastAPI, proxies: ProxyNetworks = ()) -> uvicorn.Config:
    return uvicorn.Config(
        app,
        http=Connection,
        ws="none",
        backlog=BACKLOG,
        log_config=None,
        log_level="warning",
        access_log=False,
        lifespan="off",
        forwarded_allow_ips=trusted_peers(proxies),
        timeout_keep_alive=KEEP_ALIVE_TIMEOUT,
        timeout_graceful_shutdown=DRAIN_TIMEOUT,
    )


class HttpServer(uvicorn.Server):
    """A uvicorn server that leaves signals to the node's process, which has to stop more than the HTTP server."""

    def __init__(
        self, app: FastAPI, sockets: HttpSockets, stopping: asyncio.Event, proxies: ProxyNetworks = ()
    ) -> None:
        super().__init__(_config(app, proxies))
        logging.getLogger("uvicorn.error").addFilter(_is_not_cancellation)
        self.stopping = stopping
        """Is set when the server stops."""
        self._sockets = sockets
        self._metrics_config = _config(create_metrics_app(app)) if sockets.metrics else None

    async def startup(self, sockets: list[socket.socket] | None = None) -> None:
        """Listens on all sockets. uvicorn alone would use the same application and TLS settings for all of them."""
        await super().startup([self._sockets.plain])
        if self._sockets.secure and self._sockets.tls:
            await self._listen(self._sockets.secure, self.config, self._sockets.tls)
        if self._sockets.metrics and self._metrics_config:
            self._metrics_config.load()
            await self._listen(self._sockets.metrics, self._metrics_config)

    async def _listen(self, listener: socket.socket, config: uvicorn.Config, tls: ssl.SSLContext | None = None) -> None:
        create_connection = partial(Connection, config=config, server_state=self.server_state, app_state={})
        loop = asyncio.get_running_loop()
        self.servers.append(await loop.create_server(create_connection, sock=listener, ssl=tls, backlog=BACKLOG))

    def stop(self) -> None:
        """Accepts no more connections, and lets `serve` return when the running requests have ended."""
        self.should_exit = True
        # uvicorn checks `should_exit` only ten times a second, and would accept connections until then.
        for server in getattr(self, "servers", ()):
            server.close()
        self.stopping.set()

    def close_connections(self) -> None:
        """Closes all remaining connections, so that their clients reconnect and reach the new process."""
        for connection in list(self.server_state.connections):
            if connection.transport:
                connection.transport.abort()

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Does nothing; uvicorn would install its signal handlers here."""
        yield


class Connection(H11Protocol):
    """A connection that is closed when it has been idle for too long, or earlier to make room for a new connection."""

    idle_since: float
    """When the connection was opened or its last response was complete, on the event loop's clock."""

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]  # as uvicorn has it
        """Accepts the connection. Above MAX_CONNECTIONS, the connection that has been idle longest is closed; if none
        is idle, the new connection is closed."""
        super().connection_made(transport)
        self.idle_since = self.loop.time()
        open_connections = [other for other in self.connections if isinstance(other, Connection) and not other.is_gone]
        if len(open_connections) > MAX_CONNECTIONS:
            idle = [other for other in open_connections if other is not self and other.is_idle]
            longest_idle = min(idle, key=lambda other: other.idle_since, default=self)
            longest_idle.transport.abort()
        first_check = partial(self._check_progress, former_request=None, was_answered=True, former_unsent=0)
        self.loop.call_later(IDLE_TIMEOUT, first_check)

    def send_400_response(self, msg: str) -> None:
        """Reports malformed HTTP in the JSON format of all errors."""
        body = encode(error_body("BadRequest", Reason("invalid_http_request")), ErrorBody)
        headers = {"Content-Type": "application/json", "Content-Length": str(len(body)), "Connection": "close"}
        head = h11.Response(status_code=400, headers=list(headers.items()), reason=b"Bad Request")
        for event in (head, h11.Data(data=body), h11.EndOfMessage()):
            self.transport.write(self.conn.send(event) or b"")
        self.transport.close()

    def _should_upgrade(self) -> bool:
        """Returns False: the API has no WebSockets. The request gets a normal response (RFC 9110 section 7.8)."""
        return False

    def on_response_complete(self) -> None:
        """The connection is idle now, unless the next request has arrived already."""
        self.idle_since = self.loop.time()
        super().on_response_complete()

    @property
    def is_idle(self) -> bool:
        """Whether all requests have a response, and all responses are sent."""
        was_answered = self.cycle is None or self.cycle.response_complete
        return was_answered and not self.transport.get_write_buffer_size()

    @property
    def is_gone(self) -> bool:
        """Whether the connection is closed, so that its file descriptor is freed in this pass of the event loop."""
        return self.transport.is_closing() and not self.transport.get_write_buffer_size()

    def _check_progress(
        self, former_request: RequestResponseCycle | None, was_answered: bool, former_unsent: int
    ) -> None:
        """Closes the connection if nothing has happened since the previous check.

        The arguments are the state at the previous check: the connection's request, whether that request had its
        response, and the number of bytes that were not sent yet.
        """
        if self.is_gone:
            return
        unsent = self.transport.get_write_buffer_size()
        is_answered = self.cycle is None or self.cycle.response_complete
        if is_answered and was_answered and self.cycle is former_request:
            if unsent and unsent == former_unsent:
                self.transport.abort()  # closing would wait until the client reads
                return
            self.transport.close()
        self.loop.call_later(IDLE_TIMEOUT, self._check_progress, self.cycle, is_answered, unsent)
