"""The panel on a name's page that shows who gets which site, now or after the failure of one."""

from collections.abc import Callable, Iterator
from functools import partial

from nicegui import ui

from trunkline.console.console_state import ConsoleState, DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.line_table import divide_with_form
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import site_name
from trunkline.console.parts.markup import Markup, MarkupElement, facts, html_tag, item, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.state import NO_PAGE, UNKNOWN, UP, chip, state_of
from trunkline.console.parts.widgets import Text, icon_button, named, on_page, title_row
from trunkline.console.servers.dialogs import add_server, retire_site
from trunkline.console.sites.chart import divided_regions, region_title, site_chart, site_mark, site_positions
from trunkline.errors import NotFound
from trunkline.policies import find_policy
from trunkline.results.diagnostics import SiteMap, SiteUsers
from trunkline.results.status import AddressStatus, DomainStatus, PoolStatus

EMIT_CLICKED_SITE = """(event) => emit(event.target.closest("[data-site]")?.dataset.site ?? "")"""


class SitePanel(RefreshTask):
    """The panel is empty and hidden until the access domain answers by distance. Each run follows a call of `show`."""

    def __init__(self, ctx: PageContext, *, may_change: bool) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._may_change = may_change
        self._state = ConsoleState()
        self._domain: DomainStatus | None = None
        self._map = SiteMap()
        self._positions: dict[str, int] = {}
        self._shown_for: object = None
        self._section = ui.element("section").classes("panel sites").set_visibility(False)
        self._assumed: ui.select | None = None

    def show(self, state: ConsoleState, id: DocumentId) -> None:
        """Takes a new state of the access domain."""
        row = state.rows.get(id)
        self._state = state
        self._domain = row if isinstance(row, DomainStatus) and find_policy(row.policy).by_distance else None

    def _draw(self) -> ui.select:
        t = self._ctx.t
        with self._section:
            with title_row(t("Who gets which site")), ui.element("div").classes("row"):
                assumed = ui.select({"": t("None: as it is now")}, value="", label=t("If this site fails"))
                if self._may_change:
                    ui.button(t("Add a site …"), icon="add", on_click=on_page(self._add)).props("outline")
                self._divide_button = ui.button(t("Divide into states …"), on_click=on_page(self._divide))
                self._divide_button.props("outline")
            with ui.element("div").classes("site-columns"):
                self._chart = MarkupElement("div")
                self._chart.on("click", lambda click: self._select(click.args), js_handler=EMIT_CLICKED_SITE)
                self._notes = MarkupElement("div", classes="site-notes").props("role=status")
                site_list = named(ui.element("ul"), t("Sites")).classes("site-list")
                self._rows = Rows[str, Markup](site_list, self._draw_row)
            with ui.element("details"):
                Text("summary", t("All regions of each site"))
                self._regions = MarkupElement("dl")
        return assumed.on_value_change(self.request)

    def _select(self, site: object) -> None:
        """A click on a site assumes its failure. Another click on the map ends that."""
        if select := self._assumed:
            is_new = isinstance(site, str) and site in select.options and site != select.value
            select.set_value(site if is_new else "")

    def _draw_row(self, site: str) -> Callable[[Markup], None]:
        t = self._ctx.t
        with ui.element("li"):
            content = MarkupElement("div")
            if self._may_change:
                icon_button("close", t("Retire {site}", site=site_name(t, site)), on_page(partial(self._retire, site)))
        return content.show

    async def _read(self) -> None:
        t = self._ctx.t
        domain = self._domain
        if domain is None:
            self._shown_for = None
            self._section.set_visibility(False)
            return
        self._assumed = self._assumed or self._draw()
        select = self._assumed
        assumed = select.value
        states = [state_of(row) for row in self._state.rows.values() if isinstance(row, AddressStatus | PoolStatus)]
        inputs = self._state.revision, domain.answers, states, assumed
        if inputs == self._shown_for:
            return
        try:
            self._map = await self._ctx.call(self._ctx.client.sites, domain.name, domain.type, down=assumed)
        except NotFound:  # the site was retired meanwhile
            select.set_value("")
            return
        self._shown_for = inputs
        options = {"": t("None: as it is now")} | {row.site: site_name(t, row.site) for row in self._map.sites}
        if options != select.options:
            select.set_options(options)
        self._show_map(assumed)

    def _show_map(self, assumed: str) -> None:
        t = self._ctx.t
        sites = self._map.sites
        unavailable = {row.site for row in sites if not any(pool.available for pool in self._pools(row))}
        down = {assumed, *unavailable}
        self._section.set_visibility(bool(sites))
        self._notes.show(*_notes(t, self._map, assumed, has_failed=assumed in unavailable))
        self._divide_button.set_visibility(bool(self._map.divide) and self._ctx.may_use("POST /line_table/divide"))
        self._positions = site_positions(self._map, self._positions)
        self._chart.show(site_chart(t, self._map, self._positions, down))
        self._rows.show({row.site: self._row(row, self._positions[row.site], row.site in down) for row in sites})
        self._regions.show(_all_regions(t, self._map))

    def _pools(self, site: SiteUsers) -> list[PoolStatus]:
        rows = (self._state.rows.get(DocumentId("pool", name)) for name in site.pools)
        return [row for row in rows if isinstance(row, PoolStatus)]

    def _row(self, site: SiteUsers, position: int, is_down: bool) -> Markup:
        t = self._ctx.t
        state = next(map(state_of, self._pools(site)), UNKNOWN)
        addresses = {*pool.addresses for pool in self._pools(site)}
        if addresses and self._domain and addresses.issubset(self._domain.left_addresses):
            state = NO_PAGE
        return join_markup(
            site_mark(position, is_down=is_down),
            html_tag("strong", {}, site_name(t, site.site)),
            "" if state is UP else chip(t, state),
            span(t.reason(site.users) if site.users else t("No users"), "block site-users"),
        )

    async def _add(self) -> None:
        ctx = self._ctx
        first_server = next(server for site in self._map.sites for server in site.servers)
        await add_server(ctx, await ctx.call(ctx.client.server, first_server), needs_site=True)

    async def _divide(self) -> None:
        if await divide_with_form(self._ctx, self._map.divide):
            self._shown_for = None
            self.request()

    async def _retire(self, site: str) -> None:
        servers = [*row.servers for row in self._map.sites if row.site == site]
        await retire_site(self._ctx, site, servers)


