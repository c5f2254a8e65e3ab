"""The page Probe: queries the DNS port for each line and highlights answers that changed, and explains them.

Lines that get the same answer for the same reason share one row. The user can expand the row to see those lines.
"""

import time
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from nicegui import ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.diagnostics.explanation import EXPLAIN_VIEW, ExplainView, explanation_url
from trunkline.console.diagnostics.query_form import Inquiry, QueryForm, Question, first_question, set_page_url
from trunkline.console.diagnostics.regions import RegionGrid, answer_text
from trunkline.console.i18n import Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, ListPager, TableRows, draw_titles
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.widgets import Text
from trunkline.documents.line_names import names_of_line
from trunkline.documents.values.words import has_words
from trunkline.errors import TrunklineError
from trunkline.results.diagnostics import ProbeRow

REPEAT_INTERVAL = 3.0
"""Seconds between two runs while "Repeat" is on."""

ROWS_PER_PAGE = 50
"""Rows per page: enough for all lines of a usual probe."""


class SameAnswer(NamedTuple):
    """The rows of lines that get the same answer. `previous` is their earlier answer; None if it has not changed."""

    rows: Sequence[ProbeRow]
    previous: str | None
    question: Question


async def build(ctx: PageContext) -> None:
    """Builds the page, which has three views of one question. Only the open view asks the node."""
    _Probe(ctx, await first_question(ctx))


class _Probe:
    def __init__(self, ctx: PageContext, question: Question) -> None:
        self._ctx = ctx
        self._t = ctx.t
        t = ctx.t
        self._baseline = ProbeRun()
        self._compared: tuple[str, str] | None = None
        """The name and type that were queried for `_baseline`, the run with which later runs are compared. None if the
        next run starts a new comparison."""
        self._explain_task = RefreshTask(lambda: self._explanation.ask())
        with ui.element("div").classes("panel"):
            with ui.element("div").classes("row query-row"):
                self._question = QueryForm(ctx, question, self._start)
                query_button = ui.button(t("Query again"), icon="refresh", on_click=self._start)
                repeat_switch = ui.switch(t("Repeat every {count} s", count=int(REPEAT_INTERVAL)))
            with ui.element("div") as outcome:
                self._status = Text("p", t("Querying …"), "quiet message").props("role=status")
                self._inquiry = Inquiry(ctx, self._ask)
            repeat_timer = ui.timer(REPEAT_INTERVAL, self._inquiry.request, active=False)
            repeat_switch.bind_value_to(repeat_timer, "active")
        self._probe_controls = query_button, repeat_switch, outcome
        self._draw_views()
        self._show_controls()
        ctx.on_update(self._explain_again)

    def _draw_views(self) -> None:
        ctx = self._ctx
        t = self._t
        with ui.tabs().props("align=left no-caps") as tabs:
            by_line = ui.tab("lines", t("By line"))
            by_region = ui.tab("places", t("By region"))
            explain = ui.tab(EXPLAIN_VIEW, t("Explain"))
        requested_view = ctx.query.get("view")
        initial_view = requested_view if requested_view in ("places", EXPLAIN_VIEW) else "lines"
        self._views = ui.tab_panels(tabs, value=initial_view).classes("panel views").props("keep-alive")
        self._explained_steps = ui.element("div")
        with self._views:
            with ui.tab_panel(by_line):
                search_field = ui.input(t("Find a line")).props("outlined dense clearable type=search")
                self._table = LineTable(t)
                search_field.classes("find-line").on_value_change(lambda event: self._table.search(event.value or ""))
            with ui.tab_panel(by_region):
                self._region_grid = RegionGrid(ctx)
            with ui.tab_panel(explain):
                request = self._explain_task.request
                self._explanation = ExplainView(ctx, self._question, self._explained_steps, request)
        self._views.on_value_change(self._request)

    @property
    def _is_explaining(self) -> bool:
        return bool(self._views.value == EXPLAIN_VIEW)

    def _show_controls(self) -> None:
        self._explained_steps.set_visibility(self._is_explaining)
        for control in self._probe_controls:
            control.set_visibility(not self._is_explaining)

    def _explain_again(self, state: ConsoleState) -> None:
        if self._is_explaining and not (state.error or self._explanation.shows_the_past):
            self._explain_task.request()

    def _start(self) -> None:
        """Starts a new comparison: changes are reported relative to the next run."""
        self._compared = None
        self._request()

    def _request(self) -> None:
        self._show_controls()
        if self._is_explaining:
            self._explanation.show_in_url()
            self._explain_task.request()
            return
        view = "places" if self._views.value == "places" else ""
        set_page_url("/probe", {"name": self._question.name, "type": self._question.type, "view": view})
        self._inquiry.request()

    async def _ask(self) -> None:
        if self._is_explaining:
            return
        name = self._question.name
        type = self._question.type
        if not name:
            self._status.set_text(self._t("No access domains yet: enter a domain name."))
            return
        if self._views.value == "places":
            await self._region_grid.query(name, type)
        revision = self._ctx.state.revision
        try:
            rows = await self._ctx.call(self._ctx.client.probe, name, type)
        except TrunklineError:
            if (name, type) != self._compared:  # the table has the answers for another name
                self._status.set_text("")
                self._table.show(ProbeRun({}, revision, time.time()), self._baseline, Question(name, type))
            raise
        run = ProbeRun({row.line: row for row in rows}, revision, time.time())
        if (name, type) != self._compared:
            self._baseline = run
            self._compared = name, type
        self._show(run, Question(name, type))

    def _show(self, run: ProbeRun, question: Question) -> None:
        t = self._t
        previous_answers = [self._baseline.previous_answer(row, run.revision) for row in run.rows.values()]
        changed_count = sum(answer is not None for answer in previous_answers)
        since = format_time(t, self._baseline.at, "%H:%M:%S")
        lines = t("{count} lines queried through the DNS port", count=len(run.rows))
        if changed_count:
            changes = t("{count} answers changed since {time}", count=changed_count, time=since)
            self._status.classes(add="has-changes")
        else:
            changes = t("the same answers as at {time}", time=since)
            self._status.classes(remove="has-changes")
        self._status.set_text(f"{lines} · {changes}")
        self._table.show(run, self._baseline, question)


