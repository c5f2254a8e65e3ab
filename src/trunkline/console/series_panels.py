"""The charts of the pages, each with buttons for its time range."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import groupby

from nicegui import ui

from trunkline.client import Client
from trunkline.console.charts import Axis, Curve, Mark, Values, chart_element, line_color, time_chart
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.session import DraftSession
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup
from trunkline.console.parts.state import DOWN, DOWN_FOR_SOME, state_of
from trunkline.console.parts.widgets import Text, named, title_row
from trunkline.console.traffic import present_markup
from trunkline.errors import TrunklineError
from trunkline.results.logs import LoggedStatus, LoggedSwitch
from trunkline.results.series import DEFAULT_RANGE, RANGES, Day, Series, SeriesKind
from trunkline.results.traffic import rate_text

REFRESH_INTERVAL = 60.0
"""Seconds between two updates of a chart. The node adds new values once a minute."""

LOADS_INTERVAL = 10.0
"""Seconds between two updates of the present queries of an address or a pool."""

MAX_CURVES = 6
"""The maximum number of curves in a chart. With more lines, the last curve is the sum of the smaller ones."""

MAX_SERIES = 100
"""The maximum number of lines that are read for a chart."""

MAX_EVENTS = 200
"""The maximum number of log entries that are read for a chart."""

COUNTING_TOLERANCE = 0.02
"""The share by which an access domain's total may exceed the sum of its lines, as they are not read at one instant."""


class RangedChart:
    """A chart with buttons for its time range. The buttons are drawn into `head`, the chart into the current element.

    `read` returns the chart of a range, or empty markup if there is no data.
    """

    def __init__(self, ctx: PageContext, head: ui.element, read: Callable[[str], Markup], empty_text: str = "") -> None:
        self._ctx = ctx
        self._read = read
        t = ctx.t
        self._range: str = DEFAULT_RANGE
        titles = t("1 h"), t("24 h"), t("7 d"), t("30 d")
        with head, named(ui.element("div"), t("Time range")).classes("ranges").props("role=group"):
            self._buttons = {
                code: Text("button", title).props("type=button").on("click", partial(self._choose, code))
                for code, title in zip(RANGES, titles, strict=True)
            }
        self._chart = chart_element(t)
        empty_text = empty_text or t("No queries in this time range. The chart is updated every minute.")
        self._nothing = Text("p", empty_text, "quiet").set_visibility(False)
        self._mark_range()
        ctx.run_every(REFRESH_INTERVAL, self.update)

    async def update(self) -> None:
        """Reads the chart again."""
        wanted = self._range
        try:
            chart = await self._ctx.call(self._read, wanted)
        except TrunklineError:  # the frame reports that the node does not respond
            return
        if wanted == self._range:
            self._nothing.set_visibility(not chart)
            self._chart.set_visibility(bool(chart)).show(chart)

    async def _choose(self, code: str) -> None:
        self._range = code
        self._mark_range()
        await self.update()

    def _mark_range(self) -> None:
        for code, button in self._buttons.items():
            button.props(f"aria-pressed={'true' if code == self._range else 'false'}")


async def draw_queries_by_line(ctx: PageContext) -> None:
    """A panel for the page Home. It is complete when this returns, so that nothing below it moves later."""
    with ui.element("section").classes("panel"):
        chart = RangedChart(ctx, title_row(ctx.t("Queries by line")), partial(queries_by_line, ctx.client, ctx.t))
        note = ctx.t("Queries count as Default unless their access domain has the client's line.")
        Text("p", note, "quiet loads-note")
    await chart.update()


def draw_queries_of(ctx: PageContext, key: str) -> None:
    """A panel for the access domain NAME/TYPE. It reads its data when it is opened."""
    with ui.expansion(ctx.t("Queries by line"), icon="show_chart").classes("panel chart-panel") as expansion:
        body = ui.element("div")

    def draw_once() -> None:
        if expansion.value and not body.default_slot.children:
            with body:
                RangedChart(ctx, ui.element("div").classes("row"), partial(queries_of, ctx.client, ctx.t, key))

    expansion.on_value_change(draw_once)


