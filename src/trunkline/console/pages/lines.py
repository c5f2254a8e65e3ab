"""The page Lines: search for an address, custom lines, the line table and its coverage."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState
from trunkline.console.forms.document import delete_document, edit_document
from trunkline.console.i18n import Translator
from trunkline.console.line_table import LineTablePanel
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, DataTable, ListPager, draw_row, draw_table
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import field_name, line_title, shorten_list
from trunkline.console.parts.markup import MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, panel, row_button, search_input, title_row
from trunkline.documents.line import CustomLine
from trunkline.documents.line_names import names_of_line
from trunkline.documents.values.words import has_words, items_of
from trunkline.errors import DocumentError, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.results.line_table import ClientLines, LineCoverage, TableCoverage, TableStatus


async def build(ctx: PageContext) -> None:
    """Builds the page. `?address=` finds the lines of that address, `?line=` shows that line."""
    lookup = LineLookup(ctx)
    if "address" in ctx.query:
        await lookup.search()
    draw_custom_lines(ctx)
    table = _Table(ctx)
    await table.read()
    ctx.on_update(table.follow)


class _Table:
    """The line table. It is redrawn only if it changed, so that open dialogs stay open and clicks are not lost."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._versions: set[str] = set()
        """The versions of the line table at the last read: the one in the feed's state, and the one that the read
        returned. The two can differ, because the feed's state can be older."""
        self._drawn: tuple[TableStatus, TableCoverage] | None = None
        self._refresh = RefreshTask(self.read)
        self._content = ui.element("div")

    def follow(self, state: ConsoleState) -> None:
        """Reads the table again if the node now uses a different table."""
        if state.status and self._versions != {state.status.line_table}:
            self._refresh.request()

    async def read(self) -> None:
        """Reads the table and its coverage."""
        ctx = self._ctx
        client = self._ctx.client
        versions = {ctx.state.status.line_table} if ctx.state.status else set()
        # While `_versions` is empty, any new state causes another read. It is empty during this read, and stays empty
        # after an error.
        self._versions = set()
        try:
            table = await ctx.call(client.line_table)
            coverage = await ctx.call(client.coverage)
        except TrunklineError as error:
            self._drawn = None
            with self._content.clear():
                Text("p", ctx.t.refusal(error), "refused")
            return
        self._versions = {*versions, table.version}
        if (table, coverage) != self._drawn:
            self._drawn = table, coverage
            with self._content.clear():
                LineTablePanel(ctx, table, self._refresh.request)
                Coverage(ctx.t, coverage, ctx.query.get("line", ""))


