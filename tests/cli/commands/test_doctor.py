"""`trunkline doctor` with a real node, and a parent on loopback."""

import json
import shlex
import socket
from collections.abc import Iterator
from pathlib import Path

import dns.message
import pytest
from dns.rdatatype import RdataType

from tests.cli.conftest import Run
from tests.support import given
from tests.support.name_server import name_server, response
from tests.support.node_process import NodeProcess, running_node
from tests.support.patience import patient_main
from tests.support.ports import free_port
from trunkline.cli.errors import TEST_FAILED
from trunkline.client import Client
from trunkline.errors import DocumentError
from trunkline.replication.upkeep import LAST_BACKUP


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[NodeProcess]:
    """A shared node would remember that another test has signed example.com, and would query its parent."""
    with running_node(tmp_path_factory.mktemp("node"), entry=patient_main) as process:
        yield process


class Parent:
    """The parent of example.com, and its name server."""

    def __init__(self) -> None:
        self.queries = 0
        self.delegates = False

    def respond(self, query: dns.message.Message) -> dns.message.Message:
        self.queries += 1
        records = {RdataType.NS: ["NS ns1.example.com."], RdataType.SOA: ["SOA ns1. ops. 1 2 3 4 5"]}
        return response(query, *records.get(query.question[0].rdtype, ()) if self.delegates else ())


@pytest.fixture
def parent(gtm: Client) -> Iterator[Parent]:
    parent = Parent()
    with name_server(parent.respond) as address:
        glue = given.records("ns1", "A", "127.0.0.1")
        gtm.put(given.zone("example.com", glue, parent_server=address, watch_delegation=False))
        yield parent
    for acceptance in gtm.doctor(full=False).accepted:  # later tests share the node
        gtm.reopen_gap(acceptance.id)


def gaps(run: Run, *options: str) -> dict[str, list[str]]:
    """The commands of each gap."""
    return {gap["id"]: gap["commands"] for gap in json.loads(run("doctor", "--json", *options).stdout)["gaps"]}


def test_only_a_full_check_queries_and_a_quick_one_uses_its_result(run: Run, gtm: Client, parent: Parent) -> None:
    assert "not checked: the delegation of example.com has not been queried" in run("doctor", "--quick").stdout
    assert parent.queries == 0
    ended = run("doctor")
    assert ended.exit_code == TEST_FAILED
    assert "[no_delegation:example.com]" in ended.stdout
    assert "example.com. NS ns1.example.com.; ns1.example.com. A 127.0.0.1" in ended.stdout
    assert [problem.kind for problem in gtm.problems().problems if "delegation" in problem.kind] == []
    parent.delegates = True
    queries = parent.queries
    assert ("no_delegation:example.com" in gaps(run, "--quick"), parent.queries) == (True, queries)
    assert "no_delegation:example.com" not in gaps(run)


def test_gaps_are_closed_or_accepted_until_none_is_left(
    run: Run, gtm: Client, node: NodeProcess, parent: Parent, request: pytest.FixtureRequest
) -> None:
    parent.delegates = True
    port = free_port()
    for host in ("127.0.0.1", "127.0.0.2"):
        request.addfinalizer(socket.create_server((host, port)).close)
    address = given.address("it's", "127.0.0.1", monitors=["web"], mode="manual")
    gtm.apply([given.monitor(port=port, interval=600), address, given.pool("P", ["it's"]), given.domain(pools=["P"])])
    gtm.apply([given.address("b", "127.0.0.2"), given.pool("P", ["it's", "b"])])
    last_backup = node.state / LAST_BACKUP
    last_backup.unlink(missing_ok=True)
    assert "no_backup" in gaps(run)
    last_backup.touch()
    request.addfinalizer(last_backup.unlink)

    for id in ("address_without_monitor:b", "slow_failover:gtm.example.com/A"):
        for command in gaps(run)[id]:
            ended = run(*shlex.split(command)[1:])
            assert ended.exit_code == 0, ended.output
    assert {"one_name_server", "no_alerts", "few_locations", "weak_point:it's"} == set(gaps(run)) - tokens_of_others(
        run
    )
    for id in gaps(run):
        assert run("doctor", "--accept", id, "--reason", "only a test").exit_code == 0
    ended = run("doctor")
    assert (ended.exit_code, ended.stdout.splitlines()[-1]) == (0, "no gaps")
    assert "accepted: weak_point:it's, by local at " in ended.stdout

    Path("export.yaml").write_text(run("export").stdout)
    assert run("apply", "export.yaml", "--prune").exit_code == 0
    assert run("doctor", "--reopen", "few_locations").exit_code == 0
    assert list(gaps(run)) == ["few_locations"]


def tokens_of_others(run: Run) -> set[str]:
    """Tests that share the node leave tokens behind."""
    return {id for id in gaps(run, "--quick") if id.startswith("token_expires")}


@pytest.mark.parametrize(
    ("typed", "code", "text"),
    [
        ("--accept no_backup", 2, "needs --reason"),
        ("--accept no_backups --reason x", 4, "there is no gap no_backups"),
        ("--accept weak_point:none --reason x", 4, "there is no gap weak_point:none"),
        ("--reopen no_backup", 4, "no_backup is not accepted"),
        ("--accept a --reopen a", 2, "opposites"),
        ("--reason x", 2, "name the gap"),
    ],
)
def test_a_wrong_acceptance_is_refused(run: Run, gtm: Client, typed: str, code: int, text: str) -> None:
    ended = run("doctor", *typed.split())
    assert (ended.exit_code, text in ended.stderr, gtm.doctor(full=False).accepted) == (code, True, ())


def test_the_api_needs_a_reason_too(gtm: Client) -> None:
    with pytest.raises(DocumentError, match="only with a reason"):
        gtm.accept_gap("no_backup", why=" ")
