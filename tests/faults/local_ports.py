"""The machine has no local port left, so that no connection can be opened."""

import socket
from contextlib import ExitStack
from pathlib import Path

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.testbed import Testbed

RANGE = Path("/proc/sys/net/ipv4/ip_local_port_range")
FIRST = 40_000
LAST = 40_003


def run(bed: Testbed) -> None:
    """Nothing can be checked meanwhile, and the last statuses are kept, including those of failed servers."""
    bed.start()
    bed.fail("telecom", "refuses")
    before = RANGE.read_text()
    with ExitStack() as taken:
        RANGE.write_text(f"{FIRST} {LAST}")
        for port in range(FIRST, LAST + 1):
            taken.enter_context(socket.socket()).bind(("", port))
        bed.note("no local port is left")
        bed.hold(3)
        bed.expect_unable()
        bed.expect_problem("local_ports", alerted=True)
    RANGE.write_text(before)
    bed.note("there are ports again")
    bed.expect_no_problem("local_ports")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("no local ports left", run)
