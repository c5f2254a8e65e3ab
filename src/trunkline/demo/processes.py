"""Starts three web servers and a node as processes, for `trunkline demo` and the tests of the tutorial."""

import json
import os
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from trunkline.runtime.logs import AUDIT

DEMO_FOLDER = Path(__file__).parent
CARRIERS = {"mobile": "127.1.1.1", "telecom": "127.2.2.2", "unicom": "127.3.3.3"}
"""The address of each carrier's web server."""
START_TIMEOUT = 60.0
LOG_TIMEOUT = 5.0
"""Seconds to wait for the last lines of a node that has ended."""


@dataclass
class ExampleSetup:
    """The processes of the tutorial, and their ports. `servers` has the web server of each carrier."""

    state: Path
    """The state folder of the node."""
    dns_port: int = 5300
    http_port: int = 8300
    server_port: int = 8080
    console_port: int | None = None
    """The port of the web console; None for no console."""
    log: Path | None = None
    """The file for the node's log; None for the terminal, which does not get the audit log."""
    servers: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)
    node: subprocess.Popen[bytes] | None = None
    program: tuple[str, ...] = (sys.executable, "-m", "trunkline")
    _log_printer: threading.Thread | None = field(default=None, init=False)

    def start_server(self, carrier: str) -> None:
        """Starts the web server of a carrier."""
        command = [sys.executable, str(DEMO_FOLDER / "server.py"), CARRIERS[carrier], str(self.server_port), carrier]
        self.servers[carrier] = subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True)
        _wait_for_port(CARRIERS[carrier], self.server_port)

    def signal_server(self, carrier: str, number: signal.Signals) -> None:
        """Sends a signal to the server of a carrier. After SIGKILL, waits until the process has ended."""
        self.servers[carrier].send_signal(number)
        if number is signal.SIGKILL:
            self.servers[carrier].wait()

    def start_node(self) -> None:
        """Starts the node, applies the example, and waits until API and console are ready."""
        options = ["--dns", f"127.0.0.1:{self.dns_port}", "--http", f"127.0.0.1:{self.http_port}"]
        if self.console_port is not None:
            options += ["--console", f"127.0.0.1:{self.console_port}"]
        self.run_node([*self.program, "serve", "--state", str(self.state), *options])
        self._wait_until_ready()
        self.trunkline("apply", str(self._documents()), "--reason", "The carrier-failover example")
        if self.console_port is not None:
            _wait_for_port("127.0.0.1", self.console_port)

    def run_node(self, command: list[str]) -> None:
        """Starts the process of the node."""
        if self.log:
            with self.log.open("wb") as log:
                self.node = subprocess.Popen(command, stderr=log)
            return
        self.node = subprocess.Popen(command, stderr=subprocess.PIPE)
        self._log_printer = threading.Thread(target=_print_log, args=[self.node.stderr], daemon=True)
        self._log_printer.start()

    def trunkline(self, *arguments: str) -> str:
        """Runs a trunkline command against this node, and returns its output. If it fails, raises SystemExit."""
        url = f"http://127.0.0.1:{self.http_port}"
        command = [*self.program, *arguments, "--url", url, "--state", str(self.state)]
        environment = os.environ | {"PYTHONIOENCODING": "utf-8"}
        process = subprocess.run(command, capture_output=True, encoding="utf-8", env=environment)
        if process.returncode:
            raise SystemExit(f"trunkline {' '.join(arguments)} failed:\n{process.stderr}")
        return process.stdout

    def trunkline_json(self, *arguments: str) -> Any:
        """Runs a command with --json and returns the parsed output."""
        return json.loads(self.trunkline(*arguments, "--json"))

    def all_healthy(self) -> bool:
        """Whether all addresses were checked and are available."""
        rows = self.trunkline_json("show", "address")
        return bool(rows) and all(row["available"] and row["tasks"][0]["state"] == "ok" for row in rows)

    def stop(self) -> None:
        """Ends all processes."""
        if self.node and self.node.poll() is None:
            self.node.terminate()
            self.node.wait()
        for server in self.servers.values():
            server.kill()
            server.wait()
        if self._log_printer:
            self._log_printer.join(LOG_TIMEOUT)

    def _documents(self) -> Path:
        """Writes the example's configuration, with the port of these servers, to a file. Returns its path."""
        text = (DEMO_FOLDER / "gtm.yaml").read_text("utf-8")
        path = self.state / "gtm.yaml"
        path.write_text(text.replace("port: 8080", f"port: {self.server_port}"), "utf-8")
        return path

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + START_TIMEOUT
        while time.monotonic() < deadline:
            if self.node and self.node.poll() is not None:
                output = self.log.read_text(errors="replace") if self.log else "see its log above"
                raise SystemExit(f"the node ended with exit code {self.node.returncode}: {output}")
            if _is_ready(self.http_port):
                return
            time.sleep(0.05)
        raise SystemExit(f"the node was not ready within {START_TIMEOUT:g} s")


