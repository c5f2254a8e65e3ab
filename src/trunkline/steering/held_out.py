"""Step 4 of the rule: which servers that are held out of answers the clients of an access domain get all the same.

A server is held out while it is unsteady, or waits for its `recovery_count` or `fail_back_delay`. That is a guess from
earlier checks, and it helps users only while their replacement is better.
"""

from __future__ import annotations

from collections.abc import Sequence
from statistics import median_high

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.health.availability import Availability, is_non_preemptive
from trunkline.health.status import Rank, Status
from trunkline.reasons.reason import Reason
from trunkline.steering.candidates import Owner, active_member
from trunkline.steering.choice import HELD_BUT_PASSING, Choice


def has_held_server(domain: AccessDomain, availability: Availability) -> bool:
    return any(availability.pools[ref.pool].tolerated for ref in domain.pools)


def tolerated_ranks(domain: AccessDomain, config: Config, availability: Availability) -> Sequence[Rank]:
    """The worst rank that all clients may get, followed by those for the clients whom it leaves without a server.

    A held server loses its users only while most of the servers that are up do better. One that has just failed may
    have caused the trouble with the load of its users, or may be failing under that of the held one.

    Users do not move from one held server to another, or they would overload each in turn for ever.
    """
    if not has_held_server(domain, availability):
        return (Rank.UP,)
    if any(map(is_non_preemptive, _lists_of(domain, config))):
        return Rank.UP, Rank.FAILING_OFTEN, Rank.FAILING_IN_A_ROW
    pools = (config.pools[ref.pool] for ref in domain.pools if availability.pools[ref.pool].anywhere.available)
    names = {member.address for pool in pools for member in pool.addresses}
    statuses = [availability.addresses[name] for name in names]
    replacements = [status.comparable_to for status in statuses if status.available]
    replacements = replacements or [_rank_by_line(status) for status in statuses if status.anywhere.available]
    return median_high(replacements or [Rank.UP]), Rank.FAILING_OFTEN, Rank.FAILING_IN_A_ROW


def _rank_by_line(status: Status) -> Rank:
    """Of a server that is up only for some lines. If it is unsteady for the others, these have merely been lucky."""
    return Rank.FAILING_OFTEN if status.unsteady else Rank.UP


def keeps_active_members(choice: Choice, domain: AccessDomain, config: Config) -> bool:
    """Whether no non-preemptive list has left its active member. It may do that only for a member that is up."""
    chosen: list[tuple[Owner, str]] = [(domain, pool.name) for pool in choice.pools]
    for pool in choice.pools:
        chosen += ((config.pools[pool.name], address.name) for address in pool.addresses if pool.name)
    return all(active_member(owner, config) in (None, member) for owner, member in chosen)


def _lists_of(domain: AccessDomain, config: Config) -> list[Owner]:
    return [domain, *(config.pools[ref.pool] for ref in domain.pools)]


def why_tolerated(choice: Choice, lines: Sequence[str], real: Availability, if_failing: Reason) -> tuple[Reason, ...]:
    """The first step of the explanation, if the choice has a server that is held out for a client on these lines."""
    statuses = [real.addresses[address.name] for pool in choice.pools for address in pool.addresses]
    if all(status.on(lines).available for status in statuses):
        return ()
    are_passing = all(status.tolerating(Rank.PASSING).on(lines).available for status in statuses)
    return (HELD_BUT_PASSING,) if are_passing else (if_failing,)
