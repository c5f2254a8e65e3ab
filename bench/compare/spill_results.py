"""The results of the measurement of spill-over, and their tables."""

from __future__ import annotations

import statistics
from dataclasses import dataclass, field

from support.figures import record

from compare.columns import spread
from compare.report import Table

QUERY_COLUMNS = ("process", "spill-over", "moved", "instructions/query", "× off", "CPU µs/query", "× off, by round")
FAILOVER_COLUMNS = ("pools", "names", "off, ms", "on, ms", "× off, by round")


@dataclass
class QueryFigures:
    """The cost of queries in one case. `moved` is the share of them that got another address than their line's own.
    `cpu` has the seconds per query in each round."""

    process: str
    case: str
    moved: float
    cpu: list[float] = field(default_factory=list)
    instructions: float | None = None

    def row(self, off: QueryFigures) -> list[str]:
        """The row in the table, with ratios to the same kind of process without spill-over."""
        instructions = ["", ""]
        if self.instructions and off.instructions:
            instructions = [f"{self.instructions:,.0f}", f"{self.instructions / off.instructions:.2f}"]
        microseconds = f"{1e6 * statistics.median(self.cpu):.2f}"
        moved = f"{100 * self.moved:.0f} %"
        ratio = spread(_ratios(self.cpu, off.cpu), "{:.2f}")
        return [self.process, self.case, moved, *instructions, microseconds, ratio]


@dataclass(frozen=True)
class FailoverFigures:
    """For each round, the seconds from the report of a failure to the new answers, with spill-over off and on."""

    names: int
    pools: str
    off: list[float]
    on: list[float]

    @property
    def row(self) -> list[str]:
        """The row in the table."""
        medians = [f"{1000 * statistics.median(seconds):.1f}" for seconds in (self.off, self.on)]
        return [self.pools, f"{self.names:,}", *medians, spread(_ratios(self.on, self.off), "{:.2f}")]

    @property
    def ratio(self) -> float:
        """How many times as long a failover takes with spill-over."""
        return statistics.median(_ratios(self.on, self.off))


@dataclass(frozen=True)
class SpillResults:
    """The results of one run. `conditions` describes its size. The first case of each process has no spill-over."""

    conditions: str
    queries: list[QueryFigures]
    failovers: list[FailoverFigures]

    @property
    def tables(self) -> list[Table]:
        """The cost of a query, and the time of a failover."""
        off_by_process: dict[str, QueryFigures] = {}
        rows = [figures.row(off_by_process.setdefault(figures.process, figures)) for figures in self.queries]
        return [
            Table("A query with spill-over", QUERY_COLUMNS, rows, 2),
            Table("A failover with spill-over", FAILOVER_COLUMNS, [figures.row for figures in self.failovers], 1),
        ]

    def record(self) -> None:
        """Records the engine's ratios and the times of failovers for the manual."""
        off, *cases = (figures for figures in self.queries if figures.process == "engine")
        for figures in cases:
            record(figures.case, ratio=statistics.median(_ratios(figures.cpu, off.cpu)))
        for failover in self.failovers:
            record(f"{failover.names} names", on=statistics.median(failover.on), off=statistics.median(failover.off))


def _ratios(with_spill_over: list[float], without: list[float]) -> list[float]:
    return [on / off for on, off in zip(with_spill_over, without, strict=True)]
