"""The layers of the line table with their age, its test with known resolvers, and the import of a file as a layer."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from nicegui import events, ui

from trunkline.client import Client, Json, line_table
from trunkline.client.line_table import Progress
from trunkline.console.i18n import Translator
from trunkline.console.lines.confirm import Change, confirm_change
from trunkline.console.page_context import PageContext
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.document_form import fill_in
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import LINE_FIELDS, field_name, line_title
from trunkline.console.parts.markup import MarkupElement, html_tag, item, with_note
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text, on_page, row_button, title_row, upload_button
from trunkline.results.line_table import JobStatus, LayerStatus, TableInfo, TableStatus, Used

MAX_FILE_SIZE = 1 << 30
"""Bytes of an imported file; the command line accepts larger ones."""

FORMATS = ("cidr", "csv", "iptoasn", "mmdb", "xdb")


class LineTablePanel:
    """`found` is the line table of the API. Operators can import and remove layers and restore the previous table;
    `changed` is called then."""

    def __init__(self, ctx: PageContext, found: TableStatus, changed: Callable[[], None]) -> None:
        self._ctx, self._t, self._changed = ctx, ctx.t, changed
        t, may = ctx.t, ctx.has_role("operator")
        self._can_remove = may and any(layer.imported for layer in found.layers)
        with ui.element("section").classes("panel"):
            with title_row(t("Line table")):
                if may:
                    upload_button(t, t("Import data"), self._import, max_size=MAX_FILE_SIZE)
            Text("p", found.version)
            if found.made:
                Text("p", created_text(t, found.made), "quiet")
            titles = t("Layer"), t("Contents"), t("Source"), t("Age"), t("Ranges")
            with draw_table((*titles, "") if self._can_remove else titles, name=t("Line table"), numbers=titles[-1:]):
                for layer in found.layers:
                    self._draw_layer(layer)
            with ui.element("div").classes("row"):
                ui.button(t("Test with known resolvers"), icon="fact_check", on_click=self._test).props("outline")
                if may and found.previous:
                    title = t("Restore the previous table")
                    restore = partial(self._confirm, title, partial(restore_previous, ctx.client))
                    ui.button(title, icon="undo", on_click=on_page(restore)).props("outline")
            self._tested = MarkupElement("div", classes="found").props("aria-live=polite")

    async def _import(self, event: events.UploadEventArguments) -> None:
        with TemporaryDirectory(prefix="trunkline-") as folder:
            path = Path(folder) / (Path(event.file.name).name or "file")
            await event.file.save(path)
            if await _ask(self._ctx, path):
                self._changed()

    async def _confirm(self, title: str, change: Change) -> None:
        if await confirm_change(self._ctx, title, change):
            self._changed()

    async def _test(self) -> None:
        t, rows = self._t, await self._ctx.call(self._ctx.client.test_resolvers)
        wrong = [
            item(f"{row.address} · {row.name} · {line_title(t, row.line)}: {t.reason(row.reason)}")
            for row in rows
            if not row.right
        ]
        right = len(rows) - len(wrong)
        text = t("{right} of {count} known resolvers are on their carrier's line.", right=right, count=len(rows))
        self._tested.show(html_tag("p", {}, text), html_tag("ul", {}, *wrong) if wrong else "")

    def _draw_layer(self, layer: LayerStatus) -> None:
        t, label = self._t, self._t("Remove layer {name}", name=layer.name)
        contents = ", ".join(field_name(t, field) for field in layer.speaks_of) or t("special-purpose networks")
        source = with_note(layer.file or t("built in"), " · ".join([layer.licence, *layer.attribution]).strip(" ·"))
        ranges = Cell(f"{layer.v4_ranges + layer.v6_ranges:,}", "number")
        remove = partial(line_table.run_job, self._ctx.client, "DELETE", f"layers/{layer.name}")
        with draw_row(Cell(layer.name, "mono", "th"), contents, source, age_text(t, layer), ranges):
            if self._can_remove:
                with ui.element("td").classes("row-actions"):
                    if layer.imported:
                        row_button(label, partial(self._confirm, label, remove), icon="delete")


def age_text(t: Translator, layer: LayerStatus) -> str:
    """`2026-06-17, 160 days`, or a dash for a layer without a date."""
    return t("{date}, {count} days", date=layer.date, count=layer.age_days) if layer.date else "–"


def created_text(t: Translator, made: TableInfo) -> str:
    """When, by whom and why a table was created; the built-in table has no such data."""
    text = t("Created {when} by {by}", when=format_time(t, made.at), by=made.by)
    return f"{text}: {made.why}" if made.why else text


def restore_previous(client: Client, parameters: Mapping[str, Json], report: Progress) -> JobStatus | Used:
    """Restores the previous table. Safety checks do not apply, because the node has answered with that table before."""
    if parameters.get("plan"):
        return line_table.run_job(client, "POST", "diff", {"old": "current", "new": "previous"}, report)
    sent = {name: parameters[name] for name in ("why", "follows")}
    return client.read(Used, "POST", "/v1/line_table/rollback", sent)


async def _ask(ctx: PageContext, path: Path) -> bool:
    """The form stays open until the file is imported or the user cancels, so that wrong inputs can be corrected."""
    t, title = ctx.t, ctx.t("Import {file} into the line table", file=path.name)

    def draw(fields: Fields) -> Callable[[], Awaitable[bool | None]]:
        note = t("The file becomes the top layer. You see which clients change lines before you apply it.")
        Text("p", note, "quiet")
        hint = t("Letters, digits, - and _. A layer of the same name is replaced.")
        value = line_table.layer_name(path)
        name = fields.text("name", t("Layer name"), value=value, hint=hint).props("autofocus")
        formats = {"": t("detect automatically"), **{one: one for one in FORMATS}}
        format_ = fields.add("format", ui.select(formats, label=t("Format"), value="").classes("wide"))
        hint = t("Only for a plain list of networks: the line they are on.")
        line = fields.text("line", t("Line"), hint=hint)
        field_names = {field: field_name(t, field) for field in LINE_FIELDS}
        only = ui.select(field_names, label=t("Fields to import"), value=[], multiple=True)
        fields.add("only", only.props("use-chips").classes("wide"), t("Leave empty to import all fields."))

        async def preview() -> bool | None:
            typed = {"name": name.value.strip(), "line": line.value.strip()}
            chosen = {**typed, "format": format_.value, "only": only.value}

            def change(parameters: Mapping[str, Json], report: Progress) -> JobStatus:
                return line_table.import_file(ctx.client, path, {**chosen, **parameters}, report)

            return await confirm_change(ctx, title, change) or None

        return preview

    return bool(await fill_in(ctx, title, t("Preview"), draw, "form-dialog"))
