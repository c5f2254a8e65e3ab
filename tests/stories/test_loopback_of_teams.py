"""The checks of a team do not reach the services on the loopback interface of a node or agent."""

import json
import socket
from pathlib import Path

import pytest

from tests.support import given
from tests.support.node_process import running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.checks.agent_protocol import decode_assignments, encode_assignments
from trunkline.checks.name_request import fetch_page
from trunkline.checks.prober import NetworkProber
from trunkline.documents.document import Document
from trunkline.documents.team import Team
from trunkline.errors import CannotProbe
from trunkline.health.assignment import assignments_of
from trunkline.health.web.shared_names import NameCheck

DENIED = "127.0.0.2"
PERMITTED = "127.0.0.3"


def of_team(endpoint: str, port: int, monitor_team: str | None) -> list[Document]:
    """A name of a team, whose server is checked at this endpoint."""
    return [
        Team(name="shop", names=("example.com",)),
        given.zone(),
        given.monitor("local", protocol="tcp", port=port, expect="+OK", team=monitor_team),
        given.address("local", endpoint, monitors=["local"], team="shop"),
        given.pool("local", ["local"], team="shop"),
        given.domain(pools=["local"]),
    ]


def test_neither_trial_nor_check_connects_unless_the_start_options_permit_it(tmp_path: Path) -> None:
    with (
        socket.create_server((DENIED, 0)) as denied,
        socket.create_server((PERMITTED, 0)) as permitted,
        running_node(tmp_path, "--allow-destination", PERMITTED) as node,
        node.client() as client,
    ):
        client.apply(of_team(DENIED, denied.getsockname()[1], "shop"))
        eventually(lambda: "the checks of a team may not" in client.request("GET", "/v1/status").text)
        denied.setblocking(False)
        with pytest.raises(BlockingIOError):
            denied.accept()

        client.apply(of_team(PERMITTED, permitted.getsockname()[1], "shop"))
        permitted.settimeout(TIMEOUT)
        connection, _ = permitted.accept()
        connection.close()


@pytest.mark.anyio
@pytest.mark.parametrize("monitor_team", ["shop", None])
async def test_agents_and_requests_for_pages_follow_the_team_of_the_address(monitor_team: str | None) -> None:
    with socket.create_server((DENIED, 0)) as server:
        port = server.getsockname()[1]
        assigned = assignments_of(given.config(of_team(DENIED, port, monitor_team)), "there")
        received, _ = decode_assignments(json.loads(encode_assignments("there", assigned).model_dump_json()))
        ((task, assignment),) = received.items()
        with pytest.raises(CannotProbe, match="--allow-destination"):
            await NetworkProber().check(assignment.monitor, DENIED, port)
        web = given.monitor(protocol="http").run_for(assignment.monitor.team)
        with pytest.raises(CannotProbe, match="--allow-destination"):
            await fetch_page(NetworkProber(), NameCheck("gtm.example.com", "gtm.example.com/A", task), web, DENIED)
