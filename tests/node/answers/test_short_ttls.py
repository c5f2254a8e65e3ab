"""The engine has a short TTL exactly for the answers with a server in doubt, and nothing else notices."""

import time
from contextlib import asynccontextmanager
from dataclasses import replace
from itertools import product
from random import Random

import pytest

from tests.support import given
from tests.support.in_process_node import UP, NodeHarness, SpiedEngine, web
from tests.support.line_table import table
from tests.support.waiting import wait_until
from trunkline.checks.host_query import Question
from trunkline.compare.this_node import expected_from
from trunkline.control.diagnostics.engine_query import query_engine
from trunkline.control.diagnostics.explain import explain
from trunkline.control.diagnostics.probe import probe
from trunkline.documents.host import Host
from trunkline.health.address_status import tasks_of
from trunkline.health.observation import Task
from trunkline.health.steadiness import Steadiness
from trunkline.node.answers import doubt_loop, short_ttls
from trunkline.node.answers.publisher import Publisher
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

SERVERS = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}
CLIENTS = "10.1.0.1", "10.2.0.1", "10.3.0.1"
NAMES = "one.example.com", "two.example.com"
ONE, TWO = NAMES
SHORT_TTLS = {1: 1, 2: 1, 15: 2, 60: 8}
CDN = "cdn.example.net"
CDN_IPS = "198.51.100.1", "198.51.100.2"


def random_documents(chance):
    lines = "mobile", "telecom", "default"
    members = [{"address": name, "lines": [line]} for name, line in zip(SERVERS, lines, strict=True)]
    capacity = 100 if chance.random() < 0.2 else None
    min_ttl = chance.choice((1, 1, 10))
    ttls = [ttl for ttl in SHORT_TTLS if ttl >= min_ttl]
    return [
        given.zone(min_ttl=min_ttl),
        given.monitor(),
        given.address("a", SERVERS["a"], monitors=["web"], mode=chance.choice(("auto", "auto", "manual"))),
        given.address("b", SERVERS["b"], monitors=["web"]),
        given.address("c", SERVERS["c"], monitors=["web"], capacity=capacity),
        given.pool("all", members[chance.randrange(2) :], policy="source_nearest"),
        *(given.domain(name, ["all"], ttl=chance.choice(ttls)) for name in NAMES),
    ]


def random_table(chance):
    first, second = chance.sample(["10.1.0.0/24", "10.2.0.0/24", "10.3.0.0/24"], 2)
    return table({first: ["cn_mobile_beijing"], second: ["cn_telecom_beijing"]})


@pytest.mark.parametrize("seed", range(8))
async def test_only_answers_with_a_server_in_doubt_have_a_short_ttl(seed, monkeypatch):
    monkeypatch.setattr(short_ttls, "NAMES_PER_STEP", 1)
    chance = Random(seed)
    config = given.config(random_documents(chance))
    publisher = Publisher(SpiedEngine(), random_table(chance))
    doubted = {}
    down = []

    def follow(changed=()):
        publisher.short_ttls.follow(changed, doubted, publisher.compiled)
        while publisher.short_ttls.waiting:
            publisher.short_ttls.follow((), doubted, publisher.compiled)

    await publisher.publish_documents(config, {}, replace_all=True)
    for _ in range(30):
        match chance.choice(("doubts", "documents", "failover", "table")):
            case "doubts":
                name = chance.choice(list(SERVERS))
                if not doubted.pop(name, None):
                    doubted[name] = tasks_of(config.addresses[name], config)
                follow({name})
            case "documents":
                config = config.changed(random_documents(chance), (), config.revision + 1)
                verdicts = given.verdicts(config, down)
                await publisher.publish_documents(config, verdicts, replace_all=chance.random() < 0.3)
                follow()
            case "failover":  # it needs no step afterwards
                down = chance.sample(list(SERVERS), chance.randrange(3))
                await publisher.publish_health(given.verdicts(config, down), SERVERS)
            case "table":
                await publisher.publish_table(random_table(chance))
        for name, client in product(NAMES, CLIENTS):
            response = query_engine(publisher.engine, name, "A", client)
            full = config.access_domains[f"{name}/A"].ttl
            short = max(SHORT_TTLS[full], config.zones["example.com"].min_ttl)
            may_leave = [server for server in doubted if config.addresses[server].mode == "auto"]
            is_doubted = any(SERVERS[server] in response.answer for server in may_leave)
            assert response.ttl == (short if is_doubted and not config.addresses["c"].capacity else full)


@asynccontextmanager
async def calm_node(folder, *documents, **options):
    """ONE is answered with `a`, and TWO with `b`. Each server is checked once; `report` gives the further results."""
    harness = NodeHarness(folder, **options)
    for endpoint in (*SERVERS.values(), *CDN_IPS):
        harness.prober.set_result(endpoint, UP)
    harness.resolver.set(CDN, *CDN_IPS, ttl=10)
    harness.resolver.set(CDN, type_="AAAA")
    await harness.put(
        web(interval=600, evaluation_count=3),
        given.zone(),
        *given.addresses("a", "b", monitors=["web"]),
        given.pool("AB", ["a", "b"], policy="sequence"),
        given.pool("B", ["b"]),
        given.domain(ONE, ["AB"], ttl=60),
        given.domain(TWO, ["B"], ttl=60),
    )
    if documents:
        await harness.put(*documents)
    try:
        async with harness.running():
            await harness.first_checks()
            await wait_until(lambda: harness.node.answers.publishing.is_at_rest)
            yield harness
    finally:
        harness.engine.stop()


