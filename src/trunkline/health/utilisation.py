"""Combines the figures that a server states in its health checks into one utilisation for its address."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from statistics import fmean, median
from typing import NamedTuple

from trunkline.documents.failover_time import lasts
from trunkline.documents.monitors.load_header import read_utilisation
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.results.traffic import Load


class StatedLoad(NamedTuple):
    """What the checks of one address say about its load."""

    utilisation: float | None
    """1 means fully loaded. None if there is no fresh and valid figure."""
    ignored: Mapping[str, Reason]
    """For each monitor that got an invalid figure or no figure: what is wrong and how to correct it."""


@dataclass(frozen=True, slots=True)
class StatedOverload:
    """An address whose server states that it is overloaded. `used` is its utilisation."""

    name: str
    used: float

    @property
    def warning(self) -> Reason:
        """The overload as a sentence."""
        return Reason("load_stated", name=self.name, percent=round(100 * self.used))


Overload = Load | StatedOverload
"""An address that is overloaded, judging either by its query rate or by what its server states."""


def figure_of(report: Report, monitor: Monitor, now: float) -> float | Reason | None:
    """The utilisation in a report, or why its figure is ignored. None if the report has no fresh figure, or if the
    server is down for that location.

    Freshness depends on the age of the check, not on `expires`, because a restart renews the expiry of saved reports.
    """
    if report.load is None or not monitor.utilisation_header or report.state is not TaskState.OK:
        return None
    is_fresh = now - report.checked < lasts(monitor)
    return read_utilisation(report.load) if is_fresh else None


def stated_load(reports: Iterable[Report], monitors: Mapping[str, Monitor], now: float) -> StatedLoad:
    """The load of an address. `reports` are the reports on its tasks that still count.

    - Several locations are combined by their median, so that one outlier changes little.
    - The IP addresses of a flattened host are combined by their mean, because they share its clients.
    - Several monitors or ports are combined by their maximum, because the fullest service limits the server.
    """
    by_task: dict[Task, list[float]] = {}
    ignored: dict[str, Reason] = {}
    for report in reports:
        monitor = monitors[report.task.monitor]
        figure = figure_of(report, monitor, now)
        if isinstance(figure, Reason):
            ignored.setdefault(monitor.name, _why_ignored(report, monitor, figure))
        elif figure is not None:
            by_task.setdefault(report.task, []).append(figure)
    by_service: dict[tuple[str, int | None], list[float]] = {}
    for task, figures in by_task.items():
        by_service.setdefault((task.monitor, task.port), []).append(median(figures))
    service_utilisations = map(fmean, by_service.values())
    return StatedLoad(max(service_utilisations, default=None), ignored)


def _why_ignored(report: Report, monitor: Monitor, cause: Reason) -> Reason:
    return Reason(
        "load_figure",
        address=report.task.address,
        ip=report.task.ip or None,
        monitor=monitor.name,
        header=monitor.utilisation_header,
        cause=cause,
    )
