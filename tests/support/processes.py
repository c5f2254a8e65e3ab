"""Real processes for the live tests: nodes, the carriers' servers, and DNS queries over real sockets."""

import json
import os
import queue
import signal
import socket
import subprocess
import sys
import threading
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any

import dns.edns
import dns.exception
import dns.message
import dns.query

from tests.support.forked import ForkedProcess, run
from tests.support.harm import with_yes
from tests.support.waiting import TIMEOUT, eventually
from trunkline.__main__ import main
from trunkline.client import Client
from trunkline.demo import processes as demo

EXAMPLE = Path(__file__).parents[2] / "examples" / "carrier-failover"
SERVERS = {"mobile": "127.1.1.1", "telecom": "127.2.2.2", "unicom": "127.3.3.3"}
MOBILE, TELECOM, UNICOM = SERVERS.values()
PLAIN = "127.9.9.9"
"""The zone's own record at the access domain's name."""

CLIENTS = {"mobile": "221.130.33.52", "telecom": "202.96.128.86", "unicom": "123.123.123.123", "default": "8.8.8.8"}
GTM = "gtm.example.com"


class Node:
    """`trunkline serve` as a process, with methods to query it."""

    host = "127.0.0.1"

    def __init__(
        self, state: Path, *more: str, dns: int = 0, http: int = 0, wait: bool = True, entry: Callable[[], None] = main
    ) -> None:
        self.state = state
        self._entry = entry
        self.dns = dns
        self.http = http
        self.log: list[str] = []
        """The log messages; other output on standard error is included unchanged."""
        self.queries: list[dict[str, Any]] = []
        """The lines of its query log."""
        self.audit: list[dict[str, Any]] = []
        """The lines of its audit log."""
        serve = ["serve", "--state", str(state), "--dns", f"{self.host}:{dns}", "--http", f"127.0.0.1:{http}", *more]
        log, end = os.pipe()
        self.process = self._begin([*serve, "--log-format", "json"], end)
        os.close(end)
        self._reader = threading.Thread(target=self._read_log, args=(os.fdopen(log),), daemon=True)
        self._reader.start()
        if wait:
            self._find_ports()

    def _begin(self, arguments: list[str], log: int) -> Any:
        return ForkedProcess(arguments, environment(), log, log, entry=self._entry)

    def _read_log(self, log: IO[str]) -> None:
        with log:
            for line in log:
                with suppress(ValueError):
                    entry = json.loads(line)
                    line = entry["event"]
                    if line == "query":
                        self.queries.append(entry)
                        continue
                    if entry.get("logger") == "trunkline.audit":
                        self.audit.append(entry)
                        continue
                self.log.append(line.rstrip())

    def _find_ports(self) -> None:
        """Reads the ports from the log message "DNS on HOST:PORT; HTTP on HOST:PORT"."""
        messages = eventually(lambda: [line for line in self.log if line.startswith("DNS on ")])
        addresses = [part.split(";")[0] for part in messages[0].split(" on ")[1:]]
        self.dns, self.http = (int(address.rpartition(":")[2]) for address in addresses)

    def log_lines(self, text: str) -> list[str]:
        """The log messages that contain this text."""
        return [line for line in self.log if text in line]

    def ask(self, client: str, name: str = GTM, *, tcp: bool = False, within: float = 60.0) -> set[str]:
        """The addresses in the DNS answer for a client; raises dns.exception.Timeout."""
        return addresses_of(self.response(client, name, tcp=tcp, within=within))

    def response(self, client: str, name: str = GTM, *, tcp: bool = False, within: float = 60.0) -> dns.message.Message:
        subnet = dns.edns.ECSOption(client, 32)
        query = dns.message.make_query(name, "A", use_edns=0, options=[subnet])
        send = dns.query.tcp if tcp else dns.query.udp
        return send(query, self.host, timeout=within, port=self.dns)

    def answers(self) -> dict[str, set[str]]:
        """The answer for a client of each carrier."""
        return {line: self.ask(client) for line, client in CLIENTS.items()}

    def client(self) -> Client:
        return Client(f"http://127.0.0.1:{self.http}", (self.state / "token").read_text().strip(), accepts_harm=True)

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Runs the command against this node. It confirms all harm, except that of drains."""
        if arguments[0] not in ("drain", "undrain"):
            arguments = tuple(with_yes(arguments))
        options = ["--url", f"http://127.0.0.1:{self.http}", "--state", str(self.state)]
        return run([*arguments, *options], environment(), TIMEOUT)

    def readiness(self) -> tuple[int, str]:
        """The status code of /readyz, 0 while nothing listens, and its reason."""
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.http}/readyz", timeout=5) as response:
                return response.status, json.load(response)["because"]
        except urllib.error.HTTPError as error:
            return error.code, json.load(error)["because"]
        except OSError:
            return 0, ""

    def is_ready(self) -> bool:
        """Whether the node answers, and is not merely at its saved snapshot while it reads the store."""
        status, reason = self.readiness()
        is_reading = reason.startswith("answering from the snapshot of ") and ";" not in reason
        return status == 200 and not is_reading

    def is_fresh(self) -> bool:
        """Whether the node answers from current documents and health."""
        status, reason = self.readiness()
        return status == 200 and reason.startswith("answering from revision")

    def end(self, number: signal.Signals = signal.SIGTERM) -> int:
        """Ends the node with a signal, unless it has ended. Returns its exit code."""
        if self.process.poll() is None:
            self.process.send_signal(number)
        code = self.process.wait(TIMEOUT)
        self._reader.join(TIMEOUT)
        return code


class Server:
    """A carrier's HTTP server as a process, optionally one that delays its responses until they are released."""

    def __init__(self, address: str, port: int, *, holding: bool = False) -> None:
        self.address = address
        self.port = port
        script = Path(__file__).with_name("delayed_server.py") if holding else demo.DEMO_FOLDER / "server.py"
        command = [sys.executable, str(script), address, str(port), address]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE)
        eventually(lambda: _listens(address, port))

    def release(self) -> None:
        """Lets a delayed server respond from now on."""
        assert self.process.stdin
        self.process.stdin.write(b"\n")
        self.process.stdin.flush()

    def pause(self) -> None:
        self.process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.process.send_signal(signal.SIGCONT)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait(TIMEOUT)


