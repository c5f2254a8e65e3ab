"""A resolver that caches by client subnet gives nobody the site of another country or state."""

from collections.abc import Iterator
from pathlib import Path
from random import Random

import dns.edns

from tests.support.given import addresses, domain, pool, zone
from tests.support.processes import addresses_of, running_node
from tests.support.unbound_process import running_unbound
from tests.support.waiting import eventually
from trunkline.client.line_table import run_job
from trunkline.line_tables.tables import LineTables
from trunkline.lines.networks import to_address
from trunkline.lines.table import LineTable
from trunkline.steering.site_orders import orders_of_centres

NAME = "www.example.com"
SITES = ("Oregon", "Ohio", "Virginia", "Berlin", "Paris")
ENDPOINTS = {
    line: f"192.0.2.{order[0] + 1}"
    for line, order in orders_of_centres(SITES).items()
    if line.startswith(("os_namerica_us", "os_euro_de", "os_euro_fr"))
}
PREFIXES = {32: 24, 128: 56}
SUBNET_CACHE = (
    'module-config: "subnetcache iterator"',
    "client-subnet-always-forward: yes",
    "max-ecs-tree-size-ipv4: 10000",
    "max-ecs-tree-size-ipv6: 10000",
)


def clients_at_borders(table: LineTable) -> Iterator[tuple[dns.edns.ECSOption, str]]:
    """The subnets on both sides of some borders between the lines of ENDPOINTS, each with its site's endpoint."""
    endpoints = [next(filter(None, map(ENDPOINTS.get, lines)), None) for lines in table.classes]
    for ranges in table.client_classes.halves:
        prefix = PREFIXES[ranges.bits]
        size = 1 << (ranges.bits - prefix)
        borders = []
        for position in range(1, len(ranges) - 1):
            below, above = (endpoints[ranges.classes[side]] for side in (position - 1, position))
            if below and above and below != above:
                edges = [ranges.first(position + step) for step in (-1, 0, 1)]
                if all(edge % size == 0 for edge in edges):
                    borders.append(((edges[1] - size, below), (edges[1], above)))
        for sides in Random(1).sample(borders, 60):
            for first, endpoint in sides:
                yield dns.edns.ECSOption(str(to_address(ranges.bits, first)), prefix), endpoint


def test_neighbours_across_a_border_get_their_own_sites_from_the_cache(tmp_path: Path) -> None:
    pools = [pool(site, [site], site=site) for site in SITES]
    steered = domain(NAME, SITES, policy="proximity", ttl=600)
    with running_node(tmp_path / "state") as node:
        eventually(node.is_ready)
        with node.client() as api:
            api.apply([zone(), *addresses(*SITES), *pools, steered])
            run_job(api, "POST", "divide", {"country": ["us"]}, lambda *_: None)
        clients = list(clients_at_borders(LineTables(node.state / "lines").current.table))
        Random(1).shuffle(clients)
        expected = [{endpoint} for _, endpoint in clients]
        assert set.union(*expected) == set(ENDPOINTS.values())
        stubs = {"example.com": (node.host, node.dns)}
        with running_unbound(tmp_path / "unbound", stubs=stubs, settings=SUBNET_CACHE) as unbound:

            def answers() -> list[set[str]]:
                return [addresses_of(unbound.resolve(NAME, options=[subnet])) for subnet, _ in clients]

            assert answers() == expected
            node.end()  # now only the cache can answer
            assert answers() == expected
