"""The results of health checks: the latest results at each location, and the history of status, latency and uptime."""

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from nicegui import ui

from trunkline.client import StatusPage
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, ListPager, StatusPager, TableRows, draw_table
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span, with_note
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import duration, format_time
from trunkline.console.parts.state import (
    CHECK_FAILED,
    DOWN,
    UNKNOWN,
    UNSTEADY,
    UP,
    State,
    chip,
    line_health_state,
    state_of,
    task_state,
)
from trunkline.console.parts.widgets import Text
from trunkline.console.readers import health_log_of
from trunkline.console.series_panels import strip_part
from trunkline.results.checks import CheckedTask, LocationStatus
from trunkline.results.logs import LoggedStatus
from trunkline.results.status import AddressStatus, LineHealth, LocationReport, PoolStatus

CHECKS_PER_PAGE = 15


class Result(NamedTuple):
    """The result of a check at one location. `subject` is the name of the monitor or of the address."""

    subject: str
    report: LocationReport


MAX_PERIODS = 20
"""How many periods of the health history are listed, the newest first."""


def draw_checks(t: Translator, id: DocumentId, section: ui.element) -> Callable[[ConsoleState], None]:
    """Draws an object's checks into `section`, failed checks first. Also draws the object's health for each line, if
    its health is not the same for all lines.

    Returns the function that updates the section. The section is hidden while it has nothing to show.
    """

    def show(state: ConsoleState) -> None:
        pager.show(results_of(t, state.addresses, id))
        row = state.rows.get(id)
        lines = row.lines if isinstance(row, AddressStatus | PoolStatus) else ()
        line_rows.show({health.line: health for health in lines})
        by_line.set_visibility(bool(lines))
        checks.set_visibility(bool(pager.all))
        section.set_visibility(bool(pager.all or lines))

    def line_cells(health: LineHealth) -> tuple[str | Cell, ...]:
        # The first column names the line already, so the reason is shown without its "for LINE".
        reason = dict(health.reason.parameters)["cause"] if health.reason.code == "for_line" else health.reason
        return Cell(span(t.line(health.line)), tag="th"), chip(t, line_health_state(health)), t.sentence(reason)

    with section.set_visibility(False), ui.element("div").classes("by-line") as by_line:
        Text("h3", t("Health by line"))
        line_rows = TableRows[str, LineHealth](draw_table((t("Line"), t("State"), t("Reason"))), line_cells)
    with section, ui.element("div") as checks:
        pager = ListPager(t, _draw_table(t), CHECKS_PER_PAGE)
    return show


def draw_monitor_checks(ctx: PageContext, name: str, section: ui.element) -> StatusPager[AddressStatus]:
    """Draws the checks of a monitor, problems first. A monitor can have thousands, so only the addresses of the current
    page are read."""

    def show(page: StatusPage[AddressStatus]) -> None:
        section.set_visibility(bool(page.count))
        show_results(results_of(ctx.t, page.rows, DocumentId("monitor", name)))

    with section.set_visibility(False):
        show_results = _draw_table(ctx.t)
        return StatusPager(ctx, AddressStatus, show, lambda: {"monitor": name}, CHECKS_PER_PAGE)


def _draw_table(t: Translator) -> Callable[[Sequence[Result]], None]:
    """Draws an empty table for check results, and returns the function that fills it."""

    def cells(result: Result) -> tuple[str | Cell, ...]:
        report = result.report
        title = join_markup(span(result.subject), html_tag("div", {"class": "quiet"}, t.location(report.place)))
        since = (
            "" if report.since is None or task_state(report) in (UNSTEADY, CHECK_FAILED) else duration(t, report.since)
        )
        return Cell(title, tag="th"), chip(t, task_state(report)), with_note(t.sentence(report.result), since)

    Text("h3", t("Checks"))
    rows = TableRows[object, Result](draw_table((t("Check and location"), t("State"), t("Last result"))), cells)
    return lambda results: rows.show({(result.subject, result.report.place): result for result in results})


def results_of(t: Translator, addresses: Iterable[AddressStatus], id: DocumentId) -> list[Result]:
    """The check results in `addresses` that belong to the address or monitor `id`, failed checks first."""
    results: list[Result] = []
    for address in addresses:
        for task in address.tasks:
            endpoint = f" ({task.endpoint})" if task.endpoint else ""
            if id == ("address", address.name):
                monitor = f"{task.monitor}:{task.port}" if task.port else task.monitor
                results += [Result(monitor + endpoint, report) for report in task.places]
            elif id == ("monitor", task.monitor):
                results += [Result(t.name("address", address.name) + endpoint, report) for report in task.places]
    return sorted(results, key=lambda result: task_state(result.report) not in (DOWN, UNSTEADY))


_WORST_FIRST = (DOWN, UNSTEADY, CHECK_FAILED, UNKNOWN, UP)


