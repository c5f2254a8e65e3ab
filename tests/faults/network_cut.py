"""The node's own network is interrupted: all servers seem to be down, but none of them is."""

from tests.faults.testbed.documents import CLIENTS
from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has
from tests.faults.testbed.machine import run as run_program
from tests.faults.testbed.servers import Servers
from tests.faults.testbed.testbed import Testbed

NODE = "10.77.0.1"
REFERENCE = "10.77.0.99"
SERVERS = {name: f"10.77.0.{number}" for number, name in enumerate([*CLIENTS, "spare"], 11)}


def run(bed: Testbed) -> None:
    """The servers have their own network, together with the reference address by which the node detects the
    interruption."""
    servers = Servers(SERVERS, bed.timeline, apart=True, other=[REFERENCE])
    connect(servers, [*SERVERS.values(), REFERENCE])
    bed.start(servers=servers, options=["--reference", f"{REFERENCE}:8080"])
    bed.fail("telecom", "refuses")
    there = inside(servers)
    run_program(*there, "route", "add", "blackhole", f"{NODE}/32")
    bed.note("the network is cut: every packet is lost")
    bed.hold(4 if bed.short else 16)
    bed.expect_unable()
    bed.expect_problem("network", alerted=True)
    run_program("ip", "link", "set", "near", "down")
    bed.note("the interface is down: there is no route")
    bed.hold(6)
    run_program(*there, "route", "delete", "blackhole", f"{NODE}/32")
    run_program("ip", "link", "set", "near", "up")
    bed.note("the network is back")
    bed.hold(3)
    bed.expect_no_problem("network")
    bed.recover_all()
    bed.fail_over()


def connect(servers: Servers, addresses: list[str]) -> None:
    """A link from the node's network to that of the servers, which has these addresses."""
    run_program("ip", "link", "add", "near", "type", "veth", "peer", "name", "far")
    run_program("ip", "link", "set", "far", "netns", str(servers.thread_id))
    run_program("ip", "address", "add", f"{NODE}/24", "dev", "near")
    run_program("ip", "link", "set", "near", "up")
    there = inside(servers)
    run_program(*there, "link", "set", "far", "up")
    for address in addresses:
        run_program(*there, "address", "add", f"{address}/24", "dev", "far")


def inside(servers: Servers) -> tuple[str, ...]:
    """Runs the command ip in the network of the servers."""
    return "nsenter", f"--net=/proc/{servers.thread_id}/ns/net", "ip"


FAULT = Fault("the node's own network is cut", run, has("ip", "nsenter"))
