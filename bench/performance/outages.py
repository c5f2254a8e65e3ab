"""Sums up the saved runs of `make outages` for the pages."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from statistics import fmean

from performance.runs import Run

SERVERS = ("trunkline", "gdnsd", "powerdns")


@dataclass(frozen=True, slots=True)
class Summary:
    """The figures of several runs. Each run has them by their names."""

    runs: Sequence[Mapping[str, int | float | str]]

    @property
    def longest(self) -> float:
        """The longest time without service, in seconds."""
        return max(float(run["longest"]) for run in self.runs)

    @property
    def is_unfinished(self) -> bool:
        """Whether a user was still without service at the end of a run."""
        return any(run["is_unfinished"] for run in self.runs)

    def per_cent(self, share: str) -> float:
        """The mean of a share of the requests: `failed`, `failed_late` or `moved`."""
        return 100 * fmean(float(run[share]) for run in self.runs)

    def worst_per_cent(self, share: str) -> float:
        return 100 * max(float(run[share]) for run in self.runs)


class Outages:
    """The runs of all SERVERS. Their figures have a row, a promise and a seed as their key, as in `off 30 1`.

    The longest time grows with the number of seeds, so comparisons use only the `seeds` that all servers have in all
    rows of the other servers.
    """

    def __init__(self, runs: Mapping[str, Run]) -> None:
        self.runs = runs
        cases = {key.rpartition(" ")[0] for server in SERVERS[1:] for key in runs[server].figures}
        seeds = [self._seeds_of(server, case) for server in SERVERS for case in cases]
        self.seeds = sorted(set.intersection(*seeds))
        if not self.seeds:
            raise ValueError("no seed is saved for all name servers: run `make outages SAVE=1` with each PROGRAM")

    @property
    def machines(self) -> list[str]:
        """Where the figures were measured."""
        return sorted({str(figures["machine"]) for run in self.runs.values() for figures in run.figures.values()})

    def own(self, rows: Iterable[str], within: int) -> Summary:
        """All runs of trunkline in these rows. Raises KeyError if a row has none."""
        cases = [f"{row} {within}" for row in rows]
        keys = [f"{case} {seed}" for case in cases for seed in self._seeds_of("trunkline", case) or self.seeds]
        return Summary([self.runs["trunkline"].figures[key] for key in keys])

    def compared(self, row: str, within: int) -> list[Summary]:
        """The runs of each of the SERVERS in this row."""
        keys = [f"{row} {within} {seed}" for seed in self.seeds]
        return [Summary([self.runs[server].figures[key] for key in keys]) for server in SERVERS]

    def _seeds_of(self, server: str, case: str) -> set[int]:
        parts = (key.rpartition(" ") for key in self.runs[server].figures)
        return {int(seed) for own_case, _, seed in parts if own_case == case}
