"""How an address or a pool was before: its status, and for addresses latencies and uptime."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby
from statistics import median

from nicegui import ui

from trunkline.client import Json
from trunkline.console.charts.time_chart import REFRESH_INTERVAL, Axis, Curve, Values, time_chart
from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.state import State, chip, state_of
from trunkline.console.parts.widgets import Text
from trunkline.results.checks import Check, CheckedTask
from trunkline.results.logs import LoggedStatus
from trunkline.results.series import Day
from trunkline.results.status import AddressStatus, PoolStatus

MAX_PERIODS = 20
"""Listed periods, the newest first."""

EVERY = 2.0
"""Seconds between two updates of the latencies."""

GREY = "#75818d"
"""Colour of axes and legends, readable in both themes."""


def draw_health_history(session: DraftSession, id: DocumentId) -> Update:
    """Periods in which the status did not change, as a strip and a list. They are read again when it changes."""
    ctx, t = session.ctx, session.ctx.t
    Text("h2", t("Health history"))
    strip = MarkupElement("div", classes="strip").props("aria-hidden=true")
    listed = MarkupElement("ol", classes="periods")

    async def read() -> None:
        log = await ctx.call(ctx.client.log, LoggedStatus, kind=id[0], key=id[1], limit=MAX_PERIODS)
        history = periods(t, log, time.time())
        strip.show(*(_strip_part(one.state.code, max(one.end - one.start, 0.001)) for one in reversed(history)))
        listed.show(*[_period(t, one) for one in history] or [item(t("No events yet."), classes="quiet")])

    def show(state: ConsoleState) -> None:
        if isinstance(row := state.rows.get(id), AddressStatus | PoolStatus):
            refresh.request_for((row.health, row.enabled, row.because))

    refresh = RefreshTask(read)
    return show


@dataclass(frozen=True, slots=True)
class Period:
    """A period in which the status of an address did not change, and its reason. Times are Unix times."""

    state: State
    start: float
    end: float
    because: str


def periods(t: Translator, log: Sequence[LoggedStatus], now: float) -> tuple[Period, ...]:
    """The status log of an address as periods. Both are ordered with the newest first."""
    ends = [now, *(entry.at for entry in log)]
    return tuple(
        Period(state_of(entry), entry.at, end, t.reason(entry.reason)) for entry, end in zip(log, ends, strict=False)
    )


def _period(t: Translator, one: Period) -> Markup:
    start = html_tag("time", {"class": "quiet number"}, format_time(t, one.start))
    return item(start, chip(t, one.state), span(one.because))


def draw_latencies(session: DraftSession, id: DocumentId) -> None:
    """A chart of the latencies of an address's last checks, and the same numbers as text. Checks without a response are
    gaps."""
    ctx, t = session.ctx, session.ctx.t
    with ui.element("section"):
        Text("h3", t("Latency"))
        chart = ui.echart(_options()).classes("curve").props("aria-hidden=true")
        texts = MarkupElement("ul", classes="chart-text")
        Text("p", t("The last 120 checks. A restart of the node clears them."), "quiet block")

    async def update() -> None:
        found = {_title(one): one.checks for one in await ctx.call(ctx.client.checks, [id[1]])}
        chart.options["series"] = [_series(title, checks) for title, checks in found.items()]
        chart.update()
        texts.show(*(item(_summary(t, title, checks)) for title, checks in found.items()))

    RefreshTask(update).request()
    ctx.run_every(EVERY, update)


def _title(one: CheckedTask) -> str:
    return f"{one.monitor}:{one.port} · {one.place}" if one.port else f"{one.monitor} · {one.place}"


def _summary(t: Translator, title: str, checks: Sequence[Check]) -> str:
    answered = [one.latency * 1e3 for one in checks if one.latency is not None]
    if not answered:
        return t("{what}: no response to {count} checks", what=title, count=len(checks))
    return t(
        "{what}: median {median} ms, maximum {maximum} ms; no response to {lost} of {count} checks",
        what=title,
        median=f"{median(answered):.1f}",
        maximum=f"{max(answered):.1f}",
        lost=len(checks) - len(answered),
        count=len(checks),
    )


def _series(title: str, checks: Sequence[Check]) -> Json:
    points = [[one.at * 1e3, None if one.latency is None else round(one.latency * 1e3, 2)] for one in checks]
    return {"name": title, "type": "line", "showSymbol": False, "data": points}


def _options() -> Json:
    axis = {
        "axisLabel": {"color": GREY, "hideOverlap": True},
        "splitLine": {"lineStyle": {"color": GREY, "opacity": 0.25}},
    }
    return {
        "animation": False,
        "grid": {"left": 44, "right": 8, "top": 28, "bottom": 24},
        "legend": {"top": 0, "textStyle": {"color": GREY}},
        "xAxis": {"type": "time", **axis, "splitLine": {"show": False}},
        "yAxis": {"type": "value", "min": 0, "name": "ms", "nameTextStyle": {"color": GREY}, **axis},
        "series": [],
    }


def draw_day(session: DraftSession, id: DocumentId) -> None:
    """Latency and uptime of an address over the last 24 hours, of all monitors and locations together."""
    ctx, t = session.ctx, session.ctx.t
    with ui.element("section"):
        Text("h3", t("Last 24 hours"))
        chart, strip = MarkupElement("div", classes="chart"), MarkupElement("div")

    async def update() -> None:
        day = await ctx.call(ctx.client.series, ["address_latency", "address_uptime"], [id[1]])
        series: dict[str, Values] = {one.kind: one.values for one in day.series}
        latency = [None if one is None else 1000 * one for one in series.get("address_latency", ())]
        if any(one is not None for one in latency):
            curve = Curve(t("Latency"), latency)
            chart.show(time_chart(t, day, [curve], [], lambda value: t("{value} ms", value=f"{value:.3g}")))
        uptime = series.get("address_uptime")
        strip.show(*uptime_strip(t, day, uptime) if uptime else [span(t("No checks were counted yet."), "quiet")])

    ctx.run_every(REFRESH_INTERVAL, update)


def uptime_strip(t: Translator, day: Day, uptime: Values) -> tuple[Markup, ...]:
    """The share of checks after which the address was up, and a coloured strip for the time of the chart above."""
    known = [one for one in uptime if one is not None]
    share = 100 * sum(known) / len(known) if known else 0.0
    shown = uptime[-Axis.of(day, [Curve("", uptime)]).steps :]
    parts = [_strip_part(state, len([*steps])) for state, steps in groupby(map(_state, shown))]
    text = t("Up after {share} % of the checks", share=f"{share:.2f}".rstrip("0").rstrip("."))
    return html_tag("div", {"class": "strip", "aria-hidden": "true"}, *parts), html_tag("p", {}, text)


def _strip_part(state: str, length: float) -> Markup:
    return html_tag("span", {"class": f"strip-{state}", "style": f"flex-grow: {length:.3f}"})


def _state(uptime: float | None) -> str:
    if uptime is None:
        return "none"
    return "ok" if uptime >= 1 else "partly" if uptime > 0 else "down"
