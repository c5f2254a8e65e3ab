"""Draws the grid of a problem: a row for the users on each line, and a column for each server."""

from __future__ import annotations

from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import line_users, object_path, percent_failed
from trunkline.console.parts.markup import Markup, html_tag, icon, join_markup, span
from trunkline.console.parts.state import (
    BY_EFFECT,
    DOWN,
    DRAINING,
    FORCED_DOWN,
    NOT_MONITORED,
    UNKNOWN,
    UNSTEADY,
    UP,
    State,
    chip,
)
from trunkline.results.problems import Grid, GridCell, GridRow

CELL_STATES = {
    "up": UP,
    "failing": State("down", "error", "Failing"),
    "unsteady": UNSTEADY,
    "down": DOWN,
    "drained": DRAINING,
    "forced_down": FORCED_DOWN,
    "not_monitored": NOT_MONITORED,
}


def grid_markup(t: Translator, grid: Grid) -> Markup:
    """The table and its legend."""
    links = (html_tag("a", {"href": object_path("address", name)}, name) for name in grid.servers)
    titles = (html_tag("th", {"scope": "col"}, title) for title in (t("Users"), *links))
    head = html_tag("thead", {}, html_tag("tr", {}, *titles))
    body = html_tag("tbody", {}, *(_row(t, row) for row in grid.rows))
    table = html_tag("table", {"class": "health-grid", "style": f"--servers:{len(grid.servers)}"}, head, body)
    return join_markup(table, html_tag("p", {"class": "quiet grid-legend"}, *_legend(t, grid)))


def _row(t: Translator, row: GridRow) -> Markup:
    title = span(line_users(t, row.line) + ("" if row.is_checked else " *"), "name")
    # A fallback has no cell, and a server may be among those that are left out.
    answer = "" if any(cell.is_answered for cell in row.cells) else span("→ " + ", ".join(row.answer), "answer")
    heading = html_tag("th", {"scope": "row"}, title, chip(t, BY_EFFECT.get(row.effect, UNKNOWN)), answer)
    return html_tag("tr", {}, heading, *(_cell(t, cell) for cell in row.cells))


def _cell(t: Translator, cell: GridCell) -> Markup:
    state = CELL_STATES.get(cell.state, UNKNOWN)
    label = span(join_markup(icon(state.icon), span(t(state.label))), "cell-state")
    share = "" if cell.failed_share is None else span(percent_failed(t, cell.failed_share), "cell-share")
    mark = span(join_markup(icon("arrow_forward"), t("Get this")), "cell-mark") if cell.is_answered else ""
    classes = f"state-{state.code} answered" if cell.is_answered else f"state-{state.code}"
    return html_tag("td", {"class": classes}, label, share, mark)


def _legend(t: Translator, grid: Grid) -> list[Markup]:
    notes = []
    if not all(row.is_checked for row in grid.rows):
        notes.append(t("*: checked only from other networks"))
    if grid.more_servers:
        notes.append(t("Servers not shown: {count}", count=f"{grid.more_servers:,}"))
    if grid.more_lines:
        notes.append(t("Lines not shown: {count}", count=grid.more_lines))
    return [span(note) for note in notes]
