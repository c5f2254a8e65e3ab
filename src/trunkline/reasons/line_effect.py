"""What an answer means for the users on its line, according to its rule and the steps of its reason."""

from collections.abc import Iterator
from itertools import pairwise

from trunkline.reasons.reason import Reason

FAILOVER_RULES = ("default_line", "first_available", "parent_line")
"""The rules by which an answer comes from other pools, because the line's own pools are down."""

ALL_DOWN_RULES = (
    "all_of_default_line",
    "all_of_first_pool",
    "last_good",
    "given_records",
    "servfail",
    "empty",
    "as_if_up",
    "responding",
    "in_maintenance",
)
"""The rules that give a fallback answer when everything is down for a line."""

SKIPPING_STEPS = ("pool_down", "pools_down", "address_down", "addresses_down")
"""Steps of a choice that skip members which would otherwise be in the answer."""

SHARING_STEPS = ("in_turn", "by_weight", "by_network")
"""Steps of a choice that divide the queries among all available members."""


def line_effect(rule_name: str, reason: Reason, *, spills: bool) -> str:
    """One of all_down, failed_over, spilling, reduced and normal.

    The rule alone is not enough, because it stays the same when a policy skips members.
    """
    steps = [*step_codes(reason)]
    if rule_name in ALL_DOWN_RULES or "nothing_for_line" in steps or "only_unsteady" in steps:
        return "all_down"
    # A step that directly follows a skipping step selects the members that replace the skipped members.
    replacing_steps = {
        step for previous, step in pairwise(steps) if previous in SKIPPING_STEPS and step not in SKIPPING_STEPS
    }
    # If the remaining members merely share the queries, the line has not failed over.
    if rule_name in FAILOVER_RULES or replacing_steps.difference(SHARING_STEPS):
        return "failed_over"
    if spills:
        return "spilling"
    return "reduced" if replacing_steps else "normal"


def skips_enabled_member(reason: Reason) -> bool:
    """Whether an answer leaves out a member for another cause than that it is disabled."""
    causes = (dict(step.parameters)["cause"] for step in _steps(reason) if step.code in SKIPPING_STEPS)
    return any(cause.code != "disabled" for cause in causes)


def step_codes(reason: Reason) -> Iterator[str]:
    """The codes of the reasons that a reason combines, in order, without their causes."""
    return (step.code for step in _steps(reason))


def _steps(reason: Reason) -> Iterator[Reason]:
    if reason.code not in ("steps", "several"):
        yield reason
        return
    for _, parts in reason.parameters:
        for part in parts:
            yield from _steps(part)