class LineLookup:
    """Finds the lines of an IP address. The input starts with the parameter `address` of the page's URL."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        with panel(t("Find the lines of an IP address")):
            Text("p", t("Enter the IP address of a client or of its DNS resolver."), "quiet")
            with ui.element("div").classes("row"):
                self._address = ui.input(t("IP address"), value=ctx.query.get("address", ""))
                self._address.props("outlined dense autocomplete=off spellcheck=false").classes("search mono")
                self._address.on("keydown.enter", self.search)
                ui.button(t("Look up"), icon="search", on_click=self.search).props("unelevated")
            self._result = ui.element("div").classes("found").props("aria-live=polite")

    async def search(self) -> None:
        """Finds the address in the input."""
        self._address.error = None
        try:
            address = (self._address.value or "").strip()
            client_lines = await self._ctx.call(self._ctx.client.lines_of, address)
        except DocumentError as error:
            self._result.clear()
            self._address.error = "; ".join(map(self._t.problem, error.problems))
            return
        with self._result.clear():
            draw_client_lines(self._t, client_lines)


def draw_client_lines(t: Translator, client: ClientLines) -> None:
    """Draws the lines of a client address, and the layers that contain it. Both lists begin with the highest
    priority."""
    Text("h3", t("Lines of {address}, the most specific first", address=client.address))
    MarkupElement("ol", *(item(line_title(t, line)) for line in client.lines), classes="lines-found")
    Text("p", t("The same lines apply from {first} to {last}.", first=client.first, last=client.last), "quiet")
    if client.needs_rebuild:
        Text("p", t.reason(Reason("table_needs_rebuild")))
    if not client.layers:
        Text("p", t("No layer contains this address."), "quiet")
        return
    title = t("Layers that contain it, by priority")
    titles = t("Layer"), t("Data"), t("Source text"), t("Used for"), t("Range")
    with draw_table(titles, name=title, caption=title):
        for layer in client.layers:
            used_fields = [span(field_name(t, field), "chip state-ok") for field in layer.holds]
            unused_note = span(t("not used: higher layers take precedence"), "quiet")
            draw_row(
                Cell(layer.layer, "mono", tag="th"),
                facts_text(t, layer.says) or t("special-purpose network, on no line"),
                Cell(layer.words or "–", "quiet"),
                join_markup(*used_fields) if used_fields else unused_note,
                Cell(f"{layer.first} – {layer.last}", "mono quiet"),
            )


def facts_text(t: Translator, facts: Mapping[str, str]) -> str:
    """The facts as text: `carrier mobile, province BJ` for {"carrier": "mobile", "province": "BJ"}."""
    return ", ".join(f"{field_name(t, field)} {value}" for field, value in facts.items())


class Coverage:
    """A panel with the number of addresses on each line, the largest line first.

    A bar shows each line's share of the public IPv4 space. If a `search_text` is given, the page scrolls to the panel.
    """

    def __init__(self, t: Translator, coverage: TableCoverage, search_text: str = "") -> None:
        self._t = t
        self._coverage = coverage
        with panel(t("Coverage")):
            default_share = share(coverage.unknown_v4, coverage.v4)
            note = t("{share} of the public IPv4 addresses are only on the default line.", share=default_share)
            Text("p", note, "quiet")
            for known in coverage.provinces:
                note = t(
                    "{carrier}: the province is known for {v4} of IPv4 and {v6} of IPv6.",
                    carrier=t.line(known.carrier),
                    v4=share(known.v4_share, 1),
                    v6=share(known.v6_share, 1),
                )
                Text("p", note, "quiet")
            self._search = search_input(t("Search lines"), self._apply_search, search_text)
            titles = t("Line"), t("Share of IPv4"), t("IPv4 addresses"), t("IPv6 /48 networks")
            self._body = draw_table(titles, name=t("Coverage"), numbers=titles[-2:])
            self._empty_note = Text("p", t("No lines found."), "quiet")
            self._pager = ListPager(t, self._draw)
        self._apply_search()
        if search_text:
            ui.run_javascript(
                f"requestAnimationFrame(() => getHtmlElement({self._body.id})?.scrollIntoView({{block: 'center'}}))"
            )

    def _apply_search(self) -> None:
        typed = self._search.value or ""
        rows = [row for row in self._coverage.lines if has_words(" ".join(names_of_line(row.line)), typed)]
        self._empty_note.set_visibility(not rows)
        self._pager.show(rows, restart=True)

    def _draw(self, rows: Sequence[LineCoverage]) -> None:
        with self._body.clear():
            for row in rows:
                total = self._coverage.v4
                bar = html_tag("span", {"class": "share-bar", "style": f"width: {100 * row.v4 / total:.2f}%"})
                share_cell = Cell(join_markup(span(share(row.v4, total), "number"), bar), "share-cell")
                counts = (Cell(f"{count:,}", "number") for count in (row.v4, row.v6))
                draw_row(line_title(self._t, row.line), share_cell, *counts)


def share(part: float, whole: float) -> str:
    """The share as a percentage. A share below 1 % gets two significant digits, such as `0.042 %`."""
    if not part:
        return "0 %"
    per_cent = 100 * part / whole
    if per_cent >= 1:
        return f"{per_cent:.1f} %"
    return f"{per_cent:.2g} %" if per_cent >= 0.001 else "< 0.001 %"


def draw_custom_lines(ctx: PageContext) -> None:
    """The list of custom lines; operators can edit it."""
    t = ctx.t
    may_write = ctx.may_change(CustomLine.kind)
    warning = t("Its clients are then on the lines that the line table gives them.")

    def cells(line: CustomLine) -> tuple[str | Cell, ...]:
        networks = Cell(shorten_list(line.networks), "mono")
        asns = Cell(shorten_list(line.asns), "mono")
        return Cell(line.name, "mono", tag="th"), line.title, networks, asns

    def draw_actions(code: str) -> None:
        if may_write:
            with ui.element("td").classes("row-actions"):
                row_button(t("Edit {name}", name=code), partial(_edit_line, ctx, code), icon="edit")
                delete = partial(delete_document, ctx, CustomLine.kind, code, warning)
                row_button(t("Delete {name}", name=code), delete, icon="delete")

    with ui.element("section").classes("panel"):
        with title_row(t("Custom lines")):
            if may_write:
                ui.button(t("New line"), icon="add", on_click=lambda: _edit_line(ctx)).props("unelevated")
        Text("p", t("Custom lines take precedence over the line table."), "quiet")
        titles = [t("Code"), t("Display name"), t("Networks"), t("AS numbers")]
        if may_write:
            titles.append("")
        rows = DataTable(titles, cells, t("No custom lines yet."), draw_actions)
    ctx.on_update(lambda state: rows.show(state.of_kind(CustomLine)))


async def _edit_line(ctx: PageContext, code: str = "") -> None:
    """Opens the form of the custom line `code`. Without a code, opens the form for a new line."""
    t = ctx.t

    def draw(fields: Fields, line: CustomLine) -> Callable[[], Json]:
        inputs = {"title": fields.text("title", t("Display name"), value=line.title)}
        if not code:
            hint = t("Pools refer to the line by this code, for example office.")
            inputs["name"] = fields.text("name", t("Code"), hint=hint).props("autofocus")
        networks = "\n".join(map(str, line.networks))
        asns = "\n".join(map(str, line.asns))
        inputs["networks"] = fields.lines("networks", t("Networks"), value=networks, hint="192.0.2.0/24, 2001:db8::/32")
        inputs["asns"] = fields.lines("asns", t("AS numbers"), value=asns, hint="64500")

        def read() -> Json:
            texts = {field: text_input.value or "" for field, text_input in inputs.items()}
            return document_of({"name": code, **texts})

        return read

    await edit_document(ctx, CustomLine, code, t("New line"), draw, t("Review and apply"), "form-dialog")


def document_of(typed: Mapping[str, str]) -> dict[str, Any]:
    """The custom line for the texts of the inputs. Networks and AS numbers are separated by line breaks or commas."""
    return {
        "name": typed["name"].strip(),
        "title": typed["title"].strip(),
        "networks": items_of(typed["networks"]),
        "asns": [int(asn) if asn.isascii() and asn.isdigit() else asn for asn in items_of(typed["asns"])],
    }


PAGE = Page("/lines", "Lines", "public", build, position=14, group=Group.OBJECTS)
