"""Small elements that several pages use: texts, panels, dialogs and buttons."""

from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import wraps
from typing import Any

from nicegui import events, ui
from nicegui.elements.mixins.text_element import TextElement

from trunkline.console.i18n import Translator
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.reasons.direction import without_direction_marks

_COPY_SCRIPT = """() => {{
  const field = getHtmlElement({id});
  field.select();
  emit(document.execCommand('copy'));
}}"""
"""Copies the text of an input with `execCommand`, because the Clipboard API does not work on plain HTTP pages."""


class Text(TextElement):
    """Any HTML element with a text, which is never taken for markup: `Text("h1", "Zones")`."""

    def __init__(self, tag: str, text: str = "", classes: str = "") -> None:
        super().__init__(tag=tag, text=text)
        self.classes(classes)

    def _text_to_model_text(self, text: str) -> None:
        super()._text_to_model_text(without_direction_marks(text))


def named[E: ui.element](element: E, name: str) -> E:
    """Gives the element a name for screen readers, and returns the element."""
    # Not through `props()`, which would parse the quotes in a name.
    element.props["aria-label"] = name
    return element


def focus(element: ui.element) -> None:
    """Moves the keyboard focus to the element."""
    element.client.run_javascript(f"getHtmlElement({element.id})?.focus()")


def on_page[**P](action: Callable[P, Awaitable[object]]) -> Callable[P, Awaitable[None]]:
    """Wraps a handler so that it runs in the context of the page instead of the element that triggered it. That element
    may be redrawn while the handler runs."""
    content = ui.context.client.content

    @wraps(action)
    async def run(*args: P.args, **kwargs: P.kwargs) -> None:
        with content:
            await action(*args, **kwargs)

    return run


def search_input(label: str, on_change: Callable[[], None], value: str = "") -> ui.input:
    """An input that filters a list while the user types."""
    text_input = ui.input(label, value=value, on_change=on_change).classes("search")
    return text_input.props("clearable debounce=100 type=search")


def panel(title: str, classes: str = "") -> ui.element:
    """A section of the page with a title."""
    with ui.element("section").classes(f"panel {classes}") as section:
        Text("h2", title)
    return section


def title_row(title: str) -> ui.element:
    """The title of a section, in a row for buttons and links."""
    with ui.element("div").classes("row between") as row:
        Text("h2", title)
    return row


def section_links(label: str, url: str, sections: Mapping[str, str], current: str) -> None:
    """Links to the sections of a page. `sections` is name → title, and each link is `url` followed by the name.

    `label` is for screen readers.
    """
    with named(ui.element("nav"), label).classes("sections"):
        for name, title in sections.items():
            ui.link(title, url + name).props("aria-current=page" if name == current else "")


@contextmanager
def titled_dialog(title: str, classes: str = "", role: str = "dialog") -> Iterator[ui.dialog]:
    """Draws the content of a dialog; `dialog_result` opens it.

    The dialog belongs to the page, so it stays open when the element with its button is redrawn.
    """
    with ui.context.client.content, named(ui.dialog(), title) as dialog, ui.card().classes(f"dialog {classes}"):
        dialog.props["role"] = role
        Text("h2", title)
        yield dialog


def dialog_buttons(
    dialog: ui.dialog, cancel: str, action: str, on_click: Callable[[], object] | None = None
) -> tuple[ui.button, ui.button]:
    """Draws the two buttons at the end of a dialog, labelled `cancel` and `action`. The first closes the dialog."""
    with ui.row().classes("actions"):
        return ui.button(cancel, on_click=dialog.close).props("flat"), ui.button(action, on_click=on_click)


async def dialog_result(dialog: ui.dialog) -> Any:
    """Opens the dialog, waits for its result (None after Escape), and deletes the dialog.

    If an identical dialog is already open, as after a double click, returns None without opening a second one.
    """
    open_dialogs = [element for element in dialog.client.layout if isinstance(element, ui.dialog) and element.value]
    is_duplicate = any(_title_and_classes(other) == _title_and_classes(dialog) for other in open_dialogs)
    result = None if is_duplicate else await dialog
    if not dialog.is_deleted:  # it is deleted already if the page was closed meanwhile
        dialog.delete()
    return result


def _title_and_classes(dialog: ui.dialog) -> tuple[str, list[str]]:
    """The title of a dialog, and the classes of its card."""
    card = dialog.default_slot.children[0]
    return dialog.props["aria-label"], list(card.classes)


def copy_button(t: Translator, field: ui.element, copied: Text) -> ui.button:
    """A button that copies the content of the input `field`, and shows in `copied` whether that worked."""

    def show(done: bool) -> None:
        copied.set_text(t("Copied.") if done else t("Press Ctrl+C to copy it."))

    button = ui.button(t("Copy"), icon="content_copy").props("outline")
    return button.on("click", lambda event: show(bool(event.args)), js_handler=_COPY_SCRIPT.format(id=field.id))


def upload_button(
    t: Translator,
    label: str,
    on_upload: Callable[[events.UploadEventArguments], Awaitable[None]],
    *,
    max_size: int = MAX_BODY,
) -> ui.button:
    """A button that uploads a file. A script opens the file chooser, because browsers allow that only on a click."""

    def show_too_large() -> None:
        megabytes = max_size // 2**20
        ui.notify(t("The file is too large. The maximum is {maximum} MB.", maximum=megabytes), type="negative")

    async def receive(event: events.UploadEventArguments) -> None:
        upload.reset()
        if event.file.size() > max_size:
            show_too_large()
        else:
            await on_upload(event)

    upload = ui.upload(on_upload=on_page(receive), on_rejected=show_too_large, auto_upload=True, max_file_size=max_size)
    upload.style("display: none")
    button = ui.button(label, icon="upload_file").props("flat")
    return button.on("click", js_handler=f"() => runMethod({upload.id}, 'pickFiles', [])")


def icon_button(icon: str, label: str, on_click: Callable[[], object] | None = None) -> ui.button:
    """A round button without a text. `label` is for screen readers."""
    return named(ui.button(icon=icon, on_click=on_click), label).props("flat round dense")


def row_button(label: str, action: Callable[[], Awaitable[object]], text: str = "", icon: str = "") -> ui.button:
    """A button in a row of a table. It shows `icon` if one is given, else `text`. `label` is for screen readers."""
    if icon:
        return icon_button(icon, label, on_page(action))
    return named(ui.button(text, on_click=on_page(action)), label).props("flat dense")
