"""A node that flattens host names: what it answers, reports, explains and keeps."""

import asyncio
import time

import dns.message
import dns.rcode
import pytest

from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import DOWN, MOBILE, TELECOM, UP, NodeHarness, web
from tests.support.waiting import wait_until
from trunkline.checks import lookup_scheduler
from trunkline.checks.agent_protocol import decode_assignments
from trunkline.checks.host_query import HostResponse, Question
from trunkline.control import agents, object_status
from trunkline.control.diagnostics.engine_query import query_engine
from trunkline.control.diagnostics.explain import explain
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.control.dns_requests.transfer import Copies
from trunkline.control.writes import new_hosts
from trunkline.documents.host import Host
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Brake, Settings
from trunkline.health.lookup import Lookup
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.node.loops.host_problems import HostProblems
from trunkline.node.monitoring import host_lookups
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

APEX = "example.com"
CDN = "shop.cdn.example.net"
ELSEWHERE = "192.0.2.53"
ORIGIN = "192.0.2.10"
NEAR_NODE, NEAR_MOBILE, NEAR_TELECOM = "198.51.100.1", "198.51.100.2", "198.51.100.3"
ALIAS = given.records("@", "ALIAS", f"{CDN}.", ttl=300)


@pytest.fixture(autouse=True)
def quick_lookups(monkeypatch):
    monkeypatch.setattr(lookup_scheduler, "period_after", lambda response, ttls: 0.02)
    monkeypatch.setattr(lookup_scheduler, "RETRY_DELAY", 0.02)
    monkeypatch.setattr(host_lookups, "COMBINE_DELAY", 0.01)
    monkeypatch.setattr(HostProblems, "interval", 0.02)
    monkeypatch.setattr(HostProblems, "max_cpu_share", None)


def with_failover(*more, **fields):
    return [
        given.zone(APEX),
        web(),
        given.address("cdn", CDN, flatten=True, **fields),
        given.address("origin", ORIGIN),
        given.pool("Shop", ["cdn", "origin"], policy="sequence"),
        given.domain(APEX, ["Shop"], ttl=300),
        *more,
    ]


def over_ipv6():
    return [
        given.address("origin6", "2001:db8::10"),
        given.pool("Shop6", ["cdn", "origin6"], type="IPv6", policy="sequence"),
        given.domain(APEX, ["Shop6"], type="AAAA"),
    ]


async def with_cdn(folder, *documents):
    harness = NodeHarness(folder)
    harness.resolver.set(CDN, NEAR_NODE, ttl=20)
    harness.resolver.set(CDN, NEAR_MOBILE, line="mobile", ttl=20)
    harness.resolver.set(CDN, NEAR_TELECOM, line="telecom", ttl=20)
    harness.resolver.set(CDN, type_="AAAA")
    await harness.put(*documents)
    return harness


def by_line(harness):
    return [harness.query(APEX, client) for client in (MOBILE, TELECOM, ELSEWHERE)]


def response(harness, type_, client=ELSEWHERE, name=APEX):
    answer = query_engine(harness.engine, name, type_, client)
    return answer.rcode, set(answer.answer)


async def answers_become(harness, expected, client=ELSEWHERE, type_="A"):
    await wait_until(lambda: response(harness, type_, client)[1], expected.__eq__)


async def problem(harness):
    (reported,) = await wait_until(lambda: harness.node.problems.present)
    return reported.message


@pytest.mark.timers
@pytest.mark.parametrize("documents", [[given.zone(APEX, ALIAS)], with_failover()], ids=["alias", "address"])
async def test_each_line_gets_its_own_result_which_outlasts_a_dead_dns_and_a_restart(tmp_path, documents):
    harness = await with_cdn(tmp_path, *documents)
    async with harness.running():
        await harness.first_checks()
        assert by_line(harness) == [{NEAR_MOBILE}, {NEAR_TELECOM}, {NEAR_NODE}]
        assert response(harness, "AAAA") == ("NOERROR", set())
        explained = explain(harness.node, APEX, MOBILE)
        assert (explained.answer, explained.ttl) == ((NEAR_MOBILE,), 20)
        assert explained.scope >= 15
        (host,) = explained.hosts
        assert host.because.startswith(f"{CDN} A for the line mobile: {NEAR_MOBILE}, resolved at here with a client")
        assert "unicom: no separate result" in explain(harness.node, APEX, "10.3.0.1").hosts[0].because

        revision = await harness.store.revision()
        harness.resolver.set(CDN, "198.51.100.22", line="mobile", ttl=20)
        await answers_become(harness, {"198.51.100.22"}, MOBILE)
        assert await harness.store.revision() == revision

        harness.resolver.fail(CDN)
        assert f"{CDN} cannot be resolved at here" in await problem(harness)
        assert by_line(harness) == [{"198.51.100.22"}, {NEAR_TELECOM}, {NEAR_NODE}]
    harness = harness.restarted()
    harness.resolver.fail(CDN)
    async with harness.running():
        await harness.first_checks()
        await problem(harness)
        assert by_line(harness) == [{"198.51.100.22"}, {NEAR_TELECOM}, {NEAR_NODE}]
        harness.resolver.set(CDN, NEAR_NODE)
        harness.resolver.set(CDN, type_="AAAA")
        await wait_until(lambda: not harness.node.problems.present)
        await answers_become(harness, {NEAR_NODE}, MOBILE)


