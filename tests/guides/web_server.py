"""A web server on port 80 that fails while the file `broken` exists, and prints the alerts that it gets."""

from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer


class Requests(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(502 if Path("broken").exists() else 200)
        self.end_headers()

    def do_POST(self) -> None:
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response_only(200)
        self.end_headers()


if __name__ == "__main__":
    with ThreadingTCPServer(("", 80), Requests) as server:  # HTTPServer would look up the name of its host
        print("listening")
        server.serve_forever()
