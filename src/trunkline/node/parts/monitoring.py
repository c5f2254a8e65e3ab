"""The part of a node that checks servers and looks up flattened hosts."""

from collections.abc import Callable

from trunkline.checks.host_query import Resolve
from trunkline.checks.prober import Prober
from trunkline.checks.scheduler import OwnLimit
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.monitoring.own_hosts import OwnAnswer
from trunkline.node.parts.common import Common


class Monitoring:
    """Calls `on_report` when reports were added, and `on_resolved` when resolutions have changed."""

    def __init__(
        self,
        common: Common,
        prober: Prober,
        checks_at_once: int,
        resolve: Resolve,
        *,
        on_report: Callable[[], None],
        on_resolved: Callable[[], None],
        answer: OwnAnswer,
        is_own_limit: OwnLimit,
    ) -> None:
        self.checks = HealthChecks(
            prober, common.place, on_report, checks_at_once, self._clock_jumped, common.observers, is_own_limit
        )
        """Runs the health checks of this location, and takes the reports of the others."""
        self.health = self.checks.health
        """The reports of all locations, and the verdicts that follow from them."""
        self.hosts = HostLookups(
            resolve, answer, common.place, common.network.destinations, on_resolved, self.checks.pass_on
        )
        """The lookups of flattened hosts at all locations, and the resolutions that follow from them."""

    def _clock_jumped(self, seconds: float) -> None:
        self.hosts.follow_clock(seconds)
