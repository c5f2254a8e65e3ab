"""How soon all answers change when a data centre falls silent. Needs root, nft and nginx.

Each name has its own server on each of three carriers, and the monitor of `scenario --within 30s`. With --members,
the node also reads the reports of stand-ins, which need little CPU time. That shows the limit of the node itself.
"""

from __future__ import annotations

import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from itertools import cycle, product
from pathlib import Path
from typing import Any

from support.certificates import write_certificates
from support.dns_client import DnsClient
from support.documents import CLIENTS
from support.figures import record
from support.node import TRUNKLINE, WAIT_TIMEOUT, Node, print_row, wait_for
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

NGINX = """
daemon off; master_process off; pid nginx.pid;
events { worker_connections 1000; }
http {
    access_log off;
    server {
        listen 80; listen 443 ssl;
        ssl_protocols TLSv1.3; ssl_ecdh_curve X25519; ssl_certificate chain.pem; ssl_certificate_key web.key;
        return 200 ok;
    }
}
"""

MONITORS: dict[str, dict[str, Any]] = {
    "http": {"protocol": "http"},
    "https": {"protocol": "https", "host": "www.example.com", "verify": True},
}

SETTLING_SECONDS = 6 * TIMING.interval
"""After this time the checks of new servers are spread over their interval."""

POLL_SECONDS = 0.05
NAMES_PER_POLL = 50
"""Asking for all names each time would take CPU time from the stand-ins, and add its own duration to the result."""


def main() -> None:
    """Fails if a healthy server is taken out, or if a failover is late. With --members, it may be late if `doctor` has
    warned."""
    parser = argparse.ArgumentParser(prog="site-outage", description=__doc__)
    parser.add_argument("--names", type=int, nargs="+", default=[1000], help="the sizes to measure")
    parser.add_argument("--members", type=int, default=0, help="stand-ins that report too: a node, and then agents")
    parser.add_argument("--serve", default="", help="further options for the node, as in --serve='--max-checks 1000'")
    parser.add_argument("--protocol", choices=MONITORS, default="http", help="that of the node's checks")
    parser.add_argument("--command", type=shlex.split, default=TRUNKLINE, help="runs another build of trunkline")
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
        with _running_node(count, locations, options) as node:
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
def _web_servers() -> Iterator[Path]:
    """One nginx on all addresses, and its folder. Processes that start later trust its certificate."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_certificates(folder)
        os.environ["SSL_CERT_FILE"] = str(folder / "root.pem")
        os.environ["OPENSSL_CONF"] = os.devnull  # a machine's choice of the key exchange can triple the CPU time
        (folder / "nginx.conf").write_text(NGINX)
        with subprocess.Popen(["nginx", "-p", folder, "-c", "nginx.conf", "-e", "stderr"]) as nginx:
            try:
                wait_for((folder / "nginx.pid").exists, "web server")
                yield folder
            finally:
                nginx.terminate()


@contextmanager
def _running_node(count: int, locations: Sequence[str], options: argparse.Namespace) -> Iterator[Node]:
    with _web_servers() as folder:
        file = folder / "gtm.json"
        file.write_text(json.dumps(_configuration(count, options.protocol) | _members(locations)))
        node = Node(folder / "state", options.command)
        node.options = tuple(shlex.split(options.serve))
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
        _require_passed_checks(client)
    if _moved(node, "mobile", range(count)):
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


def _require_passed_checks(client: Client) -> None:
    """The stand-ins outvote the node, so the answers do not show if its own checks fail."""
    for task in client.checks([f"{carrier}-0" for carrier in CARRIERS]):
        if all(check.failed for check in task.checks):
            sys.exit(f"before the failure, no check of {task.address} has passed at the location {task.place}")


def _load(client: Client) -> float:
    (member,) = client.nodes()
    return member.upkeep.load if member.upkeep else 0.0


def _endpoint(carrier: str, number: int) -> str:
    return f"127.{10 + CARRIERS.index(carrier)}.{number // 250}.{1 + number % 250}"


def _configuration(count: int, protocol: str) -> dict[str, Any]:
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
        "monitors": [{"name": "web", **MONITORS[protocol], **TIMING.monitor_fields()}],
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
    all_numbers = range(count)
    others = cycle(product(CARRIERS[1:], all_numbers[::NAMES_PER_POLL]))
    awaited = list(all_numbers)
    while awaited:
        asked = awaited[:NAMES_PER_POLL]
        moved = _moved(node, "mobile", asked)
        unchanged = [number for number in asked if (number in moved) != are_moved]
        awaited[:NAMES_PER_POLL] = unchanged
        if time.monotonic() > began + WAIT_TIMEOUT:
            sys.exit(f"after {WAIT_TIMEOUT:g} s, the answers of up to {len(awaited)} names have not changed")
        if len(unchanged) == len(asked):
            carrier, first = next(others)
            if _moved(node, carrier, all_numbers[first : first + NAMES_PER_POLL]):
                sys.exit(f"a healthy server on {carrier} was taken out")
            time.sleep(POLL_SECONDS)
    seconds = time.monotonic() - began
    if len(_moved(node, "mobile", all_numbers)) != (count if are_moved else 0):
        sys.exit("an answer has changed back")
    return seconds


def _moved(node: Node, carrier: str, numbers: Iterable[int]) -> set[int]:
    """The numbers of the names for which the users of a carrier get the server of another."""
    questions = {number: (f"n{number}.example.com", CLIENTS[carrier]) for number in numbers}
    with DnsClient(node.dns) as client:
        answers = client.query_all(questions.values())
    if not all(answers.values()):
        sys.exit("a response has no address")
    return {number for number, question in questions.items() if answers[question] != _endpoint(carrier, number)}


if __name__ == "__main__":
    main()
