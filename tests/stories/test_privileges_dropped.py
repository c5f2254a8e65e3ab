"""Started as root on port 53, a node continues as a user who could not open that port."""

import os
import signal
import socket
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.stories.as_nobody import NOBODY, command, threads_run_as_nobody
from tests.stories.programs import Program, running_program
from tests.support.waiting import eventually
from trunkline.serve.privileges import _change_to, find_identity

HOST = "127.0.0.153"

pytestmark = [
    pytest.mark.needs_root,
    pytest.mark.skipif(os.geteuid() != 0, reason="only root takes a port below 1024 and becomes another user"),
]


@pytest.fixture
def node(folder: Path) -> Iterator[Program]:
    command_line, environment = command()
    with running_program(
        folder / "state", "--user", "nobody", dns=53, host=HOST, command=command_line, variables=environment
    ) as node:
        eventually(node.is_fresh)
        yield node


def test_node_as_nobody_answers_on_port_53_writes_its_state_and_can_be_replaced(node: Program) -> None:
    threads_run_as_nobody(node.pid)
    assert node.response("192.0.2.53", "no.such.zone").rcode().name == "REFUSED"
    assert node.run("token", "create", "alice", "--role", "viewer").returncode == 0
    assert {path.stat().st_uid for path in (node.state, *node.state.iterdir())} == {NOBODY}
    node.replace()
    threads_run_as_nobody(node.pid)
    assert node.response("192.0.2.53", "no.such.zone").rcode().name == "REFUSED"
    assert "alice" in node.run("token", "list").stdout


def test_nobody_could_not_open_such_a_port() -> None:
    """The previous test's check of capabilities depends on this; it means nothing where any user may open any port."""
    if int(Path("/proc/sys/net/ipv4/ip_unprivileged_port_start").read_text()) <= 54:
        pytest.skip("here any user may take port 54")
    child = os.fork()
    if child == 0:
        with suppress(BaseException):
            _change_to(find_identity("nobody"))
            with socket.socket() as client:
                try:
                    client.bind((HOST, 54))
                except PermissionError:
                    os._exit(54)
        os._exit(1)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 54


def test_state_folder_of_another_user_is_refused_with_a_remedy(folder: Path) -> None:
    (folder / "state").mkdir(mode=0o700)
    command_line, environment = command()
    node = Program(folder / "state", "--user", "nobody", wait=False, command=command_line, variables=environment)
    assert node.end(signal.SIGCONT) == 9
    (sentence,) = node.log
    assert sentence.endswith(f"(give it to that user: chown -R nobody: {folder / 'state'})")
