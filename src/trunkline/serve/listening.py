"""Opens the ports of a node, or takes over the sockets of the process that it replaces. This module is loaded first at
every start, so it has few imports."""

import json
import os
import socket
from collections.abc import Iterator, MutableMapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from trunkline.documents.values.ip_text import join_host_port
from trunkline.engine import Engine, Sockets, XdpSockets
from trunkline.errors import AddressInUse
from trunkline.runtime.addresses import machine_addresses
from trunkline.serve.options import AUTO, read_dns
from trunkline.serve.privileges import Identity
from trunkline.serve.proxy_options import ProxyOptions

BACKLOG = 64
"""The most HTTP connections that are accepted in one pass of the event loop. Connections above the HTTP server's limit
are closed only after that pass."""

UNIX_SOCKET_MODE = 0o660
"""Only the owner and the group of the file can connect."""

VARIABLE = "TRUNKLINE_INHERITS"
"""The environment variable that describes the inherited sockets to the new process."""

OPTIONAL_FIELDS = ("url_lock", "https", "metrics")
"""The fields of InheritedSockets that may be missing."""


def bind_dns(engine: Engine, addresses: Sequence[tuple[str, int]], threads: int) -> tuple[tuple[str, int], ...]:
    """Makes the engine listen on these addresses, and returns them with the actual ports. Raises AddressInUse."""
    try:
        bound = list(engine.bind([(host, port) for host, port in addresses if host != AUTO], threads=threads))
        for host, port in addresses:
            if host == AUTO:
                bound += _bind_free(engine, port, threads)
        return tuple(bound)
    except OSError as error:
        raise AddressInUse(f"{error.strerror}; choose another with --dns") from None


def _bind_free(engine: Engine, port: int, threads: int) -> list[tuple[str, int]]:
    """Binds the wildcard address. If that is in use, binds each address of this machine on which the port is free.

    Raises AddressInUse if the port is not free on any useful address. Loopback addresses count as useful only on a
    machine without other addresses.
    """
    try:
        return engine.bind(read_dns([f"*:{port}"]), threads=threads)
    except AddressInUse:
        local_addresses = machine_addresses()
        bound = _bind_each(engine, [(str(address), port) for address in local_addresses], threads)
        useful_addresses = [address for address in local_addresses if not address.is_loopback] or local_addresses
        if not any((str(address), port) in bound for address in useful_addresses):
            raise
        return bound


def bind_new_addresses(
    engine: Engine, addresses: Sequence[tuple[str, int]], threads: int, inherited: Sequence[tuple[str, int]]
) -> tuple[tuple[str, int], ...]:
    """For AUTO among the addresses, binds those of this machine that the inherited sockets lack, and returns them."""
    ports = [port for host, port in addresses if host == AUTO and ("0.0.0.0", port) not in inherited]
    wanted = [(str(address), port) for port in ports for address in machine_addresses()]
    return tuple(_bind_each(engine, [address for address in wanted if address not in inherited], threads))


def _bind_each(engine: Engine, addresses: Sequence[tuple[str, int]], threads: int) -> list[tuple[str, int]]:
    """Binds the addresses that can be used, and returns them."""
    bound = []
    for address in addresses:
        with suppress(AddressInUse, OSError):  # a new IPv6 address cannot be used at once
            bound += engine.bind([address], threads=threads)
    return bound


def open_proxy_addresses(engine: Engine, proxy: ProxyOptions, threads: int, inherited: Sequence[Sockets]) -> None:
    """Makes the engine listen for proxies, on the inherited sockets if there are any. Raises AddressInUse."""
    engine.trust_proxies(proxy.networks)
    if inherited:
        take_over_dns(engine, inherited, proxied=True)
        return
    try:
        engine.bind(proxy.addresses, threads=threads, proxied=True)
    except OSError as error:
        raise AddressInUse(f"{error.strerror}; choose another with --dns-proxy") from None


