"""Measures answers from a signed zone and from the same zone without keys, beside Knot DNS signing online.

An engine in this process and knotd answer on loopback ports with one thread each. The figures are medians of CPU time,
so that other processes affect them little.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import product
from pathlib import Path
from statistics import median

import dns.dnssec
import dns.flags
import dns.message
import dns.name
import dns.query
import dns.rdatatype
from cryptography.hazmat.primitives.asymmetric import ec
from differential.shared_zones import CLIENT_CLASSES, zone_of
from support import knot
from support.figures import record
from support.knot import Address
from support.node import print_row

from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Answer, Draw, Group, Plan, SnapshotChange, Steered, ZoneKey

NAMES = 1000
INVENTED_NAMES = 200_000
SIGNATURES = 5000
SIGNING_RATE = 2000
"""Queries a second at which the engine signs every response; above its limit it truncates them."""
PLAIN = "plain.example"
SIGNED = "signed.example"
RECORDS = "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n@ 600 NS ns1\nns1 600 A 127.0.0.1\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--load", type=Path, required=True, help="the load generator")
    parser.add_argument("--seconds", type=float, default=1, help="duration of each measurement")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    if not knot.is_installed():
        sys.exit(knot.HOW_TO_INSTALL)
    engine = Engine()
    zones = [zone_of(PLAIN, RECORDS), replace(zone_of(SIGNED, RECORDS), keys=(_key(),))]
    steered = [_steered(f"n{number}.{zone}") for zone in (PLAIN, SIGNED) for number in range(NAMES)]
    engine.publish(
        SnapshotChange(
            CLIENT_CLASSES, {zone.origin: zone for zone in zones}, steered={entry.key: entry for entry in steered}
        ),
        whole=True,
    )
    (address,) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    text = RECORDS + "".join(f"n{number} 60 A 192.0.2.1\n" for number in range(NAMES))
    try:
        with knot.knot_process({f"{PLAIN}.": text, f"{SIGNED}.": text}, signed=[f"{SIGNED}."]) as other:
            servers = {"trunkline": (address, os.getpid()), "knot": other}
            for name, (address, _) in servers.items():
                _require_signatures(name, address)
            _print_costs(options.load, servers, options.rounds, options.seconds)
        print_row("time per signature", f"{_signature_time(engine) * 1e6:.0f} µs")
    finally:
        engine.stop()


def _print_costs(load: Path, servers: Mapping[str, tuple[Address, int]], rounds: int, seconds: float) -> None:
    """`servers` has the address and process id of each. They take turns in each round."""
    known = [f"n{number}" for number in range(NAMES)]
    invented = [f"x{number}" for number in range(INVENTED_NAMES)]
    for title, labels, flags, rate in [
        ("known names with DO", known, dns.flags.DO, None),
        ("known names without DO", known, 0, None),
        (f"invented names with DO, {SIGNING_RATE:,} a second", invented, dns.flags.DO, SIGNING_RATE),
        ("invented names with DO", invented, dns.flags.DO, None),
    ]:
        results: defaultdict[tuple[str, str], list[tuple[float, float]]] = defaultdict(list)
        queries = {zone: [_query(f"{label}.{zone}", flags) for label in labels] for zone in (PLAIN, SIGNED)}
        for number, (name, server), zone in product(range(rounds), servers.items(), queries):
            first = number * len(labels) // rounds  # names that no earlier round has had signed
            rotated = queries[zone][first:] + queries[zone][:first]
            results[name, zone].append(_blast(load, *server, seconds, rate, rotated))
        print(title)
        for name in servers:
            plain = median(micros for micros, _ in results[name, PLAIN])
            signed = median(micros for micros, _ in results[name, SIGNED])
            truncated = median(share for _, share in results[name, SIGNED])
            record(f"{name}, {title}", signed=signed, unsigned=plain)
            print_row(f"  {name}", f"{signed:.1f} µs signed, {plain:.1f} µs unsigned; {truncated:.0%} truncated")


def _blast(
    load: Path, address: Address, pid: int, seconds: float, rate: int | None, queries: Iterable[bytes]
) -> tuple[float, float]:
    """Microseconds of CPU time for each answer, and the share of truncated ones."""
    with tempfile.NamedTemporaryFile() as file:
        file.write(b"".join(len(query).to_bytes(2) + query for query in queries))
        file.flush()
        command = [load, "blast", "--to", f"{address[0]}:{address[1]}", "--queries", file.name, "--pids", f"{pid}"]
        command += ["--seconds", f"{seconds}"]
        if rate:
            command += ["--rate", f"{rate}"]
        done = subprocess.run(command, capture_output=True, text=True, check=True)
    report = json.loads(done.stdout.splitlines()[-1])
    return report["cpu"][0]["seconds"] / report["answered"] * 1e6, report["truncated"] / report["answered"]


def _require_signatures(name: str, address: Address) -> None:
    for label in ("n0", "invented"):
        query = dns.message.from_wire(_query(f"{label}.{SIGNED}", dns.flags.DO))
        response = dns.query.udp(query, address[0], knot.TIMEOUT, address[1])
        if not any(rrset.rdtype == dns.rdatatype.RRSIG for rrset in (*response.answer, *response.authority)):
            sys.exit(f"{name} does not sign: {response}")


def _signature_time(engine: Engine) -> float:
    """CPU time for one signature: a name that does not exist needs one, and an unsigned answer none."""
    seconds = {}
    for zone in (PLAIN, SIGNED):
        queries = [_query(f"y{number}.{zone}", dns.flags.DO) for number in range(SIGNATURES)]
        began = time.process_time()
        for query in queries:
            engine.answer(query, "192.0.2.1", tcp=True)
        seconds[zone] = time.process_time() - began
    return (seconds[SIGNED] - seconds[PLAIN]) / SIGNATURES


def _query(name: str, flags: int) -> bytes:
    labels = dns.name.from_text(name).to_wire()
    return b"\0\1\1\0\0\1\0\0\0\0\0\1" + labels + b"\0\1\0\1\0\0\x29\x04\xd0\0\0" + flags.to_bytes(2) + b"\0\0"


def _key() -> ZoneKey:
    pair = ec.generate_private_key(ec.SECP256R1())
    dnskey = dns.dnssec.make_dnskey(pair.public_key(), "ECDSAP256SHA256", 257)
    return ZoneKey(dns.dnssec.key_id(dnskey), pair.private_numbers().private_value.to_bytes(32), dnskey.key)


def _steered(name: str) -> Steered:
    answer = Answer(Draw.ALL, (Group(Draw.ALL, (b"\xc0\0\2\1",)),))
    return Steered(dns.name.from_text(name).to_wire(), 1, 60, Plan((0, 0)), (answer,))


if __name__ == "__main__":
    main()
