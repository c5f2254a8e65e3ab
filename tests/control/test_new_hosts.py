"""A change with a host that has no IP address is harm, and a staged rollout holds it."""

import pytest

from tests.replication.in_process_cluster import Cluster, first
from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.checks import lookup_scheduler
from trunkline.control.writes import new_hosts, submit
from trunkline.errors import NotReady
from trunkline.replication import rollout
from trunkline.replication.host_check import HostCheck

pytestmark = pytest.mark.anyio

APEX = "example.com"
CDN_IP = "198.51.100.1"
ORIGIN_IP = "192.0.2.10"


@pytest.fixture(autouse=True)
def patient_plans(monkeypatch):
    monkeypatch.setattr(new_hosts, "LOOKUP_TIMEOUT", 600)


def know_hosts(resolver):
    for name, ips in {"shop": [CDN_IP], "other": [CDN_IP], "empty": [], "denied": ["0.0.0.0"]}.items():
        resolver.set(f"{name}.example.net", *ips)
        resolver.set(f"{name}.example.net", type_="AAAA")
    for type_ in ("A", "AAAA"):
        resolver.set("typo.example.net", type_=type_, exists=False)
        resolver.set(f"new.{APEX}", type_=type_, exists=False)
    resolver.fail("broken.example.net")


def alias(host, *more):
    return [given.zone(APEX, given.records("@", "ALIAS", f"{host}.example.net."), *more)]


def steered(host, members=("cdn", "origin"), **fields):
    return [
        given.zone(APEX),
        given.address("cdn", f"{host}.example.net", flatten=True, **fields),
        given.address("origin", ORIGIN_IP),
        given.pool("Shop", list(members), policy="sequence"),
        given.domain(APEX, ["Shop"]),
    ]


WWW = given.records("www", "CNAME", f"{APEX}.")
OWN_HOST = given.zone(APEX, given.records("@", "ALIAS", f"new.{APEX}."), given.records("new", "A", ORIGIN_IP))

CHANGES = {
    "a name that does not exist": (alias("shop"), alias("typo"), {"no_answer": 1}, "does not exist"),
    "a name without addresses": (alias("shop"), alias("empty"), {"no_answer": 1}, "has no A record"),
    "SERVFAIL": (alias("shop"), alias("broken"), {"no_answer": 1}, "SERVFAIL"),
    "only denied addresses": (alias("shop"), alias("denied"), {"no_answer": 1}, "denied destinations"),
    "a CNAME leads to it": (alias("shop", WWW), alias("typo", WWW), {"no_answer": 2}, "does not exist"),
    "a new name": ([given.zone(APEX)], alias("typo"), {"no_host": 1}, "does not exist"),
    "an address with a standby": (steered("shop"), steered("typo"), {"no_host": 1}, "does not exist"),
    "the only address": (steered("shop", ["cdn"]), steered("typo", ["cdn"]), {"no_server": 1}, "does not exist"),
    "an address is enabled": (steered("typo", enabled=False), steered("typo"), {"no_host": 1}, "does not exist"),
    "an unused address": (steered("shop", ["origin"]), steered("typo", ["origin"]), {}, "does not exist"),
    "a host that failed before": (alias("typo"), alias("typo", WWW), {}, "does not exist"),
    "a host that works": (alias("shop"), alias("other"), {}, None),
}


def effects_of(result):
    return {group.effect: group.count for group in result.harm.groups} if result.harm else {}


def host_warnings(result):
    return [warning.message for warning in result.warnings if warning.reason.code.endswith("_unresolved")]


@pytest.mark.slow_cases
@pytest.mark.parametrize("change", CHANGES)
async def test_a_plan_shows_the_harm_of_a_new_host_that_its_write_then_does(tmp_path, change):
    before, after, effects, cause = CHANGES[change]
    harness = NodeHarness(tmp_path)
    know_hosts(harness.resolver)
    await harness.put(*before)
    async with harness.running():
        await harness.first_checks()
        for result in (await plan(harness.node, after), await apply(harness.node, after)):
            assert effects_of(result) == effects
            assert [cause in message for message in host_warnings(result)] == ([True] if cause else [])


async def test_a_host_that_the_change_itself_creates_is_no_harm(tmp_path):
    harness = NodeHarness(tmp_path)
    know_hosts(harness.resolver)
    await harness.put(*alias("shop"))
    async with harness.running():
        await harness.first_checks()
        preview = await plan(harness.node, [OWN_HOST])
    assert (effects_of(preview), host_warnings(preview)) == ({}, [])


async def test_a_rollout_holds_a_new_host_until_it_resolves_but_not_one_that_failed_before(tmp_path, monkeypatch):
    monkeypatch.setattr(lookup_scheduler, "period_after", lambda response, ttls: 0.1)
    monkeypatch.setattr(rollout, "RETRY_DELAY", 0.05)
    monkeypatch.setattr(submit, "PUBLISH_TIMEOUT", 0)
    failed_before = given.zone("example.org", given.records("@", "ALIAS", "broken.example.net."))
    cluster = Cluster(tmp_path)
    for member in cluster.nodes:
        know_hosts(member.resolver)
    async with cluster.running(*alias("shop"), failed_before) as (ns1, _, ns3):
        staged = await cluster.write(first("ns3"))
        await wait_until(lambda: ns1.node.answers.revisions.answers_by(staged))

        result = await apply(ns1.node, alias("typo"))
        assert effects_of(result) == {"no_answer": 1}
        assert len(host_warnings(result)) == 1
        await wait_until(lambda: "typo.example.net does not exist" in ns1.members.this().because)
        assert ns1.query(APEX) == {CDN_IP}

        with pytest.raises(NotReady) as after_restart:
            await HostCheck(ns3.node).check([ns1.members.this()])
        assert str(after_restart.value) == "a new host has no IP address: typo.example.net does not exist (NXDOMAIN)"

        for member in cluster.nodes:
            member.resolver.set("typo.example.net", ORIGIN_IP)
        await wait_until(lambda: ns1.query(APEX) == {ORIGIN_IP})
