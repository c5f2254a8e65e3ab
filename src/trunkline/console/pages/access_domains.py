"""The list of access domains, with filters, sorting and bulk changes. The node does the filtering, sorting and
paging."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from itertools import groupby

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.console_state import row_key
from trunkline.console.diagnostics.query_form import set_page_url
from trunkline.console.drafts.bulk import Selection, change_ttl, names_of, replace_pool, review_edit
from trunkline.console.forms.members import LineNames
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.pages.objects import POOL_STATES
from trunkline.console.parts.data_table import ROWS_PER_PAGE, Rows, StatusPager, draw_table
from trunkline.console.parts.fields import suggest
from trunkline.console.parts.formatting import (
    MAX_LISTED,
    NEW_DOMAIN_PATH,
    object_path,
    policy_name,
    shorten_list,
)
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, join_markup, span
from trunkline.console.parts.search_words import search_filter
from trunkline.console.parts.state import DISABLED, UP, chip, state_of
from trunkline.console.parts.widgets import Text, focus, named, search_input
from trunkline.console.teams import TeamFilter, with_team
from trunkline.documents.values.dns_name import unicode_name
from trunkline.results.status import DomainStatus, PoolStatus, ZoneStatus
from trunkline.results.traffic import rate_text

PATH = "/domains"

NameRow = tuple[DomainStatus, ...]
"""The access domains of one name."""

RATES_INTERVAL = 5.0
"""Seconds between two updates of the query rates."""


async def build(ctx: PageContext) -> None:
    """Builds the page. Later changes update it in place."""
    with ui.element("section").classes("panel"):
        table = _DomainTable(ctx)
    await table.pages.follow(ctx)
    ctx.run_every(RATES_INTERVAL, table.update_rates)


class _Filters:
    """The inputs that filter and sort the list. They start with the parameters of the page's URL.

    A list that fits on one page has only the search field, unless the URL sets another input.
    """

    def __init__(self, ctx: PageContext, on_change: Callable[[], None]) -> None:
        self._ctx = ctx
        self._on_change = on_change
        t = ctx.t
        states = {code: t(state.label) for code, state in POOL_STATES.items()}
        orders = {"": t("Problems first"), "queries": t("Most queries first"), "key": t("Name")}
        with ui.element("div").classes("domain-filters").props("role=search"):
            self._inputs: dict[str, ui.input | ui.select] = {
                "search": self._text("search", t("Search")),
                "state": self._select("state", t("State"), states),
                "order": self._select("order", t("Sort by"), orders),
                "zone": suggest(self._text("zone", t("Zone")), names_of(ctx, ZoneStatus)),
                "pool": suggest(self._text("pool", t("Pool")), names_of(ctx, PoolStatus)),
                "line": suggest(self._text("line", t("Line")), self._lines),
                "address": self._text("address", t("IP address")),
            }
            self._team = TeamFilter(ctx, self._changed)
        self._further = [field for name, field in self._inputs.items() if name != "search"]
        for field in self._further:
            field.set_visibility(bool(field.value))

    def show_all(self) -> None:
        """Shows all inputs from now on."""
        for field in self._further:
            field.set_visibility(True)

    def _text(self, name: str, label: str) -> ui.input:
        return search_input(label, self._changed, self._ctx.query.get(name, ""))

    def _select(self, name: str, label: str, options: dict[str, str]) -> ui.select:
        requested = self._ctx.query.get(name, "")
        select = ui.select(
            options, label=label, value=requested if requested in options else "", on_change=self._changed
        )
        return select.classes("search")

    async def _lines(self, typed: str) -> Sequence[str]:
        return [option.label for option in LineNames(self._ctx.t).options(typed)]

    def __getitem__(self, name: str) -> str:
        return str(self._inputs[name].value or "").strip()

    def _changed(self) -> None:
        set_page_url(PATH, {name: self[name] for name in self._inputs} | self._team.for_url())
        self._on_change()

    def for_api(self) -> dict[str, Json]:
        """The filters that are set, as parameters of the API."""
        texts = {name: self[name] for name in ("zone", "pool", "line", "address")}
        if texts["line"]:  # the node knows custom lines only by their codes
            texts["line"] = LineNames(self._ctx.t).code(texts["line"])
        filters = {**search_filter(self["search"]), **texts, **self._team.for_api()}
        state_filters = POOL_STATES[self["state"]].parameters
        return {name: value for name, value in filters.items() if value} | dict(state_filters)


class _DomainTable:
    """The list of access domains, with one row for each name, and a selection.

    Normally the names in `_marked` are selected. After "Select all" (`_is_all`), the marks mean the opposite: every
    name that matches the filters is selected, on all pages, except the marked ones.
    """

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._may_write = ctx.may_change("access_domain")
        self._is_all = False
        self._marked: set[str] = set()
        self._keys_of_marked: dict[str, list[str]] = {}
        """The access domains of each marked name, as last shown."""
        self._count = 0
        """How many names match the filters, on all pages."""
        self._requested_filters: Mapping[str, Json] = {}
        """The filters of the latest request."""
        self._shown_filters: Mapping[str, Json] = {}
        """The filters of the rows that are shown."""
        with ui.element("div").classes("domain-head"):
            self._filters = _Filters(ctx, lambda: self.pages.restart())
            if self._may_write:
                ui.button(t("New access domain"), icon="add", on_click=lambda: ui.navigate.to(NEW_DOMAIN_PATH))
        self._draw_bar()
        numbers = t("TTL"), t("Queries/s")
        body = draw_table((t("Domain name"), t("State"), t("Pools"), *numbers), "objects selectable", numbers=numbers)
        self._rows = Rows[str, NameRow](body, self._draw_row, t("No access domains found."))
        self.pages = StatusPager(ctx, DomainStatus, self._show, self._query, is_shared=False)

    def _draw_bar(self) -> None:
        ctx = self._ctx
        t = self._t
        actions: dict[str, Callable[[Selection], Awaitable[bool | None]]] = {
            t("Change TTL …"): partial(change_ttl, ctx),
            t("Replace pool …"): lambda selection: replace_pool(ctx, selection, self._shown_filters.get("pool", "")),
            t("Enable"): partial(review_edit, ctx, enabled=True),
            t("Disable"): partial(review_edit, ctx, enabled=False),
        }
        with ui.element("div").classes("row selection-bar"):
            self._select_all = ui.checkbox(value=False).props("dense").set_visibility(self._may_write)
            self._select_all.on("update:model-value", self._toggle_all, args=[])
            self._status = Text("span", classes="quiet").props("role=status")
            ui.space()
            self._buttons = []
            if self._may_write:
                for label, action in actions.items():
                    button = ui.button(label, on_click=partial(self._run, action)).props("outline dense")
                    self._buttons.append(button.set_visibility(False))

    def _query(self) -> Mapping[str, Json]:
        self._requested_filters = self._filters.for_api()
        return {
            **self._requested_filters,
            "order": self._filters["order"] or "severity",
            "rates": True,
            "by_name": True,
        }

    async def update_rates(self) -> None:
        """Reads the rows again, except while the list is sorted by queries and has marks: new rates could then reorder
        the rows under the user's pointer."""
        rows_must_stay = bool(self._marked) and self._filters["order"] == "queries"
        if not rows_must_stay:
            self.pages.request()

    def _show(self, page: StatusPage[DomainStatus]) -> None:
        # New filters clear the selection, so that no hidden row stays selected.
        if self._requested_filters != self._shown_filters:
            self._is_all = False
            self._marked = set()
            self._shown_filters = self._requested_filters
        self._count = page.count
        if page.count > ROWS_PER_PAGE:
            self._filters.show_all()
        self._rows.show({name: tuple(rows) for name, rows in groupby(page.rows, lambda row: row.name)})
        self._show_selection()

    def _selection(self) -> Selection:
        """The selection, without marked rows that have left the list, for example because their state changed."""
        shown_names = self._rows.current.keys()
        shows_whole_list = len(shown_names) == self._count
        marked = self._marked & shown_names if shows_whole_list else self._marked
        if self._is_all:
            count = max(self._count - len(marked), 0)
            return Selection(count, without=self._keys_of(self._marked), filters=self._shown_filters)
        return Selection(len(marked), self._keys_of(marked), filters=self._shown_filters)

    def _keys_of(self, marked: set[str]) -> list[str]:
        return [key for name in marked for key in self._keys_of_marked[name]]

    def _show_selection(self) -> None:
        t = self._t
        for name in self._marked & self._rows.current.keys():
            self._keys_of_marked[name] = [row_key(row) for row in self._rows.current[name]]
        count = self._selection().count
        self._select_all.set_text(t("Select all {count}", count=f"{self._count:,}"))
        self._select_all.set_value(None if self._marked else self._is_all)  # None shows the checkbox as partly selected
        # Selecting all would include access domains that the user's team does not own, unless the list is limited to
        # that team.
        self._select_all.set_enabled(self._ctx.acts_for(self._shown_filters.get("team")))
        if not self._may_write:
            self._status.set_text(t("Names: {count}", count=f"{self._count:,}"))
        else:
            self._status.set_text(t("{count} selected", count=f"{count:,}") if count else "")
        for button in self._buttons:
            button.set_visibility(count > 0)

    def _select(self, *, is_all: bool, marked: set[str]) -> None:
        self._is_all = is_all
        self._marked = marked
        self._rows.show(self._rows.current)
        self._show_selection()

    def _toggle_all(self) -> None:
        """Clears the selection if everything is selected, and otherwise selects everything."""
        is_everything_selected = self._is_all and not self._marked
        self._select(is_all=not is_everything_selected, marked=set())

    async def _run(self, action: Callable[[Selection], Awaitable[bool | None]]) -> None:
        if await action(self._selection()):
            self._select(is_all=False, marked=set())
            focus(self._select_all)

    def _draw_row(self, name: str) -> Callable[[NameRow], None]:
        t = self._t
        with ui.element("tr"):
            with ui.element("th").props("scope=row"), ui.element("div"):
                checkbox = self._draw_checkbox(name) if self._may_write else None
                title = MarkupElement("div")
            state = MarkupElement("td")
            pools = MarkupElement("td", classes="pools")
            ttl = Text("td", classes="number")
            rate = Text("td", classes="number")

        def show(rows: NameRow) -> None:
            title.show(_title(t, rows))
            state.show(_state(t, rows))
            pools.show(_pool_links(list(dict.fromkeys(pool for row in rows for pool in row.pools))))
            ttl.set_text(" / ".join(dict.fromkeys(t("{seconds} s", seconds=row.ttl) for row in rows)))
            rates = [row.queries_per_second for row in rows if row.queries_per_second is not None]
            rate.set_text(rate_text(sum(rates)) if rates else "–")
            if checkbox:
                checkbox.set_enabled(self._ctx.acts_for(rows[0].team))
                is_marked = name in self._marked
                checkbox.set_value(not is_marked if self._is_all else is_marked)

        return show

    def _draw_checkbox(self, name: str) -> ui.checkbox:
        def toggle() -> None:
            self._select(is_all=self._is_all, marked=self._marked ^ {name})

        checkbox = named(ui.checkbox().props("dense"), self._t("Select {name}", name=name))
        return checkbox.on("update:model-value", toggle, args=[])


