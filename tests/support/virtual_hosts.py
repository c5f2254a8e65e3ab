"""A web server on loopback with virtual hosts."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socket import AF_INET, AF_INET6
from threading import Thread


@contextmanager
def virtual_hosts(statuses: Mapping[str, int], host: str = "127.0.0.1", port: int = 0) -> Iterator[int]:
    """Responds with the status of the name in the Host header, and with 404 to other names. Returns its port."""

    class Response(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            name, _, _ = self.headers["Host"].partition(":")
            self.send_response_only(statuses.get(name, HTTPStatus.NOT_FOUND))
            self.end_headers()

    class Server(ThreadingHTTPServer):
        address_family = AF_INET6 if ":" in host else AF_INET

    with Server((host, port), Response) as server:
        Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
