"""The lists of pools, addresses and monitors, and the page of one of them."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.canvas.operations import Action, OperationButtons
from trunkline.console.console_state import STATUS_TYPES, ConsoleState, DocumentId, ObjectStatus
from trunkline.console.diagnostics.query_form import page_url, set_page_url
from trunkline.console.drafts.draft import USER_KINDS
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.forms.dialog import open_form
from trunkline.console.health import latencies, location_names, milliseconds, unsteady_note, worst_result
from trunkline.console.hosts import endpoint_of
from trunkline.console.i18n import Translator, capitalized
from trunkline.console.labels.layout import NEW_LABELS
from trunkline.console.object_sections import SECTIONS, reason_text
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, StatusPager, TableRows, draw_table
from trunkline.console.parts.formatting import (
    OBJECT_PATHS,
    counted,
    display_name,
    object_path,
    percent_failed,
    policy_name,
    server_path,
    shorten_list,
)
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup, span, with_note
from trunkline.console.parts.relative_time import countdown, duration, format_time
from trunkline.console.parts.search_words import search_filter
from trunkline.console.parts.state import DISABLED, chip, state_of
from trunkline.console.parts.widgets import Text, search_input
from trunkline.console.series_panels import LOADS_INTERVAL
from trunkline.console.servers.dialogs import add_server
from trunkline.console.servers.table import ServerTable
from trunkline.console.take_out.actions import SHORT_OVERRIDE, draw_drain_buttons, force_up
from trunkline.console.take_out.planned import draw_planned
from trunkline.console.teams import TeamFilter, draw_owner_note, with_team
from trunkline.console.traffic import rate_markup
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.failover_time import BROWSER_CACHE
from trunkline.documents.silence import Silence
from trunkline.results.status import NO_REFERRERS, AddressStatus, DomainStatus, MonitorStatus, OverrideStatus
from trunkline.results.traffic import Load

LATENCIES_INTERVAL = 2.0
"""Seconds between two updates of the latencies."""


UNAVAILABLE = "unavailable"
"""The code of the filter for objects that are enabled but not available, for any reason. Each other filter uses
the code of the state that it selects."""


class StateFilter(NamedTuple):
    """A choice of the filter by state: its label, and its parameters for the API."""

    label: str
    parameters: Mapping[str, Json]


MONITOR_STATES = {
    "": StateFilter("All states", {}),
    "down": StateFilter("Down", {"health": "exceptional"}),
    "partly": StateFilter("Degraded", {"health": "ok_alert"}),
    "ok": StateFilter("Up", {"health": "ok"}),
}

POOL_STATES = {
    "": StateFilter("All states", {}),
    UNAVAILABLE: StateFilter("Not available", {"enabled": True, "available": False}),
    "down": StateFilter("Down", {"enabled": True, "health": "exceptional"}),
    "partly": StateFilter("Degraded", {"enabled": True, "health": "ok_alert"}),
    "ok": StateFilter("Up", {"enabled": True, "health": "ok"}),
    "off": StateFilter("Disabled", {"enabled": False}),
}

ADDRESS_STATES = {
    **POOL_STATES,
    "unmonitored": StateFilter("Not monitored", {"enabled": True, "health": "ok_no_monitor"}),
    "forced-up": StateFilter("Forced up", {"override": "up"}),
    "forced-down": StateFilter("Forced down", {"override": "down"}),
    "drained": StateFilter("Drained", {"override": "drain"}),
}

STATES = {"monitor": MONITOR_STATES, "pool": POOL_STATES, "address": ADDRESS_STATES}


async def build_list(ctx: PageContext, kind: str) -> None:
    """Builds the list of a kind's objects; later changes update it in place."""
    with ui.element("section").classes("panel"):
        table = ObjectTable(ctx, kind)
    await table.pages.follow(ctx)
    if table.servers:
        await table.servers.follow(ctx)


async def build_object(ctx: PageContext, kind: str) -> None:
    """Builds the page of one object; later changes update it in place."""
    await ObjectPage(ctx, kind).session.start()


