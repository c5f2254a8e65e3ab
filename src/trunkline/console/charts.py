"""Charts of the last 24 hours, as SVG with the same facts as text below it, and the panels with queries per second.

They are markup from the server, so that a page with a chart needs no further script.
"""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from nicegui import ui

from trunkline.client import Client
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.formatting import shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text, panel
from trunkline.errors import TrunklineError
from trunkline.results.logs import LoggedStatus, LoggedSwitch
from trunkline.results.series import Day, Series

REFRESH_INTERVAL = 60.0
"""Seconds between two updates of a chart: the node adds to its numbers once a minute."""

COLORS = 6
"""Colours in the style sheet."""

SHORTEST = 12
"""Steps that the axis covers at least: an hour. Until a node has data for a day, its chart is shorter."""

MARKS = 5
"""Events that are listed below the chart; it has a line for each."""

HEIGHT = 100.0
"""Of the drawing, in its own unit. The style sheet sets the height on the page."""

CLOCK = "%H:%M"

Values = Sequence[float | None]


@dataclass(frozen=True, slots=True)
class Curve:
    """One value for each step."""

    title: str
    values: Values


@dataclass(frozen=True, slots=True)
class Mark:
    """An event, such as a failover."""

    at: float
    text: str


@dataclass(frozen=True, slots=True)
class Axis:
    """The time axis: when the first step begins (Unix time), the seconds of a step, and how many there are."""

    start: float
    step: int
    steps: int

    @classmethod
    def of(cls, day: Day, curves: Sequence[Curve]) -> Axis:
        """Begins where the data does."""
        count = len(curves[0].values) if curves else SHORTEST
        begins = min((first for one in curves if (first := _first(one.values)) is not None), default=count)
        steps = max(SHORTEST, count - begins)
        return cls(day.start + (count - steps) * day.step, day.step, steps)

    @property
    def end(self) -> float:
        """When the last step ends."""
        return self.start + self.step * self.steps

    def position(self, at: float) -> float:
        """The time in steps since the start. The node begins a step up to a minute late: until then it is the end."""
        return min((at - self.start) / self.step, self.steps)


def time_chart(
    t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark], text: Callable[[float], str]
) -> Markup:
    """Areas on top of each other. `day` is a response of /v1/series; `text` writes a value with its unit."""
    axis = Axis.of(day, curves)
    shown = [Curve(one.title, one.values[-axis.steps :]) for one in curves]
    totals = [sum(value or 0.0 for value in values) for values in zip(*(one.values for one in shown), strict=True)]
    top = round_up(max(totals, default=0.0))
    seen = [mark for mark in marks if axis.start <= mark.at]
    scale = span(text(top), "chart-top"), span(text(top / 2), "chart-middle")
    plot = html_tag("div", {"class": "chart-plot", "aria-hidden": "true"}, _drawing(axis, shown, seen, top), *scale)
    return join_markup(plot, _times(t, axis), _legend(t, axis, shown, text), _events(t, seen))


def round_up(value: float) -> float:
    """The next number with one digit, such as 600 for 522; 1 for 0."""
    if value <= 0:
        return 1.0
    unit = 10.0 ** math.floor(math.log10(value))
    return next(unit * factor for factor in range(1, 11) if value <= unit * factor * (1 + 1e-9))


def _first(values: Values) -> int | None:
    return next((index for index, value in enumerate(values) if value is not None), None)


def _drawing(axis: Axis, curves: Sequence[Curve], marks: Sequence[Mark], top: float) -> Markup:
    below = [0.0] * axis.steps
    areas = []
    for number, curve in enumerate(curves):
        above = [low + (value or 0.0) for low, value in zip(below, curve.values, strict=True)]
        areas.append(html_tag("path", {"class": f"curve-{number % COLORS}", "d": _area(below, above, top)}))
        below = above
    lines = [
        html_tag("path", {"class": "chart-mark", "d": f"M{axis.position(mark.at):.2f},0V{HEIGHT:g}"}) for mark in marks
    ]
    middle = html_tag("path", {"class": "chart-grid", "d": f"M0,{HEIGHT / 2:g}H{axis.steps}"})
    box = {"viewBox": f"0 0 {axis.steps} {HEIGHT:g}", "preserveAspectRatio": "none"}
    return html_tag("svg", box, middle, *areas, *lines)


def _area(below: Sequence[float], above: Sequence[float], top: float) -> str:
    """The outline: each value lasts for a step."""

    def height(value: float) -> str:
        return f"{HEIGHT * (1 - value / top):.1f}"

    out = "".join(f"V{height(value)}H{index + 1}" for index, value in enumerate(above))
    back = "".join(f"V{height(value)}H{index}" for index, value in reversed([*enumerate(below)]))
    return f"M0,{height(below[0])}{out}{back}Z"


def _times(t: Translator, axis: Axis) -> Markup:
    """The time at the ends of the axis and between them."""
    times = (axis.start + (axis.end - axis.start) * part / 4 for part in range(5))
    return html_tag(
        "div", {"class": "chart-times", "aria-hidden": "true"}, *(span(format_time(t, at, CLOCK)) for at in times)
    )


