"""The mysql monitor, for MySQL and MariaDB."""

from typing import Annotated, ClassVar, Literal

from pydantic import Field

from trunkline.documents.monitors.database import AccountName, DatabaseMonitor
from trunkline.documents.monitors.requests import CheckResult, Login, MysqlRequest, SqlReply
from trunkline.documents.reading.secrecy import HARMLESS

# The variable is a number, and from MariaDB 12 on a word.
ROW_IF_WRITABLE = "SELECT 1 FROM DUAL WHERE CONCAT(@@read_only) IN ('0', 'OFF') AND NOT @@innodb_read_only"

ERRORS_OF_ACCOUNT = {
    *("1044", "1045", "1698"),  # access denied
    "1049",  # unknown database
    *("1129", "1130"),  # this host is blocked, or has no account
    *("1203", "1226"),  # a limit of the account
    *("1251", "1524", "2059", "2061"),  # its method of authentication
    *("1820", "1862"),  # its password has expired
    *("3118", "3955", "4150", "4151"),  # it is locked
    "3159",  # it needs TLS
}


class MysqlMonitor(DatabaseMonitor):
    """Logs in to MySQL or MariaDB. A server passes if it is not read-only."""

    default_port: ClassVar[int | None] = 3306

    protocol: Literal["mysql"] = Field(description="how to check")
    database: Annotated[AccountName, HARMLESS] = Field("", description="the database to open; default: none")

    def request(self, token: int) -> MysqlRequest:
        """The login, and the query."""
        return MysqlRequest(self.judge, self.user, self.password, self.database, ROW_IF_WRITABLE, self._tls)

    def judge(self, reply: SqlReply) -> CheckResult:
        """MySQL blocks a host whose logins keep breaking off, and connection_control delays a refused account."""
        if reply.broken_login:
            return CheckResult(False, reply.broken_login, login=Login.UNANSWERED)
        error = reply.error
        if error is None:
            return self._answered(reply.latency, accepts_writes=reply.has_row)
        return self._refused(error.message) if error.code in ERRORS_OF_ACCOUNT else self._failed(error.message)
