"""Makes the tutorial a usual site: two names on servers with IPv4 and IPv6, and an agent on each carrier. The servers
can fail for single carriers.

All agents connect from this machine, so each sends its carrier in a header.
"""

from __future__ import annotations

import os
import random
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler

from trunkline.client import Client
from trunkline.demo.processes import CARRIERS, ExampleSetup
from trunkline.demo.server import Server
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.reading.read import read_data
from trunkline.documents.settings import AlertSettings, Settings

VARIABLE = "TRUNKLINE_HEADER_CARRIER"

IPV6 = {carrier: f"2001:db8::{number}" for number, carrier in enumerate(CARRIERS, start=1)}

IN_NAMESPACE = "TRUNKLINE_PICTURES_IN_NAMESPACE"

HANG_SECONDS = 2.0
"""Longer than the timeout of the tutorial's monitor."""

Fault = Mapping[tuple[str, str], float]
"""For the carrier of a user and that of a server, or its IPv6 address: the share of requests that fail."""

FAULTS: Mapping[str, Fault] = {
    "quiet-day": {},
    "carrier-fault": {("mobile", "mobile"): 1, ("mobile", "telecom"): 1},
    "dead-server": {(user, "unicom"): 1 for user in CARRIERS},
    "lost-ipv6": {(user, IPV6["unicom"]): 1 for user in CARRIERS},
    "lost-site": {(user, server): 1 for user in CARRIERS for server in ("mobile", "unicom")},
    "half-dead-server": {(user, "unicom"): 0.5 for user in CARRIERS},
}


class IPv6Server(Server):
    address_family = socket.AF_INET6


def enter_namespace() -> None:
    """Starts this program again in a network namespace that has only loopback, with the IPv6 addresses of the site."""
    if IN_NAMESPACE not in os.environ:
        command = ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv]
        os.execvpe(command[0], command, {**os.environ, IN_NAMESPACE: "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for address in IPV6.values():
        subprocess.run(["ip", "address", "add", address, "dev", "lo", "nodad"], check=True)


def add_names(client: Client, servers: Mapping[str, str]) -> None:
    """Gives the tutorial's name IPv6, and adds a shop with its own addresses. `servers` has a name for each carrier."""
    for carrier in CARRIERS:
        client.patch("address", f"server-{carrier}", {"server": servers[carrier]})
    gtm = client.get("access_domain", "gtm.example.com/A").body
    tutorial_pools = client.list("pool").body
    for name, record_type in (("gtm", "AAAA"), ("shop", "A"), ("shop", "AAAA")):
        prefix = f"{name} {record_type} "
        endpoints, version = (CARRIERS, "IPv4") if record_type == "A" else (IPV6, "IPv6")
        addresses = [
            {"name": f"{prefix}server-{carrier}", "endpoint": endpoint, "server": servers[carrier], "monitors": ["web"]}
            for carrier, endpoint in endpoints.items()
        ]
        pools = []
        for pool in tutorial_pools:
            members = [member | {"address": prefix + member["address"]} for member in pool["addresses"]]
            pools.append(pool | {"name": prefix + pool["name"], "type": version, "addresses": members})
        members = [member | {"pool": prefix + member["pool"]} for member in gtm["pools"]]
        domain = gtm | {"name": f"{name}.example.com", "type": record_type, "pools": members}
        parsed = read_data({"addresses": addresses, "pools": pools, "access_domains": [domain]})
        client.apply([entry.document for entry in parsed])


class Site:
    """`fault` can be changed at any time."""

    def __init__(self) -> None:
        self.fault: Fault = {}

    def responder(self, server: str) -> type[BaseHTTPRequestHandler]:
        """Responds for the server on that carrier. A broken path hangs, and a half-dead server sends 502."""
        site = self

        class Responder(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                targets = server, self.connection.getsockname()[0]
                share = max(site.fault.get((self.headers.get("Carrier", ""), target), 0) for target in targets)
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
            for kind, endpoint in ((Server, address), (IPv6Server, IPV6[carrier])):
                server = stack.enter_context(kind((endpoint, setup.server_port), site.responder(carrier)))
                threading.Thread(target=server.serve_forever, daemon=True).start()
                stack.callback(server.shutdown)
        for carrier in CARRIERS:
            node = ["--url", f"http://127.0.0.1:{setup.http_port}", "--token-file", str(setup.state / "token")]
            command = [*setup.program, "agent", "--location", carrier, "--state", str(setup.state / carrier), *node]
            environment = {**os.environ, VARIABLE: carrier}
            agent = stack.enter_context(subprocess.Popen(command, env=environment, stderr=subprocess.DEVNULL))
            stack.callback(agent.terminate)
        yield site
