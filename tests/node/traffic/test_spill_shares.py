"""What a node says about the shares of spill-over, compared with the answers of its engine."""

import time
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from tests.node.carrier_probes import alerts
from tests.support import given
from tests.support.changes import plan, release_brake
from tests.support.in_process_node import DOWN, MOBILE, UP, NodeHarness, web
from tests.support.sites import KEY, Sites, carrier_domain, percent_on, sites
from tests.support.waiting import wait_until
from trunkline.alerts.node_alerts import node_alert
from trunkline.client.answer_groups import answer_text
from trunkline.control import object_status
from trunkline.control.diagnostics.explain import explain, explain_at
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.documents.contact_group import Event
from trunkline.documents.settings import Settings
from trunkline.documents.validation.warn import warn
from trunkline.health.demand import Demand
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.node.loops.loop import Now
from trunkline.node.loops.spill_over import SpillPreparation, SpillWatch
from trunkline.results.traffic import Load
from trunkline.steering.spill_order import SpillOrder
from trunkline.store.contract import ALERT, SWITCH

pytestmark = pytest.mark.anyio

NAME = "gtm.example.com"
CAPACITIES = {"mobile": 200, "telecom": 160, "unicom": 200}
EVEN = {"mobile": 100, "telecom": 100, "unicom": 100}
SHARES = "60 % telecom (full), 40 % unicom"


async def agree(harness: NodeHarness, rates: Mapping[str, float]) -> None:
    """Makes these rates the agreed demand, and waits until the engine answers with their shares."""
    node = harness.node
    demand = Demand(Sites(node.published.compiled.config, node.published.compiler).rates({KEY: rates}))
    node.traffic.agreement.decide(demand)
    await wait_until(lambda: node.published.compiled.demand is demand)


@asynccontextmanager
async def three_sites(folder: Path) -> AsyncIterator[NodeHarness]:
    """Each carrier sends 100 queries per second. Its TTL is so long that the node takes no steps of its own."""
    harness = NodeHarness(folder)
    for number in (1, 2, 3):
        harness.prober.set_result(f"192.0.2.{number}", UP)
    documents = [document for document in sites(CAPACITIES) if document.kind != "monitor"]
    await harness.put(web(), *documents, carrier_domain(ttl=3600))
    async with harness.running():
        await harness.first_checks()
        await agree(harness, EVEN)
        yield harness


async def fail_mobile(harness: NodeHarness) -> None:
    harness.prober.set_result("192.0.2.1", DOWN)
    await alerts(harness, 1)


async def test_a_failover_lists_the_other_addresses_only_of_names_that_use_the_failed_server(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with three_sites(tmp_path) as harness:
        other = given.domain("other.example.com", ["telecom", "unicom"], policy="sequence", spill_over=True)
        await harness.put(other)
        await SpillPreparation(lambda: harness.node.published).step(Now(0.0, 0.0))
        ordered = set()

        def spill_order(domain, config):
            ordered.add(domain.key)
            return SpillOrder(domain, config)

        monkeypatch.setattr("trunkline.steering.spill_choices.SpillOrder", spill_order)
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.node.published.compiled.spill.spilling)
        assert ordered == {KEY}


def mobile_shares(harness: NodeHarness) -> dict[str, int]:
    return percent_on(harness.node.published.compiled, "mobile")


async def test_shares_follow_failures_and_the_demand_while_the_store_hangs(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        harness.store.hangs = True
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: mobile_shares(harness) == {"telecom": 60, "unicom": 40})
        await agree(harness, EVEN | {"telecom": 110})
        assert mobile_shares(harness) == {"telecom": 50, "unicom": 50}
        harness.store.hangs = False


async def test_the_brake_holds_a_failure_with_its_shares_and_its_release_spills_at_once(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        await harness.put(Settings.model_validate({"brake": {"per_cent": 1}}))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.node.answers.publisher.held)
        await agree(harness, {"mobile": 250, "telecom": 60, "unicom": 10})
        assert mobile_shares(harness) == {"mobile": 100}
        await release_brake(harness.node, why="it is down indeed")
        assert mobile_shares(harness) == {"telecom": 40, "unicom": 60}


