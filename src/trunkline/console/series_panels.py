"""The charts of the pages, each with buttons for its time range."""

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import groupby
from statistics import fmean

from nicegui import ui

from trunkline.client import Client
from trunkline.client.answer_groups import group_answers
from trunkline.console.charts import Curve, Mark, Values, chart_element, line_color, nth_color, time_chart
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.session import DraftSession
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import addresses_by_machine, shorten_list, uptime_share
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup
from trunkline.console.parts.relative_time import HOUR, MINUTE
from trunkline.console.parts.state import DOWN, DOWN_FOR_SOME, State, state_of
from trunkline.console.parts.widgets import Text, named, title_row
from trunkline.console.traffic import current_rate_markup
from trunkline.errors import TrunklineError
from trunkline.results.logs import LoggedStatus, LoggedSwitch
from trunkline.results.series import DEFAULT_RANGE, RANGES, Day, Series, SeriesKind, mean_uptime
from trunkline.results.traffic import rate_text

REFRESH_INTERVAL = 60.0
"""Seconds between two updates of a chart. The node adds new values once a minute."""

LOADS_INTERVAL = 10.0
"""Seconds between two updates of the current query rate of an address or a pool."""

MAX_CURVES = 6
"""The maximum number of curves in a chart. If there are more client lines, the last curve sums up the smaller ones."""

MAX_SERIES = 100
"""The maximum number of client lines or addresses that are read for a chart."""

MAX_EVENTS = 200
"""The maximum number of log entries that are read for a chart."""

COUNTING_TOLERANCE = 0.02
"""The share by which an access domain's total may exceed the sum of its lines before the difference is shown. Small
differences are normal, because the counters are not read at the same instant."""

_FAILURE_TEXTS = {DOWN: "{name} down: {why}", DOWN_FOR_SOME: "{name} partly down: {why}"}


class RangedChart:
    """A chart with buttons for its time range. The buttons are drawn into `head`, the chart into the current element.

    `read` reads the series; its argument `within` is one of RANGES. `draw` returns their chart, or empty markup if
    there is no data. Both may raise TrunklineError. Until the user chooses a range, `first_range` does.
    """

    def __init__(
        self,
        ctx: PageContext,
        head: ui.element,
        read: Callable[..., Day],
        draw: Callable[[Day], Markup],
        empty_text: str = "",
    ) -> None:
        self._ctx = ctx
        self._read = read
        self._draw = draw
        t = ctx.t
        self._chosen_range: str | None = None
        titles = t("1 h"), t("24 h"), t("7 d"), t("30 d")
        with head, named(ui.element("div"), t("Time range")).classes("ranges").props("role=group"):
            self._buttons = {
                code: Text("button", title).props("type=button").on("click", partial(self._choose, code))
                for code, title in zip(RANGES, titles, strict=True)
            }
        self._chart = chart_element(t)
        empty_text = empty_text or t("No queries in this time range. The chart is updated every minute.")
        self._empty_note = Text("p", empty_text, "quiet").set_visibility(False)
        self._mark_range(DEFAULT_RANGE)
        ctx.run_every(REFRESH_INTERVAL, self.update)

    async def update(self) -> None:
        """Reads the chart again."""
        chosen_range = self._chosen_range
        try:
            shown_range, chart = await self._ctx.call(self._read_chart, chosen_range)
        except TrunklineError:  # the frame reports that the node does not respond
            return
        if chosen_range == self._chosen_range:  # otherwise the user has chosen another range meanwhile
            self._mark_range(shown_range)
            self._empty_note.set_visibility(not chart)
            self._chart.set_visibility(bool(chart)).show(chart)

    def _read_chart(self, chosen_range: str | None) -> tuple[str, Markup]:
        if chosen_range:
            return chosen_range, self._draw(self._read(within=chosen_range))
        day = self._read(within=DEFAULT_RANGE)
        shown_range = first_range(day)
        if shown_range != DEFAULT_RANGE:
            day = self._read(within=shown_range)
        return shown_range, self._draw(day)

    async def _choose(self, code: str) -> None:
        self._chosen_range = code
        self._mark_range(code)
        await self.update()

    def _mark_range(self, shown_range: str) -> None:
        for code, button in self._buttons.items():
            button.props(f"aria-pressed={'true' if code == shown_range else 'false'}")


