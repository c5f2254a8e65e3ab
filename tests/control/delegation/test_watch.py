"""The watch of a delegation, with Knot DNS as the parent, a node as the name server, a webhook, and a set clock."""

import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import NodeHarness, StandingBy
from tests.support.knot_process import Knot, running_knot
from tests.support.local_servers import Webhook
from tests.support.waiting import wait_until
from trunkline.control.delegation.check import observe_delegation
from trunkline.control.delegation.watch import DelegationWatch
from trunkline.control.dns_client import DnsClient
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.settings import Settings
from trunkline.documents.zones.zone import Zone
from trunkline.health.delegation import BROKEN, CONFIRMATIONS, FAULTY, INTERVAL
from trunkline.node.loops.loop import Now
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

ZONE = "shop.example.com"
NODE = "127.0.0.2"
NS = "shop 60 NS ns1.shop"
GLUE = f"ns1.shop 60 A {NODE}"
DS = "shop 60 DS 60485 13 2 d4b7d520e7bb5f0f67674a0cceb1e3e0614b93c4f9e99b8383f6a1e4469da50a"
LAME_GLUE = "ns1.shop 60 A 127.0.0.1"
ELSEWHERE = BROKEN, "parent_leads_elsewhere"
OTHER_PROVIDER = ("shop 60 NS other", f"other 60 A {NODE}")


@pytest.fixture
def parent(tmp_path: Path) -> Iterator[Knot]:
    with running_knot(tmp_path / "parent", NS, GLUE) as knot:
        yield knot


def shop(parent: Knot, **fields: Any) -> Zone:
    settings = {"parent_server": parent.address} | fields
    return given.zone(ZONE, given.records("ns1", "A", NODE), **settings)


@dataclass
class Watcher:
    """A running node whose watch takes a step only when the test says so."""

    harness: NodeHarness
    watch: DelegationWatch
    now: float

    async def step(self, after: float = 0) -> float | None:
        self.now += after
        return await self.harness.node.loops.step(self.watch, Now(self.now, time.monotonic()))

    async def check(self, times: int = CONFIRMATIONS) -> list[tuple[str, str]]:
        """Lets the time for that many checks pass. Returns the kinds and severities in the list of problems."""
        for _ in range(times):
            await self.step(INTERVAL)
        node = self.harness.node
        return [(problem.kind, problem.severity) for problem in node.problem_lister.list(node.problem_sources).problems]


def resolving_at(parent: Knot, folder: Path) -> NodeHarness:
    return NodeHarness(folder, resolvers=(("127.0.0.1", parent.port),))


@asynccontextmanager
async def watching(
    harness: NodeHarness, parent: Knot, *, now: float = 2e9, address: str = NODE
) -> AsyncIterator[Watcher]:
    harness.engine.bind([(address, parent.port)])
    try:
        async with harness.running():
            await harness.first_checks()
            node = harness.node
            watch = DelegationWatch(
                node.storage.documents, node.state_folder, DnsClient(node.network), node.send_status
            )
            watcher = Watcher(harness, watch, now)
            await watcher.step()  # reads the saved results
            yield watcher
    finally:
        harness.engine.stop()


async def alerting(folder: Path, parent: Knot, hook: Webhook, language: str = "en") -> NodeHarness:
    harness = resolving_at(parent, folder)
    group = ContactGroup(name="ops", channels=(Channel(url=hook.url, language=language),))
    await harness.put(shop(parent), group, Settings(alert_groups=("ops",)))
    return harness


async def next_message(hook: Webhook) -> tuple[str, str]:
    await wait_until(hook.got.qsize)
    posted = hook.got.get_nowait()
    return posted["type"], posted["title"].removeprefix("trunkline: ")


