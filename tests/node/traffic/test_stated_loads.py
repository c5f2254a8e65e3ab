"""The figures of all locations become one utilisation for each address, an overload, or a problem."""

from collections.abc import Set
from dataclasses import replace

import pytest

from tests.support import given
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.utilisation import stated_load
from trunkline.node.loops.loop import Now
from trunkline.node.loops.stated_loads import StatedLoads
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

START = 1000.0
WEB = given.monitor("web", protocol="http", interval=10, timeout=2, load_header="X-Load")
MONITORS = {"web": WEB, "api": WEB.model_copy(update={"name": "api"})}
LIFETIME = 32


def report(load: str, location: str = "here", monitor: str = "web", ip: str = "", at: float = START) -> Report:
    task = Task("left", monitor, 80, ip)
    return Report(task, location, TaskState.OK, text("fine"), START, at + LIFETIME, checked=at, load=load)


@pytest.mark.parametrize(
    ("reports", "utilisation"),
    [
        ([report("0.5", "a"), report("0.6", "b"), report("4", "c")], 0.6),
        ([report("0.5", "a"), report("1e9", "b"), report("", "c")], 0.5),
        ([report("0.5"), report("0.9", monitor="api")], 0.9),
        ([report("0.25", ip="192.0.2.1"), report("0.75", ip="192.0.2.2"), report("0.4", monitor="api")], 0.5),
        ([report("0")], 0),
        ([report("nan")], None),
        ([replace(report("0.5"), state=TaskState.ALERT)], None),
        ([replace(report("0.5"), checked=START - LIFETIME)], None),
    ],
    ids=["outlier", "senseless", "monitors", "flattened", "idle", "only senseless", "down", "saved long ago"],
)
def test_figures_are_combined(reports: list[Report], utilisation: float | None) -> None:
    assert stated_load(reports, MONITORS, START).utilisation == utilisation


class Watch:
    """The loop, with one address whose server states what a test wants."""

    def __init__(self, *, enabled: bool = True) -> None:
        self.config = given.config(WEB, given.address("left", monitors=["web"], enabled=enabled))
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "here"), START)
        self.changes: list[Set[str]] = []
        self.loop = StatedLoads(self.health, lambda: self.config, lambda: NOTHING_RESOLVED, self.changes.append)

    async def step(self, second: float, load: str | None = None) -> list[str]:
        """Takes a step, after a check if there is a `load`. Returns the problems."""
        now = START + second
        if load is not None:
            self.health.add_reports([report(load, at=now)], now)
        outcome = await self.loop.step(Now(now, now))
        return [str(finding.reason) for finding in outcome.findings]


async def test_a_figure_expires_and_pages_are_woken_only_when_they_would_differ() -> None:
    watch = Watch()
    await watch.step(0, "0.83")
    await watch.step(10, "0.831")
    await watch.step(10 + LIFETIME - 1)
    assert (watch.loop.utilisation, watch.changes) == ({"left": 0.831}, [{"left"}])
    await watch.step(10 + LIFETIME)
    assert (watch.loop.utilisation, watch.changes) == ({}, [{"left"}, {"left"}])


def test_another_figure_is_no_reason_to_publish() -> None:
    health = Watch().health
    assert health.add_reports([report("0.5")], START) == {"left"}
    assert health.add_reports([report("1.5"), report("nan"), report("")], START) == set()


async def test_an_overload_needs_a_second_check_and_ends_below_the_limit() -> None:
    watch = Watch()
    checks = {0: "1.5", 9: None, 10: "1", 20: "1.2", 30: "1.3", 35: None, 40: "0.96", 50: "0.95"}
    warnings = {}
    for second, load in checks.items():
        await watch.step(second, load)
        for overload in watch.loop.overloads:
            warnings[second] = str(overload.warning)
    assert warnings == {35: "left states a utilisation of 130 %", 40: "left states a utilisation of 96 %"}


async def test_with_spill_over_an_overload_begins_above_110_percent_and_ends_at_105() -> None:
    watch = Watch()
    domain = given.domain("www.example.com", ["P"], spill_over=True)
    watch.config = given.config(WEB, watch.config.addresses.values(), given.pool("P", ["left"]), domain)
    overloaded_at = []
    for second, load in {0: "1.1", 20: "1.1", 30: "1.11", 50: "1.11", 60: "1.06", 70: "1.05"}.items():
        await watch.step(second, load)
        if watch.loop.overloads:
            overloaded_at.append(second)
    assert overloaded_at == [50, 60]


async def test_a_senseless_figure_is_one_problem_until_two_intervals_are_without_one() -> None:
    watch = Watch()
    problem = (
        "load figures are ignored: left, monitor web: X-Load is '-1', which is negative "
        "(have the server state its utilisation as 0.83 or 83%, or correct load_header in the monitor)"
    )
    assert await watch.step(0, "-1") == [problem]
    assert watch.loop.utilisation == {}
    assert await watch.step(10, "0.5") == [problem]
    assert watch.loop.utilisation == {"left": 0.5}
    assert await watch.step(20, "0.5") == []


@pytest.mark.parametrize("header", [None, "X-Busy"])
async def test_the_problem_ends_at_once_when_the_field_is_corrected(header: str | None) -> None:
    watch = Watch()
    assert await watch.step(0, "")
    watch.config = given.config(WEB.model_copy(update={"load_header": header}), watch.config.addresses.values())
    assert await watch.step(1) == []
    assert await watch.step(2, "0.5") == []


async def test_a_disabled_address_causes_no_problems() -> None:
    watch = Watch(enabled=False)
    assert await watch.step(0, "nan") == []
    await watch.step(10, "2")
    await watch.step(30, "2")
    assert (watch.loop.utilisation, watch.loop.overloads) == ({"left": 2}, [])
