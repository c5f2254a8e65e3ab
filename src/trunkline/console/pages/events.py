"""The page Events: alerts, changed answers, health and changes of the configuration in one list, with undo."""

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nicegui import ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.diagnostics.query_form import set_page_url
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.markup import Markup, MarkupElement
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import HOUR, local_time, parse_time, time_zone_name, utc_time
from trunkline.console.parts.widgets import Text, row_button, search_input, section_links
from trunkline.console.previews.confirm import confirm_write
from trunkline.console.previews.undo import undo_revision
from trunkline.console.take_out.planned import draw_planned
from trunkline.console.teams import if_changes_are_owned
from trunkline.console.timeline import Entry, Query, read_timeline

BATCH_SIZE = 25
"""How many entries are shown at first, and how many the button "Older events" adds."""

MAX_SEARCH_LENGTH = 200
"""Longer search texts are cut to this many characters."""

LOG_DELAY = 1.0
"""Seconds after a change until the logs are read a second time: the node changes its answers first and logs later."""

REREAD_PERIOD = 900.0
"""When a search is repeated after a change, it goes back this many seconds before the time of the last read. Entries in
that period can still change, because the delivery of an alert is retried for this long."""

SECTIONS = {"": "Overview", "alerts": "Alerts", "switches": "Answers", "standings": "Health", "writes": "Configuration"}
"""Name of the log → title of its section."""

OVERVIEW = ("alerts", "switches", "writes")
"""The logs of the overview. Health is left out, because its important changes also appear as alerts."""

Row = tuple[Entry, Markup]


class _Listing(NamedTuple):
    """The rows that were read for a query with a limit, and when the read began (Unix time)."""

    query: Query
    limit: int
    read_at: float
    rows: list[Row]


async def build(ctx: PageContext) -> None:
    """`?log=` selects the log, `?sought=` is a search text, `?since=` and `?until=` are times. The list is live."""
    t = ctx.t
    log = ctx.query.get("log", "").replace("deliveries", "alerts")  # deliveries are shown with their alerts
    log = log if log in SECTIONS else ""
    draw_planned(ctx)
    with ui.element("div").classes("row between event-sections"):
        section_links(t("Kinds of events"), "/events?log=", {name: t(title) for name, title in SECTIONS.items()}, log)
        with ui.element("div").classes("row links"):
            ui.link(t("Incidents"), "/incidents")
            if ctx.may_change("contact_group"):
                ui.link(t("Alert contacts"), "/contacts")
    await _Timeline(ctx, (log,) if log else OVERVIEW).follow()