def _notes(t: Translator, site_map: SiteMap, assumed: str, *, has_failed: bool) -> Iterator[Markup]:
    """Where the users of the `assumed` site would go, who misses their nearest site, and who has no working server."""
    paragraph = partial(html_tag, "p", {})
    if assumed:
        name = site_name(t, assumed)
        moves = [f"{t.reason(row.gained)} → {site_name(t, row.site)}" for row in site_map.sites if row.gained]
        if not moves:
            yield paragraph(t("Simulation: if {site} fails, no users move.", site=name))
        elif has_failed:
            yield paragraph(t("{site} is not available, so these users have moved:", site=name))
        else:
            yield paragraph(t("Simulation: if {site} fails, these users move:", site=name))
        if moves:
            yield html_tag("ul", {}, *map(item, moves))
        if not site_map.unserved and any(row.users for row in site_map.sites if row.site == assumed):
            yield paragraph(t("The site keeps users: a server has no monitor, is kept up by hand, or is in two sites."))
    elif site_map.nearer:
        yield paragraph(t.reason(site_map.nearer))
    if site_map.unserved:
        yield paragraph(t("No server is available for users in {regions}.", regions=t.reason(site_map.unserved)))
    if site_map.brake:
        yield paragraph(t("The brake would hold this until you release it: {why}", why=t.reason(site_map.brake)))


def _all_regions(t: Translator, site_map: SiteMap) -> Markup:
    texts = {}
    divided = divided_regions(site_map.regions)
    for site in site_map.sites:
        titles = sorted(region_title(t, row, divided) for row in site_map.regions if site.site in row.sites)
        texts[site_name(t, site.site)] = t("; ").join(titles) or t("No users")
    return facts(texts)
