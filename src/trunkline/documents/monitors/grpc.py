"""The grpc monitor, for the gRPC health checking protocol (grpc.health.v1)."""

import re
from typing import Annotated, ClassVar, Literal, Self

from pydantic import Field, model_validator

from trunkline.documents.field_problem import FieldProblems
from trunkline.documents.monitors.certificate_notes import transport_of, with_notes
from trunkline.documents.monitors.host import Host, host_problems
from trunkline.documents.monitors.requests import CheckResult, HttpReply, HttpRequest, round_milliseconds
from trunkline.documents.monitors.tls import TlsMonitor
from trunkline.documents.reading.secrecy import HARMLESS
from trunkline.documents.reading.text_length import SHORT_TEXT
from trunkline.reasons.reason import Reason

CHECK_PATH = "/grpc.health.v1.Health/Check"
HEADERS = {"content-type": "application/grpc", "te": "trailers"}
STATES = ("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN")
SERVING = 1

_HEADER_SIZE = 5
"""The size of the header before each message: a compression flag, and the length in four bytes."""

_NOT_COMPRESSED = b"\0"

_FIELD_1_STRING = b"\x0a"
_FIELD_1_NUMBER = b"\x08"
"""The Protocol Buffers tags of field 1, as a string and as a varint."""

_REASON_CODE_BY_STATUS = {"5": "grpc_no_service", "12": "grpc_no_health"}
"""The codes of the reasons for the gRPC statuses NOT_FOUND (5) and UNIMPLEMENTED (12)."""


class GrpcMonitor(TlsMonitor):
    """One call of grpc.health.v1.Health/Check."""

    default_port: ClassVar[int | None] = 50051

    protocol: Literal["grpc"] = Field(description="how to check")
    service: Annotated[str, HARMLESS] = Field(
        "", max_length=1024, description="the service to check; empty: the server as a whole"
    )
    host: Annotated[Host | None, SHORT_TEXT, HARMLESS] = Field(
        None,
        description="the :authority header and the TLS server name; default: the endpoint; at most 500 characters",
    )
    tls: bool = Field(False, description="use TLS")

    @model_validator(mode="after")
    def _tls_settings_need_tls(self) -> Self:
        if not self.tls:
            self.refuse_tls_settings()
        return self

    def request(self, token: int) -> HttpRequest:
        """The call of Health/Check. Its message, HealthCheckRequest, has the service name in field 1."""
        service = self.service.encode()
        message = b""
        if service:
            message = _FIELD_1_STRING + _varint(len(service)) + service
        return HttpRequest(
            self.judge,
            CHECK_PATH,
            method="POST",
            host=self.host,
            headers=HEADERS,
            body=_NOT_COMPRESSED + len(message).to_bytes(4) + message,
            read=1024,
            tls=self.tls_options() if self.tls else None,
            http2=True,
        )

    def problems(self) -> FieldProblems:
        """See Monitor.problems."""
        yield from super().problems()
        yield from host_problems(self.host)

    def judge(self, reply: HttpReply) -> CheckResult:
        """Only SERVING counts as up."""
        if reply.status != 200:
            return CheckResult(False, Reason("grpc_http", status=reply.status))
        metadata = reply.trailers or reply.headers  # a call that fails immediately has its status in the headers
        default_status = "0" if reply.body else ""  # 0 is OK
        status = metadata.get("grpc-status", default_status)
        if status != "0":
            return CheckResult(False, _status_failure(status))
        state = _serving_state(reply.body)
        if state == SERVING:
            milliseconds = round_milliseconds(reply.latency)
            passed = Reason("grpc_ok", milliseconds=milliseconds, transport=transport_of(reply.certificate))
            return with_notes(CheckResult(True, passed), reply.certificate)
        if 0 <= state < len(STATES):
            return CheckResult(False, Reason("grpc_state", state=STATES[state]))
        return CheckResult(False, Reason("not_grpc_health"))


def _status_failure(status: str) -> Reason:
    if not re.fullmatch("[0-9]{1,3}", status):
        return Reason("not_grpc")
    return Reason(_REASON_CODE_BY_STATUS.get(status, "grpc_status"), status=status)


def _varint(number: int) -> bytes:
    """A Protocol Buffers varint: seven bits per byte, the lowest first."""
    encoded = b""
    while number > 0x7F:
        encoded += bytes([number & 0x7F | 0x80])
        number >>= 7
    return encoded + bytes([number])


def _serving_state(body: bytes) -> int:
    """The serving state in field 1 of a HealthCheckResponse. A response without that field has state 0. Returns -1 if
    the body is not such a message."""
    length = int.from_bytes(body[1:_HEADER_SIZE])
    message = body[_HEADER_SIZE : _HEADER_SIZE + length]
    if len(body) < _HEADER_SIZE or len(message) != length:
        return -1
    is_compressed = body[0] != 0
    if is_compressed:
        return -1
    if not message:
        return 0
    if len(message) == 2 and message.startswith(_FIELD_1_NUMBER):
        return message[1]
    return -1
