"""Decides when one server is asked for which shared name. Times are monotonic."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable, Sequence
from math import inf

from trunkline.documents.monitors.requests import CheckCost
from trunkline.health.web.shared_names import MAX_BYTES_PER_SECOND, REQUEST_GAP, ROUND_SECONDS
from trunkline.health.web.visits import Visit


class NameQueue:
    """The visits to one server: first confirmations, then those that are overdue, then the round. All count towards
    the same limits."""

    def __init__(self) -> None:
        self.free_at = -inf
        """When the server may get the next request."""
        self._round: OrderedDict[Visit, float] = OrderedDict()
        self._confirmations: OrderedDict[Visit, float] = OrderedDict()
        self._overdue: dict[Visit, None] = {}

    def expect(self, visits: Sequence[Visit]) -> None:
        """Sets the visits. Known ones keep their turn.

        New ones come first, in descending order of name: the trial of a write begins at the other end, and may not have
        got that far.
        """
        expected = set(visits)
        new = sorted(expected - self._round.keys() - self._overdue.keys(), reverse=True)
        self._overdue = {visit: None for visit in (*new, *self._overdue) if visit in expected}
        self._round = OrderedDict(item for item in self._round.items() if item[0] in expected)
        self._confirmations = OrderedDict(item for item in self._confirmations.items() if item[0] in expected)

    def confirm(self, visit: Visit, at: float) -> None:
        """Repeats a visit out of turn, no sooner than `at`."""
        self._confirmations[visit] = at
        self._confirmations.move_to_end(visit)

    def hasten(self, visit: Visit) -> None:
        """Gives a visit its turn as soon as possible."""
        self._round.pop(visit, None)
        self._overdue[visit] = None

    def take(self, now: float, slowdown: int, can_ask: Callable[[Visit], bool]) -> Visit | None:
        """The visit to start now, if any. One that cannot be made waits until it can."""
        if now < self.free_at:
            return None
        visit = self._take_due(self._confirmations, now, can_ask) or self._take_turn(now, can_ask)
        if visit:
            self.free_at = now + slowdown * REQUEST_GAP
        return visit

    def charge(self, cost: CheckCost, slowdown: int) -> None:
        """Lengthens the pause after a check that took several requests or many bytes."""
        seconds = max(cost.requests * REQUEST_GAP, cost.size / MAX_BYTES_PER_SECOND)
        self.free_at += slowdown * (seconds - REQUEST_GAP)

    def _take_turn(self, now: float, can_ask: Callable[[Visit], bool]) -> Visit | None:
        visit = next(filter(can_ask, self._overdue), None) or self._take_due(self._round, now, can_ask)
        if visit:
            self._overdue.pop(visit, None)
            self._round[visit] = now + ROUND_SECONDS
        return visit

    def _take_due(self, due: OrderedDict[Visit, float], now: float, can_ask: Callable[[Visit], bool]) -> Visit | None:
        while next(iter(due.values()), inf) <= now:
            visit, _ = due.popitem(last=False)
            if can_ask(visit):
                return visit
            self.hasten(visit)
        return None
