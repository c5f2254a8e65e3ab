"""Formats the results as tables: speed, correctness, memory, start and changes."""

import statistics
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass

from support.figures import record

from compare.columns import columns, spread
from compare.load import Blast
from compare.results import Figures, Results
from compare.workload import QUERY_TYPES

ECHO = "echo"
SPEED_COLUMNS = ("server", "queries", "answers/s", "CPU µs/query", "user+kernel", "× echo", "lost", "wrong/checked")
CORRECTNESS_COLUMNS = (
    "server",
    "queries of each type",
    "unanswered",
    *(f"wrong, {query_type}" for query_type in QUERY_TYPES),
    "unsafe scope",
    "scope longer than needed",
)
COST_COLUMNS = ("server", "apply s", "start s", "peak MiB", f"instructions/query, {'/'.join(QUERY_TYPES)}")
"""Apply is the time until trunkline has accepted all documents over its API. Later it starts from its state folder."""

CHANGE_COLUMNS = ("server", "change", "ms until the new answer")


@dataclass(frozen=True)
class Speed:
    """The results of one server and one type of queries, by round; CPU time in µs for each query."""

    server: str
    query_type: str
    windows: Sequence[Blast]
    ratios: Sequence[float]

    @property
    def rates(self) -> list[float]:
        """Answers per second."""
        return [window.answered / window.seconds for window in self.windows]

    @property
    def cpu(self) -> list[float]:
        """User and kernel time together."""
        return [cpu_per_query(window) for window in self.windows]

    @property
    def user(self) -> float:
        """The user part of the median. The ratio is that of all rounds, because one window has too few samples."""
        user = sum(window.user for window in self.windows)
        kernel = sum(window.kernel for window in self.windows)
        return statistics.median(self.cpu) * user / ((user + kernel) or 1)

    @property
    def kernel(self) -> float:
        """The kernel part of the median."""
        return statistics.median(self.cpu) - self.user

    @property
    def ratio(self) -> float:
        """CPU time divided by that of the echo server."""
        return statistics.median(self.ratios)

    @property
    def row(self) -> list[str]:
        """The row in the table."""
        figures = [spread(self.rates, "{:,.0f}"), spread(self.cpu, "{:.2f}"), f"{self.user:.2f}+{self.kernel:.2f}"]
        lost = sum(window.lost for window in self.windows)
        wrong = sum(window.wrong for window in self.windows)
        checked = sum(window.checked for window in self.windows)
        return [
            self.server,
            self.query_type,
            *figures,
            spread(self.ratios, "{:.2f}"),
            f"{lost:,}",
            f"{wrong:,}/{checked:,}",
        ]


@dataclass(frozen=True)
class Table:
    """A table with title and header; the first `text_columns` columns are text."""

    title: str
    head: Sequence[str]
    rows: Sequence[Sequence[str]]
    text_columns: int

    def __str__(self) -> str:
        return columns(self.head, self.rows, self.text_columns)


def tables(results: Results) -> list[Table]:
    """The tables of a run, without empty ones."""
    cost = [_cost(figures, results) for figures in results.servers]
    all_tables = [
        Table("Speed", SPEED_COLUMNS, [speed.row for speed in speeds(results)], 2),
        Table("Correct answers", CORRECTNESS_COLUMNS, [*_correctness(results)], 1),
        Table("Start, memory, instructions", COST_COLUMNS, cost, 1),
        Table("Time until a change is answered", CHANGE_COLUMNS, [*_changes(results)], 2),
    ]
    return [table for table in all_tables if table.rows]


def report(results: Results) -> str:
    """All tables of a run as text."""
    parts = [f"{table.title}\n\n{table}" for table in tables(results)]
    return "\n\n".join([scale_of(results), *parts, *left_out(results)])


def record_figures(results: Results) -> None:
    """Records the medians and counts of each server for the manual. Speed is that of queries with a client subnet."""
    record("scale", names=results.names, networks=results.networks, rounds=results.rounds, seconds=results.seconds)
    for speed in speeds(results):
        if speed.query_type == "ecs":
            record(speed.server, rate=statistics.median(speed.rates), cpu=statistics.median(speed.cpu))
            record(speed.server, ratio=speed.ratio, min_ratio=min(speed.ratios), max_ratio=max(speed.ratios))
    for figures in results.servers:
        record(figures.server, peak=figures.peak, start=figures.start_up, apply=figures.prepared_in)
        record(figures.server, **{method: statistics.median(seconds) for method, seconds in figures.changes.items()})
        if "ecs" in figures.truth:
            record(figures.server, **asdict(figures.truth["ecs"]))


def scale_of(results: Results) -> str:
    """The size of the comparison."""
    rounds = f"{results.rounds} rounds of {results.seconds:g} s"
    return f"{results.names:,} names, {results.networks:,} networks; {rounds}; figures are median (min..max)"


def left_out(results: Results) -> list[str]:
    """A sentence for each missing measurement."""
    return [f"{measurement} is left out: {reason}." for measurement, reason in results.left_out.items()]


def speeds(results: Results) -> Iterator[Speed]:
    """By query type, then in the order of the run. Ratios are to the echo in the same round."""
    echo = next(figures for figures in results.servers if figures.server == ECHO)
    for query_type in QUERY_TYPES:
        for figures in results.servers:
            windows = figures.rounds.get(query_type, [])
            if windows:
                pairs = zip(windows, echo.rounds[query_type], strict=True)
                ratios = [cpu_per_query(window) / cpu_per_query(baseline) for window, baseline in pairs]
                yield Speed(labelled(figures, results), query_type, windows, ratios)


def cpu_per_query(window: Blast) -> float:
    """CPU time of a query in µs."""
    return window.cpu / max(window.answered, 1) * 1e6  # on a very busy machine a short round may have no answer


def labelled(figures: Figures, results: Results) -> str:
    """A server's name, with the number of names if it was measured with fewer."""
    return figures.server if figures.names == results.names else f"{figures.server} ({figures.names:,} names)"


def _correctness(results: Results) -> Iterator[list[str]]:
    """A row for each server. Only queries with a client subnet have a scope."""
    for figures in results.servers:
        if truth := figures.truth:
            asked = min(correctness.asked for correctness in truth.values())
            unanswered = sum(correctness.silent for correctness in truth.values())
            wrong = [f"{truth[query_type].wrong:,}" if query_type in truth else "" for query_type in QUERY_TYPES]
            scopes = [f"{truth['ecs'].unsafe:,}", f"{truth['ecs'].longer:,}"] if "ecs" in truth else ["", ""]
            yield [labelled(figures, results), f"{asked:,}", f"{unanswered:,}", *wrong, *scopes]


def _cost(figures: Figures, results: Results) -> list[str]:
    counted = "/".join(
        f"{figures.instructions[query_type]:,.0f}" if query_type in figures.instructions else "-"
        for query_type in QUERY_TYPES
    )
    apply_time = f"{figures.prepared_in:.1f}" if figures.prepared_in else ""
    cost = [apply_time, f"{figures.start_up:.2f}", f"{figures.peak:.0f}", counted if figures.instructions else ""]
    return [labelled(figures, results), *cost]


def _changes(results: Results) -> Iterator[list[str]]:
    for figures in results.servers:
        for method, durations in figures.changes.items():
            milliseconds = [seconds * 1000 for seconds in durations]
            yield [labelled(figures, results), method, spread(milliseconds, "{:,.1f}")]