def _title(t: Translator, rows: NameRow) -> Markup:
    """What users type, and below it the name of the access domains, their types and their policies."""
    first = rows[0]
    typed = shorten_list([unicode_name(name) for name in first.typed_names]) or first.name
    link = html_tag("a", {"class": "name", "href": object_path("access_domain", row_key(first))}, typed)
    facts = [first.name] if typed != first.name else []
    facts.append(" + ".join(row.type for row in rows))
    facts += dict.fromkeys(policy_name(t, row.policy, sticky=row.sticky) for row in rows)
    return join_markup(link, span(with_team(t, " · ".join(facts), first.team), "quiet block"))


def _state(t: Translator, rows: NameRow) -> Markup:
    """One state, or one for each record type if they differ."""
    is_uniform = len({state_of(row) for row in rows}) == 1
    parts = []
    for row in rows[:1] if is_uniform else rows:
        state = state_of(row)
        record_type = "" if is_uniform else span(f" {row.type}", "quiet")
        cause = row.changed_within_pools or row
        reason = "" if state in (UP, DISABLED) else t.sentence(cause.reason)
        parts.append(html_tag("div", {}, chip(t, state), record_type, span(reason, "quiet block why")))
    standbys = dict.fromkeys(row.standby for row in rows if row.standby)
    parts += (span(t("On its standby {name}", name=name), "block") for name in standbys)
    return join_markup(*parts)


def _pool_links(pools: Sequence[str]) -> Markup:
    if not pools:
        return span("–", "quiet")
    *first_links, last = (html_tag("a", {"href": object_path("pool", name)}, name) for name in pools[:MAX_LISTED])
    more = span(f" +{len(pools) - MAX_LISTED}", "quiet") if len(pools) > MAX_LISTED else ""
    parts = (join_markup(span(join_markup(link, ","), "unbroken"), " ") for link in first_links)
    return join_markup(*parts, span(last, "unbroken"), more)


PAGE = Page(
    PATH, "Access domains", "language", build, position=9, group=Group.OBJECTS, parts={"Load balancing policies": PATH}
)
