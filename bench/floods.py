"""Floods a node of its own on loopback, while well-behaved clients continue to query it.

It prints figures and does not fail: on a machine with few cores the flood, the node and the clients share them.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import subprocess
import tempfile
import threading
from collections.abc import Mapping
from pathlib import Path

from node import Node, print_row, wait_for
from well_behaved_clients import TIMEOUT, Clients

NAME = "www.bench.example"
ANSWER = "192.0.2.1"

DOCUMENTS = f"""\
zones:
  - name: bench.example
    records:
      - {{name: "@", type: NS, data: ns1.bench.example.}}
      - {{name: ns1, type: A, data: 127.0.0.1}}
      - {{name: "*.wild", type: A, data: 192.0.2.9}}
addresses:
  - {{name: web, endpoint: {ANSWER}}}
pools:
  - {{name: web, addresses: [web]}}
access_domains:
  - {{name: {NAME}, enabled: true, pools: [web]}}
settings:
  - {{name: global, floods: {{}}}}
"""
LIMITED = DOCUMENTS.replace("floods: {}", "floods: {alike_per_second: 100, responses_per_second: 1000}")

FLOODS: Mapping[str, tuple[str, ...]] = {
    "no flood": (),
    "1,500 silent connections": ("silent-tcp", "--connections", "1500"),
    "1,500 connections that send a byte a second": ("silent-tcp", "--connections", "1500", "--trickle"),
    "random names, a wildcard answers": ("random-names", "--zone", "wild.bench.example", "--rate", "{rate}"),
    "random names, none exists": ("random-names", "--zone", "bench.example", "--rate", "{rate}"),
    "one source": ("one-source", "--name", NAME, "--rate", "{rate}"),
}
LIMITED_FLOODS = ("random names, a wildcard answers", "random names, none exists", "one source")


def main() -> None:
    """Runs each flood, and the floods of queries again with rate limits."""
    options = _options()
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state")
        try:
            node.start()
            wait_for((node.state / "token").exists, "token in the state folder")
            _apply(node, Path(folder), DOCUMENTS)
            for name in FLOODS:
                _flood(node, options, name, FLOODS[name])
            _apply(node, Path(folder), LIMITED)
            for name in LIMITED_FLOODS:
                _flood(node, options, f"{name}; limited", FLOODS[name])
        finally:
            node.stop()


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--load", type=Path, required=True, help="the load generator")
    parser.add_argument("--seconds", type=float, default=10, help="duration of each flood")
    parser.add_argument("--rate", type=int, default=1_000_000, help="queries a second at most, for floods of queries")
    return parser.parse_args()


def _apply(node: Node, folder: Path, documents: str) -> None:
    (folder / "gtm.yaml").write_text(documents)
    node.run("apply", str(folder / "gtm.yaml"))


def _flood(node: Node, options: argparse.Namespace, name: str, flood: tuple[str, ...]) -> None:
    before = node.resident()
    clients = Clients(node.dns, NAME, ANSWER)
    with _Watch(node) as watch:
        result = asyncio.run(_run_both(clients, options, flood, node.dns))
    print_row(name, f"clients: UDP {clients.udp}; TCP {clients.tcp}")
    if result:
        counts = [f"{field} {count:,}" for field, count in result.items() if isinstance(count, int)]
        print_row("", "flood: " + ", ".join(counts))
    print_row("", f"memory: {before:.1f} MiB before, {watch.peak:.1f} at most, {node.resident():.1f} after")


async def _run_both(
    clients: Clients, options: argparse.Namespace, flood: tuple[str, ...], port: int
) -> Mapping[str, int | float | str]:
    """The flood starts before the clients' first query and ends after their last."""
    duration = options.seconds - 2 * TIMEOUT
    if not flood:
        await clients.run_for(duration)
        return {}
    arguments = [argument.format(rate=options.rate) for argument in flood]
    command = [str(options.load), "flood", *arguments, "--to", f"127.0.0.1:{port}", "--seconds", f"{options.seconds:g}"]
    process = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE)
    await asyncio.sleep(TIMEOUT / 2)
    await clients.run_for(duration)
    output, _ = await process.communicate()
    result: Mapping[str, int | float | str] = json.loads(output)
    return result


class _Watch:
    """The node's peak memory in MiB, sampled ten times a second."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self.peak = 0.0
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._poll)

    def __enter__(self) -> _Watch:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _poll(self) -> None:
        while not self._over.wait(0.1):
            self.peak = max(self.peak, self._node.resident())


if __name__ == "__main__":
    main()
