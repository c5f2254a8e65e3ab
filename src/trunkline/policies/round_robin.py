"""Answers with all available members, and rotates their order from answer to answer."""

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, selected, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    up = available(members)
    names = tuple(member.name for member in up)
    step = Reason("in_turn", names=names) if len(up) > 1 else selected(up[0])
    return Picked(Draw.ROTATE, up, "round_robin", (*unavailable(members), step))


POLICY = Policy(
    name="round_robin", summary="all, the order turned by one from answer to answer", pick=_pick, several=True
)
