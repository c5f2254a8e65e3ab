"""Opens the ports of a node, or takes over the sockets of the process that it replaces. Every start reads this first,
so it imports little."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Iterator, MutableMapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from trunkline.documents.ip_text import join_host_port
from trunkline.engine import Engine, Sockets, XdpSockets
from trunkline.errors import AddressInUse
from trunkline.runtime.addresses import machine_addresses
from trunkline.serve.options import AUTO, read_dns
from trunkline.serve.privileges import Identity

BACKLOG = 64
"""HTTP connections that are accepted in one pass of the event loop, before those above the limit are closed."""

MODE = 0o660
"""Only the owner and the group of the file can connect."""

VARIABLE = "TRUNKLINE_INHERITS"
"""The environment variable that describes the inherited sockets to the new process."""

OPTIONAL = ("url_lock", "https", "metrics")
"""The fields of InheritedSockets that may be missing."""


def bind_dns(engine: Engine, addresses: Sequence[tuple[str, int]], threads: int) -> tuple[tuple[str, int], ...]:
    """Has the engine listen on these addresses; returns them with their real ports. Raises AddressInUse."""
    try:
        bound = engine.bind([one for one in addresses if one[0] != AUTO], threads=threads)
        return *bound, *(one for host, port in addresses if host == AUTO for one in _bind_free(engine, port, threads))
    except OSError as error:
        raise AddressInUse(f"{error.strerror}; choose another with --dns") from None


def _bind_free(engine: Engine, port: int, threads: int) -> list[tuple[str, int]]:
    """Binds all addresses, or else each one that is free. Raises AddressInUse if other programs leave only loopback."""
    try:
        return engine.bind(read_dns([f"*:{port}"]), threads=threads)
    except AddressInUse:
        own = machine_addresses()
        bound = []
        for address in own:
            with suppress(AddressInUse, OSError):  # a new IPv6 address cannot be used at once
                bound += engine.bind([(str(address), port)], threads=threads)
        needed = [one for one in own if not one.is_loopback] or own
        if not any((str(one), port) in bound for one in needed):
            raise
        return bound


def take_over_dns(engine: Engine, inherited: Sequence[Sockets]) -> tuple[tuple[str, int], ...]:
    """Has the engine use inherited sockets, and closes the inherited descriptors; returns the addresses."""
    engine.adopt(inherited)
    for one in inherited:
        for descriptor in (*one.udp, one.tcp):
            os.close(descriptor)
    return tuple((one.host, one.port) for one in inherited)


@contextmanager
def bind_http(address: tuple[str, int], option: str = "--http") -> Iterator[socket.socket]:
    """A socket that listens there until the block ends. Raises AddressInUse, which names the start option."""
    family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
    # asyncio turns off Nagle's algorithm only where the protocol is named; with it every response waits 40 ms.
    with socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP) as http:
        http.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            http.bind(address)
        except OSError as error:
            why = f"cannot listen for HTTP on {join_host_port(*address)}: {error.strerror}"
            raise AddressInUse(f"{why}; choose another with {option}") from None
        http.listen(BACKLOG)
        yield http


@contextmanager
def bind_unix_socket(path: Path, owner: Identity | None, backlog: int) -> Iterator[socket.socket]:
    """A socket that listens there until the block ends. It replaces the file of a process that was killed. Raises
    AddressInUse."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        remove_unused_socket(path)
        try:
            listener.bind(str(path))
            if owner and not owner.is_current:
                os.chown(path, owner.user, owner.group)
            path.chmod(MODE)
        except OSError as error:
            why = "another process listens on it" if path.is_socket() else error.strerror or str(error)
            raise AddressInUse(f"cannot listen for HTTP on {path}: {why}; choose another with --http") from None
        listener.listen(backlog)
        yield listener


def remove_unused_socket(path: Path) -> None:
    """Removes the file if it is a socket on which no process listens."""
    with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as client:
        if path.is_socket():
            try:
                client.connect(str(path))
            except ConnectionRefusedError:
                path.unlink()


@dataclass(frozen=True, slots=True)
class InheritedSockets:
    """File descriptors: the DNS sockets in the order of the command line, the HTTP socket, the channel to the old
    process, and, which older versions do not pass on, the lock of the node's URL file, the HTTPS socket, the one for
    metrics, and those of AF_XDP."""

    dns: tuple[Sockets, ...]
    http: int
    channel: int
    url_lock: int | None = None
    https: int | None = None
    metrics: int | None = None
    xdp: tuple[XdpSockets, ...] = ()

    @classmethod
    def of(cls, environment: MutableMapping[str, str]) -> Self | None:
        """What this process inherited, or None. Removes the variable, so that child processes do not see it."""
        text = environment.pop(VARIABLE, None)
        if text is None:
            return None
        found = json.loads(text)
        dns = tuple(Sockets(*one) for one in found["dns"])
        xdp = tuple(XdpSockets(*one) for one in found.get("xdp", ()))
        return cls(dns, found["http"], found["line"], **{name: found.get(name) for name in OPTIONAL}, xdp=xdp)

    def as_environment(self) -> dict[str, str]:
        """The variable for the environment of the new process. The names in it are those of all versions."""
        found = {"dns": self.dns, "http": self.http, "line": self.channel, "xdp": self.xdp}
        return {VARIABLE: json.dumps(found | {name: getattr(self, name) for name in OPTIONAL})}

    @property
    def descriptors(self) -> tuple[int, ...]:
        """All file descriptors."""
        dns = (descriptor for one in self.dns for descriptor in (*one.udp, one.tcp))
        optional = (getattr(self, name) for name in OPTIONAL)
        xdp = (descriptor for one in self.xdp for descriptor in one.descriptors)
        return (*dns, *xdp, self.http, self.channel, *(one for one in optional if one is not None))
