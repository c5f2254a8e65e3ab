"""Chooses the first available member on the client's most specific line. If there is none, fallback rules apply."""

from collections.abc import Sequence
from functools import lru_cache

from trunkline.policies.policy import (
    Draw,
    Member,
    Members,
    Picked,
    Policy,
    PolicyInput,
    available,
    selected,
    unavailable,
)
from trunkline.policies.rule import Rule
from trunkline.reasons.reason import Reason

DEFAULT = "default"


def _pick(members: Members, context: PolicyInput) -> Picked:
    """Chooses on the client's most specific configured line, or by the fallback rules."""
    if context.line is None:
        first = available(members)[0]
        no_line_steps = (Reason("no_line_matches"), Reason("first_available", name=first.name))
        return Picked(Draw.ALL, (first,), rule=Rule.NO_MATCHING_LINE, steps=no_line_steps)
    line_members = _members_on(context.line, members)
    for index, member in enumerate(line_members):
        if member.available:
            skipped = unavailable(line_members[:index]) if index else ()
            steps = _line_step(context.line), *skipped, selected(member)
            served_line = context.line
            return Picked(Draw.ALL, (member,), "source_nearest", steps, context.line, served_line)
    return _fallback(unavailable(line_members), context.line, members, context.wider)


def _fallback(down_steps: tuple[Reason, ...], client_line: str, members: Members, wider: Sequence[str]) -> Picked:
    """Chooses a member when none is available on the client's line.

    It tries the permitted wider lines first, and then the line `default`. As a last resort it takes the available
    member with the smallest serial.
    """
    for line in wider:
        up = available(_members_on(line, members))
        if up and line != DEFAULT:
            steps = *down_steps, _line_step(line), selected(up[0])
            return Picked(Draw.ALL, (up[0],), Rule.PARENT_LINE, steps, line=client_line, served=line)
    if up := available(_members_on(DEFAULT, members)):
        steps = *down_steps, _line_step(DEFAULT), selected(up[0])
        return Picked(Draw.ALL, (up[0],), Rule.DEFAULT_LINE, steps, line=client_line, served=DEFAULT)
    first = available(members)[0]
    default_steps = () if client_line == DEFAULT else (Reason("default_line_unavailable"),)
    last_resort_steps = (*down_steps, *default_steps, Reason("first_available", name=first.name))
    return Picked(Draw.ALL, (first,), Rule.FIRST_AVAILABLE, last_resort_steps, line=client_line)


def _members_on(line: str, members: Members) -> list[Member]:
    return [member for member in members if line in member.lines]


@lru_cache(1000)
def _line_step(line: str) -> Reason:
    """The step of the explanation that names a line."""
    return Reason("default_line") if line == DEFAULT else Reason("line", line=line)


POLICY = Policy(
    name="source_nearest", summary="the first available one on the client's best line", pick=_pick, by_line=True
)