class _Timeline:
    def __init__(self, ctx: PageContext, logs: tuple[str, ...]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._logs = logs
        t = ctx.t
        self._limit = BATCH_SIZE
        self._refresh = RefreshTask(self._read)
        self._last_listing: _Listing | None = None
        self._second_read: asyncio.TimerHandle | None = None
        with ui.element("section").classes("panel"):
            with ui.element("div").classes("event-filters").props("role=search"):
                self._search = search_input(t("Search events"), self._restart, ctx.query.get("sought", ""))
                self._since = self._draw_time(t("From"), ctx.query.get("since", ""))
                self._until = self._draw_time(t("Until"), ctx.query.get("until", ""))
                ui.button(t("Last hour"), on_click=self._show_last_hour).props("flat no-wrap")
            self._status = Text("p", "", "quiet").props("aria-live=polite")
            self._rows = Rows[tuple[str, int], Row](ui.element("ol").classes("timeline"), self._draw)
            with ui.element("div").classes("row between"):
                Text("span", t("Times are in {zone}.", zone=time_zone_name(t)), "quiet")
                self._more = ui.button(t("Older events"), on_click=self._show_more).props("flat").set_visibility(False)

    def _draw_time(self, label: str, time_in_url: str) -> ui.input:
        field = ui.input(label, value=local_time(self._t, time_in_url), on_change=self._restart)
        return field.props("type=datetime-local step=1 debounce=100")

    def _show_last_hour(self) -> None:
        self._since.value = local_time(self._t, utc_time(time.time() - HOUR))
        self._until.value = ""

    async def follow(self) -> None:
        """Reads the first entries before the page is sent, and then follows changes. With a search text, the page is
        sent first, because a search can take long."""
        if not self._search.value:
            await self._refresh.run_once()
        self._ctx.on_update(self._update)

    def _update(self, state: ConsoleState) -> None:
        is_first_update = self._second_read is None
        if self._search.value or not is_first_update:  # otherwise `follow` has just read the entries
            self._refresh.request()
        if self._second_read:
            self._second_read.cancel()
        self._second_read = asyncio.get_running_loop().call_later(LOG_DELAY, self._refresh.request)

    def _restart(self) -> None:
        """Reads the entries for the new inputs. Also puts the inputs into the URL, so that users can share the list."""
        query = self._query()
        times = {name: utc_time(at) for name, at in (("since", query.since), ("until", query.until)) if at is not None}
        log = "" if self._logs == OVERVIEW else self._logs[0]
        set_page_url("/events", {"log": log, "sought": query.text, **times})
        self._limit = BATCH_SIZE
        self._refresh.request()

    def _show_more(self) -> None:
        self._limit += BATCH_SIZE
        self._refresh.request()

    def _query(self) -> Query:
        since, until = map(self._time, (self._since, self._until))
        text = (self._search.value or "").strip()
        return Query(self._logs, text[:MAX_SEARCH_LENGTH], since, until)

    def _time(self, field: ui.input) -> float | None:
        """The Unix time in an input, or None if it is incomplete. A half-typed year, such as 0002, gives the time 0."""
        with suppress(ValueError, OverflowError):
            return max(0.0, parse_time(self._t, field.value or ""))
        return None

    async def _read(self) -> None:
        """Reads and shows the entries. A search that is repeated reads only the recent entries again."""
        query = self._query()
        limit = self._limit
        began = time.time()
        browser_page = ui.context.client
        last_listing = self._last_listing
        query_to_read = query
        older_rows: list[Row] = []
        if query.text and last_listing and (last_listing.query, last_listing.limit) == (query, limit):
            since = max(query.since or 0.0, last_listing.read_at - REREAD_PERIOD)
            query_to_read = replace(query, since=since)
            older_rows = [(entry, markup) for entry, markup in last_listing.rows if entry.at < since]
        elif query.text:
            self._status.set_text(self._t("Searching …"))

        def is_wanted() -> bool:
            return query == self._query() and limit == self._limit and not browser_page.is_deleted

        # One row more than the limit shows whether there are older events.
        newer_rows = await self._ctx.call(read_timeline, self._ctx.client, self._t, query_to_read, limit + 1, is_wanted)
        if is_wanted():  # otherwise the user has changed the query, and another run follows
            self._last_listing = _Listing(query, limit, began, newer_rows + older_rows)
            self._show(self._last_listing)

    def _show(self, listing: _Listing) -> None:
        is_filtered = listing.query != Query(self._logs)
        empty_text = self._t("No events found." if is_filtered else "No events yet.")
        self._status.set_text("" if listing.rows else empty_text)
        self._more.set_visibility(len(listing.rows) > listing.limit)
        rows = listing.rows[: listing.limit]
        self._rows.show({(entry.log, entry.number): (entry, markup) for entry, markup in rows})

    def _draw(self, key: tuple[str, int]) -> Callable[[Row], None]:
        t = self._t
        entry, _ = self._rows.current[key]
        revision = entry.number
        roll_back = None
        with ui.element("li"):
            content = MarkupElement("div", classes="event")
            if entry.log == "writes" and self._ctx.may_use("POST /rollback"):
                with ui.element("div").classes("event-actions"):
                    if entry.undone and all(self._ctx.may_change(change.kind) for change in entry.undone):
                        undo = partial(undo_revision, self._ctx, revision)
                        with if_changes_are_owned(self._ctx, entry.undone):
                            row_button(t("Undo revision {n}", n=revision), undo, t("Undo"))
                    if not self._ctx.user.teams:  # a rollback reverts the later changes of all teams
                        label = t("Roll back to revision {n}", n=revision)
                        roll_back = row_button(label, partial(self._roll_back, revision), t("Roll back"))

        def fill(row: Row) -> None:
            _, markup = row
            content.show(markup)
            if roll_back:
                roll_back.set_visibility(revision < self._ctx.state.revision)

        return fill

    async def _roll_back(self, revision: int) -> None:
        t = self._t
        client = self._ctx.client
        plan = await self._ctx.call(client.plan_rollback, revision)
        reason = t("rollback to revision {n}", n=revision)
        await confirm_write(self._ctx, plan, client.rollback, revision, reason=reason, expected=plan.revision)


PAGE = Page("/events", "Events", "event_note", build, position=1)
