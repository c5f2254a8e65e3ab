"""A node in its own process, and a web server for it to check: what several benchmarks need."""

import json
import resource
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from support.dns_client import DnsClient, Question
from trunkline.client import Client
from trunkline.errors import TrunklineError

WAIT_TIMEOUT = 120.0
TRUNKLINE = (sys.executable, "-m", "trunkline")


def worked(pid: int) -> float:
    """CPU seconds that a process has used."""
    return time.clock_gettime((~pid << 3) | 2)  # the clock that clock_getcpuclockid(3) returns


def cpu_of_ended_children() -> float:
    """CPU seconds that the commands of this process have used."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def memory_of(pid: int, field: str) -> float:
    """MiB in a field of /proc/PID/status, such as VmHWM for the most that the process has ever used."""
    status = Path(f"/proc/{pid}/status").read_text()
    return int(status.partition(f"{field}:")[2].split()[0]) / 1024


class Node:
    """A node in its own process, and the command line that controls it."""

    def __init__(self, state: Path, command: Sequence[str] = TRUNKLINE) -> None:
        self.state = state
        self.dns = 0
        self.http = 0
        self.command = command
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
        self.process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)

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

    def run(self, *arguments: str, exit_codes: Sequence[int] = (0,)) -> float:
        """Runs a command and returns its duration in seconds."""
        began = time.perf_counter()
        options = ["--url", f"http://127.0.0.1:{self.http}", "--state", str(self.state)]
        done = subprocess.run([*self.command, *arguments, *options], input="", capture_output=True, text=True)
        if done.returncode not in exit_codes:
            raise SystemExit(f"trunkline {arguments[0]} failed: {done.stderr}")
        return time.perf_counter() - began

    def client(self, *, accepts_harm: bool = True) -> Client:
        """A client of the node's API."""
        token = (self.state / "token").read_text().strip()
        return Client(f"http://127.0.0.1:{self.http}", token, timeout=WAIT_TIMEOUT, accepts_harm=accepts_harm)

    def is_ready(self) -> bool:
        """Whether the node answers from its documents."""
        try:
            with self.client() as client:
                return client.status().ready
        except OSError, TrunklineError:  # there is no token yet, or the API is not ready
            return False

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


def await_answer(client: DnsClient, question: Question, wanted: str) -> float:
    """Waits for this answer; returns the time when it came, in seconds since the epoch."""
    deadline = time.monotonic() + WAIT_TIMEOUT
    while client.query(question, timeout=0.05) != wanted:
        if time.monotonic() > deadline:
            raise SystemExit(f"{question} is not answered with {wanted} within {WAIT_TIMEOUT:g} s")
        time.sleep(0.0005)
    return time.time()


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


def wait_for(condition: Callable[[], bool], awaited: str, pause: float = 0.2, timeout: float = WAIT_TIMEOUT) -> None:
    """Polls until the condition is true."""
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"no {awaited} within {timeout:g} s")
        time.sleep(pause)


def print_row(title: str, figure: str) -> None:
    """Prints a row of the results."""
    print(f"{title:40} {figure}", flush=True)
