"""The recipes for lost nodes and new addresses, word for word, on hosts with their own addresses."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.guides.hosts import FIRST, SECOND, Hosts, installed_hosts
from tests.guides.lost_nodes import lose_all_nodes_and_restore
from tests.guides.machine import Machine
from tests.guides.pages import PAGES
from tests.guides.reader import Reader
from tests.support.releases import source_of

pytestmark = pytest.mark.needs_root

EARLIER_RELEASE = "82ca4f9a"
"""Its backups do not say which node has made them."""


@pytest.fixture
def hosts(machine: Machine, tmp_path: Path) -> Iterator[Hosts]:
    with installed_hosts(Reader(PAGES["several-nodes"], machine, tmp_path)) as hosts:
        yield hosts


@pytest.fixture
def earlier_release(tmp_path: Path) -> str:
    """The command `trunkline` of that release."""
    return f"PYTHONPATH={source_of(EARLIER_RELEASE, tmp_path)} {sys.executable} -m trunkline"


def test_all_nodes_are_restored_from_an_earlier_release_after_a_promotion(earlier_release: str, hosts: Hosts) -> None:
    """The backup names a primary that is lost, and the second machine has a new address."""
    hosts.on("ns2").run("trunkline nodes promote")
    hosts.on("ns2").run(f"{earlier_release} backup earlier.sqlite")
    restored = lose_all_nodes_and_restore(hosts, "earlier.sqlite", "198.51.100.2")
    assert "the backup is from one of the nodes ns1, ns2 (primary)\n" in restored


@pytest.mark.long_form
def test_each_member_gets_a_new_address_in_turn(hosts: Hosts) -> None:
    (command,) = [command.text for command in PAGES["several-nodes"].commands if "listen --advertise" in command.text]
    hosts.on("ns2").run("trunkline nodes promote")  # its URL is in the promotion too

    hosts.move("ns2", "203.0.113.1")
    require_only_problem(hosts, f"node ns2 has a new address.*run `{command}`")
    hosts.on("ns2").run(command)
    require_working(hosts, ttl=7)

    hosts.move("ns1", "192.0.2.21")
    require_only_problem(hosts, "node ns1 has a new address.*--advertise https://192.0.2.21:8443")
    hosts.on("ns1").wait_for("! trunkline doctor", 'data: ["192.0.2.21"]')
    hosts.on("ns1").run("trunkline listen")  # it has never been given a URL
    require_working(hosts, ttl=8)

    hosts.move("beijing", "203.0.113.51")
    require_working(hosts, ttl=9)


def require_only_problem(hosts: Hosts, pattern: str) -> None:
    for name in ("ns1", "ns2"):
        hosts.on(name).wait_for(f"trunkline status | tr '\\n' ' ' | grep -P '^warning .*{pattern}(?!.*warning )'")


def require_working(hosts: Hosts, ttl: int) -> None:
    """Writes and drains at the replica reach both nodes, and so do the agent's reports."""
    replica = hosts.on("ns1")
    replica.wait_for(f"trunkline set domain www.gtm.example.com ttl={ttl} --wait")
    replica.run("trunkline drain first --reason test")
    hosts.wait_for_answer(SECOND, "ns1", "ns2")
    replica.run("trunkline undrain first")
    hosts.wait_for_answer(FIRST, "ns1", "ns2")
    hosts.wait_for_agent("ns1", "ns2")
    hosts.fail_over_and_back("ns1", "ns2")
    for name in ("ns1", "ns2"):
        hosts.on(name).wait_for("trunkline show nodes | grep -c ' up  .* same '", "2")
