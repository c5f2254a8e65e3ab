"""Measures the search for a record by its host, value and IP address, among 1,000 zones and among 100,000 records."""

import random
import sys
import time
from collections.abc import Iterator
from ipaddress import IPv4Address, IPv6Address

from scale.sizing import new_node
from trunkline.client import Json
from trunkline.documents.reading.read import read_data

MAX_SECONDS = 1.0

SIZES = {"1,000 zones of 20 records": (1000, 20), "one zone of 100,000 records": (1, 100_000)}


def main() -> None:
    """Prints the slowest search of each kind as a share of the limit, and fails above it."""
    slowest = 0.0
    for title, (zone_count, record_count) in SIZES.items():
        zones = [_zone(number, record_count) for number in range(zone_count)]
        with new_node() as node, node.client() as client:
            client.apply([parsed.document for parsed in read_data({"zones": zones})])
            for kind, text in _searches(random.choice(zones)):
                began = time.perf_counter()
                found = client.find_records(text)
                seconds = time.perf_counter() - began
                if not found.records:
                    sys.exit(f"{text} was not found")
                print(f"{title}, {kind}: {seconds:.2f} s, {seconds / MAX_SECONDS:.0%} of the limit")
                slowest = max(slowest, seconds)
    sys.exit(slowest > MAX_SECONDS)


def _zone(number: int, record_count: int) -> Json:
    records = [{"name": "@", "type": "NS", "data": "ns1.example.net."}]
    for index in range(number * record_count, (number + 1) * record_count - 1):
        types = {
            "A": str(IPv4Address("10.0.0.0") + index),
            "AAAA": str(IPv6Address("2001:db8::") + index),
            "TXT": f"proof={index}",
        }
        record_type = list(types)[index % len(types)]
        records.append({"name": f"host{index}", "type": record_type, "data": types[record_type]})
    return {"name": f"zone{number}.example", "records": records}


def _searches(zone: Json) -> Iterator[tuple[str, str]]:
    last_of_type = {record["type"]: record for record in zone["records"]}
    yield "host", last_of_type["A"]["name"]
    yield "value", last_of_type["TXT"]["data"]
    yield "IPv4 address", last_of_type["A"]["data"]
    yield "IPv6 address", IPv6Address(last_of_type["AAAA"]["data"]).exploded
    yield "part of all hosts", "host"


if __name__ == "__main__":
    main()
