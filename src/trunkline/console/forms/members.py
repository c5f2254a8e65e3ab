"""The table of references in a form: pools of an access domain, addresses of a pool, monitors of an address."""

from collections.abc import Callable, Sequence

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import REFERENCES, move_by, move_onto
from trunkline.console.forms.picker import Option, Picker
from trunkline.console.forms.related import MAX_SUGGESTIONS, FormContent, detail_of
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import NEW_LABELS, needs_lines, uses_lines, uses_weights
from trunkline.console.parts.chips import Chips
from trunkline.console.parts.data_table import Pager, Rows
from trunkline.console.parts.widgets import Text, focus, icon_button
from trunkline.documents.line_names import code_of_line, line_named
from trunkline.documents.pool import Address
from trunkline.documents.values.words import has_words

Reference = dict[str, Json]
"""A reference, as JSON."""

ROWS_PER_PAGE = 10
"""Rows per page. Each row has several inputs and buttons, and the form should open at once."""

TEXTS = {
    "pool": ("Pools", "Add pool"),
    "address": ("Addresses", "Add address: name or IP address"),
    "monitor": ("Monitors", "Add monitor"),
}
"""Kind of the members → the title of the table, and the label of the input that adds a member."""


class MemberTable:
    """The table in which the user adds, removes, reorders and edits the references of a form's document."""

    def __init__(self, form: FormContent) -> None:
        self._form = form
        self._t = form.t
        values = form.values
        self._field, self._kind = REFERENCES[form.kind]
        references = sorted(values.get(self._field, ()), key=lambda reference: reference.get("serial", 0))
        values[self._field] = [dict(reference) for reference in references]
        self._dragged: int | None = None
        """The index of the reference that is being dragged."""
        self._shown: dict[int, Reference] = {}
        """The references on the current page, by their `id()`, which is also the key of their rows and line pickers."""
        self._line_pickers: dict[int, Picker] = {}
        self._columns = self._applicable_columns()
        title, add_label = map(self._t, TEXTS[self._kind])
        new_label = self._t(NEW_LABELS[self._kind])
        with ui.element("fieldset").classes("members"):
            Text("legend", title)
            self._line_names = LineNames(self._t)
            self._rows = Rows[int, int](ui.element("ol"), self._draw_reference)
            self._pager = Pager(self._t, self._draw, ROWS_PER_PAGE)
            self._note = Text("p", "", "quiet").props("role=status")
            self._message = Text("p", "", "refused").props("role=alert")
            with ui.element("div").classes("row"):
                self._picker = Picker(self._t, add_label, self._suggest, self._add)
                ui.button(new_label, icon="add", on_click=self._add_new).props("flat dense")
        self._draw()

    async def finish(self) -> bool:
        """Adds what the user has typed but not yet confirmed with Enter. Returns False if some text is unclear."""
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
        """Redraws the rows if a change of the policy has added or removed the columns for lines and weights."""
        columns = self._applicable_columns()
        if columns != self._columns:
            self._columns = columns
            self._rows.show({})
            self._line_pickers.clear()
            self._draw()

    def _applicable_columns(self) -> tuple[bool, bool]:
        return uses_lines(self._form.values), uses_weights(self._form.values)

    @property
    def _references(self) -> list[Reference]:
        references: list[Reference] = self._form.values[self._field]
        return references

    def _draw(self) -> None:
        """Shows the current page. A reference keeps its row, so that no click or typed text in it is lost."""
        page = self._pager.current_rows(self._references)
        self._shown = {id(reference): reference for reference in page}
        self._line_pickers = {key: picker for key, picker in self._line_pickers.items() if key in self._shown}
        first_position = self._pager.first + 1
        self._rows.show({key: position for position, key in enumerate(self._shown, start=first_position)})

    def _index_of(self, reference: Reference) -> int:
        """The index of a reference in the list. It compares identities, because two references to a monitor can be
        equal."""
        return next(index for index, other in enumerate(self._references) if other is reference)

    def _draw_reference(self, key: int) -> Callable[[int], object] | None:
        """Draws the row of a reference. Returns the function that shows its position, if the order matters."""
        t = self._t
        reference = self._shown[key]
        name = reference[self._kind]
        is_ordered = self._kind != "monitor"
        document = self._form.related.document(DocumentId(self._kind, name))
        detail = detail_of(document)
        name = t.name(self._kind, name)
        with ui.element("li").props("draggable=true") as row:
            with ui.element("div").classes("member-name"):
                position_text = Text("span", "", "quiet") if is_ordered else None
                Text("span", name)
                Text("span", detail if detail != name else "", "quiet")
                if isinstance(document, Address) and not document.monitors:
                    Text("span", t("Not monitored"), "quiet")
            self._draw_columns(reference, name)
            with ui.element("div").classes("member-buttons"):
                if is_ordered:
                    self._draw_step_button(reference, -1, "arrow_upward", t("Move {name} up", name=name))
                    self._draw_step_button(reference, 1, "arrow_downward", t("Move {name} down", name=name))
                icon_button("close", t("Remove {name}", name=name), lambda: self._remove(reference))
        row.on("dragstart", lambda: self._start_drag(self._index_of(reference)))
        row.on("dragover", js_handler="(event) => event.preventDefault()")
        row.on("drop", lambda: self._drop(self._index_of(reference)))
        if position_text is None:
            return None
        return lambda position: position_text.set_text(f"{position}.")

    def _draw_step_button(self, reference: Reference, steps: int, icon: str, label: str) -> None:
        def step() -> None:
            indexes = range(len(self._references))
            self._reorder(move_by(indexes, self._index_of(reference), steps))
            if not button.is_deleted:  # the row may be on another page now
                focus(button)  # an element that moves loses the focus

        button = icon_button(icon, label, step)

    def _draw_columns(self, reference: Reference, name: str) -> None:
        has_lines, has_weights = self._columns
        if has_lines:
            self._draw_lines(reference, name)
        if has_weights:
            self._draw_number(reference, "weight", self._t("Weight"), default=1)
        if self._kind == "monitor":
            self._draw_endpoint(reference)
            self._draw_number(reference, "port", self._t("Port"), default=None)

    def _draw_endpoint(self, reference: Reference) -> None:
        def update(typed: str | None) -> None:
            reference.pop("endpoint", None)
            if typed and typed.strip():
                reference["endpoint"] = typed.strip()
            self._form.changed()

        endpoint = ui.input(self._t("Check another address"), value=reference.get("endpoint", ""))
        endpoint.on_value_change(lambda event: update(event.value)).props("autocomplete=off").classes("member-endpoint")

    def _draw_number(self, reference: Reference, name: str, label: str, default: int | None) -> None:
        def update(value: float | None) -> None:
            if value is not None and float(value).is_integer():  # the node refuses other numbers
                value = int(value)
            reference[name] = default if value is None else value
            self._form.changed()

        number = ui.number(label, value=reference.get(name, default))
        number.on_value_change(lambda event: update(event.value)).classes("member-number")

    async def _suggest_lines(self, typed: str) -> Sequence[Option]:
        return self._line_names.options(typed)

    def _draw_lines(self, reference: Reference, name: str) -> None:
        def set_lines(codes: list[str]) -> None:
            reference["lines"] = codes
            chips.show(codes)
            self._form.changed()

        async def add(code: str) -> None:
            codes = [*reference.get("lines", ()), code]
            set_lines(list(dict.fromkeys(codes)))  # without duplicates

        def remove(code: str) -> None:
            set_lines([other for other in reference["lines"] if other != code])

        with ui.element("div").classes("member-lines"):
            chips = Chips(self._t, self._line_names.label, remove)
            label = self._t("Line for {name}", name=name)
            self._line_pickers[id(reference)] = Picker(self._t, label, self._suggest_lines, add, self._t("Add line"))
        chips.show(reference.get("lines", ()))

    async def _suggest(self, typed: str) -> Sequence[Option]:
        return await self._form.related.options(self._form.ctx, self._kind, typed, self._form.values)

    async def _add(self, entered: str) -> None:
        related = self._form.related
        await related.read_entered(self._form.ctx, self._kind, entered)
        name = related.name_of(self._kind, entered, self._form.values)
        is_listed = any(reference[self._kind] == name for reference in self._references)
        if self._kind == "monitor" or not is_listed:  # an address can use a monitor twice, for example with two ports
            self._references.append({self._kind: name, **self._defaults(name)})
            self._redraw()

    def _defaults(self, name: str) -> dict[str, Json]:
        """The initial fields of a new reference.

        A member that is named after a large carrier gets that carrier's line, and a member named Global gets the line
        `default`. Any other member gets `default` if no reference has that line yet, so that all clients get an answer.
        A note shows the user which line was chosen.
        """
        if self._kind == "monitor":
            return {}
        line = self._line_names.code(name)
        if line not in (*LARGE_CARRIERS, "default"):
            has_default = any("default" in reference.get("lines", ()) for reference in self._references)
            line = "" if has_default else "default"
        lines = [line] if line and needs_lines(self._form.values) else []
        note = self._t("{name} got the line {line}. You can change that.", name=name, line=self._t.line(line))
        self._note.set_text(note if lines else "")
        return {"weight": 1, "lines": lines}

    async def _add_new(self) -> None:
        if name := await self._form.create(self._kind):
            await self._add(name)

    def _remove(self, reference: Reference) -> None:
        del self._references[self._index_of(reference)]
        self._redraw()

    def _start_drag(self, index: int) -> None:
        self._dragged = index

    def _drop(self, onto: int) -> None:
        if self._dragged is not None:
            indexes = range(len(self._references))
            self._reorder(move_onto(indexes, self._dragged, onto))

    def _reorder(self, order: Sequence[int]) -> None:
        self._form.values[self._field] = [self._references[index] for index in order]
        self._redraw()

    def _redraw(self) -> None:
        if self._kind != "monitor":
            for serial, reference in enumerate(self._references, start=1):
                reference["serial"] = serial
        self._draw()
        self._form.changed()


