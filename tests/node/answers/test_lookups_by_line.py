"""What a node answers and reports if its resolver or a host does not give each line public IP addresses."""

import asyncio
from ipaddress import ip_network

import dns.message
import pytest

from tests.support import given
from tests.support.changes import apply
from tests.support.in_process_node import MOBILE, TELECOM, NodeHarness
from tests.support.waiting import wait_until
from trunkline.checks import lookup_scheduler
from trunkline.checks.host_query import HostResponse, Question
from trunkline.checks.lookup_queue import LookupQueue
from trunkline.control.diagnostics.engine_query import client_query
from trunkline.control.diagnostics.explain import explain
from trunkline.documents.host import Host
from trunkline.lines.lookup_subnets import lookup_subnets
from trunkline.node.loops.host_problems import HostProblems
from trunkline.node.monitoring import host_lookups
from trunkline.node.monitoring.internal_ips import unexpected_internal_ips
from trunkline.runtime.destinations import Destinations

pytestmark = pytest.mark.anyio

APEX = "example.com"
CDN = "shop.cdn.example.net"
NEAR_NODE, NEAR_MOBILE = "198.51.100.1", "198.51.100.2"
ZONE = given.zone(APEX, given.records("ns1", "A", "192.0.2.1"), given.records("@", "ALIAS", f"{CDN}.", ttl=300))


@pytest.fixture
def harness(tmp_path, monkeypatch):
    monkeypatch.setattr(HostProblems, "interval", 0.02)
    monkeypatch.setattr(HostProblems, "max_cpu_share", None)
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE, ttl=20)
    harness.resolver.set(CDN, type_="AAAA", ttl=20)
    return harness


@pytest.fixture
def quick_lookups(monkeypatch):
    monkeypatch.setattr(lookup_scheduler, "period_after", lambda response, ttls: 0.02)


async def problems_become(harness, *codes):
    """Waits until these are the problems with hosts and lookups. Returns their messages."""
    problems = await wait_until(
        lambda: [problem for problem in harness.node.problems.present if problem.code.startswith(("hosts", "lookups"))],
        lambda found: tuple(problem.code for problem in found) == codes,
    )
    return [problem.message for problem in problems]


def why(harness, client):
    return explain(harness.node, APEX, client).hosts[0].because


@pytest.mark.parametrize("exists", [True, False])
async def test_a_line_without_addresses_gets_the_wider_result(harness, exists):
    harness.resolver.set(CDN, NEAR_MOBILE, line="mobile", ttl=20)
    harness.resolver.set(CDN, line="telecom", exists=exists, ttl=20)
    await harness.put(ZONE)
    async with harness.running():
        await harness.first_checks()
        await wait_until(lambda: f"telecom: no separate result, because {CDN} has no address" in why(harness, TELECOM))
        assert (harness.query(APEX, TELECOM), harness.query(APEX, MOBILE)) == ({NEAR_NODE}, {NEAR_MOBILE})
        assert lookup_subnets()["mobile"] in why(harness, MOBILE)


@pytest.mark.parametrize("exists", [True, False])
async def test_an_empty_answer_is_cached_for_a_minute_at_most(harness, exists):
    harness.resolver.set(CDN, exists=exists, ttl=300)
    await harness.put(ZONE)
    async with harness.running():
        await harness.first_checks()
        negative_ttls = {}
        for type_ in ("A", "TXT"):
            wire = harness.engine.answer(client_query(APEX, type_, MOBILE).to_wire(), MOBILE, tcp=True)
            (soa,) = dns.message.from_wire(wire).authority
            negative_ttls[type_] = soa.ttl
    assert negative_ttls["A"] == 60 < negative_ttls["TXT"]


@pytest.mark.timers
async def test_a_resolver_that_seems_to_drop_subnets_is_a_problem_until_a_host_shows_otherwise(harness, quick_lookups):
    harness.resolver.drops_subnets = True
    await harness.put(ZONE)
    async with harness.running():
        (message,) = await problems_become(harness, "hosts_not_by_line")
        assert f"get the same IP addresses of {CDN}" in message
        for line in ("mobile", "cn_mobile_huabei", "telecom", "unicom"):
            harness.resolver.set(CDN, "2001:db8::2", type_="AAAA", line=line, ttl=20)
        await problems_become(harness)


