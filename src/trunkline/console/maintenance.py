"""The list of planned maintenance, and the form that plans new maintenance."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from datetime import datetime
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.page import PageContext
from trunkline.console.parts.data_table import Rows
from trunkline.console.parts.fields import MAX_OFFERED_NAMES, Fields, fill_in, search_select
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.relative_time import format_time, parse_time
from trunkline.console.parts.widgets import Text, panel, row_button
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.reading.read import read_document
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult
from trunkline.results.status import AddressStatus

MINUTE_FORMAT = "%Y-%m-%d %H:%M"


def draw_planned(ctx: PageContext) -> None:
    """Draws the list, which is hidden while nothing is planned."""
    t = ctx.t

    def draw(maintenance: Maintenance) -> None:
        starts = format_time(t, maintenance.starts.timestamp(), MINUTE_FORMAT)
        ends = format_time(t, maintenance.ends.timestamp(), MINUTE_FORMAT)
        period = f"{starts} – {ends}"
        with ui.element("li").classes("row between"):
            MarkupElement(
                "span",
                span(maintenance.name, "name"),
                f" · {period} · {maintenance.reason}",
                span(f" · {maintenance.by}", "quiet"),
            )
            if ctx.may_change(Maintenance.kind):
                cancel = partial(ctx.try_call, ctx.client.delete, maintenance.kind, maintenance.name)
                row_button(t("Cancel the maintenance of {name}", name=maintenance.name), cancel, t("Cancel"))

    with panel(t("Planned maintenance")) as section:
        rows = Rows[Maintenance, None](ui.element("ul").classes("planned"), draw)

    def show(planned: list[Maintenance]) -> None:
        section.set_visibility(bool(planned))
        rows.show(dict.fromkeys(sorted(planned, key=lambda maintenance: maintenance.starts)))

    ctx.on_update(lambda state: show([*state.of_kind(Maintenance).values()]))


async def plan_maintenance(ctx: PageContext) -> None:
    """Opens the form. Times are in the browser's time zone."""
    t = ctx.t
    first_page = await ctx.statuses(AddressStatus, MAX_OFFERED_NAMES, order="key")
    names = [row.name for row in first_page.rows]

    def parse_input(field: str, typed: str | None) -> datetime:
        """The time in an input, with the user's time zone. Raises DocumentError for `field` if it is invalid."""
        try:
            timestamp = parse_time(t, typed or "")
            return datetime.fromtimestamp(timestamp, t.zone).astimezone(t.zone)
        except (ValueError, OverflowError):
            raise DocumentError([Problem(place="", field=field, reason=Reason("date_and_time"))]) from None

    def draw(fields: Fields) -> Callable[[], Awaitable[ApplyResult]]:
        Text("p", t("The address is drained for this time. It causes no alert, unless no working server is left."))
        address = fields.add("name", ui.select(names, label=t("Address"), with_input=True).classes("wide"))
        search_select(ctx, address, "address")
        times = {"starts": fields.text("starts", t("From")), "ends": fields.text("ends", t("Until"))}
        for time_input in times.values():
            time_input.props("type=datetime-local stack-label")
        reason = fields.text("reason", t("Reason (visible to all users)"))
        alert = ui.checkbox(t("Send alerts about it meanwhile"))

        async def save() -> ApplyResult:
            if address.value in ctx.state.of_kind(Maintenance):
                raise DocumentError([Problem(place="", field="name", reason=Reason("already_planned"))])
            body: Json = {"name": address.value or "", "reason": reason.value or "", "alert": alert.value}
            body |= {field: parse_input(field, time_input.value).isoformat() for field, time_input in times.items()}
            planned = read_document(Maintenance, body, locate=lambda path: "")
            return await ctx.write(ctx.client.put, planned, why=planned.reason, expected=0)

        return save

    await fill_in(ctx, t("Plan maintenance"), t("Save"), draw)
