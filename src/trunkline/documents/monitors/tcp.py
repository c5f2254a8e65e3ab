"""The tcp monitor: opens a connection, and can send a request and check the reply.

A connection alone does not show that a process works: the kernel accepts connections for a process that hangs, until
the backlog is full.
"""

from typing import Annotated, Any, ClassVar, Literal, Self

from pydantic import Field, model_validator

from trunkline.documents.monitors.certificate_notes import transport_of, with_notes
from trunkline.documents.monitors.known_ports import (
    GREETING_TIMEOUT,
    SERVICE_BY_PATTERN,
    SERVICE_BY_PORT,
    Service,
    error_text,
    has_blocked_host,
    is_greeting_in_time,
)
from trunkline.documents.monitors.patterns import SEARCHED_BYTES, PatternMonitor
from trunkline.documents.monitors.payload import SECRET_BY_PAYLOAD, Payload, payload_bytes, quoted, quoted_reply
from trunkline.documents.monitors.requests import CheckResult, TcpReply, TcpRequest, round_milliseconds
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.reading.secrecy import HARMLESS, WITHHELD
from trunkline.reasons.reason import Reason


class TcpMonitor(TlsMonitor, PatternMonitor):
    """Opens a TCP connection, with or without TLS. It can send a request, check the reply, and say goodbye."""

    default_port: ClassVar[int | None] = 80
    is_binary: ClassVar[bool] = True

    protocol: Literal["tcp"] = Field(description="how to check")
    tls: bool = Field(False, description="use TLS from the start of the connection")
    send: Annotated[Payload, SECRET_BY_PAYLOAD] = Field(
        "",
        max_length=2048,
        description="sent as soon as the connection is open: text, or `hex: 00 ff`; viewers do not see a text that "
        "contains credentials. `hex:` alone only connects, also on the usual ports of mail servers and databases",
    )
    expect: Annotated[Payload, HARMLESS] = Field(
        "", max_length=2048, description="how the reply or greeting must begin: text, or `hex:`"
    )
    quit: Annotated[Payload, WITHHELD] = Field(
        "", max_length=2048, description="sent after a good or bad reply, to end the conversation: text, or `hex:`"
    )

    def at_port(self, port: int | None) -> Self:
        """See Monitor.at_port."""
        service = self._service_at(port)
        if service is None:
            return self
        conversation = {field: getattr(service, field) for field in ("send", "expect", "pattern", "quit")}
        return self.model_copy(update={**conversation, "tls": self.tls or service.tls})

    def _service_at(self, port: int | None) -> Service | None:
        """None if the user has said what to send or expect. The monitor's own port names a service on another one."""
        if self.send or self.quit or self.needs_reply:
            return None
        return SERVICE_BY_PORT.get(port) or SERVICE_BY_PORT.get(self.port)

    @property
    def _awaits_greeting(self) -> bool:
        service = self._service_at(self.port)
        return service is not None and service.delays_greeting

    def without_defaults(self) -> dict[str, Any]:
        """See Part.without_defaults."""
        data = super().without_defaults()
        if self._awaits_greeting:
            data["timeout"] = self.timeout
        return data

    def request(self, token: int) -> TcpRequest:
        """The connection, and what is sent and read."""
        return TcpRequest(
            self.judge,
            send=payload_bytes(self.send),
            read=SEARCHED_BYTES if self.needs_reply else 0,
            enough=self._is_decided,
            quit=payload_bytes(self.quit),
            tls=self.tls_options() if self.tls else None,
            pattern_size=self.pattern_size,
        )

    def judge(self, reply: TcpReply) -> CheckResult:
        """Without an expected reply, every accepted connection counts as up."""
        expected = self._unmet_expectation(reply.data) if self.needs_reply else None
        service = SERVICE_BY_PATTERN.get(self.pattern)
        if service and has_blocked_host(reply.data):
            blocked = Reason("host_blocked", received=quoted_reply(error_text(reply.data), sent=""))
            return CheckResult(False, blocked, says_nothing=True)
        may_be_delayed = reply.is_late and service is not None and service.delays_greeting
        if expected is None or (may_be_delayed and is_greeting_in_time(reply.data, self.timeout)):
            code = "answered" if self.needs_reply else "connected"
            milliseconds = round_milliseconds(reply.latency)
            passed = Reason(code, milliseconds=milliseconds, transport=transport_of(reply.certificate))
            return with_notes(CheckResult(True, passed), reply.certificate)
        seconds = self.timeout if reply.is_late else None
        if service:
            expected = Reason("expected_service", service=service.name)
        if reply.data:
            received = quoted_reply(error_text(reply.data), self.send)
            return CheckResult(False, Reason("tcp_other_reply", received=received, seconds=seconds, expected=expected))
        if reply.is_late:
            return CheckResult(False, Reason("tcp_no_reply", seconds=seconds, expected=expected))
        return CheckResult(False, Reason("tcp_closed", expected=expected))

    @property
    def needs_reply(self) -> bool:
        """Whether the check waits for data from the server."""
        return bool(self.expect or self.pattern or self.absent_pattern)

    def _unmet_expectation(self, data: bytes) -> Reason | None:
        """The first expectation that the reply does not meet; None if it meets all of them."""
        if not data.startswith(payload_bytes(self.expect)):
            return Reason("expected_beginning", wanted=quoted(self.expect))
        if self.absent_pattern and self.has_absent_pattern(data):
            return Reason("expected_no_match", pattern=quoted(self.absent_pattern))
        if self.pattern and self.lacks_pattern(data):
            return Reason("expected_match", pattern=quoted(self.pattern))
        return None if data else Reason("expected_reply")

    def _is_decided(self, data: bytes) -> bool:
        """Whether the data so far decides the check, so that the rest of the reply need not be read."""
        beginning = payload_bytes(self.expect)
        if not data.startswith(beginning):
            may_still_match = beginning.startswith(data)
            return not may_still_match
        if self.absent_pattern:
            return self.has_absent_pattern(data)
        return not self.lacks_pattern(data)

    @model_validator(mode="after")
    def _tls_settings_need_tls(self) -> Self:
        if not self.tls:
            self.refuse_tls_settings()
        return self

    @model_validator(mode="after")
    def _default_timeout_outlasts_greeting(self) -> Self:
        if "timeout" not in self.model_fields_set and self._awaits_greeting:
            self.__dict__["timeout"] = min(GREETING_TIMEOUT, self.interval)
        return self
