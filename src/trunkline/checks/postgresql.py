"""A login to PostgreSQL and one query, by asyncpg."""

from time import monotonic

import asyncpg

from trunkline.checks.connection import context_with_name
from trunkline.checks.errors import BadReply, HungUp
from trunkline.checks.target import Target
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import SqlError, SqlReply, SqlRequest
from trunkline.reasons.reason import Reason


async def ask(request: SqlRequest, target: Target, limit: TimeLimit) -> SqlReply:
    """Raises TimeoutError, OSError or BadReply unless the server sends a result or an error."""
    began = monotonic()
    try:
        async with limit:
            has_row = await _has_row(request, target)
    except asyncpg.ConnectionDoesNotExistError:
        raise HungUp(Reason("connection_closed")) from None
    except asyncpg.PostgresError as error:
        return SqlReply(monotonic() - began, error=SqlError(error.sqlstate or "", error.message or ""))
    except asyncpg.InterfaceError, asyncpg.InternalClientError:
        raise BadReply(Reason("not_database", service="PostgreSQL")) from None
    return SqlReply(monotonic() - began, has_row)


async def _has_row(request: SqlRequest, target: Target) -> bool:
    # Whatever is left out here, asyncpg would take from the environment and the home folder of this process.
    connection = await asyncpg.connect(
        host=await target.address(),
        port=target.port,
        user=request.user,
        password=request.password,
        database=request.database,
        ssl=context_with_name(request.tls, target.endpoint) if request.tls else False,
        direct_tls=False,
        target_session_attrs="any",
        server_settings={"application_name": "trunkline"},
        timeout=None,
    )
    try:
        status: str = await connection.execute(request.query)  # a simple query, which every pooler passes on
    finally:
        connection.terminate()
    return status == "SELECT 1"
