"""Finds where failover has stopped working: checks that no location runs, and locations that seem to be cut off.

An address without a result counts as up, so nothing else would show that clients may be getting a dead server.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from trunkline.documents.config import Config
from trunkline.health.by_line import category_of
from trunkline.health.health_state import ExpectedTask
from trunkline.health.observation import Report, Task
from trunkline.health.voting import Voting
from trunkline.lines.catalogue import DEFAULT, Category, ancestors
from trunkline.results.checks import TaskState

MIN_UNREACHED = 2
"""A location seems cut off only if it fails to reach at least this many addresses. If it fails to reach a single
address, the fault may just as well be on the path to that address."""


@dataclass(frozen=True, slots=True)
class Unchecked:
    """A task that a location should run but does not. No other location runs it for the clients on `line`.

    `place` is the name of the location. `report` is the location's last report, if it has sent any.
    """

    task: Task
    line: str
    place: str
    report: Report | None


@dataclass
class BlindSpots:
    """Where failover has stopped working."""

    unchecked: list[Unchecked] = field(default_factory=list)
    """The tasks that no location runs, or that no location on a certain line runs. Only addresses in use count."""
    silent: set[str] = field(default_factory=set)
    """The locations whose reports have all expired."""
    skipped: set[tuple[str, str]] = field(default_factory=set)
    """Pairs of a location and a monitor: the location should run the monitor, but has no current report for it."""
    cut_off: dict[str, set[Task]] = field(default_factory=dict)
    """For each location that reaches no address: the tasks that fail at this location but succeed at others."""
    disputed: list[tuple[Task, str]] = field(default_factory=list)
    """Pairs of a task and a location that finds it down, while another finds it up. Only addresses in use count."""
    half_dead: list[Report] = field(default_factory=list)
    """The current reports on addresses in use that often fail their checks."""


def find_blind_spots(
    expected: Mapping[Task, ExpectedTask], reports: Mapping[Task, Mapping[str, Report]], config: Config, now: float
) -> BlindSpots:
    """Finds all blind spots in one pass over the tasks. `now` is in seconds since the epoch."""
    spots = BlindSpots()
    reported_monitors: set[tuple[str, str]] = set()
    reaching: set[str] = set()
    unreached: dict[str, set[Task]] = {}
    for task, expectation in expected.items():
        rules = expectation.voting
        by_location = reports.get(task, {})
        last_reports = [report for report in tuple(by_location.values()) if report.place in rules.places]
        spots.silent.update(report.place for report in last_reports)
        reported_monitors.update((report.place, task.monitor) for report in last_reports if report.expires > now)
        results = [report for report in last_reports if report.expires > now and not report.unable]
        checking = {report.place: report.state for report in results}
        spots.half_dead += (report for report in results if report.steadiness.is_half_dead)
        if TaskState.OK in checking.values():
            _note_results(task, checking, reaching, unreached)
        if len(checking) < len(rules.places):
            spots.skipped.update((location, task.monitor) for location in rules.places)
            for line, locations in _lines_without_checks(rules, checking):
                spots.unchecked += (
                    Unchecked(task, line, location, by_location.get(location)) for location in sorted(locations)
                )
    spots.unchecked = [spot for spot in spots.unchecked if _depends_on_checks(spot.task.address, config)]
    spots.half_dead = [report for report in spots.half_dead if _depends_on_checks(report.task.address, config)]
    spots.silent -= {location for location, _ in reported_monitors}
    spots.skipped -= reported_monitors
    for location, tasks in unreached.items():
        if location not in reaching and len({task.address for task in tasks}) >= MIN_UNREACHED:
            spots.cut_off[location] = tasks
        else:
            spots.disputed += ((task, location) for task in tasks if _depends_on_checks(task.address, config))
    return spots


def _note_results(
    task: Task, results: Mapping[str, TaskState], reaching: set[str], unreached: dict[str, set[Task]]
) -> None:
    """Records the results of a task that succeeds at one location at least. Locations where it succeeds are added to
    `reaching`. For each location where it fails, the task is added to `unreached`."""
    for location, state in results.items():
        if state is TaskState.OK:
            reaching.add(location)
        elif state is TaskState.ALERT:
            unreached.setdefault(location, set()).add(task)


def _lines_without_checks(rules: Voting, checking: Mapping[str, TaskState]) -> Iterator[tuple[str, frozenset[str]]]:
    """The lines on which no location runs the task, each with the locations that should run it. Provinces and regions
    are left out, because the verdict of a wider line applies to their clients."""
    if not checking:
        yield DEFAULT, rules.places
        return
    for line, locations in rules.lines:
        if locations.isdisjoint(checking) and category_of(line) < Category.REGION and ancestors(line) == (DEFAULT,):
            yield line, locations


def _depends_on_checks(name: str, config: Config) -> bool:
    """Whether health checks decide if clients get this address."""
    address = config.addresses.get(name)
    if address is None or not address.enabled or address.mode == "manual" or name in config.overrides:
        return False
    pools = (pool for pool in config.pools_of_address.get(name, ()) if config.pools[pool].enabled)
    return any(config.access_domains[key].enabled for pool in pools for key in config.domains_of_pool.get(pool, ()))
