"""Compares servers over veth pairs, then floods trunkline. Fails if a target is missed. Needs root.

Each server has a pair of its own. The load generator sends and receives through AF_XDP on another core. Knot DNS is the
first `knotd` in PATH.
"""

import argparse
import asyncio
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from statistics import median

from compare.correctness import check_answers
from compare.load import LOAD, Blast, Load, blast
from compare.process import cores
from compare.servers.debian import install
from compare.servers.server import NotServing, Server
from compare.servers.trunkline import Trunkline
from compare.workload import ZONE, Workload, domain_of, plain_question, write_questions
from support import veth
from support.figures import record
from support.veth import CLIENT, CLIENTS_PREFIX, SERVER, Pair, veth_pair

from xdp.servers import SocketEcho, SocketKnot, SocketTrunkline, XdpEcho, XdpKnot, XdpTrunkline
from xdp.well_behaved_clients import TIMEOUT, Clients

KINDS = (XdpEcho, XdpTrunkline, XdpKnot, SocketEcho, SocketTrunkline, SocketKnot)
ADDRESSES = ("--hardware", CLIENT.hardware, "--server-hardware", SERVER.hardware)
THROUGH_XDP = ("--any-address", "--xdp", CLIENT.interface, *ADDRESSES)
MAX_RATIO_TO_ECHO = 1.15
MIN_ANSWERED_SHARE = 0.95
OLDER_KNOT = "This kernel lacks a function that Knot DNS needs since 3.2.2: put the knotd of 3.2.1 first in PATH.\n"

Rounds = Mapping[str, Sequence[Blast]]


def main() -> None:
    """Prints the figures, and the targets that are missed."""
    options = _options()
    if lack := veth.missing():
        sys.exit(f"this benchmark {lack}")
    install(XdpKnot.packages)
    subprocess.run(["knotd", "--version"], check=True)
    workload = Workload.of(options.names)
    kinds = [kind for kind in KINDS if not (options.alone and kind in (XdpKnot, SocketKnot))]
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        running = dict(_start(kinds, workload, Path(folder), stack))
        missed = [*_check_answers(running)]
        missed += _compare(_rounds(running, workload, Path(folder), options))
        if len(running) < len(kinds):
            missed.append("less CPU time than Knot DNS with AF_XDP is not shown, because that did not start")
        for server, pair in running.items():
            if isinstance(server, Trunkline):
                missed += _flood(server, pair, options.flood_seconds)
    if missed:
        sys.exit("\n".join(f"MISSED: {target}" for target in missed))


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=2, help="duration of each measurement")
    parser.add_argument("--flood-seconds", type=float, default=10)
    parser.add_argument("--alone", action="store_true", help="only trunkline and the echo")
    return parser.parse_args()


def _start(
    kinds: Sequence[type[Server]], workload: Workload, folder: Path, stack: ExitStack
) -> Iterator[tuple[Server, Pair]]:
    for kind in kinds:
        pair = stack.enter_context(veth_pair())
        try:
            with pair.server.entered():
                server = kind(workload, folder / kind.__name__)
                stack.callback(server.stop)
                server.prepare()
                server.start(cores()[0])
                server.settle()
        except NotServing as error:
            if kind is not XdpKnot:
                raise
            print(f"NOT MEASURED: {error}\n{OLDER_KNOT if 'bpf_xdp_adjust_meta' in str(error) else ''}")
        else:
            yield server, pair


def _check_answers(running: Mapping[Server, Pair]) -> Iterator[str]:
    for server, pair in running.items():
        if server.has_answers:
            with pair.client.entered():
                result = check_answers(server.workload, "ecs", server.port, host=server.host)
            print(f"{server.name}: {result.wrong} wrong and {result.silent} missing answers of {result.asked:,}")
            if isinstance(server, Trunkline) and result.wrong + result.silent + result.unsafe:
                yield f"{server.name} has wrong answers or scopes"


