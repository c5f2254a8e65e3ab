"""Charts over time. Each is an SVG drawing, with a text below it that states the same facts.

The server renders them as markup, so that a page with a chart needs no JavaScript library.
"""

import math
import zlib
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.relative_time import HOUR, MINUTE, format_time
from trunkline.console.parts.widgets import named
from trunkline.results.series import Day

NAMED_COLORS = ("telecom", "unicom", "mobile", "edu", "default")
"""The codes of the client lines that have a colour of their own in the style sheet."""

MAX_LISTED_MARKS = 5
"""How many events are listed below a chart. The chart itself marks every event with a vertical line."""

HEIGHT = 100.0
"""The height of a drawing in SVG units. The style sheet sets the height on the page."""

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
"""Handles pointer and key events of the element around a chart: shows the values of one step."""

Values = Sequence[float | None]

Formatter = Callable[[float], str]
"""Writes a value with its unit."""


@dataclass(frozen=True, slots=True)
class Curve:
    """A curve of a chart. `values` has one value for each step of the time axis, or None for a step without data."""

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
    """The time axis of a chart. It is divided into steps of equal length."""

    start: float
    """The Unix time at which the first step begins."""
    step: int
    """The length of a step in seconds."""
    steps: int
    """The number of steps."""

    @property
    def end(self) -> float:
        """When the last step ends."""
        return self.start + self.step * self.steps

    @property
    def time_format(self) -> str:
        """The format of times on this axis: with the date if the steps are long."""
        return "%H:%M" if self.step < HOUR else "%m-%d %H:%M"

    def position(self, at: float) -> float:
        """Converts a Unix time to the number of steps since the start. Later times are limited to the end of the axis.

        The node begins a step up to a minute late, so a recent time can be beyond the last step.
        """
        return min((at - self.start) / self.step, self.steps)


def chart_element(t: Translator) -> MarkupElement:
    """Draws the element for a chart over time. The pointer and the arrow keys show the chart's values."""
    element = MarkupElement("div", classes="chart").props("role=group tabindex=0")
    for event in ("pointermove", "pointerdown", "keydown"):
        element.on(event, js_handler=SHOW_VALUES)
    return named(element, t("Chart; the arrow keys show its values"))


def time_chart(t: Translator, day: Day, curves: Sequence[Curve], marks: Sequence[Mark], with_unit: Formatter) -> Markup:
    """The curves as stacked areas. `day` is a response of /v1/series."""
    axis = Axis(day.start, day.step, steps=len(curves[0].values))
    marks = [mark for mark in marks if axis.start <= mark.at]
    values_by_step = zip(*(curve.values for curve in curves), strict=True)
    totals = [sum(filter(None, values)) for values in values_by_step]
    top = round_up(max(totals, default=0.0))
    shapes = [*_stacked_areas(axis, curves, top), *(_mark_line(axis, mark) for mark in marks)]
    notes = [_average_and_maximum(t, axis, curve, with_unit) for curve in curves]
    plot = _plot(t, axis, curves, shapes, top, with_unit)
    averaged = t("Each value is the average of {minutes} min.", minutes=f"{axis.step / MINUTE:g}")
    legend = join_markup(_legend(curves, notes), html_tag("p", {"class": "quiet loads-note"}, averaged))
    return join_markup(plot, _time_labels(t, axis), legend, _events(t, axis, marks))


def line_color(line: str) -> str:
    """The colour of a client line. It depends only on the line's code, so it is the same in every chart."""
    if line in NAMED_COLORS:
        return f"var(--line-{line})"
    checksum = zlib.crc32(line.encode())
    quotient, hue = divmod(checksum, 360)
    lightness_percent = (38, 52, 66)[quotient % 3]
    return f"hsl({hue} 55% {lightness_percent}%)"


def nth_color(index: int) -> str:
    """The colour for the curve at `index`, if curves are not client lines. Neighbours get clearly different colours."""
    hue = (210 + 137 * index) % 360  # begins with blue, and advances by the golden angle
    return f"hsl({hue} 60% 50%)"


def round_up(value: float) -> float:
    """Rounds up to one significant digit, such as 600 for 522. Returns 1 for 0."""
    if value <= 0:
        return 1.0
    unit = 10.0 ** math.floor(math.log10(value))
    tolerance = 1 + 1e-9  # for floating-point rounding errors
    return next(unit * factor for factor in range(1, 11) if value <= unit * factor * tolerance)


def _plot(
    t: Translator, axis: Axis, curves: Sequence[Curve], shapes: Sequence[Markup], top: float, with_unit: Formatter
) -> Markup:
    """The drawing of a chart: its shapes, a grid, a scale from 0 to `top`, and the box that shows one step's values."""
    grid = html_tag("path", {"class": "chart-grid", "d": f"M0,{HEIGHT / 2:g}H{axis.steps}"})
    size = {"viewBox": f"0 0 {axis.steps} {HEIGHT:g}", "preserveAspectRatio": "none"}
    drawing = html_tag("svg", size, grid, *shapes)
    scale = span(with_unit(top), "chart-top"), span(with_unit(top / 2), "chart-middle")
    attributes = {"class": "chart-plot", "aria-hidden": "true", "data-steps": str(axis.steps)}
    return html_tag("div", attributes, drawing, *scale, _value_box(t, axis, curves, with_unit))


