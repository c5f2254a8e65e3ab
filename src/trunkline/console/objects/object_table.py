"""The list of all pools, addresses or monitors. Only the rows of the current page exist as elements."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.console_state import STATUS_TYPES, ObjectStatus
from trunkline.console.diagnostics.query_form import set_page_url
from trunkline.console.drafts.draft import USER_KINDS
from trunkline.console.forms.dialog import open_form
from trunkline.console.forms.layout import NEW_LABELS
from trunkline.console.health.checks import find_cell, latencies, location_names, milliseconds
from trunkline.console.objects.object_rows import STATES, reason_text, summary
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Cell, TableRows, draw_table
from trunkline.console.parts.formatting import OBJECT_PATHS, display_name, object_path
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span, with_note
from trunkline.console.parts.pager import StatusPager
from trunkline.console.parts.relative_time import duration
from trunkline.console.parts.state import DISABLED, chip, state_of
from trunkline.console.parts.widgets import Text, search_input
from trunkline.console.unsaved_input import leave_page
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
                ui.button(t(NEW_LABELS[self._kind]), icon="add", on_click=self._create)

    async def _create(self) -> None:
        if name := await open_form(self._ctx, self._kind, None):
            leave_page(object_path(self._kind, name))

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
                self._rows = TableRows[str, ObjectStatus](body, self._cells)
        self._rows.show({row.name: row for row in self._found})

    def _cells(self, row: ObjectStatus) -> tuple[str | Cell, ...]:
        t, state = self._t, state_of(row)
        link = html_tag("a", {"class": "name", "href": object_path(self._kind, row.name)}, row.name)
        return (
            Cell(with_note(link, summary(t, row)), tag="th"),
            join_markup(chip(t, state), span("" if state is DISABLED else reason_text(t, row), "quiet block why")),
            *(Cell(self._check(row, location), title=location) for location in self._locations or ()),
            Cell(join_markup(*_users(self._kind, row)), title=t("Used by")),
        )

    def _check(self, row: ObjectStatus, location: str) -> Markup:
        """The worst result of the checks at a location, the latency, and since when."""
        worst = find_cell(row, location) if isinstance(row, AddressStatus) else None
        if worst is None:
            return span("–", "quiet")
        latency = span(milliseconds(self._latencies.get((row.name, location))), "latency")
        since = span(duration(self._t, worst.since), "quiet item") if worst.since else ""
        return join_markup(chip(self._t, worst.state), latency, since)


def _users(kind: str, row: ObjectStatus) -> tuple[Markup, ...]:
    """Some documents that use it, as links, and the number of the others."""
    user, found = USER_KINDS[kind], NO_REFERRERS if isinstance(row, DomainStatus) else row.referrers
    links = [
        html_tag("a", {"class": "item", "href": object_path(user, key)}, display_name(user, key)) for key in found.some
    ]
    more = found.count - len(links)
    return (*links, *([span(f"+{more}", "quiet item")] if more else [])) or (span("–", "quiet"),)
