"""Machines at a backbone, in network namespaces. No packet leaves them, and they end with this process."""

import ctypes
import os
import shutil
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import get_native_id
from typing import Any

BACKBONE = "192.0.2.1"
"""The router between all hosts."""

NEW_USER = 0x10000000
NEW_NETWORK = 0x40000000
IP = shutil.which("ip", path=f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin")


class NoNamespacesError(Exception):
    """This machine cannot run the network."""


def unshare(flags: int) -> None:
    """Moves this thread to new namespaces."""
    if ctypes.CDLL(None, use_errno=True).unshare(flags):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def ip(*commands: str) -> None:
    """Runs commands of the program `ip` in the network of this thread."""
    subprocess.run([str(IP), "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


def leave_network() -> None:
    """Moves this process, which must have no other threads, to a new network: the backbone. It forgets the
    variables that lead to other nodes or to proxies."""
    if IP is None:
        raise NoNamespacesError("the program `ip` is missing: install iproute2")
    user = os.getuid()
    group = os.getgid()
    try:
        unshare(NEW_NETWORK | (NEW_USER if user else 0))
        if user:
            Path("/proc/self/setgroups").write_text("deny")
            Path("/proc/self/uid_map").write_text(f"0 {user} 1")
            Path("/proc/self/gid_map").write_text(f"0 {group} 1")
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    except OSError as error:
        remedy = "a container needs --privileged" if not user else "run it with sudo"
        raise NoNamespacesError(f"network namespaces cannot be created ({error.strerror}): {remedy}") from None
    ip("link set lo up", f"address add {BACKBONE}/32 dev lo")
    for name in list(os.environ):
        if name.startswith("TRUNKLINE_") or name.lower().endswith("_proxy"):
            del os.environ[name]


class Host:
    """A machine at the backbone. It is a thread with its own network, in which `run` calls functions."""

    def __init__(self, name: str, address: str) -> None:
        self.address = address
        self._thread = ThreadPoolExecutor(1, name, unshare, (NEW_NETWORK,))
        ip(
            f"link add {name} up type veth peer name eth0 netns {self.run(get_native_id)}",
            f"address add {BACKBONE} peer {address} dev {name}",
        )
        routes = f"address add {address} peer {BACKBONE} dev eth0", f"route add default via {BACKBONE}"
        self.run(lambda: ip("link set lo up", "link set eth0 up", *routes))

    def run(self, work: Callable[[], Any]) -> Any:
        """The result of a function whose sockets and processes are on this machine."""
        return self._thread.submit(work).result()
