"""A node with 1,000 ALIAS records, each with its own host at a CDN behind Unbound: its CPU time, and a change's delay.

Each host has other A and AAAA records in every area of each carrier, and on every continent. With the defaults, that
takes more lookups than the rate limit allows in one TTL. The benchmark fails if a target is missed, or if the node
makes a revision.
"""

import argparse
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv6Address
from pathlib import Path

from dns.rdatatype import RdataType
from support.cdn import CDN_ZONE, LARGE_CACHES, PASS_SUBNETS_ON, Cdn
from support.dns_client import DnsClient, Question
from support.documents import CLIENTS
from support.node import Node, print_row, wait_for

from trunkline.checks.lookup_queue import MAX_LOOKUPS_PER_SECOND
from trunkline.documents.zones.zone import Zone
from trunkline.lines.embedded import with_provinces
from trunkline.lines.lookup_subnets import RESOLVED_LINES, lookup_subnets
from trunkline.lines.table import LineTable

MAX_CORE_SHARE = 0.15
MAX_EXTRA_DELAY = 2.0
"""Seconds that a change may take beyond the TTL, or beyond the time that the rate limit needs for all lookups."""

LOOKUPS_PER_ROUND = 1 + len({lookup_subnets()[line] for line in RESOLVED_LINES})

ZONE = "example.com"
LINES = ("default", *sorted(RESOLVED_LINES))
WATCHED_NAMES = 50
"""So many names are queried from each line while a change is under way."""

POLL_INTERVAL = 0.05


@dataclass
class Addresses:
    """What the CDN answers. Each address contains the number of the name, the line, and the `version`."""

    table: LineTable
    version: int = 0
    queries: int = 0
    last_sent: dict[str, float] = field(default_factory=dict)
    """When each IPv4 address was last in an answer."""

    def records(self, name: str, type_: RdataType, client: IPv4Address) -> list[bytes]:
        """The data of the records, for `Cdn`."""
        if type_ not in (RdataType.A, RdataType.AAAA) or name == CDN_ZONE:
            return []
        self.queries += 1
        number = int(name.partition(".")[0].removeprefix("h"))
        ipv4 = self.of(number, client)
        if type_ == RdataType.AAAA:
            return [(IPv6Address("2001:db8::") + int(ipv4)).packed]
        self.last_sent[str(ipv4)] = time.monotonic()
        return [ipv4.packed]

    def of(self, number: int, client: IPv4Address) -> IPv4Address:
        """The present IPv4 address of a name for a client."""
        line = next(line for line in self.table.find(client).lines if line in LINES)
        return IPv4Address("127.0.0.0") + ((1 + self.version) << 21) + (LINES.index(line) << 16) + number


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=1000, help="ALIAS records, each with its own host")
    parser.add_argument("--ttl", type=int, default=60, help="the TTL of the hosts in seconds")
    options = parser.parse_args()
    addresses = Addresses(with_provinces())
    with (
        tempfile.TemporaryDirectory() as folder,
        Cdn(addresses.records, options.ttl).running() as cdn,
        cdn.resolver(Path(folder) / "unbound", *PASS_SUBNETS_ON, *LARGE_CACHES) as unbound,
    ):
        node = Node(Path(folder) / "state")
        node.options = ("--resolver", f"{unbound.address}:{unbound.port}")
        try:
            node.start()
            missed = list(Measurement(node, addresses, options.names, options.ttl).run())
        finally:
            node.stop()
    if missed:
        sys.exit("\n".join(missed))


@dataclass
class Measurement:
    """The measurements on a running node without documents."""

    node: Node
    addresses: Addresses
    names: int
    ttl: int

    @property
    def period(self) -> float:
        """Seconds in which all hosts are looked up once, for A and for AAAA."""
        return max(self.ttl + 1, 2 * self.names * LOOKUPS_PER_ROUND / MAX_LOOKUPS_PER_SECOND)

    def run(self) -> Iterator[str]:
        """Prints the figures, and yields a sentence for each missed target."""
        revision = self._apply()
        time.sleep(self.period / 4)  # the first results are still being saved

        if self._core_share("the same addresses") > MAX_CORE_SHARE:
            yield f"the lookups take more than {MAX_CORE_SHARE:.0%} of a core"
        self.addresses.version += 1
        self._core_share("new addresses in every lookup")
        self._wait_for_right_answers()

        if self._longest_delay() > self.period + MAX_EXTRA_DELAY:
            yield f"a change takes longer than {self.period + MAX_EXTRA_DELAY:g} s"
        with self.node.client() as client:
            new_revisions = client.status().revision - revision
        print_row("revisions after the apply", str(new_revisions))
        print_row("memory of the node", f"{self.node.resident():.0f} MiB resident")
        if new_revisions:
            yield "the lookups have made revisions"

    def _apply(self) -> int:
        """Applies the zone, waits for all answers, and returns the revision."""
        wait_for(self.node.is_ready, "ready node")
        records = [{"name": "@", "type": "NS", "data": "ns1.example.net."}]
        records += [{"name": f"h{n}", "type": "ALIAS", "data": f"h{n}.{CDN_ZONE}."} for n in range(self.names)]
        began = time.monotonic()
        with self.node.client() as client:
            client.apply([Zone.model_validate({"name": ZONE, "records": records})])
            self._wait_for_right_answers()
            print_row(f"from the apply to {self.names:,} right names", f"{time.monotonic() - began:.1f} s")
            return client.status().revision

    def _core_share(self, title: str) -> float:
        """The node's share of a core during one period of lookups."""
        cpu_before = self.node.worked()
        queries_before = self.addresses.queries
        time.sleep(self.period)
        share = (self.node.worked() - cpu_before) / self.period
        lookups = self.addresses.queries - queries_before
        print_row(title, f"{share:.1%} of a core; {lookups:,} queries at the CDN in {self.period:g} s")
        return share

    def _longest_delay(self) -> float:
        """Changes all addresses, and measures the worst case: as if each had changed right after its last lookup."""
        numbers = range(0, self.names, max(1, self.names // WATCHED_NAMES))
        old_addresses = self._expected(numbers)
        self.addresses.version += 1
        waiting = self._expected(numbers)
        delays = []
        deadline = time.monotonic() + 2 * self.period + MAX_EXTRA_DELAY
        with DnsClient(self.node.dns) as client:
            while waiting and time.monotonic() < deadline:
                time.sleep(POLL_INTERVAL)
                for question, answer in client.query_all(iter(waiting)).items():
                    if answer == waiting[question]:
                        del waiting[question]
                        delays.append(time.monotonic() - self.addresses.last_sent[old_addresses[question]])
        if waiting:
            sys.exit(f"{len(waiting)} answers have not changed in {2 * self.period:g} s")
        figures = f"median {statistics.median(delays):.1f} s, at most {max(delays):.1f} s"
        print_row("from a change to the new answer", f"{figures}, with a TTL of {self.ttl} s")
        return max(delays)

    def _wait_for_right_answers(self) -> None:
        expected = self._expected(range(self.names))
        deadline = time.monotonic() + 2 * self.period
        with DnsClient(self.node.dns) as client:
            while client.query_all(iter(expected)) != expected:
                if time.monotonic() > deadline:
                    sys.exit(f"not all answers are right after {2 * self.period:g} s")
                time.sleep(1)

    def _expected(self, numbers: Sequence[int]) -> dict[Question, str]:
        return {
            (f"h{number}.{ZONE}", client): str(self.addresses.of(number, IPv4Address(client)))
            for number in numbers
            for client in CLIENTS.values()
        }


if __name__ == "__main__":
    main()
