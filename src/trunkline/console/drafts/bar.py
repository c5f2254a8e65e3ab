"""The bar that says what a page's draft changes, with the buttons that apply and discard it."""

from collections.abc import Callable
from dataclasses import dataclass

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.widgets import Text, named

FOCUS_AFTER_DIALOG = (
    "const focus = (tries) => document.querySelector('.q-dialog') && tries"
    " ? setTimeout(focus, 50, tries - 1) : document.querySelector('%s')?.focus(); focus(40)"
)
"""JavaScript that focuses the element with the selector %s once all dialogs are closed, or after 2 seconds. It waits
because a closing dialog returns the focus to the button that opened it, which may no longer exist."""

Handler = Callable[[], object]


@dataclass(frozen=True, slots=True)
class DraftActions:
    """The handlers of the buttons. A button without a handler is never shown.

    `keep_mine` and `use_theirs` resolve conflicts with the changes of other users.
    """

    review: Handler
    discard: Handler
    keep_mine: Handler
    use_theirs: Handler | None = None


@dataclass(frozen=True, slots=True)
class DraftStatus:
    """What the bar shows."""

    summary: str
    """Describes the draft."""
    conflict: str
    """Describes the conflicting changes of other users."""
    has_changes: bool
    is_outdated: bool
    """Whether the draft has conflicts, so that it cannot be applied as it is."""
    may_keep_mine: bool = True


class DraftBar:
    """The bar of a draft. It is hidden while it has no text to show. `classes` are CSS classes for its element."""

    def __init__(self, t: Translator, actions: DraftActions, classes: str = "") -> None:
        self._actions = actions
        with named(ui.element("section"), t("Draft")).classes(f"draft-bar {classes}") as self._bar:
            with ui.element("div").props("role=status"):
                self._summary = Text("p")
                self._conflict = Text("p", classes="refused")
            with ui.element("div").classes("row"):
                self._keep_mine = ui.button(t("Keep my changes"), on_click=actions.keep_mine).props("flat")
                self._use_theirs = ui.button(t("Use their version"), on_click=actions.use_theirs).props("flat")
                self._discard = ui.button(t("Discard"), on_click=actions.discard).props("flat")
                self._review = ui.button(t("Review and apply"), on_click=actions.review)

    def show(self, status: DraftStatus) -> None:
        """Updates the texts and buttons."""
        self._bar.set_visibility(bool(status.summary or status.conflict))
        self._summary.set_text(status.summary)
        self._conflict.set_text(status.conflict)
        self._keep_mine.set_visibility(status.is_outdated and status.may_keep_mine)
        self._use_theirs.set_visibility(status.is_outdated and self._actions.use_theirs is not None)
        self._discard.set_visibility(status.has_changes)
        self._review.set_visibility(status.has_changes and not status.is_outdated)

    def focus(self) -> None:
        """Moves the keyboard focus to the next step: the review of the draft, or else the undo of the last write."""
        selector = f"#{self._review.html_id}" if self._bar.visible and self._review.visible else ".toast button"
        self._bar.client.run_javascript(FOCUS_AFTER_DIALOG % selector)
