"""`explain`, `probe` and `compare` describe what the engine of a running node answers."""

import time
from collections import Counter
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager
from itertools import product
from pathlib import Path
from random import Random
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, MOBILE, TELECOM, UP, NodeHarness, web
from tests.support.sites import KEY, Sites, carrier_domain, sites
from tests.support.waiting import wait_until
from trunkline.compare.this_node import expected_from
from trunkline.control.diagnostics.engine_query import query_engine
from trunkline.control.diagnostics.explain import explain, explain_at
from trunkline.control.diagnostics.probe import probe
from trunkline.documents.document import Document
from trunkline.health.demand import Demand
from trunkline.results.diagnostics import Explanation
from trunkline.snapshot.compile import steered_key

pytestmark = pytest.mark.anyio

ZONE = "example.com"
NAME = "gtm.example.com"
CDN = "cdn.example.net"
EMPTY_CDN = "empty.example.net"
"""A host that exists, but has no IP address."""


@asynccontextmanager
async def node_with(folder: Path, documents: Iterable[Document]) -> AsyncIterator[NodeHarness]:
    """A node with a DNS port. The checks of 192.0.2.1 fail, and all others succeed."""
    harness = NodeHarness(folder, listens=True)
    for number in range(1, 6):
        harness.prober.set_result(f"192.0.2.{number}", DOWN if number == 1 else UP)
    harness.resolver.set(CDN, "198.51.100.1", "198.51.100.2")
    harness.resolver.set(CDN, "198.51.100.3", line="mobile")
    harness.resolver.set(CDN, type_="AAAA")
    harness.resolver.set(EMPTY_CDN)
    await harness.put(*documents)
    try:
        async with harness.running():
            await harness.first_checks()
            yield harness
    finally:
        harness.engine.stop()


async def agree_on(harness: NodeHarness, demand: Demand) -> None:
    harness.node.traffic.agreement.decide(demand)
    await wait_until(lambda: harness.node.published.compiled.demand is demand)


def probabilities(explanation: Explanation) -> dict[str, float]:
    assert explanation.records is not None
    return {record.data: record.probability for record in explanation.records}


def shares_for_compare(harness: NodeHarness, explanation: Explanation) -> dict[str, float | None]:
    config = harness.node.published.compiled.config
    expected = expected_from(explanation, config.zones[ZONE], config)
    return {record.data: share for record, share in expected.shares.items()}


def with_empty_host(**pool_fields: Any) -> list[Document]:
    members = [{"address": "empty", "weight": 100}, "origin"]
    return [
        given.zone(),
        given.address("empty", EMPTY_CDN, flatten=True, mode="manual", manual_status="available"),
        given.address("origin", "192.0.2.2"),
        given.pool("Shop", members, **pool_fields),
        given.domain(NAME, ["Shop"]),
    ]


async def test_probe_names_no_sticky_member_whose_host_has_no_ip_address(tmp_path: Path) -> None:
    async with node_with(tmp_path, with_empty_host(policy="weight", sticky=True)) as harness:
        (row,) = await probe(harness.node, NAME, lines=["mobile"])
        assert row.answer == ("192.0.2.2",)
        assert row.because.endswith("gets origin")


async def test_an_explanation_of_the_past_chooses_the_hosts_that_its_answer_has(tmp_path: Path) -> None:
    async with node_with(tmp_path, with_empty_host()) as harness:
        await wait_until(lambda: harness.store.last_per_subject("standing"))
        past = await explain_at(harness.node, NAME, MOBILE, "A", time.time())
        assert [address.endpoint for address in past.pools[0].addresses if address.chosen] == [*past.answer]
        assert past.records is None


async def test_compare_accepts_every_address_that_spill_over_gives_to_a_line(tmp_path: Path) -> None:
    documents = [*sites({"mobile": 200, "telecom": 160, "unicom": 200}), web(), carrier_domain(ttl=3600)]
    async with node_with(tmp_path, {(item.kind, item.key): item for item in documents}.values()) as harness:
        published = harness.node.published
        rates = Sites(published.compiled.config, published.compiler).rates({KEY: {"mobile": 100, "telecom": 100}})
        await agree_on(harness, Demand(rates))
        explanation = explain(harness.node, NAME, MOBILE)
        assert shares_for_compare(harness, explanation) == {"192.0.2.2": None, "192.0.2.3": None}


@pytest.mark.parametrize(
    ("pools", "policy", "expected"),
    [
        (["Weights"], "sequence", {"192.0.2.2": 0.75, "192.0.2.3": 0.25}),
        (["Weights", "All"], "round_robin", {"192.0.2.2": 0.75, "192.0.2.3": 1, "192.0.2.4": 1}),
        (["Weights", "All"], "weight", {"192.0.2.2": 0.375, "192.0.2.3": 0.625, "192.0.2.4": 0.5}),
        (["Names"], "sequence", {"one.example.net": 0.5, "two.example.net": 0.5}),
        (["Flattened"], "sequence", {"198.51.100.1": 0.8, "198.51.100.2": 0.8, "192.0.2.2": 0.2}),
    ],
)
async def test_each_record_has_its_probability(
    tmp_path: Path, pools: list[str], policy: str, expected: dict[str, float]
) -> None:
    documents = [
        given.zone(),
        *given.addresses("a", "b", "c", "d"),
        *(given.address(name, f"{name}.example.net") for name in ("one", "two")),
        given.address("cdn", CDN, flatten=True),
        given.pool("Weights", [{"address": "b", "weight": 3}, "c"], policy="weight"),
        given.pool("All", ["c", "d"]),
        given.pool("Names", [{"address": "one", "weight": 9}, "two"], type="domain"),
        given.pool("Flattened", [{"address": "cdn", "weight": 4}, "b"], policy="weight"),
        given.domain(NAME, pools, policy=policy),
    ]
    async with node_with(tmp_path, documents) as harness:
        explanation = explain(harness.node, NAME, TELECOM)
        assert probabilities(explanation) == expected
        assert shares_for_compare(harness, explanation) == expected


