"""The change history of a document. Earlier versions can be restored into the draft."""

from __future__ import annotations

from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import changed_fields, parse_document
from trunkline.console.drafts.session import DraftSession, Update
from trunkline.console.pages.history import change_kind
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.relative_time import ago
from trunkline.console.parts.widgets import Text
from trunkline.results.documents import HistoryEntry

MAX_REVISIONS = 10
"""Revisions that are listed, the newest first."""


def draw_history(session: DraftSession, id: DocumentId) -> Update:
    """Draws the history, and reads it again after each change of documents."""
    if session.document(id) is None:
        return lambda state: None
    with ui.element("section"):
        Text("h3", session.ctx.t("Change history"))
        rows = ui.element("ul").classes("revisions")

    async def read() -> None:
        found = await session.ctx.call(session.ctx.client.history, *id, limit=MAX_REVISIONS)
        if not rows.is_deleted:
            with rows.clear():
                for row in found:
                    _draw_revision(session, id, row, found[0].revision)

    refresh = RefreshTask(read)
    return lambda state: refresh.request_for(state.revision)


def _draw_revision(session: DraftSession, id: DocumentId, row: HistoryEntry, newest: int) -> None:
    """`newest` is the latest revision of the document."""
    t = session.ctx.t
    change = next(one for one in row.changes if (one.kind, one.key) == id)
    before, after = change.before, change.after
    names = ", ".join(changed_fields(before, after)) if before and after else t(change_kind(change))
    with ui.element("li"):
        MarkupElement("div", span(f"{row.revision} · {row.by} · "), ago(t, row.at), span(f" · {names}"))
        if row.why:
            Text("div", t.change_reason(row.why), "quiet")
        if before and after:
            restore = partial(_restore, session, id, before, newest)
            ui.button(t("Restore previous version"), icon="undo", on_click=restore).props("flat dense size=sm")


async def _restore(session: DraftSession, id: DocumentId, body: Json, newest: int) -> None:
    """Restores a version into the draft. Stored bodies do not repeat the fields of the key."""
    await session.ctx.wait_for_revision(newest)
    name, _, type = id[1].partition("/")
    key = {"name": name, "type": type} if type else {"name": name}
    session.change_document(parse_document(id[0], key | body))
