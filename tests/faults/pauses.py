"""The process is stopped repeatedly, as on an overloaded machine."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from time import sleep

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

STOPPED, RUNNING = 1.8, 0.4
"""Seconds."""

GLIMPSE, LATENCY = 0.02, 0.1
"""Seconds in which a check can start, but not end, because a server takes longer to respond."""


def run(bed: Testbed) -> None:
    """Removals may take three times as long, without the time in which the process was stopped."""
    bed.tolerance = 3.0
    bed.start()
    bed.fail("telecom", "refuses")  # if the others are taken for dead too, it is answered again
    bed.servers.latency = LATENCY
    with pauses(bed, GLIMPSE):
        bed.hold(8 if bed.short else 20)
    bed.recover("telecom")
    with pauses(bed, RUNNING):
        bed.hold(4 if bed.short else 20)
        for _ in range(1 if bed.short else 4):
            bed.fail_over()
            bed.recover_all()
    bed.fail_over()


@contextmanager
def pauses(bed: Testbed, running: float) -> Iterator[None]:
    """The process is stopped after each `running` seconds during the block; queries wait in the socket buffer."""
    over = threading.Event()

    def pause() -> None:
        while not over.wait(running):
            with bed.silence():
                bed.node.pause()
                sleep(STOPPED)
                bed.node.resume()

    pausing = threading.Thread(target=pause)
    pausing.start()
    try:
        yield
    finally:
        over.set()
        pausing.join()


FAULT = Fault(f"stopped for {STOPPED} s, running for {RUNNING} s, repeated", run)
