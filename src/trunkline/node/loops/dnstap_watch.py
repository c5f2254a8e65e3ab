"""Reports that dnstap messages cannot be written, or are lost."""

import errno
import os
from collections.abc import Callable

from trunkline.engine import DnstapStatus
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DNSTAP

CLEAR_DELAY = 60.0
"""A loss is reported for this many seconds after the last lost message."""


class DnstapWatch(Loop):
    """Reports lost messages at once, and write errors if they last.

    An error is reported only if two steps in a row find one, so that a quick restart of the receiver causes no alert.
    """

    name = "dnstap"
    interval = 2.0

    def __init__(self, read_status: Callable[[], DnstapStatus | None]) -> None:
        super().__init__()
        self._read_status = read_status
        self._had_error = False
        self._written_while_waiting: int | None = None
        """The number of written messages at the last step, if more messages were waiting then."""
        self._lost = 0
        self._lost_before_problem = 0
        self._last_loss_at = -CLEAR_DELAY

    async def step(self, now: Now) -> Outcome:
        """Compares the state of dnstap with the state at the last step."""
        status = self._read_status()
        if status is None:
            return Outcome()
        if not status.error and status.written == self._written_while_waiting:
            status = status._replace(error=errno.ETIMEDOUT)  # a writer that hangs in a system call reports no error
        self._written_while_waiting = status.written if status.waiting else None
        is_failing = bool(status.error) and self._had_error
        self._had_error = bool(status.error)
        if status.lost > self._lost:
            self._lost = status.lost
            self._last_loss_at = now.monotonic
        destination = str(status.destination)
        if now.monotonic - self._last_loss_at < CLEAR_DELAY:
            cause = _cause_of(status) if status.error else Reason("dnstap_behind")
            count = status.lost - self._lost_before_problem
            reason = Reason("dnstap_lost", destination=destination, count=count, cause=cause)
            # The additional subject "lost" causes a new alert, even if an alert about waiting messages was sent.
            return Outcome(findings=[Finding(DNSTAP, reason, ("waiting", "lost"))])
        self._lost_before_problem = status.lost
        if is_failing:
            reason = Reason("dnstap_waiting", destination=destination, cause=_cause_of(status))
            return Outcome(findings=[Finding(DNSTAP, reason, ("waiting",))])
        return Outcome()


def _cause_of(status: DnstapStatus) -> Reason:
    error = os.strerror(status.error)
    if status.destination.kind == "file":
        match status.error:
            case errno.EPROTO:
                return Reason("dnstap_other_file")
            case errno.ETIMEDOUT:
                return Reason("dnstap_file_hangs")
            case errno.ENOSPC | errno.EDQUOT:
                return Reason("dnstap_disk_full")
        return Reason("dnstap_file_error", error=error)
    match status.error:
        case errno.ETIMEDOUT:
            return Reason("dnstap_no_response")
        case errno.EPROTO:
            return Reason("dnstap_other_protocol")
        case errno.EACCES:
            return Reason("dnstap_not_permitted")
    return Reason("dnstap_no_receiver", error=error)
