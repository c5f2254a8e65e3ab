"""The page History: who changed what, when and why, and rollback to any revision."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from nicegui import ui

from trunkline.console.i18n import KINDS, Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.confirm import confirm_write, draw_rest
from trunkline.console.parts.data_table import Cell, Rows, draw_row, draw_table
from trunkline.console.parts.formatting import document_title
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.widgets import Text, named, on_page
from trunkline.documents.differences import FieldChange, body_changes, value_text
from trunkline.results.documents import HistoryEntry, RecordedChange

ROWS = 25
"""Writes per page."""

MAX_SHOWN = 5
"""Documents that are listed at once; the others can be expanded."""

MAX_LISTED = 50
"""Documents that are read and listed at most; of the others only the number is shown."""

TIME_SPANS = {3600: "Last hour", 86_400: "Last 24 hours", 604_800: "Last 7 days", 2_592_000: "Last 30 days"}
"""Seconds → label."""

SIGNS = {"created": "+", "changed": "~", "deleted": "−"}


async def build(ctx: PageContext) -> None:
    """Builds the page; new revisions appear live."""
    t = ctx.t
    Text(
        "p", t("Each change creates a revision. A rollback creates a new one, so the history stays complete."), "quiet"
    )
    if ctx.has_role("operator"):
        Text("p", t("A rollback does not change overrides and tokens."), "quiet")
    history = _History(ctx)
    ctx.on_update(lambda state: history.refresh.request_for(state.revision))


class _History:
    """The list of writes. Its first page is updated live."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx, self._t, t = ctx, ctx.t, ctx.t
        self.refresh = RefreshTask(self._read)
        self._page_starts: list[int | None] = [None]
        kinds = {"": t("All kinds"), **{kind: t(title) for kind, title in KINDS.items()}}
        time_spans = {0: t("All time"), **{seconds: t(label) for seconds, label in TIME_SPANS.items()}}
        with ui.element("section").classes("panel filters").props("role=search"):
            self._kind = ui.select(kinds, label=t("Kind"), value="")
            self._key = ui.input(t("Full name")).props("debounce=400 clearable")
            self._by = ui.input(t("User")).props("debounce=400 clearable")
            self._time_span = ui.select(time_spans, label=t("Time"), value=0)
        for field in (self._kind, self._key, self._by, self._time_span):
            field.on_value_change(lambda: self._show_page([None]))
        with ui.element("section").classes("panel"):
            self._rows = Rows(ui.element("ol").classes("history"), self._draw, t("No changes found."))
            with ui.element("div").classes("row pager"):
                self._newer = ui.button(t("Newer"), icon="chevron_left")
                self._newer.on_click(lambda: self._show_page(self._page_starts[:-1])).props("flat dense")
                self._older = ui.button(t("Older")).props("flat dense icon-right=chevron_right")
                self._older.on_click(lambda: self._show_page([*self._page_starts, min(self._rows.current)]))

    def _show_page(self, starts: list[int | None]) -> None:
        self._page_starts = starts
        self.refresh.request()

    async def _read(self) -> None:
        filters = self._filters()
        since = time.time() - self._time_span.value if self._time_span.value else None
        found = await self._ctx.call(
            self._ctx.client.history, limit=ROWS + 1, changes=MAX_LISTED, since=since, **filters
        )
        if filters != self._filters():  # the filters changed, and another run follows
            return
        self._newer.set_enabled(len(self._page_starts) > 1)
        self._older.set_enabled(len(found) > ROWS)
        self._rows.show({write.revision: write for write in found[:ROWS]})

    def _filters(self) -> dict[str, Any]:
        """The current filters, as parameters of the API."""
        key, by = ((field.value or "").strip() or None for field in (self._key, self._by))
        return {"kind": self._kind.value or None, "key": key, "by": by, "before": self._page_starts[-1]}

    def _draw(self, revision: int) -> Callable[[HistoryEntry], object]:
        t, write = self._t, self._rows.current[revision]
        with ui.element("li"):
            with ui.element("div").classes("history-entry"):
                Text("span", str(revision), "revision number")
                with ui.element("div"):
                    why = t.change_reason(write.why) or t("no reason given")
                    Text("span", why, "name" if write.why else "quiet")
                    MarkupElement("span", span(f"{write.by} · "), ago(t, write.at), classes="quiet block")
                back = ui.button(t("Roll back to this revision"), icon="history").props("flat dense")
                back.on_click(on_page(partial(self._roll_back, revision)))
                named(back, t("Roll back to revision {n}", n=revision))
            self._draw_changes(write)
        may_roll_back = self._ctx.has_role("operator")
        return lambda write: back.set_visibility(may_roll_back and revision < self._ctx.state.revision)

    def _draw_changes(self, write: HistoryEntry) -> None:
        t, rest = self._t, len(write.changes) + write.left_out - MAX_SHOWN
        for change in write.changes[:MAX_SHOWN]:
            _draw_change(t, change)
        if len(write.changes) > MAX_SHOWN:
            with ui.element("details"):
                Text("summary", t("… and {count} more", count=rest))
                for change in write.changes[MAX_SHOWN:]:
                    _draw_change(t, change)
                draw_rest(t, write.left_out)

    async def _roll_back(self, revision: int) -> None:
        t, client = self._t, self._ctx.client
        plan, why = await self._ctx.call(client.plan_rollback, revision), t("rollback to revision {n}", n=revision)
        if await confirm_write(self._ctx, plan, client.rollback, revision, reason=why, expected=plan.revision):
            ui.notify(t("Rolled back to revision {n}.", n=revision), type="positive")


def _draw_change(t: Translator, change: RecordedChange) -> None:
    kind, found = change_kind(change), differences(change)
    with ui.element("details"):
        with ui.element("summary"):
            Text("span", SIGNS[kind], f"sign {kind}").props("aria-hidden=true")
            Text("span", f"{document_title(t, change.kind, change.key)} · {t(kind)}")
        if not found:
            Text("p", t("The history does not show its content."), "quiet")
            return
        with draw_table((t("Field"), t("Before"), t("After"))):
            for field, *sides in found:
                draw_row(field, *(Cell(text or "–", "answer" if text else "quiet") for text in sides))


def change_kind(change: RecordedChange) -> str:
    """`created`, `changed` or `deleted`."""
    if change.before is None:
        return "created"
    return "deleted" if change.after is None else "changed"


def differences(change: RecordedChange) -> list[tuple[str, str, str]]:
    """The changed fields, as in previews: the dotted path, and the values before and after, empty if there is none."""
    found = body_changes(change.kind, change.before, change.after)
    return [(one.field, _text(one, one.before), _text(one, one.after)) for one in found]


def _text(change: FieldChange, value: object) -> str:
    """A list item without fields of its own is shown by its name."""
    if value is None:
        return ""
    return value_text(value) if value != {} else change.field.rpartition(".")[2]


PAGE = Page("/history", "History", "history", build, position=31, group=Group.HISTORY)
