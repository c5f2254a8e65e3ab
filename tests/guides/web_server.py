"""A web server on ports 80 and 443 that fails while the file `broken` exists, and prints the alerts that it gets.

It listens on the address that is its argument, or else on all.
"""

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


if __name__ == "__main__":
    address = "".join(sys.argv[1:])
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA().issue_cert("*.example.com", "*.gtm.example.com").configure_cert(tls)
    secure = ThreadingTCPServer((address, 443), Requests)  # HTTPServer would look up the name of its host
    secure.socket = tls.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=secure.serve_forever, daemon=True).start()
    with ThreadingTCPServer((address, 80), Requests) as server:
        print("listening")
        server.serve_forever()
