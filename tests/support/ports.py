"""Ports for tests that must know one beforehand, reserved so that no other process takes them before the test
listens. Other tests use port 0, where the kernel chooses; but the kernel may give a port that was free a moment ago
to anyone. The ports here are below the kernel's range (32,768 and up), and each test process reserves a block of them,
so that simultaneous runs on one machine never share a port."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from contextlib import suppress

FIRST = 20_000
END = 32_000
BLOCK = 100

_reserved: list[socket.socket] = []
"""The first port of each block that this process keeps reserved until it ends."""


def _blocks() -> Iterator[range]:
    for first in range(FIRST, END, BLOCK):
        with suppress(OSError):
            _reserved.append(socket.create_server(("127.0.0.1", first)))
            yield range(first + 1, first + BLOCK)


def _is_free(port: int) -> bool:
    """On every IPv4 address, for UDP and TCP, without remaining connections of an earlier test."""
    with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, suppress(OSError):
        tcp.bind(("", port))
        udp.bind(("", port))
        return True
    return False


_ports = (port for block in _blocks() for port in block if _is_free(port))


def free_port() -> int:
    """A port that is free on every loopback address, for UDP and TCP; different each time."""
    return next(_ports)