def first_range(day: Day) -> str:
    """The range with which a chart opens: an hour if all data of these 24 hours is that recent, and else 24 hours."""
    steps_per_hour = int(HOUR // day.step)
    has_older_data = any(value is not None for series in day.series for value in series.values[:-steps_per_hour])
    return DEFAULT_RANGE if has_older_data else "1h"


async def draw_queries_by_line(ctx: PageContext) -> None:
    """Draws a panel for the page Home. Returns only when the chart is drawn, so that nothing below it moves later."""
    read = partial(ctx.client.series, [SeriesKind.LINE_QUERIES], limit=MAX_SERIES)
    with ui.element("section").classes("panel"):
        chart = RangedChart(ctx, title_row(ctx.t("Queries by line")), read, partial(queries_by_line, ctx.client, ctx.t))
        note = ctx.t("Queries count as Default unless their access domain has the client's line.")
        Text("p", note, "quiet loads-note")
    await chart.update()


def draw_queries_of(ctx: PageContext, key: str) -> None:
    """Draws a panel for the access domain with the key NAME/TYPE. The panel reads its data when the user opens it."""
    with ui.expansion(ctx.t("Queries by line"), icon="show_chart").classes("panel chart-panel") as expansion:
        body = ui.element("div")
    kinds = SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, SeriesKind.ACCESS_DOMAIN_QUERIES
    read = partial(ctx.client.series, kinds, [key], limit=MAX_SERIES)

    def draw_once() -> None:
        if expansion.value and not body.default_slot.children:
            with body:
                RangedChart(ctx, ui.element("div").classes("row"), read, partial(queries_of, ctx.client, ctx.t, key))

    expansion.on_value_change(draw_once)


def draw_traffic(session: DraftSession, id: DocumentId) -> None:
    """Draws the query rate of an address or a pool, both over time and now."""
    ctx = session.ctx
    t = session.ctx.t
    read = partial(ctx.client.series, _traffic_kinds(id.kind), [id.key])
    RangedChart(ctx, _heading(t("Traffic")), read, partial(queries_to, t, id.kind))
    draw_present_traffic(ctx, id)


def draw_present_traffic(ctx: PageContext, id: DocumentId) -> None:
    """Draws the current query rate of an address, or of a pool and its addresses."""
    element = MarkupElement("div")
    kind, name = id
    addresses = [name] if kind == "address" else []
    pools = [name] if kind == "pool" else []

    async def update() -> None:
        loads = await ctx.call(ctx.client.loads, addresses, pools)
        element.show(current_rate_markup(ctx.t, loads))

    ctx.run_every(LOADS_INTERVAL, update)


def draw_uptime(session: DraftSession, id: DocumentId) -> None:
    """Draws the latency and the uptime of an address, combined over all monitors and locations."""
    draw_uptime_of(session.ctx, [id.key])


def draw_uptime_of(ctx: PageContext, addresses: Sequence[str]) -> None:
    """Like `draw_uptime`, with the mean of these addresses."""
    t = ctx.t
    read = partial(ctx.client.series, [SeriesKind.ADDRESS_LATENCY, SeriesKind.ADDRESS_UPTIME], addresses[:MAX_SERIES])
    heading = _heading(t("Latency and uptime"))
    RangedChart(ctx, heading, read, partial(checks_of, t), empty_text=t("No checks were counted yet."))


def _heading(title: str) -> ui.element:
    with ui.element("div").classes("row between") as row:
        Text("h3", title)
    return row


def per_second(t: Translator, rate: float) -> str:
    """A rate with its unit."""
    return t("{rate}/s", rate=rate_text(rate))


def _in_milliseconds(t: Translator, value: float) -> str:
    return t("{value} ms", value=rate_text(value))


def _chart(t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark]) -> Markup:
    """A chart of query rates; empty markup if there are no curves."""
    return time_chart(t, day, curves, marks, partial(per_second, t)) if curves else Markup()