async def test_each_mistake_at_the_parent_is_found_with_its_severity(tmp_path: Path, parent: Knot) -> None:
    cases = {
        (NS, GLUE): [],
        (NS, GLUE, DS): [(BROKEN, "parent_with_ds")],
        (): [(BROKEN, "parent_without_ns")],
        (NS,): [(FAULTY, "parent_without_glue"), ELSEWHERE],
        (NS, LAME_GLUE): [(FAULTY, "parent_with_other_glue"), ELSEWHERE],
        (NS, GLUE, LAME_GLUE): [(FAULTY, "parent_with_other_glue")],
        (NS, GLUE, *OTHER_PROVIDER): [(FAULTY, "parent_adds")],
        (*OTHER_PROVIDER, DS): [(FAULTY, "parent_with_ds"), (FAULTY, "parent_omits"), (FAULTY, "parent_adds")],
        ("shop 60 NS lame", "lame 60 A 127.0.0.1"): [
            (FAULTY, "parent_omits"),
            (FAULTY, "parent_adds"),
            (FAULTY, "nameserver"),
            (BROKEN, "no_nameserver_answers"),
        ],
    }
    harness = resolving_at(parent, tmp_path)
    zone = shop(parent)
    await harness.put(zone)
    async with watching(harness, parent):
        for records, faults in cases.items():
            parent.load(*records)
            lookup = DnsClient(harness.node.network).for_zone(zone)
            observation = await observe_delegation(harness.node.stored, zone, lookup)
            assert [(fault.code, fault.reason.code) for fault in observation.faults] == faults, records
            assert observation.obstacle is None

        parent.load(NS, GLUE)
        network = replace(harness.node.network, destinations=Destinations(denied=read_networks(NODE)))
        lookup = DnsClient(network).for_zone(zone)
        observation = await observe_delegation(harness.node.stored, zone, lookup)
        assert (observation.faults, "nameserver_skipped" in observation.reason.codes) == ([], True)


async def test_a_wrong_ds_record_is_one_critical_alert_across_a_restart(tmp_path: Path, parent: Knot) -> None:
    async with Webhook().serving() as hook:
        harness = await alerting(tmp_path, parent, hook)
        await harness.put(shop(parent, dnssec=True))
        async with watching(harness, parent) as watcher:
            await wait_until(lambda: harness.node.stored.zone_keys)
            assert await watcher.check(1) == []
            status = watcher.watch.status(ZONE)
            assert (status.in_order, status.checked) == (True, watcher.now)
            parent.load(NS, GLUE, DS)
            assert await watcher.check(CONFIRMATIONS - 1) == []
            assert await watcher.check(1) == [("broken_delegation", "critical")]
            assert await next_message(hook) == ("failure", f"the delegation of {ZONE} is broken")
            await wait_until(lambda: harness.store.read_log("delivery", limit=1))
            await watcher.step(1)  # saves the result
            status = watcher.watch.status(ZONE)

        async with watching(harness.restarted(), parent, now=watcher.now) as watcher:
            assert watcher.watch.status(ZONE).because == status.because
            assert await watcher.check(0) == await watcher.check() == [("broken_delegation", "critical")]
            parent.load(NS, GLUE)
            assert await watcher.check() == []
            assert await next_message(hook) == ("success", f"the delegation of {ZONE} is no longer broken")


async def test_one_of_two_nodes_alerts_and_switching_off_claims_no_repair(
    tmp_path_factory: pytest.TempPathFactory, parent: Knot
) -> None:
    async with Webhook().serving() as hook:
        sender = await alerting(tmp_path_factory.mktemp("sender"), parent, hook, "zh")
        other = await alerting(tmp_path_factory.mktemp("other"), parent, hook)
        other.node.join(StandingBy())
        async with watching(sender, parent) as first, watching(other, parent, address="127.0.0.3") as second:
            assert await first.check(1) == await second.check(1) == []
            parent.load(NS, GLUE, LAME_GLUE)
            assert await second.check() == [("delegation", "warning")]
            await wait_until(lambda: other.store.read_log("alert", limit=1))
            assert await first.check() == [("delegation", "warning")]
            assert await next_message(hook) == ("warning", f"{ZONE} 的委派有误")
            await sender.put(shop(parent, watch_delegation=False))
            assert await first.check(2) == []
            assert await next_message(hook) == ("success", f"已停止监控 {ZONE} 的委派")
            assert (first.watch.status(ZONE), await first.step()) == (None, None)