def draw_traffic(session: DraftSession, id: DocumentId) -> None:
    """The queries that an address or a pool gets, now and over time."""
    ctx = session.ctx
    t = session.ctx.t
    RangedChart(ctx, _heading(t("Traffic")), partial(queries_to, ctx.client, t, id))
    draw_present_traffic(ctx, id)


def draw_present_traffic(ctx: PageContext, id: DocumentId) -> None:
    """The queries that an address gets now, or a pool and its addresses."""
    element = MarkupElement("div")
    kind, name = id
    addresses = [name] if kind == "address" else []
    pools = [name] if kind == "pool" else []

    async def update() -> None:
        loads = await ctx.call(ctx.client.loads, addresses, pools)
        element.show(present_markup(ctx.t, loads))

    ctx.run_every(LOADS_INTERVAL, update)


def draw_uptime(session: DraftSession, id: DocumentId) -> None:
    """Latency and uptime of an address, of all monitors and locations together."""
    ctx = session.ctx
    t = session.ctx.t
    _, address = id
    read = partial(checks_of, ctx.client, t, address)
    RangedChart(ctx, _heading(t("Latency and uptime")), read, t("No checks were counted yet."))


def _heading(title: str) -> ui.element:
    with ui.element("div").classes("row between") as row:
        Text("h3", title)
    return row


def per_second(t: Translator, rate: float) -> str:
    """A rate with its unit."""
    return t("{rate}/s", rate=rate_text(rate))


def _chart(t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark]) -> Markup:
    """A chart of query rates; empty markup if there are no curves."""
    return time_chart(t, day, curves, marks, partial(per_second, t)) if curves else Markup()


def queries_by_line(client: Client, t: Translator, within: str) -> Markup:
    """The chart of all queries by line, with the servers that went down. Raises TrunklineError."""
    day = client.series([SeriesKind.LINE_QUERIES], limit=MAX_SERIES, within=within)
    log = client.log(LoggedStatus, kind="address", since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, line_curves(day.series, t), failures(log, t))


def queries_of(client: Client, t: Translator, key: str, within: str) -> Markup:
    """The chart of the access domain NAME/TYPE by line, with its changed answers. Raises TrunklineError."""
    kinds = SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, SeriesKind.ACCESS_DOMAIN_QUERIES
    day = client.series(kinds, [key], limit=MAX_SERIES, within=within)
    log = client.log(LoggedSwitch, key=key, since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, name_curves(day.series, t), changes(log, t))


def queries_to(client: Client, t: Translator, id: DocumentId, within: str) -> Markup:
    """The chart of the queries that an address or a pool gets. Raises TrunklineError."""
    kind, name = id
    day = client.series([f"{kind}_queries"], [name], within=within)
    return _chart(t, day, [Curve(series.key, series.values) for series in day.series], [])


def checks_of(client: Client, t: Translator, address: str, within: str) -> Markup:
    """The chart of an address's latency, and the strip of its uptime. Raises TrunklineError."""
    day = client.series([SeriesKind.ADDRESS_LATENCY, SeriesKind.ADDRESS_UPTIME], [address], within=within)
    values = {series.kind: series.values for series in day.series}
    latency = [None if seconds is None else 1000 * seconds for seconds in values.get(SeriesKind.ADDRESS_LATENCY, ())]
    parts = []
    if any(value is not None for value in latency):
        curve = Curve(t("Latency"), latency)
        parts.append(time_chart(t, day, [curve], [], lambda value: t("{value} ms", value=rate_text(value))))
    if uptime := values.get(SeriesKind.ADDRESS_UPTIME):
        parts += uptime_strip(t, day, uptime)
    return join_markup(*parts)


