"""Panels with queries per second over the last 24 hours: by line, or of one access domain."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial

from nicegui import ui

from trunkline.client import Client
from trunkline.console.charts.time_chart import COLORS, REFRESH_INTERVAL, Curve, Mark, time_chart
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.formatting import shorten_list
from trunkline.console.parts.markup import Markup, MarkupElement
from trunkline.console.parts.widgets import Text, panel
from trunkline.errors import TrunklineError
from trunkline.results.logs import LoggedStatus, LoggedSwitch
from trunkline.results.series import Day, Series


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
