"""The results of the comparison of ALIAS records, and their table."""

from __future__ import annotations

import statistics
from dataclasses import dataclass, field

from support.figures import record

from compare.columns import spread
from compare.load import Blast
from compare.report import Table, cpu_per_query

COLUMNS = ("server", "queries", "own line's answer", "answers/s of a core", "CPU µs/query", "resolver's µs", "lost")


@dataclass(frozen=True)
class AliasFigures:
    """The results of one server and one type of queries.

    `own_line` is the share of clients that got the CDN's answer for their line. `windows` and `resolver_seconds`, the
    CPU time of the resolver, have one entry for each round.
    """

    server: str
    query_type: str
    own_line: float
    windows: list[Blast] = field(default_factory=list)
    resolver_seconds: list[float] = field(default_factory=list)

    @property
    def row(self) -> list[str]:
        """The row in the table."""
        cpu = [cpu_per_query(window) for window in self.windows]
        answered = sum(window.answered for window in self.windows)
        return [
            self.server,
            self.query_type,
            f"{100 * self.own_line:.1f} %",
            f"{1e6 / statistics.median(cpu):,.0f}",
            spread(cpu, "{:.2f}"),
            f"{1e6 * sum(self.resolver_seconds) / max(answered, 1):.2f}",
            f"{sum(window.lost for window in self.windows):,}",
        ]

    def record(self) -> None:
        """Records the figures for the manual."""
        server, _, version = self.server.partition(" ")
        cpu = statistics.median(map(cpu_per_query, self.windows))
        record(f"{server}, {self.query_type}", cpu=cpu, own_line=self.own_line, version=version)


@dataclass(frozen=True)
class AliasResults:
    """The results of one run. `conditions` describes its size."""

    conditions: str
    figures: list[AliasFigures]

    @property
    def table(self) -> Table:
        """A row for each server and type of queries."""
        return Table("ALIAS records", COLUMNS, [figures.row for figures in self.figures], 2)
