"""Counts the instructions of a query with sticky answers, and with plain weights. Fails above the permitted ratio.

The engine runs alone under valgrind, so other load on the machine does not affect the figures. Queries are sent one at
a time, each for another client network.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

import dns.edns
import dns.message
import dns.name
from compare.single_queries import count_instructions
from differential.shared_zones import CLIENT_CLASSES, zone_of
from support.figures import record

from trunkline.snapshot.answers import answer_of
from trunkline.snapshot.format import encode
from trunkline.snapshot.snapshot import Plan, SnapshotChange, Steered
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw

MAX_RATIO = 1.05
QUERIES = 20_000
ZONE = zone_of("example.com", "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n@ 600 NS ns1\n")

OPTIONS: dict[str, list[dns.edns.Option]] = {
    "client subnet": [],
    "client subnet and cookie": [dns.edns.GenericOption(dns.edns.OptionType.COOKIE, b"12345678")],
}
"""The EDNS options beside the client subnet. A query with a cookie does not take the fast path."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--members", type=int, nargs="+", default=[10, 50], help="addresses in the pool")
    options = parser.parse_args()
    if not shutil.which("valgrind"):
        sys.exit("this benchmark needs valgrind: apt-get install valgrind")
    ratios = []
    with tempfile.TemporaryDirectory() as folder:
        snapshot = Path(folder) / "snapshot.bin"
        snapshot.write_bytes(_snapshot(options.members))
        idle = count_instructions(snapshot, [])
        print(f"{'queries with':26}{'members':>8}{'weight':>8}{'sticky':>8}{'ratio':>7}")
        for title, edns_options in OPTIONS.items():
            for members in options.members:
                costs = []
                for draw in (Draw.WEIGHT, Draw.STICKY):
                    total = count_instructions(snapshot, make_queries(_name(draw, members), edns_options))
                    costs.append((total - idle) / QUERIES)
                plain, sticky = costs
                ratios.append(sticky / plain)
                record(f"{title}, {members}", ratio=ratios[-1])
                print(f"{title:26}{members:8}{plain:8.0f}{sticky:8.0f}{ratios[-1]:7.2f}", flush=True)
    if max(ratios) > MAX_RATIO:
        sys.exit(f"a sticky answer costs more than {MAX_RATIO} times as much as one by plain weights")


def _name(draw: Draw, members: int) -> str:
    return f"{draw.name.lower()}-{members}.example.com"


def _snapshot(sizes: Sequence[int]) -> bytes:
    """A snapshot with a name for each draw and size of pool."""
    entries = [_steered(draw, members) for draw in (Draw.WEIGHT, Draw.STICKY) for members in sizes]
    return encode(SnapshotChange(CLIENT_CLASSES, {ZONE.origin: ZONE}, steered={entry.key: entry for entry in entries}))


def _steered(draw: Draw, members: int) -> Steered:
    addresses = [ChosenAddress(f"server-{n}", f"198.18.{n // 256}.{n % 256}", 1 + n % 5) for n in range(members)]
    choice = Choice(Draw.ALL, (ChosenPool("pool", 1, draw, tuple(addresses), ()),), None, "weight", ())
    name = dns.name.from_text(_name(draw, members)).to_wire()
    return Steered(name, 1, 60, Plan((0, 0)), (answer_of(choice, names_apart=True),))


def make_queries(name: str, options: list[dns.edns.Option]) -> list[bytes]:
    """Queries for as many /24 networks. The subnet is the last option, so its address ends the message."""
    subnet = dns.edns.ECSOption("11.0.0.0", 24)
    template = dns.message.make_query(name, "A", options=[*options, subnet]).to_wire()
    return [template[:-2] + number.to_bytes(2) for number in range(QUERIES)]


if __name__ == "__main__":
    main()
