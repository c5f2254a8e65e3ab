"""Start of a node: no answers before health is known, unless there is a saved snapshot; errors are reported clearly."""

import re
import signal
import socket
from pathlib import Path
from select import select

import dns.message
import pytest

from tests.support.ports import free_port
from tests.support.processes import (
    CLIENTS,
    GTM,
    MOBILE,
    TELECOM,
    UNICOM,
    Node,
    Server,
    example,
    running_node,
    running_servers,
)
from tests.support.tutorial import OWN, expected_answers
from tests.support.waiting import TIMEOUT, eventually


def previous_run(state: Path, port: int, **replacements: str) -> None:
    """A node that had the example applied and all servers up, and was ended."""
    file = state.parent / "gtm.yaml"
    file.write_text(example(port, **replacements))
    with running_servers(port), running_node(state) as node:
        eventually(node.is_ready)
        assert node.run("apply", str(file)).returncode == 0
        assert node.answers() == OWN
        assert node.end() == 0


def without_snapshot(state: Path) -> Path:
    (state / "snapshot.bin").unlink()
    return state


def damage(state: Path) -> bytes:
    """Makes the store unreadable, and returns its former content."""
    store = state / "store.sqlite"
    for file in state.glob("store.sqlite-*"):
        file.unlink()
    whole = store.read_bytes()
    store.write_bytes(b"this is no database, and never was" * 200)
    return whole


def test_with_all_servers_down_it_answers_all_addresses_after_the_first_checks(
    tmp_path: Path,
) -> None:
    state = tmp_path / "state"
    previous_run(state, free_port())
    with running_node(without_snapshot(state)) as node:
        eventually(lambda: node.log_lines("has had its first round"))
        assert node.answers() == expected_answers(MOBILE, TELECOM, UNICOM)
        for carrier, address in {"mobile": MOBILE, "telecom": TELECOM, "unicom": UNICOM}.items():
            assert any(
                line.endswith("available: refused")
                for line in node.log_lines(f"address server-{carrier} ({address}) is no")
            )
        assert f"answer  {MOBILE}, {TELECOM}, {UNICOM}" in node.run("explain", GTM, "--from", CLIENTS["mobile"]).stdout


def test_no_answers_before_every_monitored_address_was_checked(tmp_path: Path) -> None:
    state = tmp_path / "state"
    port = free_port()
    patient = {"interval: 1 ": "interval: 60 ", "timeout: 1": "timeout: 60"}
    previous_run(state, port, **patient)
    two = {"mobile": MOBILE, "telecom": TELECOM}
    holding = Server(UNICOM, port, holding=True)  # before the node, whose first check would otherwise be refused
    try:
        with running_servers(port, two), running_node(without_snapshot(state)) as node:
            waiting = "waiting for the first round of 1 health tasks, such as web on server-unicom"
            eventually(node.readiness, lambda readiness: readiness[0] == 503 and waiting in readiness[1])
            with socket.socket(type=socket.SOCK_DGRAM) as client:
                client.settimeout(TIMEOUT)
                client.sendto(dns.message.make_query(GTM, "A").to_wire(), (node.host, node.dns))
                assert not node.is_ready()  # the node has run since the query arrived
                assert select([client], [], [], 0) == ([], [], [])
                holding.release()
                assert dns.message.from_wire(client.recv(65_535)).answer
            eventually(node.is_ready)
            assert node.answers() == OWN
    finally:
        holding.kill()


def test_saved_snapshot_answers_immediately_and_is_reported_as_stale(tmp_path: Path) -> None:
    state = tmp_path / "state"
    port = free_port()
    previous_run(state, port, **{"interval: 1 ": "interval: 60 ", "timeout: 1": "timeout: 60"})
    servers = [Server(address, port, holding=True) for address in (MOBILE, TELECOM, UNICOM)]
    try:
        with running_node(state) as node:
            eventually(node.is_ready)
            assert node.answers() == OWN
            stale = "with the last known health, until 3 health tasks have a first result"
            eventually(node.readiness, lambda readiness: stale in readiness[1])
            assert "stale" in node.run("show").stdout
            for server in servers:
                server.release()
            eventually(node.is_fresh)
            assert node.answers() == OWN
            assert "stale" not in node.run("show").stdout
    finally:
        for server in servers:
            server.kill()


