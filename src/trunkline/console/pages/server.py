"""The page of a server. Its path has one of the server's addresses, because a server is not stored.

A server with one address has one page, which is that of the address.
"""

from collections.abc import Sequence
from functools import partial

from nicegui import ui

from trunkline.console.diagnostics.query_form import page_url
from trunkline.console.i18n import Translator
from trunkline.console.page import Page, PageContext
from trunkline.console.pages.objects import ObjectPage
from trunkline.console.parts.formatting import address_list, object_path, server_path
from trunkline.console.parts.markup import Markup, MarkupElement, facts, html_tag, item, span
from trunkline.console.parts.price import draw_price
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text, on_page, panel
from trunkline.console.series_panels import LOADS_INTERVAL, draw_uptime_of
from trunkline.console.servers.actions import Action, all_actions, buttons_key, machine_actions, state_markup
from trunkline.console.servers.dialogs import edit_server
from trunkline.console.take_out.planned import draw_planned
from trunkline.console.take_out.whole_servers import servers_of
from trunkline.errors import NotFound
from trunkline.results.servers import ServerOrder, ServerStatus
from trunkline.results.traffic import rate_text

MAX_ADDRESSES = 100

ORDERS = {"drain": "Drained", "down": "Forced down", "up": "Forced up", "silence": "Silenced"}
"""Maintenance has a panel of its own."""


class ServerPage(RefreshTask):
    """Draws itself into the current element, with the history of the `charted` addresses."""

    def __init__(self, ctx: PageContext, charted: Sequence[str]) -> None:
        super().__init__(self._read)
        t = ctx.t
        self._ctx = ctx
        self._address = ctx.path["name"]
        self._all_addresses: tuple[str, ...] = ()
        self._shown_buttons: object = None
        self._title = Text("h1", t("Server"))
        self._missing = Text("p", t("This server does not exist, or has been removed."), "notices").set_visibility(
            False
        )
        with ui.element("div").set_visibility(False) as self._content:
            with ui.element("section").classes("panel"):
                self._state = MarkupElement("div")
                self._buttons = ui.element("div").classes("row object-actions")
            self._show_planned = draw_planned(ctx, lambda name: name in self._all_addresses)
            if charted:
                with ui.element("section").classes("panel"):
                    draw_uptime_of(ctx, charted)
            with panel(t("Names")):
                self._names = MarkupElement("ul", classes="server-parts")
            with panel(t("Addresses")):
                self._addresses = MarkupElement("ul", classes="server-parts")
                self._price = draw_price(ctx, partial(ctx.client.price, self._address))

    async def _read(self) -> None:
        try:
            server = await self._ctx.call(self._ctx.client.server, self._address)
        except NotFound:
            server = None
        self._missing.set_visibility(server is None)
        self._content.set_visibility(server is not None)
        if server:
            self._show(server)

    def _show(self, server: ServerStatus) -> None:
        ctx = self._ctx
        t = ctx.t
        self._all_addresses = server.addresses
        self._title.set_text(server.name)
        figures = {t("IP addresses"): ", ".join(server.endpoints), t("Queries/s"): rate_text(server.rate)}
        if server.shares:
            figures[t("Share of its pools' users (%)")] = ", ".join(map(str, server.shares))
        orders = (_order_note(t, order, server) for order in server.orders if order.kind in ORDERS)
        self._state.show(state_markup(ctx, server), html_tag("dl", {"class": "facts"}, facts(figures)), *orders)
        names = {name: page_url("/domains", {"search": name}) for name in server.names}
        self._names.show(*_links(t, names, server.name_count))
        addresses = {t.name("address", name): object_path("address", name) for name in server.addresses[:MAX_ADDRESSES]}
        self._addresses.show(*_links(t, addresses, len(server.addresses)))
        self._show_planned(ctx.state)
        self._price.request_for(ctx.state.revision)
        if self._shown_buttons != buttons_key(server):
            self._shown_buttons = buttons_key(server)
            with self._buttons.clear():
                for text, action in all_actions(ctx, server):
                    ui.button(text, on_click=on_page(action)).props("outline dense")


def _order_note(t: Translator, order: ServerOrder, server: ServerStatus) -> Markup:
    parts = [t(ORDERS[order.kind]), order.why, order.by]
    if order.ends:
        parts.append(t("ends at {when}", when=format_time(t, order.ends)))
    if len(order.addresses) < len(server.addresses):
        parts.append(address_list(t, order.addresses))
    return span(" · ".join(filter(None, parts)), "block")


def _links(t: Translator, urls: dict[str, str], count: int) -> list[Markup]:
    links = [item(html_tag("a", {"href": url}, title)) for title, url in urls.items()]
    if count > len(links):
        links.append(item(t("… and {count} more", count=count - len(links)), classes="quiet"))
    return links


async def _build_only_address(ctx: PageContext, server: ServerStatus) -> None:
    t = ctx.t
    (address,) = server.addresses
    title = Text("h1", server.name)

    def actions(server: ServerStatus) -> dict[str, Action]:
        found = dict(machine_actions(ctx, server))
        return found | {t("Change its share …"): partial(edit_server, ctx, server)} if found else {}

    async def act(label: str) -> None:
        await actions(await ctx.call(ctx.client.server, address))[label]()

    async def update() -> None:
        title.set_text((await ctx.call(ctx.client.server, address)).name)

    await ObjectPage(ctx, "address", [(label, partial(act, label)) for label in actions(server)]).session.start()
    await RefreshTask(update).follow(ctx)


async def build(ctx: PageContext, *, is_whole: bool) -> None:
    """Builds the page of the whole server, or of one of its addresses. Later changes update it in place."""
    address = ctx.path["name"]
    server = next(iter(await servers_of(ctx, [address])), None)
    ui.page_title(f"{server.name if server else address} · trunkline")
    if server and server.addresses == (address,):
        await _build_only_address(ctx, server)
    elif is_whole:
        page = ServerPage(ctx, (server.used_addresses or server.addresses) if server else ())
        ctx.run_every(LOADS_INTERVAL, page.run_once)
        await page.follow(ctx)
    else:
        Text("h1", ctx.t.name("address", address))
        if server:
            with ui.element("p"):
                ui.link(ctx.t("An address of the server {name}", name=server.name), server_path(address))
        await ObjectPage(ctx, "address").session.start()


PAGES = (
    Page("/addresses/{name}", "Address", "computer", partial(build, is_whole=False), has_own_heading=True),
    Page("/addresses/{name}/server", "Server", "computer", partial(build, is_whole=True), has_own_heading=True),
)
