"""Determines which location runs which health tasks."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from trunkline.documents.config import Config, differences
from trunkline.documents.failover_time import lasts
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.health.availability import tasks_of
from trunkline.health.by_line import ByLine, locations_by_line
from trunkline.health.health_state import ExpectedTask
from trunkline.health.line_verdicts import LineRules
from trunkline.health.observation import Task


@dataclass(frozen=True, slots=True)
class Assignment:
    """How to run a task: with which monitor, on which endpoint."""

    monitor: Monitor
    endpoint: str

    def request(self, task: Task) -> object:
        """Identifies the request and its endpoint. Tasks with equal ones have the same results."""
        return self.endpoint, task.port, self.monitor.check_key


def assignments_of(config: Config, place: str, names: Iterable[str] | None = None) -> dict[Task, Assignment]:
    """The tasks that this location runs: those of monitors that name it, or that name no location at all.

    With `names`, only those of these addresses.
    """
    return {
        task: Assignment(monitor, address.endpoint)
        for address in _addresses(config, names)
        for task in tasks_of(address, config)
        if runs_at(monitor := config.monitors[task.monitor], place)
    }


def assignment_of(task: Task, config: Config, place: str) -> Assignment | None:
    """How this location runs a task; None if the task does not exist or only other locations run it."""
    return assignments_of(config, place, [task.address]).get(task)


def runs_at(monitor: Monitor, place: str) -> bool:
    """Whether this location runs the monitor; a monitor that names none runs at all."""
    return not monitor.places or place in monitor.places


def expected_of(config: Config, here: str, names: Iterable[str] | None = None) -> dict[Task, ExpectedTask]:
    """Every task with the locations that run it: those that its monitor names, or all, including `here`.

    With `names`, only those of these addresses.
    """
    everywhere = config.locations | {here}
    lines = _lines(config, everywhere)
    of_monitor = {
        name: ExpectedTask(
            failure_rate=monitor.failure_rate,
            places=frozenset(monitor.places) or everywhere,
            runs_here=runs_at(monitor, here),
            request=monitor.check_key,
            keeps_tie=config.keeps_tie,
            by_line=line_rules(monitor, lines, config) if lines else None,
        )
        for name, monitor in config.monitors.items()
    }
    expected = {}
    for address in _addresses(config, names):
        for task in tasks_of(address, config):
            common = of_monitor[task.monitor]
            request = address.endpoint, task.port, common.request
            expected[task] = ExpectedTask(
                common.failure_rate, common.places, common.runs_here, request, common.keeps_tie, common.by_line
            )
    return expected


def line_rules(monitor: Monitor, lines: ByLine[frozenset[str]], config: Config) -> LineRules:
    """How the locations on these lines judge the tasks of a monitor."""
    running = ((line, places.intersection(monitor.places or places)) for line, places in lines)
    with_locations = tuple((line, places) for line, places in running if places)
    return LineRules(with_locations, monitor.failure_rate, lasts(monitor), config.settings.stale_seconds)


def changed_checks(before: Config, after: Config) -> Collection[str]:
    """The names of the addresses whose tasks may differ between two configs, including deleted addresses."""
    if is_judged_otherwise(before, after):
        return before.addresses.keys() | after.addresses.keys()
    changed = differences(before, after, (Address.kind, Monitor.kind))
    found = {name for kind, name in changed if kind == Address.kind}
    for name in (name for kind, name in changed if kind == Monitor.kind):
        found.update(before.addresses_of_monitor.get(name, ()), after.addresses_of_monitor.get(name, ()))
    return found


def is_judged_otherwise(before: Config, after: Config) -> bool:
    """Whether any verdict may differ: by the settings, or because a location is new, gone or on other lines."""
    lines, new_lines = (_lines(one, {*one.locations, *one.found_lines}) for one in (before, after))
    has_other_rules = (
        before.keeps_tie != after.keeps_tie or before.settings.stale_seconds != after.settings.stale_seconds
    )
    return before.locations != after.locations or has_other_rules or lines != new_lines


def _lines(config: Config, places: Iterable[str]) -> ByLine[frozenset[str]]:
    return locations_by_line(places, config) if config.settings.by_line else ()


def _addresses(config: Config, names: Iterable[str] | None) -> Iterable[Address]:
    known = config.addresses
    return known.values() if names is None else (known[name] for name in names if name in known)
