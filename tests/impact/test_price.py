"""The estimate of what checks cost a server, and the cheapest remedy for a high price."""

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.node_documents import ClusterNode
from trunkline.impact.gaps.installation import Installation
from trunkline.impact.gaps.rules import examine
from trunkline.impact.price import Costs, price_notes, server_prices, tasks_by_server

PAGE = CheckCost(1, 12_000, 8000, is_compressed=True)


def company(copies: int = 1, shared: int = 0, agents: int = 3) -> Config:
    """Two servers with both IP versions, and two nodes."""
    documents: list[Document] = [given.zone(), *(ClusterNode(name=name, joined=0) for name in ("ns1", "ns2"))]
    documents += [Location(name=f"agent{number}") for number in range(agents)]
    for name in (f"n{number}.example.com" for number in range(copies)):
        documents.append(given.monitor(name, protocol="https", host=name, interval=5))
        for type_, version, prefix in (("A", "IPv4", "192.0.2."), ("AAAA", "IPv6", "2001:db8::")):
            pool = f"{name} {type_}"
            addresses = [given.address(f"{pool} {end}", prefix + end, monitors=[name], server=end) for end in "12"]
            documents += [*addresses, given.pool(pool, [address.name for address in addresses], type=version)]
            for user in (name, *(f"s{number}.{name}" for number in range(shared))):
                documents.append(given.domain(user, [pool], type=type_, public_names=[user]))
    return given.config(documents)


def costs_of(config: Config, cost: CheckCost | None) -> Costs:
    return {task: cost for tasks in tasks_by_server(config, config.addresses).values() for task in tasks if cost}


@pytest.mark.parametrize(
    ("size", "cost", "parts"),
    [
        ({}, PAGE, ["each of 1, 2 about 2 requests/s", "0.19 Mbit/s", "62 GB a month"]),
        ({}, None, ["about 2 requests/s; the traffic is unknown"]),
        ({}, PAGE.plus(PAGE), ["about 4 requests/s", "0.38 Mbit/s"]),
        ({"copies": 10}, PAGE, ["about 20 requests/s", "1.9 Mbit/s"]),
        ({"shared": 19}, PAGE, ["about 2.3 requests/s", "every 5 minutes"]),
        ({"shared": 1000}, PAGE, ["about 3.3 requests/s", "0.23 Mbit/s", "every 50 minutes"]),
    ],
)
def test_the_price_counts_all_locations_addresses_and_names(
    size: dict[str, int], cost: CheckCost | None, parts: list[str]
) -> None:
    config = company(**size)
    prices = server_prices(config, "ns1", tasks_by_server(config, config.addresses), costs_of(config, cost))
    notes = "\n".join(map(str, price_notes(prices)))
    assert [part for part in parts if part not in notes] == []


def test_sharing_is_not_advised_for_names_whose_checks_differ() -> None:
    config = company(copies=4)
    monitors = [monitor.model_copy(update={"path": f"/{name}"}) for name, monitor in config.monitors.items()]
    config = config.changed(monitors, (), 2)
    (gap,) = examine(Installation(config, 0, "ns1", "", (), check_costs=costs_of(config, PAGE)), ["costly_checks"]).gaps
    assert (gap.remedy_reason.code, gap.commands) == ("close_by_small_page", ())


@pytest.mark.parametrize(
    ("size", "cost", "remedy"),
    [
        ({"shared": 100}, PAGE, ""),
        ({"copies": 2}, PAGE, ""),
        ({"copies": 3}, PAGE, "trunkline share --pools-of n0.example.com"),
        ({"copies": 10}, None, "trunkline share --pools-of n0.example.com"),
        ({}, CheckCost(1, 39_000, 35_000), "enable gzip"),
        ({}, CheckCost(1, 39_000, 35_000, is_compressed=True), "a small page, or its method to HEAD"),
        ({"agents": 30}, CheckCost(1, 4000), "fewer locations"),
    ],
)
def test_a_high_price_is_one_gap_with_the_cheapest_remedy(
    size: dict[str, int], cost: CheckCost | None, remedy: str
) -> None:
    config = company(**size)
    gaps = examine(Installation(config, 0, "ns1", "", (), check_costs=costs_of(config, cost)), ["costly_checks"]).gaps
    assert [remedy in " ".join([gap.remedy, *gap.commands]) for gap in gaps] == ([True] if remedy else [])