class LineTable:
    """The table of answers by line. A row is updated in place, and is redrawn only if its set of lines changes."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._run = ProbeRun()
        self._baseline = ProbeRun()
        self._question = Question("", "A")
        self._search_text = ""
        with ui.element("div").classes("scroll"), ui.element("table").classes("plain probe"):
            Text("caption", t("Answers by line"), "visually-hidden")
            titles = t("Line"), t("Client"), t("Answer"), t("Reason"), t("TTL"), t("ECS scope"), t("ms")
            draw_titles(titles, numbers=titles[-3:])
            self._rows = TableRows[object, SameAnswer](ui.element("tbody"), self._cells, draw=_highlight_changes)
        self._pager = ListPager[SameAnswer](t, self._show_page, ROWS_PER_PAGE)
        self._empty_note = Text("p", t("No matching lines."), "quiet").set_visibility(False)

    def show(self, run: ProbeRun, baseline: ProbeRun, question: Question) -> None:
        """Shows the results of `run`, and highlights the answers that differ from those of `baseline`."""
        self._run = run
        self._baseline = baseline
        self._question = question
        self._draw()

    def search(self, text: str) -> None:
        """Shows only rows that contain the text in any column."""
        self._search_text = text.casefold().strip()
        self._draw(restart=True)

    def _draw(self, *, restart: bool = False) -> None:
        matches = [row for row in self._run.rows.values() if has_words(self._row_text(row), self._search_text)]
        previous_by_line = {row.line: self._baseline.previous_answer(row, self._run.revision) for row in matches}
        # The default line comes first in its group, because it describes the group best.
        groups = [
            sorted(group, key=lambda row: row.line != "default") for group in same_answers(matches, previous_by_line)
        ]
        answers = [SameAnswer(group, previous_by_line[group[0].line], self._question) for group in groups]
        self._pager.show(answers, restart=restart)
        self._empty_note.set_visibility(bool(self._run.rows) and not matches)

    def _row_text(self, row: ProbeRow) -> str:
        words = (
            *names_of_line(row.line),
            self._t.line(row.line),
            self._t.clients(row.line, row.regions),
            row.asker,
            answer_text(row),
            self._t.reason(row.reason),
        )
        return " ".join(words).casefold()

    def _show_page(self, groups: Sequence[SameAnswer]) -> None:
        self._rows.show({tuple(row.line for row in group.rows): group for group in groups})

    def _cells(self, group: SameAnswer) -> tuple[Cell, ...]:
        t = self._t
        rows, previous_answer, question = group
        row = rows[0]
        scopes = {member.scope for member in rows}
        previous = "" if previous_answer is None else t("was {answer}", answer=previous_answer or t("no records"))
        answer = join_markup(span(answer_text(row) or t("no records"), "answer"), span(previous, "previous"))
        max_milliseconds = max(
            (member.milliseconds for member in rows if member.milliseconds is not None), default=None
        )
        lines = [member.line for member in rows]
        title = span(t.clients(row.line, row.regions)) if row.regions else _line_names(t, lines)
        return (
            Cell(title, tag="th"),
            Cell("" if len(rows) > 1 else row.asker, "mono", title=t("Client")),
            Cell(answer, "answer-cell"),
            Cell(join_markup(t.sentence(row.reason), " ", _explain_link(t, question, row)), "because"),
            Cell("" if row.ttl is None else str(row.ttl), "number", title=t("TTL")),
            Cell("" if row.scope is None or len(scopes) > 1 else f"/{row.scope}", "number", title=t("ECS scope")),
            Cell("" if max_milliseconds is None else f"{max_milliseconds:.1f}", "number", title=t("ms")),
        )


def _explain_link(t: Translator, question: Question, row: ProbeRow) -> Markup:
    """The link to the explanation of a row's answer; empty for a line without a known client."""
    if not row.asker:
        return Markup()
    url = explanation_url({"name": question.name, "type": question.type, "from": row.asker})
    return html_tag("a", {"href": url, "class": "explain-link"}, t("Explain"))


