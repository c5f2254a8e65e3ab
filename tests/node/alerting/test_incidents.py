"""A running node records incidents, and the next process reads them from the event log."""

import os
import time

import pytest

from tests.support.in_process_node import UP, FragileStore, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.incidents import list_incidents, name_availability, record_extent
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import BadRequest, NotFound
from trunkline.health.observation import Observation
from trunkline.node.alerting.incident_entries import day_entry
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.loops.loop import Now
from trunkline.node.loops.retention import Retention
from trunkline.node.node import Node
from trunkline.node.traffic.series_recorder import SERIES
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import text
from trunkline.store.contract import INCIDENT

pytestmark = pytest.mark.anyio


def incidents_of(harness: NodeHarness):
    return list_incidents(harness.node.alerting.incidents, name=None, since=None, until=None, limit=10)


async def test_an_incident_survives_a_restart_and_ends_afterwards(tmp_path) -> None:
    async with healthy(NodeHarness(tmp_path)) as first:
        first.prober.set_result("192.0.2.1", Observation(False, text("refused")))
        await wait_until(lambda: first.store.read_log(INCIDENT, kind="failure"))
        (lasting,) = incidents_of(first)
    assert (lasting.names, lasting.causes[0].name, lasting.ended) == (("one.example.com",), "left", None)
    second = first.restarted()
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        second.prober.set_result(endpoint, UP)
    async with second.running():
        (ended,) = await wait_until(lambda: incidents_of(second), lambda found: found and found[0].ended)
        assert (ended.id, ended.began, ended.failures) == (lasting.id, lasting.began, 1)
        await second.first_checks()
        assert (await name_availability(second.node, "ONE.example.com")).incidents == 1
        assert (await name_availability(second.node, "two.example.com")).lines[0].seconds.high == 0
        with pytest.raises(NotFound):
            await name_availability(second.node, "three.example.com")


@pytest.mark.parametrize(
    ("start", "unknown_seconds"), [({"takes_over": True}, 0), ({}, 300), ({"is_restored": True}, 600)], ids=str
)
async def test_a_reload_has_no_unknown_time_and_a_restore_all_since_the_backup(
    tmp_path, start, unknown_seconds
) -> None:
    store = FragileStore()
    await store.record([day_entry(time.time() - 600)])
    (tmp_path / SERIES).touch()
    os.utime(tmp_path / SERIES, (time.time() - 300,) * 2)
    harness = NodeHarness(tmp_path, store, node_type=lambda *parts, **options: Node(*parts, **options | start))
    async with healthy(harness):
        await wait_until(lambda: harness.node.alerting.incidents.is_restored)
        lengths = [gap.until - gap.since for gap in harness.node.alerting.incidents.gaps]
    assert lengths == ([pytest.approx(unknown_seconds, abs=100)] if unknown_seconds else [])


def test_a_backup_shows_within_an_hour_until_when_its_record_is_complete(monkeypatch) -> None:
    started = time.time()
    record = IncidentRecord()
    logged = [*record.restore([], Config(), started), *record.note_running(started + 7200)]
    monkeypatch.setattr(time, "time", lambda: started + 9000)
    restored = IncidentRecord()
    restored.restore(logged, Config(), time.time())
    assert [(gap.since, gap.until) for gap in restored.gaps] == [(started + 7200, started + 9000)]


async def test_nothing_expires_in_the_moment_after_the_clock_has_jumped(tmp_path, monkeypatch) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        logged = await wait_until(lambda: harness.store.read_log(INCIDENT, kind="day"))
        retention = Retention(harness.node.storage.documents, harness.node.alerting.reporter.clocks.expiry_time)
        true_time = time.time
        with monkeypatch.context() as patched:
            patched.setattr(time, "time", lambda: true_time() + 366 * DAY)
            await retention.step(Now(time.time(), time.monotonic()))
        assert logged[0] in await harness.store.read_log(INCIDENT, kind="day")


async def test_a_node_that_joined_later_names_the_nodes_with_earlier_incidents(tmp_path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        now = time.time()
        nodes = {"older": now - DAY, harness.node.place: now, "next": now + 1, "younger": now + DAY}
        await harness.put(*(ClusterNode(name=name, joined=joined) for name, joined in nodes.items()))
        assert record_extent(harness.node).older_nodes == ("older",)
        with pytest.raises(BadRequest):
            await name_availability(harness.node, "one.example.com", since=time.time() + DAY)
