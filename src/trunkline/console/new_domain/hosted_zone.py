"""The zone of an access domain, and the records that make it reachable."""

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, copy_button
from trunkline.console.previews.confirm import draw_warning
from trunkline.documents.values.dns_name import with_parents
from trunkline.reasons.reason import Reason
from trunkline.results.status import DomainStatus, ZoneStatus
from trunkline.scenarios.way_in import cname_record, delegation_records, is_whole_domain, parent_of

MAX_VISIBLE_LINES = 25

MAX_DOMAINS = 200
"""The CNAME records of so many access domains are listed."""


async def hosted_zone(ctx: PageContext, name: str) -> str:
    """The closest hosted zone that contains the name; empty if there is none. Raises TrunklineError."""

    def is_hosted(zone: str) -> bool:
        return any(row.name == zone for row in ctx.client.statuses(ZoneStatus, contains=zone))

    return await ctx.call(lambda: next(filter(is_hosted, with_parents(name)), ""))


async def name_servers(ctx: PageContext, zone: str) -> tuple[list[str], list[tuple[str, str]]]:
    """The name servers of a zone, and pairs of one inside the zone and its address, taken from the node's answers.
    Raises TrunklineError."""

    async def answer(name: str, type_: str) -> tuple[str, ...]:
        (row,) = await ctx.call(ctx.client.probe, name, type_, ["default"])
        return row.answer

    servers = sorted(server.removesuffix(".") for server in await answer(zone, "NS"))
    inside = [server for server in servers if zone in with_parents(server)]
    glue = [(server, ip) for server in inside for type_ in ("A", "AAAA") for ip in await answer(server, type_)]
    return servers, glue


def draw_delegation(t: Translator, zone: str, servers: list[str], glue: list[tuple[str, str]]) -> None:
    """Draws the NS records and their addresses, and what they lack."""
    if is_whole_domain(zone):
        Text("p", t.reason(Reason("whole_domain", zone=zone)), "whole-domain")
    else:
        step = "Unless {zone} is delegated already, add these records at the DNS provider of {parent}."
        Text("p", t(step, zone=zone, parent=parent_of(zone)))
        draw_copyable(t, t("Delegation"), *delegation_records(zone, servers, glue)).props("wrap=off")
        if outside := tuple(server for server in servers if zone not in with_parents(server)):
            Text("p", t.reason(Reason("nameservers_outside", names=outside, zone=zone)), "quiet")
    for server in servers:
        if zone in with_parents(server) and server not in dict(glue):
            draw_warning(t.reason(Reason("nameserver_without_address", name=server)))


def draw_copyable(t: Translator, label: str, *lines: str) -> ui.textarea:
    """Draws lines of text with a button that copies them."""
    rows = min(len(lines), MAX_VISIBLE_LINES) or 1
    with ui.element("div").classes("copyable"):
        field = ui.textarea(label, value="\n".join(lines)).props(f"readonly rows={rows}").classes("mono")
        copy_button(t, field, Text("span").props("role=status"))
    return field


class ProviderRecords(RefreshTask):
    """The records to add at the DNS provider, for an access domain or for all in a zone. Without a `name`, the zone is
    that of the first access domain. They need no lookup. `box` stays hidden if the whole domain is hosted here."""

    def __init__(self, ctx: PageContext, box: ui.element, name: str = "") -> None:
        super().__init__(self._read)
        self._ctx = ctx
        self._name = name
        self._box = box.set_visibility(False)
        with box:
            self._content = ui.element("div").classes("provider-records")
        ctx.on_update(lambda state: None if box.is_deleted else self.request_for(state.revision))

    async def _read(self) -> None:
        ctx = self._ctx
        t = ctx.t
        name = self._name or next((row.name for row in (await ctx.statuses(DomainStatus, 1, order="key")).rows), "")
        zone = await hosted_zone(ctx, name) if name else ""
        if not zone or is_whole_domain(zone):
            return
        scope = {"zone": zone} if self._name in ("", zone) else {"name": name}
        page = await ctx.statuses(DomainStatus, MAX_DOMAINS, order="key", **scope)
        targets = {typed: row.name for row in page.rows for typed in row.typed_names if zone not in with_parents(typed)}
        records = [cname_record(alias, target) for alias, target in targets.items() if not is_whole_domain(alias)]
        servers, glue = await name_servers(ctx, zone)
        if self._box.is_deleted:
            return
        self._box.set_visibility(True)
        with self._content.clear():
            draw_delegation(t, zone, servers, glue)
            if records:
                Text(
                    "p",
                    t("Last, once the names are enabled, replace their records with these. That moves their users."),
                )
                draw_copyable(t, "CNAME", *records).props("wrap=off")
            if left_out := page.count - len(page.rows):
                Text("p", t("… and {count} more", count=left_out), "quiet")
