"""The health checks of an address or a monitor at each location: state, since when, and the last result."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass

from nicegui import ui

from trunkline.client import StatusPage
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Rows, draw_table
from trunkline.console.parts.pager import Pager, StatusPager
from trunkline.console.parts.relative_time import DurationLabel
from trunkline.console.parts.state import DOWN, UNKNOWN, UP, State, StateChip, task_state
from trunkline.console.parts.widgets import Text
from trunkline.results.checks import CheckedTask, LocationStatus
from trunkline.results.status import AddressStatus, LocationReport

CHECKS = 15
"""Checks per page."""

CheckId = tuple[str, str]
"""The check or the address, and the location."""


def draw_checks(t: Translator, id: DocumentId, section: ui.element) -> Callable[[ConsoleState], None]:
    """The checks that a state has, the failed ones first. Returns the function that updates them. Without any,
    `section`, which they are drawn into, is hidden."""
    found: Mapping[CheckId, LocationReport] = {}

    def draw() -> None:
        rows.show({key: found[key] for key in pager.current_rows([*found])})

    def show(state: ConsoleState) -> None:
        nonlocal found
        found = failed_first(results_of(state.addresses, id))
        section.set_visibility(bool(found))
        draw()

    with section:
        rows, pager = _draw_table(t), Pager(t, draw, CHECKS)
    section.set_visibility(False)
    return show


def draw_monitor_checks(ctx: PageContext, name: str, section: ui.element) -> StatusPager[AddressStatus]:
    """The checks of a monitor, which can have thousands: only the addresses of the current page are read, those with
    problems first."""

    def show(page: StatusPage[AddressStatus]) -> None:
        section.set_visibility(bool(page.count))
        rows.show(failed_first(results_of(page.rows, ("monitor", name))))

    section.set_visibility(False)
    with section:
        rows = _draw_table(ctx.t)
        return StatusPager(ctx, AddressStatus, show, lambda: {"monitor": name}, CHECKS)


def _draw_table(t: Translator) -> Rows[CheckId, LocationReport]:
    def draw(key: CheckId) -> Callable[[LocationReport], None]:
        with ui.element("tr"):
            with ui.element("th").props("scope=row"):
                Text("span", key[0])
                Text("div", key[1], "quiet")
            with ui.element("td"):
                chip = StateChip(t)
            with ui.element("td"):
                detail, since = Text("div"), DurationLabel(t, "quiet block")

        def show(check: LocationReport) -> None:
            chip.show(task_state(check))
            detail.set_text(t.reason(check.reason))
            since.show_duration(check.since)

        return show

    Text("h3", t("Checks"))
    return Rows(draw_table((t("Check and location"), t("State"), t("Last result"))), draw)


def failed_first(found: Iterable[tuple[CheckId, LocationReport]]) -> Mapping[CheckId, LocationReport]:
    """Sorts results."""
    return dict(sorted(found, key=lambda check: task_state(check[1]) is not DOWN))


def results_of(addresses: Iterable[AddressStatus], id: DocumentId) -> Iterator[tuple[CheckId, LocationReport]]:
    """The results of an address or a monitor in these status rows of addresses."""
    for address in addresses:
        for task in address.tasks:
            if id == ("address", address.name):
                what = f"{task.monitor}:{task.port}" if task.port else task.monitor
            elif id == ("monitor", task.monitor):
                what = address.name
            else:
                continue
            yield from (((what, location.place), location) for location in task.places)


_WORST_FIRST = (DOWN, UNKNOWN, UP)


@dataclass(frozen=True, slots=True)
class Cell:
    """The worst result of an address's checks at one location, and since when (Unix time)."""

    state: State
    since: float | None


def location_names(locations: Iterable[LocationStatus], addresses: Iterable[AddressStatus]) -> tuple[str, ...]:
    """Names of the locations that have checks or have reported results for one of these addresses, sorted."""
    assigned = {location.name for location in locations if location.tasks}
    reporting = {result.place for row in addresses for task in row.tasks for result in task.places}
    return tuple(sorted(assigned | reporting))


def find_cell(row: AddressStatus, location: str) -> Cell | None:
    """The cell of a location; None if it has no results for this address."""
    results = [result for task in row.tasks for result in task.places if result.place == location]
    if not results:
        return None
    state = min(map(task_state, results), key=_WORST_FIRST.index)
    times = (result.since for result in results if task_state(result) is state and result.since)
    return Cell(state, max(times, default=None))


def latencies(tasks: Iterable[CheckedTask]) -> Mapping[tuple[str, str], float]:
    """(address, location) → latency of the slowest of the last checks, in seconds. Checks without a response do not
    count."""
    found: dict[tuple[str, str], float] = {}
    for task in tasks:
        latency, key = task.checks[-1].latency if task.checks else None, (task.address, task.place)
        if latency is not None:
            found[key] = max(latency, found.get(key, 0.0))
    return found


def milliseconds(latency: float | None) -> str:
    """`3.4 ms`, `120 ms`, or nothing for None. `latency` is in seconds."""
    if latency is None:
        return ""
    return f"{latency * 1e3:.1f} ms" if latency < 0.01 else f"{latency * 1e3:,.0f} ms"
