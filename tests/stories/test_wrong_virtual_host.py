"""An agent's check reaches the default virtual host of a server whose site has failed."""

from pathlib import Path

from tests.stories.agent_process import running_agent
from tests.support import given
from tests.support.processes import Node, running_node
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually
from trunkline.documents.monitors.monitor import Location
from trunkline.node.pages.name_faults_file import NAME_FAULTS

NO_RESOLVER = ("--resolver", "127.0.0.1:9")
WARNING = "monitor web passes on shop only with HTTP 404"


def wait_for_warning(node: Node, *command: str) -> None:
    eventually(lambda: " ".join(node.run(*command).stdout.split()), lambda output: WARNING in output)


def test_operators_are_warned_until_the_monitor_has_the_name_of_the_site(tmp_path: Path) -> None:
    with virtual_hosts({"www.example.com": 502}) as port, running_node(tmp_path / "ns1", *NO_RESOLVER) as node:
        eventually(node.is_ready)
        monitor = given.monitor("web", protocol="http", port=port, interval=1, timeout=1, places=["beijing"])
        address = given.address("shop", "127.0.0.1", monitors=["web"])
        steered = [given.zone("example.com"), given.pool("Shop", ["shop"]), given.domain("www.example.com", ["Shop"])]
        with node.client() as client:  # an agent ends if its location is unknown at its start
            client.apply([Location(name="beijing")])
        with node.client() as client, running_agent(node, "beijing", "127.0.0.1", tmp_path, *NO_RESOLVER):
            client.apply([monitor, address, *steered])
            eventually(lambda: client.problems().kinds, lambda kinds: "unexpected_status" in kinds)
            wait_for_warning(node, "status")
            metrics = client.request("GET", "/metrics").text
            assert 'trunkline_problems{kind="unexpected_status",severity="warning"} 1' in metrics
            wait_for_warning(node, "show", "address", "shop")
            wait_for_warning(node, "explain", "www.example.com", "--from", "192.0.2.1")

            client.apply([monitor.model_copy(update={"host": "www.example.com"})])
            eventually(lambda: client.problems().kinds, lambda kinds: "outage" in kinds and len(kinds) == 1)


def test_a_page_that_has_worked_and_is_gone_is_critical_wherever_operators_look(tmp_path):
    statuses = {"www.example.com": 200}
    with virtual_hosts(statuses) as port, running_node(tmp_path / "ns1", *NO_RESOLVER) as node:
        eventually(node.is_ready)
        monitor = given.monitor("web", protocol="http", host="www.example.com", port=port, interval=1, timeout=1)
        address = given.address("shop", "127.0.0.1", monitors=["web"])
        steered = [given.zone("example.com"), given.pool("Shop", ["shop"]), given.domain("www.example.com", ["Shop"])]
        with node.client() as client:
            client.apply([monitor, address, *steered])
            eventually(lambda: any("www.example.com" in path.read_text() for path in tmp_path.rglob(NAME_FAULTS)))
            assert "/A  up" in node.run("show", "domains").stdout
            statuses["www.example.com"] = 404
            listed = eventually(client.problems, lambda listed: listed.count)
            assert (listed.kinds, listed.headline) == ({"failing_server": 1}, "www.example.com is down")
            assert client.summary().names.available == 0
            assert "no page" in node.run("show", "domains").stdout
            assert "no page" in node.run("show", "servers").stdout
            assert "no page" in node.run("show", "addresses").stdout
            assert (client.server("shop").state, client.server_groups().states) == ("degraded", {"no page": 1})
            assert listed.problems[0].addresses == ("shop",)
            eventually(lambda: "www.example.com is down" in node.run("log", "incidents").stdout)

            statuses["www.example.com"] = 200
            eventually(lambda: client.problems().count == 0)
            assert client.summary().names.available == 1
