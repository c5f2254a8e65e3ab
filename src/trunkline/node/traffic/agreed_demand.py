"""The demand from which all nodes compute the shares of spill-over.

One node decides the demand. Every node keeps the highest version that it has seen. So nodes that can reach each other
end up with the same demand, no matter which node decided it or what their clocks say.
"""

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.health.demand import NO_DEMAND, Demand


class Version(NamedTuple):
    """The version of a decision, by which decisions are ordered.

    `step` is one more than the highest step that the deciding node knew. The random `tiebreak` orders decisions with
    the same step, which nodes made without knowing of each other's decision.
    """

    step: int
    tiebreak: int


@dataclass(frozen=True, slots=True)
class AgreedDemand:
    """A demand with its version."""

    version: Version
    demand: Demand


NOTHING_AGREED = AgreedDemand(Version(0, 0), NO_DEMAND)


class Agreement:
    """Holds the `newest` demand that this node knows, and calls `on_change` when it is replaced."""

    def __init__(self, on_change: Callable[[], None] = lambda: None) -> None:
        self.newest = NOTHING_AGREED
        self._on_change = on_change

    def decide(self, demand: Demand) -> None:
        """Records a demand that this node has decided, as the newest version."""
        version = Version(self.newest.version.step + 1, secrets.randbits(48))
        self.take(AgreedDemand(version, demand))

    def take(self, agreed: AgreedDemand) -> None:
        """Keeps a demand from another node or an earlier process, unless a newer one is known."""
        if agreed.version > self.newest.version:
            self.newest = agreed
            self._on_change()
