"""When the state of dnstap is a problem, and which."""

import asyncio
import errno

import pytest

from trunkline.engine import DnstapDestination, DnstapStatus
from trunkline.node.loops.dnstap_watch import DnstapWatch
from trunkline.node.loops.loop import Now


def problems(kind: str, *steps: tuple[float, int, int]) -> list[str]:
    """The problem after each step, which is a time, a number of lost messages and an error."""
    statuses = (DnstapStatus(DnstapDestination(kind, "x"), 0, lost, 0, error) for _, lost, error in steps)
    watch = DnstapWatch(lambda: next(statuses))
    outcomes = [asyncio.run(watch.step(Now(0, seconds))) for seconds, _, _ in steps]
    return ["".join(str(finding.reason) for finding in outcome.findings) for outcome in outcomes]


@pytest.mark.parametrize(
    ("kind", "error", "cause"),
    [
        ("unix", errno.ENOENT, "no connection to the receiver: No such file or directory"),
        ("unix", errno.EACCES, "access to the socket is denied"),
        ("tcp", errno.ETIMEDOUT, "the receiver does not respond or read"),
        ("tcp", errno.EPROTO, "the receiver does not accept dnstap"),
        ("file", errno.EPROTO, "not a regular file with dnstap messages"),
        ("file", errno.ENOSPC, "the disk is full"),
        ("file", errno.EROFS, "the file cannot be written: Read-only file system"),
    ],
)
def test_an_error_is_reported_from_the_second_step_until_it_ends(kind: str, error: int, cause: str) -> None:
    first, second, last = problems(kind, (0, 0, error), (2, 0, error), (4, 0, 0))
    assert first == last == ""
    assert second.startswith(f"dnstap cannot write to {kind}:x")
    assert cause in second


def test_messages_that_wait_without_progress_are_reported_although_there_is_no_error() -> None:
    written_counts = [0, 1, 2, 2, 2, 3]
    statuses = (DnstapStatus(DnstapDestination("file", "x"), written, 0, 5, 0) for written in written_counts)
    watch = DnstapWatch(lambda: next(statuses))
    findings = [asyncio.run(watch.step(Now(0, 0))).findings for _ in written_counts]
    assert list(map(len, findings)) == [0, 0, 0, 0, 1, 0]
    assert "a write to the file does not finish" in str(findings[4][0].reason)


def test_a_loss_is_reported_at_once_and_for_a_minute_with_its_own_count() -> None:
    steps = [(0, 5, errno.ENOENT), (2, 8, 0), (61, 8, 0), (62, 8, 0), (64, 9, 0)]
    missing, returned, later, over, again = problems("unix", *steps)
    assert missing.startswith("dnstap has lost 5 of its messages to unix:x: no connection")
    assert returned.startswith("dnstap has lost 8 of its messages to unix:x: the queue was full")
    assert (later, over) == (returned, "")
    assert again.startswith("dnstap has lost 1 of")
