"""A node with a server at each of several sites, for the benchmark of the policy proximity."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from support.node import Node, wait_for

Fields = Mapping[str, object]

ZONE = "bench.example"

SITES = ("Washington DC", "Frankfurt", "Singapore", "San Jose", "Tokyo", "São Paulo", "Sydney")
"""A benchmark uses the first few, and refers to them by their numbers."""


def pool_of(site: int) -> str:
    """The name of a site's pool, and of its only address."""
    return f"site-{site}"


def endpoint_of(site: int) -> str:
    """The address of a site's server."""
    return f"127.1.1.{site + 1}"


def nearest_of(site_count: int) -> Fields:
    """The fields of an access domain that answers with the nearest of the first sites."""
    return {"policy": "proximity", "pools": [pool_of(site) for site in range(site_count)]}


def configuration(
    domains: Mapping[str, Fields], site_count: int, checked: Sequence[int], port: int, sites: Sequence[str] = SITES
) -> Fields:
    """These access domains, and a pool for each site. The `checked` sites have a monitor for this port."""
    addresses = []
    pools = []
    for site in range(site_count):
        monitors = ["web"] if site in checked else []
        addresses.append({"name": pool_of(site), "endpoint": endpoint_of(site), "monitors": monitors})
        pools.append({"name": pool_of(site), "site": sites[site], "addresses": [pool_of(site)]})
    # Sites fail in quick succession, and each must get its clients back at once.
    monitor = {"name": "web", "protocol": "http", "port": port, "interval": 1, "timeout": 1, "avoid_unsteady": False}
    return {
        "zones": [{"name": ZONE, "records": [{"name": "@", "type": "NS", "data": "ns1.example.net."}]}],
        "monitors": [monitor],
        "addresses": addresses,
        "pools": pools,
        "access_domains": [{"name": name, "enabled": True, **fields} for name, fields in domains.items()],
    }


@contextmanager
def configured_node(state: Path, sections: Fields) -> Iterator[Node]:
    """A new node that answers from this configuration."""
    file = state.with_suffix(".json")
    file.write_text(json.dumps(sections))
    node = Node(state)
    try:
        node.start()
        wait_for(node.is_ready, "ready node")
        node.run("apply", str(file))
        yield node
    finally:
        node.stop()
