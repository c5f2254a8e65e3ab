"""Pages for long lists, and lists of which only the current page is read."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Generic, TypeVar

from nicegui import ui

from trunkline.client import Json, StatusPage
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text, icon_button

T = TypeVar("T")

ROWS = 25
"""Rows per page."""


class Pager:
    """Buttons for the previous and next page; hidden if there is only one. `on_change` is called with each change of
    the page."""

    def __init__(self, t: Translator, on_change: Callable[[], None], rows: int = ROWS) -> None:
        self._t, self._on_change, self._rows = t, on_change, rows
        self.first = 0
        """The index of the first row of the current page."""
        with ui.element("div").classes("row pager").set_visibility(False) as self._bar:
            self._previous = icon_button("chevron_left", t("Previous page"), lambda: self._change_page(-1))
            self._position = Text("span", "", "quiet").props("aria-live=polite")
            self._next = icon_button("chevron_right", t("Next page"), lambda: self._change_page(1))

    def reset(self) -> None:
        """Returns to the first page, for example after a new search."""
        self.first = 0

    def current_rows(self, rows: Sequence[T]) -> Sequence[T]:
        """The rows of the current page."""
        self.show(len(rows))
        return rows[self.first : self.first + self._rows]

    def show(self, count: int) -> None:
        """Shows the position in so many rows. If the current page is beyond them, it becomes an earlier one."""
        while self.first and self.first >= count:
            self.first -= self._rows
        last = min(count, self.first + self._rows)
        self._bar.set_visibility(count > self._rows)
        self._position.set_text(self._t("{first}–{last} of {count}", first=self.first + 1, last=last, count=count))
        self._previous.set_enabled(self.first > 0)
        self._next.set_enabled(last < count)

    def _change_page(self, pages: int) -> None:
        self.first = max(0, self.first + pages * self._rows)
        self._on_change()


class ListPager(Generic[T]):
    """Pages of a list that is known as a whole. `draw` is called with the rows of the current page."""

    def __init__(self, t: Translator, draw: Callable[[Sequence[T]], None], rows: int = ROWS) -> None:
        self.all: Sequence[T] = ()
        self._draw, self._pager = draw, Pager(t, lambda: self.show(self.all), rows)

    def show(self, rows: Sequence[T], *, restart: bool = False) -> None:
        """Replaces the list. With `restart` it returns to the first page, for example after a new search."""
        if restart:
            self._pager.reset()
        self.all = rows
        self._draw(self._pager.current_rows(rows))


class StatusPager(RefreshTask, Generic[T]):
    """Reads the current page of the list with rows of the type `shape`, and calls `show` with it. `filters` returns
    those of the API."""

    def __init__(
        self,
        ctx: PageContext,
        shape: type[T],
        show: Callable[[StatusPage[T]], None],
        filters: Callable[[], Mapping[str, Json]] = dict,
        rows: int = ROWS,
    ) -> None:
        super().__init__(self._read)
        self._ctx, self._shape, self._show, self._filters, self._rows = ctx, shape, show, filters, rows
        self._pager = Pager(ctx.t, self.request, rows)

    def restart(self) -> None:
        """Returns to the first page, for example after a new search."""
        self._pager.reset()
        self.request()

    async def _read(self) -> None:
        first = -1
        while first != self._pager.first:  # again if the list has become shorter
            first = self._pager.first
            found = await self._ctx.statuses(self._shape, self._rows, skip=first, **self._filters())
            self._pager.show(found.count)
        self._show(found)
