"""Chooses the available pool whose site is nearest to the client. Pools on the client's line come before all others.

The order of the sites is computed for each line: see `steering.site_orders`.
"""

from __future__ import annotations

from trunkline.policies.policy import Draw, Member, Members, Picked, Policy, PolicyInput, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    by_name = {member.name: member for member in members}
    ordered = [by_name.pop(name) for name in context.order if name in by_name]
    ordered += by_name.values()
    own_lines = [line for line in (context.line, *context.wider) if line and line != "default"]
    for line in reversed(own_lines):
        ordered = _with_line_first(line, ordered)
    position = next(position for position, member in enumerate(ordered) if member.available)
    chosen = ordered[position]
    served = next((line for line in own_lines if line in chosen.lines), None)
    if served:
        reason = Reason("site_of_line", name=chosen.name, line=served)
    elif context.order:
        reason = Reason("next_site" if position else "nearest_site", name=chosen.name)
    else:
        reason = Reason("unknown_origin", name=chosen.name)
    steps = *unavailable(ordered[:position]), reason
    deciding_line = own_lines[0] if own_lines else context.origin
    return Picked(Draw.ALL, (chosen,), "proximity", steps, deciding_line, served)


def _with_line_first(line: str, members: Members) -> list[Member]:
    return sorted(members, key=lambda member: line not in member.lines)


POLICY = Policy(
    name="proximity", summary="the available pool whose site is nearest to the client", pick=_pick, by_distance=True
)
