"""What very many references cost a node: long lists of pools and addresses, and much-used addresses and monitors.

Each shape is measured at a tenth of its size and at its full size, so a ratio above 10 shows work that grows faster
than the configuration. It fails if an answer is wrong. The figures depend on the machine and are only printed.
"""

import argparse
import json
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from support.dns_client import DnsClient
from support.figures import record
from support.node import Node, await_answer, set_down, wait_for, web_server

from trunkline.lines.catalogue import DEFAULT, catalogue
from trunkline.results.status import AddressStatus

Sections = dict[str, list[dict[str, Any]]]

NAME = "n0.bench.example"
CLIENT = "192.0.2.1"
"""On no line but `default`."""
QUIET_SECONDS = 10.0
QUIET_CPU_SECONDS = 2.5
"""A node has finished its work when it uses less CPU time than this within QUIET_SECONDS. A shorter pause may be the
one before the further alerts of a large failure. The figures of changes include what an idle node uses meanwhile."""
MAX_WORK_SECONDS = 600.0


def _endpoint(number: int) -> str:
    return f"127.{1 + number // 62_500}.{number // 250 % 250}.{1 + number % 250}"


def _addresses(count: int) -> list[dict[str, Any]]:
    """Only the first address is checked often, so that checks do not hide the other work."""
    return [
        {"name": f"a{number}", "endpoint": _endpoint(number), "monitors": ["hourly" if number else "each-second"]}
        for number in range(count)
    ]


def _domain(number: int, pools: list[Any], **fields: Any) -> dict[str, Any]:
    return {"name": f"n{number}.bench.example", "enabled": True, "pools": pools, **fields}


def _on_all_lines(field: str, prefix: str, count: int) -> list[dict[str, Any]]:
    """References on one built-in line each. The first two are on `default`."""
    lines = [line for line in catalogue() if line != DEFAULT]
    return [
        {field: f"{prefix}{number}", "lines": [DEFAULT if number < 2 else lines[number % len(lines)]]}
        for number in range(count)
    ]


def _many_pools(count: int) -> Sections:
    pools = [{"name": f"P{number}", "addresses": [f"a{number}"]} for number in range(count)]
    domain = _domain(0, _on_all_lines("pool", "P", count), policy="source_nearest")
    return {"addresses": _addresses(count), "pools": pools, "access_domains": [domain]}


def _large_pool(count: int) -> Sections:
    pool = {"name": "P", "policy": "source_nearest", "addresses": _on_all_lines("address", "a", count)}
    return {"addresses": _addresses(count), "pools": [pool], "access_domains": [_domain(0, ["P"])]}


def _shared_address(count: int) -> Sections:
    pools = [{"name": f"P{number}", "policy": "sequence", "addresses": ["a0", "a1"]} for number in range(count)]
    domains = [_domain(number, [f"P{number}"]) for number in range(count)]
    return {"addresses": _addresses(2), "pools": pools, "access_domains": domains}


def _shared_monitor(count: int) -> Sections:
    names = [f"a{number}" for number in range(count)]
    pools = [
        {"name": f"P{first}", "policy": "sequence", "addresses": names[first : first + 4]}
        for first in range(0, count, 4)
    ]
    domains = [_domain(number, [pool["name"]]) for number, pool in enumerate(pools)]
    return {"addresses": _addresses(count), "pools": pools, "access_domains": domains}


@dataclass(frozen=True, slots=True)
class Shape:
    """A configuration in which NAME is answered with the address a0, or else with a1."""

    description: str
    size: int
    sections: Callable[[int], Sections]


SHAPES = {
    "pools": Shape("pools of one access domain, on all lines", 1000, _many_pools),
    "addresses": Shape("addresses of one pool, on all lines", 1000, _large_pool),
    "address": Shape("pools with the same address", 10_000, _shared_address),
    "monitor": Shape("addresses with the same monitor", 20_000, _shared_monitor),
}


