"""A node, and an agent behind a proxy that holds its reports until the server has died."""

import copy
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPResponse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import Queue
from typing import Any, NamedTuple

import pytest

from tests.stories.agent_process import RefusingServer, running_agent
from tests.support.given import address, domain, monitor, pool, records, zone
from tests.support.ports import free_port
from tests.support.processes import CLIENTS, GTM, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.monitors.monitor import Location

FIRST = "127.11.0.1"
STANDBY = "127.11.0.2"
AGENT = "127.12.0.1"


class Request(NamedTuple):
    method: str
    path: str
    body: bytes
    headers: dict[str, str]


class HoldingProxy(ThreadingHTTPServer):
    """Leads to a node. While it `is_holding`, it puts reports into `held`, and closes their connections."""

    def __init__(self, node_port: int) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self._node_port = node_port
        self.is_holding = False
        self.held: Queue[Request] = Queue()
        self.has_delivered_report = threading.Event()

    def deliver(self, request: Request) -> tuple[HTTPResponse, bytes]:
        with closing(HTTPConnection("127.0.0.1", self._node_port, timeout=TIMEOUT)) as connection:
            connection.request(*request)
            response = connection.getresponse()
            if request.method == "POST" and response.status < 300:
                self.has_delivered_report.set()
            return response, response.read()

    @contextmanager
    def running(self) -> Iterator[HoldingProxy]:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield self
        finally:
            self.shutdown()
            self.server_close()


class _Handler(BaseHTTPRequestHandler):
    server: HoldingProxy

    def do_GET(self) -> None:
        self._pass_on(self._read())

    def do_POST(self) -> None:
        if self.server.is_holding:
            self.server.held.put(self._read())
        else:
            self._pass_on(self._read())

    def _read(self) -> Request:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        return Request(self.command, self.path, body, dict(self.headers))

    def _pass_on(self, request: Request) -> None:
        with suppress(OSError):
            response, body = self.server.deliver(request)
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)


def documents(port: int) -> list[Any]:
    """One location that finds the first server up keeps it in the answers."""
    timing = {"interval": 1, "timeout": 1, "evaluation_count": 2}
    return [
        Location(name="here"),
        Location(name="far"),
        monitor("web", protocol="http", port=port, places=["here", "far"], failure_rate=100, **timing),
        address("first", FIRST, monitors=["web"]),
        address("standby", STANDBY),
        pool("First", ["first"]),
        pool("Standby", ["standby"]),
        zone("example.com", records("gtm", "A", "127.9.9.9")),
        domain(GTM, ["First", "Standby"], policy="sequence"),
    ]


@pytest.mark.slow
def test_a_pass_that_was_stuck_in_a_proxy_revives_no_dead_server(tmp_path: Path) -> None:
    with ExitStack() as stack:
        server = stack.enter_context(RefusingServer(FIRST, free_port()).running())
        node = stack.enter_context(running_node(tmp_path / "state", dns=free_port(), http=free_port()))
        eventually(node.is_ready)
        with node.client() as client:
            client.apply(documents(server.port))
        proxy = stack.enter_context(HoldingProxy(node.http).running())
        behind_proxy = copy.copy(node)
        behind_proxy.http = proxy.server_port
        stack.enter_context(running_agent(behind_proxy, "far", AGENT, tmp_path))

        def answer() -> set[str]:
            return node.ask(CLIENTS["default"])

        assert proxy.has_delivered_report.wait(TIMEOUT)
        eventually(lambda: answer() == {FIRST} and len(server.callers) == 2)
        proxy.is_holding = True
        last_pass = proxy.held.get(timeout=TIMEOUT)
        server.refused |= server.callers
        eventually(lambda: answer() == {STANDBY})

        response, body = proxy.deliver(last_pass)
        assert response.status < 300, body
        for _ in range(2):  # the node has a whole interval to publish what it has taken
            server.callers.clear()
            eventually(lambda: server.callers - {AGENT})
            assert answer() == {STANDBY}

        server.refused.remove(AGENT)
        proxy.is_holding = False
        eventually(lambda: answer() == {FIRST})
