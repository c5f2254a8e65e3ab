"""The page Probe: queries the DNS port for each line and highlights answers that changed.

Lines with the same answer for the same reason share a row, which lists them when it is opened.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from nicegui import ui

from trunkline.console.diagnostics.query_form import Inquiry, QueryForm, Question, first_question, set_page_url
from trunkline.console.diagnostics.regions import RegionGrid, answer_text
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, ListPager, TableRows, draw_titles
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text
from trunkline.documents.line_names import names_of_line
from trunkline.documents.words import has_words
from trunkline.results.diagnostics import ProbeRow

REPEAT_INTERVAL = 3.0
"""Seconds between two runs while "Repeat" is on."""

ROWS_PER_PAGE = 50
"""Rows per page: enough for all lines of a usual probe."""


class SameAnswer(NamedTuple):
    """Lines with the same answer, and their previous answer if it changed."""

    rows: Sequence[ProbeRow]
    previous: str | None


async def build(ctx: PageContext) -> None:
    """There are two views, by line and by region. Only the visible one sends queries."""
    _Probe(ctx, await first_question(ctx))


class _Probe:
    def __init__(self, ctx: PageContext, question: Question) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._before = ProbeRun()
        self._compared: tuple[str, str] | None = None
        """The name and type that were queried for `_before`; None if the next run starts a new comparison."""
        with ui.element("div").classes("panel"):
            with ui.element("div").classes("row query-row"):
                self._question = QueryForm(ctx, question, self._start)
                ui.button(t("Query again"), icon="refresh", on_click=self._start)
                repeated = ui.switch(t("Repeat every {count} s", count=int(REPEAT_INTERVAL)))
            self._status = Text("p", t("Querying …"), "quiet message").props("role=status")
            self._inquiry = Inquiry(ctx, self._ask)
            repeated.bind_value_to(ui.timer(REPEAT_INTERVAL, self._inquiry.request, active=False), "active")
        with ui.tabs().props("align=left no-caps") as tabs:
            by_line = ui.tab("lines", t("By line"), icon="table_rows")
            by_region = ui.tab("places", t("By region"), icon="grid_on")
        first = "places" if ctx.query.get("view") == "places" else "lines"
        with ui.tab_panels(tabs, value=first).classes("panel views").props("keep-alive") as self._views:
            with ui.tab_panel(by_line):
                search_field = ui.input(t("Find a line")).props("outlined dense clearable type=search")
                self._table = LineTable(t)
                search_field.classes("find-line").on_value_change(lambda event: self._table.search(event.value or ""))
            with ui.tab_panel(by_region):
                self._region_grid = RegionGrid(ctx)
        tabs.on_value_change(self._request)

    def _start(self) -> None:
        """Starts a new comparison: changes are reported relative to the next run."""
        self._compared = None
        self._request()

    def _request(self) -> None:
        view = "places" if self._views.value == "places" else ""
        set_page_url("/probe", {"name": self._question.name, "type": self._question.type, "view": view})
        self._inquiry.request()

    async def _ask(self) -> None:
        name = self._question.name
        type = self._question.type
        if not name:
            self._status.set_text(self._t("No access domains yet: enter a domain name."))
            return
        if self._views.value == "places":
            await self._region_grid.query(name, type)
        revision = self._ctx.state.revision
        rows = await self._ctx.call(self._ctx.client.probe, name, type)
        run = ProbeRun({row.line: row for row in rows}, revision, time.time())
        if (name, type) != self._compared:
            self._before = run
            self._compared = name, type
        self._show(run)

    def _show(self, now: ProbeRun) -> None:
        t = self._t
        changed = len([row for row in now.rows.values() if self._before.previous_answer(row, now.revision) is not None])
        since = format_time(t, self._before.at, "%H:%M:%S")
        lines = t("{count} lines queried through the DNS port", count=len(now.rows))
        changes = (
            t("{count} answers changed since {time}", count=changed, time=since)
            if changed
            else t("no changes since {time}", time=since)
        )
        self._status.set_text(f"{lines} · {changes}")
        self._status.classes(add="has-changes" if changed else "", remove="" if changed else "has-changes")
        self._table.show(now, self._before)


class LineTable:
    """Rows are updated in place, and redrawn only if their lines change."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._now = ProbeRun()
        self._before = ProbeRun()
        self._search_text = ""
        with ui.element("div").classes("scroll"), ui.element("table").classes("plain probe"):
            Text("caption", t("Answers by line"), "visually-hidden")
            titles = t("Line"), t("Client"), t("Answer"), t("Reason"), t("TTL"), t("ECS scope"), t("ms")
            draw_titles(titles, numbers=titles[-3:])
            self._rows = TableRows[object, SameAnswer](ui.element("tbody"), self._cells, draw=_follow_change)
        self._pager = ListPager[SameAnswer](t, self._show_page, ROWS_PER_PAGE)
        self._empty_note = Text("p", t("No matching lines."), "quiet").set_visibility(False)

    def show(self, now: ProbeRun, before: ProbeRun) -> None:
        """Shows the results and highlights answers that differ from `before`."""
        self._now = now
        self._before = before
        self._draw()

    def search(self, text: str) -> None:
        """Shows only rows that contain the text in any column."""
        self._search_text = text.casefold().strip()
        self._draw(restart=True)

    def _draw(self, *, restart: bool = False) -> None:
        matches = [row for row in self._now.rows.values() if has_words(self._row_text(row), self._search_text)]
        before = {row.line: self._before.previous_answer(row, self._now.revision) for row in matches}
        # The default line comes first in its group, because it describes the group best.
        groups = [sorted(group, key=lambda row: row.line != "default") for group in same_answers(matches, before)]
        self._pager.show([SameAnswer(group, before[group[0].line]) for group in groups], restart=restart)
        self._empty_note.set_visibility(bool(self._now.rows) and not matches)

    def _row_text(self, row: ProbeRow) -> str:
        words = (
            *names_of_line(row.line),
            self._t.line(row.line),
            row.asker,
            answer_text(row),
            self._t.reason(row.reason),
        )
        return " ".join(words).casefold()

    def _show_page(self, groups: Sequence[SameAnswer]) -> None:
        self._rows.show({tuple(row.line for row in group.rows): group for group in groups})

    def _cells(self, group: SameAnswer) -> tuple[Cell, ...]:
        t = self._t
        rows, before = group
        row = rows[0]
        scopes = {member.scope for member in rows}
        previous = "" if before is None else t("was {answer}", answer=before or t("no records"))
        answer = join_markup(span(answer_text(row) or t("no records"), "answer"), span(previous, "previous"))
        longest = max((member.milliseconds for member in rows if member.milliseconds is not None), default=None)
        return (
            Cell(_line_names(t, [member.line for member in rows]), tag="th"),
            Cell("" if len(rows) > 1 else row.asker, "mono", title=t("Client")),
            Cell(answer, "answer-cell"),
            Cell(t.reason(row.reason), "because"),
            Cell("" if row.ttl is None else str(row.ttl), "number", title=t("TTL")),
            Cell("" if row.scope is None or len(scopes) > 1 else f"/{row.scope}", "number", title=t("ECS scope")),
            Cell("" if longest is None else f"{longest:.1f}", "number", title=t("ms")),
        )


