"""What a fault does to the machine, inside of the namespaces that it runs in."""

import fcntl
import os
import shutil
import socket
import struct
import subprocess
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

SIOCGIFFLAGS = 0x8913
SIOCSIFFLAGS = 0x8914
IFF_UP = 1

UNSHARE = ("unshare", "--net", "--mount", "--propagation=private", "--pid", "--fork", "--kill-child", "--mount-proc")
"""Begins a program with a network that leads nowhere, mounts and processes of its own; all of that ends with it."""


def run(*command: str | Path) -> str:
    """What a program writes; it must succeed."""
    done = subprocess.run([*map(str, command)], capture_output=True, text=True, timeout=60)
    if done.returncode:
        raise RuntimeError(f"{command[0]} failed: {done.stderr.strip()}")
    return done.stdout


def has(*programs: str) -> Callable[[], str]:
    """What is missing of these programs."""
    return lambda: ", ".join(f"there is no {one}" for one in programs if shutil.which(one) is None)


def missing_namespaces() -> str:
    """Why no fault can be run here, nothing if they can."""
    if shutil.which("unshare") is None:
        return "there is no unshare"
    done = subprocess.run([*UNSHARE, "true"], capture_output=True, text=True)
    return f"no namespaces without root ({done.stderr.strip()})" if done.returncode else ""


def start_loopback() -> None:
    """In a new network namespace it is down."""
    with socket.socket(type=socket.SOCK_DGRAM) as any_socket:
        request = struct.pack("16sh14x", b"lo", 0)
        (flags,) = struct.unpack_from("h", fcntl.ioctl(any_socket, SIOCGIFFLAGS, request), 16)
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sh14x", b"lo", flags | IFF_UP))


def mount_small_disk(folder: Path, megabytes: int) -> None:
    """A file system in memory, of that size."""
    folder.mkdir(parents=True, exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", f"size={megabytes}m,mode=0700", "tmpfs", folder)


def fill(file: Path) -> None:
    """Until the disk is full."""
    with file.open("wb", buffering=0) as filler:
        for size in (1 << 20, 1 << 12, 1):
            try:
                while True:
                    filler.write(b"\0" * size)
            except OSError:
                continue


def raise_priority() -> None:
    """This process and those that it starts wait less for what else the machine does; how long they do is measured.

    Linux shares processors among sessions first, so they become one of their own.
    """
    with suppress(OSError):
        os.setsid()
        Path("/proc/self/autogroup").write_text("-5")
    with suppress(OSError):
        os.nice(-5)