def queries_by_line(client: Client, t: Translator, day: Day) -> Markup:
    """The chart of all queries by line, with a mark for each address that went down. Raises TrunklineError."""
    # Entries from before the range tell whether the first ones within it are failures or recoveries.
    log = client.log(LoggedStatus, kind="address", limit=MAX_EVENTS)
    return _chart(t, day, line_curves(day.series, t), failures(log, t))


def queries_of(client: Client, t: Translator, key: str, day: Day) -> Markup:
    """The chart of the access domain NAME/TYPE by line, with its changed answers. Raises TrunklineError."""
    log = client.log(LoggedSwitch, key=key, since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, name_curves(day.series, t), changes(log, t))


def _traffic_kinds(kind: str) -> tuple[SeriesKind, SeriesKind]:
    """The kinds of series with the queries of an address or a pool: at this node, and at all nodes."""
    return SeriesKind(f"{kind}_queries"), SeriesKind(f"{kind}_total_queries")


def queries_to(t: Translator, kind: str, day: Day) -> Markup:
    """The chart of the queries that an address or a pool gets."""
    own_kind, total_kind = _traffic_kinds(kind)
    values_by_kind = {series.kind: series.values for series in day.series}
    if total_kind not in values_by_kind:
        return _chart(t, day, [Curve(t.name(kind, series.key), series.values) for series in day.series], marks=[])
    chart = _chart(t, day, node_curves(values_by_kind.get(own_kind), values_by_kind[total_kind], t), marks=[])
    note = t("Other nodes are left out for times in which one of them sent no figures.")
    return join_markup(chart, html_tag("p", {"class": "quiet loads-note"}, note))


def node_curves(local: Values | None, total: Values, t: Translator) -> list[Curve]:
    """The queries at this node and at the other nodes, which add up to the `total`."""
    local = local or [0.0] * len(total)
    pairs = zip(local, total, strict=True)
    others = [None if whole is None else max(whole - (part or 0.0), 0.0) for part, whole in pairs]
    return [Curve(t("This node"), local, nth_color(0)), Curve(t("Other nodes"), others, nth_color(1))]


def checks_of(t: Translator, day: Day) -> Markup:
    """The chart of the addresses' mean latency, and the strip of their uptime."""
    latency_seconds = _means(day, SeriesKind.ADDRESS_LATENCY)
    latency = [None if seconds is None else 1000 * seconds for seconds in latency_seconds]
    parts = []
    if any(value is not None for value in latency):
        curve = Curve(t("Latency"), latency)
        parts.append(time_chart(t, day, [curve], marks=[], with_unit=partial(_in_milliseconds, t)))
    if uptime := _means(day, SeriesKind.ADDRESS_UPTIME):
        parts += uptime_strip(t, uptime, day.step)
    return join_markup(*parts)


def _means(day: Day, kind: SeriesKind) -> Values:
    """The mean of the series of this kind for each step; None for a step in which none has a value."""
    steps = zip(*(series.values for series in day.series if series.kind is kind), strict=True)
    measured = ([value for value in values if value is not None] for values in steps)
    return [fmean(values) if values else None for values in measured]


def line_curves(all_series: Sequence[Series], t: Translator) -> list[Curve]:
    """A curve for each of the busiest lines, and one for the sum of the other lines that had queries."""
    # The code of the line is the last part of a series' key.
    active_lines = [(series.key.rpartition("/")[2], series.values) for series in all_series if any(series.values)]
    busiest_lines = active_lines if len(active_lines) <= MAX_CURVES else active_lines[: MAX_CURVES - 1]
    other_lines = active_lines[len(busiest_lines) :]
    curves = [Curve(t.line(line), values, line_color(line)) for line, values in busiest_lines]
    if other_lines:
        sums = _sums([values for _, values in other_lines])
        curves.append(Curve(t("{count} other lines", count=len(other_lines)), sums, "var(--other-lines)"))
    return curves


