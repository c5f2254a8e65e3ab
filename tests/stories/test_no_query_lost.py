"""No query is lost when a node ends or is replaced by a new process."""

import json
import os
import pty
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import dns.message
import pytest
import yaml

from tests.stories.one_name import DOCUMENTS, NAME, SERVER, query
from tests.stories.programs import Program, default_sighup, running_program
from tests.stories.streams import Stream
from tests.support.processes import addresses_of
from tests.support.waiting import TIMEOUT, eventually

OTHER = "other.example.com"
NEW = "192.0.2.2"


@pytest.fixture
def file(tmp_path: Path) -> Path:
    file = tmp_path / "gtm.yaml"
    file.write_text(yaml.safe_dump(DOCUMENTS))
    return file


def set_up(node: Program, file: Path) -> None:
    eventually(node.is_ready)
    done = node.run("apply", str(file))
    assert done.returncode == 0, done.stderr
    assert node.ask("192.0.2.53", NAME) == {SERVER}


@pytest.fixture
def node(tmp_path: Path, file: Path) -> Iterator[Program]:
    with running_program(tmp_path / "state", "--threads", "2") as node:
        set_up(node, file)
        yield node


def test_pending_queries_are_answered_after_sigterm(node: Program) -> None:
    where = (node.host, node.dns)
    os.kill(node.pid, signal.SIGSTOP)
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        for number in range(150):
            client.sendto(query(number), where)
        connections = [socket.create_connection(where, 10) for _ in range(10)]
        for number, connection in enumerate(connections):
            connection.sendall(len(query(0)).to_bytes(2, "big") + query(number))
        os.kill(node.pid, signal.SIGTERM)
        os.kill(node.pid, signal.SIGCONT)
        client.settimeout(10)
        responses = [dns.message.from_wire(client.recv(4096)) for _ in range(150)]
    assert {response.id for response in responses} == set(range(150))
    assert all(addresses_of(response) == {SERVER} for response in responses)
    for number, connection in enumerate(connections):
        with connection, connection.makefile("rb") as stream:
            assert dns.message.from_wire(stream.read()[2:]).id == number
    assert node.process.wait(TIMEOUT) == 0


def test_replacement_after_sighup_loses_no_query_and_gives_no_wrong_answer(node: Program) -> None:
    with Stream(node, NAME) as stream:
        for _ in range(2):
            first = node.pid
            assert node.replace() == 0
            assert node.pid != first
            sent = stream.sent
            eventually(lambda sent=sent: stream.answered > sent + 500)
    assert (stream.lost, stream.answers) == (0, [{SERVER}])
    eventually(node.is_fresh)
    assert node.ask("192.0.2.53", NAME, tcp=True) == {SERVER}
    with node.client() as client:
        client.patch("address", "server", {"endpoint": NEW})
        assert client.availability(NAME).unknown_seconds == 0
    assert node.ask("192.0.2.53", NAME) == {NEW}


def writes(node: Program) -> int:
    with node.client() as client:
        return len(client.history())


def test_write_during_a_replacement_is_made_once_and_published(node: Program) -> None:
    before = writes(node)
    replaced = threading.Thread(target=node.replace)
    replaced.start()
    eventually(lambda: node.log_lines("SIGHUP: starting a new process"))
    eventually(lambda: len(node.log_lines("DNS on ")) == 2)  # loaded, and about to take over
    assert node.run("disable", NAME).returncode == 0
    replaced.join()
    assert node.ask("192.0.2.53", NAME) == {"192.0.2.99"}
    assert writes(node) == before + 1


@pytest.mark.usefixtures("normal_priority")
def test_process_with_a_running_line_table_job_is_replaced_after_it(node: Program) -> None:
    with node.client() as client:
        wanted = {"name": "mine", "line": "unicom"}
        act = client.json("POST", "/v1/line_table/layers", wanted, content=b"192.0.2.0/24")
        os.kill(node.pid, signal.SIGHUP)
        (message,) = eventually(lambda: node.log_lines("this process keeps running"))
        assert "another line table job is running" in message
        where = f"/v1/line_table/acts/{act['id']}"
        assert eventually(lambda: client.json("GET", where), lambda job: job["state"] != "running")["state"] == "done"
    assert node.replace() == 0
    with node.client() as client:
        assert "mine" in client.line_table().version


