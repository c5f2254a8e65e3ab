"""The table of references in a form: pools of an access domain, addresses of a pool, monitors of an address."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from nicegui import ui

from trunkline.client import Json
from trunkline.console.drafts.draft import REFERENCES, move_by, move_onto
from trunkline.console.forms.picker import Option, Picker
from trunkline.console.forms.related import MAX_SUGGESTIONS, FormContent, detail_of
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import NEW_LABELS, uses_lines, uses_weights
from trunkline.console.parts.chips import Chips
from trunkline.console.parts.data_table import Pager, Rows
from trunkline.console.parts.widgets import Text, focus, icon_button
from trunkline.documents.line_names import code_of_line
from trunkline.documents.words import has_words

Share = dict[str, Json]
"""A reference, as JSON."""

ROWS = 10
"""Rows per page. Each row has several inputs and buttons, and the form should open at once."""

TEXTS = {
    "pool": ("Pools", "Add pool"),
    "address": ("Addresses", "Add address: name or IP address"),
    "monitor": ("Monitors", "Add monitor"),
}
"""Kind → title, and label of the input."""


class MemberTable:
    """Changes the references in the document."""

    def __init__(self, form: FormContent) -> None:
        self._form = form
        self._t = form.t
        values = form.values
        self._field, self._kind = REFERENCES[form.kind]
        found = sorted(values.get(self._field, ()), key=lambda one: one.get("serial", 0))
        values[self._field] = [dict(one) for one in found]
        self._dragged: int | None = None
        self._shown: dict[int, Share] = {}
        self._line_pickers: dict[int, Picker] = {}
        self._columns = self._applicable_columns()
        title, add, new = map(self._t, (*TEXTS[self._kind], NEW_LABELS[self._kind]))
        with ui.element("fieldset").classes("members"):
            Text("legend", title)
            self._line_names = LineNames(self._t)
            self._rows = Rows[int, int](ui.element("ol"), self._draw_share)
            self._pager = Pager(self._t, self._draw, ROWS)
            self._message = Text("p", "", "refused").props("role=alert")
            with ui.element("div").classes("row"):
                self._picker = Picker(self._t, add, self._suggest, self._add)
                ui.button(new, icon="add", on_click=self._add_new).props("flat dense")
        self._draw()

    async def finish(self) -> bool:
        """Adds what is typed but not entered yet. Returns False if some text is not clear."""
        for picker in (*self._line_pickers.values(), self._picker):
            if not await picker.finish():
                return False
        return True

    @property
    def error(self) -> str | None:
        """What is wrong with the references."""
        return self._message.text or None

    @error.setter
    def error(self, text: str | None) -> None:
        self._message.set_text(text or "")

    def show_applicable_columns(self) -> None:
        """Call it after a change of the policy: it decides whether there are lines and weights."""
        if self._columns != (columns := self._applicable_columns()):
            self._columns = columns
            self._rows.show({})
            self._line_pickers.clear()
            self._draw()

    def _applicable_columns(self) -> tuple[bool, bool]:
        return uses_lines(self._form.values), uses_weights(self._form.values)

    @property
    def _shares(self) -> list[Share]:
        found: list[Share] = self._form.values[self._field]
        return found

    def _draw(self) -> None:
        """Shows the current page. A reference keeps its row, so that no click or typed text in it is lost."""
        page = self._pager.current_rows(self._shares)
        self._shown = {id(share): share for share in page}
        self._line_pickers = {key: picker for key, picker in self._line_pickers.items() if key in self._shown}
        self._rows.show({key: position for position, key in enumerate(self._shown, start=self._pager.first + 1)})

    def _index_of(self, share: Share) -> int:
        """Two references to a monitor can be equal, so this compares identities."""
        return next(index for index, other in enumerate(self._shares) if other is share)

    def _draw_share(self, key: int) -> Callable[[int], object] | None:
        """Returns the function that shows its position, if the order matters."""
        t = self._t
        share = self._shown[key]
        name = share[self._kind]
        is_ordered = self._kind != "monitor"
        detail = detail_of(self._form.related.document((self._kind, name)))
        with ui.element("li").props("draggable=true") as row:
            with ui.element("div").classes("member-name"):
                number = Text("span", "", "quiet") if is_ordered else None
                Text("span", name)
                Text("span", detail if detail != name else "", "quiet")
            self._draw_columns(share, name)
            with ui.element("div").classes("member-buttons"):
                if is_ordered:
                    self._draw_step_button(share, -1, "arrow_upward", t("Move {name} up", name=name))
                    self._draw_step_button(share, 1, "arrow_downward", t("Move {name} down", name=name))
                icon_button("close", t("Remove {name}", name=name), lambda: self._remove(share))
        row.on("dragstart", lambda: self._start_drag(self._index_of(share)))
        row.on("dragover", js_handler="(event) => event.preventDefault()")
        row.on("drop", lambda: self._drop(self._index_of(share)))
        return None if number is None else lambda position: number.set_text(f"{position}.")

    def _draw_step_button(self, share: Share, by: int, icon: str, label: str) -> None:
        def step() -> None:
            self._reorder(move_by(range(len(self._shares)), self._index_of(share), by))
            if not button.is_deleted:  # the row may be on another page now
                focus(button)  # browsers take it from an element that moves

        button = icon_button(icon, label, step)

    def _draw_columns(self, share: Share, name: str) -> None:
        has_lines, has_weights = self._columns
        if has_lines:
            self._draw_lines(share, name)
        if has_weights:
            self._number(share, "weight", self._t("Weight"), 1)
        if self._kind == "monitor":
            self._number(share, "port", self._t("Port"), None)

    def _number(self, share: Share, name: str, label: str, default: int | None) -> None:
        def update(value: float | None) -> None:
            share[name] = default if value is None else int(value)
            self._form.changed()

        number = ui.number(label, value=share.get(name, default), min=1, precision=0)
        number.on_value_change(lambda event: update(event.value)).classes("member-number")

    async def _suggest_lines(self, typed: str) -> Sequence[Option]:
        return self._line_names.options(typed)

    def _draw_lines(self, share: Share, name: str) -> None:
        def set_lines(codes: list[str]) -> None:
            share["lines"] = codes
            chips.show(codes)
            self._form.changed()

        async def add(code: str) -> None:
            set_lines([*dict.fromkeys([*share.get("lines", ()), code])])

        def remove(code: str) -> None:
            set_lines([other for other in share["lines"] if other != code])

        with ui.element("div").classes("member-lines"):
            chips = Chips(self._t, self._line_names.label, remove)
            label = self._t("Line for {name}", name=name)
            self._line_pickers[id(share)] = Picker(self._t, label, self._suggest_lines, add, self._t("Add line"))
        chips.show(share.get("lines", ()))

    async def _suggest(self, typed: str) -> Sequence[Option]:
        return await self._form.related.options(self._form.ctx, self._kind, typed, self._form.values)

    async def _add(self, entered: str) -> None:
        related = self._form.related
        await related.read_entered(self._form.ctx, self._kind, entered)
        name = related.name_of(self._kind, entered, self._form.values)
        if self._kind == "monitor" or all(one[self._kind] != name for one in self._shares):
            self._shares.append({self._kind: name, **self._defaults()})
            self._redraw()

    def _defaults(self) -> dict[str, Json]:
        """The first member on the default line answers everyone until there are others."""
        if self._kind == "monitor":
            return {}
        has_default = any("default" in one.get("lines", ()) for one in self._shares)
        return {"weight": 1, "lines": ["default"] if uses_lines(self._form.values) and not has_default else []}

    async def _add_new(self) -> None:
        if name := await self._form.create(self._kind):
            await self._add(name)

    def _remove(self, share: Share) -> None:
        del self._shares[self._index_of(share)]
        self._redraw()

    def _start_drag(self, index: int) -> None:
        self._dragged = index

    def _drop(self, onto: int) -> None:
        if self._dragged is not None:
            self._reorder(move_onto(range(len(self._shares)), self._dragged, onto))

    def _reorder(self, order: Sequence[int]) -> None:
        self._form.values[self._field] = [self._shares[index] for index in order]
        self._redraw()

    def _redraw(self) -> None:
        if self._kind != "monitor":
            for serial, share in enumerate(self._shares, start=1):
                share["serial"] = serial
        self._draw()
        self._form.changed()


LARGE_CARRIERS = frozenset(("telecom", "unicom", "mobile"))


def _rank(line: Option, typed: str) -> tuple[bool, bool, bool, int]:
    begins = line.label.casefold().startswith(typed.casefold())
    parts = line.value.split("_")
    return not line.is_exact, not begins, LARGE_CARRIERS.isdisjoint(parts), len(parts)


class LineNames:
    """The lines of the node's catalogue, in the user's language."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._codes = {name.casefold(): code for code, one in t.lines.items() for name in (one.name, one.zh, one.code)}

    def options(self, typed: str) -> list[Option]:
        """The lines with these words in their names or code: the one that is named, then those whose
        name begins with the text, those of the large carriers, and the wider ones."""
        t = self._t
        exact = self.code(typed)
        found = [
            Option(code, t.line(code), one.name if t.language == "zh" else one.zh, code == exact)
            for code, one in t.lines.items()
            if code == exact or has_words(f"{one.name} {one.zh} {code}", typed)
        ]
        if typed:
            found.sort(key=lambda one: _rank(one, typed))
        return found[:MAX_SUGGESTIONS]

    def label(self, code: str) -> str:
        """The name, with a note if no client is on the line, or if it is not known of all clients whether they are."""
        name = self._t.line(code)
        line = self._t.lines.get(code)
        if line and not line.matched:
            return self._t("{line} (no networks)", line=name)
        if line and line.known is not None:
            return self._t("{line} (provinces known for {share} %)", line=name, share=round(line.known * 100))
        return name

    def code(self, entered: str) -> str:
        """The code for a name; unknown text is returned unchanged."""
        return self._codes.get(entered.casefold()) or code_of_line(entered)
