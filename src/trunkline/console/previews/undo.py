"""Undoes one revision after a preview. The node decides what an undo changes."""

from collections.abc import Sequence

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.widgets import dialog_result, titled_dialog
from trunkline.console.previews.confirm import confirm_write, draw_left_out_count, draw_warning
from trunkline.errors import DocumentError, Problem

MAX_LISTED_CONFLICTS = 10


async def undo_revision(ctx: PageContext, revision: int) -> bool:
    """Undoes the revision after a preview, and returns whether it was undone. If later changes prevent the undo, a
    dialog lists those changes. Raises TrunklineError."""
    try:
        plan = await ctx.call(ctx.client.plan_undo, revision)
    except DocumentError as error:
        await _show_conflicts(ctx.t, revision, error.problems)
        return False
    reason = ctx.t("undo of revision {n}", n=revision)
    return await confirm_write(ctx, plan, ctx.client.undo, revision, reason=reason)


async def _show_conflicts(t: Translator, revision: int, conflicts: Sequence[Problem]) -> None:
    with titled_dialog(t("Revision {n} cannot be undone", n=revision), role="alertdialog") as dialog:
        for conflict in conflicts[:MAX_LISTED_CONFLICTS]:
            draw_warning(t.located_problem(conflict))
        draw_left_out_count(t, len(conflicts) - MAX_LISTED_CONFLICTS)
        with ui.element("div").classes("actions"):
            ui.button(t("Close"), on_click=dialog.close).props("autofocus")
    await dialog_result(dialog)
