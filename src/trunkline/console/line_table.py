"""The line table on the page Lines: its layers, its test with known resolvers, and its changes.

The effects of a change are shown before the user applies it: failed safety checks, clients that change lines, changed
answers.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from nicegui import events, ui

from trunkline.client import Client, Json, line_table
from trunkline.client.line_table import Progress
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts import widgets
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.fields import Fields, fill_in
from trunkline.console.parts.formatting import LINE_FIELDS, field_name, line_title
from trunkline.console.parts.markup import MarkupElement, html_tag, item, with_note
from trunkline.console.parts.relative_time import format_time
from trunkline.console.previews.confirm import draw_left_out_count, draw_warning
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import (
    DIVISIBLE_COUNTRIES,
    DomainImpact,
    JobStatus,
    LayerStatus,
    LineImpact,
    TableInfo,
    TableStatus,
    Used,
)

MAX_FILE_SIZE = 1 << 30
"""The maximum bytes of an imported file. The command line accepts larger files."""

FORMATS = ("cidr", "csv", "iptoasn", "mmdb", "xdb")
"""The file formats that the import form offers."""


PROGRESS_INTERVAL = 0.2
"""Seconds between two updates of the progress."""

MAX_LISTED = 12
"""How many lines and access domains are listed. The others are only counted."""


Change = Callable[[dict[str, Json], Progress], JobStatus | Used]
"""A function that changes the line table, given a dict of parameters and a callback for its progress. It blocks, and
raises TrunklineError.

