"""Measures one node: each part takes a node with the documents, and yields figures by name."""

from __future__ import annotations

import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from dns_client import DnsClient
from documents import CLIENTS, name_of
from node import Node, wait_for

from control_plane.pages import measure_pages
from control_plane.workload import (
    NAMES_PER_GROUP,
    OFTEN_CHECKED_GROUPS,
    answers,
    endpoint,
    expected,
    names_of,
    own_endpoint,
    write_own_pools,
)
from trunkline.client import Client
from trunkline.errors import TrunklineError
from trunkline.results.status import AddressStatus, TaskStatus

ROUNDS = 8
"""How often a change or a request is measured; the median counts."""

TIMEOUT = 600.0

Figures = Iterator[tuple[str, float]]
"""The name of a figure with its unit, and its value."""


class Subject(NamedTuple):
    """A running node, its documents, and the web server that is checked."""

    node: Node
    documents: Path
    names: int
    web: subprocess.Popen[str]

    def client(self) -> Client:
        """A client of the node's API."""
        return Client(f"http://127.0.0.1:{self.node.http}", (self.node.state / "token").read_text().strip())

    def set_down(self, endpoint: str) -> None:
        """Lets one server fail; "" lets all work."""
        assert self.web.stdin
        assert self.web.stdout
        self.web.stdin.write(f"{endpoint}\n")
        self.web.stdin.flush()
        self.web.stdout.readline()