@contextmanager
def running_node(state: Path, *more: str, **options: Any) -> Iterator[Node]:
    """A node that runs during the block; `more` has additional options of `serve`."""
    node = Node(state, *more, **options)
    try:
        yield node
    finally:
        if node.process.poll() is None:
            node.process.kill()
        node.end()


@contextmanager
def running_servers(port: int, addresses: Mapping[str, str] = SERVERS) -> Iterator[dict[str, Server]]:
    """A server for each carrier; those that a test replaced are ended too."""
    servers = {carrier: Server(address, port) for carrier, address in addresses.items()}
    try:
        yield servers
    finally:
        for server in servers.values():
            server.kill()


class AnswerMonitor:
    """Queries for these clients continuously and records every answer that differs from the first."""

    def __init__(self, node: Node, *lines: str) -> None:
        self._node = node
        self._lines = lines
        self._over = threading.Event()
        self._changes: queue.Queue[tuple[str, set[str]]] = queue.Queue()
        self._thread = threading.Thread(target=self._watch, args=(node.answers(),))

    def _watch(self, before: dict[str, set[str]]) -> None:
        while not self._over.wait(0.01):
            for line in self._lines:
                answer = self._node.ask(CLIENTS[line])
                if answer != before[line]:
                    self._changes.put((line, answer))

    def __enter__(self) -> AnswerMonitor:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join(TIMEOUT)

    @property
    def changes(self) -> list[tuple[str, set[str]]]:
        return list(self._changes.queue)


def example(port: int, **replacements: str) -> str:
    """The tutorial's documents with its servers on that port; `replacements` maps text to other text."""
    text = (EXAMPLE / "gtm.yaml").read_text()
    for old, new in {"port: 8080": f"port: {port}", **replacements}.items():
        assert old in text
        text = text.replace(old, new)
    return text


def addresses_of(response: dns.message.Message) -> set[str]:
    return {rdata.to_text() for rrset in response.answer if rrset.rdtype == 1 for rdata in rrset}


def _listens(address: str, port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex((address, port)) == 0


def environment() -> dict[str, str]:
    """The environment without the TRUNKLINE_ variables of the user who runs the tests. The resolver stays."""
    names = (name for name in os.environ if name == "TRUNKLINE_RESOLVER" or not name.startswith("TRUNKLINE_"))
    return {name: os.environ[name] for name in names}
