"""The page Events: changed answers, health, alerts, notifications and changes of documents, one log at a time."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from nicegui import ui

from trunkline.client.answer_groups import AnswerGroup
from trunkline.console.console_state import ConsoleState
from trunkline.console.i18n import KINDS, Translator
from trunkline.console.page import Group, Page, PageContext
from trunkline.console.parts.data_table import Cell, Rows, draw_row, draw_titles
from trunkline.console.parts.formatting import document_title, domain_list, kind_name
from trunkline.console.parts.markup import html_tag, join_markup
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import format_time, parse_time
from trunkline.console.parts.state import state_of
from trunkline.console.parts.widgets import section_links, title_row
from trunkline.console.readers import read_groups
from trunkline.documents.differences import body_changes, change_text
from trunkline.results.documents import HistoryEntry, RecordedChange
from trunkline.results.logs import LoggedAlert, LoggedDelivery, LoggedStatus, LoggedSwitch

ROWS = 25
"""Entries per page."""

MAX_LINES = 8
"""Changed fields that are listed for each write; of the others only the number is shown."""

Entry = LoggedAlert | LoggedDelivery | LoggedStatus

LOGS: Mapping[str, type[Entry]] = {"standings": LoggedStatus, "alerts": LoggedAlert, "deliveries": LoggedDelivery}
"""Name of the log → type of its entries. `switches` is read in groups, and `writes` is the history."""

ABOUT = {"standings": ("address", "pool"), "alerts": ("address", "pool", "node"), "writes": tuple(KINDS)}
"""Log → kinds of documents that its entries can be about, if there are several."""


async def build(ctx: PageContext) -> None:
    """`?log=` selects the log, `?sought=` is a search text. The first page is updated live."""
    titles = {
        "switches": ctx.t("Answers"),
        "standings": ctx.t("Health"),
        "alerts": ctx.t("Alerts"),
        "deliveries": ctx.t("Notifications"),
        "writes": ctx.t("Configuration"),
    }
    log = ctx.query.get("log", "")
    log = log if log in titles else "switches"
    section_links(ctx.t("Kinds of events"), "/events?log=", titles, log)
    ctx.on_update(_Stream(ctx, log, titles[log]).update)


class _Stream:
    def __init__(self, ctx: PageContext, log: str, title: str) -> None:
        self._ctx, self._t, self._log = ctx, ctx.t, log
        self._before: int | None = None
        self._next: int | None = None
        """Where the next page begins, None after the last one."""
        self._refresh = RefreshTask(self._read)
        t = self._t
        with ui.element("section").classes("panel"):
            with title_row(title), ui.element("div").classes("row").props("role=search"):
                self._draw_filters(ctx.query.get("sought", ""))
            about = t("User") if log == "writes" else t("Object")
            with ui.element("div").classes("scroll").props("tabindex=0"), ui.element("table").classes("plain events"):
                draw_titles((t("Time"), about, t("Change"), t("Reason")))
                body = ui.element("tbody")
            self._rows = Rows[EventRow, EventRow](body, self._draw, t("No events yet."))
            with ui.element("div").classes("row pager"):
                self._up = ui.button(t("Newest events"), on_click=lambda: self._show_page(None)).props("flat")
                self._down = ui.button(t("Older events"), on_click=lambda: self._show_page(self._next)).props("flat")

    def _draw_filters(self, search_text: str) -> None:
        t = self._t
        kinds = {"": t("All kinds"), **{kind: kind_name(t, kind) for kind in ABOUT.get(self._log, ())}}
        self._kind = ui.select(kinds, label=t("Kind"), value="").classes("event-filter")
        self._kind.set_visibility(len(kinds) > 1)
        self._from, self._until = (ui.input(label).classes("event-time") for label in (t("From"), t("Until")))
        for moment_field in (self._from, self._until):
            moment_field.props("type=datetime-local stack-label step=1")
        self._search = ui.input(t("Search the log"), value=search_text).props("type=search").classes("event-filter")
        self._search.set_visibility(self._log != "writes")
        for field in (self._kind, self._from, self._until, self._search):
            field.props("dense outlined clearable debounce=100").on_value_change(lambda: self._show_page(None))
        self._kind.props(remove="clearable")

    def update(self, state: ConsoleState) -> None:
        """Updates the first page only: older entries do not change."""
        if self._before is None:
            self._refresh.request()

    def _show_page(self, before: int | None) -> None:
        self._before = before
        self._refresh.request()

    async def _read(self) -> None:
        filters = self._filters()
        rows, following = await self._ctx.call(self._ask, filters)
        if filters == self._filters():  # else the filters changed, and another run follows
            self._next = following
            self._down.set_visibility(following is not None)
            self._up.set_visibility(self._before is not None)
            self._rows.show({row: row for row in rows})

    def _filters(self) -> dict[str, Any]:
        """The current filters, as parameters of the API."""
        since, until = (parse_time(self._t, one.value) if one.value else None for one in (self._from, self._until))
        named = {} if self._log == "writes" else {"contains": self._search.value or None}
        return {"kind": self._kind.value or None, "since": since, "until": until, "before": self._before, **named}

    def _ask(self, filters: dict[str, Any]) -> tuple[Sequence[EventRow], int | None]:
        """The entries of a page, and where the next one begins."""
        client = self._ctx.client
        if self._log == "switches":
            groups, before = read_groups(lambda size: client.log(LoggedSwitch, limit=size, **filters), ROWS)
            return [answer_change(self._t, one) for one in groups], before
        read = partial(client.log, LOGS[self._log]) if self._log in LOGS else client.history
        rows = [_event(self._t, entry) for entry in read(limit=ROWS + 1, **filters)]
        return rows[:ROWS], rows[ROWS - 1].number if len(rows) > ROWS else None

    def _draw(self, row: EventRow) -> None:
        at, about = Cell(format_time(self._t, row.at), "number moment"), html_tag("div", {}, row.about)
        what = join_markup(*(html_tag("div", {"class": "answer"}, line) for line in row.what))
        draw_row(at, about, what, Cell(row.why, "quiet"))


@dataclass(frozen=True, slots=True)
class EventRow:
    """`number` increases within a log; `at` is Unix time. `about` can be markup."""

    number: int
    at: float
    about: str
    what: tuple[str, ...]
    why: str


def answer_change(t: Translator, group: AnswerGroup[LoggedSwitch]) -> EventRow:
    """A changed answer of a line, perhaps of several access domains."""
    row, line = group.row, f" · {t.line(group.row.line)}" if group.row.line else ""
    change = f"{_list(row.before)} → {_list(row.after)}"
    return EventRow(row.number, row.at, domain_list(t, group.access_domains, line), (change,), t.reason(row.reason))


def _event(t: Translator, row: Entry | HistoryEntry) -> EventRow:
    """A changed status, an alert with its contact groups, its delivery on a channel, or a write with its changes."""
    match row:
        case LoggedStatus():
            texts = [t(state_of(row).label), t("available") if row.available else t("not available")]
            texts += [t("held by the brake")] if row.held else []
            about = document_title(t, row.kind, row.key)
            return EventRow(row.number, row.at, about, (", ".join(texts),), t.reason(row.reason))
        case LoggedAlert():
            what = t.reason(row.title_reason), f"→ {_list(row.groups)}"
            return EventRow(row.number, row.at, document_title(t, row.kind, row.key), what, t.reason(row.reason))
        case LoggedDelivery():
            text = t("delivered, attempts: {count}" if row.ok else "failed, attempts: {count}", count=row.tries)
            return EventRow(row.number, row.at, f"{row.group} · {row.channel}", (text,), row.detail)
    lines = [line for change in row.changes for line in differences(t, change)]
    more = (f"+{len(lines) - MAX_LINES}",) if len(lines) > MAX_LINES else ()
    return EventRow(row.revision, row.at, row.by, (*lines[:MAX_LINES], *more), t.change_reason(row.why))


def differences(t: Translator, change: RecordedChange) -> Iterator[str]:
    """The changed fields of a document; only its name if it was created or deleted, or if its content is secret."""
    name, before, after = document_title(t, change.kind, change.key), change.before, change.after
    if before is None or after is None:
        yield f"{'+' if before is None else '-'} {name}"
        return
    found = body_changes(change.kind, before, after)
    yield from (f"~ {name} {change_text(one.field, one.before, one.after)}" for one in found)
    if not found:
        yield f"~ {name}"


def _list(names: Sequence[str]) -> str:
    return ", ".join(names) or "–"


PAGE = Page("/events", "Events", "event_note", build, position=30, group=Group.HISTORY)
