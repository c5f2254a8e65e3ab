"""A login to MySQL or MariaDB and one query, by aiomysql."""

import asyncio
import os
import struct
from time import monotonic

from trunkline.checks.connection import context_with_name
from trunkline.checks.errors import BadReply, HungUp, describe_error, find_cause
from trunkline.checks.handshake import open_socket
from trunkline.checks.target import Target
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import SqlError, SqlReply, SqlRequest
from trunkline.reasons.reason import Reason

os.environ.setdefault("LOGNAME", "trunkline")  # aiomysql cannot be imported by a user without a name, as in containers

import aiomysql
from pymysql.constants import CLIENT, CR

MAX_REPLY_BYTES = 65_536
"""All replies of a check have a few hundred bytes."""

QUIT = bytes.fromhex("01000000 01")

_NOT_MYSQL = Reason("not_database", service="MySQL")


class _Connection(aiomysql.Connection):
    """Notes how far the login has got, and limits what a server can make it do."""

    awaits_login = False
    _received_bytes = 0
    _reader: asyncio.StreamReader
    _writer: asyncio.StreamWriter | None

    async def log_in(self, seconds: float) -> None:
        tcp = await open_socket(self.host, self.port, seconds)
        self._reader, self._writer = await asyncio.open_connection(sock=tcp)
        self._next_seq_id = 0
        await self._get_server_information()
        self.awaits_login = True
        if self._ssl_context and not self.server_capabilities & CLIENT.SSL:  # it would log in without TLS
            raise BadReply(Reason("database_without_tls"))
        await self._request_authentication()
        self.awaits_login = False

    async def log_out(self) -> None:
        """Waits until the server has closed the connection. Otherwise it may count an aborted client."""
        self._write_bytes(QUIT)
        await self._reader.read(1)

    def close(self) -> None:
        """Without a TLS shutdown: a server that hangs would delay it."""
        if self._writer:
            self._writer.transport.abort()
        self._writer = None

    async def _read_bytes(self, num_bytes: int) -> bytes:
        self._received_bytes += num_bytes
        if self._received_bytes > MAX_REPLY_BYTES:
            raise BadReply(_NOT_MYSQL)
        data: bytes = await super()._read_bytes(num_bytes)
        return data


async def ask(request: SqlRequest, target: Target, limit: TimeLimit) -> SqlReply:
    """Raises TimeoutError, OSError or BadReply unless the server sends a result or an error, or has greeted."""
    began = monotonic()
    connection = _Connection(
        host=await target.address(),
        port=target.port,
        user=request.user,
        password=request.password.encode().decode("latin-1"),  # it encodes the password as Latin-1
        db=request.database or None,
        ssl=context_with_name(request.tls, target.endpoint) if request.tls else None,
        program_name="trunkline",
    )
    reply = None
    try:
        async with limit:
            await connection.log_in(target.timeout)
            row_count = await connection.query(request.query)
            reply = SqlReply(monotonic() - began, has_row=row_count > 0)
            await connection.log_out()
    except (OSError, BadReply) as error:
        if connection.awaits_login:
            late = Reason("login_unanswered", seconds=target.timeout)
            reason = late if isinstance(error, TimeoutError) else describe_error(error)
            return SqlReply(monotonic() - began, broken_login=reason)
        if reply is None:
            raise
    except aiomysql.MySQLError as error:
        if find_cause(error, OSError):
            raise
        return SqlReply(monotonic() - began, error=_sent_error(error))
    except ValueError, LookupError, struct.error, AssertionError, RuntimeError:  # its parsers trust the server
        raise BadReply(_NOT_MYSQL) from None
    finally:
        connection.close()
    return reply


def _sent_error(error: Exception) -> SqlError:
    match error.args:
        case CR.CR_SERVER_LOST, _:
            raise HungUp(Reason("connection_closed")) from None
        case int(number), message:
            return SqlError(str(number), str(message))
        case _:
            raise BadReply(_NOT_MYSQL) from None
