"""Makes the tutorial a site with an agent on each carrier, whose servers can fail for single carriers.

All agents connect from this machine, so each sends its carrier in a header.
"""

from __future__ import annotations

import os
import random
import signal
import subprocess
import threading
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler

from trunkline.client import Client
from trunkline.demo.processes import CARRIERS, ExampleSetup
from trunkline.demo.server import Server
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import AlertSettings, Settings

VARIABLE = "TRUNKLINE_HEADER_CARRIER"

HANG_SECONDS = 2.0
"""Longer than the timeout of the tutorial's monitor."""

Fault = Mapping[tuple[str, str], float]
"""For the carrier of a user and that of a server: the share of requests that fail."""

FAULTS: Mapping[str, Fault] = {
    "quiet-day": {},
    "carrier-fault": {("mobile", "mobile"): 1, ("mobile", "telecom"): 1},
    "dead-server": {(user, "unicom"): 1 for user in CARRIERS},
    "lost-site": {(user, server): 1 for user in CARRIERS for server in ("mobile", "unicom")},
    "half-dead-server": {(user, "unicom"): 0.5 for user in CARRIERS},
}


class Site:
    """`fault` can be changed at any time."""

    def __init__(self) -> None:
        self.fault: Fault = {}

    def responder(self, server: str) -> type[BaseHTTPRequestHandler]:
        """Responds for the server on that carrier. A broken path hangs, and a half-dead server sends 502."""
        site = self

        class Responder(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                share = site.fault.get((self.headers.get("Carrier", ""), server), 0)
                if share == 1:
                    threading.Event().wait(HANG_SECONDS)
                    return
                self.send_response(502 if random.random() < share else 200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, format: str, *args: object) -> None:
                """Logs nothing."""

        return Responder


@contextmanager
def site_with_agents(setup: ExampleSetup, client: Client) -> Iterator[Site]:
    """Replaces the tutorial's servers, and starts the agents."""
    site = Site()
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    client.apply([*locations, Settings(by_line=True, alerts=AlertSettings(flapping_seconds=0))])
    checks = {"places": [*CARRIERS], "header_env": {"Carrier": VARIABLE}, "avoid_unsteady": True}
    client.patch("monitor", "web", checks)
    with ExitStack() as stack:
        for carrier, address in CARRIERS.items():
            setup.signal_server(carrier, signal.SIGKILL)
            server = stack.enter_context(Server((address, setup.server_port), site.responder(carrier)))
            threading.Thread(target=server.serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
        for carrier in CARRIERS:
            node = ["--url", f"http://127.0.0.1:{setup.http_port}", "--token-file", str(setup.state / "token")]
            command = [*setup.program, "agent", "--location", carrier, "--state", str(setup.state / carrier), *node]
            environment = {**os.environ, VARIABLE: carrier}
            agent = stack.enter_context(subprocess.Popen(command, env=environment, stderr=subprocess.DEVNULL))
            stack.callback(agent.terminate)
        yield site
