"""Chooses the available member with the shortest measured time from the client's line.

The order of the members is stored for each line: see `steering.ranking`.
"""

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    ranks = {name: rank for rank, name in enumerate(context.order)}
    unmeasured_rank = len(ranks)
    by_speed = sorted(members, key=lambda member: ranks.get(member.name, unmeasured_rank))
    candidates = available(by_speed)
    fastest = candidates[0]
    chosen = next((member for member in candidates if member.name == context.active), fastest)
    if chosen is not fastest:
        reason = Reason("stays_active", name=chosen.name, other=fastest.name)
    else:
        reason = Reason("fastest" if chosen.name in ranks else "not_measured", name=chosen.name, line=context.origin)
    skipped = by_speed[: by_speed.index(fastest)]
    steps = (*unavailable(skipped), reason)
    return Picked(Draw.ALL, (chosen,), rule="fastest", steps=steps, line=context.origin)


POLICY = Policy(
    name="fastest", summary="the available one with the shortest time from the client's line", pick=_pick, by_time=True
)
