"""A search finds every planted weak point and nothing else, and the command of each row shows the same."""

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

import pytest

from tests.support import given
from tests.support.marks import LONG_RUN
from tests.weak_points.sites import CARRIERS, name_with, replay, running, server
from trunkline.control.diagnostics.weak_points import find_weak_points
from trunkline.documents.document import Document
from trunkline.results.diagnostics import Simulation
from trunkline.results.weak_points import MAX_ROWS_OF_SORT, WeakPoint

pytestmark = pytest.mark.anyio

Row = tuple[str, str, str, str | None, str]
"""The code of the reason; kind, name and line of the failure; the label of the affected name."""


@dataclass
class Garden:
    """Each method adds a name with servers of its own, and notes the rows that it must cause."""

    chance: Random
    documents: list[Document] = field(default_factory=list)
    rates: dict[str, dict[str, int]] = field(default_factory=dict)
    rows: set[Row] = field(default_factory=set)

    def pair(self, label: str, first: dict | None = None, second: dict | None = None, rate: int = 0) -> str:
        """A primary and a standby server. Returns the name of the primary. The queries come from Mobile."""
        primary = f"{label} primary's"
        self.documents += [server(primary, **first or {}), server(f"{label}-b", **second or {})]
        self.documents += name_with(label, [primary], [f"{label}-b"])
        self.rates[label] = {"default": rate or self.chance.randint(1, 50)}
        return primary

    def sound(self, label: str) -> None:
        self.pair(label, second={"capacity": self.chance.randint(50, 99)})

    def sound_by_line(self, label: str) -> None:
        names = [f"{label}-{carrier}" for carrier in CARRIERS]
        self.documents += [server(name, capacity=30) for name in names]
        self.documents += [given.pool(name, [name]) for name in names]
        refs = [{"pool": name, "lines": [carrier, "default"]} for name, carrier in zip(names, CARRIERS, strict=True)]
        self.documents.append(given.domain(f"{label}.example.com", refs, policy="source_nearest"))
        self.rates[label] = dict.fromkeys(("default", *CARRIERS), 7)

    def only_server(self, label: str) -> None:
        self.documents += [server(label), *name_with(label, [label])]
        self.rows.add(("weak_no_server", "server", label, None, label))

    def standby_disabled(self, label: str) -> None:
        self.rows.add(("weak_no_server", "server", self.pair(label, second={"enabled": False}), None, label))

    def standby_drained(self, label: str) -> None:
        self.documents.append(given.override(f"{label}-b", "drain"))
        self.rows.add(("weak_no_server", "server", self.pair(label), None, label))

    def only_pool(self, label: str) -> None:
        """The standby is drained."""
        names = [f"{label}-{number}" for number in range(self.chance.randint(2, 4))]
        self.documents += [*map(server, names), *name_with(label, names, [label])]
        self.documents += [server(label), given.override(label, "drain")]
        self.rows.add(("weak_no_server", "pool", f"{label}-1", None, label))

    def no_monitor(self, label: str) -> None:
        self.rows.add(("unnoticed_no_monitor", "server", self.pair(label, {"monitors": []}), None, label))

    def manual(self, label: str) -> None:
        self.rows.add(("unnoticed_manual", "server", self.pair(label, {"mode": "manual"}), None, label))

    def forced_up(self, label: str) -> None:
        primary = self.pair(label)
        self.documents.append(given.override(primary, "up"))
        self.rows.add(("unnoticed_forced_up", "server", primary, None, label))

    def no_location(self, label: str) -> None:
        self.rows.add(("no_location_on_line", "path", self.pair(label, {"monitors": ["north"]}), "mobile", label))

    def outvoted(self, label: str) -> None:
        primary = self.pair(label, {"monitors": ["web", "north"]})
        self.rows.add(("unnoticed_too_few_locations", "path", primary, "mobile", label))

    def small_standby(self, label: str) -> None:
        """The standby has room for all but Mobile's clients, so the server and one path are weak points."""
        primary = self.pair(label, second={"capacity": 20})
        self.rates[label] = {"default": 1, "mobile": self.chance.randint(25, 90), "telecom": 5, "unicom": 5}
        self.rows |= {
            ("weak_overload", "server", primary, None, label),
            ("weak_overload", "path", primary, "mobile", label),
        }

    def small_standby_of_pool(self, label: str) -> None:
        names = [f"{label}-a", f"{label}-b"]
        self.documents += [*map(server, names), server(label, capacity=5), *name_with(label, names, [label])]
        self.rates[label] = {"default": self.chance.randint(6, 90)}
        self.rows.add(("weak_overload", "pool", f"{label}-1", None, label))


WEAK: list[Callable[[Garden, str], None]] = [
    Garden.only_server,
    Garden.standby_disabled,
    Garden.standby_drained,
    Garden.only_pool,
    Garden.no_monitor,
    Garden.manual,
    Garden.forced_up,
    Garden.no_location,
    Garden.outvoted,
    Garden.small_standby_of_pool,
]


def shows(simulation: Simulation, point: WeakPoint) -> bool:
    """Whether a simulation has the finding of a row."""
    (failure,) = point.failures
    match point.reason.code:
        case "weak_no_server":
            return {fallback.access_domain for fallback in simulation.fallen_back} == set(point.examples)
        case "weak_overload":
            return tuple(load for load in simulation.traffic.addresses if load.used > 1) == point.loads
        case "unnoticed_no_monitor":
            return simulation.unnoticed == (failure.name,)
        case "unnoticed_manual" | "unnoticed_forced_up":
            return simulation.kept_by_hand == (failure.name,)
        case "no_location_on_line":
            return simulation.unchecked_for == {failure.name: (failure.line,)}
    return simulation.ignored_cuts == (failure.name,) and not simulation.answers


@pytest.mark.parametrize(
    ("weak", "small_standbys", "sound", "count"),
    [pytest.param(1, 2, 1, 14, id="each kind"), pytest.param(18, 10, 50, 200, id="200", marks=LONG_RUN)],
)
async def test_all_planted_weak_points_are_found_and_replayed(
    tmp_path: Path, weak: int, small_standbys: int, sound: int, count: int
) -> None:
    garden = Garden(Random(55))
    plants = [*WEAK * weak, *[Garden.small_standby] * small_standbys, *[Garden.sound, Garden.sound_by_line] * sound]
    garden.chance.shuffle(plants)
    for number, plant in enumerate(plants):
        plant(garden, f"n{number}")
    assert len(garden.rows) == count

    async with running(tmp_path, garden.documents, garden.rates) as harness:
        result = await find_weak_points(harness.node, rows_of_sort=MAX_ROWS_OF_SORT)
        rows = [
            (point.reason.code, failure.kind, failure.name, failure.line, key.partition(".")[0])
            for point in result.points
            for failure in point.failures
            for key in point.examples
        ]
        assert (set(rows), len(rows), result.count, result.complete) == (garden.rows, count, count, True)
        rates = [point.rate for point in result.points]
        assert rates == sorted(rates, reverse=True)
        assert [point for point in result.points if not shows(await replay(harness.node, point.command), point)] == []
