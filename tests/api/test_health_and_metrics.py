"""Liveness, readiness and metrics."""

import re
import socket
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import dns.message
import dns.query
import httpx
import pytest

from tests.support.given import TUTORIAL, address, domain, monitor, override, pool, zone
from tests.support.node_process import NodeProcess, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.client import Client
from trunkline.documents.reading.read import read_texts
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotReady, StoreUnreadable


def metrics(node: NodeProcess) -> dict[str, float]:
    text = httpx.get(f"{node.url}/metrics", verify=False, timeout=TIMEOUT).text
    return {name: float(value) for name, value in re.findall(r"^([^#\s].*) (\S+)$", text, re.MULTILINE)}


def test_a_ready_node_reports_it(node: NodeProcess) -> None:
    assert httpx.get(f"{node.url}/healthz", verify=False, timeout=TIMEOUT).json() == {"alive": True}
    ready = httpx.get(f"{node.url}/readyz", verify=False, timeout=TIMEOUT)
    assert (ready.status_code, ready.json()["ready"]) == (200, True)


def test_new_secondary_zone_does_not_make_a_node_unhealthy(tmp_path: Path) -> None:
    """On the shared node, the problem of the failed transfer would last into the next tests."""
    waiting = Zone(name="a.example", primaries=("127.0.0.1:9",))  # nothing listens there
    with running_node(tmp_path) as process, process.client() as gtm:
        gtm.apply([zone(), waiting])
        assert gtm.answering().query == "example.com SOA"
        gtm.delete("zone", zone().name)
        assert gtm.answering().query == ". SOA"


@pytest.mark.timers
def test_metrics_show_available_addresses(node: NodeProcess, gtm: Client) -> None:
    gtm.apply([zone(), address("up"), pool("P", ["up"]), domain(pools=["P"]), address("down", "192.0.2.2")])
    gtm.put(override("down", "down"))
    samples = metrics(node)
    assert samples['trunkline_address_up{address="up"}'] == 1
    assert samples['trunkline_address_up{address="down"}'] == 0
    assert samples['trunkline_address_enabled{address="up"}'] == 1
    assert samples['trunkline_address_enabled{address="down"}'] == 0
    assert samples['trunkline_pool_available{pool="P"}'] == samples['trunkline_pool_enabled{pool="P"}'] == 1
    assert samples['trunkline_access_domain_available{name="gtm.example.com",type="A"}'] == 1
    assert samples["trunkline_ready"] == 1
    assert samples["trunkline_disk_free_bytes"] > 0
    assert "trunkline_store_bytes" in samples
    assert samples["trunkline_revision"] == samples["trunkline_store_revision"] == gtm.documents().revision


def test_labels_come_from_documents_only(node: NodeProcess, gtm: Client) -> None:
    gtm.apply([zone(), address("a"), pool("P", ["a"]), domain(pools=["P"])])
    before = metrics(node)
    for name in ("gtm.example.com", "no-such-name.example.com"):
        dns.query.udp(dns.message.make_query(name, "A"), "127.0.0.1", TIMEOUT, int(node.dns.rpartition(":")[2]))
    after = metrics(node)
    assert after.keys() == before.keys()
    assert (
        after['trunkline_dns_queries_total{transport="udp"}'] > before['trunkline_dns_queries_total{transport="udp"}']
    )


def test_probe_queries_are_not_counted_as_traffic(node: NodeProcess, gtm: Client) -> None:
    gtm.apply([zone(), address("a"), pool("P", ["a"]), domain(pools=["P"])])
    before = query_metrics(node)
    traffic = gtm.traffic()
    assert {row.rcode for row in gtm.probe("gtm.example.com")} == {"NOERROR"}
    gtm.probe("www.example.net")
    assert query_metrics(node) == before
    assert replace(gtm.traffic(), at=0.0, queries_per_second=0.0) == replace(traffic, at=0.0, queries_per_second=0.0)


def query_metrics(node: NodeProcess) -> dict[str, float]:
    """The metrics of queries and responses."""
    return {name: value for name, value in metrics(node).items() if "_dns_" in name or "_queries" in name}


@pytest.fixture
def silent() -> Iterator[int]:
    """A port that accepts connections and never sends anything."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()[1]


@pytest.mark.slow
def test_a_node_that_waits_for_its_first_checks_is_not_ready(tmp_path: Path, silent: int) -> None:
    slow = monitor(protocol="http", port=silent, timeout=60)
    with running_node(tmp_path) as process, process.client() as client:
        client.apply([slow, address("slow", "127.0.0.1", monitors=["web"])])
    (tmp_path / "snapshot.bin").unlink(missing_ok=True)
    with running_node(tmp_path, until="DNS on") as process, process.client() as client:
        answer = httpx.get(f"{process.url}/readyz", verify=False, timeout=TIMEOUT)
        assert (answer.status_code, answer.json()["ready"]) == (503, False)
        with pytest.raises((NotReady, StoreUnreadable)):
            client.plan([])


def test_readiness_names_problems_only_to_this_machine_or_a_token(gtm: Client, http: httpx.Client) -> None:
    gtm.apply({"contact_groups": [{"name": "dead", "channels": [{"url": "json://127.0.0.1:1/"}]}]})
    gtm.test_contact_group("dead")
    url = http.base_url.join("/readyz")
    eventually(lambda: "channel_fails" in httpx.get(url, verify=False, timeout=TIMEOUT).text)
    stranger = {"X-Forwarded-For": "192.0.2.7"}
    response = httpx.get(url, headers=stranger, verify=False, timeout=TIMEOUT)
    assert (response.status_code, response.json()["problems"]) == (200, [])
    assert "channel_fails" in http.get(url, headers=stranger).text


def test_the_tutorial_can_be_applied_over_http(gtm: Client) -> None:
    applied = gtm.apply(text.document for text in read_texts([("gtm.yaml", TUTORIAL.read_text())]))
    assert len(applied.documents) == 10
    assert applied.published
