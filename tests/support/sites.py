"""Sites with a capacity behind access domains with spill-over, compiled without a node."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.health.demand import Demand, Rates
from trunkline.lines.catalogue import canonical, chain
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.views import view_of
from trunkline.steering.choice import Choice
from trunkline.steering.shares import shares

KEY = "gtm.example.com/A"

CARRIER_POOLS = (
    {"pool": "mobile", "lines": ["mobile"], "serial": 1},
    {"pool": "telecom", "lines": ["telecom", "default"], "serial": 2},
    {"pool": "unicom", "lines": ["unicom"], "serial": 3},
)
"""Each carrier has a pool. The usual fallback is `telecom`."""


def sites(capacities: Mapping[str, int | None], **monitor_fields: Any) -> list[Document]:
    """A zone, and for each site a monitored address and a pool, both with its name."""
    documents: list[Document] = [given.zone(), given.monitor(**monitor_fields)]
    for number, (name, capacity) in enumerate(capacities.items(), start=1):
        documents.append(given.address(name, f"192.0.2.{number}", capacity=capacity, monitors=["web"]))
        documents.append(given.pool(name, [name]))
    return documents


def carrier_domain(name: str = "gtm.example.com", **fields: Any) -> Document:
    return given.domain(name, CARRIER_POOLS, **{"policy": "source_nearest", "spill_over": True, **fields})


@dataclass(frozen=True)
class Sites:
    config: Config
    compiler: Compiler

    @classmethod
    def of(cls, *documents: Document | Iterable[Document]) -> Sites:
        return cls(given.config(*documents), Compiler(given.carriers()))

    def rates(self, by_key: Mapping[str, Mapping[str, float]]) -> Rates:
        """Queries by key and line, under the counters that the engine has. `mobile` stands for its code."""
        steered = self.compiler.compile(self.config, given.availability(self.config)).snapshot.steered
        rates = {}
        for key, by_line in by_key.items():
            counters = steered[steered_key(key)].plan.lines
            by_counter = {canonical(line): rate for line, rate in by_line.items()}
            assert by_counter.keys() <= set(counters)
            rates[key, counters] = tuple(by_counter.get(counter, 0.0) for counter in counters)
        return rates

    def compile(self, by_key: Mapping[str, Mapping[str, float]], down: Iterable[str] = ()) -> Compiled:
        return self.compiler.compile(self.config, given.availability(self.config, down), Demand(self.rates(by_key)))


def choice_on(compiled: Compiled, line: str, key: str = KEY) -> Choice:
    choices = compiled.choices[key]
    return choices[view_of(chain(canonical(line)), frozenset().union(*choices))]


def percent_on(compiled: Compiled, line: str, key: str = KEY) -> dict[str, int]:
    """The share of each address among the clients on a line."""
    return {share.address: round(100 * share.part) for share in shares(choice_on(compiled, line, key))}
