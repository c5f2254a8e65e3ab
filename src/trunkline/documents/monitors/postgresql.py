"""The postgresql monitor. It also works through PgBouncer and Pgpool-II."""

import re
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from trunkline.documents.monitors.database import AccountName, DatabaseMonitor
from trunkline.documents.monitors.requests import CheckResult, PostgresRequest, SqlReply
from trunkline.documents.reading.secrecy import HARMLESS

# Without the comment, Pgpool-II may send the query to a standby.
ROW_IF_WRITABLE = (
    "/*NO LOAD BALANCE*/ SELECT WHERE NOT pg_is_in_recovery() AND current_setting('transaction_read_only') = 'off'"
)

STATES_OF_ACCOUNT = ("28", "3D", "42")
"""The classes of SQLSTATE that concern only this login: its password, its database and its privileges."""

_WORDS_OF_ACCOUNT = re.compile(
    "authenticat|password|no such (user|database)|login rejected|not allowed|SSL required|connections for role"
)
"""Poolers have one SQLSTATE for nearly all errors, and the limit of a role has that of a full server."""


class PostgresMonitor(DatabaseMonitor):
    """Logs in to PostgreSQL. A server passes if it is not in recovery, and not read-only."""

    default_port: ClassVar[int | None] = 5432

    protocol: Literal["postgresql"] = Field(description="how to check")
    database: Annotated[AccountName, HARMLESS] = Field("", description="the database to open; default: postgres")

    def request(self, token: int) -> PostgresRequest:
        """The login, and the query."""
        database = self.database or "postgres"
        return PostgresRequest(self.judge, self.user, self.password, database, ROW_IF_WRITABLE, self._tls)

    def judge(self, reply: SqlReply) -> CheckResult:
        """An error that is not known to concern only this login is a failure of the server."""
        error = reply.error
        if error is None:
            return self._answered(reply.latency, accepts_writes=reply.has_row)
        is_refusal = error.code.startswith(STATES_OF_ACCOUNT) or _WORDS_OF_ACCOUNT.search(error.message)
        return self._refused(error.message) if is_refusal else self._failed(error.message)
