"""What every part of a node may use."""

from collections.abc import Callable, Set
from dataclasses import dataclass
from pathlib import Path

from trunkline.engine import Engine
from trunkline.line_tables.tables import LineTables
from trunkline.node.change_feed import ChangeFeed
from trunkline.node.cluster import Cluster
from trunkline.node.network import Network
from trunkline.node.problems import Problems
from trunkline.runtime.observers import Observers


@dataclass(frozen=True, slots=True)
class Common:
    """`Node` describes the fields that it has too."""

    place: str
    network: Network
    engine: Engine
    line_tables: LineTables
    problems: Problems
    change_feed: ChangeFeed
    observers: Observers
    snapshot_file: Path
    cluster: Callable[[], Cluster]
    """Returns the other nodes. It is a function, because a node joins them after its parts are made."""
    owns_state_folder: Callable[[], bool]
    """Whether this process may write its files. It may not while another process uses them."""

    @property
    def state_folder(self) -> Path:
        return self.snapshot_file.parent

    def addresses_changed(self, names: Set[str]) -> None:
        """Wakes the tasks that wait for a new status of these addresses."""
        self.change_feed.notify_soon({("address", name) for name in names})