LARGE_CARRIERS = frozenset(("telecom", "unicom", "mobile"))


def _rank(line: Option, typed: str) -> tuple[bool, bool, bool, int]:
    """The sort key of a suggested line; `LineNames.options` describes the order."""
    begins_with_text = line.label.casefold().startswith(typed.casefold())
    code_parts = line.value.split("_")  # the code of a wider line has fewer parts
    is_of_large_carrier = any(part in LARGE_CARRIERS for part in code_parts)
    return not line.is_exact, not begins_with_text, not is_of_large_carrier, len(code_parts)


class LineNames:
    """The lines of the node's catalogue, in the user's language."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._code_by_name = dict.fromkeys(("global", "global default", "全局", "默认"), "default")
        for code, line in t.lines.items():
            for name in (line.name, line.zh):
                self._code_by_name[name.casefold()] = code
        self._code_by_name |= {code: code for code in t.lines}  # the custom line `europe` outranks the name Europe

    def options(self, typed: str) -> list[Option]:
        """The lines whose names or code contain the typed words.

        An exact match comes first, then names that begin with the text, then the large carriers, then wider lines.
        """
        t = self._t
        exact_code = self.code(typed)
        options = []
        for code, line in t.lines.items():
            if code == exact_code or has_words(f"{line.name} {line.zh} {code}", typed):
                name_in_other_language = line.name if t.language == "zh" else line.zh
                options.append(Option(code, t.line(code), detail=name_in_other_language, is_exact=code == exact_code))
        if typed:
            options.sort(key=lambda option: _rank(option, typed))
        return options[:MAX_SUGGESTIONS]

    def label(self, code: str) -> str:
        """The name of a line, with a note if it has no networks, or if only some of its networks are known."""
        name = self._t.line(code)
        line = self._t.lines.get(code)
        if line and not line.matched:
            return self._t("{line} (no networks)", line=name)
        if line and line.known is not None:
            return self._t("{line} (provinces known for {share} %)", line=name, share=round(line.known * 100))
        return name

    def code(self, entered: str) -> str:
        """The code of the line with that name. Unknown text is returned unchanged."""
        return self._code_by_name.get(entered.casefold()) or line_named(entered) or code_of_line(entered)
