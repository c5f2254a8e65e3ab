"""Which nodes run, and which of them reach each other, at any time of a run."""

from collections.abc import Collection, Sequence
from time import monotonic

from tests.faults.cluster.unheard import Silence


class Presence:
    """Updated by whoever changes it."""

    def __init__(self, sites: Sequence[int]) -> None:
        self._sites = tuple(sites)
        self.down: dict[int, float] = {}
        """Sites whose nodes were killed, each with the moment, until they are ready again."""
        self.paused: set[int] = set()
        self.part: frozenset[int] = frozenset()
        """Sites that are cut off from the others."""
        self.separate: frozenset[int] = frozenset()
        """Sites that do not reach each other."""
        self._open: dict[tuple[int, int], float] = {}
        self._past: dict[int, list[Silence]] = {one: [] for one in sites}

    def update(self) -> None:
        """To be called after each change."""
        now = monotonic()
        for at in self._sites:
            for other in self._sites:
                if at == other:
                    continue
                if not self._reaches(at, other):
                    self._open.setdefault((at, other), now)
                elif begins := self._open.pop((at, other), None):
                    self._past[at].append(Silence(other, begins, now))

    def is_silent(self, site: int) -> bool:
        """Whether its node cannot answer now."""
        return site in self.down or site in self.paused

    def silences(self, at: int) -> Collection[Silence]:
        """All that there were at that site, the present ones until now."""
        now = monotonic()
        return [
            *self._past[at],
            *(Silence(other, begins, now) for (one, other), begins in self._open.items() if one == at),
        ]

    def _reaches(self, at: int, other: int) -> bool:
        is_cut = (at in self.part) != (other in self.part) or {at, other} <= self.separate
        return not self.is_silent(other) and not is_cut
