"""The event log: status changes, answer changes of each line, and alerts."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.node.answers import publisher
from trunkline.store.contract import ALERT, STATUS, SWITCH

pytestmark = pytest.mark.anyio


async def alerts(harness: NodeHarness) -> list[str]:
    return [entry.body["event"] for entry in reversed(await harness.store.read_log(ALERT))]


async def wait_for_alerts(harness: NodeHarness, count: int) -> list[str]:
    return await wait_until(lambda: alerts(harness), lambda logged: len(logged) >= count)


async def wait_for_statuses(harness: NodeHarness) -> None:
    await wait_until(lambda: harness.store.last_per_subject(STATUS))


async def test_failure_and_recovery_raise_four_alerts_in_order(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        assert await wait_for_alerts(harness, 2) == ["addr_alert", "addr_pool_unavailable"]
        harness.prober.set_result("192.0.2.1", UP)
        assert (await wait_for_alerts(harness, 4))[2:] == ["addr_resume", "addr_pool_available"]


async def test_switch_log_has_answers_before_and_after_and_the_reason(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_for_alerts(harness, 2)
        (entry, *_) = await harness.store.read_log(SWITCH, key="one.example.com/A")
        assert (entry.body["before"], entry.body["after"]) == (["192.0.2.1"], ["192.0.2.2"])
        assert entry.body["because"].startswith("Left pool down (refused) → ")


@pytest.mark.parametrize("compared_at_once", [0, 1])
async def test_answers_changed_by_a_write_are_logged_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], compared_at_once: int
) -> None:
    monkeypatch.setattr(publisher, "MAX_COMPARED_AT_ONCE", compared_at_once)
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("two.example.com", ["Left"], policy="sequence"))
        assert harness.query("two.example.com") == {"192.0.2.1"}
        (entry,) = await wait_until(lambda: harness.store.read_log(SWITCH, key="two.example.com/A"))
        assert (entry.body["before"], entry.body["after"]) == (["192.0.2.2"], ["192.0.2.1"])
    assert capsys.readouterr().out.count("two.example.com/A: all clients now get 192.0.2.1") == 1


async def test_statuses_changed_by_a_large_write_are_alerted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(publisher, "MAX_COMPARED_AT_ONCE", 0)
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_for_statuses(harness)
        (name,) = [name for name, address in harness.node.stored.addresses.items() if address.endpoint == "192.0.2.1"]
        await harness.put(given.address(name, "192.0.2.1", mode="manual", manual_status="unavailable"))
        assert "addr_pool_unavailable" in await wait_for_alerts(harness, 1)


async def test_status_changes_during_downtime_are_alerted_at_the_next_start(tmp_path: Path) -> None:
    first = NodeHarness(tmp_path)
    async with healthy(first):
        await wait_for_statuses(first)
    later = first.restarted()
    later.prober.set_result("192.0.2.1", DOWN)
    later.prober.set_result("192.0.2.2", UP)
    async with later.running():
        assert await wait_for_alerts(later, 2) == ["addr_alert", "addr_pool_unavailable"]


async def test_restart_without_status_changes_logs_nothing(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as first:
        await wait_for_statuses(first)
        before = await first.store.last_per_subject(STATUS)
    later = first.restarted()
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        later.prober.set_result(endpoint, UP)
    async with later.running():
        await later.first_checks()
        later.prober.set_result("192.0.2.1", DOWN)
        assert await wait_for_alerts(later, 2) == ["addr_alert", "addr_pool_unavailable"]
    assert {entry.number for entry in before} < {entry.number for entry in await later.store.read_log(STATUS)}


async def test_new_address_logs_the_result_of_its_first_check(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.address("new", "192.0.2.9", monitors=["web"]))
        harness.prober.set_result("192.0.2.9", UP)
        assert await wait_for_status_entries(harness, "new", 2) == ["not checked yet", "connected"]


async def wait_for_status_entries(harness: NodeHarness, name: str, count: int) -> list[str]:
    entries = await wait_until(lambda: harness.store.read_log(STATUS, key=name), lambda logged: len(logged) >= count)
    return [entry.body["because"] for entry in reversed(entries)]
