"""The results that health checks would have if a server failed, or if the path from a line to the server failed."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.address_status import Verdicts, tasks_of
from trunkline.health.assignment import expected_of
from trunkline.health.by_line import lines_of_location
from trunkline.health.health_state import ExpectedTask, ReportsByTask
from trunkline.health.observation import Report, Task
from trunkline.health.resolution import Resolutions
from trunkline.health.responding import verdict_with_responses
from trunkline.health.verdict import Verdict
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

ASSUMED_FAILURE = Verdict(TaskState.ALERT, Reason("assumed"))


class Cut(NamedTuple):
    """The check results that an address would have if some lines could not reach it."""

    verdicts: Verdicts
    reports: ReportsByTask
    """The real and the assumed reports that lead to the verdicts."""
    unchecked_lines: tuple[str, ...]
    """The lines on which no location runs the monitors of the address."""


@dataclass(frozen=True)
class AssumedChecks:
    """The real results of health checks at the time `now`, to which failures are added."""

    config: Config
    resolutions: Resolutions
    local_location: str
    verdicts: Verdicts
    reports: ReportsByTask
    now: float
    _expected: dict[str, dict[Task, ExpectedTask]] = field(default_factory=dict)

    def failed(self, name: str) -> Verdicts:
        """The verdicts on an address if all locations find it down."""
        tasks = tasks_of(self.config.addresses[name], self.config, self.resolutions)
        return dict.fromkeys(tasks, ASSUMED_FAILURE)

    def cut(self, name: str, lines: Iterable[str]) -> Cut:
        """The checks of an address if the locations on these lines find it down."""
        cut_lines = dict.fromkeys(lines)
        checked_lines: set[str] = set()
        verdicts = {}
        reports = {}
        for task, expectation in self._expectations(name).items():
            by_location = dict(self.reports.get(task, {}))
            for location in expectation.voting.places:
                location_lines = {DEFAULT, *lines_of_location(location, self.config)}
                if cut_location_lines := cut_lines.keys() & location_lines:
                    by_location[location] = self._failure(task, location, by_location.get(location))
                    checked_lines |= cut_location_lines
            verdicts[task] = verdict_with_responses(expectation.voting, by_location.values(), self.now)
            reports[task] = by_location
        unchecked_lines = tuple(line for line in cut_lines if line not in checked_lines) if verdicts else ()
        return Cut(verdicts, reports, unchecked_lines)

    def is_judged_on(self, name: str, line: str) -> bool:
        """Whether locations on this line run all monitors of an address, and decide for the line's clients."""
        expectations = self._expectations(name).values()
        return bool(expectations) and all(line in dict(expectation.voting.lines) for expectation in expectations)

    def _failure(self, task: Task, location: str, real: Report | None) -> Report:
        since = real.since if real and real.state is TaskState.ALERT else self.now
        fields = task, location, TaskState.ALERT, ASSUMED_FAILURE.reason, since
        return Report(*fields, expires=inf, checked=self.now, has_references=bool(real and real.has_references))

    def _expectations(self, name: str) -> dict[Task, ExpectedTask]:
        if name not in self._expected:
            self._expected[name] = expected_of(self.config, self.local_location, [name], self.resolutions)
        return self._expected[name]