class ObjectPage:
    """The page of a pool, an address or a monitor. It draws itself into the current element, and draws its sections as
    soon as the object exists. `server_actions` are further entries for the menu of an address."""

    def __init__(self, ctx: PageContext, kind: str, server_actions: Iterable[tuple[str, Action]] = ()) -> None:
        self._server_actions = dict(server_actions)
        self._ctx = ctx
        self._t = ctx.t
        self._id = DocumentId(kind, ctx.path["name"])
        self._missing = Text("p", ctx.t("There is no object of this name."), "notices")
        self.session = DraftSession(ctx, self._id, self._redraw)
        self._content = ui.element("div")
        self._sections: list[Update] = []

    def _redraw(self) -> None:
        state = self.session.state
        exists = self._id in state.rows and self._id in state.documents
        self._missing.set_visibility(not exists)
        self._content.set_visibility(exists)
        if not exists:
            return
        if not self._sections:
            with self._content:
                self._draw()
        for show in self._sections:
            show(state)

    def _draw(self) -> None:
        with ui.element("section").classes("panel"):
            self._sections.append(self._draw_state())
            if self._id.kind == "address":
                self._sections.append(self._draw_unsteady_note())
            if self.session.may_change(self._id):
                self._sections.append(self._draw_buttons())
            draw_owner_note(self._ctx, self.session.state.rows[self._id].team)
        if self._id.kind == "address":
            draw_planned(self._ctx, self._id.key.__eq__)
        with ui.element("div").classes("object-page"):
            for draw in SECTIONS[self._id.kind]:
                with ui.element("section").classes("panel"):
                    if show := draw(self.session, self._id):
                        self._sections.append(show)

    def _draw_state(self) -> Update:
        t = self._t
        Text("h2", t("State"), "visually-hidden")
        label = MarkupElement("span")
        reason = Text("p", classes="object-reason")
        note = MarkupElement("p", classes="override-note")

        def show(state: ConsoleState) -> None:
            row = state.rows[self._id]
            endpoint = span(endpoint_of(row), "mono object-endpoint") if isinstance(row, AddressStatus) else ""
            label.show(chip(t, state_of(row)), endpoint)
            reason.set_text(reason_text(t, row))
            override = row.override if isinstance(row, AddressStatus) else None
            silence = state.of_kind(Silence).get(row.name) if isinstance(row, AddressStatus) else None
            is_in_reason = isinstance(row, AddressStatus) and "silenced" in row.reason.codes
            silence_note = _silence_note(t, silence) if silence and not is_in_reason else ""
            note.show(*_override_note(t, override), silence_note)
            note.set_visibility(bool(note.markup))

        return show

    def _draw_unsteady_note(self) -> Update:
        """Until when an unsteady address stays out, and the button that ends the wait."""
        with ui.element("p").classes("row unsteady-note") as line:
            note = Text("span")
            if self.session.may_change(self._id):
                end_wait = partial(force_up, self._ctx, self._id.key, SHORT_OVERRIDE)
                ui.button(self._t("Use it now …"), on_click=end_wait).props("outline dense")

        def show(state: ConsoleState) -> None:
            row = state.rows[self._id]
            text = unsteady_note(self._t, row) if isinstance(row, AddressStatus) else ""
            note.set_text(text)
            line.set_visibility(bool(text))

        return show

    def _draw_buttons(self) -> Update:
        ctx = self._ctx
        t = self._t
        id = self._id
        domains_url = page_url("/domains", id.as_filter())
        with ui.element("div").classes("row object-actions"):
            with ui.element("div").classes("row row-actions"):
                ui.button(t("Edit …"), icon="edit", on_click=partial(_edit, ctx, id)).props("dense")
                if id.kind == "pool":
                    ui.button(t("Its access domains")).props("outline dense").props["href"] = domains_url
            buttons = OperationButtons(self.session)
            if id.kind != "address":
                return buttons.draw(id)
            show_domains = partial(ui.navigate.to, domains_url)
            own_actions: dict[str, Action] = {t("Its access domains"): show_domains}
            return buttons.draw_with_menu(id, self._server_actions | own_actions)


def _override_note(t: Translator, override: OverrideStatus | None) -> Iterator[Markup]:
    """Notes on the override of an address: when a drained address has expired from caches, and when the override
    ends."""
    if override and override.state == "drain":
        yield from (span(t.reason(gap.reason), "block") for gap in override.gaps)
        if override.still_answered:
            names = shorten_list([display_name(t, "access_domain", key) for key in override.still_answered])
            text = span(t("still in the answers of {names}, because nothing else is available", names=names))
            yield html_tag("strong", {}, text)
        elif override.drained_at is not None:
            countdown_text = t(
                "leaves most caches, also of browsers, in {count} s", count="{count}"
            )  # for the countdown
            expired = t("expired from most caches; some routers keep it for 10 minutes or more")
            done = expired if override.is_complete else t("otherwise drained")
            yield html_tag("strong", {}, countdown(countdown_text, override.drained_at + BROWSER_CACHE, done))
    if override and override.expires:
        yield span(capitalized(t("ends at {when}", when=format_time(t, override.expires))), "block")
    for drain in override.others if override else ():
        yield span(t("Also drained by {by}: {why}", by=drain.by, why=drain.reason), "block")