async def test_a_silent_parent_is_reported_after_an_hour(
    tmp_path: Path, parent: Knot, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with Webhook().serving() as hook, watching(await alerting(tmp_path, parent, hook), parent) as watcher:
        assert await watcher.check(1) == []
        monkeypatch.setattr("trunkline.control.dns_client.QUERY_TIMEOUT", 0.05)
        parent.stop()
        assert await watcher.check(6) == []
        assert await watcher.check(1) == [("delegation", "warning")]
        assert await next_message(hook) == ("warning", f"the delegation of {ZONE} cannot be checked")


async def test_a_minimal_zone_is_watched_once_its_delegation_has_worked(tmp_path: Path, parent: Knot) -> None:
    async with Webhook().serving() as hook:
        harness = resolving_at(parent, tmp_path)
        await harness.put(shop(parent), ContactGroup(name="ops", channels=(Channel(url=hook.url),)))
        async with watching(harness, parent) as watcher:
            for before_the_move in ((), OTHER_PROVIDER):
                parent.load(*before_the_move)
                assert await watcher.check(7) == []
                assert (watcher.watch.status(ZONE).in_order, harness.engine.counters().queries.get("udp", 0)) == (
                    False,
                    0,
                )
            for during_the_move in ((NS,), (NS, GLUE, *OTHER_PROVIDER)):
                parent.load(*during_the_move)
                assert await watcher.check() == []
            await watcher.step(1)  # saves the result
        parent.load()  # the domain has expired
        async with watching(harness.restarted(), parent, now=watcher.now) as watcher:
            assert await watcher.check() == [("broken_delegation", "critical")]
            assert await next_message(hook) == ("failure", f"the delegation of {ZONE} is broken")


async def test_a_name_for_examples_causes_no_query(tmp_path: Path, parent: Knot) -> None:
    harness = resolving_at(parent, tmp_path)
    await harness.put(given.zone("gtm.example.com"))
    async with watching(harness, parent) as watcher:
        assert await watcher.step(INTERVAL) is None  # no check is ever due


async def test_only_watched_zones_are_checked_and_only_when_due_or_changed(tmp_path: Path, parent: Knot) -> None:
    harness = resolving_at(parent, tmp_path)
    await harness.put(shop(parent, watch_delegation=False))
    async with watching(harness, parent) as watcher:
        await watcher.check()
        assert (watcher.watch.status(ZONE), harness.engine.counters().queries.get("udp", 0)) == (None, 0)
        await harness.put(shop(parent))
        await watcher.step()
        checked = watcher.now
        await harness.put(shop(parent, ttl=60))
        await watcher.step(0.001)
        assert watcher.watch.status(ZONE).checked == checked
        await harness.put(shop(parent, dnssec=True))
        await watcher.step(0.001)
        assert watcher.watch.status(ZONE).checked == watcher.now


async def test_ending_the_signing_is_harm_and_then_a_problem_until_the_ds_record_is_gone(tmp_path, parent) -> None:
    harness = resolving_at(parent, tmp_path)
    unsigned = shop(parent, watch_delegation=False)
    await harness.put(shop(parent, watch_delegation=False, dnssec=True))
    async with watching(harness, parent) as watcher:
        await wait_until(lambda: harness.node.stored.zone_keys)
        assert (await plan(harness.node, [unsigned])).harm is None
        parent.load(NS, GLUE, DS)
        (group,) = (await apply(harness.node, [unsigned])).harm.groups
        assert group.reason.code == "signing_lost"
        assert [severity for _, severity in await watcher.check(1)] == ["critical"]
        parent.load(NS, GLUE)
        assert await watcher.check(1) == []
