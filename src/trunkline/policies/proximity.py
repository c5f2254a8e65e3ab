"""Chooses the available pool whose site is nearest to the client. Pools on the client's line come before all others.

The order of the sites is computed for each line: see `steering.site_orders`.
"""

from trunkline.policies.policy import Draw, Member, Members, Picked, Policy, PolicyInput, unavailable
from trunkline.reasons.reason import Reason

OWN_REGION = "(region)"
"""Stands for the client's region as the deciding line, so that regions can share a choice."""


def _pick(members: Members, context: PolicyInput) -> Picked:
    by_name = {member.name: member for member in members}
    ordered = [by_name.pop(name) for name in context.order if name in by_name]
    ordered += by_name.values()
    lines = (context.line, *context.wider)
    own_lines = [line for line in lines if line and line != "default"] if context.line else []
    for line in reversed(own_lines):
        ordered = _with_line_first(line, ordered)
    position = 0
    while ordered[position].down:
        position += 1
    chosen = ordered[position]
    served = next(filter(chosen.lines.__contains__, own_lines), None)
    if served:
        reason = Reason("site_of_line", name=chosen.name, line=served)
    elif context.order:
        reason = Reason("next_site" if position else "nearest_site", name=chosen.name)
    else:
        reason = Reason("unknown_origin", name=chosen.name)
    steps = (*unavailable(ordered[:position]), reason) if position else (reason,)
    region = OWN_REGION if context.origin else None
    deciding_line = own_lines[0] if own_lines else region
    return Picked(Draw.ALL, (chosen,), "proximity", steps, deciding_line, served)


def _with_line_first(line: str, members: Members) -> list[Member]:
    return sorted(members, key=lambda member: line not in member.lines)


POLICY = Policy(
    name="proximity", summary="the available pool whose site is nearest to the client", pick=_pick, by_distance=True
)
