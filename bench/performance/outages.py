"""Saves the runs of `make outages`, and sums them up for the pages."""

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import fmean, median

from benchmarks import ROOT

from performance.runs import OUTAGES_FILE, Run, load_runs, save_runs

SERVERS = ("trunkline", "gdnsd", "powerdns")

UNSEEDED_CASES = {"calm 30"}
"""The web server draws their failures, so runs with different seeds are comparable."""

NEW_RUNS = ROOT / "build/outages/figures"
"""Runs wait here for `make performance`, so that a qualification does not change the checkout that it tests."""


def save_new_run(server: str, run: Run, folder: Path = NEW_RUNS) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    conditions = {"machine": run.machine, "commit": run.versions["commit"]}
    figures = {key: values | conditions for key, values in run.figures.items()}
    save_runs({server: replace(run, figures=figures)}, folder / f"{time.time_ns()}.json")


def adopt_new_runs(folder: Path = NEW_RUNS, target: Path = OUTAGES_FILE) -> None:
    """Moves the new runs to the committed ones. A row that is measured on another commit loses its older seeds."""
    saved = load_runs(target)
    for file in sorted(folder.glob("*.json")):
        ((server, run),) = load_runs(file).items()
        cases = set(map(_case_of, run.figures))
        earlier = saved[server].figures if server in saved else {}
        kept = {
            key: figures
            for key, figures in earlier.items()
            if _case_of(key) not in cases or figures.get("commit") == run.versions["commit"]
        }
        saved[server] = replace(run, figures=kept | run.figures)
        save_runs(saved, target)
        file.unlink()


def _case_of(key: str) -> str:
    """The row and the promise, without the seed."""
    return key.rpartition(" ")[0]


@dataclass(frozen=True, slots=True)
class Summary:
    """The figures of several runs. Each run has them by their names."""

    runs: Sequence[Mapping[str, int | float | str]]

    @property
    def longest(self) -> float:
        """The longest time without service, in seconds."""
        return max(float(run["longest"]) for run in self.runs)

    @property
    def median(self) -> float:
        """The median time without service, among the affected users of all runs."""
        return median(float(seconds) for run in self.runs for seconds in str(run["seconds"]).split())

    @property
    def is_unfinished(self) -> bool:
        """Whether a user was still without service at the end of a run."""
        return any(run["is_unfinished"] for run in self.runs)

    @property
    def alerted(self) -> float:
        """The longest time until the critical alert arrived, in seconds."""
        return max(float(run["alerted"]) for run in self.runs)

    def per_cent_range(self, share: str) -> tuple[float, float]:
        """The lowest and the highest value of a share."""
        values = [Summary([run]).per_cent(share) for run in self.runs]
        return min(values), max(values)

    def per_cent(self, share: str) -> float:
        """The mean of a share of the requests: `failed`, `failed_late` or `moved`."""
        return 100 * fmean(float(run[share]) for run in self.runs)


class Outages:
    """The runs of all SERVERS. Their figures have a row, a promise and a seed as their key, as in `off 30 1`.

    The longest time grows with the number of seeds, so a comparison uses only the seeds that all servers have in its
    row. `seeds` are those of the row that has the fewest.
    """

    def __init__(self, runs: Mapping[str, Run]) -> None:
        self.runs = runs
        self._shared_cases = set.intersection(*(set(map(_case_of, runs[server].figures)) for server in SERVERS))
        self.seeds = min(map(self.shared_seeds, self._shared_cases - UNSEEDED_CASES), key=len, default=[])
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
        """The runs of each of the SERVERS in this row; empty until all have some."""
        case = f"{row} {within}"
        if case not in self._shared_cases:
            return []
        summaries = []
        for server in SERVERS:
            seeds = self._seeds_of(server, case) if case in UNSEEDED_CASES else self.shared_seeds(case)
            summaries.append(Summary([self.runs[server].figures[f"{case} {seed}"] for seed in seeds]))
        return summaries

    def shared_seeds(self, case: str) -> list[int]:
        """The seeds that all SERVERS have for a row and a promise, as in `off 30`."""
        return sorted(set.intersection(*(self._seeds_of(server, case) for server in SERVERS)))

    def _seeds_of(self, server: str, case: str) -> set[int]:
        parts = (key.rpartition(" ") for key in self.runs[server].figures)
        return {int(seed) for own_case, _, seed in parts if own_case == case}
