"""The choice of a period for incidents and availability, and the button that saves them as a CSV file."""

import csv
import io
import time
import unicodedata
from collections.abc import Awaitable, Callable, Iterable, Sequence
from datetime import datetime, timedelta, tzinfo
from typing import NamedTuple

from nicegui import ui

from trunkline.console.page import PageContext
from trunkline.console.parts.widgets import on_page
from trunkline.errors import TrunklineError

MONTHS = 3
"""How many calendar months are offered, including the present one. By default, incidents are kept for 90 days."""

FORMULA_SIGNS = ("=", "+", "-", "@")

CSV_TIME = "%Y-%m-%d %H:%M:%S%z"

SECONDS_TITLES = ("Without service, at least (seconds)", "Without service, at most (seconds)")

Row = Sequence[str | float]


class Period(NamedTuple):
    """Seconds since the epoch. Without `since`, the node chooses the period."""

    since: float | None = None
    until: float | None = None


class PeriodControls:
    """Draws itself into the current element. `usual` is the label of the period that the node chooses.

    `read_rows` returns the content of the file, whose name begins with `file_stem`.
    """

    def __init__(
        self,
        ctx: PageContext,
        usual: str,
        on_change: Callable[[], None],
        file_stem: str,
        read_rows: Callable[[], Awaitable[Iterable[Row]]],
    ) -> None:
        t = ctx.t
        self._ctx = ctx
        self._file_stem = file_stem
        self._read_rows = read_rows
        self._months = last_months(time.time(), t.zone)
        labels = {"recent": usual, **{month: month for month in self._months}}
        with ui.element("div").classes("row period"):
            self._select = ui.select(labels, label=t("Period"), value="recent", on_change=lambda: on_change())
            ui.button(t("Download CSV"), on_click=on_page(self._download)).props("outline")

    @property
    def period(self) -> Period:
        """The chosen period."""
        return self._months.get(self._select.value, Period())

    async def _download(self) -> None:
        try:
            rows = await self._read_rows()
        except TrunklineError as error:
            ui.notify(self._ctx.t.refusal(error))
        else:
            ui.download.content(csv_file(rows), f"{self._file_stem}-{self._select.value}.csv", "text/csv")


def last_months(now: float, zone: tzinfo | None) -> dict[str, Period]:
    """The present calendar month and those before it, by their names such as 2026-11."""
    months = {}
    day = datetime.fromtimestamp(now, zone)
    until = None
    for _ in range(MONTHS):
        first_day = day.replace(day=1, hour=0, minute=0, second=0, microsecond=0)
        months[f"{first_day:%Y-%m}"] = Period(first_day.timestamp(), until)
        until = first_day.timestamp()
        day = first_day - timedelta(days=1)
    return months


def csv_file(rows: Iterable[Row]) -> bytes:
    """UTF-8 with a byte order mark, without which Excel garbles Chinese."""
    text = io.StringIO()
    csv.writer(text, quoting=csv.QUOTE_NONNUMERIC).writerows(map(_without_formula, row) for row in rows)
    return text.getvalue().encode("utf-8-sig", errors="replace")


def _without_formula(cell: str | float) -> str | float:
    """A spreadsheet would run a text that begins like a formula, also after spaces or in full-width signs."""
    is_like_formula = isinstance(cell, str) and unicodedata.normalize("NFKC", cell).lstrip().startswith(FORMULA_SIGNS)
    return f"'{cell}" if is_like_formula else cell
