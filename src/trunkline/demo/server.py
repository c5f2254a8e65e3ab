"""A web server that returns its name: `python server.py ADDRESS PORT NAME`. It ends when standard input is closed."""

import os
import sys
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any


class Server(ThreadingTCPServer):
    """A server that does not log connection errors.

    Such errors are common after the server was paused, because health checks have given up and closed their
    connections.

    HTTPServer is not used, because it looks up the name of its address, which takes ten seconds without a resolver.
    """

    allow_reuse_address = True
    daemon_threads = True

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


def main(address: str, port: str, name: str) -> None:
    """Serves until standard input is closed, so that the server does not outlive its parent process."""

    class Hello(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = f"{name}: {address}\n".encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            """Logs no requests, because most are health checks."""

    threading.Thread(target=_exit_when_input_closes, daemon=True).start()
    Server((address, int(port)), Hello).serve_forever()


def _exit_when_input_closes() -> None:
    sys.stdin.read()
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
