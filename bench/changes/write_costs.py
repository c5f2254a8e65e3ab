"""What a write costs a node with many names, each with its own pool; with --old, also for another build.

It measures the time until a changed address is answered, the CPU time of a drain beside that of the first `apply`, and
the first answer after a kill between writes. It fails if an answer is wrong. The figures are only printed.
"""

import argparse
import json
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

import dns.exception
import dns.message
import dns.query
from support.documents import name_of
from support.node import TRUNKLINE, WAIT_TIMEOUT, Node, print_row, wait_for

SERVERS = ("192.0.2.1", "192.0.2.2", "192.0.2.3")
ROUNDS = 24
PAUSE = 0.2
QUERY_TIMEOUT = 0.02

SAVE_SECONDS = 5.0
"""Within this time a node at rest has saved its state."""


def main() -> None:
    """Prints the rows of each measurement for each build."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=MEASUREMENTS, action="append", help="make only this measurement")
    parser.add_argument("--size", type=int, help="names or records, instead of each measurement's own number")
    parser.add_argument("--old", help="the program of another build")
    options = parser.parse_args()
    builds = {"this build": TRUNKLINE} | ({"other build": [options.old]} if options.old else {})
    for name in options.only or MEASUREMENTS:
        measure, size = MEASUREMENTS[name]
        for build, command in builds.items():
            print(f"{name}, {options.size or size:,}: {build}")
            with _new_node(command) as node:
                measure(node, options.size or size)


def _measure_address(node: Node, names: int) -> None:
    _apply(node, _documents(names))
    _wait_until_idle(node)
    for title, accepts_harm in (("with the guard", False), ("without the guard", True)):
        durations = []
        began = node.worked()
        with node.client(accepts_harm=accepts_harm) as client, ThreadPoolExecutor(1) as thread:
            client.status()
            for number in range(ROUNDS):
                endpoint = f"198.51.100.{number + 1}"
                time.sleep(PAUSE)
                sent_at = time.perf_counter()
                writing = thread.submit(client.patch, "address", "a0-0", {"endpoint": endpoint})
                _await_answer(node, {endpoint}.issubset)
                durations.append(time.perf_counter() - sent_at)
                writing.result()
        cpu = (node.worked() - began) / ROUNDS
        print_row(f"  {title}", f"answered after {statistics.median(durations) * 1000:.1f} ms; CPU {cpu * 1000:.1f} ms")


def _measure_drain(node: Node, names: int) -> None:
    server = SERVERS[0]
    steps: dict[str, tuple[Callable[[], object], bool]] = {
        "first apply": (partial(_apply, node, _documents(names)), True),
        "drain": (partial(node.run, "drain", server, "--reason", "test"), False),
        "undrain": (partial(node.run, "undrain", server), True),
    }
    for title, (step, is_answered) in steps.items():
        began = node.worked()
        with ThreadPoolExecutor(1) as thread:
            running = thread.submit(step)
            _await_answer(node, {server}.issubset if is_answered else {server}.isdisjoint, pause=0.02)
            until_answered = node.worked() - began
            running.result()
        _wait_until_idle(node)
        print_row(f"  {title}", f"CPU {node.worked() - began:.1f} s; {until_answered:.1f} s until the answers change")
    print_row("  peak", f"{node.memory('VmHWM'):.0f} MiB")


def _measure_kill(node: Node, records: int) -> None:
    _apply(node, _documents(5, records))
    for title, ttls in (("at rest", ()), ("after four writes", (61, 62, 63, 64))):
        wait_for(node.is_ready, "ready node")
        _wait_until_idle(node)
        time.sleep(SAVE_SECONDS)
        with node.client() as client:
            for ttl in ttls:
                client.patch("access_domain", f"{name_of(0)}/A", {"ttl": ttl})
                time.sleep(PAUSE)
        assert node.process
        node.process.kill()
        node.process.wait()
        began = time.perf_counter()
        node.launch()
        first_ttl = _await_answer(node, bool)
        print_row(f"  killed {title}", f"first answer after {time.perf_counter() - began:.2f} s")
        node.read_ports()
        if ttls and first_ttl != ttls[-1]:
            raise SystemExit(f"the first answer has the TTL {first_ttl}, not {ttls[-1]}")


MEASUREMENTS = {
    "address": (_measure_address, 1000),
    "drain": (_measure_drain, 10_000),
    "kill": (_measure_kill, 100_000),
}


@contextmanager
def _new_node(command: Sequence[str]) -> Iterator[Node]:
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state", command)
        node.start()
        try:
            wait_for(node.is_ready, "ready node")
            _wait_until_idle(node)
            yield node
        finally:
            node.stop()


def _documents(names: int, records: int = 0) -> dict[str, Any]:
    hosts = [{"name": f"h{number}", "type": "A", "data": "203.0.113.1"} for number in range(records)]
    members = {number: {f"a{number}-{place}": ip for place, ip in enumerate(SERVERS)} for number in range(names)}
    return {
        "zones": [{"name": "bench.example", "records": [{"type": "NS", "data": "ns.example.net."}, *hosts]}],
        "addresses": [{"name": name, "endpoint": ip} for own in members.values() for name, ip in own.items()],
        "pools": [{"name": f"p{number}", "type": "IPv4", "addresses": [*own]} for number, own in members.items()],
        "access_domains": [{"name": name_of(number), "enabled": True, "pools": [f"p{number}"]} for number in members],
    }


def _apply(node: Node, documents: dict[str, Any]) -> None:
    file = node.state.with_name("documents.json")
    file.write_text(json.dumps(documents))
    node.run("apply", str(file))


def _await_answer(node: Node, is_wanted: Callable[[set[str]], bool], pause: float = 0.0005) -> int:
    """Waits until the first name is answered with the wanted addresses, and returns their TTL."""
    query = dns.message.make_query(name_of(0), "A")
    deadline = time.monotonic() + WAIT_TIMEOUT
    while time.monotonic() < deadline:
        with suppress(dns.exception.Timeout, OSError):
            for records in dns.query.udp(query, "127.0.0.1", QUERY_TIMEOUT, node.dns).answer:
                if is_wanted(set(map(str, records))):
                    return records.ttl
        time.sleep(pause)
    raise SystemExit(f"{name_of(0)} does not get the expected answer")


def _wait_until_idle(node: Node) -> None:
    def is_idle() -> bool:
        began = node.worked()
        time.sleep(1)
        return node.worked() - began < 0.05

    wait_for(is_idle, "idle node", pause=0)


if __name__ == "__main__":
    main()
