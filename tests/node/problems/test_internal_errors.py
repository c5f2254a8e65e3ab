"""An internal error in logging or alerting, or documents that cannot be published, do not stop DNS answers."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply
from tests.support.in_process_node import DOWN, UP, FragileStore, NodeHarness, SpiedEngine, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.alerts import compose
from trunkline.documents.document import Document
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotReady, SnapshotUnreadable
from trunkline.node.loops import active_members
from trunkline.results.problem_types import NOT_COMPILED
from trunkline.runtime import supervise
from trunkline.snapshot import compile, compiled_zones
from trunkline.snapshot.snapshot import SnapshotChange
from trunkline.store.contract import ALERT

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("quick_restarts")]


async def wait_for_alerts(harness: NodeHarness, event: str) -> None:
    async def logged_events() -> list[str]:
        return [entry.body["event"] for entry in await harness.store.read_log(ALERT)]

    await wait_until(logged_events, lambda events: event in events)


def failing_once(work: Any) -> Any:
    waiting = [KeyError("an internal error")]

    def fail(*arguments: Any, **named: Any) -> Any:
        if waiting:
            raise waiting.pop()
        return work(*arguments, **named)

    return fail


@pytest.mark.slow
async def test_internal_error_in_an_alert_loses_only_that_one(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        monkeypatch.setattr(compose, "alert_message", failing_once(compose.alert_message))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        harness.prober.set_result("192.0.2.2", DOWN)
        await wait_for_alerts(harness, "addr_alert")
        harness.prober.set_result("192.0.2.2", UP)
        await wait_for_alerts(harness, "addr_resume")


async def test_internal_error_in_the_memory_changes_no_answer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(active_members, "documents_to_store", failing_once(active_members.documents_to_store))
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert not harness.node.stale


class PickyEngine(SpiedEngine):
    """Refuses zones that contain TXT records."""

    def publish(self, change: SnapshotChange, *, whole: bool = False) -> None:
        if any(
            records.type == TXT for zone in change.zones.values() for sets in zone.names.values() for records in sets
        ):
            raise SnapshotUnreadable("a text")
        super().publish(change, whole=whole)


TXT = 16


def with_text(*texts: str) -> Zone:
    return given.zone("example.net", *(given.records(text, "TXT", text) for text in texts))


def picky(folder: Path, store: FragileStore | None = None, **options: bool) -> NodeHarness:
    harness = NodeHarness(folder, store, **options)
    harness.node.engine = harness.node.answers.publisher.engine = harness.engine = PickyEngine()
    return harness


@pytest.fixture
def no_second_try(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(supervise, "RESTART_DELAY", TIMEOUT)


async def write(harness: NodeHarness, *documents: Any) -> bool:
    """Whether the documents are published."""
    return (await apply(harness.node, documents, by=given.ANN, why="")).published


@pytest.mark.slow
@pytest.mark.usefixtures("no_second_try")
async def test_unpublishable_documents_stop_nothing_and_can_be_corrected(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.control.writes.submit.PUBLISH_TIMEOUT", 0.05)
    async with healthy(picky(tmp_path)) as harness:
        assert not await write(harness, with_text("a"))
        await wait_until(lambda: "revision 2 cannot be used because of an internal error" in harness.node.because)
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        monkeypatch.undo()
        assert await write(harness, with_text())
        await wait_until(lambda: harness.node.because == "answering from revision 3")
        assert harness.engine.published[-1][1], "the state of the engine is unknown, so everything is published"


@pytest.mark.usefixtures("no_second_try")
async def test_node_starting_with_unpublishable_documents_answers_from_the_snapshot(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.with_name("state.jsonl").exists)
    after = picky(tmp_path, harness.store)
    await after.put(with_text("a"))
    async with after.running():
        await wait_until(lambda: "revision 2 cannot be used because of an internal error:" in after.node.because)
        assert after.query("one.example.com") == {"192.0.2.1"}
        assert await write(after, with_text())
        await wait_until(lambda: after.node.because.startswith("answering from revision 3"))


@pytest.mark.usefixtures("no_second_try")
async def test_node_without_a_snapshot_reports_why_it_does_not_answer(tmp_path: Path) -> None:
    harness = picky(tmp_path)
    await harness.put(with_text("a"))
    async with harness.running():
        await wait_until(
            lambda: "revision 1 cannot be used because of an internal error: a text" in harness.node.because
        )
        with pytest.raises(NotReady, match="a text"):
            _ = harness.node.published
        await harness.put(with_text())
        await harness.first_checks()


def failing_for(work: Any, broken: set[str], name_of: Callable[..., str]) -> Any:
    def fail(*arguments: Any) -> Any:
        if name_of(*arguments) in broken:
            raise KeyError("an internal error")
        return work(*arguments)

    return fail


def unanswered(harness: NodeHarness) -> list[str]:
    return [problem.message for problem in harness.node.problems.present if problem.type is NOT_COMPILED]


async def test_a_zone_with_an_internal_error_keeps_its_answers_and_stops_no_other(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    broken = set[str]()
    compile_zone = failing_for(compiled_zones.compile_zone, broken, lambda zone, *_: zone.name)
    monkeypatch.setattr(compiled_zones, "compile_zone", compile_zone)

    def zones(address: str) -> list[Zone]:
        return [given.zone(name, given.records("www", "A", address)) for name in ("a.example", "b.example")]

    async with healthy(NodeHarness(tmp_path)) as harness:
        assert await write(harness, *zones("192.0.2.1"))
        broken.add("a.example")
        assert await write(harness, *zones("192.0.2.2"))
        assert [harness.query(f"www.{name}.example") for name in "ab"] == [{"192.0.2.1"}, {"192.0.2.2"}]
        (problem,) = unanswered(harness)
        assert problem.startswith("zone a.example: an internal error: KeyError at ")
        assert await write(harness, given.address("unrelated"))
        assert unanswered(harness) == [problem]
        broken.clear()
        assert await write(harness, *zones("192.0.2.3"))
        assert [harness.query(f"www.{name}.example") for name in "ab"] == [{"192.0.2.3"}] * 2
        assert unanswered(harness) == []


async def test_an_access_domain_with_an_internal_error_stops_no_other(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    broken = set[str]()
    choose = failing_for(compile.choose_for_each, broken, lambda domain, *_: domain.name)
    monkeypatch.setattr(compile, "choose_for_each", choose)

    def documents(*names: str, endpoint: str) -> list[Document]:
        shared = [given.zone("a.example"), given.address("s", endpoint), given.pool("P", ["s"])]
        return [*shared, *(given.domain(name, ["P"], ttl=60 + number) for number, name in enumerate(names))]

    async with healthy(NodeHarness(tmp_path)) as harness:
        assert await write(harness, *documents("x.a.example", "y.a.example", endpoint="203.0.113.1"))
        broken.update(["x.a.example", "new.a.example"])
        names = ["x.a.example", "y.a.example", "new.a.example"]
        assert await write(harness, *documents(*names, endpoint="203.0.113.2"))
        assert [harness.query(name) for name in names] == [{"203.0.113.1"}, {"203.0.113.2"}, set()]
        (problem,) = unanswered(harness)
        assert "access_domain x.a.example/A: " in problem
        assert "access_domain new.a.example/A: " in problem
        broken.clear()
        assert await write(harness, *documents(*names, endpoint="203.0.113.3"))
        assert [harness.query(name) for name in names] == [{"203.0.113.3"}] * 3
        assert unanswered(harness) == []


async def test_failed_publication_is_retried(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        publish = harness.node.answers.publisher.publish_documents
        monkeypatch.setattr(harness.node.answers.publisher, "publish_documents", failing_once(publish))
        assert await write(harness, with_text("a"))


async def test_new_process_that_cannot_publish_leaves_the_old_one_answering(tmp_path: Path) -> None:
    harness = picky(tmp_path, takes_over=True)
    await harness.put(*two_names()[1:2], with_text("a"))
    with pytest.raises(SnapshotUnreadable, match="a text"):
        await harness.node.run()
