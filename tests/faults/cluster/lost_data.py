"""etcd loses all its data, and clients write before the nodes can have noticed."""

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from time import monotonic, sleep

from tests.faults.cluster.site import Site

REMEDY = "trunkline nodes move-store"

WITHIN = 45.0
"""Seconds in which each node must refuse writes with the remedy, on a busy machine too."""


def empty_etcd(sites: Sequence[Site]) -> None:
    """All members begin anew."""
    for site in sites:
        site.etcd.kill()
    for site in sites:
        site.etcd.lose_data()
        site.etcd.start()


def wrong_refusals(sites: Sequence[Site]) -> list[str]:
    """Writes at all nodes at once. Returns what is wrong with their responses."""
    with ThreadPoolExecutor(len(sites)) as threads:
        return [fault for fault in threads.map(_wrong_refusal, sites) if fault]


def _wrong_refusal(site: Site) -> str:
    """Empty if each write is refused, soon with the remedy, which the node then reports as a problem too."""
    node = site.node
    address = {"name": "after-the-loss", "endpoint": "127.0.0.9"}
    deadline = monotonic() + WITHIN
    while monotonic() < deadline:
        reply = node.api.request("PUT", f"/v1/addresses/{address['name']}", address, within=WITHIN)
        if reply.status != 503:
            return f"{node.name} does not refuse a write after etcd lost its data: {reply.status} {reply.text[:200]}"
        if REMEDY in reply.text and REMEDY in node.api.request("GET", "/v1/status").text:
            return ""
        sleep(0.2)
    return f"{node.name} does not name the remedy {WITHIN:g} s after etcd lost its data"