def take_over_dns(
    engine: Engine, inherited: Sequence[Sockets], *, proxied: bool = False
) -> tuple[tuple[str, int], ...]:
    """Hands inherited sockets to the engine, and closes the inherited descriptors. Returns the sockets' addresses."""
    engine.adopt(inherited, proxied=proxied)
    for sockets in inherited:
        for descriptor in (*sockets.udp, sockets.tcp):
            os.close(descriptor)
    return tuple((sockets.host, sockets.port) for sockets in inherited)


@contextmanager
def bind_http(address: tuple[str, int], option: str = "--http") -> Iterator[socket.socket]:
    """A socket that listens on the address until the block ends. Raises AddressInUse, which names the start option."""
    host, _ = address
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    # asyncio disables Nagle's algorithm only if IPPROTO_TCP is given. Otherwise every response waits 40 ms.
    with socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP) as http:
        http.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            http.bind(address)
        except OSError as error:
            message = f"cannot listen for HTTP on {join_host_port(*address)}: {error.strerror}"
            raise AddressInUse(f"{message}; choose another with {option}") from None
        http.listen(BACKLOG)
        yield http


@contextmanager
def bind_unix_socket(path: Path, owner: Identity | None, backlog: int) -> Iterator[socket.socket]:
    """A socket that listens on the path until the block ends. A socket file left by a killed process is replaced.
    Raises AddressInUse."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        remove_unused_socket(path)
        try:
            listener.bind(str(path))
            if owner and not owner.is_current:
                os.chown(path, owner.user, owner.group)
            path.chmod(UNIX_SOCKET_MODE)
        except OSError as error:
            cause = error.strerror or str(error)
            if path.is_socket():
                cause = "another process listens on it"
            raise AddressInUse(f"cannot listen for HTTP on {path}: {cause}; choose another with --http") from None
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
    """The file descriptors that a new process inherits."""

    dns: tuple[Sockets, ...]
    """In the order of the command line."""
    http: int
    channel: int
    """The socket that leads to the old process."""
    url_lock: int | None = None
    """The lock of the node's URL file."""
    https: int | None = None
    metrics: int | None = None
    xdp: tuple[XdpSockets, ...] = ()
    dns_proxy: tuple[Sockets, ...] = ()
    """The sockets for proxies."""

    @classmethod
    def of(cls, environment: MutableMapping[str, str]) -> Self | None:
        """What this process inherited, or None. Removes the variable, so that child processes do not see it."""
        text = environment.pop(VARIABLE, None)
        if text is None:
            return None
        fields = json.loads(text)
        dns = tuple(Sockets(*values) for values in fields["dns"])
        xdp = tuple(XdpSockets(*values) for values in fields.get("xdp", ()))
        dns_proxy = tuple(Sockets(*values) for values in fields.get("dns_proxy", ()))
        optional = {name: fields.get(name) for name in OPTIONAL_FIELDS}
        channel = fields["line"]
        return cls(dns, fields["http"], channel, xdp=xdp, dns_proxy=dns_proxy, **optional)

    def as_environment(self) -> dict[str, str]:
        """The variable for the environment of the new process. Its keys must not change: other versions read them."""
        fields = {
            "dns": self.dns,
            "http": self.http,
            "line": self.channel,
            "xdp": self.xdp,
            "dns_proxy": self.dns_proxy,
        }
        optional = {name: getattr(self, name) for name in OPTIONAL_FIELDS}
        return {VARIABLE: json.dumps(fields | optional)}

    @property
    def descriptors(self) -> tuple[int, ...]:
        """All file descriptors."""
        dns = [descriptor for sockets in self.dns + self.dns_proxy for descriptor in (*sockets.udp, sockets.tcp)]
        xdp = [*sockets.descriptors for sockets in self.xdp]
        optional = [descriptor for descriptor in (self.url_lock, self.https, self.metrics) if descriptor is not None]
        return *dns, *xdp, self.http, self.channel, *optional
