"""The message that follows every write, with the button that undoes it."""

from collections.abc import Sequence

from nicegui import ui

from trunkline.console.page import PageContext, browser_storage
from trunkline.console.parts.widgets import Text, icon_button, named, on_page
from trunkline.console.previews.confirm import draw_left_out_count, draw_warning
from trunkline.console.previews.undo import undo_revision
from trunkline.console.unsaved_input import LAST_WARNINGS, LAST_WRITE, SHOWN_WARNINGS
from trunkline.results.documents import ApplyResult

MAX_WARNINGS = 3
"""The most warnings that the message shows."""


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
            self._show(revision, browser_storage().pop(LAST_WARNINGS, []), is_undoable=True)

    def _follow(self, result: ApplyResult) -> None:
        # A write without changes returns the current revision, which may be another user's and must not be undone.
        if result.documents or result.sets_active_member:
            shown = self._page.storage.pop(SHOWN_WARNINGS, ())
            warnings = [
                self._ctx.t.located_problem(warning) for warning in result.warnings if str(warning) not in shown
            ]
            self._page.storage[LAST_WARNINGS] = warnings
            self._show(result.revision, warnings, is_undoable=result.undoable)
            self._page.storage[LAST_WRITE] = result.revision if result.undoable else None

    def _show(self, revision: int, warnings: Sequence[str], *, is_undoable: bool) -> None:
        t = self._ctx.t
        with self._region.clear(), named(ui.element("section"), t("Last change")).classes("toast"):
            with ui.element("div"):
                Text("span", t("Applied as revision {revision}.", revision=revision))
                for warning in warnings[:MAX_WARNINGS]:
                    draw_warning(warning)
                draw_left_out_count(t, len(warnings) - MAX_WARNINGS)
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
