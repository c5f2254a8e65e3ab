"""What stands between a client and a server in real networks: an HTTP proxy, and a filter of TLS names."""

import select
import socket
import socketserver
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from trunkline.authority import NODE_NAME

CHUNK = 65_536


@dataclass
class Middlebox:
    """`seen` has the first bytes of each connection."""

    port: int = 0
    seen: list[bytes] = field(default_factory=list)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"


def _relay(client: socket.socket, port: int, first: bytes) -> None:
    with socket.create_connection(("127.0.0.1", port)) as server:
        server.sendall(first)
        other_side = {client: server, server: client}
        while True:
            for side in select.select(other_side, [], [])[0]:
                data = side.recv(CHUNK)
                if not data:
                    return
                other_side[side].sendall(data)


@contextmanager
def _serving(respond: Callable[[socket.socket, bytes], None]) -> Iterator[Middlebox]:
    box = Middlebox()

    class Connection(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with suppress(OSError):
                first = self.request.recv(CHUNK)
                box.seen.append(first)
                respond(self.request, first)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Connection) as server:
        server.daemon_threads = True
        box.port = server.server_address[1]
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield box
        finally:
            server.shutdown()


@contextmanager
def http_proxy(port: int) -> Iterator[Middlebox]:
    """Leads every request to this port of loopback, whichever host it names."""

    def respond(client: socket.socket, first: bytes) -> None:
        if first.startswith(b"CONNECT "):
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            first = b""
        _relay(client, port, first)

    with _serving(respond) as box:
        yield box


@contextmanager
def name_filter(port: int) -> Iterator[Middlebox]:
    """Leads connections to this port of loopback, but resets those whose handshake has the fixed name of nodes."""

    def respond(client: socket.socket, first: bytes) -> None:
        if NODE_NAME.encode() in first:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            client.close()
        else:
            _relay(client, port, first)

    with _serving(respond) as box:
        yield box
