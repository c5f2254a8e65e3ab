"""Three nodes over three members of etcd: how long until all answer by a change, and how soon a new node does.

python bench/cluster.py [ACCESS_DOMAINS [CHANGES]]. It fails if a
limit is exceeded: the limits are those for a site with a round trip of a few milliseconds.
"""

from __future__ import annotations

import shutil
import signal
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path

import dns.edns
import dns.exception
import dns.message
import dns.query
import httpx

sys.path.insert(0, str(Path(__file__).parents[1] / "examples" / "cluster"))

from run import CARRIERS, MOBILE_USER, NODES, Cluster  # the example's processes

from trunkline.client import Client

TIMEOUT = 60.0
FAILOVERS = 100
WRITE_LIMIT, REPORT_LIMIT, JOIN_LIMIT = 1.0, 0.1, 10.0
"""Seconds: 99 % of writes until all nodes answer by them; 99 % of failovers from the first to the last node; a new node
until it answers."""

NAME = "gtm.example.com"


def main(domains: int = 10_000, changes: int = 200) -> None:
    """Prints a line for each measurement; exits with 1 if one exceeds its limit."""
    folder = Path(tempfile.mkdtemp(prefix="trunkline-cluster-"))
    cluster = Cluster(folder)
    try:
        with cluster.running():
            _add_domains(cluster, domains)
            results = [
                _report(f"write → all nodes, {changes} writes", _writes(cluster, changes), WRITE_LIMIT),
                _report(f"first → last node at {FAILOVERS} failovers", _failovers(cluster), REPORT_LIMIT),
                _report("new node → answers", [_join(cluster)], JOIN_LIMIT),
            ]
            print(f"etcd: {_etcd_size(cluster) / 1e6:.1f} MB")
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    sys.exit(0 if all(results) else 1)


def _add_domains(cluster: Cluster, count: int) -> None:
    """Access domains at the first node that use servers of their own: a server on which all names depend would show how
    long their answers take to work out, and not how soon nodes follow each other."""
    with _client(cluster, "ns1") as client:
        domain = {"type": "A", "enabled": True, "pools": [{"pool": "Others"}]}
        documents = {
            "addresses": [{"name": "other", "endpoint": "127.4.4.4"}],
            "pools": [{"name": "Others", "addresses": ["other"]}],
            "access_domains": [{"name": f"d{number}.example.com", **domain} for number in range(count)],
        }
        started = time.monotonic()
        revision = _apply(cluster, documents)
        client.nodes(revision, 60)
        print(f"{count:,} access domains at all nodes after {time.monotonic() - started:.1f} s")


def _apply(cluster: Cluster, documents: object) -> int:
    url = f"http://127.0.0.1:{cluster.http['ns1']}"
    token = (cluster.state / "ns1" / "token").read_text().strip()
    sent = {"json": documents, "headers": {"Authorization": f"Bearer {token}"}, "timeout": 600}
    found = httpx.post(f"{url}/v1/apply", **sent)
    found.raise_for_status()
    return int(found.json()["revision"])


def _writes(cluster: Cluster, count: int) -> list[float]:
    """Seconds from the response to a write until the last node answers by it; the writers take turns."""
    found = []
    clients = [_client(cluster, name) for name in NODES]
    for number in range(count):
        ttl = 60 + number % 2
        clients[number % len(clients)].patch("access_domain", f"{NAME}/A", {"ttl": ttl})
        started = time.monotonic()
        moments = _wait_at_all(cluster, lambda response, ttl=ttl: response.answer[0].ttl == ttl)
        found.append(max(max(moments) - started, 0.0))
    for client in clients:
        client.close()
    return found


def _failovers(cluster: Cluster) -> list[float]:
    """Seconds between the first and the last node that moves users away from a dead server."""
    found = []
    mobile = CARRIERS["mobile"]
    for _ in range(FAILOVERS):
        cluster.servers.signal_server("mobile", signal.SIGKILL)
        moments = _wait_at_all(cluster, lambda response: mobile not in str(response))
        found.append(max(moments) - min(moments))
        cluster.servers.start_server("mobile")
        _wait_at_all(cluster, lambda response: mobile in str(response))
    return found


def _join(cluster: Cluster) -> float:
    """Seconds until a fourth node, with an empty state folder, answers as the others do."""
    wanted = cluster.answer("ns1")
    cluster.add_node("ns4")
    started = time.monotonic()
    cluster.start_node("ns4")
    _wait_at_all(cluster, lambda response: wanted in str(response), ["ns4"])
    return time.monotonic() - started


def _wait_at_all(
    cluster: Cluster, is_so: Callable[[dns.message.Message], bool], names: Sequence[str] = NODES
) -> list[float]:
    """When each node's response was so for the first time."""
    moments: dict[str, float] = {}

    def wait(name: str) -> None:
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline:
            query = dns.message.make_query(NAME, "A", options=[dns.edns.ECSOption(MOBILE_USER, 32)])
            try:
                response = dns.query.udp(query, "127.0.0.1", timeout=0.5, port=cluster.dns[name])
            except (dns.exception.Timeout, OSError):
                continue
            if response.answer and is_so(response):
                moments[name] = time.monotonic()
                return
            time.sleep(0.001)

    threads = [threading.Thread(target=wait, args=(name,)) for name in names]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if len(moments) < len(names):
        raise SystemExit(f"{set(names) - moments.keys()} did not follow within {TIMEOUT:g} s")
    return list(moments.values())


def _report(what: str, seconds: Sequence[float], limit: float) -> bool:
    ordered = sorted(seconds)
    last = ordered[min(len(ordered) - 1, int(len(ordered) * 0.99))]
    verdict = "" if last <= limit else f"; MORE than {limit * 1000:.0f} ms"
    print(f"{what}: median {statistics.median(ordered) * 1000:.0f} ms, 99 % {last * 1000:.0f} ms{verdict}", flush=True)
    return last <= limit


def _etcd_size(cluster: Cluster) -> float:
    """Bytes of the database of one member."""
    text = httpx.get(f"{cluster.etcd_url}/metrics").text
    line = next(one for one in text.splitlines() if one.startswith("etcd_mvcc_db_total_size_in_bytes "))
    return float(line.split()[1])


def _client(cluster: Cluster, name: str) -> Client:
    token = (cluster.state / name / "token").read_text().strip()
    return Client(f"http://127.0.0.1:{cluster.http[name]}", token)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:3]))
