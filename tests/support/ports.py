"""Ports for tests that must know a port before they listen on it. Other tests use port 0.

The kernel may give any free port of its range (32,768 and up) to another process, so these ports are below that range.
Each test process reserves blocks of them, so that simultaneous runs on one machine never share a port.
"""

import socket
from collections.abc import Iterator
from contextlib import suppress

FIRST_PORT = 20_000
END_PORT = 32_000
BLOCK_SIZE = 100

_reserved: list[socket.socket] = []
"""The first port of each block that this process keeps reserved until it ends."""


def _blocks() -> Iterator[range]:
    for first in range(FIRST_PORT, END_PORT, BLOCK_SIZE):
        with suppress(OSError):
            _reserved.append(socket.create_server(("127.0.0.1", first)))
            yield range(first + 1, first + BLOCK_SIZE)


def _is_free(port: int) -> bool:
    """Whether the port is free on every IPv4 address for UDP and TCP, and has no connections of an earlier test."""
    with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, suppress(OSError):
        tcp.bind(("", port))
        udp.bind(("", port))
        return True
    return False


_ports = (port for block in _blocks() for port in block if _is_free(port))


def free_port() -> int:
    """A port that is free on every loopback address, for UDP and TCP; different each time."""
    return next(_ports)
