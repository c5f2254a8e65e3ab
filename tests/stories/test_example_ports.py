"""The example starts nothing if another process already listens on one of its ports."""

import os
import re
import socket
import subprocess
import sys
from http.server import BaseHTTPRequestHandler
from itertools import takewhile
from pathlib import Path

import pytest

from tests.support.given import TUTORIAL
from tests.support.ports import free_port
from trunkline.demo.processes import DEMO_FOLDER
from trunkline.demo.server import Server

PLAY = """
import sys
from pathlib import Path
from trunkline.demo.processes import ExampleSetup, running
with running(ExampleSetup(Path(sys.argv[1]), *map(int, sys.argv[2:]))):
    print("started")
"""


@pytest.mark.parametrize(
    ("index", "host", "kind", "message"),
    [
        (0, "127.0.0.1", socket.SOCK_DGRAM, "for DNS, is in use"),
        (0, "127.0.0.1", socket.SOCK_STREAM, "for DNS over TCP, is in use"),
        (1, "127.0.0.1", socket.SOCK_STREAM, "for the node's HTTP API, is in use"),
        (2, "127.2.2.2", socket.SOCK_STREAM, "for the telecom server, is in use"),
    ],
)
def test_port_in_use_is_named_before_anything_is_started(
    tmp_path: Path, index: int, host: str, kind: socket.SocketKind, message: str
) -> None:
    with socket.socket(type=kind) as other:
        other.bind((host, 0))
        if kind is socket.SOCK_STREAM:
            other.listen()
        ports = [str(free_port()) for _ in range(3)]
        ports[index] = str(other.getsockname()[1])
        state = tmp_path / "state"
        done = subprocess.run([sys.executable, "-c", PLAY, state, *ports], capture_output=True, text=True)
    assert done.returncode == 1
    assert f"{host}:{ports[index]}, {message}" in done.stderr
    assert not state.exists()


WITH_CONSOLE = """
import sys, urllib.request
from pathlib import Path
from trunkline.demo.processes import ExampleSetup, free_ports, running
with running(ExampleSetup(Path(sys.argv[1]), *free_ports(), console_port=int(sys.argv[2]))):
    print(urllib.request.urlopen(f"http://127.0.0.1:{sys.argv[2]}/login").read().decode())
"""


@pytest.mark.usefixtures("normal_priority")
def test_console_is_available_when_the_example_reports_that_it_runs(tmp_path: Path) -> None:
    command = [sys.executable, "-c", WITH_CONSOLE, tmp_path / "state", str(free_port())]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert "<title>Log in · trunkline</title>" in done.stdout


def test_a_server_starts_without_a_resolver(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "gethostbyaddr", lambda address: pytest.fail(f"{address} was looked up"))
    Server(("127.1.1.1", 0), BaseHTTPRequestHandler).server_close()


def test_the_package_has_the_configuration_of_the_example() -> None:
    assert (DEMO_FOLDER / "gtm.yaml").read_text() == TUTORIAL.read_text()


@pytest.mark.usefixtures("normal_priority")
def test_the_demo_runs_beside_another_node_and_its_commands_work(tmp_path: Path) -> None:
    other_node = {"TRUNKLINE_STATE": str(tmp_path / "service"), "TRUNKLINE_TOKEN": "other", "TMPDIR": str(tmp_path)}
    command = [sys.executable, "-m", "trunkline"]
    with socket.create_server(("127.0.0.1", 0)) as other:
        script = (
            f"import trunkline.demo.run as run, trunkline.__main__ as m; run.CONSOLE_PORT = {other.getsockname()[1]}"
        )
        start = [sys.executable, "-c", f"{script}; m.main()", "demo"]
        demo = subprocess.Popen(
            start, env=os.environ | other_node, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
        )
        try:
            assert demo.stdout
            shown = "".join(takewhile(lambda line: not line.startswith("Ctrl-C"), demo.stdout))
            (probe,) = re.findall(r"trunkline (probe .*)", shown)
            assert "-p 5300 " not in shown
            assert f"reach this node only with --state {tmp_path}" in shown
            answers = subprocess.check_output([*command, *probe.split()], env=os.environ | other_node, text=True)
            assert "127.2.2.2" in answers
        finally:
            demo.terminate()
            rest, log = demo.communicate()
    assert (demo.returncode, rest.split()) == (0, ["stopped"])
    assert "trunkline.audit" not in log
    assert "[info" in log
    assert list(tmp_path.iterdir()) == []
