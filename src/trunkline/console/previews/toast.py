"""The message that follows every write, with the button that undoes it."""

from __future__ import annotations

from nicegui import ui

from trunkline.console.page import PageContext, browser_storage
from trunkline.console.parts.widgets import Text, icon_button, named, on_page
from trunkline.console.previews.undo import undo_revision
from trunkline.console.unsaved_input import LAST_WRITE
from trunkline.results.documents import ApplyResult


class UndoToast:
    """Offers to undo the page's last write. It stays until the user closes it, writes again or leaves the page."""

    def __init__(self, ctx: PageContext) -> None:
        self._ctx = ctx
        self._page = ui.context.client
        self._is_undoing = False
        self._region = ui.element("div").props("aria-live=polite")
        ctx.on_written.append(self._follow)
        # A revision is stored if the previous page made a write, and then opened this page.
        if revision := browser_storage().pop(LAST_WRITE, None):
            self._show(revision, is_undoable=True)

    def _follow(self, result: ApplyResult) -> None:
        # A write without changes returns the current revision, which may be another user's and must not be undone.
        if result.documents:
            self._show(result.revision, is_undoable=result.undoable)
            self._page.storage[LAST_WRITE] = result.revision if result.undoable else None

    def _show(self, revision: int, *, is_undoable: bool) -> None:
        t = self._ctx.t
        with self._region.clear(), named(ui.element("section"), t("Last change")).classes("toast"):
            Text("span", t("Applied as revision {revision}.", revision=revision))
            if is_undoable:
                ui.button(t("Undo"), icon="undo", on_click=on_page(lambda: self._undo(revision))).props("flat no-wrap")
            icon_button("close", t("Dismiss"), self._close)

    def _close(self) -> None:
        self._page.storage.pop(LAST_WRITE, None)
        self._region.clear()

    async def _undo(self, revision: int) -> None:
        """Undoes the revision after a preview. A second click is ignored while the undo runs."""
        if self._is_undoing:
            return
        self._is_undoing = True
        try:
            await undo_revision(self._ctx, revision)
        finally:
            self._is_undoing = False
