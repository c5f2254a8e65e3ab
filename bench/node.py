"""Ten thousand access domains on a node: how long an apply takes, and how soon a failure changes the answers.

It fails if an answer is wrong. The figures depend on the machine and are only printed.
"""

from __future__ import annotations

import json
import os
import resource
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import TypeVar

from dns_client import DnsClient, Question, encode
from documents import CARRIERS, CLIENTS, DOMAINS, GROUPS, endpoint, expected, name_of, write_documents

from trunkline.client import Client
from trunkline.results.status import AddressStatus

T = TypeVar("T")

FLIPS = 8
INTERVAL = 5.0
"""Seconds between two checks of one address; 300 addresses, so 60 checks a second."""

WAIT_TIMEOUT = 120.0
TRUNKLINE = (sys.executable, "-m", "trunkline")


def main() -> None:
    """Runs all measurements, one after the other, and prints a line for each."""
    with tempfile.TemporaryDirectory() as folder, web_server() as (web, port):
        documents = Path(folder) / "documents"
        write_documents(documents, port=port, interval=INTERVAL)
        node = Node(Path(folder) / "state")
        try:
            node.start()
            _apply(node, documents)
            _verify(node)
            _flip(node, web)
            _disable(node)
            write_documents(documents, port=port, interval=INTERVAL, ttl=61)
            _load(node, documents)
            print_row("memory of the node", f"{node.resident():.0f} MiB resident")
            _restart(node)
        finally:
            node.stop()


def worked(pid: int) -> float:
    """CPU seconds that a process has used."""
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def memory_of(pid: int, field: str) -> float:
    """MiB in a field of /proc/PID/status, such as VmHWM for the most that the process has ever used."""
    status = Path(f"/proc/{pid}/status").read_text()
    return int(status.partition(f"{field}:")[2].split()[0]) / 1024


class Node:
    """A node in its own process, and the command line that controls it."""

    def __init__(
        self, state: Path, command: Sequence[str] = TRUNKLINE, environment: Mapping[str, str] | None = None
    ) -> None:
        self.state = state
        self.dns = 0
        self.http = 0
        self.command = command
        self.environment = environment
        self.options: tuple[str, ...] = ()
        self.process: subprocess.Popen[str] | None = None

    def start(self) -> None:
        """Starts the node on free ports, which it reports in its log."""
        self.dns = 0
        self.http = 0
        self.launch()
        self.read_ports()

    def launch(self) -> None:
        """Starts the node on the same ports as before, and does not wait for it."""
        ports = ["--dns", f"127.0.0.1:{self.dns}", "--http", f"127.0.0.1:{self.http}"]
        command = [*self.command, "serve", "--state", str(self.state), "--log-format", "json", *ports, *self.options]
        self.process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True, env=self.environment)

    def read_ports(self) -> None:
        """Waits until the log has the ports."""
        assert self.process
        assert self.process.stderr
        event = json.loads(self.process.stderr.readline())["event"]
        self.dns, self.http = (int(part.split(":")[1].split(";")[0]) for part in event.split(" on ")[1:])
        threading.Thread(target=self.process.stderr.read, daemon=True).start()

    def stop(self) -> None:
        """Stops the node as a service manager does."""
        if self.process:
            self.process.send_signal(signal.SIGTERM)
            self.process.wait()
            self.process = None

    def run(self, *arguments: str) -> float:
        """Runs a command and returns its duration in seconds."""
        began = time.perf_counter()
        options = ["--url", f"http://127.0.0.1:{self.http}", "--state", str(self.state)]
        done = subprocess.run(
            [*self.command, *arguments, *options], capture_output=True, text=True, env=self.environment
        )
        if done.returncode:
            raise SystemExit(f"trunkline {arguments[0]} failed: {done.stderr}")
        return time.perf_counter() - began

    def client(self) -> Client:
        """A client of the node's API."""
        token = (self.state / "token").read_text().strip()
        return Client(f"http://127.0.0.1:{self.http}", token, timeout=WAIT_TIMEOUT)

    def statuses(self, shape: type[T]) -> Sequence[T]:
        """Every status of this type, from the API."""
        with self.client() as client:
            return client.statuses(shape)

    def worked(self) -> float:
        """CPU seconds that the node has used."""
        assert self.process
        return worked(self.process.pid)

    def resident(self) -> float:
        """Memory in MiB."""
        return self.memory("VmRSS")

    def memory(self, field: str) -> float:
        """See `memory_of`."""
        assert self.process
        return memory_of(self.process.pid, field)


def _apply(node: Node, documents: Path) -> None:
    worked = node.worked()
    took = node.run("apply", str(documents), "--reason", "the bench")
    alone = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    cpu = f"CPU: the command {alone:.1f} s, the node {node.worked() - worked:.1f} s"
    print_row(f"apply of {DOMAINS:,} access domains", f"{took:.2f} s, the whole command ({cpu})")


def _verify(node: Node) -> None:
    wait_for(lambda: all(row.tasks[0].state == "ok" for row in node.statuses(AddressStatus)), "a first round")
    with DnsClient(node.dns) as client:
        began = time.perf_counter()
        refuse_wrong(client.query_all(questions()))
        took = time.perf_counter() - began
    print_row("queries for every name from four lines", f"{4 * DOMAINS:,} correct answers in {took:.2f} s")