With the parameter `plan`, it changes nothing and returns the effects. Otherwise the parameters are `anyway` (apply in
spite of failed safety checks), `why` (the reason), and `follows` (the number of the table that the plan was made for).
"""


class LineTablePanel:
    """The panel of the line table, in which operators can import and remove layers and restore the previous table.

    `changed` is called after each such change.
    """

    def __init__(self, ctx: PageContext, table: TableStatus, changed: Callable[[], None]) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._changed = changed
        t = ctx.t
        may_write = ctx.may_use("POST /line_table/layers")
        self._can_remove = may_write and any(layer.imported for layer in table.layers)
        with ui.element("section").classes("panel"):
            with widgets.title_row(t("Line table")):
                if may_write:
                    widgets.upload_button(t, t("Import data"), self._import, max_size=MAX_FILE_SIZE)
            widgets.Text("p", table.version)
            if table.made:
                widgets.Text("p", created_text(t, table.made), "quiet")
            if table.needs_rebuild:
                widgets.Text("p", t.reason(Reason("table_needs_rebuild")))
            titles = t("Layer"), t("Contents"), t("Source"), t("Age"), t("Ranges")
            button_column = [""] if self._can_remove else []
            with draw_table((*titles, *button_column), name=t("Line table"), numbers=[t("Ranges")]):
                for layer in table.layers:
                    self._draw_layer(layer)
            with ui.element("div").classes("row"):
                ui.button(t("Test with known resolvers"), icon="fact_check", on_click=self._test).props("outline")
                if may_write:
                    ui.button(t("Divide into states …"), on_click=widgets.on_page(self._divide)).props("outline")
                if may_write and table.previous:
                    title = t("Restore the previous table")
                    restore = partial(self._confirm, title, partial(restore_previous, ctx.client))
                    ui.button(title, icon="undo", on_click=widgets.on_page(restore)).props("outline")
            self._test_result = MarkupElement("div", classes="found").props("aria-live=polite")

    async def _import(self, event: events.UploadEventArguments) -> None:
        with TemporaryDirectory(prefix="trunkline-") as folder:
            path = Path(folder) / (Path(event.file.name).name or "file")
            await event.file.save(path)
            if await _import_with_form(self._ctx, path):
                self._changed()

    async def _divide(self) -> None:
        if await divide_with_form(self._ctx):
            self._changed()

    async def _confirm(self, title: str, change: Change) -> None:
        if await confirm_change(self._ctx, title, change):
            self._changed()

    async def _test(self) -> None:
        t = self._t
        rows = await self._ctx.call(self._ctx.client.test_resolvers)
        wrong_resolvers = [
            item(f"{row.address} · {row.name} · {line_title(t, row.line)}: {t.reason(row.reason)}")
            for row in rows
            if not row.right
        ]
        right_count = len(rows) - len(wrong_resolvers)
        text = t("{right} of {count} known resolvers are on their carrier's line.", right=right_count, count=len(rows))
        self._test_result.show(html_tag("p", {}, text), html_tag("ul", {}, *wrong_resolvers) if wrong_resolvers else "")

    def _draw_layer(self, layer: LayerStatus) -> None:
        t = self._t
        label = self._t("Remove layer {name}", name=layer.name)
        contents = ", ".join(field_name(t, field) for field in layer.speaks_of) or t("special-purpose networks")
        licence_note = " · ".join([layer.licence, *layer.attribution]).strip(" ·")  # the licence may be empty
        source = with_note(layer.file or t("built in"), licence_note)
        ranges = Cell(f"{layer.v4_ranges + layer.v6_ranges:,}", "number")
        remove = partial(line_table.run_job, self._ctx.client, "DELETE", f"layers/{layer.name}")
        with draw_row(Cell(layer.name, "mono", "th"), contents, source, age_text(t, layer), ranges):
            if self._can_remove:
                with ui.element("td").classes("row-actions"):
                    if layer.imported:
                        widgets.row_button(label, partial(self._confirm, label, remove), icon="delete")


def age_text(t: Translator, layer: LayerStatus) -> str:
    """`2026-06-17, 160 days`, or a dash for a layer without a date."""
    return t("{date}, {count} days", date=layer.date, count=layer.age_days) if layer.date else "–"


def created_text(t: Translator, info: TableInfo) -> str:
    """When, by whom and why a table was created. The built-in table has no such information."""
    text = t("Created {when} by {by}", when=format_time(t, info.at), by=info.by)
    return f"{text}: {info.why}" if info.why else text


def restore_previous(client: Client, parameters: Mapping[str, Json], report: Progress) -> JobStatus | Used:
    """Restores the previous table. Safety checks do not apply, because the node has answered with that table before."""
    if parameters.get("plan"):
        return line_table.run_job(client, "POST", "diff", {"old": "current", "new": "previous"}, report)
    query = {name: parameters[name] for name in ("why", "follows")}
    return client.read(Used, "POST", "/v1/line_table/rollback", query)


async def _import_with_form(ctx: PageContext, path: Path) -> bool:
    """Asks how to import the file, and returns whether it was imported.

    The form stays open until the file is imported or the user cancels, so that wrong inputs can be corrected.
    """
    t = ctx.t
    title = ctx.t("Import {file} into the line table", file=path.name)

    def draw(fields: Fields) -> Callable[[], Awaitable[bool | None]]:
        note = t("The file becomes the top layer. You see which clients change lines before you apply it.")
        widgets.Text("p", note, "quiet")
        hint = t("Letters, digits, - and _. A layer of the same name is replaced.")
        value = line_table.layer_name(path)
        name = fields.text("name", t("Layer name"), value=value, hint=hint).props("autofocus")
        formats = {"": t("detect automatically"), **{code: code for code in FORMATS}}
        format_ = fields.add("format", ui.select(formats, label=t("Format"), value="").classes("wide"))
        hint = t("Only for a plain list of networks: the line they are on.")
        line = fields.text("line", t("Line"), hint=hint)
        field_names = {field: field_name(t, field) for field in LINE_FIELDS}
        only = ui.select(field_names, label=t("Fields to import"), value=[], multiple=True)
        fields.add("only", only.props("use-chips").classes("wide"), t("Leave empty to import all fields."))

        async def preview() -> bool | None:
            options = {
                "name": name.value.strip(),
                "line": line.value.strip(),
                "format": format_.value,
                "only": only.value,
            }

            def change(parameters: Mapping[str, Json], report: Progress) -> JobStatus:
                return line_table.import_file(ctx.client, path, {**options, **parameters}, report)

            is_imported = await confirm_change(ctx, title, change)
            return True if is_imported else None  # None keeps the form open

        return preview

    return bool(await fill_in(ctx, title, t("Preview"), draw, "form-dialog"))


async def divide_with_form(ctx: PageContext, suggested: Sequence[str] = ()) -> bool:
    """Asks which countries to divide into states, and returns whether they were divided."""
    t = ctx.t
    title = t("Divide countries into states")

    def draw(fields: Fields) -> Callable[[], Awaitable[bool | None]]:
        widgets.Text("p", t("Each state gets its nearest site, for all names. Nodes then need more memory."), "quiet")
        names = {code: t.line(line) for code, line in DIVISIBLE_COUNTRIES.items()}
        countries = ui.select(names, label=t("Countries"), value=list(suggested), multiple=True)
        fields.add("country", countries.props("use-chips").classes("wide"))

        def change(parameters: Mapping[str, Json], report: Progress) -> JobStatus:
            return line_table.run_job(ctx.client, "POST", "divide", {"country": countries.value, **parameters}, report)

        async def preview() -> bool | None:
            if not countries.value:
                raise DocumentError([Problem("query", "country", Reason("text", text=t("Choose a country.")))])
            return await confirm_change(ctx, title, change) or None  # None keeps the form open

        return preview

    return bool(await fill_in(ctx, title, t("Preview"), draw, "form-dialog"))


async def confirm_change(ctx: PageContext, title: str, change: Change) -> bool:
    """Shows the preview and applies the change if the user agrees. Returns whether it was applied."""
    t = ctx.t
    with widgets.titled_dialog(title, "form-dialog") as dialog:
        dialog.props("persistent")
        progress = _ProgressDisplay(t)
        outcome = ui.element("div").classes("outcome")
        reason_input = ui.input(t("Reason (saved with the table)")).props("autocomplete=off").classes("wide")
        cancel_button, apply_button = widgets.dialog_buttons(dialog, t("Cancel"), t("Apply"))

    async def plan() -> None:
        planned = await progress.run(ctx, partial(change, {"plan": True}))
        if not isinstance(planned, JobStatus):
            return
        with outcome:
            draw_outcome(t, planned)
        has_failed_checks = bool(planned.faults)
        if has_failed_checks:
            apply_button.set_text(t("Apply in spite of failed checks")).props("color=negative")
        apply_button.on_click(partial(apply, {"anyway": has_failed_checks, "follows": planned.follows}))
        for element in (reason_input, apply_button):
            element.set_visibility(True)

    async def apply(options: Mapping[str, Json]) -> None:
        for element in (apply_button, cancel_button):
            element.disable()
        result = await progress.run(ctx, partial(change, {**options, "why": reason_input.value}))
        if isinstance(result, Used) or (result and result.state == "done"):
            dialog.submit(True)
            return
        cancel_button.enable()
        if result is not None:  # a safety check failed only now, because something else changed meanwhile
            with outcome.clear():
                draw_outcome(t, result)

    for element in (reason_input, apply_button):
        element.set_visibility(False)
    ui.timer(0, plan, once=True)  # the plan is made while the dialog is open and shows the progress
    return bool(await widgets.dialog_result(dialog))


class _ProgressDisplay:
    """Shows the progress of a change while it runs, and its error if it fails."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._progress: tuple[str, int, int] = ("waiting", 0, 0)
        """The current step, how much of it is done, and its total."""
        self._status = widgets.Text("p", "", "quiet").props("role=status")
        self._refused = widgets.Text("p", "", "refused").props("role=alert")
        self._timer = ui.timer(PROGRESS_INTERVAL, self._show, active=False)

    async def run[T](self, ctx: PageContext, action: Callable[[Progress], T]) -> T | None:
        """Runs `action` in a thread and returns its result. If it fails, shows the error and returns None."""
        self._timer.activate()
        try:
            return await ctx.call(action, self._report)
        except TrunklineError as error:
            self._refused.set_text(self._t.refusal(error))
            return None
        finally:
            self._timer.deactivate()
            self._status.set_text("")

    def _report(self, step: str, done: int, total: int) -> None:
        self._progress = step, done, total

    def _show(self) -> None:
        step, done, total = self._progress
        percentage = f" {100 * done // total} %" if total else ""
        self._status.set_text(step_text(self._t, step) + percentage)


