"""Replaces the tutorial with a usual site: twenty names on three servers with IPv4 and IPv6, and an agent on each
carrier. The servers can fail for single carriers.

All agents connect from this machine, so each sends its carrier in a header.
"""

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
from trunkline.documents.settings import AlertSettings, Settings

VARIABLE = "TRUNKLINE_HEADER_CARRIER"

NODE = "node"
"""What the node sends in place of a carrier. It checks too: otherwise previews warn that it cannot try the servers."""

LOCATIONS = (*CARRIERS, NODE)

IPV6 = {carrier: f"2001:db8::{number}" for number, carrier in enumerate(CARRIERS, start=1)}

LABELS = ("www", "shop", "api", "pay", "app", "img", "static", "login", "help", "news", "blog", "jobs", "m", "video")

NAMES = (
    *(f"{label}.example.com" for label in (*LABELS, "docs", "*")),
    *(f"{label}.example.cn" for label in ("www", "shop", "api", "m")),
)
"""The names that users type, the busiest first."""

SITES = ("Virginia", "Sao Paulo", "Frankfurt", "Singapore")
"""The sites on the map."""

IN_NAMESPACE = "TRUNKLINE_PICTURES_IN_NAMESPACE"

HANG_SECONDS = 2.0
"""Longer than the timeout of the monitor."""

Fault = Mapping[tuple[str, str], float]
"""For the carrier of a user and that of a server, or its IPv6 address: the share of requests that fail."""

FAULTS: Mapping[str, Fault] = {
    "quiet-day": {},
    "carrier-fault": {("mobile", "mobile"): 1, ("mobile", "telecom"): 1},
    "dead-server": {(user, "unicom"): 1 for user in LOCATIONS},
    "lost-ipv6": {(user, IPV6["unicom"]): 1 for user in LOCATIONS},
    "lost-site": {(user, server): 1 for user in LOCATIONS for server in ("mobile", "unicom")},
    "half-dead-server": {(user, "unicom"): 0.5 for user in LOCATIONS},
}


class IPv6Server(Server):
    address_family = socket.AF_INET6


def enter_namespace() -> None:
    """Starts this program again in a network namespace that has only loopback, with the IPv6 addresses of the site."""
    if IN_NAMESPACE not in os.environ:
        command = ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv]
        os.execvpe(command[0], command, {**os.environ, IN_NAMESPACE: "1", VARIABLE: NODE})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for address in IPV6.values():
        subprocess.run(["ip", "address", "add", address, "dev", "lo", "nodad"], check=True)


def add_names(client: Client, port: int) -> None:
    """All names share the pools of the first, except pay.example.com, which has its own checks."""
    first, second, *others = NAMES
    servers = {carrier: [address, IPV6[carrier]] for carrier, address in CARRIERS.items()}
    zone = {"zone": "gtm.example.com", "nameserver_addresses": ["127.0.0.1"]}
    check = {"port": port, "path": "/health", "host": first, "within": 10}
    client.set_up("multi_isp", {"name": first, "enable": True, **servers, **zone, **check})
    client.patch("monitor", "www check", {"header_env": {"Carrier": VARIABLE}})
    client.set_up("custom", {"name": second, "more_names": others, "pools_of": first, "enable": True})
    client.unshare("pay.example.com")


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

            def do_HEAD(self) -> None:
                self.do_GET()

            def log_message(self, format: str, *args: object) -> None:
                """Logs nothing."""

        return Responder


@contextmanager
def site_with_agents(setup: ExampleSetup, client: Client) -> Iterator[Site]:
    """Replaces the tutorial's objects and servers, and starts the agents."""
    site = Site()
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    client.apply([*locations, Settings(by_line=True, alerts=AlertSettings(flapping_seconds=0))], prune=True)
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
        add_names(client, setup.server_port)
        yield site


@contextmanager
def servers_at_sites(setup: ExampleSetup, client: Client) -> Iterator[None]:
    """Replaces the tutorial's objects with one name that has a server at each of SITES."""
    addresses = {site: f"127.0.2.{number}" for number, site in enumerate(SITES, start=1)}
    client.apply([Settings()], prune=True)
    with ExitStack() as stack:
        for site, address in addresses.items():
            server = stack.enter_context(Server((address, setup.server_port), Site().responder(site)))
            threading.Thread(target=server.serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
        sites = [{"site": site, "addresses": [address]} for site, address in addresses.items()]
        zone = {"zone": "gtm.example.com", "nameserver_addresses": ["127.0.0.1"]}
        check = {"port": setup.server_port, "path": "/health", "host": NAMES[0], "within": 10}
        client.set_up("nearest_site", {"name": NAMES[0], "enable": True, "sites": sites, **zone, **check})
        yield