def main() -> None:
    """Measures each shape at two sizes, and prints a table for each."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--shape", choices=SHAPES, action="append", help="measure only this shape")
    parser.add_argument("--scale", type=float, default=1, help="a factor for all sizes")
    options = parser.parse_args()
    for shape in map(SHAPES.__getitem__, options.shape or SHAPES):
        size = int(shape.size * options.scale)
        print(f"{shape.description:48} {size // 10:10,} {size:10,}      ratio")
        small = _measure(shape.sections(size // 10))
        large = _measure(shape.sections(size))
        record(shape.description, **large)
        for figure, value in large.items():
            ratio = f"{value / small[figure]:10.1f}" if small[figure] else ""
            print(f"  {figure:46} {small[figure]:10.2f} {value:10.2f} {ratio}", flush=True)


def _measure(sections: Sections) -> Mapping[str, float]:
    with tempfile.TemporaryDirectory() as folder, web_server() as (web, port):
        node = Node(Path(folder) / "state")
        try:
            node.start()
            _await_quiet(node)
            apply = partial(_apply, node, Path(folder) / "gtm.json", sections, port)
            figures = {"apply and first checks, CPU s": _cpu_seconds(node, partial(apply, "/"))}
            worked = node.worked()
            figures["from a failure to the new answer, s"] = _fail_first(node, web)
            _await_quiet(node)
            figures["that failure with its logs, CPU s"] = node.worked() - worked
            figures["explain, CPU s"] = _cpu_seconds(node, lambda: node.run("explain", NAME, "--from", CLIENT))
            set_down(web, frozenset(address["endpoint"] for address in sections["addresses"]))
            figures["checks that find all servers down, CPU s"] = _cpu_seconds(node, partial(apply, "/other"))
            with node.client() as client:
                figures["then the list of incidents, CPU s"] = _cpu_seconds(node, client.incidents)
            figures["then show domain, CPU s"] = _cpu_seconds(node, lambda: node.run("show", "domain", NAME))
            figures["peak memory, MiB"] = node.memory("VmHWM")
            return figures
        finally:
            node.stop()


def _apply(node: Node, file: Path, sections: Sections, port: int, path: str) -> None:
    """Applies the sections, and awaits the work that follows. With a new `path`, all servers are checked at once."""
    check = {"protocol": "http", "port": port, "path": path, "evaluation_count": 1}
    shared = {
        "zones": [{"name": "bench.example", "records": [{"name": "@", "type": "NS", "data": "ns.example.net."}]}],
        "monitors": [
            {"name": "each-second", "interval": 1, "timeout": 1, **check},
            {"name": "hourly", "interval": 3600, "timeout": 10, **check},
        ],
    }
    file.write_text(json.dumps(shared | sections))
    node.run("apply", str(file))
    _await_quiet(node)


def _fail_first(node: Node, web: subprocess.Popen[str]) -> float:
    """Lets the first server fail. Returns the seconds from its failed check to the answer with the second server."""
    with DnsClient(node.dns) as dns_client, node.client() as client:
        await_answer(dns_client, (NAME, CLIENT), _endpoint(0))
        set_down(web, frozenset({_endpoint(0)}))
        changed_at = await_answer(dns_client, (NAME, CLIENT), _endpoint(1))
        (first,) = client.status_page(AddressStatus, limit=1).rows
    return changed_at - (first.tasks[0].since or 0.0)


def _cpu_seconds(node: Node, action: Callable[[], object]) -> float:
    """The CPU time that the node uses during an action."""
    worked = node.worked()
    action()
    return node.worked() - worked


def _await_quiet(node: Node) -> None:
    def is_quiet() -> bool:
        worked = node.worked()
        time.sleep(QUIET_SECONDS)
        return node.worked() - worked < QUIET_CPU_SECONDS

    wait_for(is_quiet, "end of the node's work", timeout=MAX_WORK_SECONDS)


if __name__ == "__main__":
    main()