async def test_explain_names_the_address_that_the_engine_gives_each_network(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        await fail_mobile(harness)
        reasons_of_others = {}
        for third_byte in range(40):
            client = f"10.1.{third_byte}.9"
            explanation = explain(harness.node, NAME, client)
            (chosen,) = [address for pool in explanation.pools for address in pool.addresses if address.chosen]
            assert {chosen.endpoint} == harness.query(NAME, client)
            assert explanation.because.endswith(f"spill-over: {SHARES} → 10.1.{third_byte}.0/24 gets {chosen.name}")
            (other,) = [pool for pool in explanation.pools if pool.available and not pool.chosen]
            reasons_of_others[other.name] = other.because.replace(f"10.1.{third_byte}.0/24", "NETWORK")
        assert reasons_of_others == {
            "telecom": "full with 60 % of these clients; NETWORK gets unicom",
            "unicom": "takes 40 % of these clients, but NETWORK gets telecom",
        }
        past = await explain_at(harness.node, NAME, MOBILE, "A", time.time())
        assert "spill-over may have given this client another address" in past.because


async def test_the_forecast_the_alert_the_problem_and_the_status_have_the_same_shares(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        node = harness.node
        (change,) = (await simulate(node, Failing(addresses=("mobile",)))).answers
        assert answer_text(change, after=True) == SHARES
        await fail_mobile(harness)
        bodies = [entry.body["body"] for entry in await harness.store.read_log(ALERT, limit=9)]
        assert any(f"clients on China Mobile now get {SHARES}" in body for body in bodies)
        failover, spill = node.problem_lister.list(node.problem_sources).problems
        assert (failover.kind, spill.kind, spill.addresses) == ("failover", "spill_over", ("telecom",))
        assert spill.summary == f"spill-over in 1 name, full: telecom; clients on mobile get {SHARES}"
        rows = object_status.access_domain(node, KEY).answers
        assert [row.line for row in rows if row.because.endswith(f"spill-over: {SHARES}")] == ["mobile"]
        assert [(row.line, share.percent) for row in rows for share in row.shares] == [("mobile", 60), ("mobile", 40)]


async def test_a_plan_shows_new_shares_of_the_same_addresses(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        await fail_mobile(harness)
        larger = given.address("telecom", "192.0.2.2", capacity=180, monitors=["web"])
        (change,) = (await plan(harness.node, [larger])).answers
    assert change.before == change.after
    assert answer_text(change, after=False) == SHARES
    assert answer_text(change, after=True) == "80 % telecom (full), 20 % unicom"


async def test_the_start_and_the_end_of_a_spill_are_reported_and_logged_but_not_its_steps(tmp_path: Path) -> None:
    async with three_sites(tmp_path) as harness:
        node = harness.node
        watch = SpillWatch(lambda: node.published)
        findings = []
        for rate in (210, 220, 230, 100):
            await agree(harness, EVEN | {"mobile": rate})
            findings.append((await watch.step(Now(0.0, 0.0))).findings)
        while len(switches := await harness.store.read_log(SWITCH, limit=9)) < 2 or len(switches[0].body["after"]) > 1:
            await node.change_feed.wait_for_change(node.change_feed.count, 0.05)
    assert len(switches) == 2
    subjects = [[finding.subjects for finding in step] for step in findings]
    assert subjects == [[["mobile"]], [["mobile"]], [["mobile"]], []]  # only a new subject causes another alert
    events = Event.NODE_PROBLEM, Event.NODE_RECOVERED
    first = findings[0][0]
    start, end = (node_alert(event, "ns1", "ns1", first.type, first.reason, node.stored, 0) for event in events)
    assert (start.title, start.is_critical) == ("servers are full, and clients spill over to others", False)
    assert "clients on China Mobile get 95.2 % mobile (full), 4.8 % telecom" in start.body
    assert end.title == "spill-over has ended"


def test_the_failure_of_a_server_that_has_only_spilled_clients_has_an_effect() -> None:
    addresses = given.address("a", "192.0.2.1", capacity=60), given.address("b", "192.0.2.2", monitors=["web"])
    pool = given.pool("P", "abc", policy="sequence")
    domain = given.domain(NAME, ["P"], spill_over=True)
    spare = Sites.of(given.zone(), given.monitor(), addresses, given.address("c", "192.0.2.3"), pool, domain)
    compiled = spare.compile({KEY: {"default": 100}}, down=["b"])
    (incident,) = find_object_problems(compiled, given.availability(spare.config, ["b"]), {})
    assert incident.effect.endswith("all clients now get 60 % a (full), 40 % c")


@pytest.mark.parametrize(
    ("rate", "spill_over", "warns"), [(85, False, True), (85, True, False), (103, True, False), (106, True, True)]
)
def test_a_server_that_spill_over_fills_gets_no_warning(rate: int, spill_over: bool, warns: bool) -> None:
    assert bool(Load("a", 0, rate, 100, spill_over=spill_over).warning) == warns


@pytest.mark.parametrize(
    ("capacities", "codes"),
    [
        ({"a": 5}, ["spill_single_address"]),
        ({"a": None, "b": None}, ["spill_without_limit"]),
        ({"a": 5, "b": None}, []),
    ],
)
def test_spill_over_that_can_have_no_effect_gets_a_warning(capacities: dict[str, int | None], codes: list[str]) -> None:
    config = given.config(sites(capacities), given.domain(NAME, list(capacities), spill_over=True))
    assert [warning.reason.code for warning in warn(config) if warning.field == "spill_over"] == codes
