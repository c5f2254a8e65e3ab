"""What a zone file of 100,000 A, AAAA, CNAME and TXT records costs: its first `apply`, and later changes.

It fails if an answer is wrong. The figures depend on the machine and are only printed.
"""

import argparse
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial

import dns.message
import dns.query
from scale.sizing import new_node
from support.node import TRUNKLINE, WAIT_TIMEOUT, Node, cpu_of_ended_children

from changes.zone_file import HEAD, ORIGIN

Row = tuple[str, float]

SETTINGS = {
    "a secondary server": {"secondaries": ["127.0.0.1:9"]},
    "no secondary server": {"secondaries": None},
    "a remark": {"remark": "large"},
    "DNSSEC": {"dnssec": True},
}
PATH = f"/v1/zones/{ORIGIN}?refuse_harm=false"
PAUSE = 0.3


def main() -> None:
    """Prints a column for each build."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=100_000)
    parser.add_argument("--old", help="the program of another build, which is measured for comparison")
    options = parser.parse_args()
    commands = [TRUNKLINE, [options.old]] if options.old else [TRUNKLINE]
    columns = [dict(_measure(command, options.records)) for command in commands]
    for title in columns[0]:
        print(f"{title:44}", *(f"{column[title]:9.2f}" for column in columns))


def zone_text(records: int) -> str:
    """A zone file with 60 % A, 20 % AAAA, 10 % CNAME and 10 % TXT records, each with its own name."""
    lines = [HEAD, "last A 192.0.2.1\n"]
    for number in range(records - 3):
        match number % 10:
            case 6 | 7:
                data = f"AAAA 2001:db8::{number % 65_535 + 1:x}"
            case 8:
                data = f"CNAME h{number - 8}"
            case 9:
                data = f'TXT "v={number}"'
            case _:
                data = f"A 10.{number >> 16}.{number >> 8 & 255}.{number & 255}"
        lines.append(f"h{number} {data}\n")
    return "".join(lines)


def _measure(command: Sequence[str], records: int) -> Iterator[Row]:
    with new_node(command) as node, node.client() as client:
        file = node.state.parent / f"{ORIGIN}zone"
        file.write_text(zone_text(records))
        apply = partial(node.run, "apply", str(file))
        empty = node.resident()
        yield from _cpu("first apply", node, apply)
        _require_answer(node, "192.0.2.1")
        yield "the node's peak in it, MiB", node.memory("VmHWM")
        yield "  above the empty node, kB a record", (node.memory("VmHWM") - empty) * 2**20 / 1000 / records
        yield "  of which it keeps", (node.resident() - empty) * 2**20 / 1000 / records
        file.write_text(file.read_text().replace("last A 192.0.2.1", "last A 192.0.2.2"))
        yield from _cpu("one changed record", node, apply)
        _require_answer(node, "192.0.2.2")
        for title, patch in SETTINGS.items():
            yield from _cpu(title, node, partial(client.request, "PATCH", PATH, json=patch))
        yield "the node's last peak, MiB", node.memory("VmHWM")


def _cpu(title: str, node: Node, work: Callable[[], object]) -> Iterator[Row]:
    """The CPU time of commands, and of the node until it is at rest again."""
    node_before = _worked_at_rest(node)
    commands_before = cpu_of_ended_children()
    work()
    if seconds := cpu_of_ended_children() - commands_before:
        yield f"{title}: the command, s", seconds
    yield f"{title}: the node, s", _worked_at_rest(node) - node_before


def _worked_at_rest(node: Node) -> float:
    while True:
        before = node.worked()
        time.sleep(PAUSE)
        if node.worked() - before < PAUSE / 10:
            return before


def _require_answer(node: Node, wanted: str) -> None:
    response = dns.query.udp(dns.message.make_query(f"last.{ORIGIN}", "A"), "127.0.0.1", WAIT_TIMEOUT, node.dns)
    if [rdata.to_text() for records in response.answer for rdata in records] != [wanted]:
        raise SystemExit(f"the answer is not {wanted}:\n{response}")


if __name__ == "__main__":
    main()
