"""The redis monitor, for Redis and Valkey."""

import re
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from trunkline.documents.monitors.database import AccountName, DatabaseMonitor
from trunkline.documents.monitors.requests import CheckResult, TcpReply, TcpRequest
from trunkline.documents.reading.secrecy import HARMLESS
from trunkline.reasons.reason import Reason

MAX_REPLY_BYTES = 16_384

TLS_ALERT = b"\x15\x03"

_OUTCOME = re.compile(rb"^(?:role:(?P<role>\w+)|-(?P<error>[^\r]*))\r\n", re.MULTILINE)
"""The first error, or else the role."""

ERRORS_OF_ACCOUNT = ("WRONGPASS", "NOAUTH", "NOPERM", "DENIED", "ERR AUTH", "ERR invalid password", "ERR Client sent")


class RedisMonitor(DatabaseMonitor):
    """Logs in to Redis or Valkey. A server passes if its role is master."""

    default_port: ClassVar[int | None] = 6379

    protocol: Literal["redis"] = Field(description="how to check")
    user: Annotated[AccountName, HARMLESS] = Field(
        "", description="the account, which needs `+ping +info`; default: the default user"
    )

    def request(self, token: int) -> TcpRequest:
        """The login, PING and INFO. A server that is still loading its data states its role, but refuses PING."""
        account = [self.user, self.password] if self.user else [self.password]
        login = _command("AUTH", *account) if any(account) else b""
        return TcpRequest(
            self.judge,
            send=login + _command("PING") + _command("INFO", "replication"),
            read=MAX_REPLY_BYTES,
            enough=lambda data: bool(_OUTCOME.search(data)),
            quit=_command("QUIT"),
            tls=self._tls,
        )

    def judge(self, reply: TcpReply) -> CheckResult:
        """An error that is not known to concern only this login is a failure of the server."""
        outcome = _OUTCOME.search(reply.data)
        if outcome is None:
            return CheckResult(False, self._other_reply(reply))
        if outcome["role"]:
            return self._answered(reply.latency, accepts_writes=outcome["role"] == b"master")
        error = outcome["error"].decode(errors="replace")
        return self._refused(error) if error.startswith(ERRORS_OF_ACCOUNT) else self._failed(error)

    def _other_reply(self, reply: TcpReply) -> Reason:
        expected = Reason("expected_service", service="Redis")
        if reply.is_late and not reply.data:
            return Reason("tcp_no_reply", seconds=self.timeout, expected=expected)
        if not self.tls and (not reply.data or reply.data.startswith(TLS_ALERT)):
            return Reason("closed_without_tls")
        if not reply.data:
            return Reason("tcp_closed", expected=expected)
        return Reason("tcp_other_reply", received=self._quoted(reply.data.decode(errors="replace")), expected=expected)


def _command(*words: str) -> bytes:
    """A command in RESP."""
    arguments = [word.encode() for word in words]
    return b"*%d\r\n" % len(arguments) + b"".join(
        b"$%d\r\n%b\r\n" % (len(argument), argument) for argument in arguments
    )
