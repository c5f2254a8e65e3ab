"""What one written document costs a node that has many: operations are counted, not timed."""

from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import delete, put
from tests.support.in_process_node import UP, NodeHarness, web
from trunkline.control.writes import differences
from trunkline.documents.document import Document
from trunkline.documents.line import CustomLine
from trunkline.documents.validation import check, warn
from trunkline.errors import StillReferenced
from trunkline.health import assignment, availability
from trunkline.node.alerting import status_tracker
from trunkline.snapshot import compile as compiling
from trunkline.snapshot import compiled_zones
from trunkline.steering import choose
from trunkline.store import document_codec

pytestmark = pytest.mark.anyio

OBJECT_COUNT = 30
BY: dict[str, Any] = {"by": given.ANN, "why": "a test"}

COUNTED: dict[str, tuple[Any, str]] = {
    "addresses judged": (availability, "address_status"),
    "pools judged": (availability, "pool_status"),
    "access domains chosen": (compiling, "choose_for_each"),
    "zones compiled": (compiled_zones, "compile_zone"),
    "documents compared": (differences, "_change"),
    "statuses compared": (status_tracker, "_differs"),
    "documents read from the store": (document_codec, "document_of"),  # none from its own writes
}
"""Each is a function that is called once for one of what it counts."""

PASSED: dict[str, tuple[Any, str]] = {
    "documents checked": (check, "_affected"),
    "documents looked at for warnings": (warn, "_affected"),
    "addresses looked at for tasks": (assignment, "_addresses"),
}
"""Each is a function that answers all of what it counts."""


@pytest.fixture
def counts(monkeypatch: pytest.MonkeyPatch) -> Counter[str]:
    calls: Counter[str] = Counter()
    for label, (module, name) in COUNTED.items():
        monkeypatch.setattr(module, name, _counting_calls(getattr(module, name), calls, label))
    for label, (module, name) in PASSED.items():
        monkeypatch.setattr(module, name, _counting_items(getattr(module, name), calls, label))
    return calls


def _counting_calls(work: Callable[..., Any], calls: Counter[str], label: str) -> Callable[..., Any]:
    def counted(*arguments: Any, **named: Any) -> Any:
        calls[label] += 1
        return work(*arguments, **named)

    return counted


def _counting_items(work: Callable[..., Any], calls: Counter[str], label: str) -> Callable[..., Any]:
    def counted(*arguments: Any, **named: Any) -> Any:
        all_of_it = [*work(*arguments, **named)]
        calls[label] += len(all_of_it)
        return all_of_it

    return counted


def _documents() -> Iterator[Document]:
    yield from (web(), given.zone("example.com"), CustomLine(name="office", networks=("10.1.0.0/24",)))
    for number in range(1, OBJECT_COUNT + 1):
        yield given.address(f"a{number}", f"192.0.2.{number}", monitors=["web"])
        yield given.pool(f"p{number}", [{"address": f"a{number}", "lines": ["office"]}], policy="source_nearest")
        yield given.domain(f"n{number}.example.com", [f"p{number}"])


async def test_cost_of_a_document_depends_on_what_it_affects(tmp_path: Path, counts: Counter[str]) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*_documents())
    for number in range(OBJECT_COUNT + 1):
        harness.prober.set_result(f"192.0.2.{number}", UP)
        harness.prober.set_result(f"198.51.100.{number}", UP)
    async with harness.running():
        await harness.first_checks()
        table = harness.node.answers.publisher.compiler.table
        running = dict(harness.node.monitoring.checks.scheduler._assigned)
        counts.clear()
        applied = await put(harness.node, given.address("a1", "198.51.100.1", monitors=["web"]), **BY)
        assert applied.published
        assert harness.query("n1.example.com") == {"198.51.100.1"}
        assert counts == {
            "addresses judged": 1,
            "pools judged": 1,
            "access domains chosen": 1,
            "documents compared": 1,
            "statuses compared": 2,
            "documents checked": 4,  # the address, its pool and access domain; and its monitor, which counts references
            "documents looked at for warnings": 3,
            "addresses looked at for tasks": 3,  # the old documents, the new ones, and the changes
        }
        assert harness.node.answers.publisher.compiler.table is table
        others = {task for task in running if task.address != "a1"}
        assert len(others) == OBJECT_COUNT - 1
        assert all(harness.node.monitoring.checks.scheduler._assigned[task] is running[task] for task in others)


async def test_cost_of_deleting_a_document_depends_on_its_referrers(tmp_path: Path, counts: Counter[str]) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*_documents())
    for number in range(OBJECT_COUNT + 1):
        harness.prober.set_result(f"192.0.2.{number}", UP)
    async with harness.running():
        await harness.first_checks()
        counts.clear()
        await delete(harness.node, "access_domain", "n1.example.com/A", **BY)
        assert (counts["documents checked"], counts["documents compared"]) == (0, 1)
        assert counts["addresses judged"] == counts["access domains chosen"] == 0
        with pytest.raises(StillReferenced, match=r"access_domain n2\.example\.com/A"):
            await delete(harness.node, "pool", "p2", **BY)


async def test_pool_members_are_listed_once_for_all_lines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    calls: Counter[str] = Counter()
    monkeypatch.setattr(choose, "address_members", _counting_calls(choose.address_members, calls, "lists"))
    monkeypatch.setattr(choose, "_chosen_pool", _counting_calls(choose._chosen_pool, calls, "choices"))
    lines = [{"address": "a1", "lines": ["mobile"]}, {"address": "a2", "lines": ["telecom", "default"]}]
    harness = NodeHarness(tmp_path)
    await harness.put(
        given.zone("example.com"),
        *given.addresses("a1", "a2"),
        given.pool("P", lines, policy="source_nearest"),
        given.domain("one.example.com", ["P"]),
    )
    async with harness.running():
        await harness.first_checks()
        assert calls == {"lists": 1, "choices": 3}