def _line_names(t: Translator, lines: Sequence[str]) -> Markup:
    title, *others = map(t.line, lines)
    codes = span(", ".join(lines), "code quiet mono")
    if not others:
        return join_markup(span(title), span(codes))
    more = html_tag("summary", {}, t("and {count} more lines", count=len(others)))
    return join_markup(span(title), html_tag("details", {}, more, span(", ".join(others), "line-names"), codes))


def _highlight_changes(key: object) -> Callable[[SameAnswer], object]:
    """Returns the update function for the row that is being drawn. That function highlights the row while its answer
    differs from the earlier answer."""
    row = ui.context.slot.parent
    return lambda group: row.classes(replace="" if group.previous is None else "updated")


@dataclass(frozen=True, slots=True)
class ProbeRun:
    """The results of one probe (line → row), the revision from which the node answered, and the Unix time."""

    rows: Mapping[str, ProbeRow] = frozendict()
    revision: int = 0
    at: float = 0.0

    def previous_answer(self, row: ProbeRow, revision: int) -> str | None:
        """The answer that the line of `row` got in this run, if that differs from the answer in `row`; else None.

        `row` is from a later run, which was answered from `revision`.

        A different address with the same reason and revision comes from rotation or weights and does not count as a
        change.
        """
        earlier_row = self.rows.get(row.line)
        if earlier_row is None or answer_text(earlier_row) == answer_text(row):
            return None
        same_reason = earlier_row.reason == row.reason and earlier_row.rcode == row.rcode
        return None if same_reason and revision == self.revision else answer_text(earlier_row)


def same_answers(rows: Iterable[ProbeRow], before: Mapping[str, str | None]) -> list[list[ProbeRow]]:
    """Groups the rows that have the same answer for the same reason, in the order of their first appearance.

    `before` is line → previous answer, for the lines whose answer changed.
    """
    groups: dict[Hashable, list[ProbeRow]] = {}
    for row in rows:
        group_key = (answer_text(row), row.reason, row.ttl, before.get(row.line))
        groups.setdefault(row.regions or group_key, []).append(row)
    return list(groups.values())


PAGE = Page(
    "/probe",
    "Probe",
    "travel_explore",
    build,
    position=21,
    group=Group.DIAGNOSTICS,
    parts={"Explain": explanation_url({})},
)
