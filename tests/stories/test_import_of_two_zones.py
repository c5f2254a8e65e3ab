"""Two zones of Route 53 share a server that only the first one checks. Both are imported, one after the other."""

import json

import pytest

from tests.importers.route53_records import SOA, check, records, response
from tests.support.forked import run
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, environment, running_node, running_servers
from tests.support.waiting import TIMEOUT, eventually

SHARED = "127.44.2.1"
STANDBY = "127.44.1.1"
OTHER = "127.44.1.2"


def import_and_apply(node, folder, *responses):
    export = folder / "export.json"
    export.write_text("\n".join(map(json.dumps, responses)))
    arguments = ["import", "route53", str(export), "--nameserver", "ns1.example.org", "--strict"]
    converted = run(arguments, environment(), TIMEOUT)
    assert converted.returncode == 0, converted.stderr
    (folder / "gtm.yaml").write_text(converted.stdout)
    applied = node.run("apply", str(folder / "gtm.yaml"))
    assert applied.returncode == 0, applied.stderr


@pytest.mark.slow
def test_the_second_import_leaves_the_failover_of_the_first(tmp_path):
    port = free_port()
    checks = [check(ip, IPAddress=ip, Port=port, RequestInterval=1, FailureThreshold=1) for ip in (SHARED, STANDBY)]
    first_zone = response(
        SOA,
        records("www", SHARED, Failover="PRIMARY", HealthCheckId=SHARED),
        records("www", STANDBY, Failover="SECONDARY", HealthCheckId=STANDBY),
    )
    second_zone = response(
        SOA | {"Name": "example.net."},
        records("www.example.net.", SHARED, Weight=1),
        records("www.example.net.", OTHER, Weight=1),
    )
    with (
        running_servers(port, {SHARED: SHARED, STANDBY: STANDBY}) as servers,
        running_node(tmp_path / "state", "--resolver", "127.0.0.1:9") as node,
    ):

        def answer(name):
            return node.ask(CLIENTS["default"], name)

        eventually(node.is_ready)
        import_and_apply(node, tmp_path, first_zone, {"HealthChecks": checks})
        import_and_apply(node, tmp_path, second_zone)
        eventually(lambda: answer("www.example.com") == {SHARED})

        servers[SHARED].kill()
        eventually(lambda: answer("www.example.com") == {STANDBY})
        assert {ip for _ in range(60) for ip in answer("www.example.net")} == {SHARED, OTHER}

        servers[STANDBY].kill()
        eventually(lambda: answer("www.example.com") == {SHARED})
