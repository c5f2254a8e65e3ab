"""Changes of the line table. Their effects are shown before the user applies them: failed safety checks, clients that
change lines, changed answers."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import TypeVar

from nicegui import ui

from trunkline.client import Json
from trunkline.client.line_table import Progress
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.confirm import draw_rest, draw_warning
from trunkline.console.parts.data_table import Cell, draw_row, draw_table
from trunkline.console.parts.formatting import line_title
from trunkline.console.parts.markup import MarkupElement, item
from trunkline.console.parts.widgets import Text, dialog_buttons, dialog_result, titled_dialog
from trunkline.errors import TrunklineError
from trunkline.results.line_table import DomainImpact, JobStatus, LineImpact, Used

T = TypeVar("T")

LOOK = 0.2
"""Seconds between two updates of the progress."""

MAX_LISTED = 12
"""Lines and access domains that are listed; of the others only the number is shown."""


Change = Callable[[dict[str, Json], Progress], JobStatus | Used]
"""A change of the line table. With the parameter `plan` it only returns its effects.

Otherwise the parameters are `anyway` (in spite of failed safety checks), `why`, and `follows` (the table that the plan
was made for). It blocks, reports its progress, and raises TrunklineError.
"""


async def confirm_change(ctx: PageContext, title: str, change: Change) -> bool:
    """Shows the preview and applies the change if the user agrees. Returns whether it was applied."""
    t = ctx.t
    with titled_dialog(title, "form-dialog") as dialog:
        dialog.props("persistent")
        steps = _Steps(t)
        outcome = ui.element("div").classes("outcome")
        why = ui.input(t("Reason (saved with the table)")).props("autocomplete=off").classes("wide")
        leave, go = dialog_buttons(dialog, t("Cancel"), t("Apply"))

    async def plan() -> None:
        planned = await steps.of(ctx, partial(change, {"plan": True}))
        if not isinstance(planned, JobStatus):
            return
        with outcome:
            draw_outcome(t, planned)
        if anyway := bool(planned.faults):
            go.set_text(t("Apply in spite of failed checks")).props("color=negative")
        go.on_click(partial(use, {"anyway": anyway, "follows": planned.follows}))
        for element in (why, go):
            element.set_visibility(True)

    async def use(options: Mapping[str, Json]) -> None:
        for element in (go, leave):
            element.disable()
        done = await steps.of(ctx, partial(change, {**options, "why": why.value}))
        if isinstance(done, Used) or (done and done.state == "done"):
            dialog.submit(True)
            return
        leave.enable()
        if done is not None:  # a safety check failed only now, because something else changed meanwhile
            with outcome.clear():
                draw_outcome(t, done)

    for element in (why, go):
        element.set_visibility(False)
    ui.timer(0, plan, once=True)
    return bool(await dialog_result(dialog))


class _Steps:
    """The progress of a change, and its error."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._now: tuple[str, int, int] = ("waiting", 0, 0)
        self._status = Text("p", "", "quiet").props("role=status")
        self._refused = Text("p", "", "refused").props("role=alert")
        self._timer = ui.timer(LOOK, self._show, active=False)

    async def of(self, ctx: PageContext, action: Callable[[Progress], T]) -> T | None:
        """Runs a step and returns its result; shows the error and returns None if it failed."""
        self._timer.activate()
        try:
            return await ctx.call(action, self._report)
        except TrunklineError as error:
            self._refused.set_text(self._t.refusal(error))
            return None
        finally:
            self._timer.deactivate()
            self._status.set_text("")

    def _report(self, step: str, done: int, of: int) -> None:
        self._now = step, done, of

    def _show(self) -> None:
        step, done, of = self._now
        self._status.set_text(f"{step_text(self._t, step)} {100 * done // of} %" if of else step_text(self._t, step))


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
        Text("p", t("{file} was read as {format}. Rows: {count}", file=result.file, format=result.format, count=count))
    for fault in result.faults:
        draw_warning(t("Safety check failed: {fault}", fault=fault), "refused")
    for notice in result.notices:
        draw_warning(notice)
    _draw_lines(t, result.moved.lines if result.moved else ())
    _draw_domains(t, result.moved.access_domains if result.moved else ())


def _draw_lines(t: Translator, lines: Sequence[LineImpact]) -> None:
    if not lines:
        Text("p", t("No client changes lines."))
        return
    Text("h3", t("Clients that change lines"))
    titles = t("Line"), t("IPv4 addresses"), t("IPv6 /48 networks")
    with draw_table(titles, name=t("Clients that change lines"), numbers=titles[-2:]):
        for row in lines[:MAX_LISTED]:
            counts = counts_text(row.v4_gained, row.v4_lost), counts_text(row.v6_gained, row.v6_lost)
            draw_row(Cell(line_title(t, row.line), "", "th"), *(Cell(one, "number") for one in counts))
    draw_rest(t, len(lines) - MAX_LISTED)


def _draw_domains(t: Translator, domains: Sequence[DomainImpact]) -> None:
    if not domains:
        Text("p", t("No DNS answers change."))
        return
    Text("h3", t("Answers that change"))
    MarkupElement("ul", *(item(t.reason(row.reason)) for row in domains[:MAX_LISTED]))
    draw_rest(t, len(domains) - MAX_LISTED)


def counts_text(gained: int, lost: int) -> str:
    """`+1,024 −256`, or a dash without changes."""
    return " ".join(f"{sign}{count:,}" for sign, count in (("+", gained), ("−", lost)) if count) or "–"
