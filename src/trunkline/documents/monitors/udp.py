"""The udp monitor: sends a datagram.

Without `expect`, only a refused port counts as down. Users must choose that with `accept_silence`, because a server
that is off is silent too. Stored monitors and assignments may lack that field, so checks do not read it.
"""

from typing import Annotated, Literal, Self

from pydantic import Field, model_validator

from trunkline.documents.monitors.monitor import PortMonitor
from trunkline.documents.monitors.payload import SECRET_BY_PAYLOAD, Payload, payload_bytes
from trunkline.documents.monitors.requests import CheckResult, UdpReply, UdpRequest, round_milliseconds
from trunkline.documents.reading.secrecy import HARMLESS
from trunkline.reasons.reason import Reason


class UdpMonitor(PortMonitor):
    """Sends one datagram, and compares the beginning of the reply."""

    protocol: Literal["udp"] = Field(description="how to check")
    send: Annotated[Payload, SECRET_BY_PAYLOAD] = Field(
        "", max_length=2048, description="content of the datagram: text, or `hex: 00 ff`"
    )
    expect: Annotated[Payload, HARMLESS] = Field(
        "", max_length=2048, description="how the reply must begin, or `hex:` for any; required without accept_silence"
    )
    accept_silence: bool = Field(
        False,
        strict=True,
        description="in place of expect: only a refused port fails, so a server that is off passes",
    )

    @model_validator(mode="after")
    def _silence_has_one_meaning(self) -> Self:
        if self.expect and self.accept_silence:
            raise ValueError(Reason("expect_with_silence"))
        return self

    def request(self, token: int) -> UdpRequest:
        """The datagram."""
        return UdpRequest(self.judge, payload_bytes(self.send), needs_reply=bool(self.expect))

    def judge(self, reply: UdpReply) -> CheckResult:
        """Compares the reply with `expect`. This is not called if the port is refused (ICMP port unreachable), because
        that fails the check of any monitor."""
        if reply.payload is None or reply.latency is None:
            if self.expect:
                return CheckResult(False, Reason("no_answer", seconds=self.timeout))
            return CheckResult(True, Reason("not_refused", seconds=self.timeout))
        if not reply.payload.startswith(payload_bytes(self.expect)):
            return CheckResult(False, Reason("other_answer", size=len(reply.payload)))
        return CheckResult(True, Reason("answered", milliseconds=round_milliseconds(reply.latency)))
