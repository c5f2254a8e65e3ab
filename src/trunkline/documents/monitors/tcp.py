"""The tcp monitor: opens a connection.

It does not notice a process that hangs: the kernel accepts connections for that process until the backlog is full. Only
a monitor that sends a request notices this.
"""

from __future__ import annotations

from typing import ClassVar, Literal

from pydantic import Field

from trunkline.documents.monitors.monitor import PortMonitor
from trunkline.documents.monitors.requests import CheckResult, TcpReply, TcpRequest, round_milliseconds
from trunkline.reasons.reason import Reason


class TcpMonitor(PortMonitor):
    """Opens a TCP connection and closes it."""

    default_port: ClassVar[int | None] = 80

    protocol: Literal["tcp"] = Field(description="how to check")

    def request(self, token: int) -> TcpRequest:
        """A connection without data."""
        return TcpRequest(self.judge)

    def judge(self, reply: TcpReply) -> CheckResult:
        """Every accepted connection counts as up."""
        return CheckResult(True, Reason("connected", milliseconds=round_milliseconds(reply.latency)))