def _rounds(running: Mapping[Server, Pair], workload: Workload, folder: Path, options: argparse.Namespace) -> Rounds:
    files = write_questions(workload, "ecs", folder)
    settings = Load(options.seconds, core=cores()[1], host=SERVER.ipv4, options=THROUGH_XDP)
    windows: dict[str, list[Blast]] = {server.name: [] for server in running}
    for _ in range(options.rounds):
        for server, pair in running.items():
            load = replace(settings, check_answers=server.has_answers)
            with pair.client.entered():
                windows[server.name].append(blast(server.port, files, load, server.pids))
    return windows


def _compare(rounds: Rounds) -> Iterator[str]:
    """Ratios are those within a round."""
    costs = {name: [window.cpu / window.answered * 1e6 for window in windows] for name, windows in rounds.items()}

    def ratios(name: str, other: str) -> list[float]:
        return [cost / baseline for cost, baseline in zip(costs[name], costs[other], strict=True)]

    print("\n| server | answers/s | CPU µs/query | user µs | × AF_XDP echo | × socket echo | lost | wrong/checked |")
    for name, windows in rounds.items():
        user_shares = [window.user / (window.user + window.kernel) for window in windows]
        user = [cost * share for cost, share in zip(costs[name], user_shares, strict=True)]
        spreads = map(_spread, (costs[name], user, ratios(name, XdpEcho.name), ratios(name, SocketEcho.name)))
        lost = sum(window.lost for window in windows)
        wrong = sum(window.wrong for window in windows)
        checked = sum(window.checked for window in windows)
        rate = median(window.answered / window.seconds for window in windows)
        record(name, cpu=median(costs[name]))
        print(f"| {name} | {rate:,.0f} | {' | '.join(spreads)} | {lost:,} | {wrong:,}/{checked:,} |")
    print()
    if median(ratios(XdpTrunkline.name, XdpEcho.name)) > MAX_RATIO_TO_ECHO:
        yield f"at most {MAX_RATIO_TO_ECHO} times the CPU time of the AF_XDP echo"
    if XdpKnot.name in rounds and median(ratios(XdpTrunkline.name, XdpKnot.name)) >= 1:
        yield "less CPU time than Knot DNS with AF_XDP"
    if any(window.wrong for window in rounds[XdpTrunkline.name]):
        yield "no wrong answer under load"


def _spread(values: Sequence[float]) -> str:
    return f"{median(values):.2f} ({min(values):.2f}..{max(values):.2f})"


def _flood(server: Server, pair: Pair, seconds: float) -> Iterator[str]:
    """Random names, as fast as a core can send them, and no rate limit."""
    answer = server.workload.answer(plain_question(0))
    clients = Clients(server.port, domain_of(0), str(answer), server.host, CLIENTS_PREFIX)
    command = ["taskset", "--cpu-list", str(cores()[1]), str(LOAD), "flood", "random-names", "--zone", ZONE]
    command += ["--to", f"{server.host}:{server.port}", "--rate", "10000000", "--seconds", f"{seconds}", *THROUGH_XDP]

    async def run_clients() -> None:
        await asyncio.sleep(TIMEOUT / 2)
        await clients.run_for(seconds - 2 * TIMEOUT)

    with pair.client.entered(), subprocess.Popen(command, stdout=subprocess.PIPE) as flood:
        usable = os.sched_getaffinity(0)
        os.sched_setaffinity(0, {cores()[1]})  # real clients do not take the server's core
        asyncio.run(run_clients())
        os.sched_setaffinity(0, usable)
        counts = json.loads(flood.communicate()[0])
    print(f"{server.name}: flood of {counts['sent'] / seconds:,.0f}/s, {counts['answered'] / seconds:,.0f}/s answered")
    print(f"  well-behaved clients: UDP {clients.udp}; TCP {clients.tcp}")
    if isinstance(server, XdpTrunkline) and len(clients.udp.waits) < MIN_ANSWERED_SHARE * clients.udp.sent:
        yield f"{MIN_ANSWERED_SHARE:.0%} of the answers to well-behaved clients during a flood"


if __name__ == "__main__":
    main()
