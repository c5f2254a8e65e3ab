"""The files of the store are deleted while the node runs."""

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed


def run(bed: Testbed) -> None:
    """The lock file remains, so that no second node can start."""
    bed.start()
    for file in bed.state.glob("store.sqlite*"):
        if file.suffix != ".lock":
            file.unlink()
    bed.note("the store is deleted")
    bed.fail_over()
    bed.expect_problem("store")
    bed.hold(5)
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("the store is deleted while running", run)
