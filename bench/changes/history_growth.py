"""How much the store grows by dynamic updates of one record, and what it costs to read an old change.

For each size of zone, a new node gets the updates. Then the API reads changes of all ages, and undoes an old one.
"""

import argparse
import random
import sqlite3
import sys
from contextlib import closing
from typing import NamedTuple

import dns.query
import dns.rcode
import dns.update
from scale.sizing import new_node
from support.figures import record
from support.node import WAIT_TIMEOUT, Node, print_row

from changes.large_zone import KEY, SECRET
from trunkline.client import Client
from trunkline.documents.zones.zone import Zone
from trunkline.store.sqlite.free_pages import used_bytes

ZONE = "example.com"
MAX_BYTES_PER_UPDATE = 2000
MAX_READ_RATIO = 5.0

READS = 20
"""How often a change is read. The CPU time of a process is counted in steps of 10 ms."""


class Growth(NamedTuple):
    """`read_ratio` is the CPU time for the dearest of the old changes, as a ratio to that for the newest."""

    bytes_per_update: float
    read_ratio: float


def main() -> None:
    """Prints the figures, and fails if one is above its limit."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, nargs="+", default=[10, 100, 1000, 3500, 4000], help="sizes of zones")
    parser.add_argument("--updates", type=int, default=1000)
    options = parser.parse_args()
    growths = []
    for records in options.records:
        growth = _measure(records, options.updates)
        growths.append(growth)
        figure = f"{growth.bytes_per_update:,.0f} bytes an update; an old change costs {growth.read_ratio:.1f} times"
        print_row(f"{records:,} records", figure)
    most_bytes = max(growth.bytes_per_update for growth in growths)
    record("store", bytes_per_update=most_bytes, records=max(options.records))
    sys.exit(most_bytes > MAX_BYTES_PER_UPDATE or any(growth.read_ratio > MAX_READ_RATIO for growth in growths))


def zone_with(records: int) -> Zone:
    """A zone that takes updates. Its names are random, or they would compress better than real ones."""
    chance = random.Random(records)
    names = (f"host-{chance.getrandbits(32):x}" for _ in range(records))
    hosts = [{"name": name, "type": "A", "data": f"192.0.2.{chance.randrange(256)}"} for name in names]
    name_server = {"name": "@", "type": "NS", "data": "ns.example.net."}
    updates = [{"key": {"name": "bench", "secret": SECRET}, "names": ["@"]}]
    return Zone.model_validate({"name": ZONE, "records": [name_server, *hosts], "updates": updates})


def update_record(node: Node, number: int) -> None:
    """Replaces one record by a dynamic update."""
    update = dns.update.UpdateMessage(ZONE, keyring=KEY)
    update.replace("changing", 60, "TXT", f"version-{number}")
    response = dns.query.tcp(update, "127.0.0.1", WAIT_TIMEOUT, node.dns)
    if response.rcode() != dns.rcode.NOERROR:
        raise SystemExit(f"an update got {dns.rcode.to_text(response.rcode())}")


def store_bytes(node: Node) -> int:
    """The size of the store, without its free pages and its journal."""
    with closing(sqlite3.connect(node.state / "store.sqlite")) as connection:
        return used_bytes(connection)


def _measure(records: int, updates: int) -> Growth:
    with new_node() as node, node.client() as client:
        zone = zone_with(records)
        client.put(zone)
        before_remark = client.put(zone.model_copy(update={"remark": "to be undone"})).revision - 1
        size = store_bytes(node)
        for number in range(updates):
            update_record(node, number)
        growth = store_bytes(node) - size
        newest = client.history(limit=1)[0].revision
        old_revisions = range(before_remark + 1, newest, updates // 3 + 1)
        old_seconds = max(_read_seconds(node, client, revision) for revision in old_revisions)
        read_ratio = old_seconds / _read_seconds(node, client, newest)
        node.run("undo", str(before_remark + 1), "--yes")
        if client.get("zone", ZONE).body.get("remark"):
            raise SystemExit("`undo` has not restored the remark")
        return Growth(growth / updates, read_ratio)


def _read_seconds(node: Node, client: Client, revision: int) -> float:
    began = node.worked()
    for _ in range(READS):
        client.history(limit=1, before=revision + 1)
    return max(node.worked() - began, 0.01)


if __name__ == "__main__":
    main()