def test_with_an_unreadable_store_it_fails_over_by_the_saved_documents_and_recovers(tmp_path: Path) -> None:
    state = tmp_path / "state"
    port = free_port()
    previous_run(state, port)
    whole = damage(state)
    with running_servers(port) as servers, running_node(state) as node:
        reason = "file is not a database"
        _, because = eventually(node.readiness, lambda readiness: readiness[0] == 200 and reason in readiness[1])
        assert because.endswith("DNS answers, health checks and failover continue")
        assert node.answers() == OWN
        status = node.run("show")
        assert (status.returncode, reason in " ".join(status.stdout.split())) == (0, True)
        assert node.run("disable", GTM).returncode == 9
        servers["mobile"].kill()
        eventually(node.answers, lambda answers: answers["mobile"] == {TELECOM})
        servers["mobile"] = Server(MOBILE, port)
        eventually(node.answers, lambda answers: answers == OWN)
        assert len(node.log_lines(reason)) == 1
        (state / "store.sqlite").write_bytes(whole)
        eventually(node.readiness, lambda readiness: reason not in readiness[1])
        assert node.answers() == OWN
        assert node.run("disable", GTM).returncode == 0


def test_with_an_unreadable_store_and_no_saved_state_it_ends_with_a_clear_error(tmp_path: Path) -> None:
    state = tmp_path / "state"
    previous_run(state, free_port())
    damage(without_snapshot(state))
    (state / "documents.jsonl").unlink()
    node = Node(state, wait=False)
    assert node.process.wait(TIMEOUT) == 9
    node.end()
    assert len(node.log_lines("file is not a database")) == 1
    assert not node.log_lines("Traceback")


@pytest.mark.parametrize("taken", ["dns", "http"])
def test_port_in_use_ends_it_with_a_clear_error(tmp_path: Path, taken: str) -> None:
    with running_node(tmp_path / "one") as first:
        port = getattr(first, taken)
        second = Node(tmp_path / "two", wait=False, **{taken: port})
        assert second.process.wait(TIMEOUT) == 8
        second.end()
        (sentence,) = second.log
        assert {"127.0.0.1", str(port)} <= set(re.findall(r"[\d.]*\d", sentence))
        assert "in use" in sentence


@pytest.mark.parametrize("kind", [socket.SOCK_STREAM, socket.SOCK_DGRAM])
def test_dns_port_is_taken_for_udp_and_tcp_or_not_at_all(tmp_path: Path, kind: socket.SocketKind) -> None:
    with socket.socket(type=kind) as other:
        other.bind(("127.0.0.1", free_port()))
        node = Node(tmp_path, dns=other.getsockname()[1], wait=False)
        assert node.process.wait(TIMEOUT) == 8
        node.end()
        (sentence,) = node.log
        assert sentence.startswith("TCP port" if kind is socket.SOCK_STREAM else "UDP port")


def test_second_node_on_a_state_folder_names_the_first_and_takes_over_when_it_ends(tmp_path: Path) -> None:
    with running_node(tmp_path) as first:
        eventually((tmp_path / "snapshot.bin").exists)
        with running_node(tmp_path) as second:
            owner = f"is in use by another process, {first.process.pid}"
            eventually(second.readiness, lambda readiness: readiness[0] == 200 and owner in readiness[1])
            assert len(eventually(lambda: second.log_lines(owner))) == 1
            assert first.end() == 0
            eventually(second.is_fresh)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_signal_ends_it_quickly_and_cleanly(tmp_path: Path, number: signal.Signals) -> None:
    with running_node(tmp_path) as node:
        eventually(node.is_ready)
        assert node.end(number) == 0
        assert node.log[-1] == "stopped"


def test_uncreatable_state_folder_ends_it_with_a_clear_error(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("no folder")
    node = Node(tmp_path / "file" / "state", wait=False)
    assert node.process.wait(TIMEOUT) == 9
    node.end()
    (sentence,) = node.log
    assert "cannot make the state folder" in sentence