@pytest.mark.timers
async def test_late_lookups_are_a_problem(harness, monkeypatch):
    await harness.put(ZONE)
    async with harness.running():
        monkeypatch.setattr(LookupQueue, "delay", 61)
        await problems_become(harness, "lookups_late")


@pytest.mark.timers
async def test_an_internal_ip_address_is_answered_with_a_warning_and_a_problem(harness, quick_lookups):
    harness.resolver.set(CDN, "10.1.2.3", ttl=20)
    async with harness.running():
        await harness.first_checks()
        (warning,) = (await apply(harness.node, [ZONE])).warnings
        assert f"{CDN} resolves to 10.1.2.3" in warning.message
        (message,) = await problems_become(harness, "hosts_internal")
        assert message.startswith(warning.message)
        assert harness.query(APEX) == {"10.1.2.3"}
        harness.resolver.set(CDN, NEAR_NODE, ttl=20)
        await problems_become(harness)


@pytest.mark.parametrize(
    ("ip", "name", "allowed", "is_unexpected"),
    [
        ("192.168.0.1", APEX, [], True),
        ("100.64.0.1", APEX, [], True),
        ("198.18.0.7", APEX, [], True),
        ("fd00::1", APEX, [], True),
        ("64:ff9b::c000:201", APEX, ["10.0.0.0/8"], True),
        ("10.1.2.3", APEX, ["10.0.0.0/8"], False),
        ("10.1.2.3", "shop.internal", [], False),
        ("127.0.0.1", APEX, [], False),
        (NEAR_NODE, APEX, [], False),
    ],
)
def test_internal_ip_addresses_are_expected_only_for_internal_names_and_networks(ip, name, allowed, is_unexpected):
    destinations = Destinations(allowed=tuple(map(ip_network, allowed)))
    assert bool(unexpected_internal_ips([ip], [name], destinations)) is is_unexpected


async def test_a_host_in_an_own_zone_follows_the_documents_by_line_at_once(harness, monkeypatch):
    monkeypatch.setattr(host_lookups, "lookup_subnets", dict)  # the line table of this node has only private networks
    host = f"www.{APEX}"
    for type_ in ("A", "AAAA"):
        harness.resolver.set(host, type_=type_, exists=False, ttl=300)
    members = [{"address": "near", "lines": ["default"]}, {"address": "mobile", "lines": ["mobile"]}]
    documents = [
        given.zone(APEX, given.records("@", "ALIAS", f"{host}.")),
        given.address("near", NEAR_NODE),
        given.address("mobile", NEAR_MOBILE),
        given.pool("Shop", members, policy="source_nearest"),
        given.domain(host, ["Shop"], ttl=300),
    ]
    async with harness.running():
        await harness.first_checks()
        await harness.put(*documents)
        await wait_until(lambda: harness.query(APEX) == {NEAR_NODE} and harness.query(APEX, MOBILE) == {NEAR_MOBILE})


@pytest.mark.parametrize("line", ["", "mobile"])
async def test_a_lookup_is_repeated_if_its_host_is_published_while_it_runs(line):
    host = Host(CDN, "A")
    lookups = []
    published_ips = ()

    async def resolve(question):
        nonlocal published_ips
        response = HostResponse(published_ips, ttl=300)
        if question.line == line and not published_ips:
            published_ips = (NEAR_NODE,)
            scheduler.look_up_now(host)
        return response

    scheduler = lookup_scheduler.LookupScheduler(resolve, "here", lookups.append)
    scheduler.assign(host, [Question(host, line, "192.0.2.0/24" if line else "")])
    running = asyncio.create_task(scheduler.run())
    await wait_until(lambda: len(lookups) == 2)
    running.cancel()
    assert [lookup.ips for lookup in lookups] == [(), (NEAR_NODE,)]
