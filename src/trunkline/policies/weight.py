"""Answers each query with one available member, drawn in proportion to its weight: at random, or by the client's
network if the list is sticky."""

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    up = available(members)
    shares = tuple(Reason("share", name=member.name, weight=member.weight) for member in up)
    if context.sticky:
        return Picked(Draw.STICKY, up, "weight", (*unavailable(members), Reason("by_network", shares=shares)))
    return Picked(Draw.WEIGHT, up, "weight", (*unavailable(members), Reason("by_weight", shares=shares)))


POLICY = Policy(
    name="weight",
    summary="one a query, drawn by weight among those available",
    pick=_pick,
    by_weight=True,
    can_stick=True,
)