def _line_names(t: Translator, lines: Sequence[str]) -> Markup:
    title, *others = map(t.line, lines)
    codes = span(", ".join(lines), "code quiet mono")
    if not others:
        return join_markup(span(title), span(codes))
    more = html_tag("summary", {}, t("and {count} more lines", count=len(others)))
    return join_markup(span(title), html_tag("details", {}, more, span(", ".join(others), "line-names"), codes))


def _follow_change(key: object) -> Callable[[SameAnswer], object]:
    """Highlights the current row while its answer differs from the previous one."""
    row = ui.context.slot.parent
    return lambda group: row.classes(replace="" if group.previous is None else "updated")


@dataclass(frozen=True, slots=True)
class ProbeRun:
    """The results of one probe by line, the revision that answered, and the time (Unix time)."""

    rows: Mapping[str, ProbeRow] = field(default_factory=dict)
    revision: int = 0
    at: float = 0.0

    def previous_answer(self, row: ProbeRow, revision: int) -> str | None:
        """The answer in this run if it differs from that in `row`, else None.

        A different address with the same reason and revision comes from rotation or weights and does not count as a
        change.
        """
        before = self.rows.get(row.line)
        if before is None or answer_text(before) == answer_text(row):
            return None
        same_reason = before.reason == row.reason and before.rcode == row.rcode
        return None if same_reason and revision == self.revision else answer_text(before)


def same_answers(rows: Iterable[ProbeRow], before: Mapping[str, str | None]) -> list[list[ProbeRow]]:
    """Groups the rows that have the same answer for the same reason, in the order of their first appearance.

    `before` is line → previous answer, for the lines whose answer changed.
    """
    groups: dict[Hashable, list[ProbeRow]] = {}
    for row in rows:
        groups.setdefault((answer_text(row), row.reason, row.ttl, before.get(row.line)), []).append(row)
    return list(groups.values())


PAGE = Page("/probe", "Probe", "travel_explore", build, position=21, group=Group.DIAGNOSTICS)
