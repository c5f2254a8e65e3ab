"""The machine's clock is set forward and back; the monotonic clock continues, as on a real machine."""

from tests.faults.testbed.clock import Clock, library
from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

SHORT_STEPS = (3600, -3600)
STEPS = (*SHORT_STEPS, 86_400 * 400, 0)
"""Seconds from the real time."""


def run(bed: Testbed) -> None:
    """Only the node's process gets a different time."""
    clock = Clock(bed.folder / "clock")
    bed.start(environment=clock.environment)
    bed.fail("unicom", "refuses")
    for seconds in SHORT_STEPS if bed.short else STEPS:
        clock.set(seconds)
        bed.note(f"the clock is {seconds:+} s from the real time")
        bed.hold(1)
        dead = bed.fail_over()
        if abs(bed.node.clock - seconds) > 60:
            raise RuntimeError(f"the node's clock is {bed.node.clock:.0f} s from the real time, not {seconds} s")
        if not bed.short:
            bed.hold(5)
        bed.recover(dead)


FAULT = Fault("the clock is set forward and back", run, lambda: "" if library() else "there is no libfaketime")
