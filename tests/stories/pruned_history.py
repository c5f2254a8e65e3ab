"""Makes the store of a real node look as it does after `retention.history_days`."""

import sqlite3
from contextlib import closing

from tests.support.processes import Node


def prune_history(node: Node) -> None:
    """Leaves only the last write."""
    with closing(sqlite3.connect(node.state / "store.sqlite")) as store, store:
        for table in ("changes", "writes"):
            store.execute(f"DELETE FROM {table} WHERE revision < (SELECT max(revision) FROM writes)")
