"""What the users' requests say about a step."""

from dataclasses import dataclass, field

from tests.support.three_carriers import CARRIERS

SLOW = 0.5
"""Seconds by which a user's request may begin late. Beyond that the machine is too slow for checks of one second."""


@dataclass
class Outcome:
    """`seconds` has the time without service of each user who lost it. `is_unfinished` says that one of them was
    still without service when the step ended. `needless` counts the users who moved without a reason."""

    seconds: list[float] = field(default_factory=list)
    is_unfinished: bool = False
    needless: int = 0
    problems: list[str] = field(default_factory=list)
    alerts: list[str] = field(default_factory=list)
    delay: float = 0.0
    slowest_lookup: float = 0.0

    @property
    def is_too_slow(self):
        """Whether the machine may have caused the problems."""
        return bool(self.problems) and self.delay > SLOW

    def add(self, other):
        self.seconds += other.seconds
        self.is_unfinished |= other.is_unfinished
        self.needless += other.needless
        self.problems = list(dict.fromkeys(self.problems + other.problems))
        self.alerts += other.alerts
        self.delay = max(self.delay, other.delay)
        self.slowest_lookup = max(self.slowest_lookup, other.slowest_lookup)


def judge(step, moves_before, visits, start, promise):
    """`visits` has the carrier of each user, and that user's requests since the step began at `start`."""
    outcome = Outcome()
    for carrier, requests in visits:
        outcome.add(_judge_user(step, moves_before, carrier, requests, start, promise))
    if step.moves and not step.is_planned and not outcome.seconds:
        outcome.problems.append("no user noticed the failure")
    return outcome


def _judge_user(step, moves_before, carrier, requests, start, promise):
    outcome = Outcome(delay=max(request.delay for request in requests))
    outcome.slowest_lookup = max(request.lookup_seconds for request in requests)
    last = requests[-1]
    if step.is_hopeless:
        if last.is_served or set(last.servers) != set(CARRIERS):
            outcome.problems.append(f"{carrier} does not get all three dead servers")
        return outcome
    failures = [request.start - start for request in requests if not request.is_served]
    if failures:
        outcome.seconds.append(max(failures))
        outcome.is_unfinished = not last.is_served
        if max(failures) > promise:
            outcome.problems.append(f"{carrier} is without service for too long")
    if step.moves is None:
        return outcome
    before = moves_before.get(carrier, carrier)
    wanted = step.moves.get(carrier, carrier)
    if failures and (step.is_planned or before == wanted):
        outcome.problems.append(f"requests from {carrier} fail")
    if any(server not in (before, wanted) for request in requests for server in request.servers):
        outcome.needless = 1
        outcome.problems.append(f"{carrier} moves needlessly")
    if last.is_served and last.servers != (wanted,):
        outcome.problems.append(f"{carrier} does not get the server of {wanted}")
    return outcome
