"""The example for nginx, with a real nginx: only the routes of agents reach the node."""

import re
import shutil
import ssl
import subprocess
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest
import trustme

from tests.api.route_roles import roles_by_route
from tests.support.certificates import renew
from tests.support.ports import free_port
from tests.support.waiting import TIMEOUT, eventually
from trunkline.api.router import PREFIX
from trunkline.control.roles import REPLICAS
from trunkline.documents.role import Role

EXAMPLE = Path(__file__).parents[2] / "packaging" / "nginx-agents.conf"

NGINX = shutil.which("nginx", path="/usr/sbin:/usr/bin")

MAIN = """
daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {}
http {
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    include agents.conf;
}
"""


class Node(ThreadingHTTPServer):
    """In place of a node: notes what reaches it."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.received: list[tuple[str, str | None, str | None]] = []


class Handler(BaseHTTPRequestHandler):
    server: Node

    def note_request(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = self.headers["Authorization"], self.headers["X-Forwarded-For"]
        self.server.received.append((f"{self.command} {self.path}", *headers))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Nowhere."""


for method in ("GET", "POST", "PUT", "PATCH", "DELETE"):
    setattr(Handler, f"do_{method}", Handler.note_request)


@pytest.fixture
def node() -> Iterator[Node]:
    with Node() as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def agents(tmp_path: Path, node: Node) -> Iterator[httpx.Client]:
    """A client that trusts the proxy, with a token."""
    authority = trustme.CA()
    port = free_port()
    renew(authority, tmp_path)
    text = EXAMPLE.read_text()
    for old, new in {
        "listen 443 ssl": f"listen 127.0.0.1:{port} ssl",
        "http://127.0.0.1:8300": f"http://127.0.0.1:{node.server_port}",
        "/etc/ssl/gtm.example.com/": f"{tmp_path}/",
    }.items():
        assert old in text
        text = text.replace(old, new)
    (tmp_path / "agents.conf").write_text(text)
    (tmp_path / "nginx.conf").write_text(MAIN)
    context = ssl.create_default_context()
    authority.configure_trust(context)
    proxy = subprocess.Popen([NGINX or "", "-p", str(tmp_path), "-c", "nginx.conf", "-e", "stderr"])
    headers = {"Authorization": "Bearer secret"}
    with httpx.Client(
        base_url=f"https://127.0.0.1:{port}", verify=context, trust_env=False, headers=headers, timeout=TIMEOUT
    ) as client:
        eventually(lambda: answers(client))
        yield client
    proxy.terminate()
    proxy.wait(10)


def answers(client: httpx.Client) -> bool:
    try:
        return client.get("/").status_code == 404
    except httpx.ConnectError:
        return False


@pytest.mark.slow
@pytest.mark.skipif(not NGINX, reason="needs nginx: `make tools` installs it")
def test_only_the_routes_of_agents_reach_the_node(agents: httpx.Client, node: Node) -> None:
    for route in roles_by_route():
        method, path = re.sub(r"{\w+}", "x", route).split()
        agents.request(method, PREFIX + path)
    for path in ("/metrics", "/healthz", "/openapi.json", "/v1/reports/", "/v1/reports/../documents", "//v1/documents"):
        assert agents.get(path).status_code == 404
    expected = [
        route.replace(" ", f" {PREFIX}")
        for route, roles in roles_by_route().items()
        if roles - REPLICAS == {Role.AGENT}
    ]
    assert node.received == [(route, "Bearer secret", "127.0.0.1") for route in expected]
    assert agents.post("/v1/reports", content=b" " * 2_000_000).status_code == 200