def line_curves(all_series: Sequence[Series], t: Translator) -> list[Curve]:
    """The largest lines that had queries, and the sum of the others."""
    used = [(series.key.rpartition("/")[2], series.values) for series in all_series if any(series.values)]
    largest = used if len(used) <= MAX_CURVES else used[: MAX_CURVES - 1]
    curves = [Curve(t.line(line), values, line_color(line)) for line, values in largest]
    if others := [values for _, values in used[len(largest) :]]:
        curves.append(Curve(t("{count} other lines", count=len(others)), _sums(others), "var(--other-lines)"))
    return curves


def name_curves(all_series: Sequence[Series], t: Translator) -> list[Curve]:
    """The curves of one access domain's lines, and one for the rest of its total.

    There can be a rest because the node keeps only the busiest lines.
    """
    lines = [series for series in all_series if series.kind is SeriesKind.ACCESS_DOMAIN_LINE_QUERIES]
    totals = [series.values for series in all_series if series.kind is SeriesKind.ACCESS_DOMAIN_QUERIES]
    curves = line_curves(lines, t)
    for total in totals:
        recorded = _sums([curve.values for curve in curves]) if curves else [None] * len(total)
        rest = [_unrecorded(whole, part or 0.0) for whole, part in zip(total, recorded, strict=True)]
        if any(rest):
            curves.append(Curve(t("Line not recorded"), rest, "var(--no-line)"))
    return curves


def _unrecorded(total: float | None, recorded: float) -> float | None:
    if total is None:
        return None
    is_significant = recorded < (1 - COUNTING_TOLERANCE) * total
    return total - recorded if is_significant else 0.0


def _sums(curves: Sequence[Values]) -> Values:
    """The sum for each step; None for a step in which no curve has a value."""
    sums: list[float | None] = []
    for values in zip(*curves, strict=True):
        known = [value for value in values if value is not None]
        sums.append(sum(known) if known else None)
    return sums


def failures(log: Iterable[LoggedStatus], t: Translator) -> list[Mark]:
    """The addresses that went down by themselves, for all lines or some."""
    texts = {DOWN: "{name} down: {why}", DOWN_FOR_SOME: "{name} partly down: {why}"}
    marks = []
    for entry in log:
        if text := texts.get(state_of(entry)):
            marks.append(Mark(entry.at, t(text, name=entry.key, why=t.reason(entry.reason))))
    return marks


def changes(log: Iterable[LoggedSwitch], t: Translator) -> list[Mark]:
    """Marks for the changed answers of an access domain. The first answer on a line does not count as a change."""
    return [
        Mark(row.at, f"{t.line(row.line)}: {shorten_list(row.before)} → {shorten_list(row.after) or '–'}")
        for row in log
        if row.before
    ]


def uptime_strip(t: Translator, day: Day, uptime: Values) -> tuple[Markup, ...]:
    """The share of checks after which the address was up, and a coloured strip for the time of the chart above."""
    known = [value for value in uptime if value is not None]
    share = 100 * sum(known) / len(known) if known else 0.0
    if any(value < 1 for value in known):
        share = min(share, 99.99)  # rounding must not hide an outage
    axis = Axis.of(day, [Curve("", uptime)])
    states = map(_state, uptime[-axis.steps :])
    parts = [strip_part(state, len(list(steps))) for state, steps in groupby(states)]
    text = t("Up after {share} % of the checks", share=f"{share:.2f}".rstrip("0").rstrip("."))
    return html_tag("div", {"class": "strip", "aria-hidden": "true"}, *parts), html_tag("p", {}, text)


def strip_part(state: str, length: float) -> Markup:
    """A period in a coloured strip."""
    return html_tag("span", {"class": f"strip-{state}", "style": f"flex-grow: {length:.3f}"})


def _state(uptime: float | None) -> str:
    if uptime is None:
        return "none"
    if uptime >= 1:
        return "ok"
    return "partly" if uptime > 0 else "down"
