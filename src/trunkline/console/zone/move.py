"""The parts of a zone's page for moving the zone between DNS providers: the form, the status, and a check's result."""

from collections.abc import Awaitable, Callable

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.widgets import Text, copy_button
from trunkline.documents.reading.read import read_document
from trunkline.documents.zones.move import Move
from trunkline.documents.zones.zone import Zone
from trunkline.results.diagnostics import MoveCheck
from trunkline.results.security import MoveStatus


async def ask_for_move(ctx: PageContext, zone: str, current_move: Move | None) -> Move | None:
    """Opens the form and returns the move; None if the user cancels. The form validates the keys, so that a private key
    that was pasted by mistake never gets into a draft."""
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[Move | None]]:
        directions = {"in": t("From the other provider to trunkline"), "out": t("From trunkline to the other provider")}
        direction = ui.select(directions, label=t("Direction"), value=current_move.direction if current_move else "in")
        direction.classes("wide")
        nameservers = fields.text(
            "move.nameservers",
            t("Name servers of the other provider"),
            value=", ".join(current_move.nameservers) if current_move else "",
            hint=t("Names or IP addresses, separated by commas."),
        )
        keys = fields.lines(
            "move",
            t("DNSKEY records of the other provider"),
            value="\n".join(current_move.keys) if current_move else "",
            hint=t("Paste the output of dig or a .key file. If you leave this empty, the check shows the records."),
        )

        async def read() -> Move | None:
            move = {"direction": direction.value, "nameservers": nameservers.value, "keys": keys.value}
            return read_document(Zone, {"name": zone, "move": move}, lambda path: "").move

        return read

    return await fill_in(ctx, t("Move from or to another provider"), t("Add to the draft"), draw)


def draw_move_status(t: Translator, move: MoveStatus) -> None:
    """Draws where the zone moves, and the keys that are published for the other provider."""
    servers = ", ".join(move.nameservers)
    if move.direction == "in":
        Text("p", t("Moving in from {servers}.", servers=servers))
    else:
        Text("p", t("Moving out to {servers}.", servers=servers))
    if move.keys:
        tags = ", ".join(str(key.tag) for key in move.keys)
        Text("p", t("Also published: key {tags} of the other provider.", tags=tags))


def draw_move_check(t: Translator, check: MoveCheck) -> None:
    """Draws the records for the next step, the warnings, and the records that the check found at the servers."""
    if check.records:
        with ui.element("div").classes("row"):
            records = ui.textarea(t("Records for this step"), value="\n".join(check.records))
            records.props("readonly autogrow").classes("wide mono")
            copy_button(t, records, Text("span").props("role=status"))
    for warning in check.warnings:
        Text("p", t.reason(warning.reason), "warned")
    for observation in check.observed:
        Text("p", t.reason(observation.reason), "quiet")
