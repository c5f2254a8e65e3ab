"""Chooses the available member with the shortest measured time from the client's line.

The order of the members is stored for each line: see `steering.ranking`.
"""

from __future__ import annotations

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    ranks = {name: rank for rank, name in enumerate(context.order)}
    ordered = sorted(members, key=lambda member: ranks.get(member.name, len(ranks)))
    first = available(ordered)[0]
    chosen = next((member for member in available(ordered) if member.name == context.active), first)
    if chosen is not first:
        reason = Reason("stays_active", name=chosen.name, other=first.name)
    else:
        reason = Reason("fastest" if chosen.name in ranks else "not_measured", name=chosen.name, line=context.line)
    skipped = ordered[: ordered.index(first)]
    return Picked(Draw.ALL, (chosen,), "fastest", (*unavailable(skipped), reason), context.line)


POLICY = Policy(
    name="fastest", summary="the available one with the shortest time from the client's line", pick=_pick, by_time=True
)
