"""What a change costs in a zone of 200,000 records, as a ratio to one of 200.

It sends dynamic updates, edits one record, lists the zone, restarts the node and adds a replica. It fails if an
answer is wrong. The figures depend on the machine and are only printed.
"""

from __future__ import annotations

import argparse
import statistics
import tempfile
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import dns.exception
import dns.message
import dns.query
import dns.tsig
import dns.update
from dns.rcode import Rcode
from node import Node

SIZES = (200, 200_000)
ROUNDS = 5
PAUSE = 0.1
TIMEOUT = 120.0
SECRET = "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA=="
KEY = dns.tsig.Key("bench", SECRET)


def main() -> None:
    """Measures both sizes, and prints a table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=SIZES[1], help="records of the large zone: %(default)s")
    options = parser.parse_args()
    small, large = (_measure(size) for size in (SIZES[0], options.records))
    print(f"{'':44} {SIZES[0]:>10,} {options.records:>10,}      ratio")
    for figure, value in large.items():
        print(f"{figure:44} {small[figure]:10.2f} {value:10.2f} {value / small[figure]:10.1f}")


def _measure(records: int) -> Mapping[str, float]:
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state")
        replica = Node(Path(folder) / "replica")
        documents = Path(folder) / "zones.yaml"
        documents.write_text(_documents(records))
        found = dict[str, float]()
        try:
            node.start()
            node.run("show")  # returns when the API responds
            found["apply, s"] = node.run("apply", str(documents))
            found["dynamic update, s"] = _median(lambda round_: _update(node, f"new{round_}.large.example"))
            found["ten updates at once, s"] = _at_once(node, "once")
            found["update of a small zone meanwhile, s"] = _beside(node, lambda: _at_once(node, "busy"))
            found["apply with one other record, s"] = _median(lambda round_: _edit(node, documents, round_))
            found["update of a small zone during it, s"] = _beside(node, lambda: _edit(node, documents, ROUNDS))
            found["trunkline show zone, s"] = node.run("show", "zone", "large.example")
            found["memory of the node, MiB"] = node.resident()
            node.stop()
            began = time.perf_counter()
            node.start()
            _answered(node, "h1.large.example", f"192.0.2.{ROUNDS}")
            found["restart to answering, s"] = time.perf_counter() - began
            replica.options = "--place", "replica", "--follow", f"http://127.0.0.1:{node.http}"
            replica.options += "--follow-token-file", str(node.state / "token")
            _wait(lambda: node.run("show"))
            replica.start()
            _replicated(node, replica, "first.large.example")
            found["dynamic update until a replica answers, s"] = _median(
                lambda round_: _replicated(node, replica, f"copied{round_}.large.example")
            )
        finally:
            replica.stop()
            node.stop()
        return found


def _documents(records: int) -> str:
    hosts = [
        f"- {{name: h{n}.large.example., type: A, data: 192.{n >> 16}.{n >> 8 & 255}.{n & 255}}}"
        for n in range(records)
    ]
    name_server = '- {name: "@", type: NS, data: ns1.example.net.}'
    key = f"updates: [{{key: {{name: bench, secret: {SECRET}}}}}]"
    zones = [
        "- name: large.example",
        f"  {key}",
        "  records:",
        f"  {name_server}",
        *(f"  {one}" for one in hosts),
        "- name: small.example",
        f"  {key}",
        "  records:",
        f"  {name_server}",
    ]
    return "\n".join(["zones:", *zones, ""])


def _median(measured: Callable[[int], float]) -> float:
    return statistics.median(map(measured, range(ROUNDS)))


def _update(node: Node, name: str) -> float:
    """Seconds until a new record is written and answered."""
    update = dns.update.UpdateMessage(".".join(name.split(".")[-2:]), keyring=KEY)
    update.add(f"{name}.", 60, "A", "192.0.2.1")
    began = time.perf_counter()
    response = dns.query.tcp(update, "127.0.0.1", TIMEOUT, node.dns)
    took = time.perf_counter() - began
    if response.rcode() != Rcode.NOERROR:
        raise SystemExit(f"the update of {name} is answered with {Rcode(response.rcode()).name}")
    _answered(node, name, "192.0.2.1")
    return took


def _replicated(node: Node, replica: Node, name: str) -> float:
    """Seconds until a replica answers with a new record."""
    began = time.perf_counter()
    _update(node, name)
    _wait(lambda: _answered(replica, name, "192.0.2.1"))
    return time.perf_counter() - began


def _wait(check: Callable[[], object]) -> None:
    """Repeats a check while it fails."""
    until = time.monotonic() + TIMEOUT
    while time.monotonic() < until:
        with suppress(SystemExit, dns.exception.Timeout):
            check()
            return
        time.sleep(0.005)
    check()


def _at_once(node: Node, label: str) -> float:
    """Seconds until ten clients have their response."""
    began = time.perf_counter()
    with ThreadPoolExecutor(10) as threads:
        list(threads.map(lambda n: _update(node, f"{label}{n}.large.example"), range(10)))
    return time.perf_counter() - began


def _beside(node: Node, work: Callable[[], object]) -> float:
    """Seconds for the slowest update of a small zone while the large one is changed."""
    with ThreadPoolExecutor(1) as thread:
        busy = thread.submit(work)
        took: list[float] = []
        while not (took and busy.done()):
            took.append(_update(node, f"n{time.monotonic_ns()}.small.example"))
            time.sleep(PAUSE)
        busy.result()
    return max(took)


def _edit(node: Node, documents: Path, number: int) -> float:
    """Seconds to apply the file with one other record."""
    text = documents.read_text()
    edited = documents.with_name("edited.yaml")
    edited.write_text(text.replace("192.0.0.1}", f"192.0.2.{number}}}"))
    took = node.run("apply", str(edited))
    _answered(node, "h1.large.example", f"192.0.2.{number}")
    return took


def _answered(node: Node, name: str, wanted: str) -> None:
    """Fails if the answer is another one."""
    response = dns.query.udp(dns.message.make_query(name, "A"), "127.0.0.1", TIMEOUT, node.dns)
    found = [rdata.to_text() for rrset in response.answer for rdata in rrset]
    if found != [wanted]:
        raise SystemExit(f"{name} is answered with {found}, not {wanted}")


if __name__ == "__main__":
    main()
