"""What the trial adds to a plan with 10,000 new addresses whose servers are silent, and to a drain beside it.

It fails if the plan waits a quarter longer than the trial's bound, or if the drain waits for the trial.
"""

import argparse
import socket
import tempfile
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from ipaddress import IPv4Address
from pathlib import Path
from time import monotonic

from support.node import WAIT_TIMEOUT, Node, wait_for

from trunkline.client import read_documents
from trunkline.client.harm import refusing_harm, without_trial
from trunkline.control.writes.trial import MAX_REQUESTS, MAX_SECONDS
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Override

MAX_RATIO = 1.25
FIRST_IP = IPv4Address("127.64.0.1")
SITE = """
zones: [{name: example.com, records: [{name: "@", type: NS, data: [ns.example.net.]}]}]
addresses: [{name: old, endpoint: 127.0.0.1}]
pools: [{name: web, addresses: [old]}]
access_domains: [{name: www.example.com, enabled: true, pools: [web]}]
"""
"""A write waits for its trial only if it concerns a name that has answers."""


def main() -> None:
    """Prints both figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--addresses", type=int, default=10_000, help="default: %(default)s")
    options = parser.parse_args()
    with ExitStack() as stack:
        first_server = stack.enter_context(socket.create_server((str(FIRST_IP), 0)))
        _, port = first_server.getsockname()
        for number in range(1, MAX_REQUESTS + 1):
            stack.enter_context(socket.create_server((str(FIRST_IP + number), port)))
        node = Node(Path(stack.enter_context(tempfile.TemporaryDirectory())) / "state")
        stack.callback(node.stop)
        node.start()
        wait_for(node.is_ready, "the node")
        monitor = Monitor.model_validate({"name": "web", "protocol": "http", "port": port, "timeout": 30})
        with node.client() as client:
            client.apply([monitor, *read_documents(SITE)])
        ratio = _measure_plan(node, [_address(number) for number in range(1, options.addresses + 1)])
        _measure_drain(node, first_server)
    if ratio > MAX_RATIO:
        raise SystemExit(f"failed: the trial takes more than {MAX_RATIO} times its bound")


def _address(number: int) -> Address:
    return Address.model_validate({"name": f"{number:06}", "endpoint": str(FIRST_IP + number), "monitors": ["web"]})


def _measure_plan(node: Node, addresses: Sequence[Document]) -> float:
    with node.client() as client:
        with without_trial():
            untried = min(_seconds_of(lambda: client.plan(addresses)) for _ in range(2))
        tried = _seconds_of(lambda: print(client.plan(addresses).warnings[0]))
    ratio = (tried - untried) / MAX_SECONDS
    print(f"plan: {tried:.2f} s, and {untried:.2f} s without the trial, which takes {ratio:.2f} times its bound")
    return ratio


def _measure_drain(node: Node, silent_server: socket.socket) -> None:
    def write_with_trial() -> None:
        with node.client() as client, refusing_harm(accept_loss=["www.example.com"]):
            client.apply([_address(0), *read_documents('pools: [{name: web, addresses: [old, "000000"]}]')])

    with node.client() as client, ThreadPoolExecutor() as threads:
        alone = _seconds_of(lambda: client.apply([Override(name="old", state="drain", reason="alone")]))
        client.undrain(["old"])
        writing = threads.submit(write_with_trial)
        silent_server.settimeout(WAIT_TIMEOUT)
        connection, _ = silent_server.accept()
        with connection:
            beside = _seconds_of(lambda: client.apply([Override(name="old", state="drain", reason="beside")]))
            writing.result()
    print(f"drain: {beside:.3f} s beside a trial, and {alone:.3f} s alone")
    if beside > alone + MAX_SECONDS / 20:
        raise SystemExit("failed: the drain has waited for the trial")


def _seconds_of(action: Callable[[], object]) -> float:
    began = monotonic()
    action()
    return monotonic() - began


if __name__ == "__main__":
    main()