@dataclass(frozen=True, slots=True)
class WorstResult:
    """The worst result of an address's checks at one location. `since` is the Unix time at which it began.
    `failed_share` is the highest share of failed checks, from 0 to 1."""

    state: State
    since: float | None
    failed_share: float = 0.0


def location_names(locations: Iterable[LocationStatus], addresses: Iterable[AddressStatus]) -> tuple[str, ...]:
    """The sorted names of the locations that have any check assigned, or that have results for these addresses.
    The last results of a deleted location do not count."""
    tasks = [*row.tasks for row in addresses]
    reporting_names = {report.place for task in tasks for report in task.places}
    return tuple(sorted(location.name for location in locations if location.tasks or location.name in reporting_names))


def worst_result(row: AddressStatus, location: str) -> WorstResult | None:
    """The worst result of an address at a location; None if the location has no results for the address."""
    results = [result for task in row.tasks for result in task.places if result.place == location]
    if not results:
        return None
    state = min(map(task_state, results), key=_WORST_FIRST.index)
    times = (result.since for result in results if task_state(result) is state and result.since)
    since = None if state in (UNSTEADY, CHECK_FAILED) else max(times, default=None)  # theirs is the time since "up"
    shares = (result.failed / result.checks for result in results if result.checks)
    return WorstResult(state, since, max(shares, default=0.0))


def unsteady_note(t: Translator, row: AddressStatus) -> str:
    """Until when an unsteady address stays out of answers; empty if it is not out for that reason."""
    if row.override or not (row.unsteady or any(line.unsteady for line in row.lines)):
        return ""
    times = [report.returns_at for task in row.tasks for report in task.places if report.unsteady and report.counts]
    if not any(times):
        return t("Users return two minutes after its checks stop failing.")
    return t("Users return at {when} at the earliest.", when=format_time(t, min(filter(None, times)), "%H:%M:%S"))


def latencies(tasks: Iterable[CheckedTask]) -> Mapping[tuple[str, str], float]:
    """(address, location) → latency in seconds. If the address has several monitors, their latest checks are compared
    and the slowest counts. Checks without a response are ignored."""
    slowest: dict[tuple[str, str], float] = {}
    for task in tasks:
        latency = task.checks[-1].latency if task.checks else None
        key = (task.address, task.place)
        if latency is not None:
            slowest[key] = max(latency, slowest.get(key, 0.0))
    return slowest


def milliseconds(latency: float | None) -> str:
    """A latency in seconds as text: `3.4 ms` or `120 ms`; empty for None."""
    if latency is None:
        return ""
    return f"{latency * 1e3:.1f} ms" if latency < 0.01 else f"{latency * 1e3:,.0f} ms"


def draw_health_history(session: DraftSession, id: DocumentId) -> Update:
    """Draws the periods in which an object's status did not change, as a list and as a coloured strip. For an address
    the strip is hidden, because the uptime chart of the address already has such a strip.

    The periods are read again when the status changes.
    """
    ctx = session.ctx
    t = session.ctx.t
    Text("h2", t("Health history"))
    strip = MarkupElement("div", classes="strip").props("aria-hidden=true").set_visibility(id.kind != "address")
    period_list = MarkupElement("ol", classes="periods")

    async def read() -> None:
        log = await ctx.call(health_log_of, ctx.client, id, MAX_PERIODS)
        history = periods(t, log, time.time())
        parts = []
        for period in reversed(history):  # the strip has the oldest period on the left
            seconds = max(period.end - period.start, 0.001)  # the length of a part must be positive
            parts.append(strip_part(period.state.code, seconds))
        strip.show(*parts)
        items = [_period(t, period) for period in history] or [item(t("No events yet."), classes="quiet")]
        period_list.show(*items)

    def show(state: ConsoleState) -> None:
        row = state.rows.get(id)
        if isinstance(row, AddressStatus | PoolStatus):
            refresh.request_for((row.health, row.enabled, row.because))

    refresh = RefreshTask(read)
    return show


@dataclass(frozen=True, slots=True)
class Period:
    """A period in which the status of an address did not change, and its reason. Times are Unix times."""

    state: State
    start: float
    end: float
    reason: str


def periods(t: Translator, log: Sequence[LoggedStatus], now: float) -> tuple[Period, ...]:
    """The status log of an address as periods. Both the log and the periods have the newest first."""
    ends = [now, *(entry.at for entry in log)]  # each period ends when the next newer one begins
    return tuple(
        Period(state_of(entry), entry.at, end, t.sentence(entry.reason)) for entry, end in zip(log, ends, strict=False)
    )


def _period(t: Translator, period: Period) -> Markup:
    start = html_tag("time", {"class": "quiet number"}, format_time(t, period.start))
    return item(start, chip(t, period.state), span(period.reason))
