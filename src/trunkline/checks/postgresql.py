"""A login to PostgreSQL and one query, by asyncpg."""

import asyncio
import socket
from collections.abc import Callable
from time import monotonic
from typing import Any, cast

import asyncpg

from trunkline.checks.connection import context_with_name
from trunkline.checks.errors import BadReply, HungUp
from trunkline.checks.handshake import open_socket
from trunkline.checks.target import Target
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import SqlError, SqlReply, SqlRequest, TlsOptions
from trunkline.reasons.reason import Reason

MAX_REPLY_BYTES = 65_536
"""All replies of a check have less than a thousand bytes."""

TLS_REQUEST = bytes.fromhex("00000008 04d2162f")

FIRST_BYTES = b"REv"
"""A server begins with a request to authenticate, an error, or the versions of the protocol that it knows."""

INVALID_AUTHORIZATION = "28000"

_NOT_POSTGRESQL = Reason("not_database", service="PostgreSQL")


class _Wire(asyncio.Protocol):
    """Stands between asyncpg and the network. asyncpg has no limit on replies, and does not say why TLS is missing.

    It takes no socket either, so it gets this object as its event loop.
    """

    def __init__(self, target: Target, tls: TlsOptions | None) -> None:
        self.is_foreign = False
        """Whether the server has sent what PostgreSQL would not."""
        self._target = target
        self._context = context_with_name(tls, target.endpoint) if tls else None
        self._loop = asyncio.get_running_loop()
        self._transport: asyncio.Transport | None = None
        self._received_bytes = 0

    def __getattr__(self, name: str) -> Any:
        return getattr(self._loop, name)

    async def create_connection(
        self, create_protocol: Callable[[], asyncio.Protocol], address: str, port: int
    ) -> tuple[asyncio.BaseTransport, asyncio.Protocol]:
        tcp = await open_socket(address, port, self._target.timeout)
        try:
            if self._context:
                await self._ask_for_tls(tcp)
        except BaseException:
            tcp.close()
            raise
        self._protocol = create_protocol()
        name = address if self._context else None
        transport, _ = await self._loop.create_connection(
            lambda: self, sock=tcp, ssl=self._context, server_hostname=name
        )
        return transport, self._protocol

    async def _ask_for_tls(self, tcp: socket.socket) -> None:
        await self._loop.sock_sendall(tcp, TLS_REQUEST)
        match await self._loop.sock_recv(tcp, 1):
            case b"S":
                return
            case b"N":
                raise BadReply(Reason("database_without_tls"))
            case b"" | b"E":  # anybody could have written the text of an error that precedes TLS
                raise HungUp(Reason("tls_closed"))
            case _:
                raise BadReply(_NOT_POSTGRESQL)

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._protocol.connection_made(transport)

    def data_received(self, data: bytes) -> None:
        begins_wrongly = not self._received_bytes and data[:1] not in FIRST_BYTES
        self._received_bytes += len(data)
        if begins_wrongly or self._received_bytes > MAX_REPLY_BYTES:
            self.is_foreign = True
            self.abort()
        else:
            self._protocol.data_received(data)

    def connection_lost(self, exc: Exception | None) -> None:
        if self._transport:
            self._transport = None
            self._protocol.connection_lost(exc)

    def abort(self) -> None:
        """Closes the connection without a TLS shutdown: a server that hangs would delay it."""
        if self._transport:
            self._transport.abort()


async def ask(request: SqlRequest, target: Target, limit: TimeLimit) -> SqlReply:
    """Raises TimeoutError, OSError or BadReply unless the server sends a result or an error."""
    began = monotonic()
    wire = _Wire(target, request.tls)
    connection = None
    reply = None
    try:
        async with limit:
            connection = await _log_in(request, target, wire)
            status = await connection.execute(request.query)  # a simple query, which every pooler passes on
            reply = SqlReply(monotonic() - began, has_row=status == "SELECT 1")
            await connection.close()  # otherwise the server logs a lost client
    except (OSError, asyncpg.PostgresError, asyncpg.InterfaceError, asyncpg.InternalClientError) as error:
        if wire.is_foreign:
            raise BadReply(_NOT_POSTGRESQL) from None
        if reply is None and isinstance(error, OSError):
            raise
        if connection is None and isinstance(error, asyncpg.InterfaceError):  # it lacks the method, such as Kerberos
            return SqlReply(monotonic() - began, error=SqlError(INVALID_AUTHORIZATION, str(error)))
        return reply or SqlReply(monotonic() - began, error=_sent_error(error))
    finally:
        if connection:
            connection.terminate()
        wire.abort()
    return reply


async def _log_in(request: SqlRequest, target: Target, wire: _Wire) -> asyncpg.Connection:
    """Whatever is left out here, asyncpg would take from the environment and the home folder of this process."""
    return await asyncpg.connect(
        host=await target.address(),
        port=target.port,
        user=request.user,
        password=request.password,
        database=request.database,
        ssl=False,
        direct_tls=False,
        target_session_attrs="any",
        gsslib="gssapi",
        server_settings={"application_name": "trunkline"},
        timeout=None,
        loop=wire,
    )


def _sent_error(error: BaseException | None) -> SqlError:
    match error:
        case asyncpg.ConnectionDoesNotExistError():  # its cause is the last message of the server, if there was one
            return _sent_error(error.__cause__)
        case asyncpg.PostgresError():
            return SqlError(error.sqlstate or "", error.message or "")
        case None | OSError():
            raise HungUp(Reason("connection_closed")) from None
        case _:
            raise BadReply(_NOT_POSTGRESQL) from None
