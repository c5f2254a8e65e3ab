"""The list of teams in the settings, and the form for one."""

from collections.abc import Callable
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.forms.document import delete_document, edit_document
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import shorten_list
from trunkline.console.parts.markup import span, with_note
from trunkline.console.parts.widgets import Text, row_button, title_row
from trunkline.documents.team import Team
from trunkline.documents.values.words import items_of


def draw_teams(ctx: PageContext) -> None:
    """The list of teams; admins can edit it."""
    t = ctx.t
    may_write = ctx.may_change(Team.kind)
    warning = t("Its tokens can then change nothing.")

    def cells(team: Team) -> tuple[str | Cell, ...]:
        names = Cell(shorten_list(team.names), "mono")
        return with_note(span(team.name, "name"), team.remark), names, Cell(shorten_list(team.variables), "mono")

    def draw_actions(name: str) -> None:
        with ui.element("td").classes("row-actions"):
            if may_write:
                row_button(t("Edit {name}", name=name), partial(_edit_team, ctx, name), icon="edit")
                delete = partial(delete_document, ctx, Team.kind, name, warning)
                row_button(t("Delete {name}", name=name), delete, icon="delete")

    with ui.element("section").classes("panel"):
        with title_row(t("Teams")):
            if may_write:
                ui.button(t("New team"), icon="add", on_click=lambda: _edit_team(ctx)).props("unelevated")
        Text("p", t("The operators of a team can change only its domain names and objects. They see all."), "quiet")
        titles = t("Name"), t("Domain names"), t("Environment variables"), ""
        rows = DataTable(titles, cells, t("No teams yet."), draw_actions)
    ctx.on_update(lambda state: rows.show(state.of_kind(Team)))


async def _edit_team(ctx: PageContext, name: str = "") -> None:
    """Opens the form of the team `name`. Without a name, opens the form for a new team."""
    t = ctx.t

    def draw(fields: Fields, team: Team) -> Callable[[], Json]:
        name_input = fields.text("name", t("Name"), value=name).set_enabled(not name)
        hint = t("One per line. Each includes all names below it.")
        names = fields.lines("names", t("Domain names"), value="\n".join(team.names), hint=hint)
        hint = t("Those that its monitors and contacts may use, one per line.")
        variables = fields.lines("variables", t("Environment variables"), value="\n".join(team.variables), hint=hint)
        remark = fields.text("remark", t("Remark"), value=team.remark)
        return lambda: {
            "name": name_input.value or "",
            "names": items_of(names.value or ""),
            "variables": items_of(variables.value or ""),
            "remark": remark.value or "",
        }

    await edit_document(ctx, Team, name, t("New team"), draw, t("Review and apply"), "form-dialog")
