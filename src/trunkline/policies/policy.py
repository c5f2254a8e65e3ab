"""The interface of policies, and what they have in common.

A policy chooses among the pools of an access domain, or among the addresses of a pool. Its input and result are
named tuples, which are created faster than dataclasses: a node may choose 100,000 times for one change.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import Literal, NamedTuple

from trunkline.reasons.reason import Reason, several


class Draw(IntEnum):
    """What a query gets from the chosen members: all in the same order, all in rotated order, or one by weight.

    STICKY is one by weight too, but always the same for a client network. FAIL and EMPTY have no members: the answer is
    SERVFAIL, or NODATA even if the zone has records of that name and type.
    """

    ALL = 0
    ROTATE = 1
    WEIGHT = 2
    FAIL = 3
    STICKY = 4
    EMPTY = 5

    @property
    def is_weighted(self) -> bool:
        """Whether a query gets one member, by weight."""
        return self in _WEIGHTED


_WEIGHTED = (Draw.WEIGHT, Draw.STICKY)


class Member(NamedTuple):
    """A pool or an address in a list. `down` says why it is not available; None if it is available."""

    name: str
    serial: int
    weight: int
    lines: frozenset[str]
    down: Reason | None = None
    kind: Literal["pool", "address"] = "address"

    @property
    def available(self) -> bool:
        """Whether it can be chosen."""
        return self.down is None


Members = Sequence[Member]
"""The members of a list, ordered by serial and name. At least one is available."""


class PolicyInput(NamedTuple):
    """The input of a policy besides the members.

    line    the client's most specific line that a member is on; None if there is none or the policy ignores lines
    active  the stored active member, if the list does not preempt
    wider   the lines that contain `line` and may be used instead of it, the most specific first
    order   the names of the members with a measured time from `line`, the fastest first
    sticky  a client network must always get the same member
    """

    line: str | None = None
    active: str | None = None
    wider: Sequence[str] = ()
    order: Sequence[str] = ()
    sticky: bool = False


class Picked(NamedTuple):
    """The members that a policy has chosen, the rule that decided, and the steps of the explanation.

    `line` is the client's line that decided, if any. `served` is the line of the chosen members. It differs from `line`
    if the members on `line` are not available.
    """

    draw: Draw
    members: tuple[Member, ...]
    rule: str
    steps: tuple[Reason, ...]
    line: str | None = None
    served: str | None = None


@dataclass(frozen=True, slots=True)
class Policy:
    """A policy for pools and addresses. `pick` chooses members.

    by_line       it depends on the client's line
    by_weight     it depends on the weights of the members
    by_time       it depends on the times that locations measure
    several       an answer can have several members, so addresses and domain names cannot be mixed
    keeps_active  with sequence_mode non_preemptive, the active member stays active as long as it is available
    can_stick     with sticky, a client network always gets the same member
    """

    name: str
    summary: str
    pick: Callable[[Members, PolicyInput], Picked]
    by_line: bool = False
    by_weight: bool = False
    by_time: bool = False
    several: bool = False
    keeps_active: bool = False
    can_stick: bool = False


def available(members: Members) -> tuple[Member, ...]:
    """The available members, in the same order."""
    return tuple([member for member in members if member.down is None])


def unavailable(members: Members) -> tuple[Reason, ...]:
    """The step that says which members are down, and why. Empty if all are available."""
    down = [(member.name, member.down) for member in members if member.down]
    return (down_reason(members[0].kind, down),) if down else ()


def selected(member: Member) -> Reason:
    """The step that says which member was chosen."""
    return Reason("selected", name=member.name)


def down_reason(kind: str, down: Iterable[tuple[str, Reason]]) -> Reason:
    """The reason that lists the members that are down, grouped by cause. `kind` is "pool" or "address"."""
    names_by_cause: dict[Reason, list[str]] = {}
    for name, cause in down:
        names_by_cause.setdefault(cause, []).append(name)
    return several([_down(kind, tuple(names), cause) for cause, names in names_by_cause.items()])


def _down(kind: str, names: tuple[str, ...], cause: Reason) -> Reason:
    if len(names) == 1:
        return Reason(f"{kind}_down", **{kind: names[0]}, cause=cause)
    plural = "pools" if kind == "pool" else "addresses"
    return Reason(f"{plural}_down", **{plural: names}, cause=cause)
