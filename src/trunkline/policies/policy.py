"""The interface of policies, and what they have in common.

A policy chooses among the pools of an access domain, or among the addresses of a pool. Its input and result are
named tuples, which are faster to create than dataclasses: one change may make a node run policies 100,000 times.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import Literal, NamedTuple

from trunkline.reasons.reason import Reason, several


class Draw(IntEnum):
    """What a query gets from the members that a policy has chosen."""

    ALL = 0
    """All members, always in the same order."""
    ROTATE = 1
    """All members, in an order that is rotated from answer to answer."""
    WEIGHT = 2
    """One member, drawn at random in proportion to its weight."""
    FAIL = 3
    """No member: the answer is SERVFAIL."""
    STICKY = 4
    """One member by weight, but always the same one for a client network."""
    EMPTY = 5
    """No member: the answer is NODATA, even if the zone has records of that name and type."""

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
    """The input of a policy besides the members."""

    line: str | None = None
    """The most specific of the client's lines that has a member. None if there is no such line, or if the policy
    ignores lines."""
    active: str | None = None
    """The name of the member that was chosen last. Set only if the list keeps that member for as long as it is
    available (no preemption)."""
    wider: Sequence[str] = ()
    """The lines that contain `line` and may be used instead of it, the most specific first."""
    order: Sequence[str] = ()
    """The names of the members that have a measured time or a distance from `origin`, the best first."""
    sticky: bool = False
    """Whether a client network must always get the same member."""
    origin: str | None = None
    """The most specific of the client's lines that has an order."""


class Picked(NamedTuple):
    """The members that a policy has chosen, and why."""

    draw: Draw
    members: tuple[Member, ...]
    rule: str
    """The code of the rule that decided, as the API returns it."""
    steps: tuple[Reason, ...]
    """The steps of the explanation."""
    line: str | None = None
    """The client's line that decided, if any."""
    served: str | None = None
    """The line of the chosen members. It differs from `line` if the members on `line` are not available."""


@dataclass(frozen=True, slots=True)
class Policy:
    """A policy for pools and addresses."""

    name: str
    summary: str
    pick: Callable[[Members, PolicyInput], Picked]
    """The function that chooses members."""
    by_line: bool = False
    """Whether the choice depends on the client's line."""
    by_weight: bool = False
    """Whether the choice depends on the weights of the members."""
    by_time: bool = False
    """Whether the choice depends on the times that locations measure."""
    by_distance: bool = False
    """Whether the choice depends on the sites of the members, which only pools have."""
    several: bool = False
    """Whether an answer can have several members. If so, a list cannot mix IP addresses and domain names."""
    keeps_active: bool = False
    """Whether it supports `sequence_mode`, with which the active member can stay as long as it is available."""
    can_stick: bool = False
    """Whether it supports `sticky`: a client network always gets the same member."""

    @property
    def uses_lines(self) -> bool:
        """Whether the `lines` of the members have an effect. Only `by_line` needs them."""
        return self.by_line or self.by_distance


def available(members: Members) -> tuple[Member, ...]:
    """The available members, in the same order."""
    return tuple([member for member in members if member.down is None])


def unavailable(members: Members) -> tuple[Reason, ...]:
    """The step of an explanation that says which members are down, and why. The tuple is empty if none is down."""
    down = [(member.name, member.down) for member in members if member.down]
    return (down_reason(members[0].kind, down),) if down else ()


def selected(member: Member) -> Reason:
    """The step of an explanation that says which member was chosen."""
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
