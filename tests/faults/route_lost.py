"""The node loses its route to one site, and still reaches the others."""

from tests.faults.network_cut import SERVERS, connect
from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has
from tests.faults.testbed.machine import run as run_program
from tests.faults.testbed.servers import Servers
from tests.faults.testbed.testbed import Testbed


def run(bed: Testbed) -> None:
    """That counts like a path that is cut further away."""
    servers = Servers(SERVERS, bed.timeline, apart=True)
    connect(servers, [*SERVERS.values()])
    bed.start(servers=servers)
    route = "unreachable", f"{SERVERS['telecom']}/32"
    run_program("ip", "route", "add", *route)
    bed.note("the route to telecom is withdrawn")
    bed.fail("telecom", "refuses")  # the node cannot see the refusal, but the judge now expects a failover
    run_program("ip", "route", "delete", *route)
    bed.recover_all()


FAULT = Fault("the route to one site is lost", run, has("ip", "nsenter"))
