"""Asks what an imported zone file does to the records that are not in it."""

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.widgets import Text, dialog_buttons, dialog_result, named, titled_dialog


async def ask_whether_whole(t: Translator, file: str) -> bool | None:
    """Asks whether the file replaces the whole zone (True) or is added to it (False). None if the user cancelled."""
    title = t("Import {file}", file=file)
    meanings = {
        False: t("Record sets with the same name and type as in the file are replaced. All others stay."),
        True: t("Record sets that are not in the file are deleted."),
    }
    with titled_dialog(title) as dialog:
        choice = named(ui.radio({False: t("Add and replace"), True: t("Replace the zone")}, value=False), title)
        Text("p", classes="quiet").props("role=status").bind_text_from(choice, "value", meanings.get)
        _, preview_button = dialog_buttons(dialog, t("Cancel"), t("Preview"), lambda: dialog.submit(choice.value))
        preview_button.props("autofocus")
    is_whole: bool | None = await dialog_result(dialog)
    return is_whole
