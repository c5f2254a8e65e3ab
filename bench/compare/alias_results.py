"""The results of the comparison of ALIAS records, their table, and the file that stores them."""

from __future__ import annotations

import statistics
from dataclasses import dataclass, field
from pathlib import Path

from pydantic import TypeAdapter

from compare.columns import spread
from compare.load import Blast
from compare.report import Table, cpu_per_query

ALIAS_RESULTS_FILE = Path(__file__).parent.parent / "alias_results.json"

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


@dataclass(frozen=True)
class AliasResults:
    """The results of one run. `conditions` describes its size."""

    conditions: str
    date: str
    machine: str
    figures: list[AliasFigures]

    @property
    def table(self) -> Table:
        """A row for each server and type of queries."""
        return Table("ALIAS records", COLUMNS, [figures.row for figures in self.figures], 2)


_RESULTS = TypeAdapter(AliasResults)


def load_alias_results(path: Path = ALIAS_RESULTS_FILE) -> AliasResults | None:
    """The saved results; None if there are none."""
    return _RESULTS.validate_json(path.read_bytes()) if path.exists() else None


def save_alias_results(results: AliasResults, path: Path = ALIAS_RESULTS_FILE) -> None:
    """Replaces the saved results."""
    path.write_bytes(_RESULTS.dump_json(results, indent=1) + b"\n")
