"""The CPU time that a node spends on a plan for 10,000 names; with --old, as a ratio to another build.

Both nodes run at once, and make each plan in turn. It fails if a median ratio exceeds 1.2.
"""

import argparse
import statistics
import tempfile
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from time import sleep
from typing import Any

from support.node import TRUNKLINE, Node

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.zones.zone import Zone

MAX_RATIO = 1.2
CARRIERS = ("mobile", "telecom", "unicom")
BY_CARRIER = {"policy": "source_nearest", "pools": [{"pool": name, "lines": [name, "default"]} for name in CARRIERS]}
STANDBY = {"policy": "sequence", "sequence_mode": "non_preemptive", "pools": CARRIERS}

SETUPS: dict[str, tuple[dict[str, Any], bool]] = {
    "by carrier": (BY_CARRIER, False),
    "below a wildcard": (BY_CARRIER, True),
    "non-preemptive": (STANDBY, False),
}
"""The settings of all names, and whether their zone has a wildcard."""


def main() -> None:
    """Prints a row for each set-up and change."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="default: %(default)s")
    parser.add_argument("--rounds", type=int, default=5, help="default: %(default)s")
    parser.add_argument("--old", help="the program of another build")
    options = parser.parse_args()
    commands = [TRUNKLINE, [options.old]] if options.old else [TRUNKLINE]
    ratios = []
    for title, (settings, has_wildcard) in SETUPS.items():
        names = [
            AccessDomain(name=f"n{number}.example.com", enabled=True, **settings) for number in range(options.names)
        ]
        changes: dict[str, Sequence[Document]] = {
            "drain a server": [Override(name="mobile", state="drain", reason="disks")],
            "change all TTLs": [name.model_copy(update={"ttl": 77}) for name in names],
            "disable all": [name.model_copy(update={"enabled": False}) for name in names],
        }
        with ExitStack() as stack:
            nodes = [_start(command, stack) for command in commands]
            _apply(nodes, _servers_and_zone(has_wildcard))
            ratios.append(_measure(f"{title}: create all", nodes, names, options.rounds))
            _apply(nodes, names)
            ratios += [_measure(f"{title}: {what}", nodes, change, options.rounds) for what, change in changes.items()]
    if max(ratios) > MAX_RATIO:
        raise SystemExit(f"failed: a plan costs more than {MAX_RATIO} times that of the other build")


def _servers_and_zone(has_wildcard: bool) -> list[Document]:
    records = [{"type": "NS", "data": "ns.example.net."}]
    if has_wildcard:
        records.append({"name": "*", "type": "A", "data": "192.0.2.99"})
    return [
        Zone.model_validate({"name": "example.com", "records": records}),
        *(Address(name=name, endpoint=f"192.0.2.{number}") for number, name in enumerate(CARRIERS, start=1)),
        *(Pool.model_validate({"name": name, "type": "IPv4", "addresses": [name]}) for name in CARRIERS),
    ]


def _start(command: Sequence[str], stack: ExitStack) -> Node:
    node = Node(Path(stack.enter_context(tempfile.TemporaryDirectory())) / "state", command)
    stack.callback(node.stop)
    node.start()
    _wait_until_idle(node)
    return node


def _apply(nodes: Sequence[Node], documents: Sequence[Document]) -> None:
    for node in nodes:
        with node.client() as client:
            client.apply(documents)
        _wait_until_idle(node)


def _wait_until_idle(node: Node) -> None:
    for _ in range(120):
        began = node.worked()
        sleep(0.5)
        if node.worked() - began < 0.05 and node.is_ready():
            return
    raise SystemExit("the node is still busy after a minute")


def _measure(title: str, nodes: Sequence[Node], change: Sequence[Document], rounds: int) -> float:
    """Prints the median seconds of each node, and returns the median ratio."""
    pairs = [[_seconds_of_plan(node, change) for node in nodes] for _ in range(rounds)]
    ratio = statistics.median(pair[0] / pair[-1] for pair in pairs)
    seconds = "".join(f"{statistics.median(column):8.2f} s" for column in zip(*pairs, strict=True))
    print(f"{title:40}{seconds}" + (f"   ratio {ratio:.2f}" if len(nodes) > 1 else ""), flush=True)
    return ratio


def _seconds_of_plan(node: Node, change: Sequence[Document]) -> float:
    with node.client() as client:
        began = node.worked()
        if not client.plan(change).answers:
            raise SystemExit("the plan changes no answer")
        return max(node.worked() - began, 0.01)


if __name__ == "__main__":
    main()
