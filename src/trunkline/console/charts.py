"""Charts over time, as SVG with the same facts as text below it.

They are markup from the server, so that a page with a chart needs no library.
"""

from __future__ import annotations

import math
import zlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, html_tag, item, join_markup, span
from trunkline.console.parts.relative_time import HOUR, format_time
from trunkline.results.series import Day

NAMED_COLORS = ("telecom", "unicom", "mobile", "edu", "default")
"""Lines with a colour of their own in the style sheet."""

SHORTEST = 12
"""Steps that the axis covers at least. Until a node has data for the whole range, its chart is shorter."""

MARKS = 5
"""Events that are listed below the chart; it has a line for each."""

HEIGHT = 100.0
"""Of the drawing, in its own unit. The style sheet sets the height on the page."""

SHOW_VALUES = """(event) => {
  const plot = event.currentTarget.querySelector(".chart-plot"), keys = {ArrowLeft: -1, ArrowRight: 1};
  if (!plot || (event.key && !keys[event.key])) return;
  const steps = Number(plot.dataset.steps), box = plot.getBoundingClientRect();
  const wanted = event.key ? Number(plot.dataset.step ?? steps) + keys[event.key]
    : Math.floor((event.clientX - box.left) / box.width * steps);
  const step = plot.dataset.step = Math.max(0, Math.min(steps - 1, wanted));
  plot.style.setProperty("--at", (step + 0.5) / steps);
  for (const one of plot.querySelectorAll("[data-values]")) one.textContent = one.dataset.values.split("|")[step];
}"""
"""Handles events of the pointer and of keys in the element around a chart: shows the values of one step."""

Values = Sequence[float | None]


@dataclass(frozen=True, slots=True)
class Curve:
    """One value for each step."""

    title: str
    values: Values
    color: str = "var(--accent)"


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

    @property
    def form(self) -> str:
        """How its times are written: with the date if its range is longer than a day."""
        return "%m-%d %H:%M" if self.step >= HOUR else "%H:%M"

    def position(self, at: float) -> float:
        """The time in steps since the start. The node begins a step up to a minute late: until then it is the end."""
        return min((at - self.start) / self.step, self.steps)


def time_chart(
    t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark], text: Callable[[float], str]
) -> Markup:
    """Areas on top of each other. `day` is a response of /v1/series; `text` writes a value with its unit."""
    axis = Axis.of(day, curves)
    shown = [Curve(one.title, one.values[-axis.steps :], one.color) for one in curves]
    totals = [sum(value or 0.0 for value in values) for values in zip(*(one.values for one in shown), strict=True)]
    top = round_up(max(totals, default=0.0))
    seen = [mark for mark in marks if axis.start <= mark.at]
    scale = span(text(top), "chart-top"), span(text(top / 2), "chart-middle")
    attributes = {"class": "chart-plot", "aria-hidden": "true", "data-steps": str(axis.steps)}
    plot = html_tag("div", attributes, _drawing(axis, shown, seen, top), *scale, _values(t, axis, shown, text))
    return join_markup(plot, _times(t, axis), _legend(t, axis, shown, text), _events(t, axis, seen))


def line_color(line: str) -> str:
    """The same in every chart, whatever the other lines are."""
    if line in NAMED_COLORS:
        return f"var(--line-{line})"
    number = zlib.crc32(line.encode())
    return f"hsl({number % 360} 55% {(38, 52, 66)[number // 360 % 3]}%)"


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
    for curve in curves:
        above = [low + (value or 0.0) for low, value in zip(below, curve.values, strict=True)]
        areas.append(html_tag("path", {"style": f"fill: {curve.color}", "d": _area(below, above, top)}))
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
        "div", {"class": "chart-times", "aria-hidden": "true"}, *(span(format_time(t, at, axis.form)) for at in times)
    )


def _values(t: Translator, axis: Axis, curves: Sequence[Curve], text: Callable[[float], str]) -> Markup:
    """The box for the values of one step, with those of all steps for SHOW_VALUES. Curves are listed as they lie."""
    starts = [axis.start + index * axis.step for index in range(axis.steps)]
    times = (f"{format_time(t, at, '%m-%d %H:%M')} – {format_time(t, at + axis.step, '%H:%M')}" for at in starts)
    rows = [html_tag("div", {"class": "quiet", "data-values": "|".join(times)})]
    for curve in reversed(curves):
        values = "|".join("–" if one is None else text(one) for one in curve.values)
        rows.append(html_tag("div", {}, _color(curve), span(curve.title), html_tag("b", {"data-values": values})))
    return html_tag("div", {"class": "chart-values"}, *rows)


def _color(curve: Curve) -> Markup:
    return html_tag("span", {"class": "chart-color", "style": f"background: {curve.color}"})


def _legend(t: Translator, axis: Axis, curves: Sequence[Curve], text: Callable[[float], str]) -> Markup:
    """For each curve its colour, the newest value, and the largest with its time."""
    rows = []
    for curve in curves:
        largest, index = max((value or 0.0, index) for index, value in enumerate(curve.values))
        now = next((one for one in curve.values[:-3:-1] if one is not None), None)  # a step may have just begun
        when = format_time(t, axis.start + index * axis.step, axis.form)
        newest = "–" if now is None else text(now)
        facts = t(
            "now {now}, maximum {largest} at {when}"
            if axis.step < HOUR
            else "latest {now}, maximum {largest} at {when}",
            now=newest,
            largest=text(largest),
            when=when,
        )
        rows.append(item(_color(curve), span(curve.title, "chart-title"), span(facts, "quiet")))
    return html_tag("ul", {"class": "chart-legend"}, *rows)


def _events(t: Translator, axis: Axis, marks: Sequence[Mark]) -> Markup:
    newest = sorted(marks, key=lambda mark: -mark.at)
    rows = [item(span(format_time(t, mark.at, axis.form), "chart-when"), span(mark.text)) for mark in newest[:MARKS]]
    if len(newest) > MARKS:
        rows.append(item(span(t("… and {count} more", count=len(newest) - MARKS)), classes="quiet"))
    return html_tag("ul", {"class": "chart-events"}, *rows) if rows else Markup()
