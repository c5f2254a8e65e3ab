"""Another program holds SQLite's lock on the store for a while."""

import sqlite3
from contextlib import closing

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

TIMEOUT = 15
"""Seconds until the node must report it: SQLite waits 1 s for the lock, for one statement after the other."""


def run(bed: Testbed) -> None:
    """A writer that starts a transaction and does not end it."""
    bed.start()
    with closing(sqlite3.connect(bed.state / "store.sqlite", isolation_level=None, timeout=30)) as other:
        other.execute("BEGIN IMMEDIATE")
        bed.note("the store is locked")
        bed.fail_over()
        bed.expect_problem("store", within=TIMEOUT)
        bed.hold(5)
        other.execute("ROLLBACK")
        bed.note("the store is free again")
    bed.expect_no_problem("store")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("another program locks the store", run)
