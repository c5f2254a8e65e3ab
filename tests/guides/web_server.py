"""A web server on ports 80 and 443 that fails while the file `broken` exists, and prints the alerts that it gets.

It listens on the address that is its argument, or else on all of IPv4 and IPv6.
"""

import os
import socket
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer

import trustme


class Requests(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(502 if Path("broken").exists() else 200)
        self.end_headers()

    def do_POST(self) -> None:
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response_only(200)
        self.end_headers()


class Server(ThreadingTCPServer):
    """HTTPServer would look up the name of its host."""

    address_family = socket.AF_INET if sys.argv[1:] else socket.AF_INET6
    allow_reuse_address = True
    request_queue_size = 128


def issue_certificate(folder: Path) -> dict[str, str]:
    """The variables with which the server has a certificate, and clients trust its authority as a public one."""
    authority = trustme.CA()
    certificate = authority.issue_cert("*.example.com", "*.gtm.example.com", "www.example.cn")
    certificate.private_key_and_cert_chain_pem.write_to_path(folder / "web.pem")
    authority.cert_pem.write_to_path(folder / "roots.pem")
    return {"WEB_CERTIFICATE": str(folder / "web.pem"), "SSL_CERT_FILE": str(folder / "roots.pem")}


if __name__ == "__main__":
    address = "".join(sys.argv[1:])
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(os.environ["WEB_CERTIFICATE"])
    secure = Server((address, 443), Requests)
    secure.socket = tls.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=secure.serve_forever, daemon=True).start()
    with Server((address, 80), Requests) as server:
        print("listening")
        server.serve_forever()
