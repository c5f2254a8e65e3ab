"""Which of two reports, or of two lookups, is the later one.

A node gets each report on several paths, and must pass it on only once. Its times cannot show whether it is known:
messages contain ages, so a report seems later by the time that it has spent on the network, which is seconds on a path
that hangs. So each process numbers what it reports. Times decide only between two processes, and for reports
without numbers, which are optional in the protocol of agents.
"""

from math import isclose
from typing import Protocol

from trunkline.health.lookup import Lookup
from trunkline.health.observation import Report

MAX_SEQUENCE_GAP = 2**31
"""Sequence numbers that differ by more than this are from different processes."""

TIME_TOLERANCE = 0.5
"""Seconds by which the times of the same report usually differ at most, if it comes on two paths."""

MAX_TRANSIT = 5.0
"""Seconds that a message between busy nodes may take."""

ROUNDING_TOLERANCE = 1e-4
"""Seconds by which a duration may change when it is converted to ages and back."""


class Numbered(Protocol):
    """A report or a lookup, also as a message."""

    @property
    def sequence(self) -> int: ...


def sequence_gap(new: Numbered, known: Numbered) -> int | None:
    """Positive if `new` was made after `known`, 0 if they are the same, and None if their numbers do not tell."""
    gap = new.sequence - known.sequence
    return gap if new.sequence and known.sequence and abs(gap) < MAX_SEQUENCE_GAP else None


def is_other_process(new: Report, known: Report) -> bool:
    """Whether two reports of a location are known to come from different processes."""
    return bool(new.sequence and known.sequence) and sequence_gap(new, known) is None


def is_new_report(report: Report, known: Report | None) -> bool:
    """Whether a report that another node relays is later than the `known` report of its location and task."""
    if known is None:
        return True
    if (gap := sequence_gap(report, known)) is not None:
        return gap > 0
    if report.unable or not (report.checked and known.checked):
        has_changed = (report.state, report.unable) != (known.state, known.unable)
        return report.expires > known.expires + (0.0 if has_changed else TIME_TOLERANCE)
    return report.checked > known.checked and not _is_same_check(report, known)


def _is_same_check(report: Report, known: Report) -> bool:
    """Compares what no delay changes: the result, and for how long the state had lasted at the check."""
    has_same_result = (report.state, report.latency) == (known.state, known.latency)
    has_same_duration = isclose(report.checked - report.since, known.checked - known.since, abs_tol=ROUNDING_TOLERANCE)
    return has_same_result and has_same_duration and report.checked < known.expires


def is_new_lookup(lookup: Lookup, known: Lookup | None) -> bool:
    """Whether a lookup that another node relays is later than the `known` lookup of its host, location and line."""
    if known is None:
        return True
    if (gap := sequence_gap(lookup, known)) is not None:
        return gap > 0
    has_same_result = (lookup.ips, lookup.exists, lookup.failure) == (known.ips, known.exists, known.failure)
    return lookup.attempted > known.attempted + (MAX_TRANSIT if has_same_result else TIME_TOLERANCE)
