"""The inputs that the dialogs for drains, forced states and silences share."""

from collections.abc import Callable

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.relative_time import HOUR
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason, text

OFFERED_HOURS = (1, 2, 4, 24, 168)

NO_END = 0
"""The duration of an override that lasts until an operator ends it."""


def draw_reason(t: Translator, fields: Fields) -> Callable[[], str]:
    """Draws the input for the reason, in which Enter submits the form. Returns a function that reads the reason; that
    function raises DocumentError if it is empty."""
    reason_input = fields.text("reason", t("Reason (visible to all users)")).props("autofocus")
    submit_on_enter(reason_input, fields)

    def read() -> str:
        reason: str = reason_input.value.strip()
        if not reason:
            raise input_error("reason", text(t("Say why, so that others know when it may end.")))
        return reason

    return read


def submit_on_enter(control: ui.element, fields: Fields) -> None:
    """Makes Enter in this input submit the form. An Enter that only confirms text in an input method (IME) does not."""
    control.on("keydown.enter", fields.submit, js_handler="(event) => event.isComposing || emit()")


def durations(t: Translator) -> dict[int, str]:
    """The offered durations: seconds → label."""
    return {hours * HOUR: t("{hours} h", hours=hours) for hours in OFFERED_HOURS}


def input_error(field: str, reason: Reason) -> DocumentError:
    """An error that the form shows at the input of this field."""
    return DocumentError([Problem(place="", field=field, reason=reason)])
