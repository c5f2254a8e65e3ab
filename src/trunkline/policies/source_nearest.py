"""Chooses the first available member on the client's most specific line. If there is none, fallback rules apply."""

from __future__ import annotations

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
from trunkline.reasons.reason import Reason

DEFAULT = "default"


def _pick(members: Members, context: PolicyInput) -> Picked:
    """Chooses on the client's most specific configured line, or by the fallback rules."""
    if context.line is None:
        first = available(members)[0]
        return Picked(Draw.ALL, (first,), "Q3", (Reason("no_line_matches"), Reason("first_available", name=first.name)))
    on_line = _on(context.line, members)
    for index, member in enumerate(on_line):
        if member.available:
            skipped = unavailable(on_line[:index]) if index else ()
            steps = _line(context.line), *skipped, selected(member)
            return Picked(Draw.ALL, (member,), "source_nearest", steps, context.line, context.line)
    return _fallback(unavailable(on_line), context.line, members, context.wider)


def _fallback(down: tuple[Reason, ...], matched: str, members: Members, wider: Sequence[str]) -> Picked:
    """Tries wider lines if they are permitted, then the default line (F1), then the smallest serial (Q2)."""
    for line in wider:
        up = available(_on(line, members))
        if up and line != DEFAULT:
            steps = *down, _line(line), selected(up[0])
            return Picked(Draw.ALL, up[:1], "parent_line", steps, matched, line)
    if up := available(_on(DEFAULT, members)):
        steps = *down, _line(DEFAULT), selected(up[0])
        return Picked(Draw.ALL, up[:1], "F1", steps, matched, DEFAULT)
    first = available(members)[0]
    default_steps = () if matched == DEFAULT else (Reason("default_line_unavailable"),)
    return Picked(
        Draw.ALL, (first,), "Q2", (*down, *default_steps, Reason("first_available", name=first.name)), matched
    )


def _on(line: str, members: Members) -> list[Member]:
    return [member for member in members if line in member.lines]


@lru_cache(1000)
def _line(line: str) -> Reason:
    """The step of the explanation that names a line."""
    return Reason("default_line") if line == DEFAULT else Reason("line", line=line)


POLICY = Policy(
    name="source_nearest", summary="the first available one on the client's best line", pick=_pick, by_line=True
)
