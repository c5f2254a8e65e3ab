"""The disk with the state folder is full while servers fail, and is freed again."""

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import fill, mount_small_disk
from tests.faults.testbed.testbed import Testbed


def run(bed: Testbed) -> None:
    """See above."""
    mount_small_disk(bed.state, megabytes=30)
    bed.start()
    filler = bed.state / "filler"
    fill(filler)
    bed.note("the disk is full")
    bed.fail_over()
    bed.expect_problem("store")
    bed.hold(5)  # longer than a report of a check counts
    filler.unlink()
    bed.note("the disk has room again")
    bed.expect_no_problem("store")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("the disk is full, then freed", run)
