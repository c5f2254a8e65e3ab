"""Chooses the first available member by serial.

Unless `sequence_mode` is `preemptive`, the active member (the one that was chosen last) stays while it is available.
"""

from trunkline.policies.policy import Draw, Members, Picked, Policy, PolicyInput, available, selected, unavailable
from trunkline.reasons.reason import Reason


def _pick(members: Members, context: PolicyInput) -> Picked:
    first = available(members)[0]
    chosen = next((member for member in available(members) if member.name == context.active), first)
    if chosen is first:
        skipped = members[: members.index(chosen)]
        steps = *unavailable(skipped), selected(chosen)
    else:
        steps = (Reason("stays_active", name=chosen.name, other=first.name),)
    return Picked(Draw.ALL, (chosen,), "sequence", steps)


POLICY = Policy(name="sequence", summary="the first available one by serial", pick=_pick, keeps_active=True)
