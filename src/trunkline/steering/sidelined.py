"""Step 4 of docs/health.md: which sidelined servers the clients of an access domain get all the same.

A server is sidelined while it is unsteady, or waits for its `recovery_count` or `fail_back_delay`. That is a guess from
earlier checks, and it helps users only while their replacement is better.
"""

from collections.abc import Sequence
from math import isclose

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner, active_member
from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.health.status import Rank, Status
from trunkline.reasons.reason import Reason
from trunkline.steering.choice import SIDELINED_BUT_PASSING, Choice
from trunkline.steering.shares import shares

LAST_RESORTS = (Rank.FAILING_OFTEN, Rank.FAILING_IN_A_ROW)
"""The ranks that are tolerated in turn for clients without a replacement. PASSING is not tried first: users who moved
from one sidelined server to another would overload each in turn for ever."""


def has_sidelined_server(domain: AccessDomain, availability: Availability) -> bool:
    return any(availability.pools[ref.pool].tolerated for ref in domain.pools)


def tolerated_rank(replacement: Choice, lines: Sequence[str], availability: Availability) -> Rank:
    """The worst rank with which a sidelined server keeps the clients on these lines, who would get `replacement`.

    The replacement    | The sidelined server                      | Result
                       | passes now | fails often | fails in a row |
    -------------------+------------+-------------+----------------+--------------
    has not failed     | move       | move        | move           | UP
    has failed earlier | stay       | move        | move           | PASSING
    has just failed    | stay       | stay        | move           | FAILING_OFTEN

    A failed replacement may have overloaded the sidelined server with its users, or be overloaded by these clients.
    If it has several servers, a row applies once half of the clients would get one of that row or a later one.
    """
    parts = [(_rank_of(availability.addresses[share.address], lines), share.part) for share in shares(replacement)]
    for rank in (Rank.FAILING_OFTEN, Rank.PASSING):
        no_better = sum(part for of_server, part in parts if of_server >= rank)
        if no_better > 0.5 or isclose(no_better, 0.5):
            return rank
    return Rank.UP


def _rank_of(replacement: Status, lines: Sequence[str]) -> Rank:
    """The row of a server that is up for these lines. If it is unsteady for the others, these have only been lucky."""
    if replacement.unsteady:
        return Rank.FAILING_OFTEN
    return max(replacement.rank_as_replacement, replacement.on(lines).rank_as_replacement)


def keeps_active_members(choice: Choice, domain: AccessDomain, config: Config) -> bool:
    """Whether no non-preemptive list has left its active member. It may do that only for a member that is up."""
    chosen: list[tuple[Owner, str]] = [(domain, pool.name) for pool in choice.pools]
    for pool in choice.pools:
        chosen += ((config.pools[pool.name], address.name) for address in pool.addresses if pool.name)
    return all(active_member(owner, config) in (None, member) for owner, member in chosen)


def why_tolerated(choice: Choice, lines: Sequence[str], real: Availability, if_failing: Reason) -> tuple[Reason, ...]:
    """The first step of the explanation, if the choice has a server that is sidelined for a client on these lines."""
    statuses = [real.addresses[address.name] for pool in choice.pools for address in pool.addresses]
    if all(status.on(lines).available for status in statuses):
        return ()
    are_passing = all(status.tolerating(Rank.PASSING).on(lines).available for status in statuses)
    return (SIDELINED_BUT_PASSING,) if are_passing else (if_failing,)
