"""What the users' requests say about a step."""

from dataclasses import dataclass, field
from math import inf
from statistics import fmean

from tests.support.three_carriers import CARRIERS

SLOW = 0.5
"""Seconds by which a user's request may begin late. Beyond that the machine is too slow for checks of one second."""

SETTLING_TIME = 120
"""Seconds after which users must have left a half-dead server for good."""

MAX_LATE_SHARE = 0.01
"""The share of their requests that may fail after SETTLING_TIME."""

ALERT_TIME = 60
"""Seconds within which a step's critical alert must arrive."""


@dataclass
class Outcome:
    """`seconds` has the time without service of each user who lost it. `is_unfinished` says that one of them was
    still without service when the step ended. `needless` counts the users who moved without a reason.

    If the server is half dead, `failed` says for each request of its users whether it failed, and `failed_late` for
    those after SETTLING_TIME. If users may get any server, these are the requests of all users.
    If the step counts moves, `moved` says for each request whether its answer had another carrier's server.
    If it needs a critical alert, `alerted` has the seconds until that arrived.
    """

    seconds: list[float] = field(default_factory=list)
    is_unfinished: bool = False
    needless: int = 0
    problems: list[str] = field(default_factory=list)
    alerts: list[str] = field(default_factory=list)
    incidents: int = 0
    delay: float = 0.0
    slowest_lookup: float = 0.0
    failed: list[bool] = field(default_factory=list)
    failed_late: list[bool] = field(default_factory=list)
    moved: list[bool] = field(default_factory=list)
    alerted: list[float] = field(default_factory=list)

    @property
    def is_too_slow(self):
        """Whether the machine may have caused the problems."""
        return bool(self.problems) and self.delay > SLOW

    @property
    def is_measured(self):
        """Whether users were watched, on a machine that was quick enough."""
        return self.slowest_lookup > 0 and not self.is_too_slow

    def add(self, other):
        self.seconds += other.seconds
        self.is_unfinished |= other.is_unfinished
        self.needless += other.needless
        self.problems = list(dict.fromkeys(self.problems + other.problems))
        self.alerts += other.alerts
        self.incidents += other.incidents
        self.delay = max(self.delay, other.delay)
        self.slowest_lookup = max(self.slowest_lookup, other.slowest_lookup)
        self.failed += other.failed
        self.failed_late += other.failed_late
        self.moved += other.moved
        self.alerted += other.alerted


def judge(step, moves_before, visits, start, promise):
    """`visits` has the carrier of each user, and that user's requests since the step began at `start`."""
    outcome = Outcome()
    for carrier, requests in visits:
        outcome.add(_judge_user(step, moves_before, carrier, requests, start, promise))
    if (step.moves or step.served_after or step.ends_on_ipv6 is False) and not step.is_planned and not outcome.seconds:
        outcome.problems.append("no user noticed the failure")
    if outcome.failed_late and fmean(outcome.failed_late) >= MAX_LATE_SHARE:
        outcome.problems.append(f"too many requests fail after {SETTLING_TIME} s")
    return outcome


def judge_alert(name, messages, start):
    """`messages` are those that the webhook has got. One since `start` must be critical, and about that name."""
    arrivals = [message["arrived"] - start for message in messages if _is_critical_for(name, message)]
    in_time = [seconds for seconds in arrivals if 0 <= seconds <= ALERT_TIME]
    if not in_time:
        return Outcome(problems=[f"no critical alert about {name} within {ALERT_TIME} s"])
    return Outcome(alerted=[min(in_time)])


def _is_critical_for(name, message):
    is_critical = any(alert["state"] == "failing" and alert["severity"] == "critical" for alert in message["alerts"])
    return is_critical and name in message["title"]


def _judge_user(step, moves_before, carrier, requests, start, promise):
    outcome = Outcome(delay=max(request.delay for request in requests))
    outcome.slowest_lookup = max(request.lookup_seconds for request in requests)
    last = requests[-1]
    if step.is_hopeless:
        if last.is_served or set(last.servers) != set(CARRIERS):
            outcome.problems.append(f"{carrier} does not get all three dead servers")
        return outcome
    if step.is_refused:
        if last.is_served:
            outcome.problems.append(f"{carrier} accepts a bad certificate")
        return outcome
    if step.fails_everywhere:
        if last.is_served:
            outcome.problems.append(f"{carrier} does not notice the failure")
        if any(request.servers != (carrier,) for request in requests):
            outcome.needless = 1
            outcome.problems.append(f"{carrier} does not keep its own server")
        return outcome
    failures = [request.start - start for request in requests if not request.is_served]
    is_prelude = step.moves is None and not (step.is_promised or step.served_after)
    if failures and not is_prelude:
        outcome.seconds.append(max(failures))
        outcome.is_unfinished = not last.is_served
        if max(failures) > (step.served_after or (promise if step.is_promised else inf)):
            outcome.problems.append(f"{carrier} is without service for too long")
    if step.ends_on_ipv6 is not None and (last.is_served, last.is_ipv6) != (True, step.ends_on_ipv6):
        outcome.problems.append(f"{carrier} does not end on {'IPv6' if step.ends_on_ipv6 else 'IPv4'}")
    if step.ends_at_home and last.servers != (carrier,):
        outcome.problems.append(f"{carrier} does not end on its own server")
    if step.counts_moves:
        outcome.moved = [request.servers != (carrier,) for request in requests]
        if failures and step.is_planned:
            outcome.problems.append(f"requests from {carrier} fail")
    if step.moves is None:
        if step.is_half_dead:
            _count_failed(outcome, requests, start)
        return outcome
    before = moves_before.get(carrier, carrier)
    wanted = step.moves.get(carrier, carrier)
    if step.is_half_dead and before != wanted:
        _count_failed(outcome, requests, start)
    if failures and (step.is_planned or before == wanted):
        outcome.problems.append(f"requests from {carrier} fail")
    if any(server not in (before, wanted) for request in requests for server in request.servers):
        outcome.needless = 1
        outcome.problems.append(f"{carrier} moves needlessly")
    if step.back_after:
        if any(request.servers != (before,) for request in requests if request.start > start + step.back_after):
            outcome.problems.append(f"{carrier} is not back after {step.back_after} s")
    elif last.is_served and last.servers != (wanted,):
        outcome.problems.append(f"{carrier} does not get the server of {wanted}")
    return outcome


def _count_failed(outcome, requests, start):
    outcome.failed = [not request.is_served for request in requests]
    outcome.failed_late = [not request.is_served for request in requests if request.start >= start + SETTLING_TIME]
