"""The list of the locations from which servers are checked, with the state of their agents."""

import re
import time
from collections.abc import Callable, Iterable
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.forms.document import delete_document, edit_document
from trunkline.console.i18n import Translator
from trunkline.console.invitations import invite, invite_button, may_invite
from trunkline.console.page import PageContext
from trunkline.console.parts import widgets
from trunkline.console.parts.data_table import Cell, DataTable
from trunkline.console.parts.fields import Fields, input_text, read_lines
from trunkline.console.parts.markup import span, with_note
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.state import State, chip
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.role import MemberRole
from trunkline.results.checks import LocationStatus

REPORTING = State("ok", "check_circle", "Reporting")

NOT_REPORTING = State("down", "cancel", "Not reporting")

NO_AGENT = State("unknown", "pending", "No agent")

NO_CHECKS = State("unknown", "pending", "No checks")

MAX_SILENCE = 90.0
"""Seconds without contact after which an agent has stopped. Even without checks, it asks for some every 25 s."""


def draw_locations(ctx: PageContext) -> Callable[[Iterable[LocationStatus]], None]:
    """The list of locations. Operators can add, change and delete them. Returns the function that fills it."""
    t = ctx.t
    note = t("A server can be down for one network and up for others, so agents check it from several locations.")

    def draw_actions(name: str) -> Callable[[LocationStatus], None]:
        delete = partial(delete_document, ctx, "place", name, t("The results of its agent are no longer used."))
        title = t.location(name)
        with ui.element("td").classes("number"):
            start = partial(invite, ctx, MemberRole.AGENT, name)
            start_button = widgets.row_button(t("Start an agent for {name}", name=title), start, t("Start an agent"))
            edit_and_delete_buttons = (
                widgets.row_button(t("Edit {name}", name=title), partial(edit_location, ctx, name), t("Edit")),
                widgets.row_button(t("Delete {name}", name=title), delete, t("Delete")),
            )

        def show(location: LocationStatus) -> None:
            needs_agent = not (location.here or location.node)  # otherwise a node runs the checks of this location
            start_button.set_visibility(needs_agent and may_invite(ctx))
            for button in edit_and_delete_buttons:  # a node's own location may have no document to edit or delete
                button.set_visibility(ctx.may_change(Location.kind) and name in ctx.state.of_kind(Location))

        return show

    with ui.element("section").classes("panel"):
        with widgets.title_row(t("Locations and agents")), ui.row():
            invite_button(ctx, MemberRole.AGENT)
            if ctx.may_change(Location.kind):
                ui.button(t("New location"), icon="add", on_click=lambda: edit_location(ctx)).props("flat")
        widgets.Text("p", note, "quiet")
        titles = (t("Name"), t("State"), t("IP address"), t("Checks"), t("Last report"), "")
        rows = DataTable(titles, partial(_location_cells, t), t("No locations yet."), draw_actions)
    return lambda locations: rows.show({location.name: location for location in locations})


def _location_cells(t: Translator, location: LocationStatus) -> tuple[str | Cell, ...]:
    state, explanation = agent_state(t, location)
    description = " · ".join(filter(None, (location.city, location.carrier, location.remark)))
    lines = t("On the lines: {lines}", lines=" › ".join(map(t.line, location.lines))) if location.lines else ""
    last_report = t("none yet") if location.heard is None else ago(t, location.heard)
    name = with_note(span(t.location(location.name), "name"), description)
    return (
        with_note(name, lines),
        with_note(chip(t, state), explanation),
        span(location.address or "–", "mono"),
        str(location.tasks),
        last_report,
    )


async def edit_location(ctx: PageContext, name: str = "") -> None:
    """Opens the form of the location `name`. Without a name, opens the form for a new location."""
    t = ctx.t

    def draw(fields: Fields, location: Location) -> Callable[[], Json]:
        hint = t("Agents and monitors refer to the location by this name.")
        text_inputs = {
            "name": fields.text("name", t("Name"), value=name, hint=hint).set_enabled(not name),
            "city": fields.text("city", t("City"), value=location.city),
            "carrier": fields.text("carrier", t("Carrier"), value=location.carrier),
            "remark": fields.text("remark", t("Remark"), value=location.remark),
        }
        hint = t("Codes or names, one per line. Empty: the lines of its own address.")
        lines = fields.lines("lines", t("Lines"), value=input_text(location.lines), hint=hint)

        def read() -> Json:
            texts = {field: (text_input.value or "").strip() for field, text_input in text_inputs.items()}
            one_per_line = re.sub("[，、]", "\n", lines.value or "")  # Chinese commas separate lines too
            return {**texts, "lines": read_lines(one_per_line)}

        return read

    await edit_document(ctx, Location, name, t("New location"), draw)


def agent_state(t: Translator, location: LocationStatus) -> tuple[State, str]:
    """The state of a location, and an explanation."""
    if location.here:
        return REPORTING, t("Checks run in the node itself")
    if location.silent:
        return NOT_REPORTING, t("Checks are assigned, but there are no recent reports")
    if location.heard is None and not location.node:
        return NO_AGENT, t("No agent has reported yet")
    if not (location.tasks or location.node) and time.time() - (location.heard or 0) > MAX_SILENCE:
        return NOT_REPORTING, t("The agent has stopped, or cannot reach this node")
    if not location.tasks:
        return NO_CHECKS, t("No monitor checks an address from this location")
    return REPORTING, t("Checks run in another node" if location.node else "The agent reports results")
