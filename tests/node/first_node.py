"""The queries of several nodes as one of them knows them, with an injected clock."""

from dataclasses import dataclass, field
from types import SimpleNamespace

from tests.support import given
from trunkline.impact.load.counted import Counted
from trunkline.node.traffic.query_sum import QuerySum, Reading
from trunkline.snapshot.state import EngineState

KEY = "gtm.example.com/A", ("default", "mobile")


def counted(default: float, mobile: float, seconds: float = 60) -> Counted:
    """The counts for these queries per second."""
    return Counted(seconds, {KEY: (default * seconds, mobile * seconds)}, 0)


@dataclass
class FirstNode:
    """The node ns1 of three."""

    local: Counted = field(default_factory=lambda: counted(1, 10))
    now: float = 1000.0
    listed: tuple[str, ...] = ("ns1", "ns2", "ns3")

    def __post_init__(self) -> None:
        meter = SimpleNamespace(read=self.read, published=EngineState.empty(given.carriers()))
        self.sum = QuerySum(meter, "ns1", lambda: self.listed, clock=lambda: self.now)

    def read(self) -> Counted:
        return self.local

    def hear(self, node: str, queries: Counted, age: float = 0.0, number: int | None = None) -> None:
        self.sum.take([Reading(node, number or round(self.now - age), self.now - age, 2.0, queries)])

    def rates(self) -> tuple[float, ...]:
        return self.sum.read().rates[KEY]
