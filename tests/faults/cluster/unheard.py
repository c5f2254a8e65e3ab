"""When a node could not know better: an old report of one location counted, and another location was silent too.

A report counts for some seconds after it was made. While one of three locations is silent the other two decide. While
two are, the last report of the one that fell silent later can outvote the node's own, or hold the status as it is.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import permutations

from tests.faults.testbed.judge import Interruption


@dataclass(frozen=True, slots=True)
class Silence:
    """From `begins` to `ends` a node received nothing from that location."""

    location: int
    begins: float
    ends: float


def outvoted(silences: Iterable[Silence], lasts: float, restarts: Sequence[float] = ()) -> list[Interruption]:
    """When an old report counted at one node while the other location was silent, or had just been.

    `lasts` is how long a report counts. After a restart of the node those that it had count anew.
    """
    found = []
    for late, early in permutations(silences, 2):
        if late.location == early.location:
            continue
        for old_since in (late.begins, *(moment for moment in restarts if late.begins <= moment <= late.ends)):
            begins = max(old_since, early.begins)
            ends = min(old_since + lasts, early.ends + lasts)
            if begins < ends:
                found.append(Interruption(begins, ends, ends - begins))
    return found
