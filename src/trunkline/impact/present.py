"""Everything that previews read of a node, as one value that never changes."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.health.health_state import HealthState
from trunkline.health.resolution import Resolution, Resolutions
from trunkline.impact.assumed_checks import AssumedChecks
from trunkline.impact.known_page_failures import known_page_failures
from trunkline.impact.load.counted import NO_QUERIES, Counted
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.snapshot.state import EngineState
from trunkline.steering.failing_pages import Failures


@dataclass(frozen=True)
class Present:
    """The answers, the health checks and the queries of a node at one moment, real or assumed."""

    state: EngineState
    health: HealthState
    """A copy that nothing changes."""
    location: str
    """The name of the node, which is also that of its location."""
    now: float = 0.0
    """Seconds since the epoch."""
    monotonic: float = 0.0
    """Seconds on a clock that is never adjusted."""
    counted: Counted = NO_QUERIES
    waiting: Config | None = None
    """The stored configuration, while a staged rollout holds it back at this node."""
    learned: Mapping[str, float] = frozendict()
    """See `learned_capacities`."""
    new_hosts: Mapping[Host, Resolution] = frozendict()
    """The hosts that a change adds, as they resolve now."""
    parent_has_ds: Mapping[str, bool] = frozendict()
    """For the zones whose signing a change ends, as far as their parents have answered."""
    lost_pages: LostPages = NO_LOST_PAGES

    @property
    def resolutions(self) -> Resolutions:
        """The resolutions of the present hosts and the new ones."""
        return self.state.current.resolutions.with_further(self.new_hosts)

    @cached_property
    def page_failures(self) -> Mapping[str, Failures]:
        """See `known_page_failures`."""
        return known_page_failures(self.state.config, self.lost_pages)

    @cached_property
    def checks(self) -> AssumedChecks:
        """The results of the health checks, to which failures can be added."""
        state = self.state
        health = self.health
        return AssumedChecks(
            state.config, state.current.resolutions, self.location, health.verdicts, health.reports, self.now
        )