SEEDS = range(8)
NAMES = [f"n{number}.example.com" for number in range(6)]
CLIENTS = [MOBILE, "10.1.77.1", TELECOM, "192.0.2.53"]
SERVERS = ["a", "b", "c", "d", "e"]

QUERIES = 60
MAX_DEVIATION = 0.45
"""How far the share of a record in QUERIES answers may be from its probability. Chance exceeds this less than once in
10 billion times (Hoeffding's inequality)."""


def random_list(field: str, names: list[str], chance: Random) -> tuple[list[dict[str, Any]], dict[str, Any]]:
    """The members of a pool or an access domain, and the fields of its policy."""
    members = [
        {field: name, "weight": chance.choice([1, 1, 9]), "lines": [chance.choice(["default", "mobile", "telecom"])]}
        for name in chance.sample(names, chance.randint(2, min(3, len(names))))
    ]
    policy = chance.choice(["weight", "weight", "round_robin", "sequence", "source_nearest"])
    return members, {"policy": policy, "sticky": policy == "weight" and chance.random() < 0.5}


def random_documents(chance: Random) -> list[Document]:
    """Access domains with weights, sticky lists, flattened hosts, CNAME answers and spill-over, and two records that
    lead to answers: a wildcard CNAME and an ALIAS."""
    documents = [
        given.zone(ZONE, given.records("*.wild", "CNAME", "n0"), given.records("@", "ALIAS", f"{CDN}.")),
        web(),
        *given.addresses(*SERVERS, monitors=["web"], capacity=100),
        given.address("cdn", CDN, flatten=True),
        given.address("empty", EMPTY_CDN, flatten=True, mode="manual", manual_status="available"),
        *(given.address(name, f"{name}.example.net") for name in ("one", "two", "three")),
    ]
    addresses_by_pool = {"P": SERVERS, "Q": SERVERS, "R": [*SERVERS[:2], "cdn", "empty"]}
    for name, addresses in addresses_by_pool.items():
        members, fields = random_list("address", addresses, chance)
        documents.append(given.pool(name, members, **fields))
    for name in ("M", "N"):
        members, fields = random_list("address", ["one", "two", "three"], chance)
        documents.append(given.pool(name, members, type="domain", **fields))
    for name in NAMES:
        pools = chance.choice([["P", "Q", "R"], ["P", "Q", "R"], ["M", "N"]])
        members, fields = random_list("pool", pools, chance)
        spill_over = "P" in pools and chance.random() < 0.5
        documents.append(given.domain(name, members, ttl=3600, spill_over=spill_over, **fields))
    return documents


def random_demand(harness: NodeHarness, chance: Random) -> Demand:
    steered = harness.node.published.compiled.snapshot.steered
    rates = {}
    for name in NAMES:
        lines = steered[steered_key(f"{name}/A")].plan.lines
        rates[f"{name}/A", lines] = tuple(chance.uniform(0, 60) for _ in lines)
    return Demand(rates)


def share_of_answers(harness: NodeHarness, name: str, client: str, queries: int) -> dict[str, float]:
    """For each record of the engine's answers, the share of the answers that have it."""
    hits: Counter[str] = Counter()
    for _ in range(queries):
        response = query_engine(harness.node.engine, name, "A", client)
        addresses = [data for data in response.answer if not data.startswith("CNAME")]
        cnames = [target for target in response.names[1:] if target.endswith(".net")]
        hits.update([*addresses, *cnames])
    return {data: count / queries for data, count in hits.items()}


@pytest.mark.slow
async def test_the_engine_answers_with_the_described_records_and_probe_gives_the_reason_of_explain(
    tmp_path: Path,
) -> None:
    seen_codes = set()
    for seed in SEEDS:
        chance = Random(seed)
        folder = tmp_path / str(seed)
        folder.mkdir()
        async with node_with(folder, random_documents(chance)) as harness:
            await agree_on(harness, random_demand(harness, chance))
            names = [*NAMES, "any.wild.example.com", ZONE]
            for name, client in product(names, CLIENTS):
                explanation = explain(harness.node, name, client)
                check_records(harness, explanation, case=f"seed {seed}: {name} for {client}")
                seen_codes.update(explanation.reason.codes)
                seen_codes.update(address.reason.code for pool in explanation.pools for address in pool.addresses)
            for name in names:
                for row in await probe(harness.node, name, lines=["mobile", "telecom", "default"]):
                    explanation = explain(harness.node, name, row.asker)
                    assert (row.reason, row.rule_name) == (explanation.reason, explanation.rule_name), f"seed {seed}"
    assert seen_codes >= {"network_gets", "spill_over", "host_gives_no_ips", "alias_record"}


def check_records(harness: NodeHarness, explanation: Explanation, case: str) -> None:
    described = probabilities(explanation)
    is_drawn = any(0 < probability < 1 for probability in described.values())
    shares = share_of_answers(harness, explanation.name, explanation.asker, QUERIES if is_drawn else 3)
    assert shares.keys() <= described.keys(), case
    for data, probability in described.items():
        tolerance = MAX_DEVIATION if 0 < probability < 1 else 0
        assert shares.get(data, 0) == pytest.approx(probability, abs=tolerance), case
    addresses = [address for pool in explanation.pools for address in pool.addresses]
    chosen = {address.endpoint for address in addresses if address.chosen and not address.flatten}
    chosen.update(ip for host in explanation.hosts for ip in host.ips)
    assert chosen == {data for data, probability in described.items() if probability}, case
