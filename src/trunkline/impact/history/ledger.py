"""What the parts of the tracker write together."""

from dataclasses import replace

from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.grouping import Incidents
from trunkline.impact.history.page_failures import PageFailures
from trunkline.results.incidents import Bounds


class Ledger:
    """The `incidents`, and the failure to which each failing page belongs. A restore replaces both."""

    def __init__(self) -> None:
        self.incidents = Incidents()
        self.pages = PageFailures()
        self.stop = Bounds(0.0, 0.0)
        """The last time in which the node did not run."""
        self._names: dict[frozenset[str], frozenset[str]] = {}

    def add_interruptions(self, failure: Failure, *interruptions: Interruption) -> None:
        """None of them begins before its failure."""
        added = (interruption.not_before(failure.began.low) for interruption in interruptions)
        self.incidents.store(replace(failure, interruptions=(*failure.interruptions, *added)))

    def earliest(self, time: float) -> float:
        """When something may have happened that a running node would have noticed by this time."""
        return min(time, self.stop.low) if time <= self.stop.high else time

    def shared(self, names: frozenset[str]) -> frozenset[str]:
        """Equal sets of names are stored once."""
        return self._names.setdefault(names, names)

    def forget_unused(self) -> None:
        """Drops what only the forgotten failures have needed."""
        self.pages.newest = {name: id for name, id in self.pages.newest.items() if id in self.incidents}
        failures = (failure for incident in self.incidents.all() for failure in incident.failures)
        self._names = {period.names: period.names for failure in failures for period in failure.interruptions}
