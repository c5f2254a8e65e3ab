"""The content of the store is overwritten while the node runs."""

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

NOTICE_TIMEOUT = 20.0
"""Seconds: the file of an open store is searched for damage every 10 s."""

GARBAGE = b"this is no page of a database. "


def run(bed: Testbed) -> None:
    """All of the file except its first page is garbage."""
    bed.start()
    store = bed.state / "store.sqlite"
    with store.open("r+b") as file:
        file.seek(4096)
        file.write((GARBAGE * (store.stat().st_size // len(GARBAGE)))[: store.stat().st_size - 4096])
    bed.note("the store is damaged")
    bed.expect_problem("store", within=NOTICE_TIMEOUT)
    bed.fail_over()
    bed.restart()
    bed.expect_problem("store")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("the store is damaged while running", run)