def apply(subject: Subject) -> Figures:
    """Applies all documents, and checks the answer of every name on every line."""
    yield "apply, s", subject.node.run("apply", str(subject.documents))
    _require_answers(subject.node, answers(subject.names // NAMES_PER_GROUP))


def own_pools(subject: Subject) -> Figures:
    """Applies as many access domains that each have their own pool and servers, at another node."""
    with tempfile.TemporaryDirectory() as folder:
        documents = Path(folder) / "documents"
        write_own_pools(documents, subject.names)
        node = Node(Path(folder) / "state", subject.node.command, subject.node.environment)
        try:
            node.start()
            node.run("show")  # returns when the API responds
            yield "apply with own pools, s", node.run("apply", str(documents))
            yield "memory with own pools, peak, MiB", node.memory("VmHWM")
            wanted = {
                (name_of(number), client): own_endpoint(line, number)
                for number in range(subject.names)
                for line, client in CLIENTS.items()
            }
            _require_answers(node, wanted)
        finally:
            node.stop()


def _require_answers(node: Node, wanted: Mapping[tuple[str, str], str]) -> None:
    """`wanted` has the answers by name and client."""
    with DnsClient(node.dns) as client:
        received = client.query_all(wanted)
    if wrong := [question for question, answer in wanted.items() if received[question] != answer]:
        raise SystemExit(f"{len(wrong)} of {len(wanted)} answers are wrong, such as that for {wrong[0]}")


def check(subject: Subject) -> Figures:
    """Checks the files without a node."""
    began = time.perf_counter()
    subprocess.run(
        [*subject.node.command, "check", str(subject.documents)],
        env=subject.node.environment,
        stdout=subprocess.DEVNULL,
        check=True,
    )
    yield "check, s", time.perf_counter() - began


def plan(subject: Subject) -> Figures:
    """Plans documents that the node has already."""
    yield "plan, s", subject.node.run("plan", str(subject.documents))


def change(subject: Subject) -> Figures:
    """Changes an address over the API."""
    took = []
    with subject.client() as api, DnsClient(subject.node.dns) as client:
        for number in range(ROUNDS):
            wanted = endpoint("mobile", 0) if number % 2 else "127.9.0.1"
            writing = threading.Thread(
                target=api.patch, args=("address", "mobile-0", {"endpoint": wanted, "monitors": []})
            )
            began = time.perf_counter()
            writing.start()
            _await_answer(client, 0, "mobile", wanted)
            took.append(time.perf_counter() - began)
            writing.join()
    yield "API change to new answer, ms", 1000 * statistics.median(took)


def failover(subject: Subject) -> Figures:
    """Lets servers fail: from the new status to the new answers of a hundred names."""
    wait_for(lambda: _is_up(subject, f"telecom-{OFTEN_CHECKED_GROUPS - 1}"), "first round of health checks")
    took = []
    with DnsClient(subject.node.dns) as client:
        for number in range(ROUNDS):
            group = 1 + number // 2 % (OFTEN_CHECKED_GROUPS - 1)
            failed = "" if number % 2 else endpoint("telecom", group)
            subject.set_down(failed)
            wanted = expected(group, "telecom", failed)
            _await_answer(client, group, "telecom", wanted)
            answered = time.time()
            with DnsClient(subject.node.dns) as other:  # without responses that came late
                received = other.query_all((name, CLIENTS["telecom"]) for name in names_of(group))
            if {*received.values()} != {wanted}:
                raise SystemExit(f"not all names of group {group} are answered with {wanted}")
            took.append(answered - _task(subject, f"telecom-{group}").since)
    yield "verdict to 100 new answers, ms", 1000 * statistics.median(took)


def read(subject: Subject) -> Figures:
    """Reads documents and metrics."""
    yield "show, s", subject.node.run("show")
    yield "export, s", subject.node.run("export")
    with subject.client() as api:
        for title, path in (
            ("GET of 50 access domains, ms", "/v1/access_domains?limit=50"),
            ("GET of metrics, ms", "/metrics"),
        ):
            took = []
            for _ in range(ROUNDS):
                began = time.perf_counter()
                api.request("GET", path)
                took.append(time.perf_counter() - began)
            yield title, 1000 * statistics.median(took)


def pages(subject: Subject) -> Figures:
    """Opens pages of the console in a browser. While addresses get their first results, all answers change."""
    wait_for(lambda: _all_checked(subject), "a result for each address", pause=2.0)
    yield from measure_pages(subject.node)


def restart(subject: Subject) -> Figures:
    """Restarts the node, which answers from its saved snapshot at first."""
    node = subject.node
    yield "memory, peak, MiB", node.memory("VmHWM")
    node.stop()
    began = time.perf_counter()
    node.launch()
    with DnsClient(node.dns) as client:
        _await_answer(client, 0, "unicom", expected(0, "unicom"))
    yield "restart to answering, s", time.perf_counter() - began
    node.read_ports()
    with subject.client() as api:
        wait_for(lambda: _responds(api), "response of the API", pause=0.02)
    yield "restart to API ready, s", time.perf_counter() - began
    yield "memory after a restart, MiB", node.memory("VmRSS")


PARTS: Mapping[str, Callable[[Subject], Figures]] = {
    "check": check,
    "own_pools": own_pools,
    "apply": apply,
    "plan": plan,
    "change": change,
    "failover": failover,
    "read": read,
    "pages": pages,
    "restart": restart,
}
"""The parts, in the order in which they run."""

INDEPENDENT_PARTS = ("check", "own_pools")
"""The parts that need no node with the shared documents. All others need `apply`."""


def _await_answer(client: DnsClient, group: int, line: str, wanted: str) -> None:
    """Waits until the last name of a group is answered with `wanted`."""
    deadline = time.monotonic() + TIMEOUT
    answer = ""
    while answer != wanted:
        with suppress(ConnectionRefusedError):  # a node that starts
            answer = client.query((names_of(group)[-1], CLIENTS[line]), timeout=0.05)
        if time.monotonic() > deadline:
            raise SystemExit(f"group {group} is not answered with {wanted} on {line} within {TIMEOUT:g} s")
        time.sleep(0.0005)


def _is_up(subject: Subject, address: str) -> bool:
    return _task(subject, address).state == "ok"


def _all_checked(subject: Subject) -> bool:
    with subject.client() as api:
        return all(task.state != "no_data" for row in api.statuses(AddressStatus) for task in row.tasks)


def _task(subject: Subject, address: str) -> TaskStatus:
    """The health of an address, by its only monitor."""
    with subject.client() as api:
        rows = api.statuses(AddressStatus, contains=address)
    return next(row.tasks[0] for row in rows if row.name == address)


def _responds(api: Client) -> bool:
    """Whether the API returns documents."""
    try:
        api.json("GET", "/v1/addresses/mobile-0")
    except TrunklineError:
        return False
    return True
