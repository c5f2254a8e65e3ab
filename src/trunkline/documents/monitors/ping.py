"""The ping monitor."""

from typing import Literal

from pydantic import Field

from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.requests import CheckResult, PingReply, PingRequest, round_milliseconds
from trunkline.reasons.reason import Reason


class PingMonitor(Monitor):
    """ICMP echo requests, evaluated by the percentage of lost packets."""

    protocol: Literal["ping"] = Field(description="how to check")
    packets: int = Field(4, strict=True, ge=1, le=100, description="packets per check")
    loss_rate: int = Field(
        100, strict=True, ge=1, le=100, description="percentage of lost packets at which the check fails"
    )

    def request(self, token: int) -> PingRequest:
        """The packets of one check."""
        return PingRequest(self.judge, self.packets)

    def judge(self, reply: PingReply) -> CheckResult:
        """The check fails if the loss reaches `loss_rate`."""
        sent = self.packets
        received = len(reply.round_trips)
        lost = sent - received
        if reply.latency is None:
            return CheckResult(False, Reason("no_packet", seconds=self.timeout, cause=reply.error))
        if lost * 100 < self.loss_rate * sent:
            average = round_milliseconds(reply.latency)
            return CheckResult(True, Reason("packets_back", received=received, sent=sent, milliseconds=average))
        return CheckResult(False, Reason("packets_lost", lost=lost, sent=sent, per_cent=self.loss_rate))
