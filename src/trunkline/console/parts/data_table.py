"""Tables and lists whose rows are updated in place, and pagination for long lists."""

import json
from collections.abc import Callable, Hashable, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import MarkupElement
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, icon_button, named

ROWS_PER_PAGE = 25
"""How many rows a page of a list has by default."""


class Rows[K: Hashable, R]:
    """Keeps the rows in the element `parent` up to date. `empty_text` is shown if there are no rows.

    `draw` creates the row for a key. If the row can change, `draw` returns a function that fills it. As long as its key
    is shown, a row keeps its element, so whatever the user has expanded in it stays open.

    Wrap the handlers of a row's buttons in `on_page`, because the row may be removed while a handler runs.
    """

    def __init__(
        self, parent: ui.element, draw: Callable[[K], Callable[[R], object] | None], empty_text: str = ""
    ) -> None:
        self._parent = parent
        self._draw = draw
        self.current: Mapping[K, R] = {}
        self._empty_note = Text("p", empty_text, "quiet").set_visibility(False) if empty_text else None
        self._shown: dict[K, tuple[ui.element, Callable[[R], object] | None]] = {}
        """Key → the row's element, and the function that fills the row."""

    def show(self, rows: Mapping[K, R]) -> None:
        """Shows these rows in this order."""
        self.current = rows
        if self._empty_note:
            self._empty_note.set_visibility(not rows)
        for key in self._shown.keys() - rows.keys():
            element, _ = self._shown.pop(key)
            element.delete()
        new_keys = [key for key in rows if key not in self._shown]
        with self._parent:
            for key in new_keys:
                fill = self._draw(key)
                element = self._parent.default_slot.children[-1]  # the one that `draw` has just added
                self._shown[key] = element, fill
        if list(rows) != list(self._shown):
            self._shown = {key: self._shown[key] for key in rows}
            for index, (element, _) in enumerate(self._shown.values()):
                element.move(target_index=index)
        for key, row in rows.items():
            _, fill = self._shown[key]
            if fill:
                fill(row)


def draw_table(
    titles: Sequence[str], classes: str = "", *, name: str = "", caption: str = "", numbers: Sequence[str] = ()
) -> ui.element:
    """Draws a table with these column titles, which scrolls if it is too wide. Returns the element for its rows.

    `name` is the table's name for screen readers. `numbers` are the titles of the numeric columns.
    """
    region = ui.element("div").classes("scroll")
    if name:
        named(region, name).props("tabindex=0 role=region")  # so that the keyboard can scroll it too
    with region, ui.element("table").classes(f"plain {classes}"):
        if caption:
            Text("caption", caption)
        draw_titles(titles, numbers)
        return ui.element("tbody")


def draw_titles(titles: Sequence[str], numbers: Sequence[str] = ()) -> None:
    """Draws the head of a table. Columns of buttons have an empty title.

    On phones the head is hidden and each row repeats the titles, so the titles are also stored as CSS variables.
    """
    table = ui.context.slot.parent.classes("many-columns" if len(titles) > 3 else "")
    for number, title in enumerate(titles, start=1):
        if title:
            table.style[f"--title-{number}"] = json.dumps(title, ensure_ascii=False)
    with ui.element("thead"), ui.element("tr"):
        for title in titles:
            if title:
                Text("th", title, "number" if title in numbers else "").props("scope=col")
            else:
                ui.element("td")


class Cell(NamedTuple):
    """A cell of a table."""

    text: str
    """Plain text or markup."""
    classes: str = ""
    tag: str = "td"
    """`th` for the cell that is the title of its row."""
    title: str = ""
    """The title of the cell's column. Phones show it in the row, because they do not show the head of the table."""


def draw_row(*cells: str | Cell) -> ui.element:
    """Draws a row of a table. Returns the row's element, to which the caller can add further cells."""
    with ui.element("tr") as row:
        for cell in cells:
            _draw_cell(cell)
    return row


def _draw_cell(cell: str | Cell) -> MarkupElement:
    text, classes, tag, title = cell if isinstance(cell, Cell) else Cell(cell)
    element = MarkupElement(tag, text, classes=classes).props("scope=row" if tag == "th" else "")
    element.props.set_optional("data-title", title or None)
    return element


class TableRows[K: Hashable, R](Rows[K, R]):
    """The rows of a table. `cells` returns the texts and markup of a row. Each cell is an element of its own, so that a
    link keeps the keyboard focus while other cells change.

    `draw` adds the remaining cells of a row, such as buttons and inputs, given the row's key. If those cells can
    change, it returns a function that fills them.
    """

    def __init__(
        self,
        body: ui.element,
        cells: Callable[[R], Sequence[str | Cell]],
        empty_text: str = "",
        draw: Callable[[K], Callable[[R], object] | None] = lambda key: None,
    ) -> None:
        super().__init__(body, self._draw_row, empty_text)
        self._cells = cells
        self._draw_remaining_cells = draw

    def _draw_row(self, key: K) -> Callable[[R], object]:
        with ui.element("tr"):
            elements = [_draw_cell(cell) for cell in self._cells(self.current[key])]
            fill_remaining_cells = self._draw_remaining_cells(key)

        def fill(row: R) -> None:
            for element, cell in zip(elements, self._cells(row), strict=True):
                element.show(cell.text if isinstance(cell, Cell) else cell)
            if fill_remaining_cells:
                fill_remaining_cells(row)

        return fill


