"""How soon all answers change when a data centre falls silent. Runs in its own network; needs root and nft.

Each name has its own server on each of three carriers, and the monitor of `scenario --within 30s`. With --members,
the node also reads the reports of stand-ins, which need little CPU time. That shows the limit of the node itself.
"""

from __future__ import annotations

import argparse
import json
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import cycle
from pathlib import Path
from typing import Any

from support.dns_client import DnsClient
from support.documents import CLIENTS
from support.figures import record
from support.node import WAIT_TIMEOUT, Node, print_row, wait_for, web_server
from support.veth import enter_new_network

from failover.stand_ins import StandIns
from trunkline.client import Client
from trunkline.documents.failover_time import detection_time
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE

TIMING = TIMINGS[USUAL_CHOICE]
CARRIERS = ("mobile", "telecom", "unicom")
PROMISE = detection_time(TIMING.interval, TIMING.timeout, TIMING.evaluation_count, TIMING.retry_interval)
RULES_OF_LOAD = ("busy_node", "too_many_checks")

SILENCE_MOBILE = """
add table ip outage
add chain ip outage input { type filter hook input priority 0; }
add rule ip outage input ip daddr 127.10.0.0/16 drop
"""

SETTLING_SECONDS = 6 * TIMING.interval
"""After this time the checks of new servers are spread over their interval."""

POLL_SECONDS = 0.3


def main() -> None:
    """Fails if a healthy server is taken out, or if a failover is late. With --members, it may be late if `doctor` has
    warned."""
    parser = argparse.ArgumentParser(prog="site-outage", description=__doc__)
    parser.add_argument("--names", type=int, nargs="+", default=[1000], help="the sizes to measure")
    parser.add_argument("--members", type=int, default=0, help="stand-ins that report too: a node, and then agents")
    parser.add_argument("--serve", default="", help="further options for the node, as in --serve='--max-checks 1000'")
    options = parser.parse_args()
    try:
        enter_new_network()
    except OSError as error:
        sys.exit(f"a network namespace cannot be created ({error.strerror}): run this as root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    locations = [f"member{number}" for number in range(options.members)]
    unforeseen = []
    for count in options.names:
        print(f"\n{count} names, {options.members} other members; {PROMISE} s are promised", flush=True)
        with _running_node(count, locations, shlex.split(options.serve)) as node:
            stand_ins = StandIns(node.client, locations)
            with stand_ins.running():
                figures = _measure(node, stand_ins, count)
        addresses = count * len(CARRIERS)
        reports = addresses * (1 + options.members) / TIMING.interval
        record(f"{count} names", addresses=addresses, reports=reports, **figures)
        for name, value in figures.items():
            print_row(name.replace("_", " "), f"{value:.2f}")
        is_foreseen = options.members and figures["gaps_of_doctor"]
        if figures["failover_seconds"] > PROMISE and not is_foreseen:
            unforeseen.append(count)
    if unforeseen:
        sys.exit(f"with {min(unforeseen)} names the promise is broken")


@contextmanager
def _running_node(count: int, locations: Sequence[str], options: Sequence[str]) -> Iterator[Node]:
    with tempfile.TemporaryDirectory() as folder, web_server() as (_, port):
        file = Path(folder) / "gtm.json"
        file.write_text(json.dumps(_configuration(count, port) | _members(locations)))
        node = Node(Path(folder) / "state")
        node.options = tuple(options)
        node.start()
        try:
            wait_for(node.is_ready, "ready node")
            node.run("apply", str(file))
            yield node
        finally:
            node.stop()


def _measure(node: Node, stand_ins: StandIns, count: int) -> dict[str, float]:
    time.sleep(SETTLING_SECONDS)
    with node.client() as client:
        wait_for(lambda: _load(client) > 0, "load of the node")
        gaps = [gap for gap in client.doctor(full=False).gaps if gap.id.startswith(RULES_OF_LOAD)]
        load = _load(client)
    if _moved(node, "mobile", count):
        sys.exit("a server is out before the failure")

    subprocess.run(["nft", "--file", "-"], input=SILENCE_MOBILE, text=True, check=True)
    stand_ins.silent = frozenset(_endpoint("mobile", number) for number in range(count))
    worked_before = node.worked()
    failover = _seconds_until_all(node, count, are_moved=True)
    cores = (node.worked() - worked_before) / failover

    subprocess.run(["nft", "delete table ip outage"], check=True)
    stand_ins.silent = frozenset()
    return {
        "calm_load": load,
        "gaps_of_doctor": len(gaps),
        "cores_in_failure": cores,
        "failover_seconds": failover,
        "return_seconds": _seconds_until_all(node, count, are_moved=False),
    }


def _load(client: Client) -> float:
    (member,) = client.nodes()
    return member.upkeep.load if member.upkeep else 0.0


def _endpoint(carrier: str, number: int) -> str:
    return f"127.{10 + CARRIERS.index(carrier)}.{number // 250}.{1 + number % 250}"


def _configuration(count: int, port: int) -> dict[str, Any]:
    addresses = []
    pools = []
    domains = []
    for number in range(count):
        members = []
        for carrier in CARRIERS:
            name = f"{carrier}-{number}"
            addresses.append({"name": name, "endpoint": _endpoint(carrier, number), "monitors": ["web"]})
            members.append({"address": name, "lines": [carrier, "default"] if carrier == "telecom" else [carrier]})
        pool = f"pool-{number}"
        pools.append({"name": pool, "policy": "source_nearest", "addresses": members})
        domains.append({"name": f"n{number}.example.com", "ttl": TIMING.ttl, "enabled": True, "pools": [pool]})
    return {
        "zones": [{"name": "example.com", "records": [{"type": "NS", "data": "ns1.example.net."}]}],
        "monitors": [{"name": "web", "protocol": "http", "port": port, **TIMING.monitor_fields()}],
        "addresses": addresses,
        "pools": pools,
        "access_domains": domains,
    }


def _members(locations: Sequence[str]) -> dict[str, Any]:
    """Each agent is on a carrier, and decides for its users."""
    if not locations:
        return {}
    second_node, *agents = locations
    on_carriers = [{"name": agent, "lines": [carrier]} for agent, carrier in zip(agents, cycle(CARRIERS))]
    return {"places": [{"name": second_node}, *on_carriers], "settings": [{"name": "global", "by_line": True}]}


def _seconds_until_all(node: Node, count: int, *, are_moved: bool) -> float:
    """Waits until Mobile's users of all names are moved, or back. Meanwhile the other users must keep their servers."""
    began = time.monotonic()
    for carrier in cycle(CARRIERS[1:]):
        if _moved(node, carrier, count):
            sys.exit(f"a healthy server on {carrier} was taken out")
        moved = _moved(node, "mobile", count)
        if moved == (count if are_moved else 0):
            break
        if time.monotonic() > began + WAIT_TIMEOUT:
            sys.exit(f"after {WAIT_TIMEOUT:g} s, Mobile's users of {moved} names are moved")
        time.sleep(POLL_SECONDS)
    return time.monotonic() - began


def _moved(node: Node, carrier: str, count: int) -> int:
    """For how many names the users of a carrier get the server of another."""
    usual = {(f"n{number}.example.com", CLIENTS[carrier]): _endpoint(carrier, number) for number in range(count)}
    with DnsClient(node.dns) as client:
        answers = client.query_all(usual)
    if not all(answers.values()):
        sys.exit("a response has no address")
    return sum(answer != usual[question] for question, answer in answers.items())


if __name__ == "__main__":
    main()
