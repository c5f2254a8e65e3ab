"""The chart of the latencies of an address's last checks."""

from __future__ import annotations

import math
from collections.abc import Sequence
from statistics import median

from nicegui import ui

from trunkline.console.charts import Axis, Curve, Values, chart_element, line_chart, nth_color
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.session import DraftSession
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text
from trunkline.results.checks import Check, CheckedTask
from trunkline.results.traffic import rate_text

UPDATE_INTERVAL = 2.0
"""Seconds between two updates of the chart."""

MAX_STEPS = 120
"""Maximum number of steps on the time axis. It equals the number of checks that the node keeps."""


def draw_latencies(session: DraftSession, id: DocumentId) -> None:
    """Draws the chart with a curve for each monitor and location, and keeps it up to date."""
    ctx = session.ctx
    _, address = id
    with ui.element("section"):
        Text("h3", ctx.t("Latency"))
        chart = chart_element(ctx.t)
        Text("p", ctx.t("The last 120 checks. A restart of the node clears them."), "quiet block")

    async def update() -> None:
        tasks = await ctx.call(ctx.client.checks, [address])
        chart.show(latency_chart(ctx.t, tasks))

    RefreshTask(update).request()
    ctx.run_every(UPDATE_INTERVAL, update)


def latency_chart(t: Translator, tasks: Sequence[CheckedTask]) -> Markup:
    """The chart, or empty markup if there are no checks. A check without a response is a gap in its curve."""
    times = [check.at for task in tasks for check in task.checks]
    if not times:
        return Markup()
    axis = _axis(min(times), max(times))
    curves = [
        Curve(_title(task), latencies_by_step(task.checks, axis), nth_color(index)) for index, task in enumerate(tasks)
    ]
    notes = [_summary(t, task.checks) for task in tasks]
    return line_chart(t, axis, curves, notes, lambda value: t("{value} ms", value=rate_text(value)))


def _axis(first: float, last: float) -> Axis:
    """An axis with steps of whole seconds that contains both times."""
    seconds = math.floor(last - first) + 1
    step = math.ceil(seconds / MAX_STEPS)
    return Axis(first, step, math.ceil(seconds / step))


def latencies_by_step(checks: Sequence[Check], axis: Axis) -> Values:
    """For each step, the milliseconds of its slowest check, or None if one of its checks got no response.

    A step without a check takes the value of the last check before it. Steps after the last check have no value.
    """
    checks_by_step: dict[int, list[Check]] = {}
    for check in checks:
        checks_by_step.setdefault(int(axis.position(check.at)), []).append(check)
    values: list[float | None] = [None] * axis.steps
    previous_check: list[Check] = []  # empty, or the last check of the earlier steps
    last_step = max(checks_by_step, default=-1)
    for step in range(last_step + 1):
        step_checks = checks_by_step.get(step, previous_check)
        latencies = _milliseconds(step_checks)
        if latencies and len(latencies) == len(step_checks):
            values[step] = max(latencies)
        previous_check = step_checks[-1:]
    return values


def _milliseconds(checks: Sequence[Check]) -> list[float]:
    """The latencies of the checks that got a response."""
    return [check.latency * 1e3 for check in checks if check.latency is not None]


def _title(task: CheckedTask) -> str:
    port = f":{task.port}" if task.port else ""
    ip = f" ({task.ip})" if task.ip else ""
    return f"{task.monitor}{port}{ip} · {task.place}"


def _summary(t: Translator, checks: Sequence[Check]) -> str:
    latencies = _milliseconds(checks)
    if not latencies:
        return t("no response to {count} checks", count=len(checks))
    return t(
        "median {median} ms, maximum {maximum} ms; no response to {lost} of {count} checks",
        median=f"{median(latencies):.1f}",
        maximum=f"{max(latencies):.1f}",
        lost=len(checks) - len(latencies),
        count=len(checks),
    )
