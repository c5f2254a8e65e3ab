"""The list of all pools, addresses or monitors. Only the rows of the current page exist as elements."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.console_state import STATUS_TYPES, ObjectStatus
from trunkline.console.diagnostics.query_form import set_page_url
from trunkline.console.drafts.draft import USER_KINDS
from trunkline.console.forms.dialog import new_label, open_form
from trunkline.console.health.checks import Cell, find_cell, latencies, location_names, milliseconds
from trunkline.console.i18n import Translator
from trunkline.console.objects.object_rows import STATES, reason_text, summary
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Rows, draw_table
from trunkline.console.parts.formatting import OBJECT_PATHS, display_name, object_path
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, span
from trunkline.console.parts.pager import StatusPager
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import DISABLED, chip, state_of
from trunkline.console.parts.widgets import Text, search_input
from trunkline.console.unsaved_input import forget_input
from trunkline.results.status import NO_REFERRERS, AddressStatus, DomainStatus

EVERY = 2.0
"""Seconds between two updates of the latencies."""


class ObjectTable:
    """Only the rows of the current page are read. The parameters `state` and `search` of the page's URL are the first
    filters."""

    def __init__(self, ctx: PageContext, kind: str) -> None:
        self._ctx, self._t, self._kind = ctx, ctx.t, kind
        self._found: Sequence[ObjectStatus] = ()
        self._locations: tuple[str, ...] | None = None
        self._latencies: Mapping[tuple[str, str], float] = {}
        self._draw_filters()
        self._table = ui.element("div")
        self._none = Text("p", "", "quiet")
        self.pages = StatusPager(ctx, STATUS_TYPES[kind], self._show, self._filters)
        if kind == "address":
            ctx.run_every(EVERY, self._measure)

    def _draw_filters(self) -> None:
        t, query = self._t, self._ctx.query
        states = {code: t(label) for code, (label, _) in STATES[self._kind].items()}
        chosen = query.get("state", "")
        with ui.element("div").classes("object-filters").props("role=search"):
            self._text = search_input(t("Search"), self._apply_filters, query.get("search", ""))
            self._code = ui.select(
                states, label=t("State"), value=chosen if chosen in states else "", on_change=self._apply_filters
            )
            self._code.props("dense outlined").classes("search")
            if self._ctx.has_role("operator"):
                ui.space()
                ui.button(new_label(t, self._kind), icon="add", on_click=self._create).props("no-caps")

    async def _create(self) -> None:
        name = await open_form(self._ctx, self._kind, None)
        if name is not None:
            forget_input()
            ui.navigate.to(object_path(self._kind, name))

    def _apply_filters(self) -> None:
        set_page_url(OBJECT_PATHS[self._kind], {"state": self._code.value, "search": self._text.value or ""})
        self.pages.restart()

    def _filters(self) -> Mapping[str, Json]:
        return {"contains": (self._text.value or "").strip(), **STATES[self._kind][self._code.value][1]}

    def _show(self, page: StatusPage[ObjectStatus]) -> None:
        self._found = page.rows
        self._none.set_visibility(not page.rows)
        is_filtered = any(value != "" for value in self._filters().values())
        self._none.set_text(self._t("Nothing has that name and state.") if is_filtered else self._t("None yet."))
        self._draw()

    async def _measure(self) -> None:
        """Reads the latencies of the addresses on the current page."""
        if self._found:
            names = [row.name for row in self._found]
            self._latencies = latencies(await self._ctx.call(self._ctx.client.checks, names, last=1))
            self._draw()

    def _draw(self) -> None:
        t = self._t
        addresses = [row for row in self._found if isinstance(row, AddressStatus)]
        locations = location_names(self._ctx.state.locations, addresses) if self._kind == "address" else ()
        if locations != self._locations:
            self._locations = locations
            self._table.clear()
            checked = [t("From {location}", location=one) for one in locations]
            with self._table:
                body = draw_table((t("Name"), t("State"), *checked, t("Used by")), "objects")
                self._rows = Rows[str, ObjectStatus](body, partial(self._draw_row, locations))
        self._rows.show({row.name: row for row in self._found})

    def _draw_row(self, locations: Iterable[str], name: str) -> Callable[[ObjectStatus], None]:
        """Each cell is an element of its own, so that a link keeps the keyboard focus while other cells change."""
        t, kind = self._t, self._kind
        link = html_tag("a", {"class": "name", "href": object_path(kind, name)}, name)
        with ui.element("tr"):
            title, state = MarkupElement("th").props("scope=row"), MarkupElement("td")
            checks = {location: _Check(t, location) for location in locations}
            users = MarkupElement("td")
            users.props["data-title"] = t("Used by")

        def show(row: ObjectStatus) -> None:
            title.show(link, span(summary(t, row), "quiet block"))
            present = state_of(row)
            why = "" if present is DISABLED else reason_text(t, row)
            state.show(chip(t, present), span(why, "quiet block why"))
            if isinstance(row, AddressStatus):
                for location, check in checks.items():
                    check.show(find_cell(row, location), self._latencies.get((name, location)))
            users.show(*_users(kind, row))

        return show


class _Check:
    """The cell of a location: the worst result of its checks, the latency, and since when."""

    def __init__(self, t: Translator, location: str) -> None:
        self._t, self._shown = t, ("", "", 0.0)
        self._cell = MarkupElement("td", span("–", "quiet"))
        self._cell.props["data-title"] = location

    def show(self, cell: Cell | None, latency: float | None) -> None:
        shown = (cell.state.code, milliseconds(latency), cell.since or 0.0) if cell else ("", "", 0.0)
        if shown == self._shown:  # else the growing duration would be sent each time
            return
        self._shown = shown
        if cell is None:
            self._cell.show(span("–", "quiet"))
            return
        since = span(duration(self._t, cell.since), "quiet item") if cell.since else span("")
        self._cell.show(chip(self._t, cell.state), span(shown[1], "latency"), since)


def _users(kind: str, row: ObjectStatus) -> tuple[Markup, ...]:
    """Some documents that use it, as links, and the number of the others."""
    user, found = USER_KINDS[kind], NO_REFERRERS if isinstance(row, DomainStatus) else row.referrers
    links = [
        html_tag("a", {"class": "item", "href": object_path(user, key)}, display_name(user, key)) for key in found.some
    ]
    more = found.count - len(links)
    return (*links, *([span(f"+{more}", "quiet item")] if more else [])) or (span("–", "quiet"),)