UPGRADES = [
    ("raise SystemExit(3)", "ended with exit code 3"),
    (
        "from trunkline.errors import StoreUnreadable\n"
        "from trunkline.store.sqlite.store import SqliteStore\n"
        "def refuse(path, **_): raise StoreUnreadable('the store is of another time')\n"
        "SqliteStore.open = refuse\n",
        "ended with exit code 9",
    ),
]
WORKING = "from trunkline.__main__ import main\n"


def test_programs_that_fail_to_start_change_nothing(tmp_path: Path, file: Path) -> None:
    """The program on disk has been replaced by one that does not work."""
    script = tmp_path / "program.py"
    script.write_text(f"{WORKING}main()\n")
    with running_program(tmp_path / "state", command=[sys.executable, str(script)]) as node:
        set_up(node, file)
        with Stream(node, NAME) as stream:
            for upgrade, text in UPGRADES:
                script.write_text(f"{upgrade}\n{WORKING}main()\n")
                os.kill(node.pid, signal.SIGHUP)
                eventually(
                    lambda: node.log_lines("this process keeps running"), lambda lines, text=text: text in str(lines)
                )
        assert (stream.lost, stream.answers) == (0, [{SERVER}])
        eventually(node.is_fresh)
        assert node.run("disable", NAME).returncode == 0
        assert node.ask("192.0.2.53", NAME) == {"192.0.2.99"}
        script.write_text(f"{WORKING}main()\n")
        assert node.replace() == 0


def test_systemd_is_notified_of_each_state(tmp_path: Path) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify_socket:
        notify_socket.bind(str(tmp_path / "notify"))
        notifications: list[str] = []
        listening = threading.Thread(target=_receive, args=(notify_socket, notifications), daemon=True)
        listening.start()
        variables = {"NOTIFY_SOCKET": str(tmp_path / "notify"), "WATCHDOG_USEC": "200000"}
        with running_program(tmp_path / "state", variables=variables) as node:
            eventually(lambda: "READY=1" in notifications)
            assert any(line.startswith("STATUS=answering from revision") for line in notifications)
            eventually(lambda: "WATCHDOG=1" in notifications)
            node.replace()
            eventually(lambda: f"MAINPID={node.pid}" in notifications)
            begun = notifications.index("RELOADING=1")
            assert "READY=1" in notifications[begun:]
            eventually(lambda: "WATCHDOG=1" in notifications[notifications.index(f"MAINPID={node.pid}") :])
            os.kill(node.pid, signal.SIGTERM)
            eventually(lambda: "STOPPING=1" in notifications)
        notify_socket.shutdown(socket.SHUT_RD)  # closing it would leave the thread in recv(), on a number used again
        listening.join()


def _receive(notify_socket: socket.socket, notifications: list[str]) -> None:
    while received := notify_socket.recv(4096):
        notifications.extend(received.decode().splitlines())


ON_A_TERMINAL = """
import fcntl, os, sys, termios
os.setsid()
fcntl.ioctl(int(sys.argv[1]), termios.TIOCSCTTY, 0)
os.execv(sys.executable, [sys.executable, "-m", "trunkline", *sys.argv[2:]])
"""


def test_closing_the_terminal_ends_it(tmp_path: Path) -> None:
    terminal, terminal_of_node = pty.openpty()
    options = [
        "serve",
        "--state",
        str(tmp_path),
        "--dns",
        "127.0.0.1:0",
        "--http",
        "127.0.0.1:0",
        "--log-format",
        "json",
    ]
    command = [sys.executable, "-c", ON_A_TERMINAL, str(terminal_of_node), *options]
    with subprocess.Popen(
        command, pass_fds=[terminal_of_node], stderr=subprocess.PIPE, text=True, preexec_fn=default_sighup
    ) as process:
        os.close(terminal_of_node)
        assert process.stderr
        try:
            while "has had its first round" not in json.loads(process.stderr.readline())["event"]:
                pass
            os.close(terminal)
            assert process.wait(TIMEOUT) == 0
        finally:
            process.kill()
        assert json.loads(process.stderr.read().splitlines()[-1])["event"] == "stopped"
