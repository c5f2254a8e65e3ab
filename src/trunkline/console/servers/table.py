"""The list of addresses, with one row for each server."""

from collections.abc import Callable, Sequence

from nicegui import ui

from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, ListPager, TableRows, draw_table
from trunkline.console.parts.formatting import server_path, site_name
from trunkline.console.parts.markup import html_tag, with_note
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.state import urgency
from trunkline.console.parts.widgets import row_button
from trunkline.console.servers.actions import buttons_key, row_actions, server_state, state_markup
from trunkline.console.teams import TeamFilter
from trunkline.console.traffic import rate_markup
from trunkline.reasons.reason import Reason
from trunkline.results.servers import ServerStatus
from trunkline.results.traffic import Load

MAX_NAMES = 1


class ServerTable(RefreshTask):
    """It is shown in place of the element `addresses`, unless that `is_searched`, or would have the same rows."""

    def __init__(
        self, ctx: PageContext, addresses: ui.element, is_searched: Callable[[], bool], team: TeamFilter
    ) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._addresses = addresses
        self._is_searched = is_searched
        self._team = team
        self._ungrouped_revision: int | None = None
        self._box = ui.element("div").set_visibility(False)
        self._pager: ListPager[ServerStatus] | None = None

    async def _read(self) -> None:
        ctx = self._ctx
        revision = ctx.state.revision
        servers: Sequence[ServerStatus] = ()
        if not self._is_searched() and revision != self._ungrouped_revision:
            servers = await ctx.call(ctx.client.servers)
            if all(server.addresses == (server.name,) for server in servers):
                self._ungrouped_revision = revision
                servers = ()
        if team := self._team.for_api().get("team"):
            servers = [server for server in servers if team in server.teams]
        if servers:
            self._pager = self._pager or self._draw()
            self._pager.show(sorted(servers, key=lambda server: urgency(server_state(server))))
        self._box.set_visibility(bool(servers))
        self._addresses.set_visibility(not servers)

    def _draw(self) -> ListPager[ServerStatus]:
        t = self._ctx.t
        with self._box:
            titles = t("Server"), t("State"), t("Queries/s"), t("Names"), ""
            body = draw_table(titles, "objects servers", numbers=[t("Queries/s")])
            rows = TableRows[str, ServerStatus](body, self._cells, draw=self._draw_buttons)
            return ListPager(t, lambda servers: rows.show({server.name: server for server in servers}))

    def _cells(self, server: ServerStatus) -> list[str | Cell]:
        t = self._ctx.t
        link = html_tag("a", {"class": "name", "href": server_path(server.addresses[0])}, server.name)
        names = Reason(
            "first_names", names=server.names[:MAX_NAMES], more=max(server.name_count - MAX_NAMES, 0) or None
        )
        site = f" · {site_name(t, server.site)}" if server.site else ""
        return [
            Cell(with_note(link, ", ".join(server.endpoints) + site), tag="th"),
            state_markup(self._ctx, server),
            Cell(rate_markup(t, Load(server.name, server.rate)), "number"),
            Cell(t.reason(names) if server.names else "–", title=t("Names")),
        ]

    def _draw_buttons(self, name: str) -> Callable[[ServerStatus], None]:
        cell = ui.element("td").classes("row-buttons")
        shown: object = None

        def show(server: ServerStatus) -> None:
            nonlocal shown
            if shown != buttons_key(server):
                shown = buttons_key(server)
                with cell.clear():
                    for text, label, action in row_actions(self._ctx, server):
                        row_button(label, action, text).props("no-wrap")

        return show
