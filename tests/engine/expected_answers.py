"""The expected answers by policy and fallback, for addresses of one type of which none is disabled."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from tests.engine.expected_client_lines import WIDER

ROTATED = "rotated"
WEIGHTED = "weighted"


@dataclass(frozen=True)
class Member:
    """An entry of a list in order of serial: an address, or a pool, which is a list itself."""

    name: str
    lines: tuple[str, ...] = ()
    weight: int = 1
    policy: str = "sequence"
    members: tuple[Member, ...] = field(default=())


Answer = tuple[str, tuple[tuple[str, int], ...]]
"""How a query selects from these addresses with weights; empty for a single address."""


@dataclass(frozen=True)
class Steering:
    """An access domain: pools of addresses, and the policy between them."""

    name: str
    policy: str
    parent_lines: bool
    pools: tuple[Member, ...]

    def configured(self) -> set[str]:
        """The lines that may make a difference here."""
        lists = [self.pools] if self.policy == "source_nearest" else []
        lists += [pool.members for pool in self.pools if pool.policy == "source_nearest"]
        return {line for members in lists for member in members for line in member.lines}

    def counted_under(self, lines: Sequence[str]) -> str:
        """The best line of the client that makes a difference here."""
        return next((line for line in lines if line in self.configured()), "default")

    def group(self, lines: Sequence[str]) -> object:
        """Equal for clients that try the same members in the same steps, in every list that has a choice."""
        lists = [self.pools] if self.policy == "source_nearest" else []
        lists += [pool.members for pool in self.pools if pool.policy == "source_nearest"]
        return tuple(steps(members, lines, self.parent_lines) for members in lists if len(members) > 1)

    def answer(self, lines: Sequence[str], down: frozenset[str]) -> Answer:
        """The answer for a client on these lines, best first, while these addresses are down."""
        up = [pool for pool in self.pools if available(pool, down)]
        if not up:
            default_pools = [pool for pool in self.pools if "default" in pool.lines and self.policy == "source_nearest"]
            return make_answer(ROTATED, [(member.name, 1) for member in (default_pools or self.pools)[0].members])
        match self.policy:
            case "round_robin" | "weight":
                chosen = up
                how = ROTATED if self.policy == "round_robin" else WEIGHTED
            case "sequence":
                chosen = up[:1]
                how = ROTATED
            case _:
                chosen = [nearest(self.pools, up, lines, self.parent_lines)]
                how = ROTATED
        return make_answer(how, [(self._one_of(pool, lines, down), pool.weight) for pool in chosen])

    def _one_of(self, pool: Member, lines: Sequence[str], down: frozenset[str]) -> str:
        up = [member for member in pool.members if member.name not in down]
        if pool.policy == "sequence":
            return up[0].name
        return nearest(pool.members, up, lines, self.parent_lines).name


def available(pool: Member, down: frozenset[str]) -> bool:
    """Any address is enough (`any_ok`)."""
    return any(member.name not in down for member in pool.members)


def nearest(members: Sequence[Member], up: Sequence[Member], lines: Sequence[str], parent_lines: bool) -> Member:
    """The best line that anybody is on decides; if all of it is out: wider ones if that is wished, `default`, the first
    that is there."""
    tried = tried_lines(members, lines, parent_lines)
    return next((member for line in tried for member in up if line in member.lines), up[0])


def tried_lines(members: Sequence[Member], lines: Sequence[str], parent_lines: bool) -> list[str]:
    matched = next((line for line in lines if any(line in member.lines for member in members)), None)
    wider = WIDER.get(matched or "", ()) if parent_lines else ()
    return [matched, *wider, "default"] if matched else []


def steps(members: Sequence[Member], lines: Sequence[str], parent_lines: bool) -> object:
    """The members that each tried line adds."""
    tried = tried_lines(members, lines, parent_lines)
    first_line = {member.name: next((line for line in tried if line in member.lines), None) for member in members}
    added = (frozenset(name for name in first_line if first_line[name] == line) for line in dict.fromkeys(tried))
    return tuple(filter(None, added))


def make_answer(how: str, addresses: Sequence[tuple[str, int]]) -> Answer:
    """A single address is neither rotated nor weighted, and only weighted answers have weights."""
    if len(addresses) == 1 or how == ROTATED:
        return (ROTATED if len(addresses) > 1 else "", tuple((name, 1) for name, _ in addresses))
    return how, tuple(addresses)