def _flip(node: Node, web: subprocess.Popen[str]) -> None:
    took = []
    with DnsClient(node.dns) as client:
        for number in range(FLIPS):
            group = 7 * (number // 2) % GROUPS
            carrier = CARRIERS[number // 2 % len(CARRIERS)]
            down = frozenset() if number % 2 else frozenset({endpoint(carrier, group)})
            set_down(web, down)
            changed_at = await_answer(client, (name_of(group), CLIENTS[carrier]), expected(group, carrier, down))
            took.append((changed_at - _since(node, f"{carrier}-{group}")) * 1000)
            refuse_wrong(client.query_all(questions()), down)
    times = ", ".join(f"{milliseconds:.1f}" for milliseconds in took)
    print_row(
        "from a health change to the new answer", f"{statistics.median(took):.1f} ms in the median of {FLIPS} ({times})"
    )
    print_row("", f"{DOMAINS // GROUPS} names changed at each, and no other of {DOMAINS:,}")


def _disable(node: Node) -> None:
    took = node.run("disable", name_of(0))
    with DnsClient(node.dns) as client:
        assert client.query((name_of(0), CLIENTS["default"])) == ""
        print_row("disable of one access domain", f"{took:.2f} s, the whole command")
        node.run("enable", name_of(0))
        assert client.query((name_of(0), CLIENTS["mobile"])) == expected(0, "mobile")


def _load(node: Node, documents: Path) -> None:
    """Measures answers while every access domain is changed. The client in Python limits the rate."""
    ended = threading.Event()
    ticks: list[tuple[float, float]] = []

    def load() -> None:
        messages = [encode(0, *question) for question in questions()]
        with DnsClient(node.dns) as client:
            ticks.extend(client.answers_in(messages, ended))

    thread = threading.Thread(target=load)
    thread.start()
    time.sleep(5)  # the measured time itself, not a wait for something
    applying = time.perf_counter()
    took = node.run("apply", str(documents))
    applied = time.perf_counter()
    ended.set()
    thread.join()
    for when, first, last in (("before", applying - 4, applying), ("during", applying, applied)):
        latencies = [longest for at, longest in ticks if first <= at < last]
        rate = len(latencies) * 500 / (last - first)
        longest = max(latencies) * 1000
        print_row(f"answers a second {when} an apply", f"{rate:,.0f}, latency at most {longest:.0f} ms")
    print_row("apply that changes every access domain", f"{took:.2f} s under that load")


def _restart(node: Node) -> None:
    for has_snapshot in (True, False):
        node.stop()
        if not has_snapshot:
            (node.state / "snapshot.bin").unlink()
        began = time.perf_counter()
        node.start()
        with DnsClient(node.dns) as client:
            await_answer(client, (name_of(42), CLIENTS["telecom"]), expected(42, "telecom"))
            took = time.perf_counter() - began
        with DnsClient(node.dns) as client:
            refuse_wrong(client.query_all(questions()))
        source = "the saved snapshot" if has_snapshot else "the store, after the first round of 300 addresses"
        print_row("restart to answering", f"{took:.2f} s from {source}")


def questions() -> Iterator[Question]:
    """Every name, queried from each line."""
    return ((name_of(number), client) for number in range(DOMAINS) for client in CLIENTS.values())


def refuse_wrong(answers: Mapping[Question, str], down: frozenset[str] = frozenset()) -> None:
    """Ends the benchmark if an answer does not match the documents and the servers that are down."""
    wanted = {
        (name_of(number), client): expected(number, line, down)
        for number in range(DOMAINS)
        for line, client in CLIENTS.items()
    }
    wrong = {question: answer for question, answer in answers.items() if answer != wanted[question]}
    if wrong or len(answers) != len(wanted):
        raise SystemExit(f"{len(wrong)} of {len(answers)} answers are wrong, such as {next(iter(wrong.items()), None)}")


def await_answer(client: DnsClient, question: Question, wanted: str) -> float:
    """Waits for this answer; returns the time when it came, in seconds since the epoch."""
    deadline = time.monotonic() + WAIT_TIMEOUT
    while client.query(question, timeout=0.05) != wanted:
        if time.monotonic() > deadline:
            raise SystemExit(f"{question} is not answered with {wanted} within {WAIT_TIMEOUT:g} s")
        time.sleep(0.0005)
    return time.time()


def _since(node: Node, address: str) -> float:
    row = next(row for row in node.statuses(AddressStatus) if row.name == address)
    return row.tasks[0].since or 0.0


def set_down(web: subprocess.Popen[str], down: frozenset[str]) -> None:
    """Makes the `web_server` fail at these addresses, and work at all others."""
    _send_line(web, " ".join(down))


def count_requests(web: subprocess.Popen[str]) -> int:
    """The number of requests that the `web_server` has received."""
    return int(_send_line(web, "?"))


def _send_line(web: subprocess.Popen[str], line: str) -> str:
    assert web.stdin
    assert web.stdout
    web.stdin.write(f"{line}\n")
    web.stdin.flush()
    return web.stdout.readline()


@contextmanager
def web_server() -> Iterator[tuple[subprocess.Popen[str], int]]:
    """A web server on all loopback addresses, and its port. Its input says which addresses are down."""
    command = [sys.executable, str(Path(__file__).with_name("web_server.py"))]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as web:
        assert web.stdout
        try:
            yield web, int(web.stdout.readline())
        finally:
            web.kill()


def wait_for(condition: Callable[[], bool], awaited: str, pause: float = 0.2) -> None:
    """Polls until the condition is true."""
    deadline = time.monotonic() + WAIT_TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"no {awaited} within {WAIT_TIMEOUT:g} s")
        time.sleep(pause)


def print_row(title: str, figure: str) -> None:
    """Prints a row of the results."""
    print(f"{title:40} {figure}", flush=True)


if __name__ == "__main__":
    main()
