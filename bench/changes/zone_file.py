"""The CPU time to load a zone file of 200,000 A records: `trunkline apply` and its node together, and Knot DNS.

It fails if an answer is wrong. The figures depend on the machine and are only printed.
"""

import argparse
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

import dns.message
import dns.query
from scale.sizing import new_node
from support import knot
from support.figures import record
from support.node import TRUNKLINE, cpu_of_ended_children, worked

ORIGIN = "large.example."
HEAD = "$TTL 300\n@ SOA ns1.example.net. root.example.net. 1 3600 600 604800 300\n@ NS ns1.example.net.\n"


def main() -> None:
    """Prints a line for each name server."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=200_000)
    parser.add_argument("--old", help="the program of another build, which is measured for comparison")
    options = parser.parse_args()
    if not knot.is_installed():
        sys.exit(knot.HOW_TO_INSTALL)
    text = zone_text(options.records)
    seconds = {"knot": _knot_seconds(text), "trunkline": apply_seconds(TRUNKLINE, text)}
    if options.old:
        seconds["old"] = apply_seconds([options.old], text)
    record("cpu_seconds", **seconds)
    for server, value in seconds.items():
        print(f"{server:10}{value:8.2f} s")


def zone_text(records: int) -> str:
    """A zone file with so many hosts, of which the last is `last`."""
    hosts = (f"h{number} A 198.51.100.{number % 256}\n" for number in range(records - 1))
    return "".join([HEAD, *hosts, "last A 192.0.2.1\n"])


def apply_seconds(command: Sequence[str], text: str) -> float:
    """The CPU time of the command and of a new node, until the node answers from the zone file."""
    with tempfile.TemporaryDirectory() as folder, new_node(command) as node:
        file = Path(folder) / f"{ORIGIN}zone"
        file.write_text(text)
        before = node.worked() + cpu_of_ended_children()
        node.run("apply", str(file))
        _require_last_record(node.dns)
        return node.worked() + cpu_of_ended_children() - before


def _knot_seconds(text: str) -> float:
    with knot.knot_process({ORIGIN: text}) as ((_, port), pid):
        _require_last_record(port)
        return worked(pid)


def _require_last_record(port: int) -> None:
    response = dns.query.udp(dns.message.make_query(f"last.{ORIGIN}", "A"), "127.0.0.1", knot.TIMEOUT, port)
    if [rdata.to_text() for records in response.answer for rdata in records] != ["192.0.2.1"]:
        sys.exit(f"the last record of the file is not answered:\n{response}")


if __name__ == "__main__":
    main()
