"""`python -m compare.alias`: ALIAS records of trunkline and PowerDNS, for a CDN that answers by the client's line."""

from __future__ import annotations

import argparse
import os
import signal
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from functools import partial
from ipaddress import IPv4Address
from pathlib import Path

from dns.rdatatype import RdataType
from support.cdn import CDN_ZONE, LARGE_CACHES, PASS_SUBNETS_ON, Cdn
from support.node import worked

from compare.alias_results import AliasFigures, AliasResults
from compare.correctness import check_answers
from compare.load import LOAD, Load, blast
from compare.process import cores
from compare.run import Scale
from compare.servers.alias import PowerDnsAlias, TrunklineAlias
from compare.servers.debian import NotInstalled, install
from compare.servers.server import NotServing, Server
from compare.workload import Workload, address_of, write_questions

QUERY_TYPES = ("ecs", "src")

QUESTIONS = 5_000
"""Queries of each type. They are few enough for the resolver to have all responses in its cache under load."""

WARM_UP = 0.01
"""Seconds. This is short, because the resolver's CPU time includes it."""

CDN_TTL = 3600
"""Longer than a run, so that no server waits for the CDN under load."""


def main() -> None:
    """Runs the comparison, and prints its table."""
    arguments = _arguments()
    if not LOAD.exists():
        sys.exit("the load generator is missing: run `cargo build --release` in bench/load")
    try:
        install([*PowerDnsAlias.packages, "unbound"])
    except NotInstalled as error:
        print(f"The comparison of ALIAS records is left out: {error}.")
        return
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))  # so that the servers end too
    scale = Scale(arguments.names, arguments.rounds, arguments.seconds, questions=QUESTIONS)
    with tempfile.TemporaryDirectory(prefix="alias-") as folder:
        try:
            results = compare_aliases(scale, arguments.powerdns, Path(folder))
        except NotServing as error:
            sys.exit(str(error))
    print(f"\n{results.table.title}: {results.conditions}\n\n{results.table}")
    for figures in results.figures:
        figures.record()


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="compare.alias", description=__doc__)
    parser.add_argument("--names", type=int, default=1_000, help="ALIAS records, each with its own host")
    parser.add_argument("--rounds", type=int, default=5, help="how often every server is measured")
    parser.add_argument("--seconds", type=float, default=1.5, help="duration of a measurement")
    parser.add_argument("--powerdns", nargs="+", default=["pdns_server"], help="the programs of PowerDNS to compare")
    return parser.parse_args()


def compare_aliases(scale: Scale, powerdns_programs: Sequence[str], folder: Path) -> AliasResults:
    """Starts the CDN, the resolver and the servers, and measures them. All are stopped at the end."""
    workload = Workload.of(scale.names, scale.networks)
    server_core, load_core = cores()
    with ExitStack() as stack:
        cdn = stack.enter_context(Cdn(partial(_cdn_records, workload), CDN_TTL).running())
        unbound = stack.enter_context(cdn.resolver(folder / "unbound", *PASS_SUBNETS_ON, *LARGE_CACHES))
        os.sched_setaffinity(unbound.pid, {load_core})
        resolver = f"{unbound.address}:{unbound.port}"
        servers: dict[str, Server] = {"trunkline": TrunklineAlias(workload, folder / "trunkline", resolver)}
        for number, program in enumerate(powerdns_programs):
            powerdns = PowerDnsAlias(workload, folder / f"powerdns-{number}", resolver, program)
            servers[f"powerdns {powerdns.version()}"] = powerdns
        for server in servers.values():
            stack.callback(server.stop)
            server.prepare()
            server.start(server_core)
            server.settle()
        _wait_until_idle(unbound.pid)
        figures = _measure(servers, workload, scale, folder, unbound.pid)
    rounds = f"{scale.rounds} rounds of {scale.seconds:g} s"
    conditions = f"{scale.names:,} names, {scale.questions:,} queries of each type; {rounds}; median (min..max)"
    return AliasResults(conditions, figures)


def _wait_until_idle(resolver_pid: int) -> None:
    """Waits until the resolver has had nothing to do for a second, so that its CPU time is that of the load."""
    previous = None
    while (cpu_seconds := worked(resolver_pid)) != previous:
        previous = cpu_seconds
        time.sleep(1)


def _measure(
    servers: Mapping[str, Server], workload: Workload, scale: Scale, folder: Path, resolver_pid: int
) -> list[AliasFigures]:
    """Checks all answers, which also fills the caches, and then measures the servers in turn."""
    rows = [
        AliasFigures(name, query_type, _share_on_own_line(server, query_type, scale.questions))
        for query_type in QUERY_TYPES
        for name, server in servers.items()
    ]
    files = {query_type: write_questions(workload, query_type, folder, scale.questions) for query_type in QUERY_TYPES}
    _, load_core = cores()
    load = Load(scale.seconds, warm_up=WARM_UP, core=load_core, check_answers=False)
    for _ in range(scale.rounds):
        for row in rows:
            server = servers[row.server]
            resolver_before = worked(resolver_pid)
            row.windows.append(blast(server.port, files[row.query_type], load, server.pids))
            row.resolver_seconds.append(worked(resolver_pid) - resolver_before)
    return rows


def _share_on_own_line(server: Server, query_type: str, questions: int) -> float:
    counts = check_answers(server.workload, query_type, server.port, questions)
    return (counts.asked - counts.silent - counts.wrong) / counts.asked


def _cdn_records(workload: Workload, name: str, type_: RdataType, client: IPv4Address) -> list[bytes]:
    """The workload's address for the client's line."""
    if type_ != RdataType.A or name == CDN_ZONE:
        return []
    number = int(name.partition(".")[0].removeprefix("h"))
    return [address_of(number, workload.networks.line_of(int(client))).packed]


if __name__ == "__main__":
    main()
