"""The node cannot check one server, which then dies: it has lost its route to that site."""

from __future__ import annotations

from tests.faults.network_cut import SERVERS, connect
from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has
from tests.faults.testbed.machine import run as run_program
from tests.faults.testbed.servers import Servers
from tests.faults.testbed.testbed import Testbed


def run(bed: Testbed) -> None:
    """The dead server stays in the answers, so the node must say that failover has stopped for it."""
    servers = Servers(SERVERS, bed.timeline, apart=True)
    connect(servers, [*SERVERS.values()])
    bed.start(servers=servers)
    route = "unreachable", f"{SERVERS['telecom']}/32"
    with bed.without_failover():
        run_program("ip", "route", "add", *route)
        bed.note("the route to telecom is withdrawn")
        bed.servers.fail("telecom", "refuses")
        bed.expect_problem("cannot_check", alerted=True)
        run_program("ip", "route", "delete", *route)
    bed.settle()
    bed.expect_no_problem("cannot_check")
    bed.recover_all()


FAULT = Fault("the route to one site is lost", run, has("ip", "nsenter"))
