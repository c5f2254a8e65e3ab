"""The process has no file descriptor left: first because of many clients, then because of its limit."""

import itertools
import resource
import socket
from contextlib import ExitStack
from pathlib import Path

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has
from tests.faults.testbed.testbed import Testbed

LIMIT = 256

LEFT = 8
"""Free descriptors: too few for checks, which leave the last ones to the API, alerts and the store."""


def run(bed: Testbed) -> None:
    """Idle API clients leave enough descriptors for checks; with hardly any left no status changes, and the last one
    is kept."""
    bed.start(prefix=["prlimit", f"--nofile={LIMIT}:{LIMIT}"])
    with bed.overload(), ExitStack() as clients:
        for _ in range(2 * LIMIT):
            one = clients.enter_context(socket.socket())
            one.setblocking(False)
            one.connect_ex(("127.0.0.1", bed.node.http))
        bed.note(f"{2 * LIMIT} clients connect to the API, of a process with {LIMIT} descriptors")
        bed.hold(1)
        bed.fail_over()
        bed.hold(5)
    bed.note("the clients are gone")
    bed.hold(2)
    used = {int(one.name) for one in Path(f"/proc/{bed.node.pid}/fd").iterdir()}
    free = next(number for number in itertools.count() if number not in used)
    resource.prlimit(bed.node.pid, resource.RLIMIT_NOFILE, (free + LEFT, LIMIT))
    bed.note(f"hardly any descriptor is left: those below {free} are in use")
    bed.expect_problem("file_descriptors", alerted=True)
    with bed.overload():
        resource.prlimit(bed.node.pid, resource.RLIMIT_NOFILE, (free, LIMIT))
        bed.note("no descriptor can be opened")
        bed.hold(3 if bed.short else 8)
    resource.prlimit(bed.node.pid, resource.RLIMIT_NOFILE, (LIMIT, LIMIT))
    bed.note("descriptors can be opened again")
    bed.expect_no_problem("file_descriptors")
    bed.recover_all()
    bed.fail_over()


FAULT = Fault("no file descriptors left", run, has("prlimit"))
