"""The servers on Home, by site or carrier. Each row has a state, the present users, and a strip of the last day."""

from collections.abc import Callable
from functools import partial

from nicegui import ui

from trunkline.console.diagnostics.simulation_url import url_of_choices
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.formatting import server_path, site_name, uptime_share
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.state import BY_WORD, CHECKING, UNKNOWN, chip
from trunkline.console.parts.widgets import Text, named, on_page
from trunkline.console.readers import SERVERS_LIFETIME
from trunkline.console.servers.dialogs import retire_site
from trunkline.console.take_out.actions import put_site_back
from trunkline.console.take_out.drain import drain_site
from trunkline.reasons.reason import Reason
from trunkline.results.servers import ServerGroup, ServerGroups, ServerRow
from trunkline.results.traffic import rate_text


class ServerBoard(RefreshTask):
    """The panel draws itself into the current element, and is hidden while no server is in use."""

    def __init__(self, ctx: PageContext) -> None:
        super().__init__(self._read)
        self._ctx = ctx
        t = ctx.t
        with ui.element("section").classes("panel board").set_visibility(False) as self._section:
            with ui.element("div").classes("row board-title"):
                Text("h2", t("Servers"))
                self._figures = Text("span", classes="quiet")
            titles = t("Site or carrier"), t("Server"), t("State"), t("Serves now"), t("Checks, last 24 hours")
            MarkupElement("div", *map(span, titles), span(t("Uptime"), "number"), classes="quiet board-columns")
            self._groups = Rows[tuple[str, str], ServerGroup](ui.element("div"), lambda key: self._draw_group(*key))
            self._more = ui.link("", "/addresses")
        ctx.run_every(SERVERS_LIFETIME, self.run_once)

    async def _read(self) -> None:
        ctx = self._ctx
        t = ctx.t
        servers, rate = await ctx.call(ctx.feed.recent.servers, ctx.state.read_at)
        count = sum(servers.states.values())
        load = t("{rate} queries/s", rate=rate_text(rate))
        self._figures.set_text(" · ".join(filter(None, (up_text(t, servers), load))))
        self._section.set_visibility(count > 0)
        self._groups.show({(group.site, group.carrier): group for group in servers.groups})
        left_out = count - sum(row.count for group in servers.groups for row in group.rows)
        self._more.set_text(t("… and {count} more", count=f"{left_out:,}"))
        self._more.set_visibility(left_out > 0)

    def _draw_group(self, site: str, carrier: str) -> Callable[[ServerGroup], None]:
        t = self._ctx.t
        with ui.element("div").classes("server-group"):
            with ui.element("div").classes("group-title"):
                title = Text("h3", site_name(t, site) if site else t.line(carrier))
                show_menu = _draw_site_menu(self._ctx, site) if site else None
            rows = MarkupElement("ul")

        def show(group: ServerGroup) -> None:
            rows.show(*(row_markup(t, row) for row in group.rows))
            if show_menu:
                show_menu({row.state for row in group.rows})
            elif not carrier:
                title.set_text(t("Other servers" if len(self._groups.current) > 1 else "All servers"))

        return show


def up_text(t: Translator, servers: ServerGroups) -> str:
    """How many servers are up. Empty if one is neither up nor out, because either count would then mislead."""
    monitored = {state: count for state, count in servers.states.items() if state != "not monitored"}
    awaits_check = any(row.awaits_check for group in servers.groups for row in group.rows)
    if not monitored or awaits_check or monitored.keys() - {"up", "down", "drained"}:
        return ""
    return t("{up} of {count} up", up=f"{monitored.get('up', 0):,}", count=f"{sum(monitored.values()):,}")


def _draw_site_menu(ctx: PageContext, site: str) -> Callable[[set[str]], None]:
    """Returns the function that adapts the menu to the states of the site's servers."""
    t = ctx.t
    button = ui.button(icon="more_horiz").props("flat round dense size=sm aria-haspopup=menu")
    with named(button, t("Actions for {site}", site=site_name(t, site))), ui.menu():
        drain = ui.menu_item(t("Drain …"), on_page(partial(drain_site, ctx, site)))
        put_back = ui.menu_item(t("Put back …"), on_page(partial(put_site_back, ctx, site)))
        simulate = ui.menu_item(t("Simulate its failure"), partial(ui.navigate.to, url_of_choices({"site": [site]})))
        retire = ui.menu_item(t("Retire …"), on_page(partial(retire_site, ctx, site)))
    for entry in (drain, put_back, simulate, retire):
        entry.props("role=menuitem")
    retire.set_visibility(ctx.may_change("address"))

    def show(states: set[str]) -> None:
        drain.set_visibility(ctx.may_change("override") and states != {"drained"})
        # A server is degraded if only one team has drained its addresses.
        put_back.set_visibility(ctx.may_change("override") and bool(states & {"drained", "degraded"}))

    return show


def row_markup(t: Translator, row: ServerRow) -> Markup:
    """One server, or several in the same state."""
    state = CHECKING if row.awaits_check else BY_WORD.get(row.state, UNKNOWN)
    name = row.name if row.count == 1 else t("{count} servers", count=f"{row.count:,}")
    link = html_tag("a", {"class": "name", "href": server_path(row.address) if row.count == 1 else "/addresses"}, name)
    users = t.clients("", row.users) if row.users else ""
    lines = t(", ").join(map(t.line, row.down_lines))
    cut_off = span(t("Down for {lines}", lines=lines), "block refused") if lines else ""
    served = html_tag("span", {"class": "served", "title": users}, cut_off, users or ("" if lines else "–"))
    return item(link, chip(t, state), served, *_last_day(t, row, state.code), _failing_names(t, row))


def _failing_names(t: Translator, row: ServerRow) -> Markup:
    """A line below the cells: the names whose pages fail there, and how many others work."""
    names = t(", ").join(dict.fromkeys((*row.failing_names, *row.left_by)))
    if not names:
        return Markup()
    failing = span(t("Fails for {names}", names=names), "refused")
    working = t.reason(Reason("other_names_work", count=row.working_names)) if row.working_names else ""
    return html_tag("span", {"class": "failing-names"}, failing, f" · {working}" if working else "")


def _last_day(t: Translator, row: ServerRow, present: str) -> tuple[Markup, Markup]:
    """The strip and the uptime. The last bar is the present state, which the record has only after a minute."""
    percent = ""
    description = t("Checks, last 24 hours")
    if row.uptime is not None:
        share = uptime_share(row.uptime)
        percent = f"{share} %"
        description = t("Uptime {share} %", share=share)
    past = (_bar_state(uptime, is_new=row.uptime is None) for uptime in row.day)
    bars = (span("", f"bar-{code}") for code in (*past, present))
    attributes = {"class": "day", "role": "img", "aria-label": description, "title": description}
    return html_tag("span", attributes, *bars), span(percent, "quiet number")


def _bar_state(uptime: float | None, *, is_new: bool) -> str:
    """The first five minutes of a new server may have only seconds of checks, which must not make a bar red."""
    if uptime is None:
        return "none"
    if uptime >= 1:
        return "ok"
    return "partly" if uptime > 0.5 or is_new else "down"
