"""The table of records, which are edited in place."""

from collections.abc import Awaitable, Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from nicegui import ui

from trunkline.console.console_state import row_key
from trunkline.console.drafts.zone import RecordInput, RecordRow, ZoneDraft, absolute
from trunkline.console.i18n import Translator
from trunkline.console.parts.data_table import Pager, Rows
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import object_path
from trunkline.console.parts.markup import MarkupElement, html_tag, span
from trunkline.console.parts.widgets import Text, focus, named, search_input
from trunkline.errors import TrunklineError
from trunkline.results.status import DomainStatus


@dataclass(frozen=True, slots=True)
class RowActions:
    """What the buttons of a row do. Each function takes the row's number.

    `save` stores the row's inputs in the draft and returns None, or returns the error if they are invalid.
    """

    save: Callable[[int, RecordInput], Awaitable[TrunklineError | None]]
    delete: Callable[[int], None]
    undo: Callable[[int], None]


class RecordRowView:
    """A row of the table, which shows either text or inputs.

    `access_domains` are the name and the type of each access domain that has the same name as the row.
    """

    def __init__(
        self,
        t: Translator,
        row: RecordRow,
        actions: RowActions,
        access_domains: Collection[tuple[str, str]],
        *,
        may_write: bool,
    ) -> None:
        self.access_domains = access_domains
        self._t = t
        self._actions = actions
        self._may_write = may_write
        self._fields: Fields | None = None
        self._inputs: dict[str, ui.input | ui.textarea] = {}
        self._first_button: Text | None = None
        self._tr = ui.element("tr")
        self.show(row)

    @property
    def editing(self) -> bool:
        """Whether the row shows inputs."""
        return self._fields is not None

    def typed(self) -> RecordInput:
        """What the user has typed into the row's inputs."""
        return RecordInput(**{name: field.value or "" for name, field in self._inputs.items()})

    def show(self, row: RecordRow) -> None:
        """Shows the row as text."""
        self.row = row
        self._fields = None
        with self._tr.clear().classes(replace=f"record {row.mark}"):
            with ui.element("td").classes("mono"):
                Text("span", row.shown.name, "message")
                self._draw_marks()
            Text("td", row.shown.type, "mono")
            Text("td", row.shown.ttl or self._t("default"), "mono" if row.shown.ttl else "quiet")
            with ui.element("td").classes("mono value"):
                Text("span", row.shown.data, "message")
            with ui.element("td").classes("row-actions"):
                if self._may_write:
                    self._draw_buttons()

    def edit(self, typed: RecordInput | None = None) -> None:
        """Shows inputs with the row's content, or with `typed`."""
        shown = typed or self.row.shown
        with self._tr.clear().classes(replace="record editing"):
            with ui.element("td"):
                self._fields = Fields(self._t)
                self._draw_field("name", ui.input(value=shown.name), self._t("Host"))
            with ui.element("td"):
                type_input = ui.input(value=shown.type)
                self._draw_field("type", type_input, self._t("Record type"))
                options = (html_tag("option", {"value": type_}) for type_ in TYPES)
                # The framework's input refers to a list of suggestions with this ID.
                MarkupElement("datalist", *options).props(f"id={type_input.html_id}-datalist")
            with ui.element("td"):
                self._draw_field("ttl", ui.input(value=shown.ttl), self._t("TTL"))
            with ui.element("td"):
                value = ui.textarea(value=shown.data).props("autogrow rows=1")
                value.props["hint"] = self._t("One value per line. Ctrl+Enter saves the row.")
                self._draw_field("data", value, self._t("Value"))
            with ui.element("td").classes("row-actions"):
                ui.button(self._t("Save"), on_click=self.save)
                ui.button(self._t("Cancel"), on_click=self._cancel).props("flat")
        if typed is None:
            self._inputs["name"].run_method("focus")

    async def save(self) -> bool:
        """Saves the inputs to the draft, unless they are invalid. Returns whether it succeeded."""
        number = self.row.number
        if self._fields is None:
            return True
        error = await self._actions.save(number, self.typed())
        if error and self._fields:
            self._fields.show_error(error)
        elif not error:
            self._close()
        return not error

    def _cancel(self) -> None:
        """Cancels the editing. A new row that was never saved is removed."""
        if self.row.mark == "new" and self.row.after == RecordInput():
            self._actions.delete(self.row.number)
        else:
            self._close()

    def _close(self) -> None:
        """Shows the row as text again, and moves the keyboard focus to its first button."""
        if self._tr.is_deleted:  # it was redrawn meanwhile
            return
        if self.editing:
            self.show(self.row)
        if self._first_button and not self._first_button.is_deleted:
            focus(self._first_button)

    def _draw_field(self, name: str, field: ui.input | ui.textarea, label: str) -> None:
        assert self._fields is not None
        field.props(f'outlined dense hide-bottom-space autocomplete=off spellcheck=false label="{label}"')
        field.classes("mono")
        field.on("keydown.escape", self._cancel)
        field.on("keydown.enter.ctrl" if name == "data" else "keydown.enter", self.save)
        self._inputs[name] = self._fields.add(name, field)

    def _draw_marks(self) -> None:
        if self.row.mark:
            labels = {"new": self._t("New"), "changed": self._t("Changed"), "deleted": self._t("Will be deleted")}
            Text("span", labels[self.row.mark], f"mark {self.row.mark}")
        for name, type_ in self.access_domains:
            with ui.link(target=object_path("access_domain", f"{name}/{type_}")).classes("mark access-domain"):
                Text("span", self._t("Access domain {type}", type=type_))

    def _draw_buttons(self) -> None:
        number = self.row.number
        name = f"{self.row.shown.name} {self.row.shown.type}"
        self._first_button = None
        if self.row.mark != "deleted":
            self._first_button = self._button("edit", self._t("Edit {name}", name=name), self.edit)
        if self.row.mark:
            undo = self._button("undo", self._t("Undo {name}", name=name), partial(self._actions.undo, number))
            self._first_button = self._first_button or undo
        if self.row.mark != "deleted":
            self._button("delete", self._t("Delete {name}", name=name), partial(self._actions.delete, number))

    def _button(self, icon: str, label: str, action: Callable[[], None]) -> Text:
        """A plain HTML button. The table has many, and the framework's buttons cost three times as much."""
        button = Text("button", icon, "material-icons icon-button").props("type=button")
        return named(button, label).on("click", action, args=[])


