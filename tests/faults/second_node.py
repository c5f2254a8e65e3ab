"""A second node is started on a state folder that is in use, and then the first one ends."""

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed


def run(bed: Testbed) -> None:
    """The second one answers and fails over by its own checks, and takes the store when it is free."""
    bed.start()
    bed.hold(2)  # until the first has saved its snapshot
    second = bed.add_node()
    bed.wait("the second node is ready", lambda: second.api.request("GET", "/readyz").status == 200)
    both = bed.queries
    bed.queries = bed.ask(second)
    bed.wait("the second node answers", lambda: bed.queries.last_answered > 0, 10)
    bed.hold(1)
    bed.fail_over()
    bed.expect_problem("store", second)
    bed.hold(5)
    both.stop()
    bed.hand_over(second)
    bed.expect_no_problem("store")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("a second node on the same state folder", run)
