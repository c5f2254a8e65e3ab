"""The page Events: alerts, changed answers, health and changes of the configuration in one list, with undo."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.maintenance import draw_planned, plan_maintenance
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.markup import Markup, MarkupElement
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import parse_time, time_zone_name
from trunkline.console.parts.widgets import Text, row_button, search_input, section_links
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.previews.undo import undo_revision
from trunkline.console.timeline import Entry, Query, read_timeline

ROWS = 25
"""Entries that are shown at first, and added on request."""

MAX_SEARCH = 200
"""Characters of a search."""

LOG_DELAY = 1.0
"""Seconds after a change until the logs are read once more: the node answers first, and then logs."""

RECENT = 900.0
"""Seconds of the logs that a search reads again after a change: deliveries of alerts are tried for so long."""

SECTIONS = {"": "Overview", "alerts": "Alerts", "switches": "Answers", "standings": "Health", "writes": "Configuration"}
"""By the name of the log."""

OVERVIEW = ("alerts", "switches", "writes")
"""Without health: the alerts have its important changes."""

Row = tuple[Entry, Markup]


async def build(ctx: PageContext) -> None:
    """`?log=` selects the log, `?sought=` is a search text. New entries appear live."""
    t = ctx.t
    log = ctx.query.get("log", "").replace("deliveries", "alerts")
    log = log if log in SECTIONS else ""
    draw_planned(ctx)
    with ui.element("div").classes("row between event-sections"):
        section_links(t("Kinds of events"), "/events?log=", {name: t(title) for name, title in SECTIONS.items()}, log)
        with ui.element("div").classes("row"):
            if ctx.may_change("contact_group"):
                ui.link(t("Alert contacts"), "/contacts")
            if ctx.may_change("maintenance"):
                ui.button(t("Plan maintenance …"), on_click=partial(plan_maintenance, ctx)).props("outline")
    await _Timeline(ctx, (log,) if log else OVERVIEW).follow()


class _Timeline:
    def __init__(self, ctx: PageContext, logs: tuple[str, ...]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._logs = logs
        t = ctx.t
        self._most = ROWS
        self._refresh = RefreshTask(self._read)
        self._last: tuple[tuple[Query, int], float, list[Row]] | None = None
        """What was read last, when, and the result."""
        self._again: asyncio.TimerHandle | None = None
        with ui.element("section").classes("panel"):
            with ui.element("div").classes("event-filters").props("role=search"):
                self._search = search_input(t("Search events"), self._restart, ctx.query.get("sought", ""))
                self._period = [ui.input(label, on_change=self._restart) for label in (t("From"), t("Until"))]
                for one in self._period:
                    one.props("type=datetime-local stack-label step=1 debounce=100")
            self._status = Text("p", "", "quiet").props("aria-live=polite")
            self._rows = Rows[tuple[str, int], Row](ui.element("ol").classes("timeline"), self._draw)
            with ui.element("div").classes("row between"):
                Text("span", t("Times are in {zone}.", zone=time_zone_name(t)), "quiet")
                self._more = ui.button(t("Older events"), on_click=self._show_more).props("flat").set_visibility(False)

    async def follow(self) -> None:
        """Reads the first entries before the page is sent, unless a search may take long."""
        if not self._search.value:
            await self._refresh.now()
        self._ctx.on_update(self._update)

    def _update(self, state: ConsoleState) -> None:
        if self._search.value or self._again:
            self._refresh.request()
        if self._again:
            self._again.cancel()
        self._again = asyncio.get_running_loop().call_later(LOG_DELAY, self._refresh.request)

    def _restart(self) -> None:
        self._most = ROWS
        self._refresh.request()

    def _show_more(self) -> None:
        self._most += ROWS
        self._refresh.request()

    def _wanted(self) -> tuple[Query, int]:
        since, until = map(self._time, self._period)
        return Query(self._logs, (self._search.value or "").strip()[:MAX_SEARCH], since, until), self._most

    def _time(self, field: ui.input) -> float | None:
        """None while it is incomplete. Browsers report years such as 0002 while they are typed."""
        with suppress(ValueError, OverflowError):
            return max(0.0, parse_time(self._t, field.value or ""))
        return None

    async def _read(self) -> None:
        wanted = self._wanted()
        began = time.time()
        page = ui.context.client
        (query, most) = wanted
        older: list[Row] = []
        if query.text and self._last and self._last[0] == wanted:
            since = max(query.since or 0.0, self._last[1] - RECENT)
            query = replace(query, since=since)
            older = [row for row in self._last[2] if row[0].at < since]
        elif query.text:
            self._status.set_text(self._t("Searching …"))

        def is_wanted() -> bool:
            return wanted == self._wanted() and not page.is_deleted

        rows = await self._ctx.call(read_timeline, self._ctx.client, self._t, query, most + 1, is_wanted) + older
        if is_wanted():  # otherwise another run follows
            self._last = wanted, began, rows
            is_filtered = wanted[0] != Query(self._logs)
            self._status.set_text("" if rows else self._t("No events found." if is_filtered else "No events yet."))
            self._more.set_visibility(len(rows) > most)
            self._rows.show({(entry.log, entry.number): (entry, markup) for entry, markup in rows[:most]})

    def _draw(self, key: tuple[str, int]) -> Callable[[Row], None]:
        t = self._t
        (entry, _) = self._rows.current[key]
        n = key[1]
        back = None
        with ui.element("li"):
            content = MarkupElement("div", classes="event")
            if entry.log == "writes" and self._ctx.may_use("POST /rollback"):
                with ui.element("div").classes("event-actions"):
                    if entry.undone and all(map(self._ctx.may_change, entry.undone)):
                        row_button(t("Undo revision {n}", n=n), partial(undo_revision, self._ctx, n), t("Undo"))
                    label = t("Roll back to revision {n}", n=n)
                    back = row_button(label, partial(self._roll_back, n), t("Roll back to this"))

        def fill(row: Row) -> None:
            content.show(row[1])
            if back:
                back.set_visibility(n < self._ctx.state.revision)

        return fill

    async def _roll_back(self, revision: int) -> None:
        t = self._t
        client = self._ctx.client
        plan = await self._ctx.call(client.plan_rollback, revision)
        why = t("rollback to revision {n}", n=revision)
        if await confirm_write(self._ctx, plan, client.rollback, revision, reason=why, expected=plan.revision):
            ui.notify(t("Rolled back to revision {n}.", n=revision), type="positive")


PAGE = Page("/events", "Events", "event_note", build, position=1)
