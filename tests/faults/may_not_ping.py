"""The node may not ping, as in many containers, and a server that is checked that way dies."""

from tests.faults.testbed.fault import Fault
from tests.faults.testbed.machine import has
from tests.faults.testbed.testbed import Testbed

WITHOUT_RAW_SOCKETS = ("setpriv", "--bounding-set=-net_raw", "--inh-caps=-net_raw")


def run(bed: Testbed) -> None:
    """The dead server stays in the answers, so the node must say that failover has stopped for it."""
    bed.start(prefix=WITHOUT_RAW_SOCKETS)
    ping = {"name": "ping", "protocol": "ping", "interval": 1, "timeout": 1}
    server = {"name": "telecom", "endpoint": bed.servers.endpoints["telecom"]}
    with bed.without_failover():
        bed.apply({"monitors": [ping], "addresses": [server | {"monitors": ["ping"]}]})
        bed.servers.fail("telecom", "refuses")
        bed.expect_problem("cannot_check", alerted=True)
        bed.apply({"addresses": [server | {"monitors": ["web"]}]})
    bed.settle()
    bed.expect_no_problem("cannot_check")
    bed.recover_all()


FAULT = Fault("no permission to ping", run, has("setpriv"))
