"""An installation grows by invitations, and loses its primary. Its agent is never touched, and failover continues."""

import json
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from tests.stories.agent_process import RefusingServer
from tests.support.joining import inviting_node, joined_agent, own_port, run_join
from tests.support.processes import GTM, Node, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.documents.reading.read import read_texts
from trunkline.errors import StoreUnreadable, Unauthorized

pytestmark = pytest.mark.slow

FIRST, SECOND = "127.0.0.1", "127.0.0.2"

CONFIGURATION = f"""
zones:
  - {{name: example.com, records: [{{name: "@", type: NS, data: ns1.example.net.}}]}}
monitors:
  - {{name: web, protocol: http, port: PORT, places: [beijing], interval: 1, timeout: 1, evaluation_count: 1}}
addresses:
  - {{name: first, endpoint: {FIRST}, monitors: [web]}}
  - {{name: second, endpoint: {SECOND}}}
pools:
  - {{name: servers, judgement: any_ok, policy: sequence, addresses: [first, second]}}
access_domains:
  - {{name: {GTM}, type: A, enabled: true, pools: [servers]}}
"""
"""Only the agent checks the first server, so each change of the answer shows that its reports arrive."""


def roles_at(client: Client) -> dict[str, str]:
    """The role of each node; empty while a node that returns waits for its token."""
    try:
        return {member.name: member.role for member in client.nodes()}
    except Unauthorized, StoreUnreadable:
        return {}


@contextmanager
def joined_node(inviting: Node, name: str, state: Path) -> Iterator[Node]:
    """A second node, once it lists itself as a replica."""
    with inviting.client() as client:
        joined = run_join(client.invite("node", name).command, state, *own_port())
    assert joined.returncode == 0, joined.stderr
    with running_node(state) as node:
        eventually(node.is_fresh)
        with node.client() as client:
            eventually(lambda: roles_at(client), lambda roles: len(roles) == 2 and roles[name] == "replica")
        yield node


def fail_over_and_back(server: RefusingServer, *nodes: Node) -> None:
    for refused, answer in (({"127.0.0.1"}, SECOND), (set(), FIRST)):
        server.refused = refused
        eventually(lambda: [node.ask("192.0.2.1") for node in nodes], ([{answer}] * len(nodes)).__eq__)


def urls_of_agent(state: Path) -> set[str]:
    return set(json.loads((state / "member.json").read_text())["urls"])


def test_nodes_are_added_and_replaced_without_touching_the_agent(tmp_path: Path) -> None:
    agent_state = tmp_path / "beijing"
    agent_log = tmp_path / "agent.log"
    with ExitStack() as stack:
        server = stack.enter_context(RefusingServer(FIRST, 0).running())
        ns1 = stack.enter_context(inviting_node(tmp_path / "ns1"))
        eventually(ns1.is_ready)
        with ns1.client() as client:
            assert run_join(client.invite("agent", "beijing").invitation, agent_state).returncode == 0
            text = CONFIGURATION.replace("PORT", str(server.port))
            client.apply([entry.document for entry in read_texts([("gtm.yaml", text)])])
        first_urls = urls_of_agent(agent_state)

        with joined_agent(agent_state, agent_log):
            ns2 = stack.enter_context(joined_node(ns1, "ns2", tmp_path / "ns2"))
            eventually(lambda: urls_of_agent(agent_state) > first_urls)
            eventually(lambda: "still runs" in ns1.run("invite", "node", "ns2").stderr)
            earlier_invitation = json.loads(ns1.run("invite", "agent", "wuhan", "--json").stdout)["invitation"]
            with ns2.client() as client:
                client.invite("agent", "shanghai")  # a write at ns2, after which it has the earlier one

            ns1.end(signal.SIGKILL)
            fail_over_and_back(server, ns2)
            assert ns2.run("nodes", "promote").returncode == 0
            assert run_join(earlier_invitation, tmp_path / "wuhan").returncode == 0
            new_ns1 = stack.enter_context(joined_node(ns2, "ns1", tmp_path / "new-ns1"))
            eventually(lambda: urls_of_agent(agent_state), lambda urls: len(urls - first_urls) == len(urls) == 2)

        with joined_agent(agent_state, agent_log):
            fail_over_and_back(server, ns2, new_ns1)
            with ns2.client() as client:
                client.patch("monitor", "web", {"places": []})
                client.delete("place", "beijing")
            eventually(lambda: "the agent was removed" in agent_log.read_text())
        with joined_agent(agent_state, agent_log) as agent:
            assert agent.wait(TIMEOUT) == 6

        remove_the_primary_and_invite_it_again(ns2, new_ns1)


def remove_the_primary_and_invite_it_again(ns2: Node, successor: Node) -> None:
    """It keeps its state folder, in which it is still the primary."""
    ns2.end(signal.SIGKILL)
    assert successor.run("nodes", "promote").returncode == 0
    assert "trunkline nodes authority replace" in successor.run("nodes", "remove", "ns2").stderr
    successor.end()
    with running_node(successor.state, "--follow", "") as ns1:  # so it no longer sends the promotion to ns2
        eventually(ns1.is_fresh)
        with running_node(ns2.state) as removed:
            eventually(lambda: removed.log_lines("as after its removal"))
        with joined_node(ns1, "ns2", ns2.state) as returned:
            eventually(lambda: returned.log_lines("ns1 was made the primary"))
