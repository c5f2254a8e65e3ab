"""Two network namespaces, a server's and a client's, joined by a veth pair. Needs root.

They have no names, so they disappear with the last process that uses them.
"""

import ctypes
import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path

CLONE_NEWNET = 0x40000000
OWN_NAMESPACE = Path("/proc/thread-self/ns/net")
LINK_TIMEOUT = 30.0

_LIBC = ctypes.CDLL(None, use_errno=True)


@dataclass(frozen=True, slots=True)
class End:
    """One end of the pair: its interface and addresses."""

    interface: str
    hardware: str
    ipv4: str
    ipv6: str


SERVER = End("server0", "02:00:00:00:00:01", "198.18.0.1", "2001:db8::1")
CLIENT = End("client0", "02:00:00:00:00:02", "198.18.0.2", "2001:db8::2")
CLIENTS_PREFIX = "198.19"
"""The client can also send from all IPv4 addresses that begin with this."""


@dataclass(frozen=True, slots=True)
class Namespace:
    """A network namespace, by its open descriptor."""

    descriptor: int

    @contextmanager
    def entered(self) -> Iterator[None]:
        """Sockets, threads and processes that this thread creates during the block are in the namespace."""
        with _returning():
            _check(_LIBC.setns(self.descriptor, CLONE_NEWNET))
            yield

    def ip(self, *commands: str) -> str:
        """Runs commands of ip(8) in the namespace, and returns their output."""
        with self.entered():
            done = subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), capture_output=True, text=True)
        if done.returncode:
            raise OSError(f"ip failed: {done.stderr.strip()}")
        return done.stdout


@dataclass(frozen=True, slots=True)
class Pair:
    """Both namespaces."""

    server: Namespace
    client: Namespace


@contextmanager
def veth_pair(queues: int = 1) -> Iterator[Pair]:
    """A pair whose interfaces are up, with so many queues each."""
    with _namespace() as server, _namespace() as client:
        server_end, client_end = (
            f"name {end.interface} address {end.hardware} numrxqueues {queues} numtxqueues {queues}"
            for end in (SERVER, CLIENT)
        )
        server.ip(f"link add {server_end} type veth peer {client_end} netns /proc/{os.getpid()}/fd/{client.descriptor}")
        for namespace, end in ((server, SERVER), (client, CLIENT)):
            namespace.ip(
                f"address add {end.ipv4}/24 dev {end.interface}",
                f"address add {end.ipv6}/64 dev {end.interface} nodad",
                "link set lo up",
                f"link set {end.interface} up",
            )
        client.ip(f"route add local {CLIENTS_PREFIX}.0.0/16 dev lo")
        server.ip(f"route add {CLIENTS_PREFIX}.0.0/16 via {CLIENT.ipv4}")
        deadline = time.monotonic() + LINK_TIMEOUT
        while "state UP" not in server.ip(f"link show {SERVER.interface}") and time.monotonic() < deadline:
            time.sleep(0.02)
        yield Pair(server, client)


@cache
def missing() -> str:
    """What this machine or user lacks for a pair; empty if nothing."""
    if not shutil.which("ip"):
        return "needs the program ip"
    try:
        with veth_pair():
            return ""
    except OSError as error:
        return f"needs root, network namespaces and veth: {error}"


def enter_new_network() -> None:
    """Moves this thread to a new network namespace. Raises OSError without root."""
    _check(_LIBC.unshare(CLONE_NEWNET))


@contextmanager
def _namespace() -> Iterator[Namespace]:
    with ExitStack() as stack:
        with _returning():
            enter_new_network()
            descriptor = os.open(OWN_NAMESPACE, os.O_RDONLY)
            stack.callback(os.close, descriptor)
        yield Namespace(descriptor)


@contextmanager
def _returning() -> Iterator[None]:
    """After the block, this thread is in the namespace that it is in now."""
    with OWN_NAMESPACE.open("rb") as home:
        try:
            yield
        finally:
            if not os.path.samestat(OWN_NAMESPACE.stat(), os.fstat(home.fileno())):
                _check(_LIBC.setns(home.fileno(), CLONE_NEWNET))


def _check(returned: int) -> None:
    if returned:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