@pytest.mark.timers
async def test_a_host_that_does_not_exist_is_down_and_one_that_never_resolved_is_no_empty_answer(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.fail(CDN)
    await harness.put(*with_failover(), given.zone("example.org", ALIAS))
    async with harness.running():
        await harness.first_checks()
        assert harness.query(APEX) == {ORIGIN}
        assert response(harness, "A", name="example.org") == ("SERVFAIL", set())
        assert f"{CDN} has never been resolved" in await problem(harness)

        harness.resolver.set(CDN, NEAR_NODE)
        harness.resolver.set(CDN, type_="AAAA")
        await answers_become(harness, {NEAR_NODE})
        await wait_until(lambda: not harness.node.problems.present)

        harness.resolver.set(CDN, exists=False)
        await answers_become(harness, {ORIGIN})
        assert object_status.address(harness.node, "cdn").because == f"{CDN} does not exist (NXDOMAIN)"
        assert response(harness, "A", name="example.org") == ("NOERROR", set())
        assert f"gets an empty answer, because {CDN} does not exist" in await problem(harness)


async def test_an_apply_warns_of_new_hosts_that_give_no_address(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.fail(CDN)
    harness.resolver.set("typo.example.net", exists=False)
    harness.resolver.set("works.example.net", NEAR_NODE)
    addresses = [given.address(name, f"{name}.example.net", flatten=True) for name in ("typo", "works")]
    async with harness.running():
        await harness.first_checks()
        result = await apply(harness.node, [given.zone(APEX, given.records("ns1", "A", ORIGIN), ALIAS), *addresses])
    assert {warning.place: warning.message for warning in result.warnings} == {
        "address typo": "the address is down, because typo.example.net does not exist (NXDOMAIN)",
        "zone example.com": f"the ALIAS record gives clients no address, because {CDN} cannot be resolved: SERVFAIL",
    }


@pytest.mark.slow
async def test_a_dead_ip_address_is_left_out_and_a_line_without_any_fails_over(tmp_path):
    harness = await with_cdn(tmp_path, *with_failover(monitors=["web"]))
    harness.resolver.set(CDN, NEAR_NODE, "198.51.100.9")
    for ip, result in {NEAR_NODE: UP, "198.51.100.9": DOWN, NEAR_MOBILE: DOWN, NEAR_TELECOM: UP}.items():
        harness.prober.set_result(ip, result)
    async with harness.running():
        await harness.first_checks()
        assert by_line(harness) == [{ORIGIN}, {NEAR_TELECOM}, {NEAR_NODE}]
        status = object_status.address(harness.node, "cdn")
        assert {task.endpoint: task.state for task in status.tasks if task.state != "ok"} == {
            "198.51.100.9": "alert",
            NEAR_MOBILE: "alert",
        }
        assert {host.line: host.left_out for host in status.hosts} == {
            "mobile": (NEAR_MOBILE,),
            "telecom": (),
            "default": ("198.51.100.9",),
        }
        assert "down for mobile" in status.because
        assert (await simulate(harness.node, Failing(addresses=["cdn"]))).addresses_out == ("cdn",)

        harness.prober.set_result("198.51.100.22", UP)
        harness.resolver.set(CDN, "198.51.100.22", line="mobile")
        await answers_become(harness, {"198.51.100.22"}, MOBILE)
        harness.prober.set_result("198.51.100.9", UP)
        await answers_become(harness, {NEAR_NODE, "198.51.100.9"})
        assert {task.ip for task in harness.node.monitoring.health.expected} == {
            NEAR_NODE,
            "198.51.100.9",
            "198.51.100.22",
            NEAR_TELECOM,
        }


async def test_a_dead_ip_address_that_nobody_gets_is_only_a_warning(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE, "198.51.100.9")
    harness.prober.set_result(NEAR_NODE, UP)
    harness.prober.set_result("198.51.100.9", DOWN)
    await harness.put(*with_failover(monitors=["web"]))
    async with harness.running():
        await harness.first_checks()
        await answers_become(harness, {NEAR_NODE})
        (listed,) = harness.node.problem_lister.list(harness.node.problem_sources).problems
    assert listed.severity == "warning"
    assert listed.summary.endswith("users get only working IP addresses")


async def test_a_dead_host_stays_down_when_it_resolves_to_other_ip_addresses(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    harness.prober.set_result(NEAR_NODE, DOWN)
    await harness.put(*with_failover(monitors=["web"]))
    async with harness.running():
        await harness.first_checks()
        harness.resolver.set(CDN, "198.51.100.9")
        await wait_until(lambda: object_status.address(harness.node, "cdn").hosts[0].ips == ("198.51.100.9",))
        assert harness.query(APEX) == {ORIGIN}
        harness.prober.set_result("198.51.100.9", UP)
        await answers_become(harness, {"198.51.100.9"})


async def test_a_lookup_that_arrives_with_the_verdict_does_not_hide_when_the_failure_began(tmp_path, monkeypatch):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    harness.prober.set_result(NEAR_NODE, UP)
    await harness.put(*with_failover(monitors=["web"]))
    incidents = harness.node.alerting.incidents
    record = incidents.advance
    newer = Resolutions({Host(CDN, "A"): Resolution((("default", HostResult(("198.51.100.9",), 20)),))})

    def record_after_a_lookup(*arguments):
        with monkeypatch.context() as patch:
            patch.setattr(harness.node.monitoring.hosts, "resolutions", newer)
            return record(*arguments)

    async with harness.running():
        await harness.first_checks()
        monkeypatch.setattr(incidents, "advance", record_after_a_lookup)
        harness.prober.set_result(NEAR_NODE, DOWN)
        broken_at = time.time()
        (incident,) = await wait_until(lambda: list(incidents.open.values()))
        (failure,) = incident.failures
    assert failure.began.low <= broken_at


async def test_ipv6_fails_over_alone_and_is_resolved_as_soon_as_a_pool_needs_it(tmp_path):
    harness = await with_cdn(tmp_path, *with_failover(monitors=["web"]))
    harness.resolver.set(CDN, "2001:db8::1", type_="AAAA")
    for ip in (NEAR_NODE, NEAR_MOBILE, NEAR_TELECOM, "2001:db8::1"):
        harness.prober.set_result(ip, UP)
    async with harness.running():
        await harness.first_checks()
        assert {question.host.type for question in harness.resolver.questions} == {"A"}
        await harness.put(*over_ipv6())
        assert response(harness, "AAAA") == ("NOERROR", {"2001:db8::1"})
        harness.prober.set_result("2001:db8::1", DOWN)
        await answers_become(harness, {"2001:db8::10"}, type_="AAAA")
        assert harness.query(APEX) == {NEAR_NODE}
        assert object_status.pool(harness.node, "Shop").health == "ok"
        assert object_status.pool(harness.node, "Shop6").health == "ok_alert"
        assert explain(harness.node, APEX, ELSEWHERE, "AAAA").pools[0].addresses[0].available is False

        harness.resolver.set(CDN, type_="AAAA")
        await answers_become(harness, set(), type_="AAAA")


async def test_a_new_host_is_resolved_before_it_is_published_and_failover_does_not_wait_for_it(tmp_path, monkeypatch):
    monkeypatch.setattr(new_hosts, "LOOKUP_TIMEOUT", 0)
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", UP)
    first, second = given.addresses("first", "second", monitors=["web"])
    harness.prober.set_result("192.0.2.2", UP)
    pool = given.pool("Old", ["first", "second"], policy="sequence")
    await harness.put(given.zone(APEX), web(), first, second, pool, given.domain(APEX, ["Old"]))
    async with harness.running():
        await harness.first_checks()
        preview = await plan(harness.node, with_failover())
        assert [change.after for change in preview.answers] == [(f"ALIAS {CDN}",)]
        assert "hosts_not_looked_up" in {warning.reason.code for warning in preview.warnings}
        harness.resolver.questions.clear()
        revision = await harness.store.write([edit_of(document) for document in with_failover()], by="", why="", at=0)
        await wait_until(lambda: harness.resolver.questions)
        harness.prober.set_result("192.0.2.1", DOWN)
        await answers_become(harness, {"192.0.2.2"})
        assert not harness.node.answers.revisions.answers_by(revision)
        harness.resolver.set(CDN, NEAR_NODE)
        assert await harness.node.answers.revisions.wait_for(revision)
        assert harness.query(APEX) == {NEAR_NODE}


async def test_the_brake_does_not_hold_new_ip_addresses_but_keeps_the_last_ones_after_nxdomain(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    await harness.put(*with_failover(Settings(brake=Brake(per_cent=1))))
    async with harness.running():
        await harness.first_checks()
        harness.resolver.set(CDN, "198.51.100.9")
        await answers_become(harness, {"198.51.100.9"})
        assert harness.node.answers.publisher.held is None
        harness.resolver.set(CDN, exists=False)
        await wait_until(lambda: harness.node.answers.publisher.held)
        assert harness.query(APEX) == {"198.51.100.9"}


@pytest.mark.timers
@pytest.mark.parametrize(
    ("ips", "fields", "cause"),
    [
        (["169.254.169.254"], {}, "it has only denied destinations: 169.254.169.254"),
        (["0.0.0.0"], {}, "it has only denied destinations: 0.0.0.0"),
        (["198.51.100.9"], {"canonical_name": APEX}, f"its CNAME records lead back to {APEX}"),
    ],
)
async def test_a_result_that_must_not_be_answered_is_a_failure(tmp_path, ips, fields, cause):
    harness = await with_cdn(tmp_path, given.zone(APEX, ALIAS))
    async with harness.running():
        await harness.first_checks()
        harness.resolver.set(CDN, "169.254.169.254", NEAR_NODE)
        await wait_until(lambda: "denied: 169.254.169.254" in explain(harness.node, APEX, ELSEWHERE).hosts[0].because)
        assert harness.query(APEX) == {NEAR_NODE}
        harness.resolver.set(CDN, *ips, **fields)
        assert cause in await problem(harness)
        assert harness.query(APEX) == {NEAR_NODE}


async def test_the_checks_of_ip_addresses_are_hidden_from_agents_that_would_check_the_name(tmp_path):
    harness = await with_cdn(tmp_path, *with_failover(Location(name="beijing"), monitors=["web"]))
    for ip in (NEAR_NODE, NEAR_MOBILE, NEAR_TELECOM):
        harness.prober.set_result(ip, UP)
    async with harness.running():
        await harness.first_checks()
        message = agents.assignments_for(harness.node, "beijing").model_dump(mode="json")
    assignments, _ = decode_assignments(message)
    assert {task.ip for task in assignments} == {NEAR_NODE, NEAR_MOBILE, NEAR_TELECOM}
    assert message["tasks"] == []


async def test_an_agent_decides_for_its_line_and_the_node_stops_asking_for_it(tmp_path):
    harness = await with_cdn(tmp_path, *with_failover(Location(name="beijing", lines=("mobile",))))
    async with harness.running():
        await harness.first_checks()
        assert [(host.name, host.type) for host in agents.assignments_for(harness.node, "beijing").hosts] == [
            (CDN, "A")
        ]
        now = time.time()
        harness.node.monitoring.hosts.take(
            [Lookup(Host(CDN, "A"), "beijing", "", ("198.51.100.7",), 60, resolved=now, attempted=now)]
        )
        await answers_become(harness, {"198.51.100.7"}, MOBILE)
        assert explain(harness.node, APEX, MOBILE).hosts[0].location == "beijing"
        harness.resolver.questions.clear()
        await wait_until(lambda: sum(question.line == "telecom" for question in harness.resolver.questions) > 1)
        asked_lines = {question.line for question in harness.resolver.questions}
        assert asked_lines == {"", "telecom", "unicom", "cn_mobile_huabei"}


async def test_an_access_domain_and_own_records_take_precedence_over_an_alias(tmp_path):
    wildcard = given.records("*", "ALIAS", f"{CDN}.")
    harness = await with_cdn(tmp_path, given.zone(APEX, ALIAS, wildcard, given.records("@", "AAAA", "2001:db8::5")))
    async with harness.running():
        await harness.first_checks()
        assert response(harness, "AAAA") == ("NOERROR", {"2001:db8::5"})
        assert harness.query(f"any.{APEX}", MOBILE) == {NEAR_MOBILE}
        assert explain(harness.node, f"any.{APEX}", MOBILE).rule_name == "alias_record"
        assert response(harness, "ALIAS") == ("NOERROR", set())
        domain = given.domain(APEX, ["Own"])
        await harness.put(given.address("origin", ORIGIN), given.pool("Own", ["origin"]), domain)
        assert harness.query(APEX) == {ORIGIN}
        await harness.put(given.address("origin", ORIGIN, enabled=False))
        assert harness.query(APEX) == {NEAR_NODE}
        await harness.delete(domain)
        assert harness.query(APEX) == {NEAR_NODE}
        await harness.put(given.zone(APEX))
        assert response(harness, "A") == ("NOERROR", set())
        assert response(harness, "A", name=f"any.{APEX}") == ("NXDOMAIN", set())
        await wait_until(lambda: not harness.node.published.availability.resolutions.hosts)
        assert not harness.node.monitoring.hosts.scheduler.hosts


@pytest.mark.parametrize("documents", [[], with_failover()[1:]], ids=["alias", "address"])
async def test_transfers_have_the_default_result_with_a_new_serial_but_no_revision(tmp_path, documents):
    zone = given.zone(APEX, *([] if documents else [ALIAS]), secondaries=["127.0.0.1:9"])
    harness = await with_cdn(tmp_path, zone, *documents)

    async def transferred():
        copy = await Copies(harness.node).present(APEX)
        header = dns.message.make_query(APEX, "AXFR").to_wire()
        wire = header[:6] + len(copy.records).to_bytes(2) + header[8:] + b"".join(copy.records)
        records = dns.message.from_wire(wire).answer
        assert {rrset.rdtype.name for rrset in records} == {"NS", "A"}
        return copy.serial, {(rrset.ttl, str(rrset[0])) for rrset in records if rrset.rdtype.name == "A"}

    async with harness.running():
        await harness.first_checks()
        first_serial, addresses = await transferred()
        assert addresses == {(20, NEAR_NODE)}
        harness.resolver.set(CDN, "198.51.100.22", line="mobile", ttl=20)
        await answers_become(harness, {"198.51.100.22"}, MOBILE)
        assert (await transferred())[0] == first_serial

        revision = await harness.store.revision()
        harness.resolver.set(CDN, "198.51.100.9", ttl=20)
        await answers_become(harness, {"198.51.100.9"})
        second_serial, addresses = await wait_until(transferred, lambda copy: copy[0] != first_serial)
        assert (addresses, await harness.store.revision()) == ({(20, "198.51.100.9")}, revision)
        assert second_serial > first_serial

        await harness.put(given.zone(APEX, given.records("@", "A", ORIGIN), secondaries=["127.0.0.1:9"]))
        await harness.delete(*documents)
        third_serial, _ = await transferred()
        assert third_serial > second_serial
    harness = harness.restarted()
    async with harness.running():
        await harness.first_checks()
        assert (await transferred())[0] == third_serial
        await harness.put(given.zone(APEX, given.records("@", "A", ORIGIN)))
        assert (await transferred())[0] > third_serial, "the serial keeps its offset without secondary servers"


async def test_a_host_with_only_ipv6_is_down_for_ipv4(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN)
    harness.resolver.set(CDN, "2001:db8::1", type_="AAAA")
    await harness.put(*with_failover(), *over_ipv6())
    async with harness.running():
        await harness.first_checks()
        assert harness.query(APEX) == {ORIGIN}
        assert response(harness, "AAAA") == ("NOERROR", {"2001:db8::1"})
        assert f"{CDN} has no A record" in object_status.address(harness.node, "cdn").because


async def test_dead_ipv4_stays_down_with_other_ip_addresses_whatever_the_state_of_ipv6(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    harness.resolver.set(CDN, "2001:db8::1", type_="AAAA")
    harness.prober.set_result(NEAR_NODE, DOWN)
    harness.prober.set_result("2001:db8::1", UP)
    await harness.put(*with_failover(monitors=["web"]), *over_ipv6())
    async with harness.running():
        await harness.first_checks()
        harness.resolver.set(CDN, "198.51.100.9")
        await wait_until(lambda: object_status.address(harness.node, "cdn").hosts[0].ips == ("198.51.100.9",))
        assert harness.query(APEX) == {ORIGIN}


@pytest.mark.parametrize("is_missing", [True, False], ids=["nxdomain", "never resolved"])
async def test_transfers_have_the_next_member_if_a_host_has_no_ip_addresses(tmp_path, is_missing):
    harness = NodeHarness(tmp_path)
    if is_missing:
        harness.resolver.set(CDN, exists=False)
    else:
        harness.resolver.fail(CDN)
    await harness.put(given.zone(APEX, secondaries=["127.0.0.1:9"]), *with_failover()[1:])
    async with harness.running():
        await harness.first_checks()
        copy = await Copies(harness.node).present(APEX)
        assert any(record.endswith(bytes([192, 0, 2, 10])) for record in copy.records)


async def test_the_brake_keeps_the_last_ip_addresses_if_a_host_loses_its_a_records(tmp_path):
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    await harness.put(*with_failover(Settings(brake=Brake(per_cent=1))))
    async with harness.running():
        await harness.first_checks()
        harness.resolver.set(CDN)
        await wait_until(lambda: harness.node.answers.publisher.held)
        assert harness.query(APEX) == {NEAR_NODE}
    harness = harness.restarted()
    harness.resolver.set(CDN)
    async with harness.running():
        await harness.first_checks()
        assert harness.query(APEX) == {NEAR_NODE}


async def test_an_address_that_is_held_over_a_restart_stays_down_for_its_dead_type(tmp_path):
    harness = NodeHarness(tmp_path)
    await harness.put(*with_failover(monitors=["web"]), *over_ipv6())

    def prepare(ipv4_result):
        harness.resolver.set(CDN, NEAR_NODE)
        harness.resolver.set(CDN, "2001:db8::1", type_="AAAA")
        harness.prober.set_result(NEAR_NODE, ipv4_result)
        harness.prober.set_result("2001:db8::1", DOWN)

    prepare(UP)
    async with harness.running():
        await harness.first_checks()
        await harness.put(Settings(brake=Brake(per_cent=1)))
        prepare(DOWN)
        await wait_until(lambda: harness.node.answers.publisher.held)
    harness = harness.restarted()
    prepare(DOWN)
    async with harness.running():
        await harness.first_checks()
        assert harness.query(APEX) == {NEAR_NODE}
        assert response(harness, "AAAA") == ("NOERROR", {"2001:db8::10"})


async def test_a_long_ttl_stays_the_same_while_the_resolver_counts_down():
    """Otherwise a zone with secondary servers would get a new serial with each lookup."""
    remaining_ttls = [3600, 3300, 2999, 2700, 2400, 2100, 600, 600, 600]
    responses = iter(remaining_ttls)
    lookups = []

    async def resolve(question):
        return HostResponse((NEAR_NODE,), next(responses, 600))

    scheduler = lookup_scheduler.LookupScheduler(resolve, "here", lookups.append)
    scheduler.assign(Host(CDN, "A"), [Question(Host(CDN, "A"))])
    running = asyncio.create_task(scheduler.run())
    await wait_until(lambda: len(lookups) >= len(remaining_ttls))
    running.cancel()
    assert [lookup.ttl for lookup in lookups[: len(remaining_ttls)]] == [3600] * 8 + [600]


async def test_active_members_and_last_good_addresses_are_remembered_for_their_ip_version(tmp_path):
    ipv6 = [
        given.address("origin6", "2001:db8::10"),
        given.pool("Shop6", ["cdn", "origin6"], type="IPv6", policy="sequence", sequence_mode="non_preemptive"),
        given.domain(APEX, ["Shop6"], type="AAAA", all_down="last_good"),
    ]
    harness = NodeHarness(tmp_path)
    harness.resolver.set(CDN, NEAR_NODE)
    harness.resolver.set(CDN, "2001:db8::1", type_="AAAA")
    harness.prober.set_result(NEAR_NODE, UP)
    harness.prober.set_result("2001:db8::1", DOWN)
    await harness.put(*with_failover(monitors=["web"]), *ipv6)
    async with harness.running():
        await harness.first_checks()
        last_good = await wait_until(lambda: harness.node.stored.last_good)
        assert last_good[f"{APEX}/AAAA"].addresses == ("origin6",)
        assert harness.node.stored.active_members["pool Shop6"].member == "origin6"
