"""The recipe of the guide Agents, with two nodes and six agents: agents check, and nodes only decide."""

import json
import re
import shlex
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.support.joining import inviting_node, joined_agent, own_port, run_join
from tests.support.processes import CLIENTS, MOBILE, SERVERS, TELECOM, UNICOM, running_node
from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually

pytestmark = pytest.mark.slow

GUIDE = Path(__file__).parents[2] / "docs" / "agents.md"
NAMES = ("api", "pay", "shop", "www")


def run(node, command, code=0):
    done = node.run(*shlex.split(command.removeprefix("trunkline ")))
    assert done.returncode == code, done.stdout + done.stderr
    return " ".join((done.stdout + done.stderr).split())


def add_name(node, name, port):
    servers = " ".join(f"--{carrier} {address}" for carrier, address in SERVERS.items())
    check = f"--check http://{name}.example.com:{port}/ --within 10s"
    run(node, f"scenario multi-isp {name}.gtm.example.com --zone gtm.example.com {servers} {check} --enable")


def answer(node, name, carrier):
    (address,) = node.ask(CLIENTS[carrier], f"{name}.gtm.example.com")
    return address


def locations_with_tasks(node):
    return {row["name"] for row in json.loads(node.run("show", "locations", "--json").stdout) if row["tasks"]}


def gaps_of_groups(node):
    with node.client() as client:
        return [gap for gap in client.doctor(full=False).gaps if gap.code == "monitor_without_group"]


@pytest.mark.long_form
def test_groups_of_agents_check_and_nodes_only_decide(tmp_path):
    pages = {carrier: {f"{name}.example.com": 200 for name in NAMES} for carrier in SERVERS}
    with ExitStack() as running:
        port = 0
        for carrier, address in SERVERS.items():
            port = running.enter_context(virtual_hosts(pages[carrier], address, port))
        first = running.enter_context(inviting_node(tmp_path / "ns1"))
        eventually(first.is_fresh)
        client = running.enter_context(first.client())
        add_name(first, "api", port)
        add_name(first, "www", port)
        run(first, "scenario multi-isp pay.example.com --pools-of www.example.com --enable")
        agents = {}
        for name, carrier in ((f"{carrier}-{group}", carrier) for group in "ab" for carrier in SERVERS):
            assert run_join(client.invite("agent", name, lines=[carrier]).command, tmp_path / name).returncode == 0
            agents[name] = running.enter_context(joined_agent(tmp_path / name, tmp_path / f"{name}.log"))

        for command in re.findall(r"^trunkline set monitor .*", GUIDE.read_text(), re.MULTILINE):
            assert "1 changed" in run(first, command)
        assert locations_with_tasks(first) == agents.keys()
        assert "detected within 5 s" in run(first, "show domain api.example.com")

        # doctor notices a later name, and its command gives it to a group.
        add_name(first, "shop", port)
        (gap,) = gaps_of_groups(first)
        run(first, *gap.commands)
        assert (gaps_of_groups(first), locations_with_tasks(first)) == ([], agents.keys())

        # Each group moves users. A node that joins meanwhile gives out no dead server, not even at first.
        pages["mobile"].update({"api.example.com": 502, "www.example.com": 502})
        for name in ("api", "www"):
            eventually(lambda name=name: answer(first, name, "mobile") != MOBILE)
        assert run_join(client.invite("node", "ns2").command, tmp_path / "ns2", *own_port()).returncode == 0
        second = running.enter_context(running_node(tmp_path / "ns2"))
        assert answer(second, "api", "mobile") != MOBILE

        # --when-up waits for the agents. The trial says that it cannot ask the server.
        run(first, "drain mobile-1 --reason release")
        assert "not up after 2 s" in run(first, "undrain mobile-1 --when-up --timeout 2s", code=11)
        pages["mobile"].update({"api.example.com": 200, "www.example.com": 200})
        assert "only other locations run the monitor" in run(first, "undrain mobile-1 --when-up --refuse-harm")
        eventually(lambda: [answer(node, "api", "mobile") for node in (first, second)] == [MOBILE, MOBILE])

        # A name still fails over alone.
        pages["telecom"]["pay.example.com"] = 502
        eventually(lambda: answer(second, "pay", "telecom") != TELECOM)
        assert answer(second, "www", "telecom") == TELECOM

        # The names of a lost group keep their answers, and that is said. The other group still fails over.
        assert "no failover" not in run(first, "show domain api.example.com")
        for carrier in SERVERS:
            agents[f"{carrier}-a"].kill()
        pages["unicom"].update({"api.example.com": 502, "www.example.com": 502})
        eventually(lambda: answer(second, "www", "unicom") != UNICOM)
        silence = "no reports from the location mobile-a, telecom-a, unicom-a"
        eventually(lambda: run(first, "status"), lambda text: f"critical {silence}, so a failure of api" in text)
        assert answer(second, "api", "unicom") == UNICOM
        assert silence in run(first, f"explain api.gtm.example.com --from {CLIENTS['unicom']}")
        assert "no failover for 3 addresses" in run(first, "show domain api.example.com")