class DataTable[R](TableRows[str, R]):
    """A table with these column titles, which is hidden while it has no rows."""

    def __init__(
        self,
        titles: Sequence[str],
        cells: Callable[[R], Sequence[str | Cell]],
        empty_text: str,
        draw: Callable[[str], Callable[[R], object] | None],
    ) -> None:
        scroll = ui.element("div").classes("scroll").props("tabindex=0")  # so that the keyboard can scroll it too
        with scroll, ui.element("table").classes("plain listed") as self._table:
            draw_titles(titles)
            body = ui.element("tbody")
        super().__init__(body, cells, empty_text, draw)

    def show(self, rows: Mapping[str, R]) -> None:
        """Shows these rows in this order."""
        super().show(rows)
        self._table.set_visibility(bool(rows))


class Pager:
    """Buttons for the previous and the next page of a list. They are hidden if the list fits on one page.

    `on_change` is called when the user goes to another page. `rows` is the number of rows per page.
    """

    def __init__(self, t: Translator, on_change: Callable[[], None], rows: int = ROWS_PER_PAGE) -> None:
        self._t = t
        self._on_change = on_change
        self._rows_per_page = rows
        self.first = 0
        """The index of the first row of the current page."""
        with ui.element("div").classes("row pager").set_visibility(False) as self._bar:
            self._previous = icon_button("chevron_left", t("Previous page"), lambda: self._change_page(-1))
            self._position = Text("span", "", "quiet").props("aria-live=polite")
            self._next = icon_button("chevron_right", t("Next page"), lambda: self._change_page(1))

    def reset(self) -> None:
        """Returns to the first page, for example after a new search."""
        self.first = 0

    def current_rows[T](self, rows: Sequence[T]) -> Sequence[T]:
        """The rows of the current page."""
        self.show(len(rows))
        return rows[self.first : self.first + self._rows_per_page]

    def show(self, count: int) -> None:
        """Shows the position in a list of `count` rows. If the current page is past the end, goes to the last page."""
        while self.first and self.first >= count:
            self.first -= self._rows_per_page
        last = min(count, self.first + self._rows_per_page)
        self._bar.set_visibility(count > self._rows_per_page)
        self._position.set_text(self._t("{first}–{last} of {count}", first=self.first + 1, last=last, count=count))
        self._previous.set_enabled(self.first > 0)
        self._next.set_enabled(last < count)

    def _change_page(self, pages: int) -> None:
        self.first = max(0, self.first + pages * self._rows_per_page)
        self._on_change()


class ListPager[T]:
    """Paginates a list that is completely in memory. `draw` is called with the rows of the current page."""

    def __init__(self, t: Translator, draw: Callable[[Sequence[T]], None], rows: int = ROWS_PER_PAGE) -> None:
        self.all: Sequence[T] = ()
        self._draw = draw
        self._pager = Pager(t, lambda: self.show(self.all), rows)

    def show(self, rows: Sequence[T], *, restart: bool = False) -> None:
        """Replaces the list. With `restart` it returns to the first page, for example after a new search."""
        if restart:
            self._pager.reset()
        self.all = rows
        self._draw(self._pager.current_rows(rows))


class StatusPager[T](RefreshTask):
    """Reads the current page of a status list from the node, and calls `show` with it.

    `row_type` selects the list, and `filters` returns the filters for the API. With `is_shared`, the list is read once
    for each state of the node, and all open pages of the console share the result. Otherwise each refresh reads it.
    """

    def __init__(
        self,
        ctx: PageContext,
        row_type: type[T],
        show: Callable[[StatusPage[T]], None],
        filters: Callable[[], Mapping[str, Json]] = dict,
        rows: int = ROWS_PER_PAGE,
        *,
        is_shared: bool = True,
    ) -> None:
        super().__init__(self._read)
        self._is_shared = is_shared
        self._ctx = ctx
        self._row_type = row_type
        self._show = show
        self._filters = filters
        self._rows_per_page = rows
        self._pager = Pager(ctx.t, self.request, rows)

    def restart(self) -> None:
        """Returns to the first page, for example after a new search."""
        self._pager.reset()
        self.request()

    async def _read(self) -> None:
        first = -1
        while first != self._pager.first:  # repeats if the list has shrunk and the pager went back
            first = self._pager.first
            ctx = self._ctx
            query = {"skip": first, **self._filters()}
            if self._is_shared:
                page = await ctx.statuses(self._row_type, self._rows_per_page, **query)
            else:
                page = await ctx.call(
                    partial(ctx.client.status_page, self._row_type, limit=self._rows_per_page, **query)
                )
            self._pager.show(page.count)
        self._show(page)
