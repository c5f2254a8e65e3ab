"""Notifications to systemd."""

import asyncio
import os
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.waiting import TIMEOUT
from trunkline.serve.systemd import Systemd


@pytest.fixture(params=["path", "abstract"])
def notify_socket(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[tuple[str, socket.socket]]:
    """The value of NOTIFY_SOCKET, and the socket behind it."""
    name = str(tmp_path / "notify") if request.param == "path" else f"@trunkline-test-{os.getpid()}"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as client:
        client.bind(name.replace("@", "\0"))
        client.settimeout(TIMEOUT)
        yield name, client


def test_variables_are_sent_in_one_datagram_one_per_line(notify_socket: tuple[str, socket.socket]) -> None:
    name, receiver = notify_socket
    Systemd.of({"NOTIFY_SOCKET": name}).notify(READY=1, STATUS="answering\nfrom revision 4")
    assert receiver.recv(4096) == b"READY=1\nSTATUS=answering from revision 4"


def test_reloading_has_its_time(notify_socket: tuple[str, socket.socket]) -> None:
    name, receiver = notify_socket
    Systemd.of({"NOTIFY_SOCKET": name}).notify_reloading()
    first, second = receiver.recv(4096).decode().splitlines()
    assert first == "RELOADING=1"
    assert second.removeprefix("MONOTONIC_USEC=").isdecimal()


def test_keep_alive_messages_are_repeated(notify_socket: tuple[str, socket.socket]) -> None:
    name, receiver = notify_socket
    systemd = Systemd.of({"NOTIFY_SOCKET": name, "WATCHDOG_USEC": "1000"})

    async def three() -> list[bytes]:
        running = asyncio.create_task(systemd.run_watchdog())
        received = [await asyncio.to_thread(receiver.recv, 4096) for _ in range(3)]
        running.cancel()
        return received

    assert asyncio.run(three()) == [b"WATCHDOG=1"] * 3


OURS = str(os.getpid())
ANOTHERS = str(os.getpid() + 1)
TIMEOUTS = [
    ({}, None),
    ({"WATCHDOG_USEC": "3000000"}, 3.0),
    ({"WATCHDOG_USEC": "3000000", "WATCHDOG_PID": OURS}, 3.0),
    ({"WATCHDOG_USEC": "3000000", "WATCHDOG_PID": ANOTHERS}, None),
    ({"WATCHDOG_USEC": "soon"}, None),
]


@pytest.mark.parametrize(("environment", "timeout"), TIMEOUTS)
def test_only_the_process_named_by_watchdog_pid_is_watched(environment: dict[str, str], timeout: float | None) -> None:
    assert Systemd.of(environment).watchdog_timeout == timeout
    assert "WATCHDOG_PID" not in environment  # it would be wrong after a hot upgrade


@pytest.mark.parametrize("name", ["", "vsock:2:1234", "/there/is/no/such/socket"])
def test_without_a_receiver_nothing_fails(name: str) -> None:
    systemd = Systemd.of({"NOTIFY_SOCKET": name, "WATCHDOG_USEC": "1000"})
    systemd.notify(READY=1)
    if not systemd.address:
        asyncio.run(asyncio.wait_for(systemd.run_watchdog(), 5))
