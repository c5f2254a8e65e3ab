"""How soon all answers change when a data centre falls silent. Runs in its own network; needs root and nft.

Each name has its own server on each of three carriers, and the monitor of `scenario --within 30s`.
"""

from __future__ import annotations

import argparse
import json
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median
from typing import Any

from support.dns_client import DnsClient, Question
from support.node import WAIT_TIMEOUT, Node, print_row, wait_for, web_server
from support.veth import enter_new_network

from trunkline.documents.failover_time import detection_time
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE

TIMING = TIMINGS[USUAL_CHOICE]
CARRIERS = ("mobile", "telecom", "unicom")
MOBILE_USER = "221.130.33.52"

SILENCE_MOBILE = """
add table ip outage
add chain ip outage input { type filter hook input priority 0; }
add rule ip outage input ip daddr 127.10.0.0/16 drop
"""

SETTLING_SECONDS = 4 * TIMING.interval
"""After this time the checks of new servers are spread over their interval."""

POLL_SECONDS = 0.1


def main() -> None:
    """Fails if an answer changes later than the product promises."""
    parser = argparse.ArgumentParser(prog="site-outage", description=__doc__)
    parser.add_argument("--names", type=int, default=1000)
    parser.add_argument("--serve", default="", help="further options for the node, as in --serve='--max-checks 1000'")
    options = parser.parse_args()
    try:
        enter_new_network()
    except OSError as error:
        sys.exit(f"a network namespace cannot be created ({error.strerror}): run this as root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with tempfile.TemporaryDirectory() as folder, web_server() as (_, port):
        file = Path(folder) / "gtm.json"
        file.write_text(json.dumps(_configuration(options.names, port)))
        node = Node(Path(folder) / "state")
        node.options = tuple(shlex.split(options.serve))
        node.start()
        try:
            wait_for(node.is_ready, "ready node")
            node.run("apply", str(file))
            time.sleep(SETTLING_SECONDS)
            times = _failover_times(node, options.names)
        finally:
            node.stop()
    promise = detection_time(TIMING.interval, TIMING.timeout, TIMING.evaluation_count, TIMING.retry_interval)
    print_row("half of the answers have changed after", f"{median(times):.1f} s")
    print_row("all answers have changed after", f"{max(times):.1f} s")
    print_row("promised", f"{promise} s")
    if max(times) > promise:
        sys.exit("the promise is broken")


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


def _failover_times(node: Node, count: int) -> list[float]:
    """Silences Mobile's servers. Returns for each name the seconds until Mobile's users get another server."""
    unchanged: dict[Question, str] = {
        (f"n{number}.example.com", MOBILE_USER): _endpoint("mobile", number) for number in range(count)
    }
    times = []
    with DnsClient(node.dns) as client:
        if client.query_all(unchanged) != unchanged:
            sys.exit("a server is out before the failure: this machine is too slow for so many checks")
        subprocess.run(["nft", "--file", "-"], input=SILENCE_MOBILE, text=True, check=True)
        began = time.monotonic()
        while unchanged:
            time.sleep(POLL_SECONDS)
            answers = client.query_all(unchanged)
            elapsed = time.monotonic() - began
            if elapsed > WAIT_TIMEOUT:
                sys.exit(f"{len(unchanged)} answers have not changed within {WAIT_TIMEOUT:g} s")
            for question, answer in answers.items():
                if answer != unchanged[question]:
                    del unchanged[question]
                    times.append(elapsed)
    return times


if __name__ == "__main__":
    main()
