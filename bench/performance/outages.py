"""Sums up the runs of the benchmark `outages` for the pages."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from statistics import fmean, median

from failover.side_by_side import SERVERS
from support.figures import Figures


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

    def per_cent_range(self, share: str) -> tuple[float, float]:
        """The lowest and the highest value of a share."""
        values = [Summary([run]).per_cent(share) for run in self.runs]
        return min(values), max(values)

    def per_cent(self, share: str) -> float:
        """The mean of a share of the requests: `failed`, `failed_late` or `moved`."""
        return 100 * fmean(float(run[share]) for run in self.runs)


@dataclass(frozen=True, slots=True)
class Outages:
    """Runs by their server, row, promise and seed, as in `gdnsd off 30 1`."""

    figures: Figures

    def own(self, row: str, within: int) -> Summary:
        """The runs of trunkline in this row."""
        return self._summary("trunkline", row, within)

    def compared(self, row: str, within: int) -> list[Summary]:
        """The runs of each of the SERVERS in this row."""
        return [self._summary(server, row, within) for server in SERVERS]

    def _summary(self, server: str, row: str, within: int) -> Summary:
        case = f"{server} {row} {within} "
        runs = [run for subject, run in self.figures.items() if subject.startswith(case)]
        if not runs:
            raise LookupError(f"no run of {server} in the row {row} at {within} s is saved")
        return Summary(runs)