TYPES = ("A", "AAAA", "CNAME", "ALIAS", "MX", "TXT", "NS", "SRV", "CAA", "PTR", "HTTPS", "SVCB")
"""Suggested record types; others can be entered too."""


class RecordTable:
    """Shows the records of a draft, one page at a time. Users who may not write get no buttons.

    `on_draw` is called after each redraw of the list, because `names` may then have changed. A row that is being edited
    stays visible, whatever the search text is.
    """

    def __init__(
        self,
        t: Translator,
        actions: RowActions,
        on_draw: Callable[[], None],
        *,
        may_write: Callable[[RecordRow], bool],
        search: str = "",
    ) -> None:
        self._t = t
        self._actions = actions
        self._on_draw = on_draw
        self._may_write = may_write
        self._draft: ZoneDraft | None = None
        self._access_domains: Collection[tuple[str, str]] = frozenset()
        self._views: dict[int, RecordRowView] = {}
        self._search = search_input(t("Search records"), self._apply_search, search)
        with ui.element("div").classes("scroll"), ui.element("table").classes("plain records"):
            with ui.element("thead"), ui.element("tr"):
                for title in (t("Host"), t("Record type"), t("TTL"), t("Value")):
                    Text("th", title).props("scope=col")
                with ui.element("th").props("scope=col"):
                    Text("span", t("Actions"), "visually-hidden")
            self._rows = Rows[int, RecordRow](ui.element("tbody"), self._draw_row)
        self._empty_note = Text("p", t("No records found."), "quiet")
        self._matching_domains = MarkupElement("p").props("role=status")
        self._has_matching_domains = False
        self._pager = Pager(t, self._draw)

    @property
    def editing(self) -> bool:
        """Whether a row has inputs that are not in the draft."""
        return any(view.editing for view in self._views.values())

    def is_editing(self, number: int) -> bool:
        """Whether this row shows inputs."""
        return number in self._views and self._views[number].editing

    @property
    def search_text(self) -> str:
        """What the user searches for, in lower case."""
        return str(self._search.value or "").strip().lower()

    def show_matching_domains(self, domains: Sequence[DomainStatus]) -> None:
        """Shows links to the access domains that match the search. They answer queries, but have no row of records."""
        links = [
            html_tag(
                "a", {"class": "block", "href": object_path("access_domain", row_key(row))}, f"{row.name} {row.type}"
            )
            for row in domains
        ]
        self._matching_domains.show(*([span(self._t("Answered by access domains:")), *links] if links else []))
        self._has_matching_domains = bool(links)
        self._empty_note.set_visibility(not links and not self._rows.current)

    @property
    def names(self) -> set[str]:
        """The full names of the rows that are shown."""
        zone = self._draft.name if self._draft else ""
        return {absolute(view.row.shown.name, zone) for view in self._views.values()}

    def show(self, draft: ZoneDraft, access_domains: Collection[tuple[str, str]]) -> None:
        """Shows the draft. `access_domains` are the (name, type) pairs of the access domains that rows link to.

        Only the rows that changed are redrawn. A change of the access domains does not redraw a row that is being
        edited, because text that the browser has not sent yet would be lost.
        """
        previous_draft = self._draft
        self._draft = draft
        access_domains_changed = access_domains != self._access_domains
        self._access_domains = access_domains
        if previous_draft is None:
            self._rows.show({})
        if previous_draft is None or _row_numbers(previous_draft) != _row_numbers(draft):
            self._draw()
            return
        for row in draft.rows:
            if view := self._views.get(row.number):
                view.access_domains = self._access_domains_of(row)
                if view.row != row or (access_domains_changed and not view.editing):
                    view.show(row)

    def forget(self) -> None:
        """Drops the open inputs and the drawn rows. Call this before `show` with an unrelated draft."""
        self._draft = None
        self._views = {}

    def open_rows(self) -> list[tuple[RecordRow, RecordInput]]:
        """The rows that are being edited, each with what is typed into it."""
        return [(view.row, view.typed()) for view in self._views.values() if view.editing]

    def reopen(self, typed_by_number: Mapping[int, RecordInput]) -> None:
        """Opens these rows with these inputs. The search and the keyboard focus stay as they are."""
        self._draw(opening=typed_by_number.keys())
        for number, typed in typed_by_number.items():
            self._views[number].edit(typed)

    def edit(self, number: int) -> None:
        """Opens a row for editing and moves the keyboard focus there. Clears the search, so that the row is visible."""
        self._search.set_value("")
        self._apply_search()
        self._views[number].edit()

    async def save(self) -> bool:
        """Saves all open rows to the draft. Returns whether all inputs were valid."""
        open_rows = [view for view in self._views.values() if view.editing]
        results = [await view.save() for view in open_rows]
        return all(results)

    def _apply_search(self) -> None:
        self._pager.reset()
        self._draw()

    def _draw(self, opening: Collection[int] = ()) -> None:
        if self._draft is None:
            return
        editing_numbers = {number for number, view in self._views.items() if view.editing}.union(opening)
        search_text = self.search_text
        matches = [row for row in self._draft.rows if search_text in _row_text(row)]
        matches.sort(key=_position)
        page_rows = self._pager.current_rows(matches)
        open_rows = [row for row in self._draft.rows if row.number in editing_numbers and row not in page_rows]
        self._empty_note.set_visibility(not matches and not self._has_matching_domains)
        self._rows.show({row.number: row for row in (*open_rows, *page_rows)})
        self._views = {number: self._views[number] for number in self._rows.current}
        self._on_draw()

    def _draw_row(self, number: int) -> Callable[[RecordRow], None]:
        row = self._rows.current[number]
        view = RecordRowView(self._t, row, self._actions, self._access_domains_of(row), may_write=self._may_write(row))
        self._views[number] = view
        return partial(self._update_row, view)

    def _update_row(self, view: RecordRowView, row: RecordRow) -> None:
        """Redraws the row only if it changed, so that no click on it is lost. Open inputs keep their text."""
        access_domains = self._access_domains_of(row)
        if (view.row, view.access_domains) == (row, access_domains):
            return
        typed = view.typed() if view.editing else None
        view.access_domains = access_domains
        view.show(row)
        if typed:
            view.edit(typed)

    def _access_domains_of(self, row: RecordRow) -> list[tuple[str, str]]:
        """The access domains of the row's name."""
        assert self._draft is not None
        name = absolute(row.shown.name, self._draft.name)
        return [(domain_name, type_) for domain_name, type_ in self._access_domains if domain_name == name]


def _row_numbers(draft: ZoneDraft) -> list[int]:
    return [row.number for row in draft.rows]


def _position(row: RecordRow) -> tuple[bool, list[str], str]:
    """New rows come first, and then the stored ones by host, with each name before those below it."""
    stored = row.before or RecordInput()
    return row.before is not None, [] if stored.name == "@" else stored.name.lower().split(".")[::-1], stored.type


def _row_text(row: RecordRow) -> str:
    return f"{row.shown.name} {row.shown.type} {row.shown.data}".lower()
