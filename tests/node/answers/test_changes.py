"""A running node publishes only what changed, and everything only when it must."""

import asyncio
import threading
from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import plan
from tests.support.in_process_node import DOWN, MOBILE, TELECOM, UP, NodeHarness, healthy, two_names, web
from tests.support.waiting import wait_until
from trunkline.control.diagnostics.explain import explain
from trunkline.documents.line import CustomLine
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.reasons.reason import text
from trunkline.results.problem_types import STATE_NOT_SAVED

pytestmark = pytest.mark.anyio


async def test_status_change_publishes_only_the_names_that_use_the_address(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = len(harness.engine.published)
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        (change, whole), *more = harness.engine.published[before:]
        assert more == []
        assert not whole
        assert {name for name, _ in change.steered} == {text_to_wire("one.example.com")}
        assert (change.zones, change.removed_zones, change.removed_steered) == ({}, frozenset(), frozenset())


async def test_unchanged_status_publishes_nothing(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = len(harness.engine.published)
        checks = len(harness.prober.checks)
        await wait_until(lambda: len(harness.prober.checks) >= checks + 2)
        assert len(harness.engine.published) == before


async def test_node_problem_wakes_clients_that_wait_for_a_change(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = harness.node.change_feed.count
        harness.node.problems.report(STATE_NOT_SAVED, text("the disk is full"))
        assert await harness.node.change_feed.wait_for_change(before, 5)
        assert harness.node.change_feed.since(before) == set()


async def test_document_change_publishes_only_affected_names(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = len(harness.engine.published)
        await harness.put(given.domain("two.example.com", ["Left"], policy="sequence"))
        (change, whole), *_ = harness.engine.published[before:]
        assert not whole
        assert {name for name, _ in change.steered} == {text_to_wire("two.example.com")}
        assert change.zones == {}
        assert harness.query("two.example.com") == {"192.0.2.1"}


async def test_documents_are_published_outside_the_event_loop(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.zone("example.net"))
        assert harness.engine.publishers[-1] is not threading.current_thread()


async def test_custom_lines_renumber_client_classes_and_publish_everything(tmp_path: Path) -> None:
    pools = [{"pool": "Left", "lines": ["mobile"]}, {"pool": "Right", "lines": ["office", "default"]}]
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = len(harness.engine.published)
        office = CustomLine(name="office", networks=("10.1.0.0/24",))
        await harness.put(office, given.domain("one.example.com", pools, policy="source_nearest"))
        change, whole = harness.engine.published[before]
        assert whole
        assert change.client_classes is not None
        assert {name for name, _ in change.steered} == {
            text_to_wire("one.example.com"),
            text_to_wire("two.example.com"),
        }
        assert harness.query("one.example.com", MOBILE) == {"192.0.2.2"}
        assert harness.query("one.example.com", "10.1.1.1") == {"192.0.2.1"}
        assert harness.query("one.example.com", TELECOM) == {"192.0.2.2"}


async def test_disabling_or_deleting_an_access_domain_restores_the_zone_record(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", ["Left"], policy="sequence", enabled=False))
        assert harness.query("one.example.com") == {"203.0.113.9"}
        await harness.put(given.domain("one.example.com", ["Left"], policy="sequence"))
        assert harness.query("one.example.com") == {"192.0.2.1"}
        await harness.delete(given.domain("one.example.com"))
        assert harness.query("one.example.com") == {"203.0.113.9"}


async def test_reports_on_deleted_documents_are_dropped(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.2", DOWN)
        await wait_until(
            lambda: (
                harness.query("two.example.com") == {"192.0.2.2"} and len(harness.node.monitoring.health.reports) == 2
            )
        )
        gone = next(task for task in harness.node.monitoring.health.reports if task.address == "right")
        late = tuple(harness.node.monitoring.health.reports[gone].values())
        right = given.address("right", "192.0.2.2")
        await harness.put(right)
        harness.node.monitoring.checks.take(late)
        await asyncio.sleep(0)
        await harness.put(given.pool("Left", ["left"], remark="once more round the loop"))
        health_state = harness.node.monitoring.health
        assert (
            {task.address for task in health_state.verdicts}
            == {task.address for task in health_state.reports}
            == {"left"}
        )


async def test_deleting_documents_while_reports_arrive_leaves_nothing_behind(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        names = [f"more{number}" for number in range(20)]
        more = [given.address(name, f"198.51.100.{number}", monitors=["web"]) for number, name in enumerate(names)]
        await harness.put(*more)
        for address in more:
            harness.prober.set_result(address.endpoint, DOWN)
        for address in more:
            await harness.delete(address)
        assert {task.address for task in harness.node.monitoring.health.verdicts} <= {"left", "right"}
        assert harness.query("one.example.com") == {"192.0.2.1"}


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "edit", [{"interval": 30}, {"path": "/health"}, {"evaluation_count": 3}, {"timeout": 0.5}, {"port": 8081}]
)
async def test_address_stays_down_while_its_monitor_is_edited(tmp_path: Path, edit: dict[str, object]) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        checks = len(harness.prober.checks)
        edited = web(protocol="http").model_copy(update=edit)
        assert (await plan(harness.node, [edited])).answers == ()
        await harness.put(edited)
        assert harness.query("one.example.com") == {"192.0.2.2"}
        await wait_until(lambda: ("192.0.2.1", edited) in harness.prober.checks[checks:])
        assert harness.query("one.example.com") == {"192.0.2.2"}
        harness.prober.set_result("192.0.2.1", UP)
        await harness.put(web())
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})


async def test_override_takes_precedence_over_health_until_cleared(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down"))
        assert harness.query("one.example.com") == {"192.0.2.2"}
        await harness.delete(given.override("left", "down"))
        assert harness.query("one.example.com") == {"192.0.2.1"}


@pytest.mark.slow
async def test_simultaneous_document_and_status_changes_are_both_published(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        for number in range(30):
            harness.prober.set_result("192.0.2.1", DOWN if number % 2 else UP)
            pools = ["Left", "Right"] if number % 3 else ["Right", "Left"]
            await harness.put(web(remark=f"{number}"), given.domain("one.example.com", pools, policy="sequence"))
        harness.prober.set_result("192.0.2.1", UP)
        await harness.put(*two_names())
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})
        choices = harness.node.answers.publisher.compiled.choices["one.example.com/A"]
        assert {choice.endpoints for choice in choices.values()} == {("192.0.2.1",)}


async def test_name_without_available_addresses_returns_nodata_and_not_nxdomain(tmp_path: Path) -> None:
    """Rule Q9: resolvers would cache an NXDOMAIN long after the address is back."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("three.example.com", ["Right"]))
        assert harness.query("three.example.com") == {"192.0.2.2"}
        await harness.put(harness.node.stored.addresses["right"].model_copy(update={"enabled": False}))
        explained = explain(harness.node, "three.example.com", MOBILE)
        assert (explained.rcode, explained.answer, explained.access_domain) == ("NOERROR", (), None)
        assert harness.query("two.example.com") == {"203.0.113.9"}


async def test_existing_name_does_not_get_a_wildcard_reason(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        zone = given.zone("example.com", given.records("plain", "A", "203.0.113.9"))
        await harness.put(zone, given.domain("*.example.com", ["Right"]))
        plain, other = (explain(harness.node, f"{name}.example.com", MOBILE) for name in ("plain", "other"))
        assert (plain.answer, plain.access_domain) == (("203.0.113.9",), None)
        assert (other.answer, other.access_domain) == (("192.0.2.2",), "*.example.com/A")


@pytest.mark.parametrize("renamed", ["the address", "the monitor"])
async def test_address_stays_down_after_it_or_its_monitor_is_renamed(tmp_path: Path, renamed: str) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        harness.prober.hang("192.0.2.1")
        if renamed == "the address":
            other = given.address("left-again", "192.0.2.1", monitors=["web"])
        else:
            await harness.put(web().model_copy(update={"name": "page"}))
            other = given.address("left", "192.0.2.1", monitors=["page"])
        await harness.put(other, given.pool("Left", [other.name]))
        assert harness.query("one.example.com") == {"192.0.2.2"}
