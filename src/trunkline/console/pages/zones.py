"""The page Zones: the list of zones, and a dialog for a new one."""

from collections.abc import Awaitable, Callable
from functools import partial

from nicegui import ui

from trunkline.client import StatusPage
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.drafts.writing import write_draft
from trunkline.console.drafts.zone import read_servers
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, StatusPager, TableRows, draw_table
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.markup import html_tag, with_note
from trunkline.console.parts.widgets import Text, search_input
from trunkline.console.teams import TeamFilter
from trunkline.console.unsaved_input import leave_page
from trunkline.console.zone.new_zone import NameServerInputs
from trunkline.documents.reading.read import read_document
from trunkline.documents.zones.zone import Zone
from trunkline.results.status import ZoneStatus


async def build(ctx: PageContext) -> None:
    """Builds the page. Later changes update it in place."""
    t = ctx.t
    with ui.element("section").classes("panel"):
        with ui.element("div").classes("row"):
            Text("h2", t("Zones of this node"))
            ui.space()
            if ctx.may_change(Zone.kind):
                ui.button(t("New zone"), icon="add", on_click=lambda: _new_zone(ctx))
        with ui.element("div").classes("object-filters").props("role=search"):
            search = search_input(t("Search"), lambda: pages.restart())
            team_filter = TeamFilter(ctx, lambda: pages.restart())
        numbers = t("Record sets"), t("Access domains")
        body = draw_table((t("Zone"), *numbers, t("Remark")), numbers=numbers)
        rows = TableRows[str, ZoneStatus](body, partial(_cells, t), t("No zones found."))

        def show(page: StatusPage[ZoneStatus]) -> None:
            rows.show({row.name: row for row in page.rows})

        def filters() -> dict[str, str]:
            return {"order": "", "contains": (search.value or "").strip(), **team_filter.for_api()}

        pages = StatusPager(ctx, ZoneStatus, show, filters)
    await pages.follow(ctx)


def _cells(t: Translator, row: ZoneStatus) -> tuple[str | Cell, ...]:
    link = html_tag("a", {"href": object_path("zone", row.name)}, row.name)
    name = with_note(link, t("team {team}", team=row.team)) if row.team else link
    return name, Cell(str(row.records), "number"), Cell(str(row.access_domains), "number"), row.remark


async def _new_zone(ctx: PageContext) -> None:
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[str | None]]:
        name = fields.text("name", t("Domain name"), hint="example.com").props("autofocus")
        name_server = NameServerInputs(t, fields)
        hint = t("IP addresses, separated by commas. The records are then transferred from these servers.")
        primaries = fields.text("primaries", t("Primary servers"), hint=hint)

        async def create() -> str | None:
            if primary_servers := read_servers(primaries.value):
                document = {"name": name.value.strip(), "primaries": primary_servers}
                zone = read_document(Zone, document, locate=lambda path: "")
            else:
                zone = name_server.zone(name.value)
            draft = Draft.of(DocumentEdit(None, zone))
            applied = await write_draft(ctx, draft, t("new zone, created in the console"), t("Create"))
            return zone.name if applied else None

        name.on("keydown.enter", fields.submit)
        return create

    if name := await fill_in(ctx, t("New zone"), t("Create"), draw):
        leave_page(object_path("zone", name))


PAGE = Page("/zones", "Zones", "dns", build, position=13, group=Group.OBJECTS, parts={"Hosted domains": "/zones"})
