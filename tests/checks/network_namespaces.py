"""Runs programs in a network that a test sets up."""

import ctypes
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

import trunkline

CLONE_NEWNET = 0x4000_0000


def run_in_network_namespace(prepare: str, program: str, *, raw: bool) -> str:
    """The output of a Python program in a new network namespace, after these shell commands."""
    run = f'ip link set lo up && {prepare} && exec setpriv --bounding-set {"+" if raw else "-"}net_raw "$0" -c "$1"'
    home = {**os.environ, "PYTHONPATH": str(Path(trunkline.__file__).parents[1])}
    command = ["unshare", "--net", "sh", "-c", run, sys.executable, program]
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=120, env=home)
    except FileNotFoundError:
        pytest.skip("unshare is not installed")
    if "unshare failed" in done.stderr:
        pytest.skip("a network namespace takes a privilege")
    return done.stdout + done.stderr


@contextmanager
def in_network_namespace(*addresses: str) -> Iterator[None]:
    """During the block, this thread and the processes that it starts are in a new namespace with these addresses."""
    libc = ctypes.CDLL(None)
    with Path("/proc/thread-self/ns/net").open() as former:
        if libc.unshare(CLONE_NEWNET):
            pytest.skip("a network namespace takes a privilege")
        try:
            commands = ["link set lo up", *(f"address add {address}/32 dev lo" for address in addresses)]
            subprocess.run(["ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)
            yield
        finally:
            assert libc.setns(former.fileno(), CLONE_NEWNET) == 0
