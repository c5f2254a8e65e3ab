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
"""Seconds between two updates of a chart: the node adds to its numbers once a minute."""

LOADS_INTERVAL = 10.0
"""Seconds between two updates of the present queries of an address or a pool."""

CURVES = 6
"""Curves of a chart: all but the largest lines are one."""

MAX_SERIES = 100
"""Lines that are read."""

MAX_EVENTS = 200
"""Entries of the log that are read."""

NOISE = 0.02
"""The part by which the sum of a name's lines may differ from its total, because they are read one after the other."""


class RangedChart:
    """Draws its buttons into `head`, and itself into the current element. `read` returns the chart of a range, or
    nothing if there is no data."""

    def __init__(self, ctx: PageContext, head: ui.element, read: Callable[[str], Markup], nothing: str = "") -> None:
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
        nothing = nothing or t("No queries in this time range. The chart is updated every minute.")
        self._nothing = Text("p", nothing, "quiet").set_visibility(False)
        self._mark_range()
        ctx.run_every(REFRESH_INTERVAL, self.update)

    async def update(self) -> None:
        """Reads the chart again."""
        wanted = self._range
        try:
            found = await self._ctx.call(self._read, wanted)
        except TrunklineError:  # the frame reports that the node does not respond
            return
        if wanted == self._range:
            self._nothing.set_visibility(not found)
            self._chart.set_visibility(bool(found)).show(found)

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
        Text(
            "p", ctx.t("Queries count as Default unless their access domain has the client's line."), "quiet loads-note"
        )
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
    shown = MarkupElement("div")
    read = partial(ctx.client.loads, *([[], [id[1]]] if id[0] == "pool" else [[id[1]]]))

    async def update() -> None:
        shown.show(present_markup(ctx.t, await ctx.call(read)))

    ctx.run_every(LOADS_INTERVAL, update)


def draw_uptime(session: DraftSession, id: DocumentId) -> None:
    """Latency and uptime of an address, of all monitors and locations together."""
    ctx = session.ctx
    t = session.ctx.t
    read = partial(checks_of, ctx.client, t, id[1])
    RangedChart(ctx, _heading(t("Latency and uptime")), read, t("No checks were counted yet."))


def _heading(title: str) -> ui.element:
    with ui.element("div").classes("row between") as row:
        Text("h3", title)
    return row


def per_second(t: Translator, rate: float) -> str:
    """A rate with its unit."""
    return t("{rate}/s", rate=rate_text(rate))


def _chart(t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark]) -> Markup:
    """Empty without curves."""
    return time_chart(t, day, curves, marks, partial(per_second, t)) if curves else Markup()


def queries_by_line(client: Client, t: Translator, within: str) -> Markup:
    """Of all access domains, with the servers that went down. Raises TrunklineError."""
    day = client.series([SeriesKind.LINE_QUERIES], limit=MAX_SERIES, within=within)
    log = client.log(LoggedStatus, kind="address", since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, line_curves(day.series, t), failures(log, t))


def queries_of(client: Client, t: Translator, key: str, within: str) -> Markup:
    """Of the access domain NAME/TYPE by line, with its changed answers. Raises TrunklineError."""
    kinds = SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, SeriesKind.ACCESS_DOMAIN_QUERIES
    day = client.series(kinds, [key], limit=MAX_SERIES, within=within)
    log = client.log(LoggedSwitch, key=key, since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, name_curves(day.series, t), changes(log, t))


def queries_to(client: Client, t: Translator, id: DocumentId, within: str) -> Markup:
    """Of an address or a pool. Raises TrunklineError."""
    day = client.series([f"{id[0]}_queries"], [id[1]], within=within)
    return _chart(t, day, [Curve(one.key, one.values) for one in day.series], [])