def _legend(t: Translator, axis: Axis, curves: Sequence[Curve], text: Callable[[float], str]) -> Markup:
    """For each curve its colour, the newest value, and the largest with its time."""
    rows = []
    for number, curve in enumerate(curves):
        largest, index = max((value or 0.0, index) for index, value in enumerate(curve.values))
        now = next((one for one in curve.values[:-3:-1] if one is not None), None)  # a step may have just begun
        when = format_time(t, axis.start + index * axis.step, CLOCK)
        newest = "–" if now is None else text(now)
        facts = t("now {now}, maximum {largest} at {when}", now=newest, largest=text(largest), when=when)
        color = span("", f"chart-color curve-{number % COLORS}")
        rows.append(item(color, span(curve.title, "chart-title"), span(facts, "quiet")))
    return html_tag("ul", {"class": "chart-legend"}, *rows)


def _events(t: Translator, marks: Sequence[Mark]) -> Markup:
    newest = sorted(marks, key=lambda mark: -mark.at)
    rows = [item(span(format_time(t, mark.at, CLOCK), "chart-when"), span(mark.text)) for mark in newest[:MARKS]]
    if len(newest) > MARKS:
        rows.append(item(span(t("… and {count} more", count=len(newest) - MARKS)), classes="quiet"))
    return html_tag("ul", {"class": "chart-events"}, *rows) if rows else Markup()


async def draw_queries_by_line(ctx: PageContext) -> None:
    """A panel for the page Home. It is complete when this returns, so that nothing below it moves later."""
    with panel(ctx.t("Queries by line, last 24 hours")):
        update = _draw_chart(ctx, lambda: queries_by_line(ctx.client, ctx.t))
    await update()
    ctx.run_every(REFRESH_INTERVAL, update)


def draw_queries_of(ctx: PageContext, key: str) -> None:
    """A panel for the access domain NAME/TYPE. It reads its data when it is opened."""
    with ui.expansion(ctx.t("Queries, last 24 hours"), icon="show_chart").classes("panel chart-panel") as expansion:
        body = ui.element("div")

    def draw_once() -> None:
        if expansion.value and not body.default_slot.children:
            with body:
                ctx.run_every(REFRESH_INTERVAL, _draw_chart(ctx, lambda: queries_of(ctx.client, ctx.t, key)))

    expansion.on_value_change(draw_once)


def _draw_chart(ctx: PageContext, read: Callable[[], Markup]) -> Callable[[], Awaitable[None]]:
    """Draws an empty chart. Returns the function that updates it."""
    chart = MarkupElement("div", classes="chart")
    nothing = Text("p", ctx.t("No queries were counted yet. The first numbers appear after a minute."), "quiet")
    nothing.set_visibility(False)

    async def update() -> None:
        with suppress(TrunklineError):  # the frame reports that the node does not respond
            found = await ctx.call(read)
            nothing.set_visibility(not found)
            chart.set_visibility(bool(found)).show(found)

    return update


def per_second(t: Translator, rate: float) -> str:
    """A rate with its unit; decimals only if it is small."""
    return t("{rate}/s", rate=f"{rate:,.0f}" if rate >= 10 else f"{rate:.3g}")


MAX_SERIES = 100
"""Lines that are read; all but the largest are one curve."""

MAX_EVENTS = 200
"""Entries of the log that are read."""


def _chart(t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark]) -> Markup:
    """Empty without curves."""
    return time_chart(t, day, curves, marks, partial(per_second, t)) if curves else Markup()


def queries_by_line(client: Client, t: Translator) -> Markup:
    """Of all access domains, with the servers that went down. Raises TrunklineError."""
    day = client.series(["line_queries"], limit=MAX_SERIES)
    log = client.log(LoggedStatus, kind="address", since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, line_curves(day.series, t), failures(log, t))


def queries_of(client: Client, t: Translator, key: str) -> Markup:
    """Of the access domain NAME/TYPE, with its changed answers. Raises TrunklineError."""
    day = client.series(["access_domain_queries"], [key])
    log = client.log(LoggedSwitch, key=key, since=day.start, limit=MAX_EVENTS)
    return _chart(t, day, [Curve(key.replace("/", " "), one.values) for one in day.series], changes(log, t))


def line_curves(series: Sequence[Series], t: Translator) -> list[Curve]:
    """The largest lines that had queries, and the sum of the others."""
    used = [one for one in series if any(one.values)]
    named = used if len(used) <= COLORS else used[: COLORS - 1]
    curves = [Curve(t.line(one.key), one.values) for one in named]
    if others := [one.values for one in used[len(named) :]]:
        sums = [sum(value or 0.0 for value in values) for values in zip(*others, strict=True)]
        curves.append(Curve(t("{count} other lines", count=len(others)), sums))
    return curves


def failures(log: Iterable[LoggedStatus], t: Translator) -> list[Mark]:
    """The addresses that went down by themselves."""
    return [
        Mark(row.at, t("{name} down: {why}", name=row.key, why=t.reason(row.reason)))
        for row in log
        if row.enabled and row.health == "exceptional"
    ]


def changes(log: Iterable[LoggedSwitch], t: Translator) -> list[Mark]:
    """The changed answers of an access domain, without its first ones."""
    return [
        Mark(row.at, f"{t.line(row.line)}: {shorten_list(row.before)} → {shorten_list(row.after) or '–'}")
        for row in log
        if row.before
    ]
