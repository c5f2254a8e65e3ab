"""Engines that answer through AF_XDP, in network namespaces of the test's own."""

import socket
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cache

import pytest
from support import veth
from support.veth import SERVER, Pair, veth_pair

from tests.support.waiting import eventually
from trunkline.engine import Engine
from trunkline.serve.options import XdpMode
from trunkline.serve.xdp import XdpInterfaces

AF_XDP = 44
TIMEOUT = 30.0


@cache
def missing() -> str:
    """What this machine or user lacks for these tests; empty if nothing. Other errors are left to fail them."""
    if lack := veth.missing():
        return lack
    try:
        socket.socket(AF_XDP, socket.SOCK_RAW).close()
    except OSError as error:
        return f"needs a kernel with AF_XDP: {error}"
    with veth_pair() as pair, pair.server.entered():
        try:
            Engine().attach_xdp(SERVER.interface, socket.if_nametoindex(SERVER.interface), 1)
        except OSError as error:
            if "cannot create a BPF map" in str(error):
                return f"needs the permission to use BPF: {error}"
    return ""


@contextmanager
def network(queues: int = 1) -> Iterator[Pair]:
    """A new pair; during the block this thread is the client. Skips the test where that is impossible."""
    if lack := missing():
        pytest.skip(lack)
    with veth_pair(queues) as pair, pair.client.entered():
        yield pair


def start(
    engine: Engine, pair: Pair, listen: Sequence[tuple[str, int]], interface: str = SERVER.interface, threads: int = 1
) -> XdpInterfaces:
    """Starts the engine at the server's end as a node does, and returns when all its queues are read."""
    with pair.server.entered():
        xdp = XdpInterfaces(engine, {interface: XdpMode.FASTEST}, engine.bind(listen, threads=threads))
        xdp.open()
        assert xdp.update() is None
        engine.start()
    wait_until_served(engine)
    return xdp


def wait_until_served(engine: Engine) -> None:
    """Returns when the engine reads all queues of its interface."""
    eventually(lambda: engine.xdp_states()[0].queues >= len(engine.xdp_sockets()[0].queues))