def _print_log(lines: Iterable[bytes]) -> None:
    """Prints the node's log without the audit log, whose JSON is meant for programs."""
    audit_mark = f'"logger": "{AUDIT}"'.encode()
    for line in lines:
        if audit_mark not in line:
            print(line.decode(sys.stderr.encoding, "replace"), end="", file=sys.stderr, flush=True)


@contextmanager
def running(setup: ExampleSetup) -> Iterator[ExampleSetup]:
    """Runs all processes for the duration of the block. Exits if a port is in use."""
    if ports_in_use := taken_ports(setup):
        raise SystemExit(
            f"{ports_in_use[0]} is in use: end the process that listens on it (`ss -lntup` shows it), and try again"
        )
    setup.state.mkdir(parents=True, exist_ok=True)
    try:
        for carrier in CARRIERS:
            setup.start_server(carrier)
        setup.start_node()
        yield setup
    finally:
        setup.stop()


def taken_ports(setup: ExampleSetup) -> list[str]:
    """Describes each port that the example needs and that another process uses.

    The example must not start then, because the other process's answers could be mistaken for the example's.
    """
    needed_ports = [
        ("127.0.0.1", setup.dns_port, socket.SOCK_DGRAM, "for DNS"),
        ("127.0.0.1", setup.dns_port, socket.SOCK_STREAM, "for DNS over TCP"),
        ("127.0.0.1", setup.http_port, socket.SOCK_STREAM, "for the node's HTTP API"),
    ]
    if setup.console_port:
        needed_ports.append(("127.0.0.1", setup.console_port, socket.SOCK_STREAM, "for the console"))
    for carrier, address in CARRIERS.items():
        needed_ports.append((address, setup.server_port, socket.SOCK_STREAM, f"for the {carrier} server"))
    return [
        f"{host}:{port}, {purpose}," for host, port, kind, purpose in needed_ports if not _can_bind(host, kind, port)
    ]


def free_ports() -> tuple[int, int, int]:
    """Three ports that are free now: for DNS (UDP and TCP), for the API, and for the web servers."""
    dns = _free_port([("127.0.0.1", socket.SOCK_STREAM), ("127.0.0.1", socket.SOCK_DGRAM)])
    api = _free_port([("127.0.0.1", socket.SOCK_STREAM)])
    servers = _free_port([(address, socket.SOCK_STREAM) for address in CARRIERS.values()])
    return dns, api, servers


def _free_port(addresses_and_kinds: list[tuple[str, socket.SocketKind]]) -> int:
    """A port that is free on all of these addresses, each with its kind of socket."""
    first_address, _ = addresses_and_kinds[0]
    while True:
        with socket.socket() as probe:
            probe.bind((first_address, 0))
            port: int = probe.getsockname()[1]
        if all(_can_bind(address, kind, port) for address, kind in addresses_and_kinds):
            return port


def _can_bind(address: str, kind: socket.SocketKind, port: int) -> bool:
    with socket.socket(type=kind) as probe:
        if kind is socket.SOCK_STREAM:  # ignore closed connections of an earlier run
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((address, port))
        except OSError:
            return False
    return True


def _wait_for_port(address: str, port: int) -> None:
    deadline = time.monotonic() + START_TIMEOUT
    while time.monotonic() < deadline:
        with socket.socket() as probe:
            if probe.connect_ex((address, port)) == 0:
                return
        time.sleep(0.02)
    raise SystemExit(f"nothing listens on {address}:{port} after {START_TIMEOUT:g} s")


def _is_ready(port: int) -> bool:
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with without_proxy.open(f"http://127.0.0.1:{port}/readyz", timeout=2) as response:
            return bool(response.status == 200)
    except OSError:
        return False