def step_text(t: Translator, step: str) -> str:
    """The name of a step."""
    names = {
        "waiting": t("Waiting …"),
        "sending": t("Uploading the file …"),
        "reading": t("Reading the file …"),
        "composing": t("Building the table …"),
        "comparing": t("Comparing it with the current table …"),
        "writing": t("Saving the table …"),
    }
    return names.get(step, step)


def draw_outcome(t: Translator, result: JobStatus) -> None:
    """Draws the effects of a change."""
    if result.rows:
        count = f"{result.rows:,}"
        widgets.Text(
            "p", t("{file} was read as {format}. Rows: {count}", file=result.file, format=result.format, count=count)
        )
    for fault in result.faults:
        draw_warning(t("Safety check failed: {fault}", fault=fault), "refused")
    for notice in result.notices:
        draw_warning(notice)
    _draw_lines(t, result.moved.lines if result.moved else ())
    _draw_domains(t, result.moved.access_domains if result.moved else ())


def _draw_lines(t: Translator, lines: Sequence[LineImpact]) -> None:
    if not lines:
        widgets.Text("p", t("No client changes lines."))
        return
    widgets.Text("h3", t("Clients that change lines"))
    titles = t("Line"), t("IPv4 addresses"), t("IPv6 /48 networks")
    with draw_table(titles, name=t("Clients that change lines"), numbers=titles[1:]):
        for row in lines[:MAX_LISTED]:
            v4_cell = Cell(counts_text(row.v4_gained, row.v4_lost), "number")
            v6_cell = Cell(counts_text(row.v6_gained, row.v6_lost), "number")
            draw_row(Cell(line_title(t, row.line), tag="th"), v4_cell, v6_cell)
    draw_left_out_count(t, len(lines) - MAX_LISTED)


def _draw_domains(t: Translator, domains: Sequence[DomainImpact]) -> None:
    if not domains:
        widgets.Text("p", t("No DNS answers change."))
        return
    widgets.Text("h3", t("Answers that change"))
    MarkupElement("ul", *(item(t.reason(row.reason)) for row in domains[:MAX_LISTED]))
    draw_left_out_count(t, len(domains) - MAX_LISTED)


def counts_text(gained: int, lost: int) -> str:
    """`+1,024 −256`, or a dash without changes."""
    changes = {"+": gained, "−": lost}
    return " ".join(f"{sign}{count:,}" for sign, count in changes.items() if count) or "–"
