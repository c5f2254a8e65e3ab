"""The part of a node that counts queries."""

from collections.abc import Callable

from trunkline.node.parts.common import Common
from trunkline.node.parts.monitoring import Monitoring
from trunkline.node.parts.storage import Storage
from trunkline.node.traffic.agreed_demand import Agreement
from trunkline.node.traffic.query_rates import QueryMeter
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.node.traffic.series_recorder import SERIES, SeriesRecorder
from trunkline.snapshot.state import EngineState
from trunkline.store.watch import Notifier


class Traffic:
    """`published` returns what the engine answers with. `on_agreed` is called when the agreed demand has changed."""

    def __init__(
        self,
        common: Common,
        storage: Storage,
        monitoring: Monitoring,
        *,
        published: Callable[[], EngineState],
        on_agreed: Callable[[], None],
    ) -> None:
        self._on_agreed = on_agreed
        self.demand_news = Notifier()
        """Wakes the tasks that send query counts and the agreed demand to other nodes."""
        meter = QueryMeter(common.engine, EngineState.empty(common.line_tables.current.table))
        self.queries = QuerySum(meter, common.place, lambda: storage.config().nodes, self.demand_news.notify)
        """The queries of the last minute at all nodes."""
        self.agreement = Agreement(self._demand_agreed)
        """The demand from which all nodes compute the shares of spill-over."""
        self.recorder = SeriesRecorder(
            common.engine,
            self.queries,
            published,
            monitoring.health.recent,
            common.state_folder / SERIES,
            common.owns_state_folder,
        )
        """Samples the counters for charts and query rates."""

    def _demand_agreed(self) -> None:
        self._on_agreed()
        self.demand_news.notify()
