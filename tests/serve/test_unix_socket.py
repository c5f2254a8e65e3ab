"""The Unix socket of the API."""

import socket
from pathlib import Path

import pytest

from tests.support.forked import run
from tests.support.processes import environment, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.cli.node_address import running_node_url
from trunkline.client import Client
from trunkline.errors import AddressInUse, TrunklineError
from trunkline.serve.listening import bind_unix_socket, remove_unused_socket


def test_only_owner_and_group_can_connect(tmp_path: Path) -> None:
    path = tmp_path / "api.sock"
    with bind_unix_socket(path, None, 1):
        assert path.stat().st_mode & 0o777 == 0o660


def test_socket_of_a_killed_process_is_replaced_and_one_in_use_is_not(tmp_path: Path) -> None:
    path = tmp_path / "api.sock"
    with socket.socket(socket.AF_UNIX) as killed:
        killed.bind(str(path))
    with bind_unix_socket(path, None, 1):
        with pytest.raises(AddressInUse, match=r"api.sock: another process listens on it; choose another with --http"):
            bind_unix_socket(path, None, 1).__enter__()
        remove_unused_socket(path)
        assert path.exists()
    remove_unused_socket(path)
    assert not path.exists()


def test_other_files_are_kept(tmp_path: Path) -> None:
    path = tmp_path / "notes.txt"
    path.write_text("important")
    with pytest.raises(AddressInUse):
        bind_unix_socket(path, None, 1).__enter__()
    assert path.read_text() == "important"


def is_ready(client: Client) -> bool:
    try:
        return bool(client.json("GET", "/readyz"))
    except TrunklineError:
        return False


@pytest.mark.slow
def test_commands_find_the_socket_of_a_running_node(tmp_path: Path) -> None:
    path = tmp_path / "api.sock"
    state = tmp_path / "state"
    with running_node(state, "--http", f"unix:{path}", wait=False) as node:
        assert eventually(lambda: running_node_url(state)) == f"unix:{path}"
        with Client(f"unix:{path}") as client:
            eventually(lambda: is_ready(client))
        done = run(["token", "whoami", "--state", str(state)], environment(), TIMEOUT)
        assert (done.returncode, done.stderr) == (0, "")
        assert node.end() == 0
    assert not path.exists()