def report(harness, address, checks, lasts=600.0, ip=""):
    """`checks` has a 1 for each failed check and a 0 for each passed one, the newest last."""
    last = harness.node.monitoring.health.reports[Task(address, "web", 80, ip)]["here"]
    state = TaskState.ALERT if checks.endswith("111") else TaskState.OK
    now = time.time()
    times = {"checked": now, "expires": now + lasts, "sequence": last.sequence + 1}
    harness.node.monitoring.checks.take(
        [replace(last, state=state, steadiness=Steadiness(int(f"1{checks}", 2)), **times)]
    )


def ttl_of(harness, name):
    return query_engine(harness.engine, name, "A", CLIENTS[0]).ttl


async def test_a_doubt_changes_nothing_but_the_ttl_in_the_engine(tmp_path):
    async with calm_node(tmp_path) as harness:
        node = harness.node
        published = node.published
        news = node.change_feed.count
        report(harness, "a", "001")
        await wait_until(lambda: ttl_of(harness, ONE) == 8)
        assert ttl_of(harness, TWO) == 60
        report(harness, "a", "0010")
        await wait_until(lambda: ttl_of(harness, ONE) == 60)
        assert node.published is published  # logs, alerts, saved files and serials follow from a new one
        assert node.change_feed.count == news


async def test_explain_and_probe_say_why_a_ttl_is_short_and_compare_expects_the_full_one(tmp_path):
    async with calm_node(tmp_path, listens=True) as harness:
        node = harness.node
        report(harness, "b", "001")
        await wait_until(lambda: ttl_of(harness, TWO) == 8)
        explanation = explain(node, TWO, CLIENTS[0])
        for result in (explanation, *await probe(node, TWO)):
            assert result.ttl == 8
            assert "the TTL is only 8 s, because checks of b have just failed" in result.because
        assert "TTL" not in explain(node, ONE, CLIENTS[0]).because
        assert expected_from(explanation, node.answering.zones["example.com"], node.answering).ttl == 60


async def test_the_doubt_of_a_silent_location_ends(tmp_path, monkeypatch):
    monkeypatch.setattr(doubt_loop, "REVIEW_INTERVAL", 0.01)
    async with calm_node(tmp_path) as harness:
        report(harness, "a", "001")
        await wait_until(lambda: ttl_of(harness, ONE) == 8)
        report(harness, "a", "0011", lasts=0.1)
        await wait_until(lambda: ttl_of(harness, ONE) == 60)


async def test_a_failover_is_published_before_a_doubt_that_came_first(tmp_path):
    async with calm_node(tmp_path) as harness:
        harness.engine.published.clear()
        report(harness, "b", "001")
        report(harness, "a", "111")
        await wait_until(lambda: ttl_of(harness, ONE) == ttl_of(harness, TWO) == 8)
        (first_change, _), *_ = harness.engine.published
        (entry,) = first_change.steered.values()
        (answer,) = entry.answers
        assert (answer.groups[0].rdatas, answer.ttl) == ((bytes([192, 0, 2, 2]),), None)
        assert harness.query(ONE) == {SERVERS["b"]}


@pytest.mark.parametrize("endpoint", [None, SERVERS["c"]], ids=["each IP address", "one check for all"])
async def test_a_flattened_host_in_doubt_has_a_short_ttl(tmp_path, endpoint):
    cdn = given.address("b", CDN, flatten=True, monitors=[{"monitor": "web", "endpoint": endpoint}])
    async with calm_node(tmp_path, cdn) as harness:
        assert ttl_of(harness, TWO) == 10
        report(harness, "b", "001", ip="" if endpoint else CDN_IPS[0])
        await wait_until(lambda: ttl_of(harness, TWO) == 8)
        assert "the TTL is only 8 s" in explain(harness.node, TWO, CLIENTS[0]).because


@pytest.mark.parametrize(("host", "ttl"), [(TWO, 60), ("x.any.example.com", 30), ("alias.example.com", 45)])
async def test_lookups_in_own_zones_get_the_full_ttl_so_that_no_serial_changes(tmp_path, host, ttl):
    zone = given.zone("example.com", given.records("alias", "CNAME", f"{TWO}.", ttl=45))
    async with calm_node(tmp_path, zone, given.domain("*.any.example.com", ["B"], ttl=30)) as harness:
        hosts = harness.node.monitoring.hosts
        before = await hosts.resolve(Question(Host(host, "A")))
        report(harness, "b", "001")
        await wait_until(lambda: ttl_of(harness, host) <= 8)
        assert await hosts.resolve(Question(Host(host, "A"))) == before
        assert before.ttl == ttl