def name_curves(all_series: Sequence[Series], t: Translator) -> list[Curve]:
    """The curves of one access domain: one for each line, and one for the queries whose line was not recorded.

    There can be such queries because the node records only the busiest lines.
    """
    lines = [series for series in all_series if series.kind is SeriesKind.ACCESS_DOMAIN_LINE_QUERIES]
    totals = [series.values for series in all_series if series.kind is SeriesKind.ACCESS_DOMAIN_QUERIES]
    curves = line_curves(lines, t)
    for total in totals:
        recorded = _sums([curve.values for curve in curves]) if curves else [None] * len(total)
        unrecorded = [_unrecorded(whole, part or 0.0) for whole, part in zip(total, recorded, strict=True)]
        if any(unrecorded):
            curves.append(Curve(t("Line not recorded"), unrecorded, "var(--no-line)"))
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
        numbers = [value for value in values if value is not None]
        sums.append(sum(numbers) if numbers else None)
    return sums


def failures(log: Sequence[LoggedStatus], t: Translator) -> list[Mark]:
    """A mark for each machine that went down, for all lines or for some. `log` has the newest entry first.

    Failures of one machine within a minute share a mark. An address that recovers for one line after the other is
    partly down meanwhile, which is no new failure.
    """
    bursts: list[list[LoggedStatus]] = []
    last_bursts: dict[str, list[LoggedStatus]] = {}
    last_states: dict[str, State] = {}
    for entry in reversed(log):
        state = state_of(entry)
        last_state = last_states.get(entry.key)
        last_states[entry.key] = state
        if state in _FAILURE_TEXTS and last_state not in (state, DOWN):
            machine = t.machine(entry.key)
            if machine not in last_bursts or entry.at - last_bursts[machine][0].at >= MINUTE:
                last_bursts[machine] = []
                bursts.append(last_bursts[machine])
            last_bursts[machine].append(entry)
    return [_failure_mark(t, burst) for burst in bursts]


def _failure_mark(t: Translator, burst: Sequence[LoggedStatus]) -> Mark:
    """The mark for failures of one machine, oldest first. It has the worst state, and the last reason for that."""
    worst = [entry for entry in burst if state_of(entry) is DOWN] or burst
    (name,) = addresses_by_machine(t, {entry.key for entry in worst})
    text = _FAILURE_TEXTS[state_of(worst[-1])]
    return Mark(worst[0].at, t(text, name=name, why=t.reason(worst[-1].reason)))


def changes(log: Iterable[LoggedSwitch], t: Translator) -> list[Mark]:
    """Marks for the changed answers of an access domain. The first answer on a line does not count as a change."""
    marks = []
    for group in group_answers(row for row in log if row.before).groups:
        row = group.row
        change = f"{shorten_list(row.before)} → {shorten_list(row.after) or t('no records')}"
        marks.append(Mark(row.at, f"{t.clients(row.line, row.regions)}: {change}"))
    return marks


def uptime_strip(t: Translator, uptime: Values, step: float) -> tuple[Markup, ...]:
    """A coloured strip of the uptime, and a sentence with the uptime as a percentage.

    The strip follows the time axis of the chart above it. The percentage is the share of the time in which checks
    found the address up. `step` is the seconds of each value.
    """
    states = map(_strip_state, uptime)
    parts = [strip_part(state, len(list(steps))) for state, steps in groupby(states)]
    strip = html_tag("div", {"class": "strip", "aria-hidden": "true"}, *parts)
    mean = mean_uptime(uptime, step)
    if mean is None:
        return (strip,)
    return strip, html_tag("p", {}, t("Uptime {share} %", share=uptime_share(mean)))


def strip_part(state: str, length: float) -> Markup:
    """One period of a coloured strip. `length` sets its width in proportion to the other periods."""
    return html_tag("span", {"class": f"strip-{state}", "style": f"flex-grow: {length:.3f}"})


def _strip_state(uptime: float | None) -> str:
    if uptime is None:
        return "none"
    if uptime >= 1:
        return "ok"
    return "partly" if uptime > 0 else "down"
