"""How soon all answers change when a data centre falls silent, for all or for one carrier. Needs root, nft and nginx.

Each name has its own server on each of three carriers, and the monitor of `scenario --within 30s`. With --members
or --groups, the node reads the reports of stand-ins, which need little CPU time. That shows the node's own limit.
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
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

MOBILE_GROUP = 4242
"""The group ID of the real agents on China Mobile, by which the rules know their packets."""

RULES = """
add table ip outage
add chain ip outage output {{ type filter hook output priority 0; }}
add chain ip outage input {{ type filter hook input priority 0; }}
add rule ip outage output ip daddr 127.10.0.0/16 {only} meta mark set 1
add rule ip outage input meta mark 1 drop
"""

SILENCED = {"site": "", "carrier": f"meta skgid {MOBILE_GROUP}"}
"""For each fault: whose packets do not reach the servers on China Mobile."""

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

SETTLING_SECONDS = 4 * TIMING.interval
"""After this time the checks of new servers are spread over their interval."""

CALM_SECONDS = 3 * TIMING.interval

POLL_SECONDS = 0.05
NAMES_PER_POLL = 50
"""Asking for all names each time would take CPU time from the stand-ins, and add its own duration to the result."""


def main() -> None:
    """Fails if a healthy server is taken out, or if a failover is late. With other members, it may be late if `doctor`
    has warned."""
    options = _read_options()
    try:
        enter_new_network()
    except OSError as error:
        sys.exit(f"a network namespace cannot be created ({error.strerror}): run this as root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    unforeseen = []
    for count, fault in product(options.names, options.faults):
        print(f"\n{count} names, {options.members} other members, fault: {fault}; {PROMISE} s are promised", flush=True)
        runs = [_run(count, fault, options) for _ in range(options.runs)]
        for name in runs[0]:
            print_row(name.replace("_", " "), "  ".join(f"{figures[name]:.2f}" for figures in runs))
        worst = {name: max(figures[name] for figures in runs) for name in runs[0]}
        subject = f"{count} names" if fault == "site" else f"{count} names, {fault}"
        record(subject, addresses=count * len(CARRIERS), reports=_reports_per_second(count, options), **worst)
        late_runs = [figures for figures in runs if figures["failover_seconds"] > PROMISE]
        if not all(options.members and figures["gaps_of_doctor"] for figures in late_runs):
            unforeseen.append(count)
    if unforeseen:
        sys.exit(f"with {min(unforeseen)} names the promise is broken")


def _read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="site-outage", description=__doc__)
    parser.add_argument("--names", type=int, nargs="+", default=[1000], help="the sizes to measure")
    who = parser.add_mutually_exclusive_group()
    who.add_argument("--members", type=int, default=0, help="stand-ins that report too: a node, and then agents")
    who.add_argument("--groups", type=int, default=0, help="no node checks, but so many groups of three agents")
    parser.add_argument("--real-agents", action="store_true", help="agents are processes that really check")
    parser.add_argument("--faults", choices=SILENCED, nargs="+", default=["site"], help="each gets a new node")
    parser.add_argument("--runs", type=int, default=1, help="prints each run, and records the worst figures")
    parser.add_argument("--serve", default="", help="further options for the node, as in --serve='--max-checks 1000'")
    parser.add_argument("--protocol", choices=MONITORS, default="http", help="that of the real checks")
    parser.add_argument("--command", type=shlex.split, default=TRUNKLINE, help="runs another build of trunkline")
    options = parser.parse_args()
    if options.groups:
        options.members = 1 + options.groups * len(CARRIERS)
    if "carrier" in options.faults and options.members < 2:
        parser.error("only an agent sees the fault of a carrier: add --groups 2, or --members 4")
    return options


def _reports_per_second(count: int, options: argparse.Namespace) -> float:
    checking_locations = len(CARRIERS) if options.groups else 1 + options.members
    return float(count * len(CARRIERS) * checking_locations / TIMING.interval)


def _run(count: int, fault: str, options: argparse.Namespace) -> dict[str, float]:
    locations = [f"member{number}" for number in range(options.members)]
    agents = locations[1:]
    on_mobile = agents[:: len(CARRIERS)]
    real_agents = agents if options.real_agents else []
    with _running_node(count, locations, options) as node, ExitStack() as members:
        for agent in real_agents:
            members.enter_context(_running_agent(node, agent, is_on_mobile=agent in on_mobile))
        stand_ins = StandIns(node.client, [location for location in locations if location not in real_agents])
        members.enter_context(stand_ins.running())
        figures = _measure_calm(node, count)
        figures["microseconds_per_report"] = 1e6 * figures["calm_cores"] / _reports_per_second(count, options)

        subprocess.run(["nft", "--file", "-"], input=RULES.format(only=SILENCED[fault]), text=True, check=True)
        endpoints = frozenset(_endpoint("mobile", number) for number in range(count))
        stand_ins.silent = dict.fromkeys(locations if fault == "site" else on_mobile, endpoints)
        worked_before = node.worked()
        figures["failover_seconds"] = _seconds_until_all(node, count, are_moved=True)
        figures["cores_in_failure"] = (node.worked() - worked_before) / figures["failover_seconds"]

        subprocess.run(["nft", "delete table ip outage"], check=True)
        stand_ins.silent = {}
        figures["return_seconds"] = _seconds_until_all(node, count, are_moved=False)
    return figures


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
        configuration = _configuration(count, options.protocol) | _members(locations)
        if options.groups:
            _divide_checks(configuration, agents=locations[1:])
        file.write_text(json.dumps(configuration))
        node = Node(folder / "state", options.command)
        node.options = tuple(shlex.split(options.serve))
        node.start()
        try:
            wait_for(node.is_ready, "ready node")
            node.run("apply", str(file))
            yield node
        finally:
            node.stop()


@contextmanager
def _running_agent(node: Node, location: str, *, is_on_mobile: bool) -> Iterator[None]:
    address = ["--url", f"http://127.0.0.1:{node.http}", "--token-file", str(node.state / "token")]
    command = [*node.command, "agent", "--location", location, *address]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, group=MOBILE_GROUP if is_on_mobile else None) as agent:
        try:
            yield
        finally:
            agent.terminate()


def _measure_calm(node: Node, count: int) -> dict[str, float]:
    """`calm_load` is the busy share of the deciding thread, and `calm_cores` the CPU time of all threads."""
    time.sleep(SETTLING_SECONDS)
    worked_before = node.worked()
    time.sleep(CALM_SECONDS)
    cores = (node.worked() - worked_before) / CALM_SECONDS
    with node.client() as client:
        wait_for(lambda: _load(client) > 0, "load of the node")
        gaps = [gap for gap in client.doctor(full=False).gaps if gap.id.startswith(RULES_OF_LOAD)]
        load = _load(client)
        _require_passed_checks(client)
    if _moved(node, "mobile", range(count)):
        sys.exit("a server is out before the failure")
    return {"calm_load": load, "calm_cores": cores, "gaps_of_doctor": len(gaps)}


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


def _divide_checks(configuration: dict[str, Any], agents: Sequence[str]) -> None:
    """Gives each name its own monitor, as scenarios do, and gives the monitors to the groups of agents in turn."""
    size = len(CARRIERS)
    groups = cycle(agents[first : first + size] for first in range(0, len(agents), size))
    (model,) = configuration["monitors"]
    names = [f"web-{number}" for number in range(len(configuration["pools"]))]
    configuration["monitors"] = [{**model, "name": name, "places": next(groups)} for name in names]
    for position, address in enumerate(configuration["addresses"]):
        address["monitors"] = [names[position // size]]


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
