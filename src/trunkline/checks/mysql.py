"""A login to MySQL or MariaDB and one query, by aiomysql."""

import os
from time import monotonic

from trunkline.checks.connection import context_with_name
from trunkline.checks.errors import BadReply, HungUp, find_cause
from trunkline.checks.target import Target
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import SqlError, SqlReply, SqlRequest
from trunkline.reasons.reason import Reason

os.environ.setdefault("LOGNAME", "trunkline")  # aiomysql cannot be imported by a user without a name, as in containers

import aiomysql
from pymysql.constants import CLIENT, CR

MAX_REPLY_BYTES = 65_536
"""All replies of a check have a few hundred bytes."""


class _Connection(aiomysql.Connection):
    """Notes how far the login has got, and limits what a server can make it do."""

    awaits_login = False
    _received_bytes = 0

    async def _request_authentication(self) -> None:
        if self._ssl_context and not self.server_capabilities & CLIENT.SSL:  # it would log in without TLS
            raise BadReply(Reason("database_without_tls"))
        self.awaits_login = True
        await super()._request_authentication()
        self.awaits_login = False

    async def _read_bytes(self, num_bytes: int) -> bytes:
        self._received_bytes += num_bytes
        if self._received_bytes > MAX_REPLY_BYTES:
            raise BadReply(Reason("not_database", service="MySQL"))
        data: bytes = await super()._read_bytes(num_bytes)
        return data


async def ask(request: SqlRequest, target: Target, limit: TimeLimit) -> SqlReply:
    """Raises TimeoutError, OSError or BadReply unless the server sends its greeting."""
    began = monotonic()
    connection = _Connection(
        host=await target.address(),
        port=target.port,
        user=request.user,
        password=request.password.encode().decode("latin-1"),  # it encodes the password as Latin-1
        db=request.database or None,
        ssl=context_with_name(request.tls, target.endpoint) if request.tls else None,
        autocommit=None,
        program_name="trunkline",
    )
    try:
        async with limit:
            has_row = await _has_row(connection, request.query)
    except TimeoutError:
        if not connection.awaits_login:
            raise
        return SqlReply(monotonic() - began, is_login_late=True)
    except aiomysql.MySQLError as error:
        if find_cause(error, OSError):
            raise
        return SqlReply(monotonic() - began, error=_sent_error(error))
    finally:
        connection.close()
    return SqlReply(monotonic() - began, has_row)


async def _has_row(connection: _Connection, query: str) -> bool:
    await connection._connect()
    row_count: int = await connection.query(query)
    await connection.ensure_closed()  # otherwise the server counts an aborted client
    return row_count > 0


def _sent_error(error: Exception) -> SqlError:
    match error.args:
        case CR.CR_SERVER_LOST, _:
            raise HungUp(Reason("connection_closed")) from None
        case int(number), message:
            return SqlError(str(number), str(message))
        case _:
            raise BadReply(Reason("not_database", service="MySQL")) from None