def checks_of(client: Client, t: Translator, address: str, within: str) -> Markup:
    """Latency and uptime. Raises TrunklineError."""
    day = client.series([SeriesKind.ADDRESS_LATENCY, SeriesKind.ADDRESS_UPTIME], [address], within=within)
    series = {one.kind: one.values for one in day.series}
    latency = [None if one is None else 1000 * one for one in series.get(SeriesKind.ADDRESS_LATENCY, ())]
    chart = Markup()
    uptime = series.get(SeriesKind.ADDRESS_UPTIME)
    if any(one is not None for one in latency):
        chart = time_chart(t, day, [Curve(t("Latency"), latency)], [], lambda ms: t("{value} ms", value=rate_text(ms)))
    return join_markup(chart, *uptime_strip(t, day, uptime) if uptime else ())


def line_curves(series: Sequence[Series], t: Translator) -> list[Curve]:
    """The largest lines that had queries, and the sum of the others."""
    used = [(one.key.rpartition("/")[2], one.values) for one in series if any(one.values)]
    largest = used if len(used) <= CURVES else used[: CURVES - 1]
    curves = [Curve(t.line(line), values, line_color(line)) for line, values in largest]
    if others := [values for _, values in used[len(largest) :]]:
        curves.append(Curve(t("{count} other lines", count=len(others)), _sums(others), "var(--other-lines)"))
    return curves


def name_curves(series: Sequence[Series], t: Translator) -> list[Curve]:
    """The lines of one access domain, and what its total has beyond them: the node keeps only the busiest lines."""
    curves = line_curves([one for one in series if one.kind is SeriesKind.ACCESS_DOMAIN_LINE_QUERIES], t)
    for total in (one.values for one in series if one.kind is SeriesKind.ACCESS_DOMAIN_QUERIES):
        known = _sums([one.values for one in curves] or [[None] * len(total)])
        rest = [
            whole and (whole - (part or 0.0) if (part or 0.0) < (1 - NOISE) * whole else 0.0)
            for whole, part in zip(total, known, strict=True)
        ]
        if any(rest):
            curves.append(Curve(t("Line not recorded"), rest, "var(--no-line)"))
    return curves


def _sums(rows: Sequence[Values]) -> Values:
    return [
        None if all(one is None for one in values) else sum(filter(None, values)) for values in zip(*rows, strict=True)
    ]


def failures(log: Iterable[LoggedStatus], t: Translator) -> list[Mark]:
    """The addresses that went down by themselves, for all lines or some."""
    texts = {DOWN: "{name} down: {why}", DOWN_FOR_SOME: "{name} partly down: {why}"}
    found = ((row, texts.get(state_of(row))) for row in log)
    return [Mark(row.at, t(text, name=row.key, why=t.reason(row.reason))) for row, text in found if text]


def changes(log: Iterable[LoggedSwitch], t: Translator) -> list[Mark]:
    """The changed answers of an access domain, without its first ones."""
    return [
        Mark(row.at, f"{t.line(row.line)}: {shorten_list(row.before)} → {shorten_list(row.after) or '–'}")
        for row in log
        if row.before
    ]


def uptime_strip(t: Translator, day: Day, uptime: Values) -> tuple[Markup, ...]:
    """The share of checks after which the address was up, and a coloured strip for the time of the chart above."""
    known = [one for one in uptime if one is not None]
    share = 100 * sum(known) / len(known) if known else 0.0
    share = min(share, 99.99) if any(one < 1 for one in known) else share  # rounding must not hide an outage
    shown = uptime[-Axis.of(day, [Curve("", uptime)]).steps :]
    parts = [strip_part(state, len([*steps])) for state, steps in groupby(map(_state, shown))]
    text = t("Up after {share} % of the checks", share=f"{share:.2f}".rstrip("0").rstrip("."))
    return html_tag("div", {"class": "strip", "aria-hidden": "true"}, *parts), html_tag("p", {}, text)


def strip_part(state: str, length: float) -> Markup:
    """A period in a coloured strip."""
    return html_tag("span", {"class": f"strip-{state}", "style": f"flex-grow: {length:.3f}"})


def _state(uptime: float | None) -> str:
    if uptime is None:
        return "none"
    return "ok" if uptime >= 1 else "partly" if uptime > 0 else "down"