def _silence_note(t: Translator, silence: Silence) -> Markup:
    when = format_time(t, silence.expires)
    return span(t("Silenced until {when} by {by}: {why}", when=when, by=silence.by, why=silence.reason), "block")


async def _edit(ctx: PageContext, id: DocumentId) -> None:
    name = await open_form(ctx, *id)
    if name and name != id.key:
        leave_page(object_path(id.kind, name))


class ObjectTable:
    """The list of the objects of one kind. Only the rows of the current page are read.

    The initial values of the filters are the parameters `state` and `search` of the page's URL.
    """

    def __init__(self, ctx: PageContext, kind: str) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._kind = kind
        self._page_rows: Sequence[ObjectStatus] = ()
        self._locations: tuple[str, ...] | None = None
        self._latencies: Mapping[tuple[str, str], float] = {}
        self._loads: Mapping[str, Load] | None = None
        self._draw_filters()
        with ui.element("div") as objects:
            self._table = ui.element("div")
            self._empty_note = Text("p", "", "quiet")
            self.pages = StatusPager(ctx, STATUS_TYPES[kind], self._show, self._filters)
        self.servers = ServerTable(ctx, objects, self._is_searched, self._team_filter) if kind == "address" else None
        if self.servers:
            draw_planned(ctx)
            ctx.run_every(LOADS_INTERVAL, self.servers.run_once)
            ctx.run_every(LATENCIES_INTERVAL, self._read_latencies)
        if kind != "monitor":
            ctx.run_every(LOADS_INTERVAL, self._read_loads)

    def _draw_filters(self) -> None:
        t = self._t
        query = self._ctx.query
        states = {code: t(state.label) for code, state in STATES[self._kind].items()}
        requested_state = query.get("state", "")
        initial_state = requested_state if requested_state in states else ""
        with ui.element("div").classes("object-filters").props("role=search"):
            self._search = search_input(t("Search"), self._apply_filters, query.get("search", ""))
            self._state_select = ui.select(states, label=t("State"), value=initial_state, on_change=self._apply_filters)
            self._state_select.props("dense outlined").classes("search")
            self._team_filter = TeamFilter(self._ctx, self._apply_filters)
            if self._ctx.may_change(self._kind):
                ui.space()
                create = ui.button(t(NEW_LABELS[self._kind]), icon="add", on_click=self._create)
                if self._kind == "address":
                    create.props("outline", remove="icon")  # so that both buttons fit beside each other on a phone
                    ui.button(t("Add a server …"), icon="add", on_click=lambda: add_server(self._ctx))

    async def _create(self) -> None:
        if name := await open_form(self._ctx, self._kind, None):
            leave_page(object_path(self._kind, name))

    def _apply_filters(self) -> None:
        parameters = {"state": self._state_select.value, "search": self._search.value or ""}
        set_page_url(OBJECT_PATHS[self._kind], parameters | self._team_filter.for_url())
        self.pages.restart()
        if self.servers:
            self.servers.request()

    def _is_searched(self) -> bool:
        return any(value != "" for name, value in self._filters().items() if name != "team")

    def _filters(self) -> Mapping[str, Json]:
        state_filter = STATES[self._kind][self._state_select.value]
        return {**search_filter(self._search.value), **state_filter.parameters, **self._team_filter.for_api()}

    def _show(self, page: StatusPage[ObjectStatus]) -> None:
        self._page_rows = page.rows
        self._empty_note.set_visibility(not page.rows)
        is_filtered = self._is_searched() or self._team_filter.for_api()
        self._empty_note.set_text(self._t("Nothing has that name and state.") if is_filtered else self._t("None yet."))
        self._draw()

    async def _read_latencies(self) -> None:
        """Reads the latencies of the addresses on the current page."""
        if self._page_rows:
            names = [row.name for row in self._page_rows]
            self._latencies = latencies(await self._ctx.call(self._ctx.client.checks, names, last=1))
            self._draw()

    async def _read_loads(self) -> None:
        """Reads the queries per second."""
        loads = await self._ctx.call(self._ctx.client.loads)
        listed_loads = loads.pools if self._kind == "pool" else loads.addresses
        self._loads = {load.name: load for load in listed_loads}
        self._draw()

    def _draw(self) -> None:
        addresses = [row for row in self._page_rows if isinstance(row, AddressStatus)]
        locations = location_names(self._ctx.state.locations, addresses) if self._kind == "address" else ()
        if locations != self._locations:
            self._locations = locations
            self._draw_table(locations)
        self._rows.show({row.name: row for row in self._page_rows})

    def _draw_table(self, locations: Sequence[str]) -> None:
        t = self._t
        titles = [t("Name"), t("State")]
        titles += [t("Checked from {location}", location=t.location(location)) for location in locations]
        if self._kind != "monitor":
            titles.append(t("Queries/s"))
        titles.append(t("Used by"))
        may_drain = self._kind == "address" and self._ctx.may_change("override")
        if may_drain:
            titles.append("")
        draw_buttons = partial(draw_drain_buttons, self._ctx) if may_drain else lambda name: None
        with self._table.clear():
            body = draw_table(titles, "objects", numbers=[t("Queries/s")])
            self._rows = TableRows[str, ObjectStatus](body, self._cells, draw=draw_buttons)

    def _cells(self, row: ObjectStatus) -> list[str | Cell]:
        t = self._t
        state = state_of(row)
        is_server = self._kind == "address" and not self._is_searched()
        path = server_path(row.name) if is_server else object_path(self._kind, row.name)
        link = html_tag("a", {"class": "name", "href": path}, t.name(self._kind, row.name))
        reason = "" if state is DISABLED else reason_text(t, row)
        cells: list[str | Cell] = [
            Cell(with_note(link, with_team(t, summary(t, row), row.team)), tag="th"),
            join_markup(chip(t, state), span(reason, "quiet block why")),
        ]
        cells += [
            Cell(self._location_cell(row, location), title=t.location(location)) for location in self._locations or ()
        ]
        if self._kind != "monitor":
            cells.append(Cell(self._rate(row.name), "number"))
        cells.append(Cell(_referrer_links(t, self._kind, row), title=t("Used by")))
        return cells

    def _rate(self, name: str) -> Markup:
        return Markup() if self._loads is None else rate_markup(self._t, self._loads.get(name) or Load(name, 0))

    def _location_cell(self, row: ObjectStatus, location: str) -> Markup:
        """The cell for an address at a location: its worst result with its age, its latency and its failed checks."""
        worst = worst_result(row, location) if isinstance(row, AddressStatus) else None
        if worst is None:
            return span("–", "quiet")
        latency = span(milliseconds(self._latencies.get((row.name, location))), "latency")
        since = span(duration(self._t, worst.since), "quiet item") if worst.since else ""
        share = span(percent_failed(self._t, worst.failed_share), "quiet item") if worst.failed_share else ""
        return join_markup(chip(self._t, worst.state), latency, share, since)