def _stacked_areas(axis: Axis, curves: Sequence[Curve], top: float) -> Iterator[Markup]:
    lower_edge = [0.0] * axis.steps
    for curve in curves:
        upper_edge = [base + (value or 0.0) for base, value in zip(lower_edge, curve.values, strict=True)]
        yield html_tag("path", {"style": f"fill: {curve.color}", "d": _outline(lower_edge, upper_edge, top)})
        lower_edge = upper_edge


def _outline(lower_edge: Sequence[float], upper_edge: Sequence[float], top: float) -> str:
    """The SVG path around an area: along its upper edge, and back along its lower edge. Each value is one step wide."""
    forward = [f"V{_y(value, top)}H{step + 1}" for step, value in enumerate(upper_edge)]
    backward = [f"V{_y(value, top)}H{step}" for step, value in enumerate(lower_edge)]
    backward.reverse()
    return "".join([f"M0,{_y(lower_edge[0], top)}", *forward, *backward, "Z"])


def _mark_line(axis: Axis, mark: Mark) -> Markup:
    return html_tag("path", {"class": "chart-mark", "d": f"M{axis.position(mark.at):.2f},0V{HEIGHT:g}"})


def _y(value: float, top: float) -> str:
    """The vertical coordinate of a value. In SVG, coordinates grow downwards."""
    return f"{HEIGHT * (1 - value / top):.1f}"


def _time_labels(t: Translator, axis: Axis) -> Markup:
    """The times at both ends of the axis and at each quarter."""
    times = [axis.start + (axis.end - axis.start) * quarter / 4 for quarter in range(5)]
    labels = [span(format_time(t, at, axis.time_format)) for at in times]
    return html_tag("div", {"class": "chart-times", "aria-hidden": "true"}, *labels)


def _value_box(t: Translator, axis: Axis, curves: Sequence[Curve], with_unit: Formatter) -> Markup:
    """The box in which SHOW_VALUES shows the values of one step, with the top curve first.

    The values of all steps are in the `data-values` attributes, separated by "|".
    """
    periods = [_step_text(t, axis, step) for step in range(axis.steps)]
    rows = [html_tag("div", {"class": "quiet", "data-values": "|".join(periods)})]
    for curve in reversed(curves):
        values = "|".join("–" if value is None else with_unit(value) for value in curve.values)
        rows.append(html_tag("div", {}, _swatch(curve), span(curve.title), html_tag("b", {"data-values": values})))
    return html_tag("div", {"class": "chart-values"}, *rows)


def _step_text(t: Translator, axis: Axis, step: int) -> str:
    start = axis.start + step * axis.step
    return f"{format_time(t, start, '%m-%d %H:%M')} – {format_time(t, start + axis.step, '%H:%M')}"


def _swatch(curve: Curve) -> Markup:
    return html_tag("span", {"class": "chart-color", "style": f"background: {curve.color}"})


def _legend(curves: Sequence[Curve], notes: Sequence[str]) -> Markup:
    rows = [
        item(_swatch(curve), span(curve.title, "chart-title"), span(note, "quiet"))
        for curve, note in zip(curves, notes, strict=True)
    ]
    return html_tag("ul", {"class": "chart-legend"}, *rows)


def _average_and_maximum(t: Translator, axis: Axis, curve: Curve, with_unit: Formatter) -> str:
    maximum, peak_step = max((value or 0.0, step) for step, value in enumerate(curve.values))
    peak_start = axis.start + peak_step * axis.step
    peak_time = format_time(t, peak_start, axis.time_format)
    if axis.step > MINUTE:
        peak_time += "–" + format_time(t, peak_start + axis.step, "%H:%M")
    known_values = [value for value in curve.values if value is not None]
    average = with_unit(sum(known_values) / len(known_values)) if known_values else "–"
    return t(
        "average {average}, maximum {largest} at {when}", average=average, largest=with_unit(maximum), when=peak_time
    )


def _events(t: Translator, axis: Axis, marks: Sequence[Mark]) -> Markup:
    newest = sorted(marks, key=lambda mark: mark.at, reverse=True)[:MAX_LISTED_MARKS]
    with_seconds = f"{axis.time_format}:%S"
    rows = [item(span(format_time(t, mark.at, with_seconds), "chart-when"), span(mark.text)) for mark in newest]
    if left_out := len(marks) - len(newest):
        rows.append(item(span(t("… and {count} more", count=left_out)), classes="quiet"))
    return html_tag("ul", {"class": "chart-events"}, *rows) if rows else Markup()
