"""Decides when one server is asked for which shared name. Times are monotonic."""

from collections.abc import Callable, Container, Sequence
from math import inf

from trunkline.checks.scheduler import CALM_SECONDS, LIMITED_SECONDS
from trunkline.documents.monitors.requests import CheckCost
from trunkline.health.web.shared_names import MAX_BYTES_PER_SECOND, QUICK_ROUND_SECONDS, REQUEST_GAP, ROUND_SECONDS
from trunkline.health.web.visits import Visit

MAX_REPEATS_IN_A_ROW = 3
"""Then the round has a turn, so that failing names cannot hide the failure of another."""

_Schedule = dict[Visit, float]
"""When visits are due."""


class PageQueue:
    """A round of visits to one server, which all count towards the same limits. Those that are due have this order:

    1. confirmations, for an alert
    2. repeats, for a move
    3. follow-ups after a failure, which get every second turn
    4. the round, beginning with the visits that are overdue
    """

    def __init__(self) -> None:
        self.free_at = -inf
        """When the server may get the next request."""
        self.asked_at = -inf
        self._limited_at = -inf
        self._gap = REQUEST_GAP
        self._confirmations: _Schedule = {}
        self._repeats: _Schedule = {}
        self._follow_ups: _Schedule = {}
        self._round: _Schedule = {}
        self._overdue: dict[Visit, None] = {}
        self._quick: Container[Visit] = ()
        self._turns_since_round = 0

    def expect(self, visits: Sequence[Visit], quick: Container[Visit] = ()) -> None:
        """Sets the visits, and those of them that have the quick round. Known ones keep their turn.

        New ones come first, in descending order of name: the trial of a write begins at the other end, and may not have
        got that far. All names are asked for over one IP version before the other, so each has two turns a round.
        """
        expected = set(visits)
        new = sorted(expected - self._round.keys() - self._overdue.keys(), reverse=True)
        new.sort(key=lambda visit: visit.task.address)
        self._overdue = {visit: None for visit in (*new, *self._overdue) if visit in expected}
        asked_at = {visit: due - self._period_of(visit) for visit, due in self._round.items() if visit in expected}
        self._quick = quick
        self._round = {visit: at + self._period_of(visit) for visit, at in asked_at.items()}
        for schedule in (self._confirmations, self._repeats, self._follow_ups):
            for visit in schedule.keys() - expected:
                del schedule[visit]

    def confirm(self, visit: Visit, at: float) -> None:
        """Makes a visit out of turn, no sooner than `at`."""
        self._confirmations[visit] = at

    def repeat(self, visit: Visit, at: float, *, is_urgent: bool) -> None:
        """Adds a repeat or a follow-up, no sooner than `at`. Any earlier request for this visit replaces it."""
        schedule = self._repeats if is_urgent else self._follow_ups
        schedule[visit] = min(at, schedule.get(visit, inf))

    def hasten(self, visit: Visit) -> None:
        """Gives a visit its turn as soon as possible."""
        self._round.pop(visit, None)
        self._overdue[visit] = None

    def take(self, now: float, slowdown: int, can_ask: Callable[[Visit], bool]) -> Visit | None:
        """The visit to start now, if any. One that cannot be made waits until it can."""
        if now < self.free_at:
            return None
        for schedule in self._in_order():
            overdue = next(filter(can_ask, self._overdue), None) if schedule is self._round else None
            if visit := overdue or self._take_due(schedule, now, can_ask):
                self._note_start(visit, now, is_of_round=schedule is self._round)
                self.asked_at = now
                self._gap = self._gap if now < self._limited_at + CALM_SECONDS else REQUEST_GAP
                self.free_at = now + slowdown * self._gap
                return visit
        return None

    def charge(self, cost: CheckCost, slowdown: int) -> None:
        """Lengthens the pause after a check that took several requests or many bytes."""
        seconds = max(cost.requests * REQUEST_GAP, cost.size / MAX_BYTES_PER_SECOND)
        self.free_at += slowdown * (seconds - REQUEST_GAP)

    def give_way(self, now: float) -> None:
        """Pauses until a rate limit that lasts cannot be due to these requests. Then they come half as often."""
        if self._limited_at < self.asked_at:
            self._gap = min(2 * self._gap, LIMITED_SECONDS)
        self._limited_at = now
        self.free_at = max(self.free_at, now + 2 * LIMITED_SECONDS)

    def _in_order(self) -> Sequence[_Schedule]:
        if self._turns_since_round >= MAX_REPEATS_IN_A_ROW:
            return self._confirmations, self._round, self._repeats, self._follow_ups
        if self._turns_since_round:
            return self._confirmations, self._repeats, self._round, self._follow_ups
        return self._confirmations, self._repeats, self._follow_ups, self._round

    def _note_start(self, visit: Visit, now: float, *, is_of_round: bool) -> None:
        self._repeats.pop(visit, None)
        self._follow_ups.pop(visit, None)
        self._turns_since_round = 0 if is_of_round else self._turns_since_round + 1
        if is_of_round:
            self._overdue.pop(visit, None)
            self._round[visit] = now + self._period_of(visit)

    def _period_of(self, visit: Visit) -> float:
        return QUICK_ROUND_SECONDS if visit in self._quick else ROUND_SECONDS

    def _take_due(self, schedule: _Schedule, now: float, can_ask: Callable[[Visit], bool]) -> Visit | None:
        for _, visit in sorted((at, visit) for visit, at in schedule.items() if at <= now):
            del schedule[visit]
            if can_ask(visit):
                return visit
            self.hasten(visit)
        return None
