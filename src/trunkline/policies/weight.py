"""Answers each query with one available member, drawn at random in proportion to its weight."""

from __future__ import annotations

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    up = available(members)
    shares = tuple(Reason("share", name=member.name, weight=member.weight) for member in up)
    return Picked(Draw.WEIGHT, up, "weight", (*unavailable(members), Reason("by_weight", shares=shares)))


POLICY = Policy(name="weight", summary="one a query, drawn by weight among those available", pick=_pick, by_weight=True)
