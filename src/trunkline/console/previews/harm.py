"""The red warnings of a preview that say which names a change harms, and the input in which the user confirms it."""

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager

from nicegui import ui

from trunkline.client import refusing_harm
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import MarkupElement, html_tag, icon, span
from trunkline.console.parts.widgets import dialog_buttons, dialog_result, titled_dialog
from trunkline.errors import HarmRefused
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import Plan
from trunkline.results.harm import Harm, confirms

MAX_EXAMPLES = 3


def draw_harm(t: Translator, harm: Harm | None) -> None:
    """Draws a warning for each kind of harm. As examples, it lists the harmed names that get the most queries."""
    for group in harm.groups if harm else ():
        parts = [html_tag("strong", {}, t.sentence(group.reason))]
        if group.count > 1:
            ellipsis = " …" if len(group.examples) > MAX_EXAMPLES else ""
            parts.append(span(t(", ").join(group.examples[:MAX_EXAMPLES]) + ellipsis, "block"))
        if group.count and group.rate is None:
            parts.append(span(t("Queries for plain records are not counted."), "block"))
        MarkupElement("div", icon("error"), html_tag("div", {}, *parts), classes="harm").props("role=alert")


def _only_ends_orders(harm: Harm) -> bool:
    return all(group.effect == "no_order" for group in harm.groups)


def confirmation_of(harm: Harm) -> str:
    """What the user types to confirm the harm. If it only ends the orders of others, that is one of their servers."""
    if _only_ends_orders(harm):
        servers = (name for group in harm.groups for name in dict(group.reason.parameters).get("names", ()))
        return str(next(servers, harm.confirmation))
    return harm.confirmation


def guard_by_typing(
    t: Translator, expected: str, button: ui.button, confirm: Callable[[], object], synonyms: Collection[str] = ()
) -> ui.input:
    """Draws an input in which the user must type `expected` or one of its `synonyms`, and returns the input.

    Only after the user has typed that text does a click on `button`, or Enter in the input, call `confirm`.
    """
    typed_input = ui.input(t("Type “{name}” to confirm", name=expected)).props("autofocus autocomplete=off")

    def is_confirmation(typed: str) -> bool:
        return any(confirms(typed, text) for text in (expected, *synonyms))

    def confirm_if_typed() -> None:
        if is_confirmation(typed_input.value):
            confirm()

    button.props("color=negative").on_click(confirm_if_typed)
    button.bind_enabled_from(typed_input, "value", backward=is_confirmation)
    typed_input.on("keydown.enter", confirm_if_typed)
    button_row = next(button.ancestors())
    typed_input.classes("why").move(button_row, target_index=0)  # so that the input stays in view with the buttons
    return typed_input


@contextmanager
def as_previewed(plan: Plan) -> Iterator[None]:
    """The node refuses a write in this block that changes other objects or versions than the plan, or does other harm.
    So it also refuses a second write."""
    try:
        with refusing_harm(plan.harm, previewed=plan.digest):
            yield
    except HarmRefused as error:
        raise HarmRefused(reason_of(error).with_remedy(Reason("preview_again"))) from None


async def confirm_harm(t: Translator, harm: Harm | None, action: str) -> bool:
    """Whether a form may write its change.

    If the change does harm, asks the user to confirm it in a dialog whose button is labelled `action`.
    """
    if harm is None:
        return True
    title = t("Confirm the outage") if harm.count else t("Confirm the loss of settings")
    if _only_ends_orders(harm):
        title = t("Confirm the end of another user's order")
    with titled_dialog(title, "plan", role="alertdialog") as dialog:
        draw_harm(t, harm)
        _, button = dialog_buttons(dialog, t("Back"), action)
        guard_by_typing(t, confirmation_of(harm), button, lambda: dialog.submit(True))
    return bool(await dialog_result(dialog))
