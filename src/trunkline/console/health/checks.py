"""The health checks of an address or a monitor at each location: state, since when, and the last result."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

from nicegui import ui

from trunkline.client import StatusPage
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Cell, TableRows, draw_table
from trunkline.console.parts.markup import html_tag, join_markup, span, with_note
from trunkline.console.parts.pager import ListPager, StatusPager
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import DOWN, UNKNOWN, UP, State, chip, task_state
from trunkline.console.parts.widgets import Text
from trunkline.results.checks import CheckedTask, LocationStatus
from trunkline.results.status import AddressStatus, LocationReport

CHECKS = 15
"""Checks per page."""

Result = tuple[str, LocationReport]
"""The name of the check or of the address, and its result at one location."""


def draw_checks(t: Translator, id: DocumentId, section: ui.element) -> Callable[[ConsoleState], None]:
    """The checks that a state has, the failed ones first. Returns the function that updates them. Without any,
    `section`, which they are drawn into, is hidden."""

    def show(state: ConsoleState) -> None:
        pager.show(results_of(state.addresses, id))
        section.set_visibility(bool(pager.all))

    with section.set_visibility(False):
        pager = ListPager(t, _draw_table(t), CHECKS)
    return show


def draw_monitor_checks(ctx: PageContext, name: str, section: ui.element) -> StatusPager[AddressStatus]:
    """The checks of a monitor, which can have thousands: only the addresses of the current page are read, those with
    problems first."""

    def show(page: StatusPage[AddressStatus]) -> None:
        section.set_visibility(bool(page.count))
        show_results(results_of(page.rows, ("monitor", name)))

    with section.set_visibility(False):
        show_results = _draw_table(ctx.t)
        return StatusPager(ctx, AddressStatus, show, lambda: {"monitor": name}, CHECKS)


def _draw_table(t: Translator) -> Callable[[Sequence[Result]], None]:
    def cells(result: Result) -> tuple[str | Cell, ...]:
        what, report = result
        title = join_markup(span(what), html_tag("div", {"class": "quiet"}, report.place))
        since = "" if report.since is None else duration(t, report.since)
        return Cell(title, tag="th"), chip(t, task_state(report)), with_note(t.reason(report.reason), since)

    Text("h3", t("Checks"))
    rows = TableRows[object, Result](draw_table((t("Check and location"), t("State"), t("Last result"))), cells)
    return lambda results: rows.show({(what, report.place): (what, report) for what, report in results})


def results_of(addresses: Iterable[AddressStatus], id: DocumentId) -> list[Result]:
    """The results of an address or a monitor in these status rows of addresses, the failed ones first."""
    found: list[Result] = []
    for address in addresses:
        for task in address.tasks:
            if id == ("address", address.name):
                found += [(f"{task.monitor}:{task.port}" if task.port else task.monitor, one) for one in task.places]
            elif id == ("monitor", task.monitor):
                found += [(address.name, one) for one in task.places]
    return sorted(found, key=lambda result: task_state(result[1]) is not DOWN)


_WORST_FIRST = (DOWN, UNKNOWN, UP)


@dataclass(frozen=True, slots=True)
class WorstResult:
    """The worst result of an address's checks at one location, and since when (Unix time)."""

    state: State
    since: float | None


def location_names(locations: Iterable[LocationStatus], addresses: Iterable[AddressStatus]) -> tuple[str, ...]:
    """Names of the locations that have checks or have reported results for one of these addresses, sorted."""
    assigned = {location.name for location in locations if location.tasks}
    reporting = {result.place for row in addresses for task in row.tasks for result in task.places}
    return tuple(sorted(assigned | reporting))


def find_cell(row: AddressStatus, location: str) -> WorstResult | None:
    """That of a location; None if it has no results for this address."""
    results = [result for task in row.tasks for result in task.places if result.place == location]
    if not results:
        return None
    state = min(map(task_state, results), key=_WORST_FIRST.index)
    times = (result.since for result in results if task_state(result) is state and result.since)
    return WorstResult(state, max(times, default=None))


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