def _referrer_links(t: Translator, kind: str, row: ObjectStatus) -> Markup:
    """Links to the first few documents that use the object, and the number of all if there are more."""
    referrer_kind = USER_KINDS[kind]
    referrers = NO_REFERRERS if isinstance(row, DomainStatus) else row.referrers
    paths: dict[str, str] = {}
    for key in referrers.some:
        title = t.machine(key) if referrer_kind == "address" else display_name(t, referrer_kind, key)
        paths.setdefault(title, object_path(referrer_kind, key))
    parts = [html_tag("a", {"class": "item", "href": path}, title) for title, path in paths.items()]
    if referrers.count > len(parts):
        parts.append(span(t("{objects} in all", objects=counted(t, referrer_kind, referrers.count)), "quiet item"))
    return join_markup(*parts) or span("–", "quiet")


def summary(t: Translator, row: ObjectStatus) -> str:
    """The most important settings of an object, as the text below its name in a list."""
    if isinstance(row, AddressStatus):
        return endpoint_of(row)
    if isinstance(row, MonitorStatus):
        protocol = row.protocol.upper()
        check = t("{protocol}, port {port}", protocol=protocol, port=row.port) if row.port else protocol
        return f"{check} · " + t("every {seconds} s", seconds=f"{row.interval:g}")
    return f"{row.type} · {policy_name(t, row.policy, sticky=row.sticky)}"


def _pages(
    kind: str, list_title: str, object_title: str, icon: str, position: int, other_title: str = ""
) -> tuple[Page, Page]:
    """The list of a kind, and the page of one of its objects. The search also finds the list by its `other_title`."""
    path = OBJECT_PATHS[kind]
    parts = {other_title: path} if other_title else {}
    return (
        Page(
            path, list_title, icon, partial(build_list, kind=kind), position=position, group=Group.OBJECTS, parts=parts
        ),
        Page(f"{path}/{{name}}", object_title, icon, partial(build_object, kind=kind)),
    )


PAGES = (
    *_pages("pool", "Pools", "Pool", icon="workspaces", position=10),
    Page(
        "/addresses",
        "Servers",
        "computer",
        partial(build_list, kind="address"),
        position=1,
        parts={"Addresses": "/addresses"},
    ),
    *_pages("monitor", "Monitors", "Monitor", icon="monitor_heart", position=12, other_title="Health check templates"),
)
