"""Decides when one server is asked for which shared name. Times are monotonic."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable, Sequence
from math import inf

from trunkline.documents.monitors.requests import CheckCost
from trunkline.health.shared_names import MAX_BYTES_PER_SECOND, REQUEST_GAP, ROUND_SECONDS, NameCheck


class NameQueue:
    """The checks of one server. Confirmations come first, and count towards the same limits."""

    def __init__(self) -> None:
        self.free_at = -inf
        """When the server may get the next request."""
        self._round: OrderedDict[NameCheck, float] = OrderedDict()
        self._confirmations: OrderedDict[NameCheck, float] = OrderedDict()

    def expect(self, checks: Sequence[NameCheck]) -> None:
        """Sets the checks. New ones are due at once, and the others keep their turn."""
        due = {check: self._round.get(check, -inf) for check in checks}
        self._round = OrderedDict(sorted(due.items(), key=lambda item: item[1]))
        self._confirmations = OrderedDict(item for item in self._confirmations.items() if item[0] in due)

    def confirm(self, check: NameCheck, at: float) -> None:
        """Repeats a check out of turn, no sooner than `at`."""
        self._confirmations[check] = at
        self._confirmations.move_to_end(check)

    def take(self, now: float, slowdown: int, can_ask: Callable[[NameCheck], bool]) -> NameCheck | None:
        """The check to start now, if any. A check that cannot be made loses its turn."""
        while now >= self.free_at and (check := self._pop_due(now)):
            if can_ask(check):
                self.free_at = now + slowdown * REQUEST_GAP
                return check
        return None

    def charge(self, cost: CheckCost, slowdown: int) -> None:
        """Lengthens the pause after a check that took several requests or many bytes."""
        seconds = max(cost.requests * REQUEST_GAP, cost.size / MAX_BYTES_PER_SECOND)
        self.free_at += slowdown * (seconds - REQUEST_GAP)

    def _pop_due(self, now: float) -> NameCheck | None:
        if next(iter(self._confirmations.values()), inf) <= now:
            return self._confirmations.popitem(last=False)[0]
        if next(iter(self._round.values()), inf) > now:
            return None
        check, _ = self._round.popitem(last=False)
        self._round[check] = now + ROUND_SECONDS
        return check
