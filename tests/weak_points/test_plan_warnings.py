"""A plan warns of the weak points that it creates, and of no others."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import plan, plan_rename
from tests.weak_points.sites import name_with, running, server
from trunkline.documents.settings import Settings
from trunkline.impact.weak_points import created
from trunkline.results.documents import Plan

pytestmark = pytest.mark.anyio


@pytest.fixture(autouse=True)
def unhurried_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """A collection of the test process's garbage can use up the half second that a plan has."""
    monkeypatch.setattr(created, "BASE_SECONDS", 600.0)


PRESENT = [
    *map(server, "abcd"),
    server("standby", capacity=20),
    server("small", capacity=2),
    server("blind", monitors=[]),
    *name_with("www", "a", ["standby"]),
    *name_with("alone", "b"),
    *name_with("unwatched", ["blind"]),
    *name_with("big", "cd", "b"),
    *name_with("tight", "d", ["small"]),
]
RATES = {"www": {"default": 10}, "tight": {"default": 10}}

NEW = "new weak point of {}.example.com/A: if {} fails, {}"
STRICT = [given.pool("Strict", "cd", judgement="all_ok"), given.domain("new.example.com", ["Strict"])]

CHANGES = {
    "the standby is removed": (name_with("www", "a"), [NEW.format("www", "server a", "no working server")]),
    "the standby is drained": (
        [given.override("standby", "drain")],
        [NEW.format("www", "server a", "no working server")],
    ),
    "the standby pool is removed": (name_with("big", "cd"), [NEW.format("big", "pool big-1", "no working server")]),
    "a monitor is removed": ([server("a", monitors=[])], [NEW.format("www", "server a", "nothing would notice")]),
    "a line is no longer checked": (
        [server("a", monitors=["north"])],
        [NEW.format("www", "the path from mobile to a", "no location on mobile checks a")],
    ),
    "the standby gets too small": (
        [server("standby", capacity=5)],
        ["new weak point: if server a fails, standby would get 10 queries/s, 200 % of its capacity of 5"],
    ),
    "a new name needs both of its servers": (
        STRICT,
        [NEW.format("new", f"server {name}", "no working server") for name in "cd"],
    ),
    "a new name has one server": (name_with("new", "a"), []),
    "the only server is replaced": (name_with("alone", "c"), []),
    "the only server gets a second beside it": (name_with("alone", "bc"), []),
    "the only server gets a monitor": ([server("blind")], []),
    "a weak name gets another TTL": (name_with("alone", "b", ttl=5) + name_with("tight", "d", ["small"], ttl=5), []),
    "a server is forced up": ([given.override("a", "up")], []),
}


def weak_point_warnings(result: Plan) -> list[str]:
    return [str(warning) for warning in result.warnings if warning.reason.code in created.WEAK_POINT_CODES]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("documents", "expected"), CHANGES.values(), ids=CHANGES)
async def test_a_plan_names_the_new_weak_points(tmp_path: Path, documents: list, expected: list[str]) -> None:
    async with running(tmp_path, PRESENT, RATES) as harness:
        warnings = weak_point_warnings(await plan(harness.node, documents))
    assert len(warnings) == len(expected), warnings
    assert [warning[: len(start)] for warning, start in zip(warnings, expected, strict=True)] == expected


async def test_many_new_weak_points_take_four_lines(tmp_path: Path) -> None:
    async with running(tmp_path, PRESENT) as harness:
        warnings = weak_point_warnings(
            await plan(harness.node, [Settings(by_line=False), *(server(name, monitors=[]) for name in "abcd")])
        )
    assert len(warnings) == 4
    assert "more new weak points" in warnings[-1]


async def test_renaming_and_putting_a_server_back_create_no_weak_point(tmp_path: Path) -> None:
    drains = [given.override(name, "drain") for name in ("a", "standby")]
    async with running(tmp_path, [*PRESENT, *drains], RATES) as harness:
        assert weak_point_warnings(await plan_rename(harness.node, ("address", "small"), "tiny")) == []
        assert weak_point_warnings(await plan(harness.node, name_with("www", "c", ["standby"]))) == []


@pytest.mark.parametrize("limit", ["BASE_SECONDS", "MAX_DISTINCT_DOMAINS"])
async def test_a_plan_says_when_it_has_not_looked_everywhere(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, limit: str
) -> None:
    monkeypatch.setattr(created, limit, -1)
    async with running(tmp_path, PRESENT) as harness:
        (warning,) = weak_point_warnings(await plan(harness.node, name_with("www", "a")))
    assert "trunkline simulate --each" in warning
