"""Chosen values, each with a button that removes it."""

from collections.abc import Callable, Iterable
from functools import partial

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.parts.data_table import Rows


class Chips:
    """A list of removable chips.

    A value keeps its element across updates, because the framework ignores a click on an element that was replaced.
    """

    def __init__(self, t: Translator, label_of: Callable[[str], str], remove: Callable[[str], None]) -> None:
        self._t = t
        self._label_of = label_of
        self._remove = remove
        self._rows = Rows[str, None](ui.element("div").classes("chips"), self._draw)

    def show(self, values: Iterable[str]) -> None:
        """Shows these values in this order."""
        self._rows.show(dict.fromkeys(values))

    def _draw(self, value: str) -> None:
        label = self._label_of(value)
        chip = ui.chip(label, removable=True).props("dense outline")
        chip.props["remove-aria-label"] = self._t("Remove {name}", name=label)
        chip.on_value_change(partial(self._remove, value))
